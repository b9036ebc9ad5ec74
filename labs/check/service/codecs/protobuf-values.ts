/**
 * Converts between JSON and Protobuf messages.
 *
 * The input is ProtoJSON, with field names in either spelling. A `bytes` field also takes a UUID or plain text, so that
 * it can hold an id. The output shows such fields as text too, where ProtoJSON would hide an id in base64.
 */

import { isJsonObject, type JsonObject } from '@mqlab/core/registry/json-values.ts';
import { isEnum, isMessage } from '@mqlab/core/registry/protobuf/parse.ts';
import protobuf, { type Field, type MapField, type Type } from 'protobufjs';
import protojson from 'protobufjs/ext/protojson.js';
import { bare, FieldError, fieldPath, mapValues, mismatch, numberText, UUID } from './json.ts';
import { readSchemaless, uuidBytes } from './schemaless.ts';

/** The well-known types have their own JSON forms. */
export const isWellKnown = (type: Type): boolean => type.fullName.startsWith('.google.protobuf.');

/** @throws FieldError if the value does not fit. */
export function encodeProtobuf(type: Type, value: unknown): Buffer {
  return Buffer.from(type.encode(protojson.fromJson(type, checkMessage(type, value, ''))).finish());
}

/** Returns strict ProtoJSON. Each field is converted alone first, because the library's errors have no path. */
function checkMessage(type: Type, value: unknown, path: string): JsonObject {
  if (!isJsonObject(value)) throw mismatch(path, `an object for the message ${type.fullName.slice(1)}`, value);
  const result: JsonObject = {};
  const isSet = ({ name }: Field): boolean => Object.hasOwn(result, name);
  for (const [key, given] of Object.entries(value)) {
    const at = fieldPath(path, key);
    const field = type.fieldsArray.find(({ name, jsonName }) => key === name || key === jsonName);
    if (field === undefined) {
      const names = type.fieldsArray.map(({ name }) => name).join(', ');
      throw new FieldError(at, `${type.fullName.slice(1)} has no such field. Its fields are ${names}`);
    }
    if (given === null && field.resolvedType?.fullName !== '.google.protobuf.Value') continue;
    const rival = (field.partOf?.fieldsArray ?? [field]).find(isSet);
    if (rival !== undefined) throw new FieldError(at, `it cannot be set together with "${rival.name}"`);
    result[field.name] = checkField(type, field, given, at);
  }
  const missing = type.fieldsArray.find((field) => field.required && !isSet(field));
  if (missing !== undefined) throw new FieldError(fieldPath(path, missing.name), 'it is required, but missing');
  return result;
}

function checkField(type: Type, field: Field, value: unknown, path: string): unknown {
  const { resolvedType } = field;
  const isNested = isMessage(resolvedType) && !isWellKnown(resolvedType);
  const checkOne = (each: unknown, at: string): unknown =>
    isNested ? checkMessage(resolvedType, each, at) : plainValue(field, each);
  let result: unknown;
  if (field.map) {
    if (!isJsonObject(value)) throw mismatch(path, 'an object', value);
    result = mapValues(value, (each, key) => checkOne(each, fieldPath(path, key)));
  } else if (field.repeated) {
    if (!Array.isArray(value)) throw mismatch(path, 'an array', value);
    result = value.map((each, at) => checkOne(each, `${path}[${at}]`));
  } else result = checkOne(value, path);
  try {
    if (!isNested || field.map) protojson.fromJson(type, { [field.name]: result });
  } catch (error) {
    const hint = isEnum(resolvedType) ? `. Expected one of ${Object.keys(resolvedType.values).join(', ')}` : '';
    throw new FieldError(path, (error as Error).message.replace(/^\.[\w.]+: /, '') + hint);
  }
  return result;
}

function plainValue(field: Field, value: unknown): unknown {
  const isBytes = field.type === 'bytes' || field.resolvedType?.fullName === '.google.protobuf.BytesValue';
  if (isBytes && typeof value === 'string') return bytesOf(value).toString('base64');
  // A `Struct` holds only doubles. ProtoJSON takes any other large number as a string.
  if (isJsonObject(value) || Array.isArray(value)) return JSON.parse(JSON.stringify(value, withoutBigNumbers));
  const isNumeric = /(int|fixed)(32|64)|float|double/i.test(field.type);
  return isNumeric && typeof value === 'object' ? (numberText(value) ?? value) : withoutBigNumbers('', value);
}

function withoutBigNumbers(_: string, value: unknown): unknown {
  return numberText(value) === undefined ? value : Number(numberText(value));
}

function bytesOf(text: string): Buffer {
  if (UUID.test(text)) return uuidBytes(text);
  // OpenTelemetry's JSON has its trace and span ids in hex.
  if (/^(?!\d+$)([\da-f]{16}){1,2}$/.test(text)) return Buffer.from(text, 'hex');
  const decoded = Buffer.from(text, 'base64');
  return decoded.toString('base64') === text && !/^\d+$/.test(text) ? decoded : Buffer.from(text);
}

/** @throws Error if the bytes are invalid, or have fields that the type lacks, which could hide an id. */
export function decodeProtobuf(type: Type, bytes: Buffer): unknown {
  const message = type.decode(bytes);
  const json = messageJson(type, message as unknown as JsonObject);
  if (type.encode(message).finish().length < bytes.length) throw new RangeError('The message has unknown fields');
  return json;
}

function messageJson(type: Type, message: JsonObject): JsonObject {
  if (Array.isArray(message.$unknowns) && message.$unknowns.length > 0)
    throw new RangeError('The message has unknown fields');
  const entries = type.fieldsArray
    .filter(({ name }) => Object.hasOwn(message, name))
    .filter(({ name, repeated, map }) => !(repeated || map) || Object.keys(message[name]!).length > 0)
    .map((field) => {
      const value = message[field.name];
      if (field.repeated) return [field.name, (value as unknown[]).map((each) => valueJson(field, each))];
      if (!field.map) return [field.name, valueJson(field, value)];
      const pairs = Object.entries(value!).map(([key, each]) => [keyText(field, key), valueJson(field, each)]);
      return [field.name, Object.fromEntries(pairs)];
    });
  return Object.fromEntries(entries);
}

/** protobufjs decodes a 64-bit map key to its eight bytes, and an omitted one to `0`. */
function keyText(field: Field, key: string): string {
  const { keyType } = field as unknown as MapField;
  return keyType.endsWith('64') && key.length === 8
    ? String(protobuf.util.longFromHash(key, /^(uint|fixed)/.test(keyType)))
    : key;
}

function valueJson({ type, resolvedType }: Field, value: unknown): unknown {
  if (value === null) return null;
  if (isMessage(resolvedType)) return messageJson(resolvedType, value as JsonObject);
  if (isEnum(resolvedType)) return resolvedType.valuesById[value as number] ?? value;
  if (type === 'bytes') return readSchemaless(Buffer.from(value as Uint8Array));
  return type.endsWith('64') ? bare(String(value)) : value;
}
