/** The progress of consumer groups: which members have partitions, and whether everything is committed. */
import { type Clock, sleep } from '@mqlab/core/ports/clock.ts';
import type { AdminDriver } from '../drivers/driver.ts';

const JOIN_MS_MAX = 30_000;
const LOOK_MS = 20;

/** The number of partitions last assigned to each member, by name. */
export class Places {
  readonly #counts = new Map<string, number>();

  /** For a consumer's `onAssigned`. */
  noteOf(name: string): (partitions: readonly unknown[]) => void {
    return (partitions) => void this.#counts.set(name, partitions.length);
  }

  of(name: string): number {
    return this.#counts.get(name) ?? 0;
  }

  /** Waits for the assignment. Records sent earlier would all go to the first member that joined. */
  async until(clock: Clock, isPlaced: () => boolean, lookMs = LOOK_MS): Promise<void> {
    for (const deadline = clock.monotonic() + JOIN_MS_MAX; !isPlaced(); await sleep(clock, lookMs)) {
      if (clock.monotonic() > deadline)
        throw new Error(`The members did not all join the group within ${JOIN_MS_MAX} ms`);
    }
  }
}

/** Whether every group has committed the end offset of every topic. */
export async function haveCaughtUp(
  admin: AdminDriver,
  topics: readonly string[],
  groups: readonly string[],
): Promise<boolean> {
  for (const topic of topics) {
    const logs = (await admin.offsets(topic)).filter(({ end }) => end > 0);
    for (const group of groups) {
      // Some clients report −1 if nothing was committed.
      const committed = new Map((await admin.committed(group, topic)).map((at) => [at.partition, at.offset]));
      if (logs.some(({ partition, end }) => (committed.get(partition) ?? 0) < end)) return false;
    }
  }
  return true;
}
