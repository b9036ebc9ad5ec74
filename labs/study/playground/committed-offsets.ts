/**
 * Reads the group's committed offsets from the leader's log of `__consumer_offsets`.
 *
 * The history is not enough, because a consumer can die before it gets the response to a successful commit. After a
 * leader change the log is read again from the start, since it may have been truncated.
 */
import type { LogView } from '@mqlab/core/broker/node-view.ts';
import { decodeGroupRecord } from '@mqlab/core/groups/records.ts';
import { RecordCursor } from '@mqlab/core/protocol/record-cursor.ts';
import type { SimNode } from '@mqlab/core/sim-cluster/sim-node.ts';

const OFFSETS_TOPIC = '__consumer_offsets';

export class CommittedOffsets {
  readonly #group: string;
  readonly #topic: string;
  readonly #offsets = new Map<number, number>();
  #epoch = -1;
  #readTo = 0;

  constructor(group: string, topic: string) {
    this.#group = group;
    this.#topic = topic;
  }

  /** The next offset to read, by partition. */
  get offsets(): ReadonlyMap<number, number> {
    return this.#offsets;
  }

  /** Call after each simulator step of a broker. */
  observe(node: SimNode): void {
    const log = node.running
      ?.inspect?.()
      .partitions()
      .find(({ topic }) => topic === OFFSETS_TOPIC);
    if (log?.isLeader !== true || log.leaderEpoch < this.#epoch) return;
    if (log.leaderEpoch > this.#epoch) {
      this.#epoch = log.leaderEpoch;
      this.#readTo = 0;
      this.#offsets.clear();
    }
    if (log.logEndOffset > this.#readTo) this.#read(log);
  }

  #read(log: LogView): void {
    const from = this.#readTo;
    this.#readTo = log.logEndOffset;
    for (const batch of log.stored(from, log.logEndOffset)) {
      if (batch.isControl || batch.lastOffset < from) continue;
      const cursor = new RecordCursor(batch.recordBytes, batch.recordCount);
      while (cursor.next()) {
        if (cursor.key === null) continue;
        const record = decodeGroupRecord(cursor.key, cursor.value);
        if (record.type !== 'offset' || record.groupId !== this.#group || record.topic !== this.#topic) continue;
        if (record.value === null) this.#offsets.delete(record.partition);
        else this.#offsets.set(record.partition, record.value.offset);
      }
    }
  }
}
