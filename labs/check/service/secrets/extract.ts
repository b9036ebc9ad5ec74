/**
 * Replaces the secrets in the options by references to environment variables, before the options are written to a file.
 *
 * Invariant: with the variables set, `resolveSecrets` gives options that do the same as the original ones.
 */

import querystring from 'node:querystring';
import type { ServiceCheck } from '../options.ts';
import { variableReference } from '../shell/fill-command.ts';
import { parseScript, type Quoting, slotText } from '../shell/syntax.ts';
import { classify, named, repetitionsOf } from './classify.ts';
import { hasLongName } from './harmless.ts';
import { secretsInMessage, tokensInHeader } from './in-message.ts';
import type { Masker } from './masker.ts';
import { mapTexts, type TextPlace } from './option-texts.ts';
import { REFERENCE, VARIABLE_NAME } from './resolve.ts';
import { joined, type Span } from './words.ts';

const CAPTURED = ['message', 'key', 'headers', 'properties'];

interface SecretVariable {
  readonly name: string;
  readonly value: string;
  /** For people, such as `the secret in dependencies.DATABASE_URL`. */
  readonly meaning: string;
}

interface Extraction {
  readonly options: ServiceCheck;
  readonly variables: readonly SecretVariable[];
}

interface Occurrence {
  readonly span: Span;
  readonly value: string;
  /** In a shell command. */
  readonly quoting?: Quoting;
}

/**
 * @param env A variable that already has a secret is used for it, and no other one is redefined.
 * @param shared The file leaves this machine, so the value of a variable or a header stays only if it is harmless.
 *   One of `outsideValues` has not been committed before, so it does not even stay as a name.
 *   With `captured`, the message is a real one, and that masker knows the secrets that it may have.
 */
export function extractSecrets(
  given: ServiceCheck,
  env: NodeJS.ProcessEnv = process.env,
  shared?: { readonly outsideValues: readonly string[]; readonly captured?: Masker | undefined },
): Extraction {
  const isCaptured = ({ path }: TextPlace): boolean => shared?.captured !== undefined && CAPTURED.includes(path[0]!);
  const inMessage = shared?.captured && secretsInMessage(given, shared.captured);
  const secretsOf = (text: string, place: TextPlace, repeated: readonly string[]): Occurrence[] => {
    const header = place.path[0] === 'headers' ? place.path[1] : undefined;
    const own = inMessage?.get(header === undefined ? place.path[0]! : `header ${header}`)?.map(({ span }) => span);
    if (header !== undefined) own?.push(...tokensInHeader(header, text));
    return occurrencesIn(text, place, repeated, own);
  };
  const known: string[] = [];
  mapTexts(given, (text, place) => {
    known.push(...secretsOf(text, place, []).flatMap(({ value }) => [value, querystring.unescape(value)]));
    return text;
  });
  const variables: SecretVariable[] = [];
  const taken = new Set<string>();
  const nameOf = (value: string, place: TextPlace, isWhole: boolean): string => {
    const isFree = (name: string): boolean => !taken.has(name) && canHold(name, value, given, env);
    const earlier = variables.find((each) => each.value === value);
    if (earlier !== undefined) return earlier.name;
    const stem = suggestedName(place, isWhole);
    // USER may equal the password `postgres` by chance.
    const holders = Object.keys(env).filter((each) => env[each] === value && !classify(value, named(each)).isHarmless);
    const existing = isWhole ? [stem, ...holders] : [...holders, stem];
    let name = existing.find((each) => env[each] === value && isFree(each)) ?? stem;
    for (let count = 2; !isFree(name); count++) name = `${stem}_${count}`;
    taken.add(name);
    variables.push({
      name,
      value,
      meaning: `the ${isWhole ? 'original value of' : 'secret in'} ${place.path.join('.')}${isCaptured(place) ? ', or to any value that the service accepts there' : ''}`,
    });
    return name;
  };
  const options = mapTexts(given, (text, place) => {
    let result = '';
    let at = 0;
    const found = secretsOf(text, place, known);
    const isHidden = place.kind === 'named' && shared?.outsideValues.includes(text) && hasLongName(text);
    const isWhole =
      isHidden || (shared !== undefined && !isCaptured(place) && isReplacedWhole(text, place, found, env));
    for (const { span, value, quoting } of isWhole ? [wholeOf(text)] : found) {
      const name = nameOf(value, place, value === text);
      result += text.slice(at, span[0]) + (quoting ? variableReference(name, quoting) : `\${${name}}`);
      at = span[1];
    }
    return result + text.slice(at);
  });
  const secrets = [...new Set([...(given.secrets ?? []), ...variables.map(({ name }) => name)])];
  return { options: { ...options, ...(secrets.length > 0 && { secrets }) }, variables };
}

