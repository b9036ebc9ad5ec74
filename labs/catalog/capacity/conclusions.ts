/**
 * Computes the verdicts of claims C80 to C84 from the claims' own numbers and the measurements. Each verdict's text
 * states the values that it is based on.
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

/** The results that the claims state. */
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

/** The relative tolerance of "about". */
const ABOUT = 0.05;
/** Several partitions must keep at least this share of the throughput of one. */
const PARTITIONS_RATIO_MIN = 0.25;

export interface Judged extends Conclusion {
  /** Whether the verdict is based on a measurement. */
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
    scope: `The average is ${formatNumber(Math.round(exact.recordsPerSecond))} records/s (${percentOff(exact.recordsPerSecond, CLAIMED.recordsPerSecond)} from the claim). With ${inputs.recordBytes} B records, that is ${formatQuantity(exact.bytesPerSecond, 'bytes/s')} on average and ${formatQuantity(exact.peakBytesPerSecond, 'bytes/s')} at peak (${percentOff(exact.peakBytesPerSecond, CLAIMED.peakBytesPerSecond)}, or ${percentOff(decimal.peakBytesPerSecond, CLAIMED.peakBytesPerSecond)} with 1,000 B). A ${inputs.peakFactor}× peak that lasted an hour would carry ${formatNumber(Number(share.toPrecision(2)))} % of the day's traffic.${hour === undefined ? '' : ` The busiest hour of the input records is ${formatFigure(hour)} the average hour.`} The peak factor is an assumption, so measure yours.`,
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
  // With the measured rate instead of 100 MB/s, the term rounds up to 1 only if one broker carries the whole peak.
  const rate = writeRateOf(figures) ?? plan.machine;
  const needed = exact.peakBytesPerSecond * inputs.replicas;
  return {
    claim: 'C81',
    verdict: verdictIf(reaches(figures, rate, needed), byFormula),
    isMeasured: rate.label !== 'recorded',
    basis: rate.label === 'recorded' ? 'recorded' : 'measured',
    scope: `One broker accepted ${formatFigure(rate)}, and the replicated peak is ${formatQuantity(needed, 'bytes/s')}. The formula gives ${formatNumber(Number(exact.brokers.toPrecision(3)))} as written, and ${exact.brokersBracketUp} if the term in parentheses is rounded up first. With this machine's ${formatQuantity(plan.machine.value, 'bytes/s')} instead of 100 MB/s, it gives ${formatNumber(Number(withMeasured.brokers.toPrecision(3)))}. Throughput needs ${plan.byThroughput.value} plus one spare, and three replicas on separate machines need ${plan.bySafety.value}. The plan has ${plan.count}, and ${decider(plan.byThroughput.value + 1, plan.bySafety.value)}. The formula does not count controllers.`,
  };
}

function decider(byThroughput: number, bySafety: number): string {
  if (byThroughput === bySafety) return 'both requirements give that number';
  return byThroughput > bySafety ? 'throughput sets that number' : 'fault tolerance sets that number';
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
      ? 'Disk usage was not measured, because the broker does not run on this machine.'
      : `On disk, these records use ${formatFigure(none)} their payload size without compression${packed.map(([name, figure]) => `, ${formatFigure(figure)} with ${name.slice('disk-factor-'.length)}`).join('')}.`;
  return {
    claim: 'C82',
    verdict,
    isMeasured: overhead !== null,
    basis: overhead === null ? 'derived' : 'measured',
    scope: `The formula gives ${formatQuantity(decimal.diskBytes, 'bytes')} (${formatQuantity(exact.diskBytes, 'bytes')} with ${inputs.recordBytes} B records), which is ${percentOff(decimal.diskBytes, CLAIMED.diskBytes)} from "about 1 TB".${overhead === null ? '' : ` With the measured overhead per record, it gives ${formatQuantity(diskBytes, 'bytes')}.`} ${measured} The formula ignores that retention deletes only whole segments. Three replicas, which tolerate a broker failure, need 50 % more.`,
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
      scope: 'Throughput with several partitions, or consumer throughput, was not measured.',
    };
  const partitions = Number(name.split('-')[1]);
  const isAdditive = ratio.value >= partitions * 0.8;
  return {
    claim: 'C84',
    verdict: verdictIf(reaches(figures, ratio, PARTITIONS_RATIO_MIN), isAdditive ? 'confirmed' : 'conditional'),
    isMeasured: true,
    scope: `One partition accepted ${formatFigure(one)}, and one consumer read ${formatFigure(consumer)}. On the same machine, ${partitions} partitions accepted ${formatFigure(ratio)} as much as one. ${isAdditive ? 'Throughput grows with the number of partitions' : 'More partitions allow more consumers, but more throughput also needs more cores and producers'}.`,
  };
}
