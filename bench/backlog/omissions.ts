/**
 * What a forecast leaves out of its input. Every source reports it as a note of one of these kinds.
 *
 * Invariant: a forecast with an omission names it in the headline, and does not reassure. What cannot hide a backlog,
 * such as an empty partition or an unrelated metric, is not an omission.
 */

export const OMISSIONS = [
  'source-warning',
  'unreadable',
  'stale',
  'during-rebalance',
  'no-commit',
  'not-current',
  'appeared',
  'missing-partition',
  'missing-rows',
  'cut-off',
  'total-only',
  'no-consumer',
  'unacknowledged',
  'log-reset',
  'beyond-log-end',
  'below-log-start',
  'drops-messages',
] as const;

export type OmissionKind = (typeof OMISSIONS)[number];

export interface Omission {
  readonly kind: OmissionKind;
  readonly names?: readonly string[];
  readonly value?: number;
}

export const omissionsOf = ({ notes }: { readonly notes: readonly { readonly kind: string }[] }): Omission[] =>
  notes.filter((note): note is Omission => (OMISSIONS as readonly string[]).includes(note.kind));
