/** Compares the JSON Schema keywords that have no subschema. */
import { canonicalJson, isJsonObject, type JsonObject } from '../json-values.ts';
import type { WorkBudget } from '../work-budget.ts';

const ALL_TYPES: readonly string[] = ['null', 'boolean', 'object', 'array', 'number', 'string'];

/** Whether the reader's value of a keyword allows everything that the writer's other value does. */
type Allows = (read: unknown, written: unknown) => boolean;

// In draft 4, an exclusive bound is a boolean.
const atMost: Allows = (read, written) =>
  read === false || (typeof read === 'number' && typeof written === 'number' && read <= written);
const atLeast: Allows = (read, written) => read === false || (written !== false && atMost(written, read));
const never: Allows = () => false;

/** Each keyword, with the type that it constrains. */
const RULES: readonly (readonly [keyword: string, allows: Allows, type?: string])[] = [
  ['type', keepsTypes],
  ['enum', keepsValues],
  ['const', never],
  ['minimum', atMost, 'number'],
  ['maximum', atLeast, 'number'],
  ['exclusiveMinimum', atMost, 'number'],
  ['exclusiveMaximum', atLeast, 'number'],
  ['multipleOf', divides, 'number'],
  ['minLength', atMost, 'string'],
  ['maxLength', atLeast, 'string'],
  ['pattern', never, 'string'],
  ['minItems', atMost, 'array'],
  ['maxItems', atLeast, 'array'],
  ['minContains', atMost, 'array'],
  ['maxContains', atLeast, 'array'],
  ['uniqueItems', (read) => read === false, 'array'],
  ['minProperties', atMost, 'object'],
  ['maxProperties', atLeast, 'object'],
];

export const VALUE_KEYWORDS: readonly string[] = RULES.map(([keyword]) => keyword);

export function narrowedKeywords(read: JsonObject, written: JsonObject, budget: WorkBudget): string[] {
  budget.spend(listOf(written.type).length);
  return RULES.filter(([keyword, allows, type]) => {
    const [own, other] = [read[keyword], written[keyword]];
    if (own === undefined || own === other || (type !== undefined && !mayBe(type, written))) return false;
    const [ownText, otherText] = [canonicalJson(own), canonicalJson(other) ?? ''];
    budget.spend(4 + (ownText.length + otherText.length) / 2);
    return ownText !== otherText && !allows(own, other);
  }).map(([keyword]) => keyword);
}

export function mayBe(type: string, schema: JsonObject): boolean {
  return listOf(schema.type ?? type).some((each) => (each === 'integer' ? 'number' : each) === type);
}

function keepsTypes(read: unknown, written: unknown): boolean {
  const types = new Set(listOf(read));
  return listOf(written ?? ALL_TYPES).every((type) => types.has(type) || (type === 'integer' && types.has('number')));
}

function keepsValues(read: unknown, written: unknown): boolean {
  const values = new Set(listOf(read).map(canonicalJson));
  return written !== undefined && listOf(written).every((value) => values.has(canonicalJson(value)));
}

/** In decimal, because 0.3 is not a multiple of 0.1 in binary. */
function divides(read: unknown, written: unknown): boolean {
  if (!Number.isFinite(read) || !Number.isFinite(written) || read === 0) return false;
  const [divisor, dividend] = [decimalOf(read as number), decimalOf(written as number)];
  const shift = dividend.exponent - divisor.exponent;
  return shift >= 0 && (dividend.digits * 10n ** BigInt(shift)) % divisor.digits === 0n;
}

/** The digits have no trailing zero. */
function decimalOf(number: number): { digits: bigint; exponent: number } {
  const [digits, exponent] = Math.abs(number).toExponential().replace('.', '').split('e') as [string, string];
  return { digits: BigInt(digits), exponent: Number(exponent) - digits.length + 1 };
}

export const objectOf = (value: unknown): JsonObject => (isJsonObject(value) ? value : {});
export const listOf = (value: unknown): readonly unknown[] =>
  Array.isArray(value) ? value : value === undefined ? [] : [value];
