import { HeldSharePartition, type SharePartitionParts } from './held-share-partition.ts';
import { textOf } from './share-shard.ts';

/**
 * The share partitions in this broker's memory. One is opened when a group first reads a partition here. It is closed
 * when the group has no sessions left, or when it is fenced. The persister holds the durable state.
 */
export class SharePartitions {
  private readonly held = new Map<string, HeldSharePartition>();

  get(groupId: string, topicId: string, partition: number): HeldSharePartition | undefined {
    return this.held.get(textOf({ groupId, topicId, partition }));
  }

  open(parts: Omit<SharePartitionParts, 'onFenced'>): HeldSharePartition {
    const key = textOf(parts);
    const existing = this.held.get(key);
    if (existing !== undefined && existing.leaderEpoch === parts.leaderEpoch) return existing;
    existing?.fence();
    const opened = new HeldSharePartition({
      ...parts,
      onFenced: (fenced) => {
        if (this.held.get(key) === fenced) this.held.delete(key);
      },
    });
    this.held.set(key, opened);
    return opened;
  }

  /** Called when the group's last session ends. */
  closeGroup(groupId: string): void {
    for (const each of [...this.held.values()]) if (each.groupId === groupId) each.fence();
  }

  /**
   * Fences share partitions from an older leader epoch. A null epoch means that this broker is no longer the leader.
   */
  leadershipChanged(topicId: string, partition: number, leaderEpoch: number | null): void {
    if (this.held.size === 0) return;
    for (const each of [...this.held.values()]) {
      if (each.topicId !== topicId || each.partition !== partition) continue;
      if (leaderEpoch === null || each.leaderEpoch !== leaderEpoch) each.fence();
    }
  }

  topicDeleted(topicId: string): void {
    for (const each of [...this.held.values()]) if (each.topicId === topicId) each.fence();
  }

  close(): void {
    for (const each of [...this.held.values()]) each.fence();
  }
}
