import { openUserFile } from '../../ports/real/user-files.ts';
import {
  ControlType,
  decodeControlType,
  decodeControlValue,
  endTxnMarkerOf,
  Voters,
} from '../../protocol/control-record.ts';
import { recordsOf } from '../../protocol/record.ts';
import { BATCH_HEADER_BYTES, batchBytesAt, RecordBatch } from '../../protocol/record-batch.ts';
import { type TextOf, utf8Of } from '../values/record-text.ts';
import type { RecordDecoder } from './decoders.ts';

/**
 * Dumps and verifies the batches and records of a `.log` file.
 *
 * Invariant: only one batch is in memory at a time. An invalid batch length ends the scan, because the next batch
 * cannot be located.
 */
export interface DumpedLine {
  readonly kind: 'batch' | 'record' | 'entry' | 'problem';
  readonly fields: Readonly<Record<string, unknown>>;
}

interface LogDumpOptions {
  readonly records: boolean;
  /** Decodes keys and values, or null to omit them. */
  readonly payload: RecordDecoder | null;
  /** Omits record offsets, timestamps and sizes, and control records. */
  readonly payloadOnly?: boolean;
  /** Omits batches that start after this many bytes. */
  readonly bytesMax?: number;
}

const BATCH_BYTES_MAX = 0x7fff_ffff;

/** Yields each batch with its position. Yields a `problem` if the scan ends early. */
export function* batchesOfFile(
  path: string,
): Generator<
  { readonly batch: RecordBatch; readonly position: number } | { readonly problem: string; readonly position: number }
> {
  const file = openUserFile(path);
  try {
    const { size } = file;
    for (let position = 0; position < size;) {
      const left = size - position;
      const header = file.read(position, BATCH_HEADER_BYTES);
      if (header.length < BATCH_HEADER_BYTES)
        return yield { position, problem: `${left} trailing bytes after the last complete batch` };
      const bytes = batchBytesAt(header, 0);
      // A killed broker leaves the preallocated part of a segment in place.
      if (bytes === BATCH_HEADER_BYTES - 49 && header.every((byte) => byte === 0))
        return yield { position, problem: `${left} preallocated bytes that were never written` };
      if (bytes < BATCH_HEADER_BYTES || bytes > BATCH_BYTES_MAX)
        return yield { position, problem: `invalid batch size of ${bytes} bytes` };
      if (bytes > left)
        return yield { position, problem: `truncated batch: expected ${bytes} bytes, but only ${left} remain` };
      yield { batch: new RecordBatch(file.read(position, bytes)), position };
      position += bytes;
    }
  } finally {
    file.close();
  }
}

export function* dumpLogFile(path: string, options: LogDumpOptions): Generator<DumpedLine> {
  const { records, bytesMax = Number.POSITIVE_INFINITY } = options;
  let nextOffset = 0;
  for (const found of batchesOfFile(path)) {
    const { position } = found;
    if (position >= bytesMax) return;
    const problem = (what: string): DumpedLine => ({ kind: 'problem', fields: { position, problem: what } });
    if ('problem' in found) return yield problem(found.problem);
    const { batch } = found;
    const { isCrcValid } = batch;
    yield { kind: 'batch', fields: { ...headerOf(batch), position, isvalid: isCrcValid } };
    if (!isCrcValid) yield problem(`stored CRC ${batch.crc} does not match computed CRC ${batch.computeCrc()}`);
    if (batch.baseOffset < nextOffset)
      yield problem(`base offset ${batch.baseOffset} is not greater than the previous offset ${nextOffset - 1}`);
    nextOffset = batch.nextOffset;
    if (!isCrcValid) continue;
    try {
      for (const line of recordLines(batch, options)) if (records) yield line;
    } catch (error) {
      yield problem(`records: ${(error as Error).message}`);
    }
  }
}

function headerOf(batch: RecordBatch): Record<string, unknown> {
  return {
    baseOffset: batch.baseOffset,
    lastOffset: batch.lastOffset,
    count: batch.recordCount,
    baseSequence: batch.baseSequence,
    lastSequence: batch.lastSequence,
    producerId: batch.producerId,
    producerEpoch: batch.producerEpoch,
    partitionLeaderEpoch: batch.partitionLeaderEpoch,
    isTransactional: batch.isTransactional,
    isControl: batch.isControl,
    ...(batch.hasDeleteHorizon ? { deleteHorizonMs: batch.baseTimestamp } : {}),
    [batch.isLogAppendTime ? 'LogAppendTime' : 'CreateTime']: batch.maxTimestamp,
    size: batch.bytes,
    magic: batch.magic,
    compresscodec: batch.compression ?? `unknown (${batch.attributes & 7})`,
    crc: batch.crc,
  };
}

/** Reads every record, so that decompression and parsing errors are found. */
function* recordLines(batch: RecordBatch, { payload, payloadOnly }: LogDumpOptions): Generator<DumpedLine> {
  const timeName = batch.isLogAppendTime ? 'LogAppendTime' : 'CreateTime';
  let sequence = batch.baseSequence;
  for (const { offset, timestamp, key, value, headers } of recordsOf(batch)) {
    const fields: Record<string, unknown> = {};
    if (!payloadOnly) {
      fields.offset = offset;
      fields[timeName] = timestamp;
      fields.keySize = key?.length ?? -1;
      fields.valueSize = value?.length ?? -1;
      if (sequence >= 0) fields.sequence = sequence++;
      fields.headerKeys = headers.map((header) => header.key);
    }
    if (batch.isControl) {
      if (payloadOnly) continue;
      Object.assign(fields, controlOf(batch, key, value));
    } else if (payload !== null) Object.assign(fields, payload(key, value));
    yield { kind: 'record', fields };
  }
}

function controlOf(batch: RecordBatch, key: Buffer | null, value: Buffer | null): Record<string, unknown> {
  const type = decodeControlType(key);
  const name = Object.keys(ControlType).find((each) => ControlType[each as keyof typeof ControlType] === type);
  const marker = endTxnMarkerOf(batch);
  return {
    control: name ?? `unknown (${type})`,
    ...(marker === undefined ? {} : { coordinatorEpoch: marker.coordinatorEpoch }),
    ...(type === ControlType.KRAFT_VOTERS ? { voters: decodeControlValue(Voters, value).voters } : {}),
  };
}

/** Decodes keys and values as text. Bytes that are not valid UTF-8 are also given in base64. */
export function textPayload(keyText: TextOf, valueText: TextOf): RecordDecoder {
  const field = (name: string, bytes: Buffer | null, textOf: TextOf): Record<string, string | null> => {
    if (bytes === null) return { [name]: null };
    const converted = textOf(bytes);
    const text = typeof converted === 'string' ? converted : utf8Of(converted);
    return text === null ? { [name]: bytes.toString(), [`${name}Base64`]: bytes.toString('base64') } : { [name]: text };
  };
  return (key, value) => ({ ...field('key', key, keyText), ...field('payload', value, valueText) });
}
