// mqlab opens, serves and appends to a data directory of Apache Kafka 4.3.1, including its metadata log
// (core/log/test/kafka-written). Kafka's dump-log then reads all of it.
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { OffsetFetch } from '../../protocol/messages/09-offset-fetch.ts';
import { ListTransactions } from '../../protocol/messages/66-list-transactions.ts';
import { batchOf, fetch, findCoordinator, produce, Wire } from '../behaviours/wire.ts';
import { type ForeignBroker, owned, skipped, startBroker } from './harness.ts';
import { dataFiles, dumpLog, kafkaClasspath } from './java.ts';

const sample = fileURLToPath(new URL('../../log/test/kafka-written', import.meta.url));
const classpath = kafkaClasspath();

describe.skipIf(!owned)('a data directory written by Apache Kafka', () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-folder-'));
  let broker: ForeignBroker;

  beforeAll(async () => {
    cpSync(sample, directory, { recursive: true });
    broker = await startBroker({ set: { 'log.dirs': directory, 'node.id': 1 } });
  });
  afterAll(async () => {
    await broker?.dispose();
    rmSync(directory, { recursive: true, force: true });
  });

  test('mqlab serves its records, committed offsets and transactional ids, and appends new records to it', async () => {
    const wire = await Wire.open(broker);
    await findCoordinator(wire, 'sample-group');
    const { groups } = await wire.request(OffsetFetch, 8, { groups: [{ groupId: 'sample-group', topics: null }] });
    const committed = groups[0]!.topics.flatMap(({ name, partitions }) =>
      partitions.map((each) => [name, each.committedOffset, each.metadata]),
    );
    expect(committed).toEqual([['sample-transactions', 20, expect.stringMatching(/^by the consumer/)]]);
    const { transactionStates } = await wire.request(ListTransactions, 1, {
      stateFilters: [],
      producerIdFilters: [],
      durationFilter: -1,
    });
    expect(
      transactionStates.map(({ transactionalId, transactionState }) => [transactionalId, transactionState]).sort(),
    ).toEqual([
      ['other', 'CompleteAbort'],
      ['sample', 'CompleteCommit'],
    ]);
    const read = await fetch(wire, 'sample-transactions', 20, { isolationLevel: 1 });
    expect([read.errorCode, read.highWatermark]).toEqual([0, 41]);
    // A fetch reads one segment, and each aborted transaction starts in a different one.
    for (const firstOffset of [24, 32, 37]) {
      const { abortedTransactions } = await fetch(wire, 'sample-transactions', firstOffset, { isolationLevel: 1 });
      expect(abortedTransactions).toMatchObject([{ firstOffset }]);
    }
    for (const [topic, offset] of [
      ['sample-transactions', 41],
      ['sample-compacted', 27],
      ['sample-indexed', 40],
    ] as const) {
      expect(await produce(wire, topic, batchOf(['ours']))).toMatchObject({ errorCode: 0, baseOffset: offset });
    }
    wire.close();
    expect(await broker.stop()).toBe(0);
    expect(broker.stderr()).not.toMatch(/was cut|rebuilt|could not/);
  });

  test('kafka-dump-log finds no error in logs that Kafka wrote and mqlab appended to', async (context) => {
    if ('missing' in classpath)
      return context.skip(skipped('a folder of Apache Kafka, dump-log', classpath.missing) && classpath.missing);
    const files = dataFiles(directory);
    const [logs, offsets] = await Promise.all([
      // Compaction leaves offset gaps, which dump-log reports.
      dumpLog([...files.logs.filter((file) => !file.includes('compacted')), ...files.snapshots], '--deep-iteration'),
      dumpLog(files.offsets, '--offsets-decoder'),
    ]);
    expect(logs.errorLines).toEqual([]);
    expect(offsets.errorLines).toEqual([]);
    expect(logs.records).toBeGreaterThan(80);
  });
});
