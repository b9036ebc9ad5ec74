import { readBatch, scanBatches } from '../log/batch-scan.ts';
import { joinPath, offsetFileName } from '../log/file-names.ts';
import type { File, Files } from '../ports/files.ts';
import {
  ControlType,
  decodeControlType,
  decodeControlValue,
  SnapshotFooter,
  SnapshotHeader,
} from '../protocol/control-record.ts';
import { recordsOf } from '../protocol/record.ts';
import { batchBytesAt, LOG_OVERHEAD_BYTES, type RecordBatch } from '../protocol/record-batch.ts';
import { RecordBatchBuilder } from '../protocol/record-batch-builder.ts';
import { type ControlRecord, controlBatch, firstVotersRecords, voterSetsIn } from './control-batches.ts';
import type { SnapshotId } from './raft-log.ts';
import type { VoterSet } from './voters.ts';

/**
 * A snapshot file in Kafka's format (KIP-630): a header control batch, record batches, and a footer control batch. In
 * a dynamic quorum, the first batch also has the voters (KIP-853).
 *
 *     00000000000000001234-0000000005.checkpoint    covers the offsets below 1234; its last record has epoch 5
 *
 * Invariant: a file with such a name is complete and durable. A snapshot that is being written has the suffix `.part`.
 */
export const PART_SUFFIX = '.part';
const SUFFIX = '.checkpoint';
const NAME = /^(\d{20})-(\d{10})\.checkpoint$/;
const EPOCH_DIGITS = 10;
const BATCH_BYTES = 1024 * 1024;
const CONTROL_VERSION = 0;

export function snapshotFileName({ offset, epoch }: SnapshotId): string {
  return `${offsetFileName(offset, '')}-${String(epoch).padStart(EPOCH_DIGITS, '0')}${SUFFIX}`;
}

/** Returns null unless the name is that of a snapshot. */
export function snapshotIdOf(name: string): SnapshotId | null {
  const match = NAME.exec(name);
  return match === null ? null : { offset: Number(match[1]), epoch: Number(match[2]) };
}

/** Writes and flushes the `.part` file. The values are consumed before the call returns. */
export async function writeSnapshotPart(
  files: Files,
  directory: string,
  id: SnapshotId,
  timestamp: number,
  values: Iterable<Buffer>,
  voters: VoterSet | null = null,
): Promise<string> {
  const path = joinPath(directory, snapshotFileName(id) + PART_SUFFIX);
  const file = files.open(path, 'create');
  try {
    file.truncate(0);
    writeBatches(file, id.epoch, timestamp, values, voters);
    await file.flush();
  } finally {
    file.close();
  }
  return path;
}

function writeBatches(
  file: File,
  epoch: number,
  timestamp: number,
  values: Iterable<Buffer>,
  voters: VoterSet | null,
): void {
  const header = SnapshotHeader.encode(CONTROL_VERSION, {
    version: CONTROL_VERSION,
    lastContainedLogTimestamp: timestamp,
  });
  let offset = 0;
  const control = (type: ControlType, value: Buffer, more: readonly ControlRecord[] = []): void => {
    const options = { baseOffset: offset, partitionLeaderEpoch: epoch };
    file.append([controlBatch([{ type, value }, ...more], timestamp, options)]);
    offset += 1 + more.length;
  };
  const newBuilder = (): RecordBatchBuilder =>
    new RecordBatchBuilder({ baseOffset: offset, partitionLeaderEpoch: epoch, bytesMax: BATCH_BYTES });
  control(ControlType.SNAPSHOT_HEADER, header, voters === null ? [] : firstVotersRecords(voters));
  let builder = newBuilder();
  const seal = (): void => {
    if (builder.recordCount === 0) return;
    offset += builder.recordCount;
    file.append([builder.build()]);
    builder = newBuilder();
  };
  for (const value of values) {
    if (builder.tryAppend(timestamp, null, value)) continue;
    seal();
    builder.append(timestamp, null, value);
  }
  seal();
  control(ControlType.SNAPSHOT_FOOTER, SnapshotFooter.encode(CONTROL_VERSION, { version: CONTROL_VERSION }));
}

export interface SnapshotVisitor {
  header(lastContainedLogTimestamp: number): void;
  values(values: readonly Buffer[]): void;
}

/** The append time of the snapshot's last record, from its header. */
export function snapshotTimestamp(files: Files, path: string): number {
  const file = files.open(path, 'read');
  try {
    const start = Buffer.alloc(LOG_OVERHEAD_BYTES);
    file.readInto(start, 0);
    const header = recordsOf(readBatch(file, 0, batchBytesAt(start, 0))).next().value;
    return decodeControlValue(SnapshotHeader, header?.value ?? null).lastContainedLogTimestamp;
  } finally {
    file.close();
  }
}

/** The voters of a snapshot, from its leading control batches. Null if the quorum was static. */
export function snapshotVoters(files: Files, path: string): VoterSet | null {
  const file = files.open(path, 'read');
  try {
    const start = Buffer.alloc(LOG_OVERHEAD_BYTES);
    for (let position = 0; file.readInto(start, position) === start.length;) {
      const bytes = batchBytesAt(start, 0);
      if (bytes <= start.length || position + bytes > file.size) break;
      const batch = readBatch(file, position, bytes);
      if (!batch.isControl || !batch.isCrcValid) break;
      for (const { voters } of voterSetsIn(batch)) return voters;
      position += bytes;
    }
    return null;
  } finally {
    file.close();
  }
}

/** Reads a whole snapshot. Throws if it is corrupt, after visiting the batches before the damage. */
export function readSnapshot(files: Files, path: string, visitor: SnapshotVisitor): void {
  const file = files.open(path, 'read');
  let state = 'begin' as 'begin' | 'records' | 'end';
  const visit = (batch: RecordBatch): void => {
    if (state === 'end') throw new Error(`${path} is not a valid snapshot: it has data after the footer`);
    if (!batch.isControl) {
      if (state === 'begin') throw new Error(`${path} is not a valid snapshot: it has no header`);
      // Copy the values, because the scan buffer is reused.
      visitor.values([...recordsOf(batch)].flatMap(({ value }) => (value === null ? [] : [Buffer.from(value)])));
      return;
    }
    for (const { key, value } of recordsOf(batch)) {
      const type = decodeControlType(key);
      if (type === ControlType.SNAPSHOT_HEADER) {
        state = 'records';
        visitor.header(decodeControlValue(SnapshotHeader, value).lastContainedLogTimestamp);
      } else if (type === ControlType.SNAPSHOT_FOOTER) state = 'end';
    }
  };
  try {
    const { problem } = scanBatches(file, 0, 0, visit);
    if (problem !== null) throw new Error(`${path} is not a valid snapshot: ${problem}`);
  } finally {
    file.close();
  }
  if (state !== 'end') throw new Error(`${path} is not a valid snapshot: it has no footer`);
}
