// Runs Apache Kafka's dump-log on a whole data directory, with the right decoder for records, indexes, aborted
// transactions, producer snapshots, internal topics and the metadata log. The broker must have shut down cleanly,
// because dump-log cannot read the preallocated indexes of a running or killed one.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { type ForeignBroker, owned, skipped } from './harness.ts';
import { dumpLogs, kafkaClasspath } from './java.ts';

/** How dump-log shows an entry of a .txnindex file. */
const txnIndexLine = /^version: \d+ producerId: \d+ firstOffset: \d+ lastOffset: \d+ lastStableOffset: \d+$/;

interface DumpSummary {
  readonly errorLines: readonly string[];
  /** Non-empty files, by kind. */
  readonly files: Readonly<Record<string, number>>;
  /** The dump-log output for `.log` files of user topics and internal topics. */
  readonly records: string;
  readonly transactionState: string;
}

export async function dumpDataDirectory(dataDir: string): Promise<DumpSummary> {
  const kinds = {
    log: [] as string[],
    index: [] as string[],
    timeindex: [] as string[],
    txnindex: [] as string[],
    snapshot: [] as string[],
    consumerOffsets: [] as string[],
    transactionState: [] as string[],
    shareState: [] as string[],
    clusterMetadata: [] as string[],
  };
  const logsOf: Readonly<Record<string, keyof typeof kinds>> = {
    __consumer_offsets: 'consumerOffsets',
    __transaction_state: 'transactionState',
    __share_group_state: 'shareState',
    __cluster_metadata: 'clusterMetadata',
  };
  for (const entry of readdirSync(dataDir, { withFileTypes: true })) {
    if (!entry.isDirectory() || entry.name.endsWith('-delete')) continue;
    for (const name of readdirSync(join(dataDir, entry.name))) {
      const path = join(dataDir, entry.name, name);
      const kind = /^\d{20}\.(log|index|timeindex|txnindex|snapshot)$/.exec(name)?.[1] as
        | keyof typeof kinds
        | undefined;
      if (kind === undefined || statSync(path).size === 0) continue;
      const topic = entry.name.slice(0, entry.name.lastIndexOf('-'));
      kinds[kind === 'log' ? (logsOf[topic] ?? 'log') : kind].push(path);
    }
  }
  // Record contents are verified by checksum and not printed, because line feeds in them would look like errors.
  const deep = '--deep-iteration';
  const results = await dumpLogs([
    { files: [...kinds.log, ...kinds.snapshot, ...kinds.txnindex], switches: [deep] },
    { files: [...kinds.index, ...kinds.timeindex], switches: ['--verify-index-only'] },
    { files: kinds.index, switches: ['--index-sanity-check'] },
    { files: kinds.consumerOffsets, switches: [deep, '--offsets-decoder'] },
    { files: kinds.transactionState, switches: [deep, '--transaction-log-decoder'] },
    { files: kinds.shareState, switches: [deep, '--share-group-state-decoder'] },
    { files: kinds.clusterMetadata, switches: [deep, '--cluster-metadata-decoder'] },
  ]);
  const [records, , , , state] = results;
  return {
    errorLines: results.flatMap(({ errorLines }) => errorLines).filter((line) => !txnIndexLine.test(line)),
    files: Object.fromEntries(Object.entries(kinds).map(([kind, { length }]) => [kind, length])),
    records: records!.stdout,
    transactionState: state!.stdout,
  };
}

/** For `afterAll`: shuts the broker down, runs dump-log on its data directory, and deletes the directory. */
export async function disposeClean(broker: ForeignBroker | undefined, suite: string): Promise<void> {
  if (broker === undefined) return;
  try {
    const at = kafkaClasspath();
    if (!owned) skipped(`${suite}: dump-log`, 'the data folder of an external broker is not ours');
    else if ('missing' in at) skipped(`${suite}: dump-log`, at.missing);
    else {
      expect(await broker.stop()).toBe(0);
      const { errorLines, files } = await dumpDataDirectory(broker.dataDir);
      expect(errorLines).toEqual([]);
      const counts = Object.entries(files).map(([kind, count]) => `${count} ${kind}`);
      process.stderr.write(`${suite}: dump-log finds nothing wrong in ${counts.join(', ')}\n`);
    }
  } finally {
    await broker.dispose();
  }
}
