/**
 * What every queue of this lab is to those who use it, and the machine that it runs on. The queues themselves are in `steps/`, one a file, in the order of an interview.
 *
 * Invariant: a queue reaches disk, clock and other machines only through its `Machine`, so a fault that takes the machine takes all of it.
 */
import type { Files } from '@mqlab/core/ports/files.ts';

export interface Order {
  /** What must stay in order among itself: the customer. */
  readonly key: string;
  readonly value: string;
  /** Who sent it, and its how many-eth it is: the same when it is sent again. */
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

/** One machine's queue. What it throws reaches the caller as a refusal. */
export interface Queue {
  /** The order is taken once this is answered. */
  send(order: Order): Place | Promise<Place>;
  /** The next order for a consumer, or null when there is none. */
  take(consumer: number): Handed | null;
  /** The consumer has done its work on it. A queue without this forgets an order as soon as it is taken. */
  done?(consumer: number, place: Place): void | Promise<void>;
  /** All orders again, from the first. */
  read?(): readonly Handed[];
}

export interface Machine {
  readonly name: string;
  readonly files: Files;
  /** The queue is set up: what is not on this disk has never been. */
  readonly isFirstStart: boolean;
  /** The other machines of the queue. A call may fail although it happened. */
  readonly others: readonly string[];
  call<Answer>(machine: string, method: string, argument: unknown): Promise<Answer>;
}

/** Opens the queue over what its machine has on disk: at the first start, and after every end. */
export type OpenQueue = (machine: Machine) => Queue | Promise<Queue>;
