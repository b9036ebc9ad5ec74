import type { Partition } from './partition.ts';
import { type FetcherOptions, ReplicaFetcher } from './replica-fetcher.ts';

/**
 * The fetchers of this broker: num.replica.fetchers for each leader, each with its own connection.
 *
 * Invariant: at most one fetcher follows a partition, and it is one of its leader's. Idle fetchers are kept, as their
 * number is bounded by that of the brokers.
 */
interface ReplicaFetchersOptions extends FetcherOptions {
  /** num.replica.fetchers. It is dynamic, so it is read at each use. */
  fetchersPerBroker(): number;
}

export class ReplicaFetchers {
  private readonly options: ReplicaFetchersOptions;
  private readonly fetchers = new Map<string, ReplicaFetcher>();
  private readonly byPartition = new Map<Partition, ReplicaFetcher>();
  private isClosed = false;

  constructor(options: ReplicaFetchersOptions) {
    this.options = options;
  }

  /** Follows the partition's current leader, if it has one. */
  follow(partition: Partition): void {
    if (this.isClosed || partition.leader < 0 || partition.leader === this.options.nodeId) {
      this.unfollow(partition);
      return;
    }
    const fetcher = this.fetcherOf(partition);
    const before = this.byPartition.get(partition);
    if (before !== fetcher) before?.remove(partition);
    this.byPartition.set(partition, fetcher);
    fetcher.add(partition);
  }

  unfollow(partition: Partition): void {
    this.byPartition.get(partition)?.remove(partition);
    this.byPartition.delete(partition);
  }

  /** Redistributes the partitions after num.replica.fetchers has changed. */
  resize(): void {
    for (const partition of [...this.byPartition.keys()]) this.follow(partition);
  }

  /** The largest lag of a followed partition, in committed records. */
  get maxLag(): number {
    let lag = 0;
    for (const fetcher of this.fetchers.values()) lag = Math.max(lag, fetcher.maxLag);
    return lag;
  }

  close(): void {
    this.isClosed = true;
    for (const fetcher of this.fetchers.values()) fetcher.close();
    this.byPartition.clear();
  }

  private fetcherOf({ leader, topic, partition }: Partition): ReplicaFetcher {
    const index = (hashOf(topic) + partition) % this.options.fetchersPerBroker();
    const key = `${leader}:${index}`;
    let fetcher = this.fetchers.get(key);
    if (fetcher === undefined) {
      fetcher = new ReplicaFetcher(leader, `replica-${index}`, this.options);
      this.fetchers.set(key, fetcher);
    }
    return fetcher;
  }
}

function hashOf(topic: string): number {
  let hash = 0;
  for (let i = 0; i < topic.length; i++) hash = (Math.imul(hash, 31) + topic.charCodeAt(i)) >>> 0;
  return hash;
}
