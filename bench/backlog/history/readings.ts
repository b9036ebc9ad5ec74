/** The lag of one consumer group over time. Pasted output, exported tables and Prometheus all become this. */
import type { Omission } from '../omissions.ts';

/** The arrays are in the order of `Readings.times`. NaN is a missing value. */
export interface Series {
  /** Null if the source does not name it. */
  readonly topic: string | null;
  /** Null for the sum of a topic's partitions, or of the whole group. */
  readonly partition: number | null;
  /** Its name in the source, if that is not `topic-partition`. RocketMQ numbers the queues of each broker. */
  readonly label?: string;
  /** Its owner in the last reading that has its row. Null if it has none, and undefined if the source does not say. */
  readonly member?: string | null;
  /** Whether the reading before the last shows another owner, or none. */
  readonly isReassigned?: boolean;
  /** In offsets. NaN also stands for a partition without a committed offset. */
  readonly lags: Float64Array;
  /** The log end offsets, or null if the source has none. The committed offset is this minus the lag. */
  readonly ends: Float64Array | null;
  /** The log start offsets, if the source has them. */
  readonly starts?: Float64Array;
  /** Whether all that remains in a queue of RabbitMQ is already at its consumers. */
  readonly isDelivered?: boolean;
}

/** Invariant: no record counts in two series. */
export interface Readings {
  readonly system: 'kafka' | 'rocketmq' | 'rabbitmq';
  readonly group: string | null;
  /** The topic or queue that the flags select. */
  readonly topic?: string;
  /** In seconds, strictly ascending. There is at least one. */
  readonly times: Float64Array;
  /** The time of the last reading, if the source has both a date and a time zone. */
  readonly endedAtMs: number | null;
  /** kafka_exporter counts the members, but does not name them. */
  readonly memberCount?: number;
  /** Whether the group had members shortly before a last reading without any. */
  readonly hasLostMembers?: boolean;
  readonly series: readonly Series[];
  /** What the source says is missing. `coverage.ts` adds what the series themselves show. */
  readonly omissions?: readonly Omission[];
  /** What was assumed while reading, or skipped without harm, as sentences. */
  readonly remarks: readonly Readonly<Record<'en' | 'zh', string>>[];
}

/** The flags of `mqlab backlog` that name a history, as the user typed them. */
export interface HistoryFlags {
  readonly from?: readonly string[];
  readonly interval?: string;
  readonly encoding?: string;
  readonly prometheus?: string;
  readonly period?: string;
  readonly selector?: string;
  readonly group?: string;
  readonly topic?: string;
}
