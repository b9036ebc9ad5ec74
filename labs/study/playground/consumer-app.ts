/**
 * A typical consumer application. It polls, writes one database row per order, and commits before or after processing.
 *
 * Orders are processed one at a time in log order. A payment that times out is retried indefinitely. A rejected payment
 * blocks the partition unless the dead-letter queue is enabled. The application is unaware of injected faults.
 */
import { ClientError } from '@mqlab/core/client/client-error.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { sleep } from '@mqlab/core/ports/clock.ts';
import type { Ports } from '@mqlab/core/ports/ports.ts';
import { call, Refused } from '../../kit/application/calls.ts';
import type { Recorder, SeenRecord } from '../../kit/history/history.ts';
import type { Target } from '../../kit/targets/target.ts';
import { DATABASE, type Payment } from './database.ts';
import { TOPIC } from './producer-app.ts';
import type { InFlight, PlaySettings } from './snapshot.ts';

export const GROUP = 'payments';
const POLL_MS = 500;
const RECORDS_MAX = 3;
const AGAIN_MS = 100;
const ANSWER_MS_MAX = 1000;
/** The backoff after a rejected payment, and the number of attempts before the order goes to the dead-letter queue. */
const REFUSED_MS = 400;
const TRIES_MAX = 3;

/** Shorter than Kafka's defaults (45 s and 3 s), so that a dead consumer is detected quickly. */
const TIMES = {
  'session.timeout.ms': 1000,
  'heartbeat.interval.ms': 200,
  'request.timeout.ms': 1500,
  'metadata.max.age.ms': 300,
} as const;

export class ConsumerApp {
  readonly name: string;
  /** The offset after the last polled record, by partition. */
  readonly positions = new Map<number, number>();
  readonly #target: Target;
  readonly #recorder: Recorder;
  readonly #settings: () => PlaySettings;
  readonly #inHand = new Map<string, InFlight>();
  #partitions: readonly number[] = [];

  constructor(name: string, target: Target, recorder: Recorder, settings: () => PlaySettings) {
    this.name = name;
    this.#target = target;
    this.#recorder = recorder;
    this.#settings = settings;
  }

  get inHand(): readonly InFlight[] {
    return [...this.#inHand.values()];
  }

  get partitions(): readonly number[] {
    return this.#partitions;
  }

  start(): void {
    const app = this.#target.app(this.name);
    app.spawn((ports) => this.#consume(ports, app.bootstrap));
  }

  ended(): void {
    this.#inHand.clear();
    this.positions.clear();
    this.#partitions = [];
  }

  async #consume(ports: Ports, bootstrap: string): Promise<never> {
    const text = (_topic: string, data: Buffer): string => data.toString('utf8');
    const consumer = new Consumer<string, string>(
      ports,
      {
        'bootstrap.servers': bootstrap,
        'group.id': GROUP,
        'auto.offset.reset': 'earliest',
        'enable.auto.commit': false,
        'max.poll.records': RECORDS_MAX,
        ...TIMES,
      },
      { keyDeserializer: text, valueDeserializer: text },
    );
    const assigned = (): void => {
      this.#partitions = consumer
        .assignment()
        .map(({ partition }) => partition)
        .sort((a, b) => a - b);
      for (const partition of this.positions.keys())
        if (!this.#partitions.includes(partition)) this.positions.delete(partition);
      const partitions = this.#partitions.map((partition) => ({ topic: TOPIC, partition }));
      const { generation } = consumer.groupMetadata();
      this.#recorder.note(this.name, { type: 'assign', group: GROUP, generation, partitions });
    };
    consumer.subscribe([TOPIC], { onPartitionsAssigned: assigned });
    for (;;) {
      try {
        const records = (await consumer.poll(POLL_MS)).map(
          ({ topic, partition, offset, key, value }): SeenRecord => ({
            topic,
            partition,
            offset,
            key,
            value: value ?? '',
          }),
        );
        if (records.length === 0) continue;
        this.#recorder.note(this.name, { type: 'poll', records });
        const since = ports.clock.monotonic();
        for (const { key, value } of records) this.#inHand.set(value, { key, value, since });
        for (const { partition, offset } of records) this.positions.set(partition, offset + 1);
        const { commit } = this.#settings();
        if (commit === 'before') await this.#commit(consumer, records);
        for (const record of records) await this.#pay(ports, record, consumer.groupMetadata().generation);
        if (commit === 'after') await this.#commit(consumer, records);
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        await sleep(ports.clock, AGAIN_MS);
      }
    }
  }

  async #pay(ports: Ports, { partition, key, value }: SeenRecord, generation: number): Promise<void> {
    const payment: Payment = { by: this.name, generation, partition, key, value };
    for (let refusals = 0; ;) {
      try {
        await call(ports, { host: DATABASE, answerMsMax: ANSWER_MS_MAX }, 'pay', payment);
        break;
      } catch (error) {
        const isRefused = error instanceof Refused;
        if (isRefused) refusals++;
        if (refusals >= TRIES_MAX && this.#settings().failing === 'aside') {
          this.#recorder.note(this.name, { type: 'dead-letter', value });
          break;
        }
        await sleep(ports.clock, isRefused ? REFUSED_MS : AGAIN_MS);
      }
    }
    this.#inHand.delete(value);
  }

  /**
   * Commits the offset after the last record of each partition. A failure, such as after a rebalance, is only recorded.
   */
  async #commit(consumer: Consumer<string, string>, records: readonly SeenRecord[]): Promise<void> {
    const next = new Map(records.map(({ partition, offset }) => [partition, offset + 1]));
    const offsets = [...next].map(([partition, offset]) => ({ topic: TOPIC, partition, offset }));
    const calls = offsets.map((at) => this.#recorder.invoke(this.name, { type: 'commit', group: GROUP, ...at }));
    try {
      await consumer.commitSync(offsets);
      for (const each of calls) this.#recorder.ok(each);
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      for (const each of calls) this.#recorder[error.outcome === 'failed' ? 'fail' : 'info'](each, error.kind);
    }
  }
}
