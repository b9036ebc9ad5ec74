/**
 * Estimates what a load test writes, and leaves out the steps that do not fit its limit.
 *
 * The estimate errs on the high side, so that a test that starts can also finish. It is not what enforces the limit.
 */
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { RECORDS_OFFSET } from '@mqlab/core/protocol/record-batch.ts';
import { batchBytesMax, boundText, excessOf, type Need, sizeText } from '../../write-limit/limit.ts';
import { sum } from '../model/demand.ts';
import type { TestTopic } from './generator.ts';
import { runsOf, type Schedule } from './steps.ts';

export type GeneratorKind = 'local' | 'trogdor';

/** The longest key of either generator. */
const KEY_BYTES = 9;
/** The attributes, the header count, and the varints of the length, timestamp, offset, key length and value length. */
const RECORD_OVERHEAD_BYTES = 14;
/** The frame of a codec around each batch. */
const CODEC_FRAME_BYTES = 32;
/** A run of zeros does not vanish. Snappy needs 3 bytes for every 64. */
const ZEROS = { bytes: 8, ratio: 0.05 } as const;
/**
 * Trogdor's producers write for up to this long after the last size that mqlab has seen: 10 s for the records in their
 * buffers, and 5 s until they are stopped.
 */
export const TROGDOR_MARGIN_SECONDS = 15;

const framingOf = ({ isKeyed }: TestTopic): number => RECORD_OVERHEAD_BYTES + (isKeyed ? KEY_BYTES : 0);

/** A record takes the most if it is alone in its batch and does not compress. */
export function recordBytesMax(topic: TestTopic): number {
  return batchBytesMax(RECORDS_OFFSET + framingOf(topic) + Math.ceil(topic.recordBytes));
}

/** Returns the log bytes of a record at `factor` times the peak, with its share of the batch header. */
export function recordLogBytes(topic: TestTopic, factor: number, kind: GeneratorKind): number {
  const { recordBytes, compression, producers, partitions, isKeyed } = topic;
  const isCompressed = compression !== 'none';
  // Without a codec, only the local generator shrinks its values to the plan's ratio.
  const random = isCompressed || kind === 'local' ? Math.ceil(recordBytes * Math.min(1, topic.diskRatio)) : recordBytes;
  const zeros = isCompressed ? ZEROS.bytes + (recordBytes - random) * ZEROS.ratio : 0;
  // With keys, a producer has an open batch for every partition.
  const lingering = (topic.recordsPerSecond * factor * topic.lingerMs) / 1000 / producers / (isKeyed ? partitions : 1);
  const fitting = Math.floor((topic.batchBytes - RECORDS_OFFSET) / (recordBytes + framingOf(topic)));
  // Half, because a batch also ends when a request leaves early, or when the partitioner moves on.
  const perBatch = Math.max(1, Math.min(lingering, fitting) / 2);
  return random + zeros + framingOf(topic) + (RECORDS_OFFSET + (isCompressed ? CODEC_FRAME_BYTES : 0)) / perBatch;
}

/** Returns the size of one replica of the topic, if every step is sustained and the highest ones are repeated. */
export function logBytesOf(
  planned: TestTopic,
  schedule: Schedule,
  kind: GeneratorKind,
  mayBeRecompressed = false,
): number {
  const { recordsPerSecond, recordBytes, producers } = planned;
  const seconds = schedule.stepSeconds + (schedule.overheadSeconds ?? 0);
  const bytesAt = (factor: number): number => {
    if (!mayBeRecompressed) return recordLogBytes(planned, factor, kind);
    // Such a batch counts at `batchBytesMax`, whose constant is about one more batch header.
    const plain = recordLogBytes({ ...planned, compression: 'none', diskRatio: 1 }, factor, kind);
    return Math.min(recordBytesMax(planned), batchBytesMax(plain), 1.02 * recordBytes + 2.1 * (plain - recordBytes));
  };
  const steps = sum(runsOf(schedule), (factor) => Math.ceil(recordsPerSecond * factor * seconds) * bytesAt(factor));
  const margin = kind === 'trogdor' ? recordsPerSecond * schedule.factors.at(-1)! * TROGDOR_MARGIN_SECONDS : 0;
  const phases = Math.ceil(recordsPerSecond * (schedule.phaseSeconds ?? 0)) * bytesAt(1);
  // Each producer writes one record when it starts. The phases start their own.
  const starts = recordsPerSecond > 0 ? producers * (phases > 0 ? 2 : 1) : 0;
  return steps + phases + (margin + starts) * recordBytesMax(planned);
}

export interface FittedSchedule {
  readonly schedule: Schedule;
  readonly needs: readonly Need[];
  /** Says why steps were left out. Null if none was. */
  readonly omission: string | null;
}

/**
 * Leaves out the steps above the peak that would exceed a bound.
 *
 * @param advice Further sentences for the error.
 * @throws UsageError if the steps through the peak exceed one.
 */
export function fitSchedule(wanted: Schedule, needsOf: (schedule: Schedule) => Need[], advice = ''): FittedSchedule {
  let omission: string | null = null;
  for (let schedule = wanted; ; schedule = { ...schedule, factors: schedule.factors.slice(0, -1) }) {
    const needs = needsOf(schedule);
    const excess = excessOf(needs);
    if (excess === null) return { schedule, needs, omission };
    omission = `Higher steps would exceed ${boundText(excess.bound)}.`;
    if (schedule.factors.at(-1)! > 1) continue;
    const isTotal = excess === needs[0];
    throw new UsageError(
      `The steps up to 100 % of the peak${schedule.phaseSeconds ? ' and the phases' : ''} would write up to ${sizeText(excess.bytes)}${isTotal ? '' : ' to one disk'}, ` +
        `and the limit is ${boundText(excess.bound)}. Use a shorter --step-time, fewer --steps, or ` +
        `${isTotal ? 'a higher --max-bytes' : 'more --partitions. With --max-bytes, 90 % of a disk may be used'}${advice}`,
    );
  }
}
