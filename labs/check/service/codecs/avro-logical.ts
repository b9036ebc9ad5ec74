/** Converts dates, times, decimals and UUIDs from the way people write them to their Avro representation. */

import type { JsonObject } from '@mqlab/core/registry/json-values.ts';
import { DAY_MS } from '@mqlab/core/support/units.ts';

/** The digits after the decimal point of a second. */
const DIGITS: Readonly<Record<string, number>> = { millis: 3, micros: 6, nanos: 9 };
/** Bounds the scale, the digits and the bytes of a decimal, because converting one takes more than linear time. */
const DECIMAL_SIZE_MAX = 20_000;
const DATE_TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d)?)(?:\.(\d+))?(Z|[+-]\d\d:\d\d)?$/;

/** The integer for an ISO 8601 date, time or timestamp. Undefined if the logical type does not accept the text. */
export function temporalValue(logicalType: unknown, text: string): bigint | undefined {
  if (logicalType === 'date') return isDate(text) ? BigInt(Date.parse(text) / DAY_MS) : undefined;
  const [, kind, unit] = /^(time|timestamp|local-timestamp)-(millis|micros|nanos)$/.exec(String(logicalType)) ?? [];
  const [, date, time, fraction = '', zone = 'Z'] = DATE_TIME.exec(kind === 'time' ? `1970-01-01T${text}` : text) ?? [];
  const ms = Date.parse(`${date}T${time}${kind === 'timestamp' ? zone : 'Z'}`);
  if (unit === undefined || Number.isNaN(ms) || !isDate(date!)) return undefined;
  const digits = DIGITS[unit]!;
  return BigInt(ms / 1000) * 10n ** BigInt(digits) + BigInt(fraction.padEnd(digits, '0').slice(0, digits));
}

/** A valid value for a temporal logical type, or undefined for any other type. */
export function temporalSample(logicalType: unknown): string | undefined {
  const now = new Date().toISOString();
  const samples = [now.slice(0, 10), now.slice(11, 19), `${now.slice(0, 19)}Z`];
  return samples.find((text) => temporalValue(logicalType, text) !== undefined);
}

/** `Date.parse` accepts February 30. */
function isDate(text: string): boolean {
  return /^\d{4}-\d\d-\d\d$/.test(text) && new Date(text).toJSON()?.startsWith(text) === true;
}

/** The unscaled value in big-endian two's complement. Undefined if the number has too many digits, or is not one. */
export function decimalBytes(text: string, { precision, scale = 0, size }: JsonObject): Buffer | undefined {
  const [, whole, fraction = '', exponent = '0'] = /^(-?\d+)(?:\.(\d+))?(?:e([+-]?\d{1,3}))?$/i.exec(text) ?? [];
  if (whole === undefined || isOversized(text.length, scale, size)) return undefined;
  const shift = BigInt(Number(scale) + Number(exponent) - fraction.length);
  const digits = BigInt(whole + fraction);
  if (shift < 0n && digits % 10n ** -shift !== 0n) return undefined;
  const unscaled = shift < 0n ? digits / 10n ** -shift : digits * 10n ** shift;
  if (String(unscaled).replace('-', '').length > Number(precision)) return undefined;
  let length = Math.max(1, (unscaled.toString(16).length - 1) >> 1);
  while (BigInt.asIntN(length * 8, unscaled) !== unscaled) length++;
  if (length > Number(size)) return undefined;
  length = Number(size ?? length);
  const hex = BigInt.asUintN(length * 8, unscaled).toString(16);
  return Buffer.from(hex.padStart(length * 2, '0'), 'hex');
}

export function decimalText(bytes: Buffer, { scale = 0 }: JsonObject): string {
  if (isOversized(bytes.length, scale)) throw new RangeError('The decimal has too many digits');
  const unscaled = BigInt.asIntN(bytes.length * 8, BigInt(`0x0${bytes.toString('hex')}`));
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(Number(scale) + 1, '0');
  const point = digits.length - Number(scale);
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, point)}.${digits.slice(point)}`.replace(/\.$/, '');
}

function isOversized(...sizes: unknown[]): boolean {
  return sizes.some((size) => Math.abs(Number(size)) > DECIMAL_SIZE_MAX);
}
