import { keyOf, partitionKey, type TopicPartition } from './topic-partition.ts';

/**
 * The consumer's subscription, its assigned partitions and their positions.
 *
 * Invariant: subscription and manual assignment are mutually exclusive until `unsubscribe`. A partition that stays
 * assigned across a rebalance keeps its state object. A reassigned partition gets a new one, which identifies stale
 * responses.
 */
export type ResetStrategy = 'earliest' | 'latest' | 'by-duration';

export class PartitionState implements TopicPartition {
  readonly topic: string;
  readonly partition: number;
  readonly key: string;
  /** The next offset to be returned by poll; null until it is known. */
  position: number | null = null;
  /** The leader epoch of the last batch read, or -1 if unknown. */
  positionEpoch = -1;
  /** Set while the position is waiting for a reset. */
  reset: ResetStrategy | null = null;
  isPaused = false;
  /** Set during revocation. No more records are returned from the partition. */
  isRevoking = false;
  highWatermark = -1;
  logStartOffset = -1;
  /** The monotonic time before which the partition is not fetched. */
  retryAtMs = 0;
  preferredReplica: { readonly nodeId: number; readonly untilMs: number } | null = null;

  constructor(topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
    this.key = partitionKey(topic, partition);
  }

  seek(offset: number): void {
    this.position = offset;
    this.positionEpoch = -1;
    this.reset = null;
    this.retryAtMs = 0;
  }

  requestReset(strategy: ResetStrategy): void {
    this.position = null;
    this.reset = strategy;
  }
}

/** Callbacks for assignment changes. They run inside `poll`, `unsubscribe` and `close`. */
export interface RebalanceListener {
  /** Called before partitions are revoked. Commit offsets here. The rebalance waits for a returned promise. */
  onPartitionsRevoked?(partitions: readonly TopicPartition[]): void | Promise<void>;
  /** Called after partitions are assigned, before any of their records is returned. */
  onPartitionsAssigned?(partitions: readonly TopicPartition[]): void | Promise<void>;
  /**
   * Called when the partitions may already belong to another member, so commits will fail. Default:
   * `onPartitionsRevoked`.
   */
  onPartitionsLost?(partitions: readonly TopicPartition[]): void | Promise<void>;
}

type SubscriptionMode =
  | { readonly kind: 'none' }
  | { readonly kind: 'topics'; readonly topics: ReadonlySet<string> }
  | { readonly kind: 'pattern'; readonly pattern: RegExp }
  /** The broker matches the pattern, so members need not fetch all topics. */
  | { readonly kind: 'broker-pattern'; readonly pattern: string }
  | { readonly kind: 'manual' };

/**
 * An RE2 pattern that the broker matches against whole topic names. It requires `group.protocol=consumer`.
 *
 * @example
 * consumer.subscribe(new SubscriptionPattern('orders-.*'));
 */
export class SubscriptionPattern {
  readonly pattern: string;

  constructor(pattern: string) {
    this.pattern = pattern;
  }
}

export class Subscription {
  mode: SubscriptionMode = { kind: 'none' };
  listener: RebalanceListener = {};
  private readonly states = new Map<string, PartitionState>();
  /** Counts assignment changes and seeks. */
  changes = 0;

  get isAutomatic(): boolean {
    return this.mode.kind !== 'none' && this.mode.kind !== 'manual';
  }

  /** Whether the application named this topic explicitly. */
  names(topic: string): boolean {
    if (this.mode.kind === 'topics') return this.mode.topics.has(topic);
    return this.mode.kind === 'manual' && this.assigned.some((state) => state.topic === topic);
  }

  get assigned(): readonly PartitionState[] {
    return [...this.states.values()];
  }

  each(): IterableIterator<PartitionState> {
    return this.states.values();
  }

  get(topic: string, partition: number): PartitionState | undefined {
    return this.states.get(partitionKey(topic, partition));
  }

  /** Whether this state object is still the partition's current one. */
  isCurrent(state: PartitionState): boolean {
    return this.states.get(state.key) === state;
  }

  assign(partitions: readonly TopicPartition[]): void {
    const wanted = new Map(partitions.map((each) => [keyOf(each), each]));
    for (const key of [...this.states.keys()]) if (!wanted.has(key)) this.states.delete(key);
    for (const [key, { topic, partition }] of wanted) {
      const state = this.states.get(key);
      if (state === undefined) this.states.set(key, new PartitionState(topic, partition));
      else state.isRevoking = false;
    }
    this.changes++;
  }

  /** Resolves the subscription against the existing topics. */
  topics(
    existing: readonly { readonly name: string; readonly isInternal: boolean }[],
    excludeInternal: boolean,
  ): string[] {
    switch (this.mode.kind) {
      case 'topics':
        return [...this.mode.topics].sort();
      case 'pattern': {
        const { pattern } = this.mode;
        return existing
          .filter((topic) => fullMatch(pattern, topic.name) && !(excludeInternal && topic.isInternal))
          .map((topic) => topic.name)
          .sort();
      }
      case 'none':
      case 'broker-pattern':
      case 'manual':
        return [];
    }
  }
}

/** A pattern must match the whole name, as in Kafka. */
function fullMatch(pattern: RegExp, name: string): boolean {
  const whole = new RegExp(`^(?:${pattern.source})$`, pattern.flags.replace(/[gy]/g, ''));
  return whole.test(name);
}
