/** JSON that keeps 64-bit integers and long decimals exact. */
import { isJsonObject, type JsonObject } from '@mqlab/core/registry/json-values.ts';
import { isLosslessNumber, isSafeNumber, LosslessNumber, parse, stringify } from 'lossless-json';

export const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;

/** A number that a double cannot hold is parsed as an object. `numberText` reads both kinds. */
export function parseJson(text: string): unknown {
  return parse(text, null, {
    parseNumber: (digits) => (isSafeNumber(digits) ? Number(digits) : new LosslessNumber(digits)),
    onDuplicateKey: ({ newValue }) => newValue,
  });
}

/** Also prints bigints. */
export function jsonText(value: unknown): string {
  return stringify(value) ?? 'null';
}

/** The digits of a parsed number, or undefined for any other value. */
export function numberText(value: unknown): string | undefined {
  return typeof value === 'number' || isLosslessNumber(value) ? String(value) : undefined;
}

/** A value that `jsonText` prints as it is, without quotes. */
export function bare(text: string): unknown {
  return Object.assign(new LosslessNumber('0'), { value: text });
}

/** A value that does not fit its schema. */
export class FieldError extends Error {
  /** Such as `lines[0].price`. Empty for the whole message. */
  readonly path: string;

  constructor(path: string, problem: string) {
    super(path === '' ? problem : `field "${path}": ${problem}`);
    this.path = path;
  }
}

export function mismatch(path: string, expected: string, value: unknown): FieldError {
  const text = jsonText(value);
  return new FieldError(path, `expected ${expected}, got ${text.length > 60 ? `${text.slice(0, 60)}…` : text}`);
}

export function fieldPath(parent: string, name: string): string {
  return parent === '' ? name : `${parent}.${name}`;
}

/** An object with the same keys, and a new value for each. */
export function mapValues(object: object, change: (value: unknown, key: string) => unknown): JsonObject {
  return Object.fromEntries(Object.entries(object).map(([key, value]) => [key, change(value, key)]));
}

/** Replaces whatever is neither an array nor a plain object, at any depth. */
export function mapLeaves(
  value: unknown,
  change: (leaf: unknown, path: readonly string[]) => unknown,
  path: readonly string[] = [],
): unknown {
  const inner = (each: unknown, key: string | number): unknown => mapLeaves(each, change, [...path, String(key)]);
  if (Array.isArray(value)) return value.map(inner);
  return isJsonObject(value) ? mapValues(value, inner) : change(value, path);
}
