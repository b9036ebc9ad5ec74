/**
 * From nothing to the first acknowledged record, and what a server takes while nobody asks anything of it.
 *
 * The time runs from the start of the process until the record is acknowledged; the making of the topic is in it, what a system does once before its first start (formatting) is not.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicMs } from '../load/monotonic.ts';
import { writeBack } from '../load/page-cache.ts';
import { usageOfAll } from '../load/process-usage.ts';
import type { PeerTopic } from '../peers/peer.ts';
import { Session, type System } from './session.ts';

/** The workload’s name in figures. */
export const START_UP = 'start-up';

export interface StartUp {
  readonly firstAcknowledgedMs: number;
  readonly rssBytesIdle: number | null;
  /** Share of one core, in percent, over the idle time. */
  readonly cpuPercentIdle: number | null;
}

const SETTLE_MS = 1_000;

export async function measureStartUp(system: System, idleMs: number): Promise<StartUp> {
  await rehearseStart(system);
  const session = await Session.open(system, false);
  try {
    const startMs = await firstAcknowledgedMs(session);
    await sleep(SETTLE_MS);
    const before = usageOfAll(session.running.pids);
    await sleep(idleMs);
    const after = usageOfAll(session.running.pids);
    return {
      firstAcknowledgedMs: startMs,
      rssBytesIdle: after?.rssBytes ?? null,
      cpuPercentIdle:
        before === null || after === null ? null : ((after.cpuSeconds - before.cpuSeconds) / (idleMs / 1000)) * 100,
    };
  } finally {
    await session.close();
  }
}

/**
 * A start that does not count, right before one that does: the program's files, and those of `dataDir`, are in the page cache then, which some machines empty within seconds.
 * All that was written goes to the device as well, since the flushes of a start would wait for it.
 */
export async function rehearseStart(system: System, dataDir?: string): Promise<void> {
  const session = await Session.open(system, false, dataDir);
  await session.close(dataDir !== undefined);
  await writeBack();
}

/** Call right after `Session.open`. Without `topic`, creating one is part of the time. */
export async function firstAcknowledgedMs(session: Session, topic?: PeerTopic): Promise<number> {
  const readyMs = monotonicMs();
  await session.produceOne(topic ?? (await session.newTopics(1, 1))[0]!);
  return session.running.startMs + monotonicMs() - readyMs;
}
