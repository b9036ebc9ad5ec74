import type { Clock, Timer } from '../ports/clock.ts';
import { ErrorCode, errorOf } from '../protocol/errors.ts';
import { Metadata as MetadataApi } from '../protocol/messages/03-metadata.ts';
import type { ResponseOf } from '../protocol/schema.ts';
import { ZERO_UUID } from '../protocol/writer.ts';
import { backoffMs } from '../rpc/backoff.ts';
import type { CommonConfig } from './client-config.ts';
import { AUTHENTICATION_FAILED, ClientError, connectionError } from './client-error.ts';
import type { ClientPorts, Connections } from './connections.ts';

export interface PartitionMetadata {
  readonly index: number;
  /** The leader's broker ID, or -1 if there is none. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly errorCode: number;
}

export interface TopicMetadata {
  readonly name: string;
  readonly topicId: string;
  readonly isInternal: boolean;
  /** Indexed by partition number. */
  readonly partitions: readonly PartitionMetadata[];
}

export interface BrokerMetadata {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

/**
 * The client's cache of brokers and of the topics that it uses.
 *
 * Invariants:
 * - At most one request is in flight. While the cache is stale, it retries with backoff. Otherwise no timer runs.
 * - The cache is stale after `requestUpdate`, while a needed topic is missing, or when `refreshIfOld` finds it older
 *   than metadata.max.age.ms.
 * - An older leader epoch of the same topic never replaces a newer one.
 *
 * The client returns to its bootstrap addresses after metadata.recovery.rebootstrap.trigger.ms without a response, or
 * when a broker requests it.
 */
export class Metadata {
  private readonly clock: Clock;
  private readonly ports: ClientPorts;
  private readonly config: CommonConfig;
  private readonly connections: Connections;
  private readonly autoCreate: boolean;
  private wanted: Set<string> | 'all' = new Set();
  private readonly topics = new Map<string, TopicMetadata>();
  private readonly names = new Map<string, string>();
  private readonly errors = new Map<string, number>();
  private refusedTopics: string[] = [];
  private readonly listeners = new Set<() => void>();
  private brokerList: readonly BrokerMetadata[] = [];
  private updating = false;
  private stale = false;
  /** If true, the next attempt skips the backoff. */
  private hasNews = false;
  private failures = 0;
  private attemptedAtMs = Number.NEGATIVE_INFINITY;
  private updatedAtMs = Number.NEGATIVE_INFINITY;
  /** When the current run of failed attempts started, or null after a success. */
  private silentSinceMs: number | null = null;
  private timer: Timer | null = null;
  private closed = false;
  clusterId: string | null = null;
  controllerId = -1;
  /** The error of the last attempt, or null after a success. */
  lastError: ClientError | null = null;

  /** The last error, if it was an authentication failure that the application must see. Retries continue. */
  get refusal(): ClientError | null {
    return this.lastError?.kind === AUTHENTICATION_FAILED ? this.lastError : null;
  }

  constructor(ports: ClientPorts, config: CommonConfig, connections: Connections, autoCreate: boolean) {
    this.ports = ports;
    this.clock = ports.clock;
    this.config = config;
    this.connections = connections;
    this.autoCreate = autoCreate;
  }

  get brokers(): readonly BrokerMetadata[] {
    return this.brokerList;
  }

  topic(name: string): TopicMetadata | undefined {
    return this.topics.get(name);
  }

  topicNames(): readonly string[] {
    return [...this.topics.keys()];
  }

  topicNameOf(topicId: string): string | undefined {
    return this.names.get(topicId);
  }

  /** Clears topic errors, so that they are reported again if they recur. */
  forgetErrors(): void {
    this.errors.clear();
  }

  /** Returns the topics that got a non-retriable error, such as an invalid name, since the last call. */
  takeRefusedTopics(): readonly string[] {
    return this.refusedTopics.length === 0 ? this.refusedTopics : this.refusedTopics.splice(0);
  }

