/**
 * The producer application. It sends each order once and does not wait for earlier acknowledgements.
 *
 * Orders are numbered from 1 across restarts, so any duplicate comes from the client or the cluster. Without a key, the
 * customers take turns. A settings change creates a new producer, and the old one still delivers its pending records.
 */
import { ClientError } from '@mqlab/core/client/client-error.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import type { Timer } from '@mqlab/core/ports/clock.ts';
import type { KeyValue } from '@mqlab/reports/cluster-view/snapshot.ts';
import type { Recorder } from '../../kit/history/history.ts';
import type { AppProcess, Target } from '../../kit/targets/target.ts';
import { PRODUCER } from './plan.ts';
import type { InFlight, PlaySettings } from './snapshot.ts';

export const TOPIC = 'orders';
export const ORDERS_MAX = 1500;
/** These keys hash to more than one partition with both two and three partitions. */
const CUSTOMERS = ['amy', 'ben', 'eve'] as const;

/** Shorter than Kafka's defaults (30 s per request and 120 s per delivery), so that the reader does not wait. */
const TIMES = { 'request.timeout.ms': 1000, 'delivery.timeout.ms': 3000, 'max.block.ms': 3000 } as const;

export class ProducerApp {
  readonly name = PRODUCER;
  readonly #target: Target;
  readonly #recorder: Recorder;
  readonly #settings: () => PlaySettings;
  readonly #waiting = new Map<string, InFlight>();
  /** The `acks` that each order was sent with. */
  readonly acksOf = new Map<string, PlaySettings['acks']>();
  readonly acknowledged: KeyValue[] = [];
  #app: AppProcess | null = null;
  #producer: Producer<string, string> | null = null;
  #acks: PlaySettings['acks'] = 'all';
  #orders = 0;
  #stream: Timer | null = null;

  constructor(target: Target, recorder: Recorder, settings: () => PlaySettings) {
    this.#target = target;
    this.#recorder = recorder;
    this.#settings = settings;
  }

  get waiting(): readonly InFlight[] {
    return [...this.#waiting.values()];
  }

  get isStreaming(): boolean {
    return this.#stream !== null;
  }

  get isFull(): boolean {
    return this.#orders >= ORDERS_MAX;
  }

  start(): void {
    this.#app = this.#target.app(PRODUCER);
    this.configure();
  }

  /** Called when the process has died. */
  ended(): void {
    this.#producer = null;
    this.#app = null;
    this.#stream = null;
    this.#waiting.clear();
  }

  configure(): void {
    this.#app?.spawn((ports) => {
      const { acks, idempotence } = this.#settings();
      const old = this.#producer;
      this.#acks = acks;
      this.#producer = new Producer<string, string>(ports, {
        'bootstrap.servers': this.#app!.bootstrap,
        acks,
        // As in Kafka's client, idempotence requires acks=all.
        'enable.idempotence': idempotence && acks === 'all',
        'linger.ms': 0,
        'metadata.max.age.ms': 300,
        ...TIMES,
      });
      // Fetch the metadata before the first order.
      const looked = this.#producer.partitionsFor(TOPIC).catch(ignoreClientError);
      return Promise.all([looked, old?.close()]).then(() => {});
    });
  }

  send(key: string | null, count: number): void {
    this.#app?.spawn(() => {
      for (let sent = 0; sent < count; sent++) this.#send(key);
    });
  }

  /** 0 stops sending. */
  stream(everyMs: number): void {
    const app = this.#app;
    app?.spawn(({ clock }) => {
      this.#stream?.cancel();
      this.#stream = null;
      const next = (): void => {
        this.#stream = clock.setTimer(everyMs, next);
        this.#send(null);
      };
      if (everyMs > 0) next();
    });
  }

  #send(given: string | null): void {
    const producer = this.#producer;
    if (producer === null || this.isFull) return;
    const number = ++this.#orders;
    const key = given ?? CUSTOMERS[(number - 1) % CUSTOMERS.length]!;
    const value = `order ${number}`;
    const data = { type: 'send', topic: TOPIC, key, value } as const;
    const call = this.#recorder.invoke(PRODUCER, data);
    this.acksOf.set(value, this.#acks);
    this.#waiting.set(value, { value, key, since: this.#target.clock.monotonic() });
    producer.send({ topic: TOPIC, key, value }).then(
      ({ partition, offset }) => {
        this.#waiting.delete(value);
        this.acknowledged.push({ key, value });
        this.#recorder.ok(call, { ...data, partition, ...(offset < 0 ? {} : { offset }) });
      },
      (error: unknown) => {
        if (!(error instanceof ClientError)) throw error;
        this.#waiting.delete(value);
        // After a delivery timeout, the cause is the error of the last attempt.
        const { kind } = error.cause instanceof ClientError ? error.cause : error;
        this.#recorder[error.outcome === 'failed' ? 'fail' : 'info'](call, kind);
      },
    );
  }
}

function ignoreClientError(error: unknown): void {
  if (!(error instanceof ClientError)) throw error;
}
