/** What is known about a backlog, from the user's numbers, saved readings or a sample of a live group. */

import { largest } from '@mqlab/core/support/lists.ts';
import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import type { History, HistoryNoteKind } from './history/findings.ts';
import type { Backlog, FrequentKey } from './model/backlog.ts';
import type { OmissionKind } from './omissions.ts';

/** Kafka's default. */
export const RETENTION_SECONDS_DEFAULT = 7 * DAY_SECONDS;

/** The values that the user may give in either case. They replace what a cluster reports. */
export interface Given {
  /** Of one consumer. */
  readonly consumeRate: number | null;
  readonly retentionSeconds: number | null;
  readonly retentionBytes: number | null;
  readonly recordBytes: number | null;
  /** With their shares of a whole topic. */
  readonly keys: readonly FrequentKey[] | null;
  /** The hashes of the keys of `--input`, in order. */
  readonly sequence?: readonly number[];
}

export type NoteKind =
  | HistoryNoteKind
  | OmissionKind
  | 'rate-from-age'
  | 'age-in-minutes'
  | 'not-consuming'
  | 'even-keys'
  | 'no-producers'
  | 'default-retention'
  | 'retention-unchecked'
  | 'age-from-rate'
  | 'age-at-retention'
  | 'age-unknown'
  | 'default-bytes'
  | 'peak'
  | 'peak-threads'
  | 'no-downstream-limit'
  | 'no-read'
  | 'not-sampled'
  | 'no-configs'
  | 'no-sizes'
  | 'no-timestamps'
  | 'gaps'
  | 'rebalanced'
  | 'few-commits'
  | 'lower-bound'
  | 'given-rate'
  | 'waiting'
  | 'unmeasured-topic'
  | 'concurrent'
  | 'uncommitted'
  | 'ignored'
  | 'unassigned'
  | 'manual-assignment'
  | 'sticky'
  | 'above-limit';

/** These show a stuck group where there are no offsets. */
export const STANDSTILLS: readonly NoteKind[] = ['not-consuming', 'all-arrivals-wait', 'lag-frozen'];

/** An assumption, or something that makes the forecast less certain. */
export interface Note {
  readonly kind: NoteKind;
  /** The topics, partitions or members that it is about. */
  readonly names?: readonly string[];
  readonly value?: number;
}

/** A partition whose committed offset does not move although records are waiting. */
export interface Stall {
  readonly topic: string;
  readonly partition: number;
  /** Default: `topic-partition`. */
  readonly label?: string;
  readonly offset: number;
  readonly member: string | null;
  readonly seconds: number;
  /** `no-commit` may also be a consumer that commits rarely, and `member-left` one that was shut down. */
  readonly cause: 'stuck' | 'no-commit' | 'member-left' | 'open-transaction';
}

export interface Sampled {
  readonly group: string;
  readonly seconds: number;
  readonly endedAtMs: number;
  readonly fetchedBytes: number;
  /** The lag as `kafka-consumer-groups.sh` shows it. */
  readonly offsetLag: number;
  /** Offsets that were deleted before the group committed them. */
  readonly deletedOffsets: number;
  readonly freeDiskBytes: number;
  readonly stalls: readonly Stall[];
  /** Why the sample does not show when the group catches up. */
  readonly doubt: 'no-commits' | 'few-commits' | 'rebalancing' | 'one-reading' | 'no-progress' | 'lag-vanished' | null;
  /** The relative error of each member's consume rate. */
  readonly errors: ReadonlyMap<string, number>;
  /** The topics whose retention is the one that the cluster reported. */
  readonly knownRetention: ReadonlySet<string>;
}

export interface Situation {
  /** A consume rate is zero if it is unknown. A stalled partition has no member. */
  readonly backlog: Backlog;
  readonly notes: readonly Note[];
  readonly sampled: Sampled | null;
  readonly history?: History;
}

/** A note about these names, or none if there are no names. */
export function noteOn(kind: NoteKind, names: Iterable<string>): Note[] {
  const distinct = [...new Set(names)];
  return distinct.length === 0 ? [] : [{ kind, names: distinct }];
}

/** One note of each kind, with all names and the largest value. */
export function mergedNotes(notes: readonly Note[]): Note[] {
  return [...Map.groupBy(notes, ({ kind }) => kind)].map(([kind, own]) => ({
    kind,
    names: [...new Set(own.flatMap(({ names = [] }) => names))],
    value: largest(own, ({ value = 0 }) => value),
  }));
}
