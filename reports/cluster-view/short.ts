/** Shortens a record value to fit a chip: the trailing number of `order 17`, or else the first three characters. */
export function shortValue(value: string): string {
  return /(?:^|\D)(\d{1,4})$/.exec(value)?.[1] ?? [...value].slice(0, 3).join('');
}

/** The command that replays a playground session. */
export function replayCommand(token: string): string {
  return `npx mqlab lab run playground --replay ${token}`;
}

/** Returns the first and last of three or more consecutive numbers, or null for any other list. */
export function rangeOf(numbers: readonly string[]): readonly [first: string, last: string] | null {
  const isRange = numbers.length > 2 && numbers.every((number, at) => at === 0 || +number === +numbers[at - 1]! + 1);
  return isRange ? [numbers[0]!, numbers.at(-1)!] : null;
}
