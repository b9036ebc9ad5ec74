/**
 * What becomes of the claims C80 to C84: decided by arithmetic on the notes' own numbers and by what was just measured. No verdict is typed: each follows from
 * the figures, and its scope says them.
 */

import { brokersOf } from '@mqlab/bench/capacity/brokers.ts';
import type { Figures } from '@mqlab/bench/capacity/figures.ts';
import { type CapacityInputs, EXAMPLE_INPUTS, PLAN_INPUTS } from '@mqlab/bench/capacity/inputs.ts';
import { RULE_BROKER_BYTES_PER_SECOND, RULE_HEAP_BYTES, ruleOfThumb } from '@mqlab/bench/capacity/rule-of-thumb.ts';
import { formatFigure, formatNumber, formatQuantity } from '@mqlab/reports/format.ts';
import type { ClaimVerdict, Figure, Measurement } from '@mqlab/reports/run-data.ts';
import { verdictIf } from '../../kit/measured-claim.ts';
import { atLeast, type Comparison } from '../../kit/noise.ts';
import type { Conclusion } from '../../kit/verdict.ts';
import { KAFKA_HEAP_BYTES } from './plan.ts';
import { isDisturbed } from './recorded.ts';

/** What the notes say comes out. */
export const CLAIMED = {
  recordsPerSecond: 1_150,
  bytesPerSecond: 1e6,
  peakBytesPerSecond: 20e6,
  brokers: 3,
  bytesPerDay: 100e9,
  diskBytes: 1e12,
} as const;
/** @deprecated Use CLAIMED. */
export const NOTES_SAY = CLAIMED;

/** "About": within this share. */
const ABOUT = 0.05;
/** Several partitions must keep at least this share of the throughput of one. */
const PARTITIONS_RATIO_MIN = 0.25;

export interface Judged extends Conclusion {
  /** Whether what the claim needs was measured. */
  readonly isMeasured: boolean;
  readonly basis?: Measurement['basis'];
}

/** A throughput that is too low decides nothing if other programs were using the CPUs. */
function reaches(figures: Readonly<Figures>, figure: Figure, threshold: number): Comparison {
  const comparison = atLeast(figure, threshold);
  return comparison === 'no' && figure.label !== 'recorded' && isDisturbed(figures) ? 'noisy' : comparison;
}

/** The write throughput of one partition, at the first record size that was measured. */
function writeRateOf(figures: Readonly<Figures>): Figure | undefined {
  return Object.entries(figures).find(([name]) => /^max-\d+[kb]$/.test(name))?.[1];
}

function isAbout(value: number, said: number): boolean {
  return Math.abs(value / said - 1) <= ABOUT;
}

function percentOff(value: number, said: number): string {
  const off = (value / said - 1) * 100;
  return `${off >= 0 ? '+' : '−'}${formatNumber(Number(Math.abs(off).toPrecision(2)))} %`;
}

export function judgeClaims(figures: Readonly<Figures>, inputs: CapacityInputs = EXAMPLE_INPUTS): Judged[] {
  return [
    judgeLoad(figures, inputs),
    judgeBrokers(figures, inputs),
    judgeDisk(figures, inputs),
    judgeMemory(figures),
    judgeParallel(figures),
  ];
}

