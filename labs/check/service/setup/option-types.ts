/**
 * Checks the options against `option-table.ts`, and words the first problem.
 *
 * Invariant: an error quotes no text value, because any of them can be a password.
 */

import { nearestName } from '@mqlab/core/support/spelling.ts';
import type { ServiceCheck } from '../options.ts';
import { CheckSetupError } from '../result.ts';
import { alternativeFor, alternativesOf, key, object, type Type } from './option.ts';
import { flagOf, GROUPS, OPTIONS } from './option-table.ts';

/** What other tools call a key. */
const SYNONYMS = new Map([
  ['environment', 'env'],
  ['cmd', 'command'],
  ['timeout', 'timeLimit'],
  ['workingDir', 'cwd'],
]);

export function fail(message: string): never {
  throw new CheckSetupError(message);
}

/** @param hasOutput Also allows the options of the command line, such as `out`. */
export function checkTypes(options: ServiceCheck, hasOutput = false): void {
  const fields = Object.fromEntries(OPTIONS.filter(([name]) => hasOutput || !(name in GROUPS.Output)));
  const type = object(hasOutput ? fields : { ...fields, onProgress: key({ kind: 'function' }, '') });
  if (alternativeFor(type, options) === undefined) fail('The options must be an object');
  checkType(type, options, []);
}

/** Checks the options that are an integer, or one of some names. */
export function checkValues(options: ServiceCheck): void {
  for (const [name, { type }] of OPTIONS) {
    const value = options[name as keyof ServiceCheck];
    if (value === undefined) continue;
    if (type.range) checkInteger(flagOf(name), value as number, ...type.range);
    if (type.names?.includes(value as string) === false)
      fail(`${flagOf(name)} ${value}: expected ${type.names.join(' or ')}`);
  }
}

export function checkInteger(where: string, value: number, min: number, max: number): void {
  if (!Number.isInteger(value) || value < min || value > max)
    fail(`${where} ${value}: expected an integer from ${min} to ${max}`);
}

function checkType(type: Type, value: unknown, path: readonly string[]): void {
  const expected = alternativesOf(type).map(typeName).join(' or ');
  const { kind, item, fields } =
    alternativeFor(type, value) ?? fail(`Option "${path.join('.')}": expected ${expected}, got ${shownValue(value)}`);
  if (item !== undefined) {
    const entries = kind === 'list' ? (value as unknown[]).entries() : Object.entries(value as object);
    for (const [at, each] of entries)
      checkType(item, each, [...path, typeof at === 'number' ? `${at + 1}` : shownKey(at)]);
  }
  if (fields === undefined) return;
  const [given, keys] = [value as Record<string, unknown>, Object.keys(fields)];
  for (const name of keys) if (given[name] !== undefined) checkType(fields[name]!.type, given[name], [...path, name]);
  const unknown = Object.keys(given).find((name) => !keys.includes(name));
  if (unknown === undefined) return;
  const nearest = nearestName(SYNONYMS.get(unknown) ?? unknown, keys);
  const hint = nearest === null ? `; the options are ${keys.join(', ')}` : `. Did you mean "${nearest}"?`;
  fail(`Unknown option "${[...path, shownKey(unknown)].join('.')}"${hint}`);
}

function typeName({ kind, item, fields }: Type): string {
  const items = kind === 'list' && alternativesOf(item!).map((each) => `${each.kind}s`);
  if (items) return `list of ${items.join(' or ')}`;
  if (fields !== undefined) return `an object with ${Object.keys(fields).join(', ')}`;
  return kind === 'map' ? 'object' : kind === 'boolean' ? 'boolean (true or false)' : kind;
}

/** Without a space after the colon, YAML reads the value as a part of the key. */
function shownKey(key: string): string {
  return key.replace(/([:=]).+/s, '$1…');
}

function shownValue(value: unknown): string {
  if (value === null || value === undefined) return 'no value';
  return Array.isArray(value) ? 'a list' : typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}
