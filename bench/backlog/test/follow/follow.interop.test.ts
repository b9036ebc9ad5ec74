// On Apache Kafka, its consumer with default settings follows only the printed steps of each remedy.

import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { sampleKeys } from '@mqlab/core/client/admin/record-counts.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { startApacheKafka } from '@mqlab/core/test/foreign/apache-kafka.ts';
import { skipped } from '@mqlab/core/test/foreign/harness.ts';
import { kafkaClasspath } from '@mqlab/core/test/foreign/java.ts';
import { QUICK_GROUPS } from '@mqlab/labs/kit/application/group-settings.ts';
import { beforeAll, describe, expect, test } from 'vitest';
import { forecastOf } from '../../forecast.ts';
import { readGroup } from '../../live/read-group.ts';
import type { RemedyName } from '../../model/remedies.ts';
import { remedySteps } from '../../output/steps.ts';
import { en } from '../../output/words.en.ts';
import { procedureOf } from '../../remedy/procedure.ts';
import { NO_GOAL, NOTHING_GIVEN } from '../inputs.ts';
import { Operator, until } from './operator.ts';

interface Case {
  /** Null if the speed of a consumer is unknown. */
  readonly remedy: RemedyName | null;
  /** Otherwise the group is empty, and has no commit in its second partition. */
  readonly isRunning?: boolean;
  readonly hasTwoTopics?: boolean;
  /** With these, a twin of the topic loses records before the consumers start. */
  readonly configs?: Readonly<Record<string, string>>;
  readonly ignoresSettings?: boolean;
}

const CASES: Readonly<Record<string, Case>> = {
  wait: { remedy: 'wait', isRunning: true },
  start: { remedy: null },
  consumers: { remedy: 'consumers', isRunning: true },
  queues: { remedy: 'queues' },
  'fan-out': { remedy: 'fan-out', hasTwoTopics: true },
  'round-robin': { remedy: 'round-robin', isRunning: true },
  skip: { remedy: 'skip' },
  retention: { remedy: 'consumers', configs: { 'retention.bytes': '100', 'segment.ms': '100' } },
  compaction: {
    remedy: 'consumers',
    configs: {
      'cleanup.policy': 'compact',
      'delete.retention.ms': '1',
      'max.compaction.lag.ms': '600000',
      'segment.ms': '100',
      'min.cleanable.dirty.ratio': '0',
    },
  },
  control: { remedy: 'consumers', ignoresSettings: true },
};
const [PARTITIONS, BACKLOG, DELETED] = [3, 300, 50];

const jars = kafkaClasspath();
const ports = realPorts();
let [admin, producer, operator, bootstrapServer] = [] as unknown as [Admin, Producer, Operator, string];

/** Every third record has no key. In a compacted topic, it is a tombstone instead. */
function produce(topics: readonly string[], perPartition: number, isCompacted: boolean) {
  const timestamp = Date.now();
  const send = async (topic: string, partition: number, at: number) => {
    const isThird = at % 3 === 0;
    const key = isThird && !isCompacted ? null : `${timestamp}-${partition}-${at % 7}`;
    const { offset } = await producer.send({
      topic,
      partition,
      key,
      value: isThird && isCompacted ? null : 'v',
      timestamp,
    });
    return { id: `${topic} ${partition} ${offset}`, topic, partition, offset, key };
  };
  const length = PARTITIONS * perPartition;
  return Promise.all(
    topics.flatMap((topic) =>
      Array.from({ length }, (_, at) => send(topic, at % PARTITIONS, Math.floor(at / PARTITIONS))),
    ),
  );
}

/** Compaction leaves one record for each of the seven keys, until it removes the tombstones too. */
async function hasExpired(topic: string): Promise<boolean> {
  const range = { topic, partition: 2, from: 0, until: BACKLOG };
  return sampleKeys(admin.calls, range, { recordsMax: BACKLOG, timeoutMs: 60_000 }).then(
    ({ keys }) => keys.length < 7,
    (error) => error.kind === 'OFFSET_OUT_OF_RANGE',
  );
}

async function adviceOf(group: string, name: Case['remedy']) {
  const reading = {
    ...NOTHING_GIVEN,
    consumeRate: name && 1,
    group,
    sampleSeconds: 1,
    mayExtend: false,
    onProgress() {},
  };
  const chosen =
    name === null || name === 'wait' || name === 'skip' ? null : { name, size: name === 'consumers' ? 2 : 4 };
  const forecast = forecastOf(await readGroup({ admin, clock: ports.clock }, reading), { ...NO_GOAL, chosen });
  const remedy = name && forecast.advice!.remedies.find((each) => each.name === name)!;
  const steps = remedySteps({ forecast, words: en, connection: { bootstrapServer } }, remedy);
  return { steps, order: procedureOf(forecast, remedy).order };
}