function judgeLoad(figures: Readonly<Figures>, inputs: CapacityInputs): Judged {
  const exact = ruleOfThumb(inputs);
  const decimal = ruleOfThumb({ ...inputs, recordBytes: 1000 });
  const rateHolds = isAbout(exact.recordsPerSecond, CLAIMED.recordsPerSecond);
  const bytesHold =
    isAbout(exact.bytesPerSecond, CLAIMED.bytesPerSecond) &&
    isAbout(exact.peakBytesPerSecond, CLAIMED.peakBytesPerSecond);
  const verdict: ClaimVerdict = rateHolds && bytesHold ? 'confirmed' : rateHolds ? 'conditional' : 'refuted';
  const share = (inputs.peakFactor / 24) * 100;
  const hour = figures['hour-peak-factor'];
  return {
    claim: 'C80',
    verdict,
    isMeasured: false,
    basis: 'derived',
    scope: `The average is ${formatNumber(Math.round(exact.recordsPerSecond))}/s (${percentOff(exact.recordsPerSecond, CLAIMED.recordsPerSecond)} of what is said), but ${inputs.recordBytes} B each make ${formatQuantity(exact.bytesPerSecond, 'bytes/s')} and ${formatQuantity(exact.peakBytesPerSecond, 'bytes/s')} at the peak (${percentOff(exact.peakBytesPerSecond, CLAIMED.peakBytesPerSecond)}; ${percentOff(decimal.peakBytesPerSecond, CLAIMED.peakBytesPerSecond)} with 1,000 B); a peak of ${inputs.peakFactor}× that lasted an hour would hold ${formatNumber(Number(share.toPrecision(2)))} % of the day${hour === undefined ? '' : `, where the given records' fullest hour is ${formatFigure(hour)} the mean one`}: the factor is an assumption to be measured.`,
  };
}

function judgeBrokers(figures: Readonly<Figures>, inputs: CapacityInputs): Judged {
  const exact = ruleOfThumb(inputs);
  const plan = brokersOf({ ...inputs, replicas: Math.max(inputs.replicas, PLAN_INPUTS.replicas) }, figures);
  const asWritten = Math.abs(exact.brokers - CLAIMED.brokers) < 0.05;
  const withMeasured = ruleOfThumb(inputs, plan.machine.value);
  const isRuleRate = isAbout(plan.machine.value, RULE_BROKER_BYTES_PER_SECOND);
  const byFormula: ClaimVerdict =
    asWritten && isRuleRate ? 'confirmed' : exact.brokersBracketUp === CLAIMED.brokers ? 'conditional' : 'refuted';
  // With the measured rate in place of 100 MB/s, the bracket rounds up to 1 only if one broker carries the whole peak.
  const rate = writeRateOf(figures) ?? plan.machine;
  const needed = exact.peakBytesPerSecond * inputs.replicas;
  return {
    claim: 'C81',
    verdict: verdictIf(reaches(figures, rate, needed), byFormula),
    isMeasured: rate.label !== 'recorded',
    basis: rate.label === 'recorded' ? 'recorded' : 'measured',
    scope: `One broker accepted ${formatFigure(rate)}, and the replicated peak is ${formatQuantity(needed, 'bytes/s')}. As written the formula gives ${formatNumber(Number(exact.brokers.toPrecision(3)))}; with the bracket rounded up first it gives ${exact.brokersBracketUp}; with the ${formatQuantity(plan.machine.value, 'bytes/s')} that one machine like this keeps up with in place of 100 MB/s it gives ${formatNumber(Number(withMeasured.brokers.toPrecision(3)))}; throughput asks for ${plan.byThroughput.value} (and one more to lose one), three replicas on machines of their own for ${plan.bySafety.value}: the plan has ${plan.count}, and ${decider(plan.byThroughput.value + 1, plan.bySafety.value)}. Controllers come on top, which the formula leaves out.`,
  };
}

function decider(byThroughput: number, bySafety: number): string {
  if (byThroughput === bySafety) return 'both ask for the same';
  return byThroughput > bySafety ? 'throughput decides it' : 'safety decides it, not throughput';
}

