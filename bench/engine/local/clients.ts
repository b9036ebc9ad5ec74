/** The producers and consumers of one thread. They stay connected from one step to the next. */
import type { ClientError } from '@mqlab/core/client/client-error.ts';
import { securedPorts } from '@mqlab/core/client/client-security.ts';
import type { BatchView } from '@mqlab/core/client/consumer/batch-view.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import type { DeliveryCallback } from '@mqlab/core/client/producer/record.ts';
import { type RealPorts, realPorts } from '@mqlab/core/ports/real/ports.ts';
import { sum } from '@mqlab/core/support/lists.ts';
import { Latencies } from '../../common/measure/latency.ts';
import { monotonicMs } from '../../common/measure/monotonic.ts';
import { valuesOf } from '../../common/workload/payload.ts';
import { type Budget, guardedProducer } from '../../common/write-limit/budget.ts';
import { CLIENT_ID, type Target } from '../generator.ts';
import { type ConsumerShare, outstandingMaxOf, type ProducerShare, type Share } from './shares.ts';
import { cycleOf, valueSource } from './values.ts';

export interface ThreadTask extends Pick<Target, 'bootstrap' | 'security' | 'payload'> {
  readonly budget: Budget;
  readonly share: Share;
  /** The wall-clock time at which `monotonicMs` was 0. All threads use the same, so that their timestamps agree. */
  readonly epochMs: number;
}

/** Counts since the clients were opened. */
export interface Counts {
  readonly acknowledged: number;
  /** Acknowledged records, times the groups that read them. Other threads may consume them. */
  readonly owed: number;
  readonly consumed: number;
  readonly bytesSent: number;
}

interface Observations {
  /** The first one. */
  error: { readonly message: string; readonly isRejected: boolean } | null;
  endToEnd: Latencies | null;
}

type Settled = (error: Error | null) => void;
type Sender = (timestamp: number, settled: Settled) => void;

/** Brokers accept connections, and above all TLS handshakes, at a limited rate. */
const OPENING_MAX = 16;
const POLL_MS = 1000;
const RETRY_MS = 100;
const KEYS = 65_536;
/** The defaults of `max.request.size` and `buffer.memory`, which must exceed a record and a batch. */
const [REQUEST_BYTES, BUFFER_BYTES] = [2 ** 20, 32 * 2 ** 20];
/** A producer fails a send if 100,000 already wait for its buffer. */
const WAITING_MAX = 90_000;

async function openEach<Item>(items: readonly Item[], open: (item: Item) => Promise<void>): Promise<void> {
  const waiting = items.values();
  const openNext = async (): Promise<void> => {
    for (const item of waiting) await open(item);
  };
  await Promise.all(Array.from({ length: OPENING_MAX }, openNext));
}

export class Clients {
  readonly task: ThreadTask;
  readonly recordsPerSecond: number;
  /** Records that were sent, and have neither been acknowledged nor failed. */
  outstanding = 0;
  readonly #outstandingMax: number;
  readonly #ports: RealPorts;
  readonly #values: readonly Buffer[] | undefined;
  readonly #pools = new Map<string, readonly Buffer[]>();
  readonly #producers: Producer[] = [];
  readonly #consumers: Consumer[] = [];
  readonly #senders: Sender[] = [];
  /** The running total of the senders' rates. */
  readonly #totals: number[] = [];
  readonly #counts = { acknowledged: 0, owed: 0, consumed: 0 };
  #seen: Observations = { error: null, endToEnd: null };
  /** The producer with the most sends that wait for its buffer. */
  #fullest: Producer | null = null;
  #isClosed = false;

  constructor(task: ThreadTask) {
    this.task = task;
    this.recordsPerSecond = sum(task.share.producers, (each) => each.recordsPerSecond);
    this.#outstandingMax = this.recordsPerSecond === 0 ? 0 : outstandingMaxOf(task.share);
    this.#ports = securedPorts(realPorts(), task.security);
    this.#values = task.payload && this.recordsPerSecond > 0 ? valuesOf(task.payload) : undefined;
  }

