/**
 * Encodes JSON as Avro.
 *
 * A union takes a plain value, or the `{"BRANCH": value}` of Avro's JSON encoding. A missing field takes its default,
 * or null if it is nullable. Logical types take their usual text, or the underlying value.
 * A plain value goes to the first branch of a union that holds it exactly, or else to the one that rounds it least.
 */
import {
  branchesOf,
  elementOf,
  fieldsOf,
  kindOf,
  sizeOf,
  sourceOf,
  symbolsOf,
} from '@mqlab/core/registry/avro/compile.ts';
import { isJsonObject } from '@mqlab/core/registry/json-values.ts';
import { WorkBudget } from '@mqlab/core/registry/work-budget.ts';
import type { Type } from 'avsc';
import { decimalBytes, temporalSample, temporalValue } from './avro-logical.ts';
import { FieldError, fieldPath, mapValues, mismatch, numberText, UUID } from './json.ts';
import { uuidBytes } from './schemaless.ts';

/** An error captures a stack trace and prints its value. */
const STEPS_PER_MISMATCH = 10;
const DETAIL_CHARACTERS_MAX = 2000;

interface Context {
  /** Whether the value is a default of the schema, where a decimal is a string of bytes. */
  readonly isDefault: boolean;
  readonly depth: number;
  readonly budget: WorkBudget;
  /** The result or error for each object and branch. Nested unions would otherwise try every combination. */
  readonly tried: Map<unknown, Map<Type, Attempt>>;
  /** How much the numbers of the enclosing union branch have been rounded, as a sum of `roundingOf`. */
  readonly rounding: { total: number };
}

interface Attempt {
  /** The converted value, or a FieldError. */
  readonly result: unknown;
  readonly rounding: number;
}

/** @throws FieldError if the value does not fit. */
export function encodeAvro(type: Type, value: unknown): Buffer {
  const budget = new WorkBudget('encode this message', 'Name the branches of its unions, and use fewer defaults.');
  return type.toBuffer(
    convert(type, value, '', { isDefault: false, depth: 0, budget, tried: new Map(), rounding: { total: 0 } }),
  );
}

function convert(type: Type, value: unknown, path: string, outer: Context): unknown {
  const context = { ...outer, depth: outer.depth + 1 };
  context.budget.checkDepth(context.depth);
  context.budget.spend(context.isDefault ? 4 : 1, typeof value === 'string' ? value.length : 0);
  const kind = kindOf(type);
  switch (kind) {
    case 'union':
      return convertUnion(type, value, path, context);
    case 'record':
      return convertRecord(type, value, path, context);
    case 'array':
      if (!Array.isArray(value)) throw mismatch(path, 'an array', value);
      return value.map((item, at) => convert(elementOf(type), item, `${path}[${at}]`, context));
    case 'map':
      if (!isJsonObject(value)) throw mismatch(path, 'an object', value);
      return mapValues(value, (each, key) => convert(elementOf(type), each, fieldPath(path, key), context));
    case 'int':
    case 'long':
      return convertInteger(type, value, path);
    case 'float':
    case 'double':
      if (numberText(value) === undefined && !/^(NaN|-?Infinity)$/.test(String(value)))
        throw mismatch(path, 'a number', value);
      if (!context.isDefault) context.rounding.total += roundingOf(kind, value);
      return Number(String(value));
    case 'bytes':
    case 'fixed':
      return convertBytes(type, value, path, context);
    case 'enum':
      if (!type.isValid(value)) throw mismatch(path, `one of ${symbolsOf(type).join(', ')}`, value);
      return value;
    default:
      if (!type.isValid(value)) throw mismatch(path, kind === 'null' ? kind : `a ${kind}`, value);
      if (
        !context.isDefault &&
        kind === 'string' &&
        sourceOf(type).logicalType === 'uuid' &&
        !UUID.test(value as string)
      ) {
        throw mismatch(path, 'a UUID, such as "{uuid}"', value);
      }
      return value;
  }
}

function convertRecord(type: Type, value: unknown, path: string, context: Context): object {
  if (!isJsonObject(value)) throw mismatch(path, `an object for the record ${type.name}`, value);
  const fields = fieldsOf(type);
  const names = new Set(fields.map(({ name }) => name));
  context.budget.spend(names.size);
  const unknown = Object.keys(value).find((name) => !names.has(name));
  if (unknown !== undefined) {
    throw new FieldError(
      fieldPath(path, unknown),
      `${type.name} has no such field. Its fields are ${[...names].join(', ')}`,
    );
  }
  const entries = fields.map((field) => {
    const at = fieldPath(path, field.name);
    if (Object.hasOwn(value, field.name)) return [field.name, convert(field.type, value[field.name], at, context)];
    const fallback = orMismatch(() => convert(field.type, field.default ?? null, at, { ...context, isDefault: true }));
    if (fallback instanceof FieldError) throw new FieldError(at, 'it is missing, and has no valid default');
    return [field.name, fallback];
  });
  return Object.fromEntries(entries);
}

