/**
 * Keeps one run within its write limit. It gives the producers their budget, and watches the free space of the disks.
 *
 * The budget alone bounds the run's own bytes. The watch covers what the budget cannot know: other writers, replicas
 * that move, and brokers on different hosts that share a volume.
 */
import { note } from '@mqlab/core/cli/kit/output.ts';
import type { AdminCalls } from '@mqlab/core/client/admin/admin-calls.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { registerCleanup } from '../cleanup/cleanups.ts';
import { type Budget, budgetOf, closeBudget, reachedBound } from './budget.ts';
import { readDirectories, readPlacement, readSpace } from './cluster-disks.ts';
import {
  boundText,
  type ClusterSpace,
  diskText,
  limitOf,
  sizeText,
  unguardedDisksText,
  type WriteLimit,
} from './limit.ts';

const WATCH_MS = 1000;

/** A benchmark opens a guard for each of its runs. */
const announced = new Set<string>();

/** Says on stderr which disks only the total protects. */
export function announceUnguardedDisks(brokers: readonly number[], limit: WriteLimit): void {
  const text = unguardedDisksText(brokers, limit);
  if (text === null || announced.has(text)) return;
  announced.add(text);
  note(text);
}

export class WriteGuard {
  readonly #calls: AdminCalls;
  readonly #brokers: readonly number[];
  #budget: Budget;
  #reason: string | null = null;
  #isWatching = false;
  /** Stops the watch, and closes the connections. */
  readonly close: () => Promise<void>;

  /**
   * @param calls The guard closes it.
   * @param choose Returns the limit. By default, half of the free space.
   */
  static async open(calls: AdminCalls, choose: (space: ClusterSpace) => WriteLimit = limitOf): Promise<WriteGuard> {
    try {
      const space = await readSpace(calls);
      const limit = choose(space);
      announceUnguardedDisks(space.brokers, limit);
      return new WriteGuard(calls, space.brokers, limit);
    } catch (error) {
      calls.close();
      throw error;
    }
  }

  constructor(calls: AdminCalls, brokers: readonly number[], limit: WriteLimit) {
    this.#calls = calls;
    this.#brokers = brokers;
    this.#budget = budgetOf(limit);
    const timer = setInterval(() => void this.checkFreeSpace(), WATCH_MS).unref();
    const run = async (): Promise<void> => {
      clearInterval(timer);
      calls.close();
    };
    this.close = registerCleanup({ run, leftovers: () => null }).run;
  }

  /** A sentence about the disks that only the total protects, or null. */
  get unguarded(): string | null {
    return unguardedDisksText(this.#brokers, this.#budget.limit);
  }

  /** Admits the topics that were placed so far. */
  get budget(): Budget {
    return this.#budget;
  }

  /** Why nothing more is written, as a clause. Null while the run may continue. */
  get stopReason(): string | null {
    const bound = reachedBound(this.#budget);
    return bound === null ? this.#reason : `it reached its limit of ${boundText(bound)}`;
  }

  /** Adds topics that were just created to the budget. */
  async place(topics: readonly string[]): Promise<Budget> {
    const disks = this.#budget.limit.disks.map(({ disk }) => disk);
    const added = await readPlacement(this.#calls, disks, topics);
    this.#budget = { ...this.#budget, placement: new Map([...this.#budget.placement, ...added]) };
    return this.#budget;
  }

  stop(reason: string): void {
    this.#reason ??= reason;
    closeBudget(this.#budget);
  }

  /** @throws UsageError if the run has stopped. Its measurements are then those of rejected batches. */
  checkRunning(): void {
    if (this.stopReason === null) return;
    throw new UsageError(
      `The measurement stopped, because ${this.stopReason}. Use a cluster with more free disk space`,
    );
  }

  /** Returns the size of each partition's largest replica by `keyOf`, or null if a broker or a partition is missing. */
  async logSizes(): Promise<Map<string, number> | null> {
    const directories = await readDirectories(this.#calls, this.#brokers, this.#budget.placement);
    if (new Set(directories.map(({ broker }) => broker)).size < this.#brokers.length) return null;
    const largest = new Map<string, number>();
    for (const { sizes } of directories)
      for (const [key, bytes] of sizes) largest.set(key, Math.max(bytes, largest.get(key) ?? 0));
    const placed = [...this.#budget.placement.values()].reduce((total, each) => total + each.partitions.length, 0);
    return largest.size < placed ? null : largest;
  }

  /** Runs every second. */
  async checkFreeSpace(): Promise<void> {
    if (this.#isWatching) return;
    this.#isWatching = true;
    const bounds = this.#budget.limit.disks;
    const directories = await readDirectories(this.#calls, [...new Set(bounds.map(({ disk }) => disk.broker))]);
    this.#isWatching = false;
    for (const { disk, usableBytesMin } of bounds) {
      const now = directories.find(({ broker, path }) => broker === disk.broker && path === disk.path)?.usableBytes;
      if (now !== undefined && now >= 0 && now < usableBytesMin)
        this.stop(`the free space of ${diskText(disk)} fell from ${sizeText(disk.usableBytes)} to ${sizeText(now)}`);
    }
  }
}