  /** Returns the topic's error code in the last response, or 0. */
  errorOf(topic: string): number {
    return this.errors.get(topic) ?? 0;
  }

  partition(topic: string, index: number): PartitionMetadata | undefined {
    return this.topics.get(topic)?.partitions[index];
  }

  get hasAnswer(): boolean {
    return this.updatedAtMs !== Number.NEGATIVE_INFINITY;
  }

  /**
   * Applies a leader hint from a Produce or Fetch response (KIP-951). Returns false if it is not newer than the cache.
   */
  learnLeader(
    topic: string,
    index: number,
    { leaderId, leaderEpoch }: { readonly leaderId: number; readonly leaderEpoch: number },
    brokers: readonly BrokerMetadata[],
  ): boolean {
    const known = this.topics.get(topic);
    const partition = known?.partitions[index];
    if (known === undefined || partition === undefined) return false;
    if (leaderId < 0 || leaderEpoch <= partition.leaderEpoch) return false;
    const isReachable = [...this.brokerList, ...brokers].some(({ nodeId }) => nodeId === leaderId);
    if (!isReachable) return false;
    this.connections.addBrokers(brokers);
    const named = new Set(brokers.map(({ nodeId }) => nodeId));
    this.brokerList = [...this.brokerList.filter(({ nodeId }) => !named.has(nodeId)), ...brokers];
    const partitions = [...known.partitions];
    partitions[index] = { ...partition, leader: leaderId, leaderEpoch, errorCode: ErrorCode.NONE };
    this.topics.set(topic, { ...known, partitions });
    return true;
  }

  /** Adds a topic to future requests. */
  want(topic: string): void {
    if (this.wanted === 'all' || this.wanted.has(topic)) return;
    this.wanted.add(topic);
    this.askForNews();
  }

  /** Replaces the topics of future requests. */
  wantOnly(topics: Iterable<string> | 'all'): void {
    const next = topics === 'all' ? 'all' : new Set(topics);
    const previous = this.wanted;
    this.wanted = next;
    if (next === 'all' ? previous !== 'all' : [...next].some((name) => !this.topics.has(name))) this.askForNews();
  }

  /** A new topic skips the backoff after a successful response. */
  private askForNews(): void {
    this.hasNews = this.lastError === null;
    this.requestUpdate();
  }

  /** Marks the cache as stale. Cheap to call often. */
  requestUpdate(): void {
    if (this.closed) return;
    this.stale = true;
    this.pump();
  }

  refreshIfOld(): void {
    if (this.hasAnswer && this.clock.monotonic() - this.updatedAtMs >= this.config['metadata.max.age.ms']) {
      this.requestUpdate();
    }
  }

