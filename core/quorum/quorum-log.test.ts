import { describe, expect, test } from 'vitest';
import { formatCheckpoint } from '../log/checkpoint-files.ts';
import type { SimProcess } from '../ports/sim/process.ts';
import { SimWorld } from '../ports/sim/world.ts';
import { buildBatch } from '../protocol/record-batch-builder.ts';
import { QuorumLog } from './quorum-log.ts';
import { DEFAULT_QUORUM_SETTINGS } from './quorum-settings.ts';
import { type SnapshotId, validateFetchPosition } from './raft-log.ts';

/** The log as the Raft state machine sees it: epochs, their end offsets, and the log start offset. */
function restarted(process: SimProcess): SimProcess {
  process.crash();
  process.restart();
  return process;
}

function open(process: SimProcess, snapshots: readonly SnapshotId[] = [], isClean = false): QuorumLog {
  const { clock, random, files } = process.ports;
  return new QuorumLog({
    files,
    clock,
    random,
    logDir: '/',
    isClean,
    settings: { ...DEFAULT_QUORUM_SETTINGS, logSegmentBytes: 500 },
    onProblem: () => {},
    onFailed: (reason) => {
      throw new Error(reason);
    },
    snapshots: () => snapshots,
  });
}

const batch = (text: string) => buildBatch({ records: [{ value: text }] });

/** One record of each epoch in the list. */
function append(log: QuorumLog, ...epochs: number[]): void {
  for (const epoch of epochs) log.append(batch(`of ${epoch}`), epoch);
}

test('endOffsetFor() returns the start offset of the next epoch, and falls back to the previous epoch for an unknown one', () => {
  const log = open(new SimWorld({ seed: 1 }).process('n'));
  expect(log.lastEpoch).toBe(0);
  expect(log.endOffsetFor(3)).toEqual({ offset: 0, epoch: 0 });
  append(log, 1, 1, 3, 3, 3, 6);
  expect(log.lastEpoch).toBe(6);
  expect([0, 1, 2, 3, 5, 6, 9].map((epoch) => log.endOffsetFor(epoch))).toEqual([
    { offset: 0, epoch: 0 },
    { offset: 2, epoch: 1 },
    { offset: 2, epoch: 1 },
    { offset: 5, epoch: 3 },
    { offset: 5, epoch: 3 },
    { offset: 6, epoch: 6 },
    { offset: 6, epoch: 6 },
  ]);
  expect([1, 2, 3, 6].map((offset) => log.epochBefore(offset))).toEqual([1, 1, 3, 6]);
});

test('flushedOffset excludes records that were appended while the fsync was running', async () => {
  const world = new SimWorld({ seed: 2 });
  const log = open(world.process('n'));
  append(log, 1);
  expect([log.flushedOffset, log.isSettled]).toEqual([0, false]);
  const flushing = log.flush();
  append(log, 1);
  await world.settle(flushing);
  expect([log.flushedOffset, log.isSettled]).toEqual([1, false]);
  await world.settle(log.flush());
  expect([log.flushedOffset, log.isSettled]).toEqual([2, true]);
});

test('after a crash, epochs are rebuilt from the batches regardless of the checkpoint file', async () => {
  const world = new SimWorld({ seed: 3 });
  const process = world.process('n');
  const log = open(process);
  append(log, 2, 2, 3, 5);
  await world.settle(log.flush());
  restarted(process);
  // Restore the checkpoint from before the truncation: epoch 4 at offset 2, which now has a batch of epoch 3.
  const file = process.ports.files.open('/__cluster_metadata-0/leader-epoch-checkpoint', 'create');
  file.truncate(0);
  file.append([Buffer.from(formatCheckpoint(['2 0', '4 2']))]);
  const again = open(process);
  expect([2, 3, 4, 5].map((epoch) => again.endOffsetFor(epoch))).toEqual([
    { offset: 2, epoch: 2 },
    { offset: 3, epoch: 3 },
    { offset: 3, epoch: 3 },
    { offset: 4, epoch: 5 },
  ]);
});

test('fetched batches are rejected if they do not start at the log end offset or have an invalid epoch', () => {
  const process = new SimWorld({ seed: 4 }).process('n');
  const log = open(process);
  append(log, 2);
  const fetched = (baseOffset: number, partitionLeaderEpoch: number) =>
    buildBatch({ baseOffset, partitionLeaderEpoch, records: [{ value: 'x' }] });
  expect(log.appendFetched(fetched(2, 2), 3)).toMatch(/at offset 2, expected 1/);
  expect(log.appendFetched(fetched(0, 2), 3)).toMatch(/at offset 0, expected 1/);
  expect(log.appendFetched(fetched(1, 1), 3)).toMatch(/epoch 1 after epoch 2/);
  expect(log.appendFetched(fetched(1, 4), 3)).toMatch(/epoch 4 .* from the leader of epoch 3/);
  expect(log.appendFetched(fetched(1, 3).subarray(0, 40), 3)).toBe('no complete batch');
  const damaged = fetched(1, 3);
  damaged[damaged.length - 1]! ^= 1;
  expect(log.appendFetched(damaged, 3)).toMatch(/CRC/);
  expect(log.endOffset).toBe(1);
  expect(log.appendFetched(Buffer.concat([fetched(1, 3), fetched(2, 3), fetched(3, 3).subarray(0, 30)]), 3)).toBeNull();
  expect(log.endOffset).toBe(3);
});

