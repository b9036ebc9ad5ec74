/** Logs a group's offsets as a loop over `date` and `kafka-consumer-groups --describe` would, without its JVMs. */
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { table } from '@mqlab/core/cli/kit/table.ts';
import type { Admin } from '@mqlab/core/client/admin/admin.ts';
import { keyOf, type TopicPartition } from '@mqlab/core/client/consumer/topic-partition.ts';

const INTERVAL_MS = 2000;
const LATEST = -1;
const HEAD = 'GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID'.split(' ');

async function reading(admin: Admin, group: string, partitions: readonly TopicPartition[]): Promise<string> {
  const members = (await admin.describeGroups([group]))[0]!.members;
  const date = new Date().toISOString();
  const committed = await admin.listConsumerGroupOffsets(group);
  const ends = await admin.listOffsets(partitions.map((each) => ({ ...each, timestamp: LATEST })));
  const rows = partitions.map((each) => {
    const key = keyOf(each);
    const [offset, end] = [committed.get(key)!.offset, ends.get(key)!.offset];
    const owner = members.find((member) => member.partitions.map(keyOf).includes(key));
    const cells = [
      group,
      each.topic,
      each.partition,
      offset,
      end,
      end - offset,
      owner?.memberId,
      owner?.host,
      owner?.clientId,
    ];
    return cells.map((cell) => String(cell ?? '-'));
  });
  const idle = members.length === 0 ? `\nConsumer group '${group}' has no active members.\n` : '';
  return `${date}\n${idle}\n${table(HEAD, rows)}\n`;
}

/** The group must have committed offsets. Returns the function that stops the log. */
export function logOffsets(
  admin: Admin,
  group: string,
  partitions: readonly TopicPartition[],
  file: string,
): () => Promise<void> {
  let isStopped = false;
  const loop = async (): Promise<void> => {
    for (; !isStopped; await sleep(INTERVAL_MS)) appendFileSync(file, await reading(admin, group, partitions));
  };
  const stopped = loop();
  return () => {
    isStopped = true;
    return stopped;
  };
}