  /** Calls the listener after every attempt, successful or not. Returns a function that removes it. */
  onUpdate(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Resolves when the next attempt ends. */
  nextUpdate(): Promise<void> {
    return new Promise((resolve) => {
      const stop = this.onUpdate(() => {
        stop();
        resolve();
      });
    });
  }

  close(): void {
    this.closed = true;
    this.timer?.cancel();
    this.timer = null;
    this.notify();
    this.listeners.clear();
  }

  private pump(): void {
    if (this.updating || !this.stale || this.closed) return;
    if (this.timer !== null) {
      if (!this.hasNews) return;
      this.timer.cancel();
      this.timer = null;
      void this.update();
      return;
    }
    const { 'retry.backoff.ms': base, 'retry.backoff.max.ms': max } = this.config;
    const pauseMs = backoffMs(this.ports.random, base, max, this.failures);
    const waitMs = this.attemptedAtMs + pauseMs - this.clock.monotonic();
    if (waitMs > 0 && !this.hasNews) {
      this.timer = this.clock.setTimer(waitMs, () => {
        this.timer = null;
        void this.update();
      });
    } else {
      void this.update();
    }
  }

  /** Never rejects. */
  private async update(): Promise<void> {
    this.updating = true;
    this.stale = false;
    this.hasNews = false;
    this.attemptedAtMs = this.clock.monotonic();
    const wanted = this.wanted;
    try {
      const response = await this.connections.any().request(MetadataApi, {
        topics: wanted === 'all' ? null : [...wanted].map((name) => ({ name })),
        allowAutoTopicCreation: this.autoCreate,
      });
      if (this.closed) return;
      const complete = this.apply(response, wanted);
      this.lastError = null;
      this.failures = complete ? 0 : this.failures + 1;
      if (!complete) this.stale = true;
    } catch (error) {
      if (this.closed) return;
      this.lastError = connectionError(error, 'metadata');
      this.failures++;
      this.rebootstrapIfDue(this.lastError);
      this.stale = true;
    } finally {
      this.updating = false;
    }
    this.notify();
    this.pump();
  }

  private rebootstrapIfDue(error: ClientError): void {
    this.silentSinceMs ??= this.attemptedAtMs;
    const silentMs = this.clock.monotonic() - this.silentSinceMs;
    const isDue = silentMs >= this.config['metadata.recovery.rebootstrap.trigger.ms'];
    if (!isDue && error.kind !== 'REBOOTSTRAP_REQUIRED') return;
    this.silentSinceMs = null;
    this.connections.rebootstrap();
  }

  private notify(): void {
    for (const listener of [...this.listeners]) listener();
  }

  /** Returns false if the response is incomplete and should be retried. */
  private apply(response: ResponseOf<typeof MetadataApi>, wanted: Set<string> | 'all'): boolean {
    if (response.errorCode !== 0) throw new ClientError(errorOf(response.errorCode).name, 'metadata');
    this.updatedAtMs = this.clock.monotonic();
    this.silentSinceMs = null;
    this.clusterId = response.clusterId;
    this.controllerId = response.controllerId;
    this.brokerList = response.brokers;
    this.connections.updateBrokers(response.brokers);
    let complete = response.brokers.length > 0;
    const seen = new Set<string>();
    for (const topic of response.topics) {
      if (topic.name === null) continue;
      seen.add(topic.name);
      const isNews = this.errorOf(topic.name) !== topic.errorCode;
      this.errors.set(topic.name, topic.errorCode);
      if (topic.errorCode !== ErrorCode.NONE) {
        if (errorOf(topic.errorCode).retriable) complete = false;
        else if (isNews) this.refusedTopics.push(topic.name);
        if (topic.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) this.forget(topic.name);
        continue;
      }
      this.topics.set(topic.name, this.merged(topic.name, topic));
      if (topic.topicId !== ZERO_UUID) this.names.set(topic.topicId, topic.name);
      if (topic.partitions.some((partition) => partition.leaderId < 0)) complete = false;
    }
    for (const name of [...this.topics.keys()]) {
      if (!seen.has(name) && (wanted === 'all' || !wanted.has(name))) this.forget(name);
    }
    return complete;
  }

  private forget(name: string): void {
    const topic = this.topics.get(name);
    if (topic === undefined) return;
    this.topics.delete(name);
    this.names.delete(topic.topicId);
  }

  private merged(name: string, topic: ResponseOf<typeof MetadataApi>['topics'][number]): TopicMetadata {
    const previous = this.topics.get(name);
    if (previous !== undefined && previous.topicId !== topic.topicId) this.names.delete(previous.topicId);
    const partitions: PartitionMetadata[] = [];
    for (const each of [...topic.partitions].sort((a, b) => a.partitionIndex - b.partitionIndex)) {
      const known = previous?.topicId === topic.topicId ? previous.partitions[each.partitionIndex] : undefined;
      const isOlder = known !== undefined && each.leaderEpoch >= 0 && each.leaderEpoch < known.leaderEpoch;
      partitions[each.partitionIndex] = isOlder
        ? known
        : {
            index: each.partitionIndex,
            leader: each.leaderId,
            leaderEpoch: each.leaderEpoch,
            replicas: each.replicaNodes,
            isr: each.isrNodes,
            errorCode: each.errorCode,
          };
    }
    return { name, topicId: topic.topicId, isInternal: topic.isInternal, partitions };
  }
}
