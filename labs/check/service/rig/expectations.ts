/** Applies `--expect` and `--ignore` to the effects. */
import type { Guarantee } from '../options.ts';
import type { EffectSource } from './effect-source.ts';
import { literal } from './id-pattern.ts';
import type { Settings } from './setup.ts';

/** `accounts` also names `accounts.balance` and `accounts (sum)`, and `invoices` also names `topic invoices`. */
export function names(pattern: string, name: string): boolean {
  return new RegExp(
    `^((topic|queue|exchange) )?${literal(pattern).replaceAll('\\*', '.*')}([.[].*| \\(.*)?$`,
    'i',
  ).test(name);
}

export function isIgnored(name: string, { ignore }: Settings): boolean {
  return ignore.some((pattern) => names(pattern, name));
}

export function guaranteeOf(name: string, settings: Settings, lenient?: EffectSource['allowsDuplicates']): Guarantee {
  const named = [...settings.expectations].findLast(([pattern]) => pattern !== '*' && names(pattern, name));
  if (named !== undefined) return named[1];
  const { expect, expectations } = settings;
  const isLenient = lenient === 'default' && !expectations.has('*');
  return isLenient && expect === 'exactly-once' ? 'at-least-once' : expect;
}
