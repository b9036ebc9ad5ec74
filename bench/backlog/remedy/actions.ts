/**
 * A remedy as data. The printed steps, the table, `--json` and the rehearsal all read this description.
 *
 * Invariant: whatever an action does not set has Kafka's default, for the user and in the rehearsal.
 */
import type { Queues } from '../model/queues.ts';

/** `per-key` also keeps the records without a key of each partition in order among themselves. */
type Order = 'kept' | 'per-key' | 'lost';

/** How a record gets its in-memory queue, or its partition of a temporary topic. */
export interface Routing {
  readonly keyed: 'by-key' | 'in-turn';
  readonly keyless: 'by-partition' | 'in-turn';
}

export interface Settings {
  readonly 'auto.offset.reset'?: 'earliest';
  readonly 'enable.auto.commit'?: false;
  readonly 'max.poll.records'?: number;
  readonly 'max.poll.interval.ms'?: number;
}

export const KAFKA_DEFAULTS = {
  'auto.offset.reset': 'latest',
  'max.poll.records': 500,
  'max.poll.interval.ms': 300_000,
} as const;

/** `workers` read a temporary topic, and `replayers` read what the group skipped. */
export type Role = 'consumers' | 'dispatchers' | 'workers' | 'replayers';

/** Starts the members of a group, or replaces them one by one if they are running. */
export interface Start {
  readonly kind: 'start';
  readonly role: Role;
  readonly group: string;
  readonly topics: readonly string[];
  /** Null if it is not known. */
  readonly count: number | null;
  readonly settings: Settings;
  /** After the loop over a poll's records, or up to the lowest unfinished record. */
  readonly commit: 'after-poll' | 'watermark';
  readonly queues?: Queues & { readonly routing: Routing };
  readonly forwards?: { readonly topic: string; readonly routing: Routing };
  /** By the source topic, partition and offset. */
  readonly deduplicates?: boolean;
}

/** Both are empty if the current settings were not read from the cluster. */
export interface TopicChange {
  readonly topic: string;
  readonly from: Readonly<Record<string, number>>;
  readonly to: Readonly<Record<string, number>>;
}

export type Action =
  | Start
  | { readonly kind: 'raise-retention' | 'delay-compaction' | 'restore'; readonly changes: readonly TopicChange[] }
  | { readonly kind: 'make-idempotent' }
  /** For all members that run the handler, together. */
  | { readonly kind: 'limit-rate'; readonly callsPerSecond: number }
  | {
      readonly kind: 'create-topic';
      readonly topic: string;
      readonly partitions: number;
      readonly replicas: number;
      readonly settings: Readonly<Record<string, string>>;
    }
  | { readonly kind: 'delete-topic'; readonly topic: string }
  | { readonly kind: 'stop'; readonly role: Exclude<Role, 'replayers'>; readonly group: string }
  /** Until the groups have little lag. */
  | { readonly kind: 'watch'; readonly groups: readonly string[] }
  /** Until the group has none. */
  | { readonly kind: 'drain'; readonly group: string }
  | { readonly kind: 'scale-back' | 'stay-scaled' }
  | { readonly kind: 'save-offsets'; readonly group: string; readonly file: string; readonly copyTo: string | null }
  | { readonly kind: 'skip-to-end'; readonly group: string; readonly topics: readonly string[] };

export interface Procedure {
  /** What it promises, and what a rehearsal checks. */
  readonly order: Order;
  readonly duplicates: 'unchanged' | 'rebalance' | 'crash' | 'replay';
  readonly actions: readonly Action[];
}

export function procedureWith(actions: readonly Action[]): Procedure {
  const has = (kind: Action['kind']): boolean => actions.some((action) => action.kind === kind);
  if (has('skip-to-end')) return { order: 'lost', duplicates: 'replay', actions };
  const routings = startsOf(actions).flatMap(({ queues, forwards }) => (queues ?? forwards)?.routing ?? []);
  const reorders = routings.some(({ keyed, keyless }) => keyed === 'in-turn' || keyless === 'in-turn');
  return {
    order: reorders ? 'lost' : routings.length > 0 ? 'per-key' : 'kept',
    duplicates: has('create-topic') ? 'crash' : has('start') ? 'rebalance' : 'unchanged',
    actions,
  };
}

export const startsOf = (actions: readonly Action[]): Start[] => actions.filter((action) => action.kind === 'start');
