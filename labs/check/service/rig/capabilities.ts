/**
 * The capabilities that have operations, in the member of `Broker` with their name. The others (`broker-facts.ts`) say
 * which actions the broker applies to a call, or which messages its input can write.
 */
import type { Instance } from './instance.ts';
import type { Place } from './place.ts';

export interface Abilities {
  readonly groups: Groups;
  readonly partitions: Partitions;
  readonly acknowledgements: Acknowledgements;
  readonly connections: Connections;
  readonly restart: Restart;
}

/**
 * Consumer groups, whose coordinator assigns partitions and keeps offsets. It needs `partitions`.
 *
 * The broker keeps `Conversation.offsets`, and obeys `groupStart`, `rebalanceDelays`, `Instance.beforeHeartbeat` and an
 * outage in the mode `unavailable`.
 */
export interface Groups {
  /** Deletes the offsets of every group in these partitions, while no instance runs. */
  deleteOffsets(partitions: readonly Place[]): Promise<void>;
}

/**
 * Topics with partitions, whose leader the action `leader-change` replaces. The broker obeys `Instance.beforeFetch`,
 * `Conversation.hasFullFetches` and `Conversation.shift`.
 */
export interface Partitions {
  count(topic: string): Promise<number>;
  grow(topic: string, count: number): Promise<void>;
  /** Deletes the records before each place. */
  truncate(starts: readonly Place[]): Promise<void>;
}

/** A consumer acknowledges each message, and the broker delivers the others again. This is what the service does. */
export interface Acknowledgements {
  /** The broker takes a delivery as its acknowledgement. */
  readonly isAutomatic: boolean;
  /** One acknowledgement has covered several messages. */
  readonly isCumulative: boolean;
  /** Several instances would share the messages. Otherwise each has its own exclusive queue. */
  readonly isShared: boolean;
  /** A consumer has asked to be the only one of its queue. */
  readonly isExclusive?: boolean;
}

/** The broker ends or blocks what an instance has opened. A result says whether there was anything to end. */
export interface Connections {
  close(instance: Instance): boolean;
  /** Closes the channels that consume with the error `ACK_TIMEOUT`. */
  timeOutChannels(instance: Instance): boolean;
  cancelConsumers(instance: Instance): boolean;
  /** Tells the instance that the broker has stopped or resumed reading what it publishes. */
  setBlocked(instance: Instance, isBlocked: boolean): void;
}

/** The server can restart, and then keeps only what is durable. It needs `connections`. */
export interface Restart {
  /** Why this check must not restart it. */
  readonly obstacle: string | null;
  /** Whether the service's declarations suggest that a restart would lose a message. */
  readonly looksTransient: boolean;
  /** Does what the consumers of the service's outputs would have done by now. */
  drainOutputs(): Promise<void>;
  /** Restarts while no instance is connected. After `onRestarted`, it removes the lost messages from `Consumption`. */
  run(onRestarted: () => void): Promise<void>;
}
