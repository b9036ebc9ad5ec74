/** Matches findings and warnings against the entries of `accept`. */
import { isColumnOf } from './columns.ts';

/** Without `effect` and `effects`, it covers its kind in every effect. Users can write that only for kinds that have no effect. */
export interface Acceptance {
  readonly kind: string;
  readonly effect?: string | undefined;
  readonly effects?: readonly string[];
  readonly faults?: readonly string[];
}

export interface Subject {
  readonly kind: string;
  readonly effect?: string | null;
  /** The kind of fault. */
  readonly under?: string;
}

export function covers(entry: Acceptance, { kind, effect, under = '' }: Subject): boolean {
  if (entry.faults?.includes(under) === false) return false;
  return entry.kind === kind && (!hasEffects(entry) || (typeof effect === 'string' && namesEffect(entry, effect)));
}

export function hasEffects({ effect, effects }: Acceptance): boolean {
  return (effect ?? effects) !== undefined;
}

export function namesEffect({ effect, effects = [] }: Acceptance, name: string): boolean {
  return effect === name || effects.some((each) => each === name || isColumnOf(name, each));
}

export function isAccepted(subject: Subject, entries: readonly Acceptance[] = []): boolean {
  return entries.some((entry) => covers(entry, subject));
}
