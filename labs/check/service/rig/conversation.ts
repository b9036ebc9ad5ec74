/**
 * What the service has said to Kafka and to its dependencies, across all instances.
 *
 * The proxies report here. Each request that concerns a message of the current run becomes a `Call` with a fault
 * point, and `intercept` decides what happens to it.
 */
import { type OperationData, Recorder, type StoreData } from '../../../kit/history/history.ts';
import type { Instance } from './instance.ts';
import type { Message, Messages } from './messages.ts';

const OPERATIONS_MAX = 50_000;

export interface Call {
  readonly instance: Instance;
  /** The name of a dependency or a Kafka API. */
  readonly channel: string;
  /** The readable part of the request, if there is one. */
  readonly label: string;
  /** The fault point that this call is for each message. */
  readonly points: ReadonlyMap<Message, string>;
  readonly protocol: 'kafka' | 'http' | 'unknown';
  /** For a Produce request. */
  readonly acks?: number;
}

/** `error` is a retriable Kafka error or HTTP 503. A promise holds the request until it resolves. */
export type Action = 'pass' | 'error' | 'disconnect' | 'drop-response' | 'leader-change' | Promise<void>;

/** A request in the history, with what the sequence diagram needs. */
export interface RequestData extends StoreData {
  readonly to: string;
  readonly label: string;
}

/** What the service revealed about itself. */
export interface Traits {
  readonly clientNames: Set<string>;
  readonly groups: Set<string>;
  readonly requestedTopics: Set<string>;
  readonly fetchedTopics: Set<string>;
  readonly apis: Set<string>;
  /** The dependencies whose requests or responses contain ids. */
  readonly readableDependencies: Set<string>;
  /** Of its last Produce request. */
  producer: { readonly acks: number; readonly isIdempotent: boolean; readonly isTransactional: boolean } | null;
  /** It asked for the end of the topic in order to start there. */
  startsAtEnd: boolean;
}

export class Conversation {
  readonly messages: Messages;
  readonly traits: Traits = {
    clientNames: new Set(),
    groups: new Set(),
    requestedTopics: new Set(),
    fetchedTopics: new Set(),
    apis: new Set(),
    readableDependencies: new Set(),
    producer: null,
    startsAtEnd: false,
  };
  readonly topicNames = new Map<string, string>();
  /** The input topic: the message at each offset of each partition. */
  readonly log: (Message | undefined)[][];
  history = new Recorder(() => performance.now(), OPERATIONS_MAX);
  /** The messages of the current run. */
  batch = new Set<Message>();
  intercept: (call: Call) => Action = () => 'pass';
  /** When a message of the current run was first delivered, or null. */
  firstDeliveryAtMs: number | null = null;
  deliveryAtMs = 0;
  /** When anything last concerned a message. */
  activeAtMs = 0;
  /** When a committed offset last advanced, or null. */
  commitAtMs: number | null = null;
  /** By group, the committed offset of each partition. */
  readonly #committed = new Map<string, number[]>();
  readonly #counts = new Map<string, number>();

  constructor(messages: Messages, partitions: number) {
    this.messages = messages;
    this.log = Array.from({ length: partitions }, () => []);
  }

  beginRun(): void {
    this.history = new Recorder(() => performance.now(), OPERATIONS_MAX);
    this.batch = new Set();
    this.firstDeliveryAtMs = null;
    this.#counts.clear();
  }

  note(process: string, data: OperationData | RequestData): void {
    this.history.note(process, data);
  }

  /** Records a fault. `detail` is its sentence in the story. */
  noteFault(process: string, kind: string, detail: string): void {
    this.note(process, { type: 'fault', kind, detail, inFlight: true });
  }

  touch(messages: readonly Message[] = []): void {
    this.activeAtMs = performance.now();
    for (const message of messages) message.seenAtMs = this.activeAtMs;
  }

  ready(instance: Instance): void {
    if (instance.readyAtMs !== null) return;
    this.touch();
    instance.readyAtMs = this.activeAtMs;
  }

  /** Counts an event on a channel, and returns its point for each message of the current run. */
  pointsOf(channel: string, messages: readonly Message[]): Map<Message, string> {
    const current = messages.filter((message) => this.batch.has(message));
    return new Map(current.map((message) => [message, `${channel}#${this.count(`${channel} ${message.id}`)}`]));
  }

  /** Returns how often `name` has been counted in this run. */
  count(name: string): number {
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
    return this.#counts.get(name)!;
  }

  call(call: Call): Action {
    return call.points.size === 0 || !call.instance.isAlive ? 'pass' : this.intercept(call);
  }

  /** Reports that messages reached an instance. */
  deliver(instance: Instance, messages: readonly Message[]): void {
    this.touch(messages);
    this.deliveryAtMs = this.activeAtMs;
    const points = this.pointsOf('delivery', messages);
    if (points.size > 0) this.firstDeliveryAtMs ??= this.activeAtMs;
    void this.call({ instance, channel: 'delivery', label: '', points, protocol: 'unknown' });
  }

  /** Records where a message is. The service may also write to its input topic, to retry a message. */
  place(message: Message, partition: number, offset: number): void {
    const log = this.log[partition];
    if (log === undefined || log[offset] !== undefined) return;
    log[offset] = message;
    message.places.push({ partition, offset });
  }

  commit(group: string, partition: number, offset: number): void {
    const offsets = this.#committed.get(group) ?? this.log.map(() => 0);
    if (offset > offsets[partition]!) this.commitAtMs = performance.now();
    offsets[partition] = offset;
    this.#committed.set(group, offsets);
  }

  /** The lowest committed offset among the service's groups. */
  committed(partition: number): number {
    const offsets = [...this.#committed.values()].map((each) => each[partition]!);
    return offsets.length === 0 ? 0 : Math.min(...offsets);
  }

  /** Whether the group will never read the message again. */
  isCommitted({ places }: Message): boolean {
    return places.length > 0 && places.every(({ partition, offset }) => offset < this.committed(partition));
  }

  get isAllCommitted(): boolean {
    return this.log.every(({ length }, partition) => this.committed(partition) >= length);
  }
}
