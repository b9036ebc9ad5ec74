/**
 * A Kafka record as the one string that a learner's program stores. It is JSON, in which text stays readable:
 *
 *     {"time":1700000000000,"key":"k","value":{"base64":"AP8="},"headers":[["trace",null]]}
 *
 * A null key or value and an empty list of headers are omitted.
 */
import { isUtf8 } from 'node:buffer';
import type { Record } from '@mqlab/core/protocol/record.ts';

export type RecordContent = Omit<Record, 'offset'>;
type Field = string | { readonly base64: string } | null | undefined;

/** JSON needs six characters for each of these. */
const CONTROL = /[^\t\n\r -\uffff]/;

export function encodeRecord({ timestamp, key, value, headers }: RecordContent): string {
  return JSON.stringify({
    time: timestamp,
    key: fieldOf(key),
    value: fieldOf(value),
    headers: headers.length === 0 ? undefined : headers.map((header) => [header.key, fieldOf(header.value)]),
  });
}

/** Returns null if the text is not an encoded record. */
export function decodeRecord(text: string): RecordContent | null {
  try {
    const { time, key, value, headers = [] } = JSON.parse(text);
    if (!Number.isInteger(time)) return null;
    return {
      timestamp: time,
      key: bytesOf(key),
      value: bytesOf(value),
      headers: headers.map(([name, field]: [unknown, Field]) => ({ key: String(name), value: bytesOf(field) })),
    };
  } catch {
    return null;
  }
}

function fieldOf(bytes: Buffer | null): Field {
  if (bytes === null) return undefined;
  const text = isUtf8(bytes) ? bytes.toString() : null;
  return text === null || CONTROL.test(text) ? { base64: bytes.toString('base64') } : text;
}

function bytesOf(field: Field): Buffer | null {
  if (field === null || field === undefined) return null;
  return typeof field === 'string' ? Buffer.from(field) : Buffer.from(field.base64, 'base64');
}
