/** The kinds of finding, which both the options and the result name. */

/** `slow` occurs only with `minConcurrency`. `aborted` is the effect of a record whose transaction was aborted. */
export type ViolationKind = 'lost' | 'duplicated' | 'reordered' | 'stuck' | 'slow' | 'aborted';

export type WarningKind =
  | 'poison'
  | 'add-partition'
  | 'aborted'
  | 'denied'
  | 'unroutable'
  | 'transient'
  | 'delivery-limit'
  | 'offset-reset'
  | 'dead-letter'
  | 'lost-output'
  | 'stall'
  | 'bypass'
  | 'avoidable-duplicate'
  | 'held-acks'
  | 'poll-interval'
  | 'heartbeat'
  | 'producer-buffer'
  | 'old-client';
