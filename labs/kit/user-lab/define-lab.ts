/** The public interface of a user's lab. Everything in this file is promised for all later releases. */
import type { LabParameters, ValuesOf } from '../parameters/parameter.ts';

/** A value that survives `JSON.stringify`. */
// biome-ignore lint/suspicious/noExplicitAny: as for `JSON.parse`, only the user knows the type
type Json = any;

/** A record that mqlab produces to the first topic. */
export interface LabInput {
  readonly key?: string | null;
  readonly value?: Json;
  /** How long after the previous record it is sent. Default: 0. */
  readonly delayMs?: number;
}

export interface LabMessage {
  /** `r1`, `r2`, … in the order of `records`. A record that is redelivered, resent or forwarded keeps its id. */
  readonly id: string;
  readonly key: string | null;
  readonly value: Json;
}

export interface LabPartition {
  readonly topic: string;
  readonly partition: number;
}

export interface LabPosition extends LabPartition {
  readonly offset: number;
}

export interface LabRecord extends LabMessage, LabPosition {}

/** The defaults are Kafka's, except where stated. */
export interface LabConsumerConfig {
  /** Default: false. */
  readonly 'enable.auto.commit'?: boolean;
  readonly 'auto.commit.interval.ms'?: number;
  /** Default: `earliest`. */
  readonly 'auto.offset.reset'?: 'earliest' | 'latest';
  readonly 'max.poll.records'?: number;
  readonly 'max.poll.interval.ms'?: number;
  readonly 'partition.assignment.strategy'?: 'range' | 'roundrobin' | 'sticky' | 'cooperative-sticky';
  /** Called and awaited inside `poll`. A graceful shutdown also revokes. */
  readonly onAssigned?: (partitions: readonly LabPartition[]) => unknown;
  readonly onRevoked?: (partitions: readonly LabPartition[]) => unknown;
}

/** A member of the consumer group of one topic. */
export interface LabConsumer {
  readonly topic: string;
  /** False after a graceful shutdown was requested. The application should then finish its work and return. */
  readonly running: boolean;
  /** Only before the first `poll`. */
  configure(config: LabConsumerConfig): void;
  /** @returns The next records, or none after `timeoutMs` (default: 200). */
  poll(timeoutMs?: number): Promise<LabRecord[]>;
  /**
   * Commits the offset after the highest of these records in each partition. Without records, it commits the
   * consumer's position, which is after everything that it has polled.
   *
   * @returns False if the commit failed, for example because the group has rebalanced.
   */
  commit(records?: LabPosition | readonly LabPosition[]): Promise<boolean>;
  /** The next `poll` continues with this record. Like `pause` and `resume`, it ignores a partition that was revoked. */
  seek(record: LabPosition): void;
  /** Default: all assigned partitions. */
  pause(partitions?: readonly LabPartition[]): void;
  resume(partitions?: readonly LabPartition[]): void;
}

/** An idempotent producer with `acks=all`. */
export interface LabProducer {
  /** Resolves on the acknowledgement. Without `partition`, the key's hash selects one. */
  send(topic: string, message: LabMessage, options?: { readonly partition?: number }): Promise<void>;
}

export interface LabTransaction {
  /** Processes a record: its business effect, such as a payment. The checks count these calls. */
  apply(record: Pick<LabMessage, 'id'>): Promise<void>;
  /** @returns Null if the key does not exist or has expired. */
  get(key: string): Promise<Json>;
  /** @returns False if `ifAbsent` is set and the key exists. */
  set(key: string, value: Json, options?: { readonly ttlMs?: number; readonly ifAbsent?: boolean }): Promise<boolean>;
  delete(key: string): Promise<void>;
}

/** A database that all consumers share, and that survives their crashes. Each call is atomic. */
export interface LabStore extends LabTransaction {
  /** A serializable transaction. The body runs again if another call has changed a key that it read. */
  transaction<Result>(body: (transaction: LabTransaction) => Promise<Result>): Promise<Result>;
}

