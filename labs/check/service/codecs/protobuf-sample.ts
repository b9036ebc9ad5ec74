/** Fills in a Protobuf message with sample values. Of a `oneof`, it sets the first field. */
import { isEnum, isMessage } from '@mqlab/core/registry/protobuf/parse.ts';
import type { Field, MapField, Type } from 'protobufjs';
import { isWellKnown } from './protobuf-values.ts';
import { SampleSize } from './sample-size.ts';
import { IdSlot, OPTIONAL_DEPTH_MAX, sampleSymbol } from './template.ts';

/** @param enclosing The messages that are being filled in, outermost first. */
export function sampleProtobuf(
  type: Type,
  path: readonly string[] = [],
  enclosing: readonly Type[] = [],
  size: SampleSize = new SampleSize(),
): object {
  size.add(1 + type.fieldsArray.length, enclosing.length);
  if (enclosing.includes(type)) throw new Error(`${type.name} always contains itself`);
  const inner = [...enclosing, type];
  const entries = new Map<unknown, [string, unknown]>();
  for (const field of type.fieldsArray) {
    if (entries.has(field.partOf) || (field.options?.deprecated === true && !field.required)) continue;
    const value = sampleValue(field, [...path, field.name], inner, size);
    if (value !== undefined) entries.set(field.partOf ?? field, [field.name, inContainer(field, value)]);
  }
  return Object.fromEntries(entries.values());
}

function inContainer(field: Field, value: unknown): unknown {
  if (!field.map) return field.repeated ? [value] : value;
  const { keyType } = field as unknown as MapField;
  return { [keyType === 'string' ? 'sample' : keyType === 'bool' ? 'true' : '1']: value };
}

/** Undefined leaves the field out. */
function sampleValue(field: Field, path: readonly string[], enclosing: readonly Type[], size: SampleSize): unknown {
  const { type, resolvedType } = field;
  if (isEnum(resolvedType)) return sampleSymbol(Object.keys(resolvedType.values));
  if (isMessage(resolvedType)) {
    if (isWellKnown(resolvedType)) return sampleWellKnown(resolvedType, path, size);
    const isWanted = size.hasRoom && !enclosing.includes(resolvedType) && enclosing.length < OPTIONAL_DEPTH_MAX;
    return isWanted || field.required ? sampleProtobuf(resolvedType, path, enclosing, size) : undefined;
  }
  if (type === 'string' || type === 'bytes') return new IdSlot(path, 'text');
  if (type === 'bool') return false;
  return type === 'float' || type === 'double' ? 1 : new IdSlot(path, 'number');
}

function sampleWellKnown(type: Type, path: readonly string[], size: SampleSize): unknown {
  if (type.name === 'Timestamp') return `${new Date().toISOString().slice(0, 19)}Z`;
  if (type.name === 'Duration') return '1s';
  if (/.Value$/.test(type.name) && type.fields.value !== undefined)
    return sampleValue(type.fields.value, path, [], size);
  return type.name === 'Struct' || type.name === 'Empty' ? {} : undefined;
}
