/**
 * Runs the same load on few and on many topics. One server has all topics, with a few records per partition. The topic
 * counts alternate up and down, so drift affects all equally.
 *
 * A server per count would compete for the page cache, because Kafka has two sparse 10 MiB index files per partition,
 * which the kernel reads ahead. With three servers Kafka wrote 6 MB/s to 256 topics, and with one over 200 MB/s. Adding
 * topics gradually would expose only the later counts to leftover state.
 *
 * Invariant: a failure or timeout stops the server. If topics cannot be created, that count and all larger ones are
 * marked as missed, and a new server runs the smaller ones. If a window fails, completed windows are kept, and each
 * incomplete count reports why.
 */

import { measureRounds } from '@mqlab/bench/common/measure/rounds.ts';
import { Session, type System } from '@mqlab/bench/internal/compare/session.ts';
import { evictSegments } from '@mqlab/bench/internal/load/page-cache.ts';
import type { PeerLoadResult } from '@mqlab/bench/internal/load/peer-load.ts';
import type { PeerTopic } from '@mqlab/bench/internal/peers/peer.ts';
import { within } from './bound.ts';
import { killAll } from './crash.ts';
import { type LoadTimes, loadTopics } from './load.ts';
import { PARTITIONS, type TopicsMeasured } from './measured.ts';

export interface TopicsPlan {
  /** Topic counts, in ascending order. */
  readonly sizes: readonly number[];
  /** Windows per topic count. */
  readonly rounds: number;
  readonly window: LoadTimes;
  /** The warm-up at each count, after its topics are created. */
  readonly warmupMs: number;
  /** The timeout for startup, and again for creating and warming each count. Thousands of queues can take minutes. */
  readonly readyMsMax: number;
  /** The timeout of a window, including setup and teardown. */
  readonly windowMsMax: number;
  /** Flushes and evicts written data before each window. Not worthwhile for small writes. */
  readonly forgets: boolean;
}

/** A busy server may reject records. The rate counts only acknowledged ones. */
export type Window = Pick<PeerLoadResult, 'recordsPerSecond' | 'failed' | 'failure'>;

export interface Place {
  /** Creates topics up to this count, and pays each partition's one-time costs. */
  make(topics: number): Promise<void>;
  /** Measures one window on the first `topics` topics. */
  window(topics: number): Promise<Window>;
  close(): Promise<void>;
}

type Bounds = Pick<TopicsPlan, 'sizes' | 'rounds' | 'readyMsMax' | 'windowMsMax'>;

/** Never rejects. Failures are reported in `missed`. */
export async function measureTopics(
  plan: Bounds,
  open: () => Promise<Place>,
  progress: (text: string) => void,
): Promise<TopicsMeasured[]> {
  const missed = new Map<number, string>();
  const windows = new Map<number, Window[]>();
  let place: Place | null = null;
  while (place === null && missed.size < plan.sizes.length) place = await made(plan, open, missed, progress);
  if (place !== null) {
    const sizes = plan.sizes.filter((size) => !missed.has(size));
    await takeTurns({ ...plan, sizes }, place, windows, missed, progress);
    await closed(place);
  }
  return plan.sizes.map((topics) => {
    const taken = windows.get(topics) ?? [];
    return {
      topics,
      recordsPerSecond: taken.map((window) => window.recordsPerSecond),
      missed: missed.get(topics) ?? null,
      failed: failedOf(taken),
    };
  });
}

/** Starts a server with the topics of all remaining counts. Returns null if a count fails. */
async function made(
  plan: Bounds,
  open: () => Promise<Place>,
  missed: Map<number, string>,
  progress: (text: string) => void,
): Promise<Place | null> {
  let place: Place | null = null;
  for (const topics of plan.sizes) {
    if (missed.has(topics)) break;
    try {
      place ??= await opened(open, plan.readyMsMax);
      progress(`creating ${topics} topics`);
      await within(plan.readyMsMax, place.make(topics), `not ready in ${plan.readyMsMax / 1000} s`);
    } catch (error) {
      const why = reason(error);
      for (const size of plan.sizes) if (size > topics) missed.set(size, `failed at ${topics} topics: ${why}`);
      missed.set(topics, why);
      await closed(place);
      return null;
    }
  }
  return place;
}

/** Stops at the first failed window. */
async function takeTurns(
  { sizes, rounds, windowMsMax }: Bounds,
  place: Place,
  windows: Map<number, Window[]>,
  missed: Map<number, string>,
  progress: (text: string) => void,
): Promise<void> {
  for (const size of sizes) windows.set(size, []);
  let current = 0;
  try {
    await measureRounds(sizes, { rounds }, async (topics, { index }) => {
      current = topics;
      progress(`${topics} topics, window ${index + 1}`);
      windows.get(topics)!.push(await within(windowMsMax, place.window(topics)));
    });
  } catch (error) {
    const why = reason(error);
    for (const size of sizes)
      if (windows.get(size)!.length < rounds)
        missed.set(size, size === current ? why : `failed during a window with ${current} topics: ${why}`);
  }
}

function reason(error: unknown): string {
  return (error as Error).message.split('\n')[0]!;
}

/** Ignores shutdown errors, because the completed windows are still valid. */
async function closed(place: Place | null): Promise<void> {
  await place?.close().catch(() => {});
}

function failedOf(windows: readonly Window[]): TopicsMeasured['failed'] {
  const records = windows.reduce((sum, { failed }) => sum + failed, 0);
  const first = windows.find(({ failed }) => failed > 0);
  return first === undefined ? null : { records, why: first.failure ?? 'no reason given' };
}

async function opened(open: () => Promise<Place>, msMax: number): Promise<Place> {
  const opening = open();
  try {
    return await within(msMax, opening, `did not start in ${msMax / 1000} s`);
  } catch (error) {
    // Close a server that starts after the timeout.
    opening.then((place) => place.close()).catch(() => {});
    throw error;
  }
}

/** Starts a dedicated server for the system. */
export async function openPlace(system: System, plan: TopicsPlan): Promise<Place> {
  const session = await Session.open(system, false);
  const topics: PeerTopic[] = [];
  return {
    make: async (count) => {
      const made = await session.newTopics(count - topics.length, PARTITIONS);
      await session.touch(made);
      topics.push(...made);
      await loadTopics(session, topics, 'max', { warmupMs: 0, measureMs: plan.warmupMs });
    },
    window: async (count) => {
      if (plan.forgets) await evictSegments(session.dataDir);
      return loadTopics(session, topics.slice(0, count), 'max', plan.window);
    },
    close: () => {
      // The data is discarded, and a clean shutdown would flush every partition.
      killAll(session.running.pids);
      return session.close();
    },
  };
}
