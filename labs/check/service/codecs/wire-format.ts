/**
 * Confluent's wire format.
 *
 *     0 | schema id, 4 bytes | message indexes, only for Protobuf | payload
 *
 * The message indexes are a count and that many numbers, all as zigzag varints. A count of 0 stands for `[0]`.
 */
import { Cursor } from '../protocols/cursor.ts';

const MAGIC = 0;
const HEADER_BYTES = 5;

export function frameHeader(schemaId: number): Buffer {
  const header = Buffer.alloc(HEADER_BYTES, MAGIC);
  header.writeInt32BE(schemaId, 1);
  return header;
}

/** Undefined if the bytes cannot be a frame. Other data, such as a 64-bit integer, can look like one. */
export function splitFrame(bytes: Buffer): { readonly schemaId: number; readonly body: Buffer } | undefined {
  if (bytes.length < HEADER_BYTES || bytes[0] !== MAGIC) return undefined;
  return { schemaId: bytes.readInt32BE(1), body: bytes.subarray(HEADER_BYTES) };
}

export function indexBytes(indexes: readonly number[]): Buffer {
  const numbers = indexes.length === 1 && indexes[0] === 0 ? [0] : [indexes.length, ...indexes];
  return Buffer.from(numbers.flatMap((number) => varint(number * 2)));
}

/** @throws RangeError if the body does not start with message indexes. */
export function splitIndexes(body: Buffer): { readonly indexes: readonly number[]; readonly payload: Buffer } {
  const reader = new Cursor(body);
  const count = Number(reader.zigzag());
  if (count < 0 || count > reader.remaining) throw new RangeError(`Invalid number of message indexes: ${count}`);
  const indexes = count === 0 ? [0] : Array.from({ length: count }, () => Number(reader.zigzag()));
  return { indexes, payload: reader.rest() };
}

function varint(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...varint(value >>> 7)];
}
