/**
 * The application under test: services that each do their own work for a message, as members of a consumer group or of a share group.
 *
 * Invariant: the work comes first and the answer to the broker after it: what dies in between is done again, by itself or by another.
 */
import { nextOffset } from '../../../kit/application/next-offsets.ts';
import type { ConsumerDriver, PolledRecord } from '../../../kit/drivers/driver.ts';

export type Work = (message: Pick<PolledRecord, 'key' | 'value'>) => Promise<void>;

const POLL_MS = 100;

/** A member of a consumer group: partitions are its own, and a position in each says how far it is. */
// #excerpt group
export async function readAsGroup(consumer: ConsumerDriver, work: Work): Promise<never> {
  for (;;) {
    for (const message of await consumer.poll(POLL_MS)) {
      await work(message);
      await consumer.commit([nextOffset(message)]);
    }
  }
}
// #end

/** A share group's consumer, as far as a worker needs it. */
export interface SharedQueue {
  /** Each message is locked for this worker until it accepts it, or until the lock ends. */
  take(maxWaitMs: number): Promise<readonly PolledRecord[]>;
  accept(message: PolledRecord): Promise<void>;
}

/** A member of a share group: messages are taken one by one, from every partition, and accepted one by one. */
// #excerpt share
export async function takeFromQueue(queue: SharedQueue, work: Work): Promise<never> {
  for (;;) {
    for (const message of await queue.take(POLL_MS)) {
      await work(message);
      await queue.accept(message);
    }
  }
}
// #end
