/**
 * Masks what had to stay as it was until the verdict: names, keys and stored values, which the judge compares.
 *
 * Invariant: ids and names that differ stay different, so masked data gives the same verdict.
 */
import type { Mask } from '../protocols/text.ts';
import { CheckSetupError } from '../result.ts';

export interface Masks {
  readonly text: Mask;
  readonly name: Mask;
  /** Default: `text`. */
  readonly wording?: Mask;
}

/** Their values are words of a format. A password that contains one is not revealed by it. */
const KEYWORD_FIELDS = new Set(
  `type kind kinds guarantee held expect expected status causeId reasonId warning question replay faults
  excuse judgedIf unit`.split(/\s+/),
);
/** They quote the service. Nothing compares them. */
const PROSE_FIELDS = new Set('line actual perMessage reason commands sample output message examples'.split(' '));
/** mqlab's own sentences. What they quote was masked when it entered. */
const WORDING_FIELDS = new Set(['label', 'text', 'discovered', 'outOfReach', 'unguarded']);
const BY_NAME_FIELDS = ['byId', 'amounts', 'points'];

export function masked<T>(data: T, given: Mask | Masks): T {
  const masks: Masks = typeof given === 'function' ? { text: given, name: given } : given;
  const [names, counts] = [new Map<string, string>(), new Map<string, number>()];
  const nameOf: Mask = (name) => {
    if (!names.has(name)) {
      const hidden = masks.name(name);
      const count = (counts.get(hidden) ?? 0) + 1;
      counts.set(hidden, count);
      names.set(name, count === 1 ? hidden : `${hidden}~${count}`);
    }
    return names.get(name)!;
  };
  const walk = (value: unknown, field: string): unknown => {
    if (typeof value === 'string' && WORDING_FIELDS.has(field)) return (masks.wording ?? masks.text)(value);
    // As in `lost: order-3`.
    if (typeof value === 'string' && field === 'observed')
      return value.replace(/(?<=: ).*?(?=; (?:lost|duplicated|reordered|stuck)\b|$)/gs, (rest) => masks.text(rest));
    if (typeof value === 'string')
      return KEYWORD_FIELDS.has(field) ? value : PROSE_FIELDS.has(field) ? masks.text(value) : nameOf(value);
    if (Array.isArray(value)) return value.map((each) => walk(each, field));
    if (value === null || typeof value !== 'object') return value;
    const isByName = BY_NAME_FIELDS.includes(field);
    return Object.fromEntries(
      Object.entries(value).map(([key, each]) => (isByName ? [nameOf(key), walk(each, '')] : [key, walk(each, key)])),
    );
  };
  return walk(data, '') as T;
}

/** An error may quote an option, a driver or a server. It keeps its class. */
export function maskedError(error: unknown, masks: Mask | Masks): unknown {
  if (!(error instanceof Error)) return error;
  const quoted = error instanceof CheckSetupError ? masked({ symptom: error.symptom }, masks) : {};
  const message = masked({ message: error.message }, masks).message;
  const stack = error.stack?.replace(error.message, () => message);
  return Object.defineProperty(Object.assign(error, quoted, { stack }), 'message', { value: message });
}
