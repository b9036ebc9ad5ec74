import { readFileSync, truncateSync } from 'node:fs';
import { expect, test } from 'vitest';
import { realRandom } from '../ports/real/random.ts';
import { buildEndTxnBatch, ControlType } from '../protocol/control-record.ts';
import { ACTIVE_FILES_INTERVAL_MS, ActiveFiles, LOGS_PER_ROUND_MAX } from './active-files.ts';
import { offsetFileName } from './file-names.ts';
import type { Log } from './log.ts';
import { DEFAULT_LOG_CONFIG } from './log-config.ts';
import { LogManager } from './log-manager.ts';
import { batch, readAll, T0, TestDirectory } from './test/fixture.ts';

const EVERY_BATCH = { indexIntervalBytes: 1 };
const PRODUCER = { producerId: 7, producerEpoch: 0 };

const pathOf = (log: Log, suffix: string): string => `${log.directory}/${offsetFileName(0, suffix)}`;

function indexedOffsets(log: Log): number[] {
  const bytes = readFileSync(pathOf(log, '.index'));
  return Array.from({ length: bytes.length / 8 }, (_, at) => bytes.readInt32BE(at * 8));
}

function abortTransaction(log: Log): void {
  log.append(batch(['aborted'], T0, { ...PRODUCER, baseSequence: 0, isTransactional: true }), 0);
  log.append(buildEndTxnBatch({ type: ControlType.ABORT, coordinatorEpoch: 0 }, T0, PRODUCER), 0, 'coordinator');
}

async function writeRound(logs: readonly Log[], activeFiles = new ActiveFiles()): Promise<void> {
  activeFiles.writeRound(logs);
  for (const log of logs) if (!log.epochs.isSettled) await log.epochs.settled();
}

test('a running broker has the files that Kafka has, also for an empty partition', async () => {
  using dir = new TestDirectory();
  const manager = await LogManager.open({
    files: dir.files,
    clock: dir.clock,
    random: realRandom(),
    logDirs: [dir.path],
    nodeId: 1,
    clusterId: 'the-cluster',
    configOf: () => DEFAULT_LOG_CONFIG,
    onProblem: (message) => dir.problems.push(message),
    isInspectable: true,
  });
  const log = manager.getOrCreate('t', 0, 'abcdefghijklmnopqrstuv', DEFAULT_LOG_CONFIG);
  dir.clock.advance(ACTIVE_FILES_INTERVAL_MS);
  const names = (path: string) => (): string[] => dir.files.list(path).map(({ name }) => name);
  const segment = ['.index', '.log', '.timeindex'].map((suffix) => offsetFileName(0, suffix));
  const patiently = { timeout: 60_000 };
  await expect
    .poll(names(log.directory), patiently)
    .toEqual([...segment, 'leader-epoch-checkpoint', 'partition.metadata']);
  const checkpoints = ['cleaner', 'log-start', 'recovery-point', 'replication'].map(
    (each) => `${each}-offset-checkpoint`,
  );
  await expect.poll(names(dir.path), patiently).toEqual(expect.arrayContaining(checkpoints));
  await manager.close();
  expect(dir.problems).toEqual([]);
});

test('the index files of the active segment follow appends, aborts and truncations', async () => {
  using dir = new TestDirectory();
  const log = dir.log(EVERY_BATCH);
  for (const at of [0, 1, 2]) log.append(batch(['a'], T0 + at), 0);
  await writeRound([log]);
  expect(indexedOffsets(log)).toEqual([1, 2]);
  expect(dir.files.sizeOf(pathOf(log, '.timeindex'))).toBe(2 * 12);
  expect(dir.files.exists(pathOf(log, '.txnindex'))).toBe(false);
  abortTransaction(log);
  await writeRound([log]);
  expect(indexedOffsets(log)).toEqual([1, 2, 3, 4]);
  expect(dir.files.sizeOf(pathOf(log, '.txnindex'))).toBe(34);
  log.truncateTo(2);
  for (const values of [['b', 'c'], ['d', 'e'], ['f']]) log.append(batch(values), 1);
  await writeRound([log]);
  expect(indexedOffsets(log)).toEqual([1, 3, 5, 6]);
  expect(dir.files.sizeOf(pathOf(log, '.txnindex'))).toBe(0);
  expect(readFileSync(`${log.directory}/leader-epoch-checkpoint`, 'utf8')).toBe('0\n2\n0 0\n1 2\n');
  await log.close();
  expect(indexedOffsets(log)).toEqual([1, 3, 5, 6]);
});

test.each([0, 1])(
  'index entries that are ahead of the %i batches that survived a power failure are not used',
  async (kept) => {
    using dir = new TestDirectory();
    const log = dir.log(EVERY_BATCH);
    log.append(batch(['first']), 0);
    const keptBytes = kept * log.size;
    abortTransaction(log);
    await writeRound([log]);
    log.closeFiles();
    truncateSync(pathOf(log, '.log'), keptBytes);
    const recovered = dir.log(EVERY_BATCH, { isClean: false });
    recovered.append(batch(['a', 'b', 'c']), 1);
    await recovered.close();
    const reopened = dir.log(EVERY_BATCH);
    expect(reopened.abortedTransactions(0, reopened.logEndOffset)).toEqual([]);
    expect(readAll(reopened, kept + 1).map(({ value }) => value)).toEqual(['b', 'c']);
    reopened.closeFiles();
    expect(dir.problems).toEqual([]);
  },
);

test('a round updates a bounded number of logs, and busy logs do not starve the others', async () => {
  using dir = new TestDirectory();
  const logs = Array.from({ length: LOGS_PER_ROUND_MAX + 1 }, (_, at) =>
    dir.log(EVERY_BATCH, { directory: `${dir.path}/t-${at}` }),
  );
  const activeFiles = new ActiveFiles();
  for (const indexed of [LOGS_PER_ROUND_MAX, logs.length]) {
    for (const log of logs) log.append(batch(['a']), 0);
    await writeRound(logs, activeFiles);
    expect(logs.filter((log) => dir.files.exists(pathOf(log, '.index')))).toHaveLength(indexed);
  }
  for (const log of logs) log.closeFiles();
});
