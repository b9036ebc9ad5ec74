/**
 * Looks up the translation of a text. This module also runs in a browser.
 *
 * In a key, `#` matches any number. In a translation, `#` is the next of those numbers and `{2}` is the second.
 */
export type Labels = ReadonlyMap<string, string>;

const number = /\p{Nd}[\p{Nd}.,]*(?<![.,])/gu;

export const keyOf = (text: string): string => text.replace(number, '#');

/** Returns the translation, or undefined if there is none. */
export function translated(text: string, labels: Labels): string | undefined {
  const whole = labels.get(text);
  if (whole !== undefined) return whole;
  const numbers = text.match(number) ?? [];
  let next = 0;
  return labels
    .get(keyOf(text))
    ?.replace(/#|\{(\d+)\}/g, (_, nth?: string) => numbers[nth === undefined ? next++ : Number(nth) - 1] ?? '');
}
