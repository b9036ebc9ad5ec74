/**
 * Processes records in the background, so the loop keeps polling. Each iteration commits the finished offsets.
 *
 * The two applications differ in `revoked`: one does nothing and commits late, and the other finishes and commits
 * first.
 */
import { nextOffset } from '../../../kit/application/next-offsets.ts';
import type { CommitOffset, ConsumerDriver } from '../../../kit/drivers/driver.ts';
import type { SeenRecord, TopicPartition } from '../../../kit/history/history.ts';
import { type Application, POLL_MS, type Worker } from './team.ts';

const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

class BackgroundWork {
  readonly #worker: Worker;
  #queue: SeenRecord[] = [];
  #inWork: { readonly name: string; readonly done: Promise<void> } | null = null;
  readonly #finished = new Map<string, CommitOffset>();

  constructor(worker: Worker) {
    this.#worker = worker;
  }

  get isBusy(): boolean {
    return this.#queue.length > 0 || this.#inWork !== null || this.#finished.size > 0;
  }

  push(records: readonly SeenRecord[]): void {
    this.#queue.push(...records);
    if (this.#inWork === null) this.#next();
  }

  #next(): void {
    const record = this.#queue.shift();
    if (record === undefined) {
      this.#inWork = null;
      return;
    }
    const done = this.#worker.work(record).then(() => {
      this.#finished.set(nameOf(record), nextOffset(record));
      this.#next();
    });
    this.#inWork = { name: nameOf(record), done };
  }

  /** Takes the finished, uncommitted offsets of these partitions, or of all. */
  take(partitions?: readonly TopicPartition[]): CommitOffset[] {
    const names = partitions?.map(nameOf) ?? [...this.#finished.keys()];
    const offsets = names.flatMap((name) => this.#finished.get(name) ?? []);
    for (const name of names) this.#finished.delete(name);
    return offsets;
  }

  /** Requeues rejected offsets for the next commit, unless newer ones are finished. */
  putBack(offsets: readonly CommitOffset[]): void {
    for (const at of offsets) if (!this.#finished.has(nameOf(at))) this.#finished.set(nameOf(at), at);
  }

  /** Drops the queued records, and waits for those in progress. */
  async settle(partitions: readonly TopicPartition[]): Promise<void> {
    const names = new Set(partitions.map(nameOf));
    this.#queue = this.#queue.filter((record) => !names.has(nameOf(record)));
    if (this.#inWork !== null && names.has(this.#inWork.name)) await this.#inWork.done;
  }
}

// #excerpt commit-late
export function commitLate(consumer: () => ConsumerDriver, worker: Worker): Application {
  const background = new BackgroundWork(worker);
  return {
    get isBusy() {
      return background.isBusy;
    },
    revoked: async () => {},
    run: async () => {
      while (!worker.isStopping) {
        background.push(await consumer().poll(POLL_MS));
        const finished = background.take();
        if (finished.length > 0) await consumer().commit(finished);
      }
      await consumer().close();
    },
  };
}
// #end

export function commitOnRevoke(consumer: () => ConsumerDriver, worker: Worker): Application {
  const background = new BackgroundWork(worker);
  return {
    get isBusy() {
      return background.isBusy;
    },
    // #excerpt commit-on-revoke
    revoked: async (partitions) => {
      await background.settle(partitions);
      // If the commit is rejected, this member was removed, and the next owner reprocesses the records.
      const last = background.take(partitions);
      if (last.length > 0) await consumer().commit(last);
    },
    // #end
    run: async () => {
      while (!worker.isStopping) {
        background.push(await consumer().poll(POLL_MS));
        const finished = background.take();
        if (finished.length === 0) continue;
        const { outcome } = await consumer().commit(finished);
        // Rejected during a rebalance. Retry unless the next poll revokes the partition.
        if (outcome !== 'ok') background.putBack(finished);
      }
      await consumer().close();
    },
  };
}
