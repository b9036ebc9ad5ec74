/** Explains observed amounts by the messages: as a constant, or as a multiple of a numeric field. */
import { structured } from './collection.ts';
import { parseDecimal, signed, toNumber } from './decimal.ts';
import type { Subject } from './effect.ts';
import { DURATION, whyNoAmount } from './names.ts';

/** What some messages added together. */
export interface Observation {
  readonly subjects: readonly Subject[];
  readonly amount: number;
}

export interface Amount {
  /** Such as `+5`, `+amount` or `-100 × price`. */
  readonly text: string;
  /** It equals a field of the message. */
  readonly isCopy: boolean;
  /** The field that it follows, unless that may be the coincidence that both are 1. */
  readonly field: string | undefined;
  of(subject: Subject): number;
}

interface Fields {
  /** By path. An array gives its length and the sums of its fields, and an object the products of two fields. */
  readonly numbers: ReadonlyMap<string, number>;
  readonly texts: ReadonlyMap<string, string>;
}

/** The relative error of this module's own arithmetic. */
export const ARITHMETIC_ERROR = 1e-14;
/** A version or an offset grows by at most this much with each message. */
const STEP_MAX = 9;
const FACTORS_MAX = 8;
const parsed = new WeakMap<Subject, Fields>();

/**
 * Undefined if nothing explains all observations.
 * @param error How far rounding can move an observation with each message.
 */
export function fitAmount(observations: readonly Observation[], error = 0): Amount | undefined {
  const subjects = observations.flatMap((each) => each.subjects);
  const paths = [...new Set(subjects.flatMap((each) => [...fieldsOf(each).numbers.keys()]))];
  const fits = [undefined, ...paths].flatMap((path) => {
    const unit = (subject: Subject): number => (path === undefined ? 1 : (fieldsOf(subject).numbers.get(path) ?? 0));
    const factor = factorOf(observations, unit, error);
    if (factor === undefined) return [];
    const of = (subject: Subject): number => Number((factor * unit(subject)).toPrecision(15));
    return [{ path, factor, of, isUniform: subjects.every((each) => of(each) === of(subjects[0]!)) }];
  });
  const constant = fits.find(({ path }) => path === undefined);
  // If all messages had the same amount, later ones may differ. A count of 1 is rarely a field that happens to be 1.
  const copy = fits.find(({ path, factor }) => path !== undefined && Math.abs(factor) === 1);
  // An amount in cents or in micros.
  const scaled = fits.find(
    ({ path, factor }) => path !== undefined && /^-?100+$/.test(String(factor)) && factor !== constant?.factor,
  );
  const best = Math.abs(constant?.factor ?? 0) === 1 ? constant : (copy ?? scaled ?? fits[0]);
  if (best === undefined) return undefined;
  const multiple = Math.abs(best.factor) === 1 ? signed(best.factor)[0] : `${signed(best.factor)} × `;
  const text = best.isUniform ? signed(best.of(subjects[0]!)) : `${multiple}${best.path}`;
  return { text, isCopy: copy !== undefined, field: best.path, of: best.of };
}

/**
 * Whether a number behaves as only an amount does, whatever its name.
 * @param accumulates Its new value is known to be computed from the old one.
 */
export function isAmount({ field, text }: Amount, accumulates: boolean): boolean {
  // A column that only copies the message's version or customer number is not an amount.
  if (field !== undefined) return accumulates || (whyNoAmount('', field, []) ?? DURATION) === DURATION;
  return accumulates && !isStep(Number(text));
}

/** Whether a version, an offset or an attempt counter could grow by this much. */
export function isStep(growth: number, messages = 1): boolean {
  return Number.isInteger(growth) && growth >= 0 && growth <= STEP_MAX * messages;
}

/** The factor with the fewest digits that fits. */
function factorOf(
  observations: readonly Observation[],
  unit: (subject: Subject) => number,
  error: number,
): number | undefined {
  const pairs = observations.map(
    ({ subjects, amount }) => [subjects.reduce((sum, each) => sum + unit(each), 0), amount, subjects.length] as const,
  );
  const informative = pairs.filter(([units]) => units !== 0);
  if (informative.length < Math.min(2, pairs.length) || informative.length === 0) return undefined;
  const ratio = informative[0]![1] / informative[0]![0];
  const fits = (factor: number): boolean =>
    pairs.every(
      ([units, amount, count]) =>
        Math.abs(units * factor - amount) <= (count + 1) * (error + ARITHMETIC_ERROR * Math.abs(amount)),
    );
  const factor = Array.from({ length: 17 }, (_, index) => Number(ratio.toPrecision(index + 1))).find(fits);
  return factor === 0 ? undefined : factor;
}

export function fieldsOf(subject: Subject): Fields {
  let fields = parsed.get(subject);
  if (fields !== undefined) return fields;
  const numbers = new Map<string, number>();
  const texts = new Map<string, string>();
  const add = (path: string, number: number): void => void numbers.set(path, (numbers.get(path) ?? 0) + number);
  const visit = (path: string, place: string, value: unknown): number | undefined => {
    if (Array.isArray(value)) {
      add(`${path}.length`, value.length);
      for (const [index, each] of value.entries()) {
        const number = visit(path, `${place}.${index}`, each);
        // A message that is an array may have the arguments of a task.
        if (place === '' && number !== undefined) add(`argument ${index + 1}`, number);
      }
    } else if (typeof value === 'object' && value !== null) {
      const factors = Object.entries(value).flatMap(([key, each]) => {
        const inner = path === '' ? key : `${path}.${key}`;
        const number = visit(inner, `${place}.${key}`, each);
        return number === undefined ? [] : [[inner, number] as const];
      });
      for (const [index, [a, x]] of factors.slice(0, FACTORS_MAX).entries()) {
        for (const [b, y] of factors.slice(index + 1, FACTORS_MAX)) add(`${a} × ${b}`, x * y);
      }
    } else if (value !== null) {
      texts.set(place.slice(1), String(value));
      const decimal = value === subject.id ? undefined : parseDecimal(String(value));
      if (decimal === undefined) return undefined;
      add(path || 'value', toNumber(decimal));
      return toNumber(decimal);
    }
    return undefined;
  };
  visit('', '', structured(subject.value));
  parsed.set(subject, (fields = { numbers, texts }));
  return fields;
}
