/** The choices from which correct services are generated, and the speeds at which they run. */
import fc from 'fast-check';
import type { ServiceCheck } from '../../options.ts';
import type { Conditions } from '../simulate.ts';

export interface Design {
  readonly broker: 'log' | 'queue';
  /**
   * - `row` and `upsert` write a row whose key is the id.
   * - `inbox` adds to a sum and to a table without keys, in a transaction with an inbox row.
   * - `outbox` adds an outbox row there, which a relay publishes.
   * - `forward` publishes, and `call` calls the downstream service with an idempotency key.
   */
  readonly work: 'row' | 'upsert' | 'inbox' | 'outbox' | 'forward' | 'call';
  /** After each group of concurrent messages, after each batch, on the service's timer, or on that of Kafka's client. */
  readonly commit: 'each' | 'batch' | 'timer' | 'auto';
  /** The interval of its commits on a timer, and of its relay. */
  readonly timerMs: number;
  /** How long it collects messages before it handles them. */
  readonly flushMs: number;
  readonly concurrency: number;
  /** `redeliver` seeks back or requeues. `dead-letter` follows a few retries. */
  readonly onError: 'retry' | 'exit' | 'redeliver' | 'dead-letter';
  readonly onBadMessage: 'skip' | 'dead-letter';
  readonly isGraceful: boolean;
  /** What it does on a timer, whether or not it has messages. `publish` goes to a topic or a queue. */
  readonly heartbeat: 'none' | 'log' | 'query' | 'row' | 'sample' | 'publish' | 'call';
  readonly heartbeatMs: number;
  /** The check has `--ordered`. */
  readonly isOrdered: boolean;
  readonly handlerMs: number;
}

export interface Case {
  readonly design: Design;
  readonly conditions: Required<Omit<Conditions, 'load' | 'databaseOf'>>;
  /** The part of a default check that it gets. Without `shard`, it gets every fault. */
  readonly check: Pick<ServiceCheck, 'shard' | 'jobs'>;
}

/**
 * Each run judges the messages of all earlier runs again, so a whole check costs more than its shards together. A shard
 * also begins with a fault that a whole check gives only after many others.
 */
const SHARDS = 8;

const designs: fc.Arbitrary<Design> = fc
  .record({
    broker: fc.constantFrom('log', 'queue'),
    work: fc.constantFrom('row', 'upsert', 'inbox', 'outbox', 'forward', 'call'),
    commit: fc.constantFrom('each', 'batch', 'timer', 'auto'),
    timerMs: fc.constantFrom(200, 1000, 5000),
    flushMs: fc.constantFrom(0, 0, 0, 300, 2000),
    concurrency: fc.constantFrom(1, 1, 3, 8),
    onError: fc.constantFrom('retry', 'exit', 'redeliver', 'dead-letter'),
    onBadMessage: fc.constantFrom('skip', 'dead-letter'),
    isGraceful: fc.boolean(),
    heartbeat: fc.constantFrom('none', 'log', 'query', 'row', 'sample', 'publish', 'call'),
    isOrdered: fc.boolean(),
    // A check gives a fast handler thousands of messages, which takes ten times the CPU time.
    handlerMs: fc.oneof({ arbitrary: fc.constantFrom(100, 60, 250, 600), weight: 9 }, fc.constantFrom(20, 5, 0)),
    heartbeatMs: fc.constantFrom(1000, 1000, 300, 2000, 5000, 15_000),
  })
  .map((design) => ({
    ...design,
    // An automatic commit would pass the messages that wait for a flush, and an automatic acknowledgement any message.
    commit: design.commit === 'auto' && (design.broker === 'queue' || design.flushMs > 0) ? 'batch' : design.commit,
    isOrdered: design.isOrdered && keepsOrder(design),
  }));

/**
 * Two consumers of a queue overtake each other, and so do two relays and concurrent handlers. A dead letter is overtaken
 * by the next message of its key, and takes effect after it if both are delivered again.
 */
function keepsOrder({ broker, concurrency, work, onError }: Design): boolean {
  return broker === 'log' && concurrency === 1 && work !== 'outbox' && onError !== 'dead-letter';
}

export const cases: fc.Arbitrary<Case> = fc.record({
  design: designs,
  conditions: fc.record({
    seed: fc.integer({ min: 1, max: 1_000_000 }),
    startMs: fc.constantFrom(100, 20, 1000, 6000),
    latencyMs: fc.constantFrom(0.5, 0.1, 2, 5),
  }),
  check: fc.record({
    shard: fc.option(
      fc.integer({ min: 1, max: SHARDS }).map((at) => `${at}/${SHARDS}`),
      { nil: undefined, freq: 40 },
    ),
    jobs: fc.oneof({ arbitrary: fc.constant(1), weight: 9 }, fc.constant(2)),
  }),
});
