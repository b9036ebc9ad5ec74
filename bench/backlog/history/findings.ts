/** What the past shows about a group, from the timestamps in its logs or from saved readings. */
import type { Arrivals } from './arrivals.ts';
import type { Curve } from './curve.ts';
import type { Readings } from './readings.ts';

/** These can reverse a forecast or its advice. */
export const WARNINGS = [
  'offsets-jumped',
  'offsets-rewound',
  'members-changed',
  'slowed-down',
  'lag-dropped',
  'lag-turned',
  'lag-frozen',
  'lag-unchanged',
  'small-growth',
  'parked',
  'all-arrivals-wait',
  'hot-partition',
  'last-incomplete',
] as const;

export type HistoryNoteKind =
  | (typeof WARNINGS)[number]
  | 'event-times'
  | 'no-history'
  | 'no-lag'
  | 'rocketmq'
  | 'even-partitions'
  | 'no-assignment'
  | 'given-traffic'
  | 'measured-rate'
  | 'retention-seen'
  | 'log-start-moves'
  | 'interpolated'
  | 'age-before-readings'
  | 'delay-topic';

export interface History {
  /** How far back it reaches. */
  readonly seconds: number;
  /** By topic. */
  readonly arrivals: ReadonlyMap<string, Arrivals>;
  /** The topics whose lag has a constant age, with that age. */
  readonly delays: ReadonlyMap<string, number>;
  /** In records per second, by how much the earlier part mispredicts the last part. Null if it is too short. */
  readonly error: number | null;
  /** Null for a live group. */
  readonly saved: Saved | null;
}

export interface Saved extends Pick<Readings, 'system' | 'group' | 'endedAtMs' | 'remarks'> {
  /** The selected topic or queue, or the only one. */
  readonly topic: string | null;
  readonly leftOut: LeftOut;
  /** The lag of the whole group at each reading. */
  readonly lags: Curve;
  /** Whether the readings themselves show both rates. */
  readonly hasOffsets: boolean;
  /** Without them, the backlog's rates are placeholders, and only their difference is real. */
  readonly hasRates: boolean;
  /** Without them, a partition of the backlog stands for a whole topic or group. */
  readonly hasPartitions: boolean;
  /** Without them, the assignment is assumed. */
  readonly hasMembers: boolean;
}

export interface LeftOut {
  /** The sum of the latest known lags. */
  readonly lag: number;
  /** The members that may also work on what is left out, so that they look slower than they are. */
  readonly members: ReadonlySet<string | null>;
}
