/** Converts the spellings of a config file to the options of `checkService`. */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { note } from '@mqlab/core/cli/kit/output.ts';
import { UsageError, wholeNumber } from '@mqlab/core/cli/kit/usage-error.ts';
import { isJsonObject, jsonText } from '../check/service/codecs/json.ts';
import { readConfig } from '../check/service/discovery/config-file.ts';
import { maskSecrets } from '../check/service/protocols/masking.ts';
import { named } from '../check/service/secrets/classify.ts';
import { Masker } from '../check/service/secrets/masker.ts';
import { INTEGERS_MAX, KEYS_OF_FLAGS } from '../check/service/setup/option-schema.ts';

export const DEFAULT_CONFIG = 'mqlab.yaml';
/** The keys whose entries can be written as NAME=VALUE. */
export const PAIRS = ['dependencies', 'dependencyPorts', 'headers', 'env', 'readers', 'configs'];

export function existingConfig(): string | undefined {
  return [DEFAULT_CONFIG, 'mqlab.yml'].find((name) => existsSync(name));
}

/** Keys may be written as options (`effectsTopic`) or as flags (`effects-topic`). */
export function keyOf(spelling: string): string {
  const camel = spelling.replace(/[-_](\w)/g, (_, letter: string) => letter.toUpperCase());
  return Object.hasOwn(KEYS_OF_FLAGS, camel) ? KEYS_OF_FLAGS[camel as keyof typeof KEYS_OF_FLAGS] : camel;
}

/** Commands run in the file's directory. */
export function fileOptions(path: string): Record<string, unknown> {
  const content = readConfig('--config', path);
  if (!isJsonObject(content)) throw new UsageError(`--config ${path}: expected options, such as topic: orders`);
  // A key whose entries are all commented out has no value. As in Compose, an `x-` key holds anchors.
  const entries = Object.entries(content).filter(([key, value]) => value !== null && !/^(x-|\$schema$)/.test(key));
  for (const [key] of entries) {
    const [last] = entries.findLast(([other]) => keyOf(other) === keyOf(key))!;
    if (last !== key) note(`mqlab: warning: in ${path}, "${last}" replaces "${key}". They are the same option.`);
  }
  const options: Record<string, unknown> = Object.fromEntries(entries.map(([key, value]) => [keyOf(key), value]));
  const cwd = resolve(dirname(path), String(options.cwd ?? '.'));
  for (const name of ['commandConfig', 'out', 'junit'].filter((each) => options[each] !== undefined)) {
    const value = options[name];
    if (typeof value !== 'string') throw new UsageError(`--config ${path}: "${name}" must be a path`);
    options[name] = resolve(cwd, value);
  }
  const { setup, sequence, topics, services, stubs } = options;
  const parts = [options, setup, sequence, topics, Object.values(services ?? {}), Object.values(stubs ?? {})];
  for (const part of parts.flat().filter(isJsonObject) as Record<string, unknown>[]) {
    if (typeof part.message === 'object') part.message = jsonText(part.message);
    // Only text keeps the digits of a number such as 1.10.
    if (part.body && jsonText(part.body) !== JSON.stringify(part.body)) part.body = jsonText(part.body);
    if (Array.isArray(part.command)) part.command = part.command.map(textOf);
    for (const name of [...Object.keys(INTEGERS_MAX), 'status', 'delay'])
      if (typeof part[name] === 'string' && /^[1-9]\d*$/.test(part[name])) part[name] = Number(part[name]);
    for (const name of PAIRS) {
      if (part[name] === null) delete part[name];
      else if (part[name] !== undefined) part[name] = pairsIn(`--config ${path}: ${name}`, name, part[name]);
    }
  }
  return { ...options, cwd };
}

/** The value of one of `PAIRS`, from an object or from NAME=VALUE texts. */
export function pairsIn(where: string, key: string, value: unknown): unknown {
  const pairs = typeof value === 'string' || Array.isArray(value) ? pairsOf(where, key, [value].flat()) : value;
  if (!isJsonObject(pairs)) return pairs;
  const convert = (name: string, each: unknown): unknown => {
    if (key !== 'dependencyPorts') return textOf(each);
    if (!/^\d+$/.test(String(each))) throw new UsageError(`${where} ${name}: expected only a port, such as 5432`);
    return wholeNumber(`${where} ${name}`, String(each), 1, INTEGERS_MAX.port);
  };
  return Object.fromEntries(Object.entries(pairs).map(([name, each]) => [name, convert(name, each)]));
}

function textOf(value: unknown): unknown {
  return ['number', 'boolean'].includes(typeof value) ? String(value) : value;
}

function pairsOf(where: string, key: string, texts: readonly unknown[]): Record<string, string> {
  const example = key === 'dependencyPorts' ? 'DATABASE_URL=5432' : 'REDIS_ADDR=127.0.0.1:6379';
  const pairs = new Map<string, string>();
  for (const text of texts) {
    if (typeof text === 'object')
      throw new UsageError(`${where}: expected "NAME: value" without a dash, or "- NAME=value"`);
    const [, name, value] = /^([^=:/]+)=(.*)$/s.exec(String(text)) ?? [];
    if (name === undefined)
      throw new UsageError(`${where} ${withoutSecrets(String(text))}: expected NAME=VALUE, such as ${example}`);
    if (pairs.has(name)) throw new UsageError(`${where}: ${name} is given twice`);
    pairs.set(name, value!);
  }
  return Object.fromEntries(pairs);
}

/** For a text such as `X-Partner: VALUE`, in which only the separator is wrong. */
function withoutSecrets(text: string): string {
  const value = text.replace(/^[\w.-]+:? +/, '');
  return new Masker([{ text: value, place: named('') }]).name(maskSecrets(text));
}