test('the metadata log is never truncated below the high watermark', () => {
  const log = open(new SimWorld({ seed: 5 }).process('n'));
  append(log, 1, 1, 1);
  log.updateHighWatermark(2);
  expect(() => log.truncateTo(1)).toThrow(/below the high watermark 2/);
  log.truncateTo(2);
  expect(log.endOffset).toBe(2);
});

describe('with snapshots', () => {
  const id = { offset: 40, epoch: 4 };

  test("a log that is behind a snapshot in offset or epoch restarts at the snapshot's end", () => {
    for (const epochs of [[1, 1], Array.from({ length: 50 }, () => 3)]) {
      const process = new SimWorld({ seed: 6 }).process('n');
      append(open(process), ...epochs);
      const log = open(restarted(process), [id]);
      expect([log.startOffset, log.endOffset, log.lastEpoch]).toEqual([40, 40, 4]);
      expect(log.endOffsetFor(7)).toEqual(id);
      expect(validateFetchPosition(log, 40, 4)).toEqual({ kind: 'valid' });
    }
  });

  test('segments before the oldest snapshot are deleted, and a fetch from there gets the newest snapshot', async () => {
    const world = new SimWorld({ seed: 7 });
    const process = world.process('n');
    const snapshots = [id, { offset: 60, epoch: 4 }];
    const log = open(process);
    append(log, ...Array.from({ length: 20 }, () => 3), ...Array.from({ length: 60 }, () => 4));
    log.updateHighWatermark(80);
    await world.settle(log.flush());
    const cut = open(restarted(process), snapshots);
    cut.updateHighWatermark(80);
    cut.deleteBefore(40);
    expect(cut.startOffset).toBe(40);
    expect(validateFetchPosition(cut, 39, 4)).toEqual({ kind: 'snapshot', id: snapshots[1] });
    expect(validateFetchPosition(cut, 50, 3)).toEqual({ kind: 'snapshot', id: snapshots[1] });
    expect(validateFetchPosition(cut, 0, 0)).toEqual({ kind: 'snapshot', id: snapshots[1] });
    expect(validateFetchPosition(cut, 50, 4)).toEqual({ kind: 'valid' });
    expect(validateFetchPosition(cut, 90, 4)).toEqual({ kind: 'diverging', end: { offset: 80, epoch: 4 } });
    await world.settle(cut.close());
    // Offsets before the first epoch in the checkpoint are not served after a clean shutdown either.
    const again = open(restarted(process), snapshots, true);
    expect(again.startOffset).toBe(40);
    expect(again.lastEpoch).toBe(4);
  });

  test('a snapshot from before the fetched one says nothing about the epochs in between', () => {
    const log = open(new SimWorld({ seed: 8 }).process('n'), [{ offset: 10, epoch: 1 }, id]);
    append(log, 4);
    expect(validateFetchPosition(log, 45, 2)).toEqual({ kind: 'snapshot', id });
  });

  test('a log that starts after the end of its newest snapshot is unusable', () => {
    const process = new SimWorld({ seed: 8 }).process('n');
    open(process, [id]);
    expect(() => open(restarted(process), [])).toThrow(
      /__cluster_metadata-0 cannot be used: the log starts at offset 40, but there is no snapshot/,
    );
    expect(() => open(restarted(process), [{ offset: 30, epoch: 4 }])).toThrow(/the newest snapshot ends at 30/);
  });
});

test.each([
  // log's epochs, fetcher's end and last epoch, expected result
  [[], 0, 0, { kind: 'valid' }],
  [[1, 1], 0, 0, { kind: 'valid' }],
  [[1, 1], 2, 1, { kind: 'valid' }],
  [[1, 1], 3, 1, { kind: 'diverging', end: { offset: 2, epoch: 1 } }],
  [[1, 1, 3], 2, 2, { kind: 'diverging', end: { offset: 2, epoch: 1 } }],
  [[2, 2], 1, 1, { kind: 'diverging', end: { offset: 0, epoch: 0 } }],
  [[1, 1, 3], 9, 7, { kind: 'diverging', end: { offset: 3, epoch: 3 } }],
])(
  'with log epochs %j, a fetch at offset %i with last fetched epoch %i is accepted or gets the diverging epoch and offset',
  (epochs, offset, epoch, verdict) => {
    const log = open(new SimWorld({ seed: 9 }).process('n'));
    append(log, ...epochs);
    expect(validateFetchPosition(log, offset, epoch)).toEqual(verdict);
  },
);
