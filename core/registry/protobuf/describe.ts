/**
 * Converts a parsed `.proto` file to its descriptor.
 *
 * The entry message of a map follows the declared nested messages, so it does not shift their message indexes. A file
 * that uses editions is described as the proto2 file with the same wire format. Custom options are dropped.
 */
import protobuf, { type Enum, type Field, type Type } from 'protobufjs';
import {
  type EnumDescriptor,
  type FieldDescriptor,
  type FileDescriptor,
  isStandardFileOption,
  type MessageDescriptor,
} from './descriptor.ts';
import { isEnum, isMessage, type ProtoFile } from './parse.ts';

export function describeFile(file: ProtoFile): FileDescriptor {
  const options = Object.entries(file.options)
    .map(([name, value]) => [jsonNameOf(name), value] as const)
    .filter(([name]) => isStandardFileOption(name) && name !== 'features');
  return {
    package: file.package || undefined,
    syntax: file.isProto3 ? 'proto3' : undefined,
    dependency: file.imports,
    publicDependency: file.imports.flatMap((name, at) => (file.publicImports.includes(name) ? [at] : [])),
    messageType: file.types.filter(isMessage).map((type) => describeMessage(type, file.isProto3)),
    enumType: file.types.filter(isEnum).map(describeEnum),
    options: options.length === 0 ? undefined : Object.fromEntries(options),
  };
}

/** The JSON name that protoc derives from a field name. */
export function jsonNameOf(name: string): string {
  return name.replace(/_+(.?)/g, (_, letter: string) => letter.toUpperCase());
}

/** Whether the field is in a `oneof` that the schema declares. proto3 also puts each optional field in one. */
export function isInOneof(field: Field): boolean {
  return field.partOf !== null && field.options?.proto3_optional !== true;
}

function describeMessage(type: Type, isProto3: boolean): MessageDescriptor {
  const isDeclared = ({ fieldsArray }: protobuf.OneOf): boolean => fieldsArray.every(isInOneof);
  // The synthetic oneofs of optional fields must be last.
  const oneofs = [...type.oneofsArray.filter(isDeclared), ...type.oneofsArray.filter((each) => !isDeclared(each))];
  const oneofIndexes = new Map(oneofs.map((oneof, at) => [oneof, at]));
  return {
    name: type.name,
    field: type.fieldsArray.map((field) => ({
      ...describeField(field, isProto3),
      oneofIndex: field.partOf === null ? undefined : oneofIndexes.get(field.partOf),
    })),
    nestedType: [
      ...type.nestedArray.filter(isMessage).map((nested) => describeMessage(nested, isProto3)),
      ...type.fieldsArray.filter(({ map }) => map).map(describeMapEntry),
    ],
    enumType: type.nestedArray.filter(isEnum).map(describeEnum),
    oneofDecl: oneofs.map(({ name }) => ({ name })),
    options: type.options?.map_entry === true ? { mapEntry: true } : undefined,
  };
}

function describeField(field: Field, isProto3: boolean): FieldDescriptor {
  const { id: number, options = {} } = field;
  const name = field.protoName ?? field.name;
  const common = { name, number, jsonName: options.json_name ?? jsonNameOf(name) };
  if (field.map) {
    const typeName = `${field.parent!.fullName}.${entryName(field)}`;
    return { ...common, label: 'LABEL_REPEATED', type: 'TYPE_MESSAGE', typeName };
  }
  const isPackable = field.repeated && (isEnum(field.resolvedType) || field.type in protobuf.types.packed);
  return {
    ...common,
    ...typeOf(field),
    label: field.repeated ? 'LABEL_REPEATED' : field.required ? 'LABEL_REQUIRED' : 'LABEL_OPTIONAL',
    defaultValue: options.default === undefined ? undefined : String(options.default).replace('Infinity', 'inf'),
    proto3Optional: options.proto3_optional,
    options: isPackable && field.packed !== isProto3 ? { packed: field.packed } : undefined,
  };
}

function typeOf({ type, resolvedType, delimited }: Field): Pick<FieldDescriptor, 'type' | 'typeName'> {
  if (resolvedType === null) return { type: `TYPE_${type.toUpperCase()}` };
  const kind = isEnum(resolvedType) ? 'ENUM' : delimited ? 'GROUP' : 'MESSAGE';
  return { type: `TYPE_${kind}`, typeName: resolvedType.fullName };
}

function describeMapEntry(field: Field): MessageDescriptor {
  const keyType = (field as unknown as protobuf.MapField).keyType.toUpperCase();
  return {
    name: entryName(field),
    field: [
      { name: 'key', jsonName: 'key', number: 1, label: 'LABEL_OPTIONAL', type: `TYPE_${keyType}` },
      { name: 'value', jsonName: 'value', number: 2, label: 'LABEL_OPTIONAL', ...typeOf(field) },
    ],
    nestedType: [],
    enumType: [],
    oneofDecl: [],
    options: { mapEntry: true },
  };
}

function entryName({ name }: Field): string {
  return `${jsonNameOf(`_${name}`)}Entry`;
}

function describeEnum({ name, values, options }: Enum): EnumDescriptor {
  return {
    name,
    value: Object.entries(values).map(([name, number]) => ({ name, number })),
    options: options?.allow_alias === true ? { allowAlias: true } : undefined,
  };
}
