/** How far rounding can move a stored number with each message. */
import type { Entry, Schema } from './collection.ts';
import { ONE, toNumber } from './decimal.ts';

const FLOAT_ERROR = 2 ** -23;
const FLOAT_INTEGER_MAX = 2 ** 24;
/** Any other fraction may have been a double in the service. Lua writes those with 14 digits. */
const DOUBLE_ERROR = 1e-13;
/** A large number that has proved this exact is a decimal. */
const SHARE_OF_AMOUNT_MAX = 1e-3;
/** One duplicate must stand out from the rounding errors of this many messages. */
const MESSAGES_TO_RESOLVE = 32;

export const TOO_COARSE = 'its type is too imprecise to show one message at this magnitude';

/** @param amount What a typical message adds. */
export function roundingErrorOf(entries: readonly Entry[], column: string, { types }: Schema, amount: number): number {
  const values = entries.flatMap(({ cells }) => cells.get(column)?.value ?? []);
  const largest = values.reduce((most, each) => Math.max(most, Math.abs(toNumber(each))), Math.abs(amount));
  const isWhole = values.every((each) => each % ONE === 0n);
  if (types?.[column] === 'float')
    return isWhole && Number.isInteger(amount) && largest < FLOAT_INTEGER_MAX ? 0 : largest * FLOAT_ERROR;
  return isWhole && largest < Number.MAX_SAFE_INTEGER
    ? 0
    : Math.min(largest * DOUBLE_ERROR, Math.abs(amount) * SHARE_OF_AMOUNT_MAX);
}

export function isTooCoarse(error: number, amount: number): boolean {
  return error * MESSAGES_TO_RESOLVE > Math.abs(amount);
}
