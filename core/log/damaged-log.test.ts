import { readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { offsetFileName } from './file-names.ts';
import { CleaningWorld } from './test/cleaning-world.ts';
import { batch, readAll, T0, TestFolder } from './test/fixture.ts';

const CONFIG = { segmentBytes: 750, indexIntervalBytes: 200 };
const COUNT = 40;
const range = (from: number, until: number) => Array.from({ length: until - from }, (_, at) => from + at);
const CLEAN = { isClean: true, recoveryPoint: COUNT };
const CRASHED = { isClean: false, recoveryPoint: COUNT };

/** Four segments of ten batches, at offsets 0, 10, 20 and 30. */
async function written(folder: TestFolder) {
  const log = folder.log(CONFIG);
  for (const offset of range(0, COUNT)) log.append(batch([String(offset).padStart(2, '0')], T0 + offset), 0);
  expect(log.segments.map(({ baseOffset }) => baseOffset)).toEqual([0, 10, 20, 30]);
  await log.close();
  const path = (base: number, suffix = '.log') => `${log.directory}/${offsetFileName(base, suffix)}`;
  return {
    path,
    shorten: (base: number, bytes: number) => truncateSync(path(base), statSync(path(base)).size - bytes),
    removeIndexes() {
      for (const name of readdirSync(log.directory)) if (/index$/.test(name)) rmSync(`${log.directory}/${name}`);
    },
    batchBytes: log.size / COUNT,
  };
}

function reopened(folder: TestFolder, options: Parameters<TestFolder['log']>[1]) {
  const log = folder.log(CONFIG, options);
  const found = { offsets: readAll(log).map(({ offset }) => offset), end: log.logEndOffset };
  log.closeFiles();
  return found;
}

test.each([CLEAN, CRASHED])('a missing old segment costs only its own records: %j', async (state) => {
  using folder = new TestFolder();
  const { path, removeIndexes } = await written(folder);
  rmSync(path(10));
  removeIndexes();
  expect(reopened(folder, state)).toEqual({ offsets: [...range(0, 10), ...range(20, 40)], end: 40 });
});

test.each([CLEAN, CRASHED])(
  'a truncated old segment costs only its tail, with intact indexes too: %j',
  async (state) => {
    using folder = new TestFolder();
    const { shorten } = await written(folder);
    shorten(10, 3);
    expect(reopened(folder, state)).toEqual({ offsets: [...range(0, 19), ...range(20, 40)], end: 40 });
  },
);

test('a corrupt batch below the recovery point does not delete the unflushed segments after it', async () => {
  using folder = new TestFolder();
  const { path, batchBytes } = await written(folder);
  const bytes = readFileSync(path(10));
  bytes[3 * batchBytes - 2]! ^= 1;
  writeFileSync(path(10), bytes);
  const { offsets } = reopened(folder, { isClean: false, recoveryPoint: 15 });
  expect(offsets).toEqual([...range(0, 12), ...range(20, 40)]);
});

test.each([
  [true, COUNT],
  [false, 30],
])('the last segment is lost; only replica: %s, log end offset: %i', async (isOnlyReplica, end) => {
  using folder = new TestFolder();
  const { path } = await written(folder);
  rmSync(path(30));
  expect(reopened(folder, { ...CLEAN, isOnlyReplica })).toEqual({ offsets: range(0, 30), end });
  expect(folder.problems.join()).toContain('offsets 30 to 39 were flushed and are missing');
});

test.each([
  { isOnlyReplica: false, cleanupPolicy: 'delete', recoveryPoint: 0, end: 19 },
  { isOnlyReplica: false, cleanupPolicy: 'compact', recoveryPoint: 5, end: 19 },
  { isOnlyReplica: false, cleanupPolicy: 'compact', recoveryPoint: 0, end: 40 },
  { isOnlyReplica: true, cleanupPolicy: 'delete', recoveryPoint: 0, end: 40 },
] as const)('a hole above the recovery point: %j', async ({ cleanupPolicy, end, ...state }) => {
  using folder = new TestFolder();
  const { shorten, batchBytes } = await written(folder);
  shorten(10, batchBytes);
  const log = folder.log({ ...CONFIG, cleanupPolicy: [cleanupPolicy] }, { isClean: false, ...state });
  expect(log.logEndOffset).toBe(end);
  log.closeFiles();
});

test.each([
  ['zeroed', (bytes: Buffer) => Buffer.alloc(bytes.length)],
  ['cut after its first entry', (bytes: Buffer) => bytes.subarray(0, 12)],
  ['empty', () => Buffer.alloc(0)],
])('a time index that is %s is rebuilt, so retention sees the right age', async (_, damaged) => {
  using folder = new TestFolder();
  const { path } = await written(folder);
  writeFileSync(path(0, '.timeindex'), damaged(readFileSync(path(0, '.timeindex'))));
  const log = folder.log(CONFIG, CLEAN);
  expect(log.segments[0]!.maxTimestamp).toBe(T0 + 9);
  log.closeFiles();
});

test('a deleted transaction index is rebuilt, so aborted records stay invisible', async () => {
  const sim = await new CleaningWorld(1, { cleanupPolicy: ['delete'] }).open();
  sim.append([{ key: 'a', value: 'aborted' }], {
    producerId: 1,
    producerEpoch: 0,
    baseSequence: 0,
    isTransactional: true,
  });
  sim.endTransaction(1, false);
  const { directory } = sim.log;
  await sim.world.settle(sim.manager.close());
  sim.process.ports.files.remove(`${directory}/${offsetFileName(0, '.txnindex')}`);
  sim.process.crash();
  await sim.open(sim.process.restart());
  expect(sim.log.abortedTransactions(0, 2)).toMatchObject([{ producerId: 1, firstOffset: 0, lastOffset: 1 }]);
});
