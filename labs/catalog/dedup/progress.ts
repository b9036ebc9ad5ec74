/** How far a consumer has come with the record in hand, and what stands where by then: the moments at which a fault may strike it. */
/** What stands where, of the record in hand: the columns of the state table. */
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
  /** `lease`: it says that somebody is at work, not that the work is done. */
  id: boolean | 'lease';
  effect: boolean;
  committed: boolean;
}

export function noProgress(): Progress {
  return { checked: false, open: false, id: false, effect: false, committed: false };
}

/** `usesId`: the way to consume writes an id of its own beside the effect. */
export function momentOf({ checked, open, id, effect, committed }: Progress, usesId: boolean): Moment {
  if (committed) return 'offset committed';
  if (open) return 'transaction open';
  if (effect) return id === true || !usesId ? 'all written' : 'effect made, no id';
  if (id !== false) return 'id written, no effect';
  return checked ? 'checked' : 'nothing done';
}