function convertUnion(union: Type, value: unknown, path: string, context: Context): unknown {
  const branches = branchesOf(union);
  context.budget.spend(branches.length);
  const [name, ...otherKeys] = isJsonObject(value) ? Object.keys(value) : [];
  const named = branches.filter(
    ({ branchName }) => otherKeys.length === 0 && (branchName === name || branchName!.endsWith(`.${name}`)),
  );
  // A string such as `12` or `NaN` is a number only if no branch takes it as text.
  const isNumeric = (branch: Type): number =>
    Number(typeof value === 'string' && /^(int|long|float|double)$/.test(kindOf(branch)));
  const candidates: (readonly [Type, unknown])[] = [
    ...named.map((branch) => [branch, (value as Record<string, unknown>)[name!]] as const),
    ...[...branches].sort((a, b) => isNumeric(a) - isNumeric(b)).map((branch) => [branch, value] as const),
  ];
  const errors: FieldError[] = [];
  let best: (Attempt & { readonly branch: Type }) | undefined;
  for (const [at, [branch, given]] of candidates.entries()) {
    if (kindOf(branch) === 'null' && given !== null) continue;
    const { result, rounding } = tryBranch(branch, given, path, context);
    if (result instanceof FieldError) errors.push(result);
    else if (best === undefined || rounding < best.rounding) best = { branch, result, rounding };
    if (best !== undefined && (best.rounding === 0 || at < named.length)) break;
  }
  if (best !== undefined) {
    context.rounding.total += best.rounding;
    return best.result === null ? null : { [best.branch.branchName!]: best.result };
  }
  if (named.length > 0 || errors.length === 1) throw errors[0] ?? mismatch(path, 'null', value);
  const expected = mismatch(path, branches.map(({ branchName }) => branchName).join(' or '), value);
  const inner = errors.filter((error) => error.path !== path).map(({ message }) => `\n  ${message}`);
  expected.message += inner.join('').slice(0, DETAIL_CHARACTERS_MAX);
  throw expected;
}

function tryBranch(branch: Type, value: unknown, path: string, context: Context): Attempt {
  const { tried, budget, isDefault } = context;
  const results = tried.get(value) ?? new Map<Type, Attempt>();
  // A default is written once for each use, so each use must be counted.
  if (typeof value === 'object' && value !== null && !isDefault) tried.set(value, results);
  if (results.has(branch)) return results.get(branch)!;
  const rounding = { total: 0 };
  const result = orMismatch(() => convert(branch, value, path, { ...context, rounding }));
  if (result instanceof FieldError) budget.spend(STEPS_PER_MISMATCH);
  return results.set(branch, { result, rounding: rounding.total }).get(branch)!;
}

/** One point if a double loses digits of the value, and one if the type is a float that loses more. */
function roundingOf(kind: 'float' | 'double', value: unknown): number {
  const number = Number(String(value));
  const exceedsDouble = typeof value === 'object' || (Number.isInteger(number) && !Number.isSafeInteger(number));
  return Number(exceedsDouble) + Number(kind === 'float' && !Object.is(Math.fround(number), number));
}

function convertInteger(type: Type, value: unknown, path: string): bigint | number {
  const { logicalType } = sourceOf(type);
  const text = numberText(value) ?? (typeof value === 'string' ? value : '');
  const integer = /^-?\d+$/.test(text) ? BigInt(text) : temporalValue(logicalType, text);
  const bits = kindOf(type) === 'int' ? 32 : 64;
  if (integer !== undefined && BigInt.asIntN(bits, integer) === integer) return bits === 32 ? Number(integer) : integer;
  const sample = temporalSample(logicalType);
  throw mismatch(path, `a ${bits}-bit integer${sample === undefined ? '' : ` or text such as "${sample}"`}`, value);
}

function convertBytes(type: Type, value: unknown, path: string, context: Context): Buffer {
  const source = sourceOf(type);
  if (source.logicalType === 'decimal' && !(context.isDefault && typeof value === 'string')) {
    const bytes = decimalBytes(numberText(value) ?? (typeof value === 'string' ? value : ''), source);
    if (bytes !== undefined) return bytes;
    throw mismatch(path, `a decimal with precision ${source.precision} and scale ${source.scale ?? 0}`, value);
  }
  if (typeof value !== 'string') throw mismatch(path, 'a string', value);
  const size = kindOf(type) === 'fixed' ? sizeOf(type) : undefined;
  if (size === 16 && (UUID.test(value) || /^[\da-f]{32}$/i.test(value))) return uuidBytes(value);
  // Avro's JSON encoding has one character per byte.
  const bytes = Buffer.from(value, /[\u0100-\uffff]/.test(value) ? 'utf8' : 'latin1');
  if (size === undefined || bytes.length === size) return bytes;
  throw mismatch(path, `a string of ${size} bytes${size === 16 ? ' or a UUID' : ''}`, value);
}

function orMismatch(run: () => unknown): unknown {
  try {
    return run();
  } catch (error) {
    if (error instanceof FieldError) return error;
    throw error;
  }
}