export interface LabClock {
  /** Milliseconds since the epoch. */
  now(): number;
  sleep(ms: number): Promise<void>;
}

/** What one consumer process works with. */
export interface LabContext<Values = Json> {
  readonly consumer: LabConsumer;
  readonly producer: LabProducer;
  readonly store: LabStore;
  readonly clock: LabClock;
  readonly parameters: Values;
  /** Kills this process, as an uncaught exception would in production. It is then restarted. */
  crash(): Promise<never>;
}

export interface LabTopic {
  /** Default: 1. */
  readonly partitions?: number;
  /** The number of processes in its consumer group. Default: 1, or 0 for dead letters. */
  readonly consumers?: number;
  /** A record that reaches this topic does not count as lost. */
  readonly deadLetters?: boolean;
}

export type LabFault =
  | 'crash'
  | 'pause'
  | 'restart'
  | 'rebalance'
  | 'resend'
  | 'slow-store'
  | 'store-error'
  | 'send-error'
  | 'commit-error';

/** The state at the end of a run. */
export interface LabOutcome<Values = Json> {
  /** What mqlab produced. */
  readonly records: readonly LabMessage[];
  /** One entry for each effect, in the order of the effects. */
  readonly applied: readonly LabMessage[];
  /** The store's values by key. */
  readonly store: Readonly<Record<string, Json>>;
  /** The contents of each topic. */
  readonly topics: Readonly<Record<string, readonly LabRecord[]>>;
  readonly parameters: Values;
}

/** A function returns true if it holds. False, a message or a failed assertion of `node:assert` is a violation. */
export type LabCheck<Values = Json> =
  | 'no-loss'
  | 'no-duplicates'
  | 'key-order'
  | 'no-rewind'
  | 'no-stall'
  | ((outcome: LabOutcome<Values>) => boolean | string);

type Given<Values, Field> = Field | ((parameters: Values) => Field);

export interface LabDefinition<Declared extends LabParameters = LabParameters, Values = ValuesOf<Declared>> {
  readonly title?: string;
  /** For `--set` and `--sweep`. */
  readonly parameters?: Declared;
  /** The first topic receives the records. Default: one topic, `orders`. */
  readonly topics?: Given<Values, Readonly<Record<string, LabTopic>>>;
  readonly records: Given<Values, readonly LabInput[]>;
  /** The faults to try. Default: none. */
  readonly faults?: Given<Values, readonly LabFault[]>;
  /** The duration of a long pause, downtime, slow call or resend delay. Default: 10,000. */
  readonly faultMs?: Given<Values, number>;
  /** A run ends when the application has done nothing for this long. Default: 20,000. */
  readonly idleMs?: Given<Values, number>;
  /** What must hold at the end of every run. */
  readonly checks: readonly LabCheck<Values>[];
  /** An application that is expected to fail a check. It runs in every consumer process, and polls in a loop. */
  readonly bug?: (context: LabContext<Values>) => Promise<unknown>;
  /** An application that is expected to pass. */
  readonly fix?: (context: LabContext<Values>) => Promise<unknown>;
  /** Other expectations, for parameters with which the bug cannot occur or the fix cannot hold. */
  readonly expect?: Given<Values, Partial<Record<'bug' | 'fix', 'pass' | 'fail' | 'either'>>>;
}

/**
 * Defines a lab for `mqlab lab run FILE`, which validates it. Make it the file's default export.
 *
 * @param definition The records, the application, the faults to try and what must hold.
 * @returns The same definition.
 * @example
 * export default defineLab({
 *   records: [{ key: 'alice', value: 10 }],
 *   faults: ['crash'],
 *   checks: ['no-loss'],
 *   async bug({ consumer, store }) {
 *     while (consumer.running) {
 *       const records = await consumer.poll();
 *       await consumer.commit(records);
 *       for (const record of records) await store.apply(record);
 *     }
 *   },
 * });
 */
export function defineLab<const Declared extends LabParameters = Record<never, never>>(
  definition: LabDefinition<Declared>,
): LabDefinition<Declared> {
  return definition;
}
