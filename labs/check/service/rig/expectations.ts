/** Applies `--expect` and `--ignore` to the effects. */

import { escapeRegExp } from '@mqlab/core/support/regexp.ts';
import type { Guarantee, ServiceCheck } from '../options.ts';
import { CheckSetupError, type UnjudgedWrite } from '../result.ts';
import type { EffectSource } from './effect-source.ts';

export const GUARANTEES: readonly Guarantee[] = ['exactly-once', 'at-least-once', 'at-most-once'];

/** By name or pattern. `*` stands for all effects. */
type Expectations = ReadonlyMap<string, Guarantee>;

/**
 * `accounts` also names `accounts.balance` and `accounts (sum)`, and `invoices` also names `topic invoices`.
 * `*` matches any text, and `\*` only the asterisk in the name of a group of keys.
 */
export function names(pattern: string, name: string): boolean {
  const parts = pattern.split('\\*').map((part) => escapeRegExp(part).replaceAll('\\*', '.*'));
  return new RegExp(`^((topic|queue|exchange) )?${parts.join('\\*')}([.[].*| \\(.*)?$`, 'i').test(name);
}

export function isIgnored(name: string, { ignore }: { readonly ignore: readonly string[] }): boolean {
  return ignore.some((pattern) => names(pattern, name));
}

/** Each as it would be written after `--expect`. */
export function expectTexts(given: NonNullable<ServiceCheck['expect']>): string[] {
  if (typeof given === 'string' || Array.isArray(given)) return [given].flat();
  return Object.entries(given).map((pair) => pair.join('='));
}

/** @throws CheckSetupError */
export function expectationsOf(
  given: NonNullable<ServiceCheck['expect']>,
  effectOf = (name: string) => name,
): Expectations {
  return new Map(
    expectTexts(given).map((text) => {
      const [, name = '*', guarantee] = /^(?:(.+)=)?(.*)$/s.exec(text)!;
      if (!GUARANTEES.includes(guarantee as Guarantee))
        throw new CheckSetupError(
          `--expect ${text}: expected ${GUARANTEES.join(', ')}, or NAME=GUARANTEE for one effect`,
        );
      return [effectOf(name.trim()), guarantee as Guarantee];
    }),
  );
}

export function guaranteeOf(
  name: string,
  { expectations }: { readonly expectations: Expectations },
  lenient?: EffectSource['allowsDuplicates'],
): Guarantee {
  const named = [...expectations].findLast(([pattern]) => pattern !== '*' && names(pattern, name));
  return named?.[1] ?? expectations.get('*') ?? (lenient === 'default' ? 'at-least-once' : 'exactly-once');
}

/**
 * @param hint Follows the error for a pattern that matches nothing.
 * @throws CheckSetupError if no effect is judged, or a pattern of `--expect` names none of them.
 */
export function checkNamed(
  patterns: readonly string[],
  judged: readonly string[],
  unjudged: readonly UnjudgedWrite[],
  hint = '',
): void {
  if (judged.length === 0) throw new CheckSetupError('--ignore leaves no effect to judge');
  const unknown = patterns.find((pattern) => pattern !== '*' && !judged.some((name) => names(pattern, name)));
  if (unknown === undefined) return;
  const row = unjudged.find(({ name }) => names(unknown, name));
  const advice = row?.isGuess && row.name !== unknown ? ' To overrule that guess, give its full name.' : '';
  const problem = row
    ? `${row.name} cannot be judged (${row.reason}).${advice}`
    : `there is no such effect. The effects are ${judged.join(', ')}.`;
  throw new CheckSetupError(`--expect ${unknown}: ${problem}${hint}`);
}
