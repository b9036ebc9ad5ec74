/** Matches findings and warnings against the entries of `accept`. */

/** Without `effect`, it covers its kind in every effect. Users can write that only for kinds that have no effect. */
export interface Acceptance {
  readonly kind: string;
  readonly effect?: string | undefined;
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
  return entry.kind === kind && (entry.effect === undefined || entry.effect === effect);
}

export function isAccepted(subject: Subject, entries: readonly Acceptance[] = []): boolean {
  return entries.some((entry) => covers(entry, subject));
}
