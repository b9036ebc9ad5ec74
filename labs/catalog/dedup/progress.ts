/** Tracks a consumer's progress on the current record, to name the state at the time of a fault. */
/** The possible states, which are the columns of the state table. */
export const MOMENTS = [
  'nothing done',
  'checked',
  'transaction open',
  'id written, no effect',
  'effect made, no id',
  'all written',
  'offset committed',
] as const;
export type Moment = (typeof MOMENTS)[number];

export interface Progress {
  checked: boolean;
  open: boolean;
  /** `lease` means that the record is being processed, not that it is done. */
  id: boolean | 'lease';
  effect: boolean;
  committed: boolean;
}

export function noProgress(): Progress {
  return { checked: false, open: false, id: false, effect: false, committed: false };
}

/** `usesId` is true if the strategy writes an id in addition to the effect. */
export function momentOf({ checked, open, id, effect, committed }: Progress, usesId: boolean): Moment {
  if (committed) return 'offset committed';
  if (open) return 'transaction open';
  if (effect) return id === true || !usesId ? 'all written' : 'effect made, no id';
  if (id !== false) return 'id written, no effect';
  return checked ? 'checked' : 'nothing done';
}