async function resultOf(group: string, { remedy, isRunning, hasTwoTopics, configs, ignoresSettings }: Case) {
  const topics = hasTwoTopics ? [`${group}.a`, `${group}.b`] : [`${group}.a`];
  const [all, isCompacted] = [
    configs ? [...topics, `${group}.twin`] : topics,
    configs?.['cleanup.policy'] === 'compact',
  ];
  await admin.createTopics(all.map((name) => ({ name, partitions: PARTITIONS, configs })));
  const sent = await produce(all, BACKLOG, isCompacted);
  const committed = topics.flatMap((topic) =>
    (isRunning ? [0, 1, 2] : [0, 2]).map((partition) => ({ topic, partition, offset: 0 })),
  );
  await admin.alterConsumerGroupOffsets(group, committed);
  const isProcessed = ({ id }: { id: string }): boolean => operator.processed.has(id);
  if (isRunning) {
    operator.start(group, topics, 'hung');
    await until('the first record', () => sent.some(isProcessed));
  }
  if (!isCompacted) await admin.deleteRecords(topics.map((topic) => ({ topic, partition: 0, beforeOffset: DELETED })));

  const { steps, order } = await adviceOf(group, remedy);
  const followed = steps.map((step) =>
    ignoresSettings && step.text.startsWith('Run') ? { ...step, commands: [] } : step,
  );
  await operator.follow(followed, group, topics, () =>
    until('the expiry in the twin', async () => {
      sent.push(...(await produce(all, 10, isCompacted)));
      return configs === undefined || hasExpired(all.at(-1)!);
    }),
  );
  const due = sent.filter(
    ({ topic, partition, offset }) => topics.includes(topic) && (isCompacted || partition > 0 || offset >= DELETED),
  );
  if (!ignoresSettings) await until(`every record of ${group}`, () => due.every(isProcessed));

  const ranks = new Map([...operator.processed].map((id, rank) => [id, rank]));
  const series = Map.groupBy(
    due,
    ({ topic, partition, key }) => `${topic} ${partition} ${order === 'kept' ? '' : key}`,
  );
  const reordered = [...series.values()].flatMap((own) =>
    own.filter(({ id }, at) => at > 0 && ranks.get(id)! < ranks.get(own[at - 1]!.id)!),
  );
  return { order, lost: due.filter((each) => !isProcessed(each)).length, reordered: reordered.length };
}

describe.skipIf('missing' in jars && skipped('the steps of mqlab backlog', jars.missing))('the printed steps', () => {
  const results = new Map<string, ReturnType<typeof resultOf>>();

  beforeAll(async () => {
    const directory = scratchDirectory('steps');
    const kafka = await startApacheKafka({
      ...QUICK_GROUPS,
      'group.initial.rebalance.delay.ms': 300,
      'log.initial.task.delay.ms': 0,
      'log.retention.check.interval.ms': 300,
      'log.cleaner.backoff.ms': 300,
    });
    bootstrapServer = kafka.bootstrap;
    admin = new Admin(ports, { 'bootstrap.servers': bootstrapServer });
    producer = new Producer(ports, { 'bootstrap.servers': bootstrapServer });
    operator = new Operator((jars as { classpath: string }).classpath, bootstrapServer, directory);
    // The cases mostly wait, so they all run at once.
    for (const [name, each] of Object.entries(CASES)) results.set(name, resultOf(name, each));
    void Promise.allSettled(results.values());
    return async () => {
      operator.close();
      await Promise.all([admin.close(), producer.close()]);
      await kafka.dispose();
      removeScratch(directory);
    };
  });

  test.each(Object.keys(CASES).filter((name) => name !== 'control'))(
    'for %s lose nothing, and keep the promised order',
    async (name) => {
      const promised = name === 'round-robin' || name === 'skip' ? { order: 'lost' } : { reordered: 0 };
      expect(await results.get(name)).toMatchObject({ lost: 0, ...promised });
    },
  );

  test('without their settings skip both partitions that have no valid committed offset', async () => {
    expect((await results.get('control'))!.lost).toBeGreaterThanOrEqual(2 * BACKLOG - DELETED);
  });
});
