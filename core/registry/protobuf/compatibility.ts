/** The changes to a Protobuf schema that Confluent's Schema Registry treats as incompatible. */
import type { Field, MapField, OneOf, Type } from 'protobufjs';
import type { WorkBudget } from '../work-budget.ts';
import { isInOneof } from './describe.ts';
import { isEnum, isMessage, isProto2, type ProtoFile } from './parse.ts';

/** The types of one group have the same encoding. */
const GROUPS: readonly (readonly string[])[] = [
  ['int32', 'int64', 'uint32', 'uint64', 'bool', 'enum'],
  ['sint32', 'sint64'],
  ['string', 'bytes'],
  ['fixed32', 'sfixed32'],
  ['fixed64', 'sfixed64'],
];

/** Why `reader` cannot read data that was written with `writer`. Empty if it can. */
export function protobufProblems(reader: ProtoFile, writer: ProtoFile, budget: WorkBudget): string[] {
  const problems: string[] = [];
  /** The reader's message for each of the writer's. It grows while it is iterated, so a long chain needs no recursion. */
  const pairs = new Map<Type, Type>();

  function compareMessages(readers: readonly unknown[], writers: readonly unknown[]): void {
    budget.spend(readers.length + writers.length);
    const byName = new Map(readers.filter(isMessage).map((type) => [type.name, type]));
    for (const written of writers.filter(isMessage)) {
      const read = byName.get(written.name);
      if (read === undefined) problems.push(`${nameOf(written)}: the reader lacks this message`);
      else pairs.set(written, read);
    }
  }

  function compareMessage(read: Type, written: Type): void {
    budget.spend(4 + read.fieldsArray.length + written.fieldsArray.length + 2 * read.oneofsArray.length);
    const keptOneofs = new Set(written.oneofsArray.filter((oneof) => keepsOneof(read, oneof)));
    for (const field of written.fieldsArray) {
      const same = read.fieldsById[field.id];
      if (same !== undefined) compareField(same, field);
      else if (field.required) problems.push(`${nameOf(field)}: the reader lacks this required field`);
      else if (isInOneof(field) && keptOneofs.has(field.partOf!)) {
        problems.push(`${nameOf(field)}: the reader lacks this field of the oneof ${field.partOf!.name}`);
      }
    }
    for (const field of read.fieldsArray) {
      if (field.required && !written.fieldsById[field.id]) {
        problems.push(`${nameOf(field)}: the writer lacks this required field`);
      }
    }
    for (const oneof of read.oneofsArray) {
      const members = oneof.fieldsArray.flatMap(({ id }) => written.fieldsById[id] ?? []);
      if (new Set(members.map((field) => field.partOf ?? field)).size > 1) {
        problems.push(`${nameOf(oneof)}: the writer can set several fields of this oneof`);
      }
    }
    compareMessages(read.nestedArray, written.nestedArray);
  }

  function compareField(read: Field, written: Field): void {
    const [readType, writtenType] = [read.resolvedType, written.resolvedType];
    budget.spend(2, read.type.length + written.type.length);
    const [readLabel, writtenLabel] = [labelOf(read), labelOf(written)];
    const isRelabeled = readLabel !== '' && writtenLabel !== '' && readLabel !== writtenLabel;
    const isNumber = !isMessage(readType) && !read.map && groupOf(scalarOf(read)) !== 'string';
    if (encodingOf(read) !== encodingOf(written) || (isNumber && isRelabeled)) {
      problems.push(
        `${nameOf(written)}: ${writtenLabel}${typeText(written)} cannot be read as ${readLabel}${typeText(read)}`,
      );
    } else if (isMessage(readType) && isMessage(writtenType)) pairs.set(writtenType, readType);
  }

  if (reader.package !== writer.package) return [`the package "${writer.package}" differs from "${reader.package}"`];
  compareMessages(reader.types, writer.types);
  for (const [written, read] of pairs) compareMessage(read, written);
  return problems;
}

/** Removing a whole oneof is compatible, and removing a part of it is not. */
function keepsOneof(read: Type, { name, fieldsArray }: OneOf): boolean {
  return read.oneofs?.[name] !== undefined || fieldsArray.some(({ id }) => read.fieldsById[id]);
}

const nameOf = ({ fullName }: { readonly fullName: string }): string => fullName.slice(1);
const scalarOf = (field: Field): string => (isEnum(field.resolvedType) ? 'enum' : field.type);
const groupOf = (type: string): string => GROUPS.find((group) => group.includes(type))?.[0] ?? type;
const keyOf = (field: Field): string => (field as unknown as MapField).keyType;

function encodingOf(field: Field): string {
  const value = isMessage(field.resolvedType) ? field.type : groupOf(scalarOf(field));
  return field.map ? `${groupOf(keyOf(field))} to ${value}` : value;
}

/** The label as it is written, with a space. Confluent compares two labels only if both fields have one. */
function labelOf(field: Field): string {
  if (field.map || isInOneof(field)) return '';
  if (field.repeated) return 'repeated ';
  if (field.required) return 'required ';
  return field.options?.proto3_optional === true || isProto2(field) ? 'optional ' : '';
}

function typeText(field: Field): string {
  return field.map ? `map<${keyOf(field)}, ${field.type}>` : field.type;
}
