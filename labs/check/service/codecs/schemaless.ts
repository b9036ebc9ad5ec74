/**
 * Reads bytes whose schema is not known.
 *
 * Invariant: an id appears in the result as it would in JSON, with no length byte or tag attached to it. Bytes that
 * have several plausible readings get all of them, because a missed id would look like a lost message.
 */
import { isUtf8 } from 'node:buffer';
import { Cursor } from '../protocols/cursor.ts';
import { uuidOf } from '../protocols/text.ts';
import { jsonText } from './json.ts';

const DEPTH_MAX = 16;
const FIELD_NUMBER_MAX = 2n ** 29n - 1n;

/** Whether the bytes are UTF-8 without control characters, other than tabs and line breaks. */
export function isText(bytes: Buffer): boolean {
  return isUtf8(bytes) && bytes.every((byte) => byte >= 0x20 || byte === 0x09 || byte === 0x0a || byte === 0x0d);
}

export function uuidBytes(text: string): Buffer {
  return Buffer.from(text.replaceAll('-', ''), 'hex');
}

/** Returns a string, a bigint, Protobuf fields by number, or an array of such readings. */
export function readSchemaless(bytes: Buffer, depth = 0): unknown {
  // The tag of a string in field 1 is a line feed, so a Protobuf message can look like text.
  if (isText(bytes) && bytes[0] !== 0x0a) return bytes.toString();
  const fields = depth < DEPTH_MAX ? protobufFields(bytes, depth) : undefined;
  const readings = [isText(bytes) ? undefined : fixedWidth(bytes), fields].filter((each) => each !== undefined);
  if (depth > 0 && !isText(bytes) && bytes.length !== 16 && !isLikelyMessage(fields)) {
    return [...(readings.length === 0 ? [bytes.toString()] : readings), ...packedVarints(bytes)];
  }
  return readings.length > 1 ? readings : (readings[0] ?? bytes.toString());
}

/** Other bytes can be valid fields by chance, but then with field numbers that schemas rarely use. */
function isLikelyMessage(fields: object | undefined): boolean {
  return fields !== undefined && Object.keys(fields).every((number) => Number(number) < 1000);
}

/** The numbers of a repeated Protobuf field. Empty if the last varint is incomplete. */
function packedVarints(bytes: Buffer): bigint[] {
  const reader = new Cursor(bytes);
  const numbers: bigint[] = [];
  try {
    while (reader.remaining > 0) numbers.push(reader.varint());
    return numbers;
  } catch {
    return [];
  }
}

export function schemalessText(bytes: Buffer): string {
  const value = readSchemaless(bytes);
  return typeof value === 'string' ? value : jsonText(value);
}

/** The formats of Kafka's IntegerSerializer and LongSerializer, and a binary UUID. */
function fixedWidth(bytes: Buffer): bigint | string | undefined {
  if (bytes.length === 4) return BigInt(bytes.readInt32BE());
  if (bytes.length === 8) return bytes.readBigInt64BE();
  return bytes.length === 16 ? uuidOf(bytes) : undefined;
}

/** Undefined unless the bytes are exactly a sequence of Protobuf fields. A repeated field is an array. */
export function protobufFields(bytes: Buffer, depth = 0): Record<string, unknown> | undefined {
  const reader = new Cursor(bytes);
  const fields: [number: string, value: bigint | Buffer][] = [];
  try {
    while (reader.remaining > 0) {
      const tag = reader.varint();
      if (tag < 8n || tag >> 3n > FIELD_NUMBER_MAX) return undefined;
      fields.push([String(tag >> 3n), readWireValue(reader, Number(tag & 7n))]);
    }
  } catch {
    return undefined;
  }
  const values = new Map<string, unknown[]>();
  for (const [number, value] of fields) {
    if (!values.has(number)) values.set(number, []);
    values.get(number)!.push(typeof value === 'bigint' ? value : readSchemaless(value, depth + 1));
  }
  return Object.fromEntries([...values].map(([number, all]) => [number, all.length === 1 ? all[0] : all]));
}

function readWireValue(reader: Cursor, wireType: number): bigint | Buffer {
  if (wireType === 0) return BigInt.asIntN(64, reader.varint());
  if (wireType === 1) return reader.take(8).readBigInt64LE();
  if (wireType === 2) return reader.take(Number(reader.varint()));
  if (wireType === 5) return BigInt(reader.take(4).readInt32LE());
  throw new RangeError(`Unsupported wire type ${wireType}`);
}
