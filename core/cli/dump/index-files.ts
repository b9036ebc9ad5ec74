import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { decodeSnapshot } from '../../log/producer-snapshot.ts';
import { readUserFile } from '../../ports/real/user-files.ts';
import { batchesOfFile, type DumpedLine } from './log-file.ts';

/**
 * Dumps the offset index, time index, transaction index and producer snapshots. The offset and time indexes are also
 * verified against their log segment.
 *
 * Invariant: no file is modified. All-zero entries after the first are preallocated space and are skipped.
 */
const OFFSET_ENTRY_BYTES = 8;
const TIME_ENTRY_BYTES = 12;
const ABORTED_ENTRY_BYTES = 34;

export function* dumpOffsetIndex(path: string): Generator<DumpedLine> {
  const { buffer, baseOffset } = read(path);
  const batches = logBeside(path, '.index');
  let last = { offset: -1, position: -1 };
  yield* remainder(buffer, OFFSET_ENTRY_BYTES);
  for (let at = 0; at + OFFSET_ENTRY_BYTES <= buffer.length; at += OFFSET_ENTRY_BYTES) {
    const relative = buffer.readInt32BE(at);
    const position = buffer.readInt32BE(at + 4);
    if (at > 0 && relative === 0 && position === 0) return;
    const offset = baseOffset + relative;
    yield { kind: 'entry', fields: { offset, position } };
    if (offset <= last.offset || (position <= last.position && at > 0))
      yield problem(
        `entry (offset ${offset}, position ${position}) is not greater than the previous (${last.offset}, ${last.position})`,
      );
    last = { offset, position };
    const batch = batches?.find(position, (each) => each.position);
    if (batches !== null && batch?.lastOffset !== offset)
      yield problem(`entry (offset ${offset}, position ${position}) points to ${describe(batch)}`);
  }
}

export function* dumpTimeIndex(path: string): Generator<DumpedLine> {
  const { buffer, baseOffset } = read(path);
  let last = { timestamp: -1, offset: -1 };
  const batches = logBeside(path, '.timeindex');
  yield* remainder(buffer, TIME_ENTRY_BYTES);
  for (let at = 0; at + TIME_ENTRY_BYTES <= buffer.length; at += TIME_ENTRY_BYTES) {
    const timestamp = Number(buffer.readBigInt64BE(at));
    const relative = buffer.readInt32BE(at + 8);
    if (at > 0 && relative === 0 && timestamp === 0) return;
    const offset = baseOffset + relative;
    yield { kind: 'entry', fields: { timestamp, offset } };
    if (at > 0 && (timestamp <= last.timestamp || offset < last.offset))
      yield problem(
        `entry (timestamp ${timestamp}, offset ${offset}) is not greater than the previous (${last.timestamp}, ${last.offset})`,
      );
    last = { timestamp, offset };
    const largest = batches?.find(offset, (each) => each.lastOffset)?.largestTimestamp;
    if (batches !== null && largest === undefined)
      yield problem(`entry for offset ${offset}: no batch ends at this offset`);
    else if (largest !== undefined && largest !== timestamp)
      yield problem(
        `entry for offset ${offset} has timestamp ${timestamp}, but the largest timestamp up to there is ${largest}`,
      );
  }
}

export function* dumpAbortedIndex(path: string): Generator<DumpedLine> {
  const { buffer } = read(path);
  let last = -1;
  yield* remainder(buffer, ABORTED_ENTRY_BYTES);
  for (let at = 0; at + ABORTED_ENTRY_BYTES <= buffer.length; at += ABORTED_ENTRY_BYTES) {
    const version = buffer.readInt16BE(at);
    const [producerId, firstOffset, lastOffset, lastStableOffset] = [2, 10, 18, 26].map((field) =>
      Number(buffer.readBigInt64BE(at + field)),
    ) as [number, number, number, number];
    yield { kind: 'entry', fields: { version, producerId, firstOffset, lastOffset, lastStableOffset } };
    if (version !== 0) yield problem(`unsupported version ${version}, expected 0`);
    if (lastOffset <= last || firstOffset > lastOffset)
      yield problem(`entry ${firstOffset} to ${lastOffset} is out of order after ${last}`);
    last = lastOffset;
  }
}

export function* dumpSnapshot(path: string): Generator<DumpedLine> {
  const { buffer } = read(path);
  const entries = decodeSnapshot(buffer);
  if (entries === null) return yield problem('corrupt snapshot: invalid version, CRC or length');
  for (const entry of entries) {
    const { producerId, producerEpoch, lastSequence, lastOffset, lastTimestamp, coordinatorEpoch } = entry;
    const currentTxnFirstOffset = entry.currentTxnFirstOffset ?? -1;
    const fields = { producerId, producerEpoch, lastSequence, lastOffset, lastTimestamp, coordinatorEpoch };
    yield { kind: 'entry', fields: { ...fields, currentTxnFirstOffset } };
  }
}

function read(path: string): { buffer: Buffer; baseOffset: number } {
  return { buffer: readUserFile(path, 'binary'), baseOffset: Number.parseInt(basename(path), 10) };
}

function problem(text: string): DumpedLine {
  return { kind: 'problem', fields: { problem: text } };
}

function* remainder(buffer: Buffer, entryBytes: number): Generator<DumpedLine> {
  const left = buffer.length % entryBytes;
  if (left !== 0) yield problem(`${left} trailing bytes after the last complete entry`);
}

interface Place {
  readonly position: number;
  readonly baseOffset: number;
  readonly lastOffset: number;
  /** The maximum over all batches up to and including this one. */
  readonly largestTimestamp: number;
}

function describe(place: Place | undefined): string {
  return place === undefined ? 'no batch' : `the batch ${place.baseOffset} to ${place.lastOffset}`;
}

function logBeside(path: string, suffix: string): LogWalk | null {
  const log = `${path.slice(0, -suffix.length)}.log`;
  return existsSync(log) ? new LogWalk(log) : null;
}

/** Scans a segment in step with its index. Both are sorted, so one pass is enough and no batch is retained. */
class LogWalk {
  readonly #log: string;
  #batches: Iterator<Place>;
  #current: Place | undefined;

  constructor(log: string) {
    this.#log = log;
    this.#batches = placesOf(log);
    this.#current = this.#batches.next().value;
  }

  /**
   * Finds the batch for which `by` returns `wanted`. Every call must pass the same `by`. A smaller value restarts the
   * scan.
   */
  find(wanted: number, by: (place: Place) => number): Place | undefined {
    if (this.#current === undefined || by(this.#current) > wanted) {
      this.#batches.return?.();
      this.#batches = placesOf(this.#log);
      this.#current = this.#batches.next().value;
    }
    while (this.#current !== undefined && by(this.#current) < wanted) this.#current = this.#batches.next().value;
    return this.#current !== undefined && by(this.#current) === wanted ? this.#current : undefined;
  }
}

function* placesOf(log: string): Generator<Place, undefined> {
  let largestTimestamp = -1;
  for (const found of batchesOfFile(log)) {
    if ('problem' in found) return;
    const { baseOffset, lastOffset, maxTimestamp } = found.batch;
    largestTimestamp = Math.max(largestTimestamp, maxTimestamp);
    yield { position: found.position, baseOffset, lastOffset, largestTimestamp };
  }
}
