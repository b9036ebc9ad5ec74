/**
 * The application under test: services that process messages in a consumer group or a share group.
 *
 * Invariant: a message is processed before it is acknowledged, so a crash in between causes redelivery.
 */
import { nextOffset } from '../../../kit/application/next-offsets.ts';
import type { ConsumerDriver, PolledRecord } from '../../../kit/drivers/driver.ts';

export type Work = (message: Pick<PolledRecord, 'key' | 'value'>) => Promise<void>;

const POLL_MS = 100;

/** A consumer group member owns partitions and commits an offset for each. */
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

/** The part of a share consumer that a worker needs. */
export interface SharedQueue {
  /** Each message is locked for this worker until it is accepted or the lock expires. */
  take(maxWaitMs: number): Promise<readonly PolledRecord[]>;
  accept(message: PolledRecord): Promise<void>;
}

/** A share group member acquires and acknowledges single messages from any partition. */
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
