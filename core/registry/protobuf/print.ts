/** Prints a descriptor as a `.proto` file. Compiling that file with protoc gives the same message indexes. */
import { isJsonObject } from '../json-values.ts';
import { WorkBudget } from '../work-budget.ts';
import { jsonNameOf } from './describe.ts';
import type { EnumDescriptor, FieldDescriptor, FileDescriptor, MessageDescriptor, Options } from './descriptor.ts';

/** Options whose value is an enum constant, which has no quotes. */
const CONSTANT_OPTION = /^(optimize_for|ctype|jstype|retention|features\..*)$/;

/** @throws Error if a field is a group. */
export function printProto(file: FileDescriptor, budget: WorkBudget = WorkBudget.forParsing()): string {
  const publicImports = new Set(file.publicDependency);
  const syntax = file.syntax || 'proto2';
  const lines = [
    syntax === 'editions' ? `edition = "${file.edition?.replace('EDITION_', '')}";` : `syntax = "${syntax}";`,
    ...(file.package ? [`package ${file.package};`] : []),
    ...file.dependency.map((name, at) => `import ${publicImports.has(at) ? 'public ' : ''}${JSON.stringify(name)};`),
    ...optionLines(file.options),
    ...file.messageType.flatMap((message) => ['', ...messageLines(message, syntax, budget)]),
    ...file.enumType.flatMap((each) => ['', ...enumLines(each)]),
  ];
  return `${lines.join('\n')}\n`;
}

function messageLines(message: MessageDescriptor, syntax: string, budget: WorkBudget): string[] {
  // Each field searches the nested messages and the other fields.
  budget.spend(4 + (message.field.length * (message.field.length + message.nestedType.length)) / 64);
  const oneofOf = (field: FieldDescriptor): number | undefined => (field.proto3Optional ? undefined : field.oneofIndex);
  const unprinted = [...message.nestedType];
  const nestedLines = (count: number): string[] =>
    unprinted
      .splice(0, count)
      .flatMap((nested) => (nested.options?.mapEntry ? [] : messageLines(nested, syntax, budget)));

  const body = message.field.flatMap((field) => {
    const typeName = field.typeName?.split('.').at(-1);
    const entry = message.nestedType.find(({ name, options }) => options?.mapEntry && typeName === name);
    if (entry !== undefined && field.label === 'LABEL_REPEATED') {
      // protoc declares the entry message at the position of the map field.
      const type = `map<${entry.field.map(typeText).join(', ')}>`;
      budget.spend(entry.field.length, type.length);
      return [...nestedLines(unprinted.indexOf(entry) + 1), fieldLine(field, type)];
    }
    const oneof = oneofOf(field);
    if (oneof === undefined) return [fieldLine(field, `${labelText(field, syntax)}${typeText(field)}`)];
    const members = message.field.filter((each) => oneofOf(each) === oneof);
    if (members[0] !== field) return [];
    const lines = members.map((member) => fieldLine(member, typeText(member)));
    return block(`oneof ${message.oneofDecl[oneof]?.name}`, lines);
  });
  const lines = [...body, ...nestedLines(unprinted.length), ...message.enumType.flatMap(enumLines)];
  budget.spend(lines.length);
  return block(`message ${message.name}`, lines);
}

function enumLines({ name, value, options }: EnumDescriptor): string[] {
  return block(`enum ${name}`, [
    ...optionLines(options),
    ...value.map((each) => `${each.name} = ${each.number ?? 0};`),
  ]);
}

function labelText({ label, proto3Optional }: FieldDescriptor, syntax: string): string {
  if (label === 'LABEL_REPEATED') return 'repeated ';
  if (label === 'LABEL_REQUIRED') return 'required ';
  return syntax === 'proto2' || proto3Optional ? 'optional ' : '';
}

function typeText({ name, type, typeName }: FieldDescriptor): string {
  if (type === 'TYPE_GROUP') throw new Error(`the field ${name} is a group, and groups are not supported`);
  return typeName || String(type).replace('TYPE_', '').toLowerCase();
}

function fieldLine(field: FieldDescriptor, type: string): string {
  const { name, number, defaultValue, jsonName } = field;
  const options = assignments(field.options);
  if (jsonName && jsonName !== jsonNameOf(name)) options.push(`json_name = ${JSON.stringify(jsonName)}`);
  if (defaultValue !== undefined) {
    const isText = field.type === 'TYPE_STRING' || field.type === 'TYPE_BYTES';
    options.push(`default = ${isText ? JSON.stringify(defaultValue) : defaultValue}`);
  }
  return `${type} ${name} = ${number}${options.length === 0 ? '' : ` [${options.join(', ')}]`};`;
}

function optionLines(options: Options | undefined): string[] {
  return assignments(options).map((each) => `option ${each};`);
}

function assignments(options: Options = {}, prefix = ''): string[] {
  return Object.entries(options).flatMap(([key, value]) => {
    const name = prefix + key.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
    if (Array.isArray(value)) return [];
    if (isJsonObject(value)) return assignments(value, `${name}.`);
    return [`${name} = ${CONSTANT_OPTION.test(name) ? value : JSON.stringify(value)}`];
  });
}

function block(head: string, lines: readonly string[]): string[] {
  return [`${head} {`, ...lines.map((line) => `  ${line}`), '}'];
}
