/**
 * The definition of a setting: name, type, default, and allowed values. For brokers, topics and groups.
 *
 * Invariant: values are kept as text, as in properties files and in the protocol; only `parseConfig` converts them.
 */
export type ConfigType = 'boolean' | 'int' | 'short' | 'long' | 'double' | 'string' | 'list' | 'password' | 'class';

export interface ConfigDefinition {
  readonly name: string;
  readonly type: ConfigType;
  /** The default as text, or null if there is none. */
  readonly defaultValue: string | null;
  readonly min?: number;
  readonly max?: number;
  /** Excluded numbers within the range. */
  readonly noneOf?: readonly number[];
  /** For strings and lists. */
  readonly oneOf?: readonly string[];
  /** For strings and lists: a pattern for the whole value, and its description. */
  readonly pattern?: { readonly test: RegExp; readonly words: string };
  readonly documentation?: string;
}

export type ConfigValue = boolean | number | string | readonly string[];
type ParsedConfig =
  { readonly ok: true; readonly value: ConfigValue } | { readonly ok: false; readonly message: string };

const BOUNDS: Readonly<Partial<Record<ConfigType, readonly [number, number]>>> = {
  short: [-32768, 32767],
  int: [-2147483648, 2147483647],
  long: [-(2 ** 63), 2 ** 63],
  double: [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY],
};

/** Kafka's config type codes, used in DescribeConfigs. */
export const CONFIG_TYPE_CODES: Readonly<Record<ConfigType, number>> = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9,
};

/** The last parsed value of each setting: settings are read far more often than they change. */
const lastParsed = new WeakMap<ConfigDefinition, { readonly text: string; readonly parsed: ParsedConfig }>();

/** Numbers beyond 2^53 are clamped to 2^53−1: Kafka uses 2^63−1 for "never". */
export function parseConfig(definition: ConfigDefinition, text: string): ParsedConfig {
  const last = lastParsed.get(definition);
  if (last !== undefined && last.text === text) return last.parsed;
  const parsed = parseText(definition, text);
  lastParsed.set(definition, { text, parsed });
  return parsed;
}

function parseText(definition: ConfigDefinition, text: string): ParsedConfig {
  const raw = text.trim();
  const invalid = (): ParsedConfig => ({
    ok: false,
    message: `Invalid value ${raw === '' ? "''" : raw} for configuration ${definition.name}: ${allowedValues(definition)}`,
  });
  switch (definition.type) {
    case 'boolean': {
      const lower = raw.toLowerCase();
      if (lower !== 'true' && lower !== 'false') return invalid();
      return { ok: true, value: lower === 'true' };
    }
    case 'int':
    case 'short':
    case 'long':
    case 'double': {
      const pattern = definition.type === 'double' ? /^[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?$/ : /^[+-]?\d+$/;
      if (!pattern.test(raw)) return invalid();
      const value = Number(raw);
      const [low, high] = BOUNDS[definition.type]!;
      // 2^63 and 2^63−1 are the same as doubles.
      if (definition.type === 'long' && Math.abs(value) >= 2 ** 63 && BigInt(raw) !== BigInt.asIntN(64, BigInt(raw))) {
        return invalid();
      }
      if (value < Math.max(low, definition.min ?? low) || value > Math.min(high, definition.max ?? high)) {
        return invalid();
      }
      if (definition.noneOf?.includes(value)) return invalid();
      const clamped = Math.max(-Number.MAX_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, value));
      return { ok: true, value: clamped };
    }
    case 'list': {
      if (definition.pattern !== undefined && !definition.pattern.test.test(raw)) return invalid();
      const values = raw === '' ? [] : raw.split(',').map((each) => each.trim());
      if (definition.oneOf !== undefined && !values.every((each) => definition.oneOf!.includes(each))) return invalid();
      return { ok: true, value: values };
    }
    case 'string':
      if (definition.oneOf !== undefined && !definition.oneOf.includes(raw)) return invalid();
      if (definition.pattern !== undefined && !definition.pattern.test.test(raw)) return invalid();
      return { ok: true, value: raw };
    case 'password':
    case 'class':
      return { ok: true, value: raw };
  }
}

/** A description of the allowed values, for error messages. */
function allowedValues(definition: ConfigDefinition): string {
  const { type, min, max, noneOf, oneOf, pattern } = definition;
  if (pattern !== undefined) return pattern.words;
  if (oneOf !== undefined) {
    const named = oneOf.filter((each) => each !== '');
    const choice = type === 'list' ? 'a list of ' : named.length > 1 ? 'one of ' : 'only ';
    return `${choice}${named.join(', ')}${named.length < oneOf.length ? ', or an empty value' : ''}`;
  }
  if (type === 'boolean') return 'true or false';
  if (type === 'string' || type === 'list' || type === 'password' || type === 'class') return `a ${type}`;
  const kind = type === 'double' ? 'a number' : `an integer (${type})`;
  const but = noneOf === undefined ? '' : `, but not ${noneOf.join(', ')}`;
  if (min !== undefined && max !== undefined) return `${kind} from ${min} to ${max}${but}`;
  if (min !== undefined) return `${kind}, at least ${min}${but}`;
  return max === undefined ? `${kind}${but}` : `${kind}, at most ${max}${but}`;
}