  /** Resolves when every consumer knows the end of its partitions, where it starts. */
  openConsumers(): Promise<void> {
    return openEach(this.task.share.consumers, (each) => this.#openConsumer(each));
  }

  /** Resolves when every producer has written a record. */
  openProducers(): Promise<void> {
    return openEach(this.task.share.producers, (each) => this.#openProducer(each));
  }

  /** Drops the records that have not been sent. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#producers, ...this.#consumers].map((each) => each.close({ timeoutMs: 0 })));
  }

  readonly freeSlots = (): number =>
    Math.min(this.#outstandingMax - this.outstanding, WAITING_MAX - (this.#fullest?.waitingSends ?? 0));

  /** Chooses the producer at random by its rate, so each has the irregular arrivals of independent users. */
  readonly send = (count: number, dueMs: number, settled: Settled): void => {
    const [totals, timestamp] = [this.#totals, Math.round(this.task.epochMs + dueMs)];
    this.outstanding += count;
    for (let i = 0; i < count; i++) {
      const drawn = Math.random() * totals[totals.length - 1]!;
      let low = 0;
      for (let high = totals.length - 1; low < high;) {
        const middle = (low + high) >>> 1;
        if (totals[middle]! <= drawn) low = middle + 1;
        else high = middle;
      }
      this.#senders[low]!(timestamp, settled);
    }
  };

  counts(): Counts {
    return { ...this.#counts, bytesSent: sum(this.#producers, ({ metrics }) => metrics.bytesSent) };
  }

  get throttleMs(): number {
    return sum([...this.#producers.map(({ metrics }) => metrics), ...this.#consumers], (each) => each.throttleTimeMs);
  }

  /** Returns what was observed since the last call. */
  takeObservations(): Observations {
    const taken = this.#seen;
    this.#seen = { error: null, endToEnd: null };
    return taken;
  }

  pauseConsumers(isPaused: boolean): void {
    for (const consumer of this.#consumers) consumer[isPaused ? 'pause' : 'resume'](consumer.assignment());
  }

  #onError({ message, kind, retriable }: ClientError): void {
    this.#seen.error ??= { message, isRejected: !retriable && kind !== 'TIMEOUT' && kind !== 'DISCONNECTED' };
  }

  async #openProducer({ topic: load, recordsPerSecond }: ProducerShare): Promise<void> {
    const { topic, consumerGroups, isKeyed, keys = KEYS } = load;
    const { bootstrap, budget, epochMs } = this.task;
    const requestBytes = Math.max(REQUEST_BYTES, 2 * load.recordBytes, load.batchBytes);
    const config = {
      'batch.size': load.batchBytes,
      'linger.ms': load.lingerMs,
      'compression.type': load.compression,
      'max.request.size': requestBytes,
      'buffer.memory': Math.max(BUFFER_BYTES, 4 * requestBytes),
      ...load.settings?.producer,
      'bootstrap.servers': bootstrap,
      'client.id': CLIENT_ID,
    };
    const producer = new Producer(this.#ports, config, guardedProducer(budget));
    this.#producers.push(producer);
    const nextValue = this.#values === undefined ? valueSource(load, this.#pools) : cycleOf(this.#values);
    const counts = this.#counts;
    const callbackOf =
      (settled: Settled): DeliveryCallback =>
      (error) => {
        this.outstanding--;
        if (error === null) {
          counts.acknowledged++;
          counts.owed += consumerGroups;
        } else this.#onError(error);
        settled(error);
      };
    let last: { readonly settled: Settled; readonly callback: DeliveryCallback } | undefined;
    const send: Sender = (timestamp, settled) => {
      if (last?.settled !== settled) last = { settled, callback: callbackOf(settled) };
      const key = isKeyed ? `key-${Math.floor(Math.random() * keys).toString(36)}` : null;
      const hasRoom = producer.send({ topic, key, value: nextValue(), timestamp }, last.callback);
      if (!hasRoom && producer.waitingSends > (this.#fullest?.waitingSends ?? 0)) this.#fullest = producer;
    };
    this.outstanding++;
    const error = await new Promise<Error | null>((resolve) => send(Math.round(epochMs + monotonicMs()), resolve));
    if (error !== null) throw error;
    this.#senders.push(send);
    this.#totals.push((this.#totals.at(-1) ?? 0) + recordsPerSecond);
  }

  /** The partitions are assigned, so no rebalance disturbs a step. The group still commits its offsets. */
  async #openConsumer({ topic, group, partitions, settings }: ConsumerShare): Promise<void> {
    const consumer = new Consumer(this.#ports, {
      ...settings,
      'bootstrap.servers': this.task.bootstrap,
      'client.id': CLIENT_ID,
      'group.id': group,
      'auto.offset.reset': 'earliest',
      'allow.auto.create.topics': false,
    });
    const assigned = partitions.map((partition) => ({ topic, partition }));
    consumer.assign(assigned);
    consumer.seekToEnd(assigned);
    this.#consumers.push(consumer);
    for (const each of assigned) await consumer.position(each);
    void this.#consume(consumer);
  }

  async #consume(consumer: Consumer): Promise<void> {
    while (!this.#isClosed) {
      try {
        for (const batch of await consumer.pollBatches(POLL_MS)) this.#receive(batch);
      } catch (error) {
        this.#onError(error as ClientError);
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      }
    }
  }

  /** A record's timestamp is the time from which its latency counts. Adjacent records often have the same. */
  #receive(batch: BatchView): void {
    this.#counts.consumed += batch.recordCount;
    if (batch.timestampType !== 'CreateTime') return;
    const [nowMs, latencies] = [this.task.epochMs + monotonicMs(), (this.#seen.endToEnd ??= new Latencies())];
    let [timestamp, count] = [0, 0];
    while (batch.next()) {
      if (count > 0 && batch.timestamp !== timestamp) {
        latencies.record(nowMs - timestamp, count);
        count = 0;
      }
      timestamp = batch.timestamp;
      count++;
    }
    if (count > 0) latencies.record(nowMs - timestamp, count);
  }
}
