/** Decodes the parameters and columns of PostgreSQL's text and binary formats. */

import { DAY_MS } from '@mqlab/core/support/units.ts';
import { Cursor } from '../../protocols/cursor.ts';
import type { Value } from '../../protocols/sql.ts';
import { isPrintable, textOfBytes, uuidOf } from '../../protocols/text.ts';

const OID = {
  bool: 16,
  int8: 20,
  int2: 21,
  int4: 23,
  float4: 700,
  float8: 701,
  date: 1082,
  timestamp: 1114,
  timestamptz: 1184,
  numeric: 1700,
  uuid: 2950,
  jsonb: 3802,
} as const;
/** Arrays of bool, bytea, int2, int4, text, char, varchar, int8, float4, float8, numeric, uuid, json and jsonb. */
const ARRAYS = new Set([1000, 1001, 1005, 1007, 1009, 1014, 1015, 1016, 1021, 1022, 1231, 2951, 199, 3807]);
const EPOCH_MS = Date.UTC(2000, 0, 1);

/** Reads a count and that many values. `formats` has no element, one for all values, or one for each. */
export function readValues(cursor: Cursor, formats: readonly number[], types: readonly number[]): Value[] {
  return cursor.list(cursor.uintBE(2), (index) => {
    const length = cursor.int32BE();
    if (length === -1) return null;
    const bytes = cursor.take(length);
    if ((formats.length === 1 ? formats[0] : formats[index]) !== 1) return textValue(bytes);
    try {
      return binaryValue(bytes, types[index] ?? 0);
    } catch {
      // The server rejects this value. The framing is still intact.
      return { text: bytes.toString(), isNumber: false };
    }
  });
}

function textValue(bytes: Buffer): Value {
  const text = textOfBytes(bytes);
  const isBytea = /^\\x[\da-f]+$/.test(text);
  return {
    text: isBytea ? textOfBytes(Buffer.from(text.slice(2), 'hex')) : text,
    isNumber: /^-?\d+(\.\d+)?$/.test(text),
  };
}

function binaryValue(bytes: Buffer, type: number): NonNullable<Value> {
  const number = (value: unknown) => ({ text: String(value), isNumber: true });
  const string = (text: string) => ({ text, isNumber: false });
  switch (type) {
    case OID.bool:
      return number(bytes[0] === 1);
    case OID.int2:
    case OID.int4:
    case OID.int8:
      return number(integerOf(bytes));
    case OID.float4:
      return number(Number(bytes.readFloatBE().toPrecision(7)));
    case OID.float8:
      return number(bytes.readDoubleBE());
    case OID.numeric:
      return number(numericOf(new Cursor(bytes)));
    case OID.date:
      return string(new Date(EPOCH_MS + bytes.readInt32BE() * DAY_MS).toISOString().slice(0, 10));
    case OID.timestamp:
    case OID.timestamptz:
      return string(new Date(EPOCH_MS + Number(bytes.readBigInt64BE() / 1000n)).toISOString());
    case OID.uuid:
      return string(uuidOf(bytes));
    case OID.jsonb:
      return string(bytes.toString('utf8', 1));
    default:
      if (ARRAYS.has(type)) return string(`{${elementsOf(new Cursor(bytes)).join(',')}}`);
      if (type === 0 && [2, 4, 8].includes(bytes.length) && !isPrintable(bytes)) return number(integerOf(bytes));
      return string(textOfBytes(bytes));
  }
}

function integerOf(bytes: Buffer): number | bigint {
  return bytes.length === 8 ? bytes.readBigInt64BE() : bytes.readIntBE(0, bytes.length);
}

/** Digits in base 10,000. The weight is the exponent of the first one. */
function numericOf(cursor: Cursor): string {
  const count = cursor.uintBE(2);
  const weight = cursor.take(2).readInt16BE();
  const sign = cursor.uintBE(2);
  const scale = cursor.uintBE(2);
  if (sign > 0x4000) return 'NaN';
  const digits = cursor.list(count, () => String(cursor.uintBE(2)).padStart(4, '0')).join('');
  const point = Math.max(0, weight + 1) * 4;
  const all = ('0000'.repeat(Math.max(0, -weight - 1)) + digits).padEnd(point + scale, '0');
  const whole = all.slice(0, point).replace(/^0+/, '') || '0';
  return `${sign === 0 ? '' : '-'}${whole}${scale === 0 ? '' : `.${all.slice(point, point + scale)}`}`;
}

function elementsOf(cursor: Cursor): string[] {
  const dimensions = cursor.int32BE();
  cursor.take(4);
  const type = cursor.int32BE();
  cursor.take(8 * dimensions);
  const elements: string[] = [];
  while (cursor.remaining > 0) {
    const length = cursor.int32BE();
    elements.push(length === -1 ? 'NULL' : binaryValue(cursor.take(length), type).text);
  }
  return elements;
}

/** The rows in a CopyData message of the binary format, which has no types. Null if it is not in that format. */
export function binaryCopyText(data: Buffer): string | null {
  const HEADER_BYTES = 19;
  const cursor = new Cursor(data, data.toString('latin1', 0, 6) === 'PGCOPY' ? HEADER_BYTES : 0);
  const values: Value[] = [];
  try {
    while (cursor.remaining > 2) values.push(...readValues(cursor, [1], []));
  } catch {
    return null;
  }
  return values.map((value) => value?.text ?? '').join('\n');
}
