/** Compares a sum without ids with what its messages add. */

/** The relative error of adding doubles. */
const ARITHMETIC_ERROR = 1e-9;

export interface Sum {
  readonly actual: number;
  /** How far rounding in the store can move it with each message. */
  readonly error?: number | undefined;
}

/**
 * Returns how a sum lies outside of what the amounts allow, with the nearest value that they do.
 *
 * @param required The amounts that must have been added. A withdrawal is negative.
 * @param optional Those that may have been.
 */
export function deviationOf(
  { actual, error = 0 }: Sum,
  required: readonly number[],
  optional: readonly number[],
): { readonly kind: 'lost' | 'duplicated'; readonly expected: number } | undefined {
  const sumOf = (amounts: readonly number[]): number => amounts.reduce((sum, each) => sum + each, 0);
  const all = [...required, ...optional];
  const lowest = sumOf(required) + sumOf(optional.filter((each) => each < 0));
  const highest = sumOf(required) + sumOf(optional.filter((each) => each > 0));
  const expected = Math.min(highest, Math.max(lowest, actual));
  const slack = (all.length + 1) * error + ARITHMETIC_ERROR * sumOf(all.map(Math.abs));
  const excess = actual - expected;
  if (Math.abs(excess) <= slack) return undefined;
  if (all.length > 0 && all.every((each) => each === 0)) return { kind: 'duplicated', expected };
  // With deposits and withdrawals, the direction says less than a single amount that matches.
  const [isRepeat, isOmission] = [excess, -excess].map((amount) =>
    all.some((each) => Math.abs(each - amount) <= slack),
  );
  const isDuplicate = isRepeat === isOmission ? excess * (Math.sign(sumOf(all)) || 1) > 0 : isRepeat;
  return { kind: isDuplicate ? 'duplicated' : 'lost', expected };
}
