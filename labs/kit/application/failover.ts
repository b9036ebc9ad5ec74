/** Bounded waits for a failover, on the target's clock. */
import { sleep } from '@mqlab/core/ports/clock.ts';
import { leaderOf, type Target } from '../targets/target.ts';

const FAILOVER_MS_MAX = 30_000;
const LOOK_MS = 20;

/** Waits for a new leader of a partition. Returns null if none is elected in time. */
export async function leaderAfter(
  target: Target,
  topic: string,
  partition: number,
  former: number,
): Promise<number | null> {
  let next: number | null = null;
  const isElected = async (): Promise<boolean> => {
    next = await leaderOf(target, topic, partition);
    return next !== null && next !== former;
  };
  return (await waitUntil(target, isElected)) ? next : null;
}

/** Returns false if `isDone` is still false long after an election should have completed. */
export async function waitUntil({ clock }: Target, isDone: () => boolean | Promise<boolean>): Promise<boolean> {
  const began = clock.monotonic();
  while (!(await isDone())) {
    if (clock.monotonic() - began > FAILOVER_MS_MAX) return false;
    await sleep(clock, LOOK_MS);
  }
  return true;
}
