/** Schedulers that load the timeouts of one partition into a timing wheel, and so handle them in the order of time. */
import { nextOffset } from '../../../kit/application/next-offsets.ts';
import type { PolledRecord } from '../../../kit/drivers/driver.ts';
import { dueAt, POLL_MS, type Scheduler } from './scheduler.ts';
import { TimingWheel } from './timing-wheel.ts';

const SLOTS = 64;

/** Commits a timeout as soon as it is in the wheel, like a listener that calls `setTimeout` and returns. */
export async function wheelInMemory({ consumer, cancelIfUnpaid, now }: Scheduler): Promise<never> {
  const wheel = new TimingWheel<PolledRecord>(SLOTS, POLL_MS, now());
  for (;;) {
    // #excerpt wheel
    for (const timeout of await consumer.poll(POLL_MS)) {
      wheel.add(timeout, dueAt(timeout));
      await consumer.commit([nextOffset(timeout)]);
    }
    for (const timeout of wheel.advance(now())) await cancelIfUnpaid(timeout);
    // #end
  }
}

/** Never commits past a timeout that is still in the wheel, so a restart rebuilds the wheel from the log. */
export async function wheelOnLog({ consumer, cancelIfUnpaid, now }: Scheduler): Promise<never> {
  const wheel = new TimingWheel<PolledRecord>(SLOTS, POLL_MS, now());
  const uncommitted: PolledRecord[] = [];
  const done = new Set<PolledRecord>();
  for (;;) {
    // #excerpt wheel-on-log
    for (const timeout of await consumer.poll(POLL_MS)) {
      wheel.add(timeout, dueAt(timeout));
      uncommitted.push(timeout);
    }
    for (const timeout of wheel.advance(now())) {
      await cancelIfUnpaid(timeout);
      done.add(timeout);
    }
    while (done.delete(uncommitted[0]!)) await consumer.commit([nextOffset(uncommitted.shift()!)]);
    // #end
  }
}
