/**
 * The interfaces of a queue and its machine. The queues are in `steps/`, one per file.
 *
 * A queue reaches disk, clock and network only through its `Machine`, so a machine fault affects all of it.
 */
import type { Files } from '@mqlab/core/ports/files.ts';

export interface Order {
  /** The ordering key: the customer. */
  readonly key: string;
  readonly value: string;
  /** The producer id and sequence number, which a retry keeps. */
  readonly producer: string;
  readonly sequence: number;
}

export interface Place {
  readonly partition: number;
  readonly offset: number;
}

export interface Handed extends Place {
  readonly order: Order;
}

/** The queue on one machine. An exception reaches the caller as an error response. */
export interface Queue {
  /** The order is acknowledged when this returns. */
  send(order: Order): Place | Promise<Place>;
  /** The next order for a consumer, or null when there is none. */
  take(consumer: number): Handed | null;
  /** Acknowledges processing. A queue without this method deletes an order when it is delivered. */
  done?(consumer: number, place: Place): void | Promise<void>;
  /** All orders again, from the first. */
  read?(): readonly Handed[];
}

export interface Machine {
  readonly name: string;
  readonly files: Files;
  /** True on the first start, when an empty disk does not mean lost data. */
  readonly isFirstStart: boolean;
  /** The other machines of the queue. A call may fail although it was executed. */
  readonly others: readonly string[];
  call<Answer>(machine: string, method: string, argument: unknown): Promise<Answer>;
}

/** Opens the queue from its machine's disk, at every start. */
export type OpenQueue = (machine: Machine) => Queue | Promise<Queue>;
