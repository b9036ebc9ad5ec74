/** Builds the default message of a schema: sample values, and a placeholder in the likeliest id field. */
import { idScore, likeliest } from './id-field.ts';
import { bare, jsonText, mapLeaves } from './json.ts';

/** Optional fields are filled in only to this depth, which keeps the message of a large schema short. */
export const OPTIONAL_DEPTH_MAX = 4;
const SAMPLE_UUID = '00000000-0000-4000-8000-000000000001';

/** A field that can hold the id. */
export class IdSlot {
  readonly path: readonly string[];
  readonly kind: 'text' | 'uuid' | 'number';
  readonly sample: unknown;

  constructor(path: readonly string[], kind: IdSlot['kind'], sample?: unknown) {
    this.path = path;
    this.kind = kind === 'text' && /(uuid|guid)$/i.test(path.at(-1) ?? '') ? 'uuid' : kind;
    this.sample = sample ?? { text: 'sample', uuid: SAMPLE_UUID, number: 1 }[this.kind];
  }
}

/**
 * @param message JSON with an `IdSlot` for each field that can hold the id.
 * @returns The template, or undefined if there is no such field.
 */
export function templateText(message: unknown, typeName: string): string | undefined {
  const slots: IdSlot[] = [];
  mapSlots(message, (slot) => slots.push(slot));
  // Among names that say nothing, a string is a safer place than a number, which may be an amount.
  const chosen = likeliest(slots, ({ path, kind }) => {
    const score = idScore(path, typeName);
    return score <= 0 && kind === 'number' ? score - 10 : score;
  });
  if (chosen === undefined) return undefined;
  const placeholder = { text: '{id}', uuid: '{uuid}', number: bare('{n}') }[chosen.kind];
  return jsonText(mapSlots(message, (slot) => (slot === chosen ? placeholder : slot.sample)));
}

/** Services often reject the first constant of an enum, which means that it was not set. */
export function sampleSymbol(symbols: readonly string[]): string | undefined {
  return symbols.find((symbol) => !/UNKNOWN|UNSPECIFIED|UNDEFINED|INVALID|UNSET/i.test(symbol)) ?? symbols[0];
}

function mapSlots(message: unknown, replace: (slot: IdSlot) => unknown): unknown {
  return mapLeaves(message, (leaf) => (leaf instanceof IdSlot ? replace(leaf) : leaf));
}
