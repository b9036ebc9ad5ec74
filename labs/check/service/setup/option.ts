/** How an option is declared. It is plain data, so that the help can be printed without loading a library. */

export interface Type {
  readonly kind: 'string' | 'number' | 'boolean' | 'function' | 'any' | 'list' | 'map' | 'object' | 'either';
  /** Of a list or a map. */
  readonly item?: Type;
  readonly fields?: Readonly<Record<string, Option>>;
  readonly alternatives?: readonly Type[];
  /** The values of a string, and the limits of an integer. They are checked here only for an option's whole value. */
  readonly names?: readonly string[];
  readonly range?: readonly [min: number, max: number];
  /**
   * What a config file may also have, which `cli/check-file.ts` converts: a list of `NAME=VALUE`, numbers among the
   * words of a command, or data in place of JSON text.
   */
  readonly spelling?: 'pairs' | 'words' | 'json';
}

interface Traits {
  /** Default: the key in kebab case. A config file accepts both. */
  readonly flag?: string;
  /** Its flag is given once, although its type has a list. Other such flags are repeatable. */
  readonly isSingle?: true;
  /** Its flag adds to the list in the config file. Other flags replace the file's value. */
  readonly isAdded?: true;
  /** Flags that it cannot be used with, and one that it needs. */
  readonly not?: readonly string[];
  readonly needs?: string;
  /** The flags that run no service of the user's, and still accept it. */
  readonly alsoWith?: readonly ('--example' | '--judge')[];
  /** Appended to the help of its flag. */
  readonly listed?: readonly string[];
  /** `givenOrDefault` returns it. A default that depends on other things is only described. */
  readonly default?: string | number;
  /** It is a path, which the engine resolves against the check's `cwd`, or against that of the process. */
  readonly path?: 'check' | 'process';
  /** The name of the only broker that it applies to. */
  readonly only?: string;
}

export interface Option extends Traits {
  readonly type: Type;
  /** Markdown. In the help, a key in backticks becomes its flag. */
  readonly description: string;
  /** What follows its flag, such as `<file>`. Undefined if it has no flag. */
  readonly value?: string;
}

/** An option without a flag, or a field of an object. */
export function key(type: Type, description: string): Option {
  return { type, description };
}

export function flag(type: Type, value = '', traits: Traits = {}): { about(description: string): Option } {
  return { about: (description) => ({ ...traits, type, value, description }) };
}

export const text: Type = { kind: 'string' };
export const on: Type = { kind: 'boolean' };
export const number: Type = { kind: 'number' };
export const integer = (max: number, min = 1): Type => ({ ...number, range: [min, max] });
export const oneOf = (names: readonly string[]): Type => ({ ...text, names });
export const list = (item: Type): Type => ({ kind: 'list', item });
export const map = (item: Type): Type => ({ kind: 'map', item });
export const pairs = (item = text): Type => ({ ...map(item), spelling: 'pairs' });
export const object = <T>(fields: Record<keyof T, Option>): Type => ({ kind: 'object', fields });
export const either = (...alternatives: Type[]): Type => ({ kind: 'either', alternatives });
export const texts = either(text, list(text));
export const duration = either(number, text);
export const script = either(text, { kind: 'function' });
export const command = either({ ...list(text), spelling: 'words' }, text);
export const json: Type = { ...text, spelling: 'json' };

export function alternativesOf(type: Type): readonly Type[] {
  return type.alternatives ?? [type];
}

/** The alternative that has the outer form of a value. */
export function alternativeFor(type: Type, value: unknown): Type | undefined {
  const form = Array.isArray(value) ? 'list' : value === null || Number.isNaN(value) ? 'none' : typeof value;
  return alternativesOf(type).find(({ kind }) => kind === 'any' || (kind === 'map' ? 'object' : kind) === form);
}
