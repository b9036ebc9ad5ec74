/** The producers and consumers of one thread. They stay connected for all steps, and end with the thread. */
import type { ProducerConfigInput } from '@mqlab/core/client/client-config.ts';
import { securedPorts } from '@mqlab/core/client/client-security.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { type RealPorts, realPorts } from '@mqlab/core/ports/real/ports.ts';
import { admission, type Budget } from '../../../write-limit/budget.ts';
import { CLIENT_ID } from '../generator.ts';
import type { ConsumerShare, ProducerShare, Share } from './shares.ts';
import { valueSource } from './values.ts';

export interface Connection {
  readonly bootstrap: string;
  readonly security: Readonly<Record<string, string>>;
  readonly budget: Budget;
}

/** Counts since the clients were opened. */
export interface Counts {
  acknowledged: number;
  /** Acknowledged records, times the groups that read them. */
  owed: number;
  consumed: number;
  /** Records that were sent, and have neither been acknowledged nor failed. */
  outstanding: number;
}

type Settled = (error: Error | null) => void;

/** Brokers accept connections, and above all TLS handshakes, at a limited rate. */
const OPENING_MAX = 16;
const POLL_MS = 1000;
const RETRY_MS = 100;
const KEYS = Array.from({ length: 65_536 }, (_, index) => Buffer.from(`key-${index}`));
/** The defaults of `max.request.size` and `buffer.memory`, which must exceed a record and a batch. */
const [REQUEST_BYTES, BUFFER_BYTES] = [2 ** 20, 32 * 2 ** 20];

export class Clients {
  readonly counts: Counts = { acknowledged: 0, owed: 0, consumed: 0, outstanding: 0 };
  /** The first error since it was last reset. */
  error: string | null = null;
  private readonly bootstrap: string;
  private readonly ports: RealPorts;
  private readonly budget: Budget;
  private readonly pools = new Map<string, readonly Buffer[]>();
  private readonly senders: ((settled: Settled) => void)[] = [];
  /** The running total of the senders' rates. */
  private readonly totals: number[] = [];
  private readonly consumers: Consumer[] = [];
  private readonly readsFrom: 'earliest' | 'latest';

  constructor({ bootstrap, security, budget }: Connection, readsFrom: 'earliest' | 'latest' = 'earliest') {
    this.readsFrom = readsFrom;
    this.budget = budget;
    this.bootstrap = bootstrap;
    this.ports = securedPorts(realPorts(), security);
  }

  /** Resolves when every producer has written a record, and every consumer knows its position. */
  async open({ producers, consumers }: Share): Promise<void> {
    const waiting = [
      ...producers.map((each) => () => this.openProducer(each)),
      ...consumers.map((each) => () => this.openConsumer(each)),
    ].values();
    const openNext = async (): Promise<void> => {
      for (const open of waiting) await open();
    };
    await Promise.all(Array.from({ length: OPENING_MAX }, openNext));
  }

  /** Chooses the producer at random by its rate, so each has the irregular arrivals of independent users. */
  send(settled: Settled): void {
    const { totals } = this;
    const drawn = Math.random() * totals.at(-1)!;
    let [low, high] = [0, totals.length - 1];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (totals[middle]! <= drawn) low = middle + 1;
      else high = middle;
    }
    this.senders[low]!(settled);
  }

  pauseConsumers(isPaused: boolean): void {
    for (const consumer of this.consumers) consumer[isPaused ? 'pause' : 'resume'](consumer.assignment());
  }

  private async openProducer({ topic: load, recordsPerSecond }: ProducerShare): Promise<void> {
    const { topic, consumerGroups, isKeyed } = load;
    const requestBytes = Math.max(REQUEST_BYTES, 2 * load.recordBytes, load.batchBytes);
    const config: ProducerConfigInput = {
      'bootstrap.servers': this.bootstrap,
      'client.id': CLIENT_ID,
      acks: 'all',
      'batch.size': load.batchBytes,
      'linger.ms': load.lingerMs,
      'compression.type': load.compression,
      'max.request.size': requestBytes,
      'buffer.memory': Math.max(BUFFER_BYTES, 4 * requestBytes),
    };
    const producer = new Producer(this.ports, config, { admitBatch: admission(this.budget) });
    const nextValue = valueSource(load, this.pools);
    const { counts } = this;
    const send = (settled: Settled): void => {
      const key = isKeyed ? KEYS[Math.floor(Math.random() * KEYS.length)]! : null;
      counts.outstanding++;
      producer.send({ topic, key, value: nextValue() }, (error) => {
        counts.outstanding--;
        if (error === null) {
          counts.acknowledged++;
          counts.owed += consumerGroups;
        } else this.error ??= error.message;
        settled(error);
      });
    };
    await new Promise<void>((resolve, reject) => send((error) => (error === null ? resolve() : reject(error))));
    this.senders.push(send);
    this.totals.push((this.totals.at(-1) ?? 0) + recordsPerSecond);
  }

  /** The partitions are assigned, so no rebalance disturbs a step. The group still commits its offsets. */
  private async openConsumer({ topic, group, partitions }: ConsumerShare): Promise<void> {
    const consumer = new Consumer(this.ports, {
      'bootstrap.servers': this.bootstrap,
      'client.id': CLIENT_ID,
      'group.id': group,
      'auto.offset.reset': 'earliest',
      'allow.auto.create.topics': false,
    });
    const assigned = partitions.map((partition) => ({ topic, partition }));
    consumer.assign(assigned);
    if (this.readsFrom === 'latest') consumer.seekToEnd(assigned);
    this.consumers.push(consumer);
    for (const each of assigned) await consumer.position(each);
    void this.consume(consumer);
  }

  private async consume(consumer: Consumer): Promise<never> {
    for (;;) {
      try {
        for (const batch of await consumer.pollBatches(POLL_MS)) this.counts.consumed += batch.recordCount;
      } catch (error) {
        this.error ??= (error as Error).message;
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      }
    }
  }
}
