/** Decodes the values of MySQL's text and binary protocols. */
import type { Cursor } from '../../protocols/cursor.ts';
import type { Value } from '../../protocols/sql.ts';
import { textOfBytes } from '../../protocols/text.ts';

/** The high byte of a parameter's type. */
export const UNSIGNED = 0x8000;
const NULL_MARKER = 0xfb;
/** TINY, SHORT, LONG, LONGLONG, INT24 and YEAR. */
const INTEGER_BYTES: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2 };
const TYPE = {
  decimal: 0,
  float: 4,
  double: 5,
  null: 6,
  timestamp: 7,
  date: 10,
  time: 11,
  dateTime: 12,
  newDecimal: 246,
};
const ESCAPES: Readonly<Record<string, string>> = { 0: '\0', b: '\b', n: '\n', r: '\r', t: '\t', Z: '\x1a' };

/** A length-encoded integer. */
export function readLength(cursor: Cursor, first = cursor.byte()): number {
  if (first < NULL_MARKER) return first;
  if (first === 0xfe) return Number(cursor.take(8).readBigUInt64LE());
  return cursor.uintLE(first === 0xfc ? 2 : 3);
}

export function readTextRow(cursor: Cursor): Value[] {
  const values: Value[] = [];
  while (cursor.remaining > 0) {
    const first = cursor.byte();
    const text = first === NULL_MARKER ? null : textOfBytes(cursor.take(readLength(cursor, first)));
    values.push(text === null ? null : { text, isNumber: false });
  }
  return values;
}

export function readBinaryRow(cursor: Cursor, types: readonly number[]): Value[] {
  cursor.byte();
  const nulls = cursor.take((types.length + 9) >> 3);
  return types.map((type, index) => (hasBit(nulls, index + 2) ? null : readBinaryValue(cursor, type)));
}

export function hasBit(bitmap: Buffer, index: number): boolean {
  return (bitmap[index >> 3]! & (1 << (index & 7))) !== 0;
}

export function readBinaryValue(cursor: Cursor, typeAndSign: number): Value {
  const type = typeAndSign & 0xff;
  const number = (value: unknown): Value => ({ text: String(value), isNumber: true });
  const size = INTEGER_BYTES[type];
  if (size !== undefined) {
    const value = size === 8 ? cursor.take(8).readBigUInt64LE() : BigInt(cursor.uintLE(size));
    return number(typeAndSign & UNSIGNED ? value : BigInt.asIntN(size * 8, value));
  }
  if (type === TYPE.null) return null;
  if (type === TYPE.float) return number(Number(cursor.take(4).readFloatLE().toPrecision(7)));
  if (type === TYPE.double) return number(cursor.take(8).readDoubleLE());
  const bytes = cursor.take(readLength(cursor));
  if (type === TYPE.decimal || type === TYPE.newDecimal) return number(bytes);
  const two = (at: number): string => String(bytes[at] ?? 0).padStart(2, '0');
  if (type === TYPE.time) return { text: `${two(5)}:${two(6)}:${two(7)}`, isNumber: false };
  if (![TYPE.timestamp, TYPE.date, TYPE.dateTime].includes(type)) return { text: textOfBytes(bytes), isNumber: false };
  const year = bytes.length === 0 ? '0000' : bytes.readUInt16LE();
  return { text: `${year}-${two(2)}-${two(3)} ${two(4)}:${two(5)}:${two(6)}`, isNumber: false };
}

/** The text of a query in which the driver has written binary parameters as literals. They become readable. */
export function queryText(bytes: Buffer): string {
  const literal = /(\bx|\b_binary ?)?'((?:[^'\\]+|\\[\s\S]|'')*)(?:'|\\?$)|\b0x([\da-f]{32})\b/gi;
  const readable = bytes.toString('latin1').replace(literal, (all, prefix = '', body = '', hex?: string) => {
    const isHex = hex !== undefined || /^x$/i.test(prefix);
    const unescaped = (): string => body.replace(/\\([\s\S])|''/g, (_: string, char = "'") => ESCAPES[char] ?? char);
    const value = isHex ? Buffer.from(hex ?? body, 'hex') : Buffer.from(unescaped(), 'latin1');
    const text = textOfBytes(value);
    if (!isHex && text === value.toString()) return all;
    return `'${Buffer.from(text.replace(/['\\]/g, '\\$&')).toString('latin1')}'`;
  });
  return Buffer.from(readable, 'latin1').toString();
}
