/**
 * Records a group's commits in the history by reading `__consumer_offsets`.
 *
 * An application never calls auto-commit, so there is no call to record. A record in the topic is an accepted commit,
 * for any client and target.
 *
 * Invariant: one `commit` per stored record, in log order. It is recorded when it is read, one fetch after it was
 * stored. Other groups, group metadata and tombstones are skipped.
 */
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { decodeGroupRecord } from '@mqlab/core/groups/records.ts';
import { sleep } from '@mqlab/core/ports/clock.ts';
import type { Ports } from '@mqlab/core/ports/ports.ts';
import type { CommitOffset } from '../drivers/driver.ts';

const OFFSETS_TOPIC = '__consumer_offsets';
const POLL_MS = 500;
const AGAIN_MS = 20;

interface StoredCommit extends CommitOffset {
  readonly group: string;
  /** On the broker's wall clock. */
  readonly storedAtMs: number;
}

export interface CommitWatch {
  close(): Promise<void>;
}

/**
 * Resolves when the reader is positioned at the beginning. The offsets topic must exist, and any offset fetch creates
 * it.
 */
export async function watchCommits(
  ports: Ports,
  bootstrap: string,
  onCommit: (commit: StoredCommit) => void,
): Promise<CommitWatch> {
  const consumer = new Consumer(ports, { 'bootstrap.servers': bootstrap, 'auto.offset.reset': 'earliest' });
  const partitions = await consumer.partitionsFor(OFFSETS_TOPIC);
  consumer.assign(partitions.map(({ index }) => ({ topic: OFFSETS_TOPIC, partition: index })));
  let isOpen = true;
  const reading = (async () => {
    while (isOpen) {
      try {
        for (const { key, value } of await consumer.poll(POLL_MS)) {
          if (key === null) continue;
          const record = decodeGroupRecord(key, value);
          if (record.type !== 'offset' || record.value === null || !isOpen) continue;
          const { groupId: group, topic, partition } = record;
          onCommit({
            group,
            topic,
            partition,
            offset: record.value.offset,
            storedAtMs: record.value.commitTimestampMs,
          });
        }
      } catch (error) {
        if (!isOpen) return;
        // The broker is down. Its records are read when it returns.
        if ((error as { retriable?: boolean }).retriable !== true) throw error;
        await sleep(ports.clock, AGAIN_MS);
      }
    }
  })();
  return {
    close: async () => {
      isOpen = false;
      consumer.wakeup();
      await consumer.close({ timeoutMs: 0 });
      await reading;
    },
  };
}
