import { editDistance } from '../support/spelling.ts';

/** A client setting is unknown, invalid or in conflict with another. `setting` is its name. */
export class ConfigError extends Error {
  readonly setting: string;

  constructor(setting: string, message: string) {
    super(message);
    this.name = 'ConfigError';
    this.setting = setting;
  }
}

export interface Setting<T> {
  readonly defaultValue: T;
  /** Describes the valid values, for error messages and the manual. */
  readonly allowed: string;
  /** Returns undefined if the value is invalid. */
  parse(value: unknown): T | undefined;
  /** If true, messages never include the value. */
  readonly isSecret?: boolean;
}

// biome-ignore lint/suspicious/noExplicitAny: the value type of any setting; the types come from inference
export type Settings = Readonly<Record<string, Setting<any>>>;
export type ValuesOf<S extends Settings> = { readonly [K in keyof S]: S[K] extends Setting<infer T> ? T : never };
/** User input: any subset of the settings, as native values or strings. */
export type InputOf<S extends Settings> = { readonly [K in keyof S]?: unknown };

function parseInteger(value: unknown): number | undefined {
  if (typeof value === 'number') return Number.isSafeInteger(value) ? value : undefined;
  if (typeof value !== 'string' || !/^\s*[+-]?\d{1,16}\s*$/.test(value)) return undefined;
  return Number(value);
}

export function integer(defaultValue: number, min: number, max = 0x7fff_ffff): Setting<number> {
  return {
    defaultValue,
    allowed: `an integer from ${min} to ${max}`,
    parse(value) {
      const number = parseInteger(value);
      return number === undefined || number < min || number > max ? undefined : number;
    },
  };
}

export function flag(defaultValue: boolean): Setting<boolean> {
  return {
    defaultValue,
    allowed: 'true or false',
    parse(value) {
      if (typeof value === 'boolean') return value;
      const text = typeof value === 'string' ? value.trim().toLowerCase() : '';
      return text === 'true' ? true : text === 'false' ? false : undefined;
    },
  };
}

export function text<T extends string | null>(defaultValue: T): Setting<string | T> {
  return {
    defaultValue,
    allowed: defaultValue === '' ? 'a string' : 'a non-empty string',
    // Kafka trims every string.
    parse: (value) =>
      typeof value === 'string' && (value.trim() !== '' || defaultValue === '') ? value.trim() : undefined,
  };
}

/** A setting that is or may contain a password. */
export function secret(): Setting<string | null> {
  const parse = (value: unknown) =>
    typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
  return { defaultValue: null, allowed: 'a string', parse, isSecret: true };
}

export function choice<const T extends string>(defaultValue: T, values: readonly T[]): Setting<T> {
  return {
    defaultValue,
    allowed: `${values.length > 1 ? 'one of ' : ''}${values.join(', ')}`,
    parse: (value) => values.find((each) => each === String(value).trim()),
  };
}

/** Makes a choice case-insensitive. The parsed value has the canonical case. */
export function anyCase<T extends string>(setting: Setting<T>): Setting<T> {
  const parse = (value: unknown) =>
    setting.parse(value) ?? setting.parse(String(value).toLowerCase()) ?? setting.parse(String(value).toUpperCase());
  return { ...setting, parse };
}

export function list(defaultValue: readonly string[], countMin = 0): Setting<readonly string[]> {
  return {
    defaultValue,
    allowed: `a ${countMin > 0 ? 'non-empty ' : ''}comma-separated list`,
    parse(value) {
      const items = Array.isArray(value) ? value : typeof value === 'string' ? value.split(',') : undefined;
      if (items === undefined || items.some((item) => typeof item !== 'string')) return undefined;
      const trimmed = items.map((item: string) => item.trim()).filter((item) => item !== '');
      return trimmed.length < countMin ? undefined : trimmed;
    },
  };
}

const defaults = new WeakMap<Settings, Readonly<Record<string, unknown>>>();

function defaultsOf(settings: Settings): Readonly<Record<string, unknown>> {
  if (!defaults.has(settings)) {
    const entries = Object.entries(settings).map(([name, { defaultValue }]) => [name, defaultValue]);
    defaults.set(settings, Object.fromEntries(entries));
  }
  return defaults.get(settings)!;
}

export function parseSettings<S extends Settings>(settings: S, input: Readonly<Record<string, unknown>>): ValuesOf<S> {
  const values = { ...defaultsOf(settings) };
  for (const [name, value] of Object.entries(input)) {
    if (value === undefined) continue;
    const setting = Object.hasOwn(settings, name) ? settings[name] : undefined;
    if (setting === undefined) throw unknownSetting(name, Object.keys(settings));
    const parsed = setting.parse(value);
    if (parsed === undefined) {
      const shown = setting.isSecret === true ? '(hidden)' : JSON.stringify(value);
      throw new ConfigError(name, `${name}: invalid value ${shown}; expected ${setting.allowed}`);
    }
    values[name] = parsed;
  }
  return values as ValuesOf<S>;
}

function unknownSetting(name: string, known: readonly string[]): ConfigError {
  const near = known.filter((each) => Math.abs(each.length - name.length) <= 3 && editDistance(each, name) <= 3);
  const hint =
    near.length > 0 ? `did you mean ${near.join(' or ')}?` : `known settings: ${[...known].sort().join(', ')}`;
  return new ConfigError(name, `unknown setting ${JSON.stringify(name)}; ${hint}`);
}
