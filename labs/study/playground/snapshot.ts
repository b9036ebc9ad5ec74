/**
 * The data that the worker sends to the playground's view and to the story player. It is plain JSON. Times are in ms.
 */
import type { ClusterSnapshot, Harmed, KeyValue, ProcessState } from '@mqlab/reports/cluster-view/snapshot.ts';

/** A record that an application has sent or received at the time `since` and has not finished with. */
export type InFlight = KeyValue & { readonly since: number };

/** The broker that a client sends its requests for a partition to. It can be a former leader. */
export type Route = { readonly partition: number; readonly node: number };

export type ConsumerSnapshot = {
  readonly name: string;
  readonly state: ProcessState;
  readonly partitions: readonly number[];
  readonly sources: readonly Route[];
  /** Records that were received and not yet processed. */
  readonly inHand: readonly InFlight[];
};

/** A row of the payments table, and the consumer that wrote it. */
export type RowSnapshot = KeyValue & { readonly by: string };

/** Numbers of distinct orders. */
export type Counts = {
  readonly sent: number;
  readonly acknowledged: number;
  /** Rejected, and therefore definitely not in the log. */
  readonly refused: number;
  readonly paid: number;
  /** Lost by the cluster, or committed and never processed. */
  readonly lost: number;
  /** Written twice or processed twice. */
  readonly doubled: number;
  /** Out of order. */
  readonly overtaken: number;
};

/** Something that happened in a session. `page/describe-event.ts` turns it into a sentence. */
export type PlayEvent = {
  readonly at: number;
  readonly kind:
    | 'sent'
    | 'stored'
    | 'copied'
    | 'cut-back'
    | 'acknowledged'
    | 'refused'
    | 'unanswered'
    | 'received'
    | 'paid'
    | 'paid-before'
    | 'unpayable'
    | 'set-aside'
    | 'committed'
    | 'not-committed'
    | 'assigned'
    | 'leader'
    | 'no-leader'
    | 'in-sync'
    | 'started'
    | 'failed'
    | 'setting'
    | 'not-set'
    | 'command';
  /** A node id or an application name. */
  readonly who?: number | string;
  readonly values?: readonly string[];
  readonly partition?: number;
  /** An error name, offset, command or setting. It is not translated. */
  readonly text?: string;
  /** Broker ids, or partitions for `assigned`. */
  readonly nodes?: readonly number[];
};

export type PlaySettings = {
  readonly acks: 'all' | '1' | '0';
  readonly idempotence: boolean;
  readonly minInSync: number;
  readonly unclean: boolean;
  readonly partitions: number;
  /** Whether a consumer commits before or after processing. */
  readonly commit: 'before' | 'after';
  /** Whether the database has a unique constraint on the order number. */
  readonly unique: boolean;
  /** What happens to an order that fails. `again` retries forever, and `aside` sends it to the dead-letter queue. */
  readonly failing: 'again' | 'aside';
};

/** Kafka's metrics by their own names. `records-lag-max` is null if no running consumer has a partition. */
export type Metrics = {
  readonly UnderReplicatedPartitions: number;
  readonly UnderMinIsrPartitionCount: number;
  readonly OfflinePartitionsCount: number;
  readonly IsrShrinksPerSec: number;
  readonly IsrExpandsPerSec: number;
  readonly ActiveControllerCount: number;
  readonly 'records-lag-max': number | null;
};

/** A command that ends a wait. */
export type Remedy =
  | { readonly do: 'start' | 'resume' | 'join' | 'free-disk'; readonly who: string }
  | { readonly do: 'set'; readonly name: 'failing'; readonly value: 'aside' };

/** What a session is waiting for. `page/wait-words.ts` has a sentence for each kind. */
export type Wait = {
  readonly kind:
    | 'controller'
    | 'election'
    | 'offline'
    | 'isr-shrink'
    | 'catch-up'
    | 'min-isr'
    | 'stopped'
    | 'delivery-timeout'
    | 'request-timeout'
    | 'no-consumer'
    | 'rebalance'
    | 'backoff'
    | 'poison'
    | 'stale-leader'
    | 'stalled'
    | 'acknowledgement'
    | 'fetch'
    | 'payment';
  readonly who?: number | string;
  readonly node?: number;
  readonly partition?: number;
  readonly values?: readonly string[];
  /** The command that removes the obstacle. Without one, the wait ends as time passes. */
  readonly remedy?: Remedy;
};

export type PlaySnapshot = ClusterSnapshot & {
  readonly timeMs: number;
  readonly settings: PlaySettings;
  /** The requested settings. They differ from `settings` until the cluster has applied them. */
  readonly wanted: PlaySettings;
  /** `waiting` holds the records that were sent and not yet acknowledged. */
  readonly producer: {
    readonly state: ProcessState;
    readonly waiting: readonly InFlight[];
    /** The newest acknowledged records, oldest first. */
    readonly acknowledged: readonly KeyValue[];
    readonly isStreaming: boolean;
    readonly targets: readonly Route[];
  };
  readonly consumers: readonly ConsumerSnapshot[];
  /** The newest rows, oldest first. */
  readonly rows: readonly RowSnapshot[];
  readonly rowCount: number;
  readonly counts: Counts;
  readonly harmed: Harmed;
  readonly metrics: Metrics;
  /** Null only if no order is pending and the cluster has nothing left to do. */
  readonly wait: Wait | null;
  /** The simulated time since the last event. */
  readonly quietMs: number;
  /** The newest events, oldest first. */
  readonly happenings: readonly PlayEvent[];
  /** The number of events since the start, from which the view can tell which ones are new. */
  readonly happeningCount: number;
  /** The challenge goals that are currently met. */
  readonly reached: readonly string[];
  /** The number of planned commands that have not run yet. */
  readonly upcoming: number;
  /** Replays the session up to this point. */
  readonly token: string;
  /** Whether the session has reached one of its limits. */
  readonly isFull: boolean;
};

export type SceneProcess = {
  readonly id: string;
  readonly state: ProcessState;
  /** Whether it only produces. */
  readonly isSender: boolean;
  /** Records that were received and not yet processed. */
  readonly inHand: readonly InFlight[];
};

/** `work` holds the side effects in the order they happened. `redis` holds the ids written to Redis. */
export type SceneStore = { readonly kind: 'work' | 'redis'; readonly rows: readonly KeyValue[] };

/** The state of the cluster, the applications and their stores at one step of a story. */
export type StoryScene = ClusterSnapshot & {
  readonly people: readonly SceneProcess[];
  readonly stores: readonly SceneStore[];
  readonly harmed: Harmed;
};
