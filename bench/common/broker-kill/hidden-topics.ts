/**
 * Proves that a Metadata response has every partition of the cluster.
 *
 * Metadata silently leaves out the topics that the principal may not describe. DescribeLogDirs is authorized on the
 * cluster and lists every log, so the two must agree. That holds for any authorizer, and for DENY rules.
 */
import { randomBytes } from 'node:crypto';
import type { AdminCalls } from '@mqlab/core/client/admin/admin-calls.ts';
import { describeLogDirsEach } from '@mqlab/core/client/admin/log-dirs.ts';
import { keyOf, type TopicPartition } from '@mqlab/core/client/consumer/topic-partition.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { Metadata } from '@mqlab/core/protocol/messages/03-metadata.ts';

/** A broker would create the topics of an older request. */
const NO_AUTO_CREATION = { versionMin: 4 };
/** The test's first consumer creates it. */
const OFFSETS_TOPIC = '__consumer_offsets';

/** @throws Error unless every broker lists the logs of all its directories. */
export async function readLogs(calls: AdminCalls, brokers: readonly number[]): Promise<TopicPartition[]> {
  return [...(await describeLogDirsEach(calls, brokers, {}))].flatMap(([broker, directories]) => {
    if (directories instanceof Error) throw directories;
    // Before version 3, that is the response to a principal without the ACL.
    if (directories.length === 0) throw new Error(`broker ${broker} lists no log directory`);
    return directories.flatMap(({ error, replicas }) => {
      if (error !== null) throw error;
      return replicas;
    });
  });
}

/**
 * @param logs Read before `listed`, so that a new topic is in both.
 * @throws Error if a partition is hidden, or if a topic that is created later would be.
 */
export async function checkNoneHidden(
  calls: AdminCalls,
  logs: readonly TopicPartition[],
  listed: readonly TopicPartition[],
): Promise<void> {
  const keys = new Set(listed.map(keyOf));
  const unlisted = new Set(logs.filter((each) => !keys.has(keyOf(each))).map(({ topic }) => topic));
  const anyTopic = randomBytes(16).toString('hex');
  const names = [...new Set([...unlisted, anyTopic, OFFSETS_TOPIC])];
  const request = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false };
  const send = () => calls.at(calls.connections.any(), Metadata, request, NO_AUTO_CREATION);
  const { topics } = await calls.retrying('describe topics', send);
  const codes = new Map(topics.map(({ name, errorCode }) => [name, errorCode]));
  for (const name of names) {
    const code = codes.get(name);
    // A deleted topic can leave a log behind.
    if (code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || (code === ErrorCode.NONE && !unlisted.has(name))) continue;
    if (name === anyTopic) throw new Error('these credentials may describe only some of them');
    throw calls.refusal(code ?? ErrorCode.NONE, `topic ${name}`) ?? new Error(`topic ${name} has an unlisted log`);
  }
}
