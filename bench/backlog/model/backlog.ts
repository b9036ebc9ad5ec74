/** The input of the drain model: one consumer group at one moment. Counts are in records, and rates are per second. */

/** A key that is frequent enough to make one queue or partition fuller than the others. */
export interface FrequentKey {
  /** The positive murmur2 hash, as in Kafka's default partitioner. */
  readonly hash: number;
  /** The start of the key, for display. */
  readonly label: string;
  /** Its share of the partition's records. */
  readonly share: number;
}

/** Infinity means no limit. */
export interface Retention {
  readonly seconds: number;
  /** Per partition. */
  readonly bytes: number;
}

interface Compaction {
  /** `min.compaction.lag.ms` and `max.compaction.lag.ms`. */
  readonly lagSecondsMin: number;
  readonly lagSecondsMax: number;
  /** `delete.retention.ms`. */
  readonly tombstoneSeconds: number;
}

/** Stands for a record without a key, among the hashes of keys. */
export const NO_KEY = -1;

export interface Topic {
  readonly name: string;
  readonly retention: Retention;
  /** Null if the topic is not compacted, and missing if its settings were not read. */
  readonly compaction?: Compaction | null;
  readonly isTiered?: boolean;
  /** On disk, or null if unknown. */
  readonly recordBytes: number | null;
  readonly replicas: number;
  /** The partition count, if the producers choose `murmur2(key) % partitions`. Otherwise 1. */
  readonly hashModulus: number;
}

/** A point of a piecewise linear function. */
export type Point = readonly [x: number, y: number];

/** Traffic that repeats, such as a daily peak or a batch job. It is counted in seconds at the mean produce rate. */
export interface Cycle {
  readonly seconds: number;
  /** The traffic from now until each of evenly spaced times. The first is 0, and the last is `seconds`. */
  readonly traffic: readonly number[];
  /** The most that the traffic is behind its mean, and ahead of it. */
  readonly behind: number;
  readonly ahead: number;
}

export interface Partition {
  readonly topic: Topic;
  readonly index: number;
  /** Default: `topic-index`. */
  readonly label?: string;
  /** Null if no member reads it. */
  readonly member: string | null;
  readonly lag: number;
  /** With a cycle, this is the mean over its period. */
  readonly produceRate: number;
  readonly cycle?: Cycle;
  /** The rate of a consumer while it processes this partition. */
  readonly consumeRate: number;
  /** How fast its committed offset was seen to advance. This shows how a member divides its time. */
  readonly commitRate?: number;
  /** If the log start offset was seen to advance: its rate, and how far it is behind the committed offset. */
  readonly logStart?: { readonly rate: number; readonly gap: number };
  /** All other keys spread evenly. */
  readonly keys: readonly FrequentKey[];
  /** The share of the records without a key. Missing if no record was seen. */
  readonly keyless?: number;
  /** The hashes of sampled keys, in log order. */
  readonly sequence?: Int32Array;
  /** `deleted` is below the log start offset. Missing if that is unknown, or the log is empty. */
  readonly committed?: 'valid' | 'deleted' | 'none';
  /** How many of the unread records had been written by each time. Times are seconds from now, so they are negative. */
  readonly written: readonly Point[];
}

export interface Backlog {
  /** Ordered by topic and index. */
  readonly partitions: readonly Partition[];
  /** Includes the members without a partition. */
  readonly consumers: number;
  /** The protocol name, such as `range`. */
  readonly assignor: string;
}

export function nameOf({ topic, index, label }: Partition): string {
  return label ?? `${topic.name}-${index}`;
}
