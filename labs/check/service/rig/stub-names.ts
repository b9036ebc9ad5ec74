/**
 * What people call a stub: the variable that has its address. The engine, JSON, JUnit, histories and replay tokens keep
 * its fixed names, which do not depend on the options.
 */

import { escapeRegExp } from '@mqlab/core/support/regexp.ts';
import { uses } from './environment.ts';
import { HTTP_CHANNEL } from './launcher.ts';
import type { Service } from './setup.ts';

/** The name of the effect of `--effects-http`. */
export const HTTP_EFFECT = 'http';
/** By placeholder. */
const CHANNELS = { http: HTTP_CHANNEL };

/** By the fixed name of a stub or of its effect. */
export type StubNames = Readonly<Record<string, string>>;

/** A stub that is in several variables, or in none, is called by its placeholder. */
export function stubNamesOf(services: readonly Service[], hasHttpEffect = false): StubNames {
  const names: Record<string, string> = {};
  const variables = services.flatMap(({ env = {} }) => Object.entries(env));
  for (const [placeholder, channel] of Object.entries(CHANNELS)) {
    if (!services.some((service) => uses(placeholder, service))) continue;
    const address = new RegExp(String.raw`\{${placeholder}(\.host)?\}`);
    const [first, other] = new Set(variables.flatMap(([name, value]) => (address.test(value) ? name : [])));
    const variable = other === undefined ? first : undefined;
    names[channel] = variable ?? `{${placeholder}}`;
    if (channel === HTTP_CHANNEL && hasHttpEffect && variable !== undefined) names[HTTP_EFFECT] = variable;
  }
  return names;
}

/** The effect that a name in `expect`, `ignore` or `accept` stands for. */
export function fixedName(given: string, names: StubNames = {}): string {
  return given === names[HTTP_EFFECT] ? HTTP_EFFECT : given;
}

/** Renames the stubs in one of mqlab's sentences. Quotations, paths, flags, destinations and longer names stay. */
export function withStubNames(sentence: string, names: StubNames = {}): string {
  const words = Object.keys(names).map(escapeRegExp).join('|');
  if (words === '') return sentence;
  // Among several services, a fault's title has `(SERVICE/STUB)`.
  const word = String.raw`(?<![\w{.:-]|(?<!\([\w-]+)/|(?:topic|queue|exchange) )(${words})(?![\w}/-]|[.:]\S)`;
  return sentence.replace(new RegExp(`".*"|“.*”|${word}`, 'g'), (all, name) => (name ? names[name]! : all));
}
