/** Reads the newest records of a real topic. It joins no group, commits nothing and creates no topic. */

import { clientSettings, withAdmin } from '@mqlab/core/cli/kit/client-options.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import type { ConsumerRecord } from '@mqlab/core/client/consumer/fetched-partition.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { CheckSetupError } from '../result.ts';
import { type Sample, type SecretFinder, suggestTemplates } from './suggest.ts';

const RECORDS_PER_PARTITION = 20;
const PARTITIONS_MAX = 16;
const WAIT_MS_MAX = 15_000;

/**
 * Suggests the templates for messages like those in `topic`.
 * @param commandConfig A properties file with client settings, such as those for TLS and SASL.
 * @throws CheckSetupError if the topic cannot be read, or has no records.
 */
export async function sampleFrom(
  bootstrap: string,
  topic: string,
  commandConfig?: string,
  secretsOf?: SecretFinder,
): Promise<Sample> {
  try {
    const flags = { bootstrapServer: bootstrap, commandConfig };
    const topics = await withAdmin('sample', flags, (admin) => admin.listTopics(), { timeoutMs: WAIT_MS_MAX });
    if (!topics.includes(topic)) throw new Error(`the topic ${topic} does not exist, or this user may not describe it`);
    const records = await newestRecords(bootstrap, topic, commandConfig);
    if (records.length === 0) throw new Error(`the topic ${topic} has no records with a value`);
    return suggestTemplates(topic, records, secretsOf);
  } catch (error) {
    throw new CheckSetupError(`--sample-from ${bootstrap}: ${(error as Error).message}`);
  }
}

/** Newest first, without tombstones. */
async function newestRecords(
  bootstrapServer: string,
  topic: string,
  commandConfig?: string,
): Promise<ConsumerRecord[]> {
  const {
    'group.id': _,
    'group.instance.id': __,
    ...settings
  } = clientSettings('consumer', { bootstrapServer, commandConfig });
  const consumer = new Consumer(realPorts(), {
    'client.id': 'mqlab-sample',
    'default.api.timeout.ms': WAIT_MS_MAX,
    ...settings,
    'allow.auto.create.topics': false,
    'enable.auto.commit': false,
    'auto.offset.reset': 'earliest',
    'fetch.max.wait.ms': 100,
  });
  try {
    const all = (await consumer.partitionsFor(topic)).map(({ index }) => ({ topic, partition: index }));
    const [starts, ends] = await Promise.all([consumer.beginningOffsets(all), consumer.endOffsets(all)]);
    let unread = all
      .map((at) => ({ at, start: starts.get(`${topic}-${at.partition}`)!, end: ends.get(`${topic}-${at.partition}`)! }))
      .filter(({ start, end }) => start < end)
      .slice(0, PARTITIONS_MAX);
    if (unread.length > 0) consumer.assign(unread.map(({ at }) => at));
    for (const { at, start, end } of unread) consumer.seek(at, Math.max(start, end - RECORDS_PER_PARTITION));

    const records: ConsumerRecord[] = [];
    for (const deadline = Date.now() + WAIT_MS_MAX; unread.length > 0 && Date.now() < deadline;) {
      records.push(...(await consumer.poll(200)).filter(({ value }) => value !== null));
      const positions = await Promise.all(unread.map(({ at }) => consumer.position(at)));
      const isRead = ({ end }: { end: number }, index: number): boolean => positions[index]! >= end;
      consumer.pause(unread.filter(isRead).map(({ at }) => at));
      unread = unread.filter((each, index) => !isRead(each, index));
    }
    if (records.length === 0 && unread.length > 0) throw new Error(`no record arrived within ${WAIT_MS_MAX / 1000} s`);
    return records.sort((a, b) => b.timestamp - a.timestamp || b.offset - a.offset);
  } finally {
    await consumer.close();
  }
}
