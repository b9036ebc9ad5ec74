/**
 * Decides whether the indexes of a flushed segment match its batches. Index files have no checksum.
 *
 * Only the batches after the last offset index entry are read, and the one that the last time index entry points to.
 * That finds a truncated segment, and a time index whose last timestamp is wrong, which would make retention delete too
 * early.
 */
import type { AbortedIndex } from './aborted-index.ts';
import { type BatchSource, headerAt, isBatchStart } from './batch-scan.ts';
import type { OffsetIndex } from './offset-index.ts';
import { NO_TIMESTAMP, type TimeIndex } from './time-index.ts';

interface IndexedSegment {
  readonly reader: BatchSource;
  readonly offsetIndex: OffsetIndex;
  readonly timeIndex: TimeIndex;
  readonly abortedIndex: AbortedIndex;
  positionFor(offset: number): number;
}

/** null if the indexes can be used. `abortedIndexBytes` is the size of the transaction index at shutdown, if known. */
export function indexProblem(segment: IndexedSegment, abortedIndexBytes?: number): string | null {
  const { reader, offsetIndex, timeIndex, abortedIndex } = segment;
  if (reader.size === 0) return null;
  if (offsetIndex.entries.foundBytes === null) return 'the offset index is missing';
  if (timeIndex.entries.foundBytes === null) return 'the time index is missing';
  const offsetProblem = offsetIndex.check(reader.size);
  if (offsetProblem !== null) return `offset index: ${offsetProblem}`;
  const { lastPosition, lastOffset } = offsetIndex;
  if (!isBatchStart(reader, lastPosition, lastOffset)) {
    return `offset index: no batch with offset ${lastOffset} at position ${lastPosition}`;
  }
  const timeProblem = timeIndex.check();
  if (timeProblem !== null) return `time index: ${timeProblem}`;
  const found = abortedIndex.entries.foundBytes ?? 0;
  const expected = abortedIndexBytes ?? abortedIndex.entries.bytes;
  if (found !== expected) return `transaction index: expected ${expected} bytes, found ${found}`;
  return tailProblem(segment) ?? lastTimestampProblem(segment);
}

function tailProblem({ reader, offsetIndex, timeIndex }: IndexedSegment): string | null {
  const { timestamp } = timeIndex.last();
  for (let position = offsetIndex.lastPosition; position < reader.size;) {
    const batch = headerAt(reader, position);
    if (batch === null) return `no complete batch at position ${position}`;
    if (batch.maxTimestamp > timestamp && !timeIndex.entries.isFull) {
      return `time index: its last timestamp ${timestamp} is below that of offset ${batch.lastOffset}`;
    }
    position += batch.bytes;
  }
  return null;
}

function lastTimestampProblem(segment: IndexedSegment): string | null {
  const { timestamp, offset } = segment.timeIndex.last();
  if (timestamp === NO_TIMESTAMP) return null;
  let position = segment.positionFor(offset);
  let batch = headerAt(segment.reader, position);
  while (batch !== null && batch.lastOffset < offset) batch = headerAt(segment.reader, (position += batch.bytes));
  return batch?.maxTimestamp === timestamp ? null : `time index: offset ${offset} does not have timestamp ${timestamp}`;
}
