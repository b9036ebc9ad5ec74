/**
 * Switches back to the original layout.
 *
 * The dispatcher uses the group of the original consumers, so they resume from its offsets. It must have left by then,
 * or both would share the partitions.
 */
import type { AdminDriver } from '../../../kit/drivers/driver.ts';

/** The group's lag relative to these end offsets. */
async function lagBehind(admin: AdminDriver, group: string, topic: string, ends: Ends): Promise<number> {
  const committed = new Map((await admin.committed(group, topic)).map((at) => [at.partition, at.offset]));
  return ends.reduce((lag, { partition, start, end }) => lag + end - (committed.get(partition) ?? start), 0);
}

type Ends = readonly { readonly partition: number; readonly start: number; readonly end: number }[];

const CHECKS_APART_MAX = 8;

export interface Layout {
  readonly source: { readonly topic: string; readonly group: string };
  readonly temporary: { readonly topic: string; readonly group: string };
}

export interface CutBack {
  readonly admin: AdminDriver;
  readonly wait: (ms: number) => Promise<void>;
  /** The first interval between lag checks. Later ones are longer. */
  readonly checkMs: number;
  readonly stopDispatcher: () => Promise<void>;
  readonly stopWorkers: () => Promise<void>;
  readonly startOldConsumers: () => void;
}

/** After: the original consumers resume when the temporary topic is drained. New records wait in the source topic. */
export async function cutBackWhenDrained(layout: Layout, how: CutBack): Promise<void> {
  // #excerpt when-drained
  await untilNoLag(how, layout.source);
  await how.stopDispatcher();
  await untilNoLag(how, layout.temporary);
  await how.stopWorkers();
  how.startOldConsumers();
  // #end
}

/** Before: the original consumers resume as soon as the source topic has been forwarded. */
export async function cutBackAtOnce(layout: Layout, how: CutBack): Promise<void> {
  // #excerpt at-once
  await untilNoLag(how, layout.source);
  await how.stopDispatcher();
  how.startOldConsumers();
  await untilNoLag(how, layout.temporary);
  await how.stopWorkers();
  // #end
}

/** Resolves when the group has no lag. */
export async function untilNoLag(
  how: Pick<CutBack, 'admin' | 'wait' | 'checkMs'>,
  { topic, group }: { readonly topic: string; readonly group: string },
): Promise<void> {
  let waitMs = how.checkMs;
  for (let ends = await how.admin.offsets(topic); ;) {
    if ((await lagBehind(how.admin, group, topic, ends)) > 0) {
      await how.wait(waitMs);
      waitMs = Math.min(2 * waitMs, CHECKS_APART_MAX * how.checkMs);
      continue;
    }
    const now = await how.admin.offsets(topic);
    if (now.every(({ end }, at) => end === ends[at]?.end)) return;
    ends = now;
  }
}