function judgeDisk(figures: Readonly<Figures>, inputs: CapacityInputs): Judged {
  const exact = ruleOfThumb(inputs);
  const decimal = ruleOfThumb({ ...inputs, recordBytes: 1000 });
  const none = figures['disk-factor-none'];
  const perRecord = figures['disk-per-record-none'];
  // Batch headers, record headers and indexes cost about the same per record, whatever its size.
  const overhead = none === undefined || perRecord === undefined ? null : perRecord.value * (1 - 1 / none.value);
  const diskBytes = ruleOfThumb({ ...inputs, recordBytes: 1000 + (overhead ?? 0) }).diskBytes;
  const verdict: ClaimVerdict = isAbout(diskBytes, CLAIMED.diskBytes)
    ? 'confirmed'
    : diskBytes < 2 * CLAIMED.diskBytes
      ? 'conditional'
      : 'refuted';
  const packed = Object.entries(figures).filter(
    ([name]) => name.startsWith('disk-factor-') && name !== 'disk-factor-none',
  );
  const measured =
    none === undefined
      ? '; bytes on disk were not measured: the broker is no process of this machine'
      : `; on disk ${formatFigure(none)} the values uncompressed${packed.map(([name, figure]) => `, ${formatFigure(figure)} with ${name.slice('disk-factor-'.length)}`).join('')} (these records)`;
  return {
    claim: 'C82',
    verdict,
    isMeasured: overhead !== null,
    basis: overhead === null ? 'derived' : 'measured',
    scope: `The product is ${formatQuantity(decimal.diskBytes, 'bytes')} (${formatQuantity(exact.diskBytes, 'bytes')} with ${inputs.recordBytes} B): ${percentOff(decimal.diskBytes, CLAIMED.diskBytes)} of "about 1 TB"${overhead === null ? '' : `, and ${formatQuantity(diskBytes, 'bytes')} with the measured overhead per record`}${measured}; whole segments only are deleted, which the formula leaves out. Three replicas, which survive the loss of a broker, take half as much again.`,
  };
}

function judgeMemory(figures: Readonly<Figures>): Judged {
  const peak = figures['rss-peak'];
  const idle = figures['rss-idle'];
  if (peak === undefined || idle === undefined)
    return {
      claim: 'C83',
      verdict: 'not measurable here',
      isMeasured: false,
      scope:
        'The memory of the broker cannot be read: it runs on another machine, or this platform does not report it.',
    };
  const isInRange = peak.value >= RULE_HEAP_BYTES.min;
  return {
    claim: 'C83',
    verdict: peak.value > RULE_HEAP_BYTES.max ? 'refuted' : isInRange ? 'confirmed' : 'conditional',
    isMeasured: true,
    scope:
      `The mqlab brokers used ${formatFigure(idle)} when idle and at most ${formatFigure(peak)} under full load. ` +
      `The claim reserves at least ${formatQuantity(RULE_HEAP_BYTES.min, 'bytes')} for the process. ` +
      `This run does not measure a JVM heap; Kafka's operations guide uses ${formatQuantity(KAFKA_HEAP_BYTES, 'bytes')}. ` +
      'The page cache is additional, and must hold what is written while the slowest consumer lags.',
  };
}

function judgeParallel(figures: Readonly<Figures>): Judged {
  const [name, ratio] = Object.entries(figures).find(([each]) => /^partitions-\d+-ratio$/.test(each)) ?? [];
  const consumer = figures['fetch-1'];
  const one = writeRateOf(figures);
  if (name === undefined || ratio === undefined || consumer === undefined || one === undefined)
    return {
      claim: 'C84',
      verdict: 'inconclusive',
      isMeasured: false,
      scope: 'Several partitions, or a consumer, were not measured.',
    };
  const partitions = Number(name.split('-')[1]);
  const isAdditive = ratio.value >= partitions * 0.8;
  return {
    claim: 'C84',
    verdict: verdictIf(reaches(figures, ratio, PARTITIONS_RATIO_MIN), isAdditive ? 'confirmed' : 'conditional'),
    isMeasured: true,
    scope: `One partition took ${formatFigure(one)} and one consumer ${formatFigure(consumer)}; on the same machine ${partitions} partitions took ${formatFigure(ratio)} of what one took: ${isAdditive ? 'partitions add up' : 'partitions do not add up where one producer feeds them and shares the cores, so dividing gives room for consumers, and throughput needs cores'}.`,
  };
}