/** A value that is not harmless becomes one reference, unless it has an address or a placeholder that must stay visible. */
function isReplacedWhole(
  text: string,
  place: TextPlace,
  found: readonly Occurrence[],
  env: NodeJS.ProcessEnv,
): boolean {
  if (place.kind !== 'named' || text.search(REFERENCE) >= 0 || classify(text, place).isHarmless) return false;
  if (env[place.path.at(-1)!.replace(/\W/g, '_')] === text) return true;
  return found.length === 0 && !/\{[\w.]+\}/.test(text);
}

function wholeOf(text: string): Occurrence {
  return { span: [0, text.length], value: text };
}

/** Whether the name means nothing else, in the environment or in the options. */
function canHold(name: string, value: string, options: ServiceCheck, env: NodeJS.ProcessEnv): boolean {
  if (!VARIABLE_NAME.test(name)) return false;
  const scopes = [
    env,
    options.env,
    options.dependencies,
    ...Object.values(options.services ?? {}).map((each) => each.env),
  ];
  const isMentioned = JSON.stringify(options).includes(`\${${name}}`);
  return scopes.every((scope) => (scope?.[name] ?? value) === value) && (!isMentioned || env[name] === value);
}

function suggestedName({ kind, path }: TextPlace, isWhole: boolean): string {
  const own = path
    .findLast((part) => /^[A-Za-z_]/.test(part))!
    .replace(/\W/g, '_')
    .toUpperCase();
  if (kind === 'address') return `${own}${path[0] === 'readers' ? '_READER' : ''}_PASSWORD`;
  return isWhole && path.at(-2) === 'env' ? own : `${own}_SECRET`;
}

/** In order, and without overlaps. */
function occurrencesIn(
  text: string,
  place: TextPlace,
  known: readonly string[],
  own = classify(text, place).secrets,
): Occurrence[] {
  const repeated = place.path[0] === 'cwd' ? [] : known.flatMap((secret) => repetitionsOf(secret, text));
  const spans = joined([...own, ...repeated]);
  if (place.kind !== 'shell') return spans.map((span) => ({ span, value: text.slice(...span) }));
  const found = spans.flatMap((span) => inShell(text, span) ?? []);
  // Where a shell cannot expand a variable, the whole command becomes one.
  return found.every(({ quoting }) => quoting !== undefined) ? found : [wholeOf(text)];
}

/** Undefined if the shell computes the secret. Without `quoting` if no reference can take its place. */
function inShell(text: string, span: Span): Occurrence | undefined {
  const [open, close] = [slotText(0), slotText(1)];
  const source = text.slice(...span);
  const { commands, quotings } = parseScript(text.slice(0, span[0]) + open + source + close + text.slice(span[1]));
  const quoting = quotings.get(0) ?? 'other';
  const expands = quoting === 'none' || quoting === 'double';
  if (expands && /^(\$[\w(]|`)/.test(source)) return undefined;
  const word = commands
    .flatMap(({ words, redirections }) => [...words, ...redirections])
    .find((each) => each.text.includes(open));
  const [value = source, rest] = word?.text.split(open)[1]?.split(close) ?? [];
  const isLiteral = expands ? !/(?<!\\)[$`]/.test(source) : quoting === 'single' && !/'"?\$/.test(source);
  if (quoting === 'single' && /^'"\$|^\$[A-Z_]+$/.test(source)) return undefined;
  return { span, value, ...(isLiteral && rest !== undefined && quotings.get(1) === quoting && { quoting }) };
}
