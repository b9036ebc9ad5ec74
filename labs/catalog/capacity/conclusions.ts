/** Judges claims C80 to C84 by their own arithmetic and by the capacity model. Each verdict states its values. */
import type { Figures } from '@mqlab/bench/capacity/estimate/figures.ts';
import { isDisturbed } from '@mqlab/bench/capacity/estimate/figures.ts';
import { type CapacityInputs, EXAMPLE_INPUTS, PLAN_INPUTS } from '@mqlab/bench/capacity/estimate/inputs.ts';
import { questionOf } from '@mqlab/bench/capacity/estimate/plan.ts';
import { ruleOfThumb } from '@mqlab/bench/capacity/estimate/rule-of-thumb.ts';
import { HEAP_BYTES } from '@mqlab/bench/capacity/model/constraints.ts';
import { minimumText } from '@mqlab/bench/capacity/model/minimum.ts';
import { sizeCluster } from '@mqlab/bench/capacity/model/size-cluster.ts';
import { formatFigure, formatNumber, formatQuantity } from '@mqlab/reports/format.ts';
import type { ClaimVerdict, Measurement } from '@mqlab/reports/run-data.ts';
import { verdictIf } from '../../kit/measured-claim.ts';
import { atLeast } from '../../kit/noise.ts';
import type { Conclusion } from '../../kit/verdict.ts';

/** The results that the claims state. */
const CLAIMED = {
  recordsPerSecond: 1_150,
  bytesPerSecond: 1e6,
  peakBytesPerSecond: 20e6,
  brokers: 3,
  bytesPerDay: 100e9,
  diskBytes: 1e12,
} as const;

/** The relative tolerance of "about". */
const ABOUT = 0.05;
/** Several partitions must keep at least this share of the throughput of one. */
const PARTITIONS_RATIO_MIN = 0.25;

/** The processing time of the study guide's consumer, such as one quick database write per record. */
export const SLOW_CONSUMER_MS = 1;
const DERIVED = { isMeasured: false, basis: 'derived' } as const;

interface Judged extends Conclusion {
  /** Whether the verdict is based on a measurement. */
  readonly isMeasured: boolean;
  readonly basis?: Measurement['basis'];
}

function isAbout(value: number, said: number): boolean {
  return Math.abs(value / said - 1) <= ABOUT;
}

function percentOff(value: number, said: number): string {
  const off = (value / said - 1) * 100;
  return `${off >= 0 ? '+' : '−'}${formatNumber(Number(Math.abs(off).toPrecision(2)))} %`;
}

/** @param figures The results of a load test. Without one, the recorded costs of Apache Kafka are used. */
export function judgeClaims(figures: Readonly<Figures>, inputs: CapacityInputs = EXAMPLE_INPUTS): Judged[] {
  return [
    judgeLoad(figures, inputs),
    judgeBrokers(figures, inputs),
    judgeDisk(inputs),
    judgeMemory(inputs),
    judgePartitionLoad(figures) ?? judgePartitions(inputs),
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
    ...DERIVED,
    scope: `The average is ${formatNumber(Math.round(exact.recordsPerSecond))} records/s (${percentOff(exact.recordsPerSecond, CLAIMED.recordsPerSecond)} from the claim). With ${inputs.recordBytes} B records, that is ${formatQuantity(exact.bytesPerSecond, 'bytes/s')} on average and ${formatQuantity(exact.peakBytesPerSecond, 'bytes/s')} at peak (${percentOff(exact.peakBytesPerSecond, CLAIMED.peakBytesPerSecond)}, or ${percentOff(decimal.peakBytesPerSecond, CLAIMED.peakBytesPerSecond)} with 1,000 B). A ${inputs.peakFactor}× peak that lasted an hour would carry ${formatNumber(Number(share.toPrecision(2)))} % of the day's traffic.${hour === undefined ? '' : ` The busiest hour of the input records is ${formatFigure(hour)} the average hour.`} The claim holds only for that record size and peak factor, so measure yours.`,
  };
}

function judgeBrokers(figures: Readonly<Figures>, inputs: CapacityInputs): Judged {
  const rule = ruleOfThumb(inputs);
  const replicas = Math.max(inputs.replicas, PLAN_INPUTS.replicas);
  const question = questionOf({ ...inputs, replicas }, figures);
  const { brokers, bottleneck, demand } = sizeCluster(question);
  const reason = bottleneck === 'availability' ? minimumText(question, demand) : `and the bottleneck is ${bottleneck}`;
  const roundedUp = rule.brokersBracketUp === CLAIMED.brokers ? 'conditional' : 'refuted';
  const byFormula = isAbout(rule.brokers, CLAIMED.brokers) ? 'confirmed' : roundedUp;
  return {
    claim: 'C81',
    verdict: verdictIf(brokers === CLAIMED.brokers || (isDisturbed(figures) ? 'noisy' : 'no'), byFormula),
    ...DERIVED,
    scope:
      `The formula gives ${formatNumber(rule.brokers)} as written, and ${rule.brokersBracketUp} if the term in ` +
      `parentheses is rounded up first. With ${replicas} replicas, the model gives ${brokers} brokers, ` +
      `${reason}. The formula ignores disk size and consumer groups.`,
  };
}

function judgeDisk(inputs: CapacityInputs): Judged {
  const question = questionOf(inputs);
  const { retainedBytes, expiredBytes } = sizeCluster(question).demand;
  const needed = (retainedBytes + expiredBytes) / question.diskFill;
  const formula = ruleOfThumb({ ...inputs, recordBytes: 1000 }).diskBytes;
  const isClose = needed < 2 * CLAIMED.diskBytes;
  return {
    claim: 'C82',
    verdict: isAbout(needed, CLAIMED.diskBytes) ? 'confirmed' : verdictIf(isClose, 'conditional'),
    ...DERIVED,
    scope:
      `The formula gives ${formatQuantity(formula, 'bytes')}. The model adds Kafka's record overhead and the segments ` +
      `that await deletion, and gives ${formatQuantity(needed, 'bytes')} for ${inputs.recordBytes} B records ` +
      `(${percentOff(needed, CLAIMED.diskBytes)} from the claim). The claim holds only for two replicas. Three need 50 % more.`,
  };
}

function judgeMemory(inputs: CapacityInputs): Judged {
  const { partitions, brokers, survivors, demand } = sizeCluster(questionOf(inputs));
  const cache = Math.ceil(partitions / brokers) * ruleOfThumb(inputs).cacheBytesPerLeader;
  const covered = cache / (demand.peak.writes / survivors);
  return {
    claim: 'C83',
    verdict: covered >= inputs.lagSeconds ? 'confirmed' : 'conditional',
    ...DERIVED,
    scope:
      `The claim's page cache is ${formatQuantity(cache, 'bytes')} per broker. At peak with one broker down, that holds ` +
      `${formatQuantity(covered, 's')} of writes. A consumer that lags further reads from disk. The heap is not ` +
      `measured. Kafka's operations guide uses ${HEAP_BYTES / 2 ** 30} GiB for a busy cluster.`,
  };
}

function judgePartitions(inputs: CapacityInputs): Judged {
  const consumerMsPerRecord = inputs.consumerMsPerRecord ?? SLOW_CONSUMER_MS;
  const question = questionOf({ ...inputs, consumerMsPerRecord });
  const { partitionsByWrites, consumers } = sizeCluster(question).demand.topics[0]!;
  return {
    claim: 'C84',
    verdict: consumers > partitionsByWrites ? 'conditional' : 'confirmed',
    ...DERIVED,
    scope:
      `At an assumed ${formatQuantity(question.partitionBytesPerSecond, 'bytes/s')} per partition, producers need ` +
      `${partitionsByWrites} partitions. Consumers that take ${consumerMsPerRecord} ms per record need ${consumers}. ` +
      'Divide by the slower side.',
  };
}

/** Returns null without a load test that compared one partition with several. */
function judgePartitionLoad(figures: Readonly<Figures>): Judged | null {
  const [name, ratio] = Object.entries(figures).find(([each]) => /^partitions-\d+-ratio$/.test(each)) ?? [];
  if (name === undefined || ratio === undefined) return null;
  const partitions = Number(name.split('-')[1]);
  const isAdditive = ratio.value >= partitions * 0.8;
  const keepsUp = atLeast(ratio, PARTITIONS_RATIO_MIN);
  return {
    claim: 'C84',
    verdict: verdictIf(
      keepsUp === 'no' && isDisturbed(figures) ? 'noisy' : keepsUp,
      isAdditive ? 'confirmed' : 'conditional',
    ),
    isMeasured: true,
    scope: `${partitions} partitions accepted ${formatFigure(ratio)} as much as one. ${isAdditive ? 'Throughput grows with the number of partitions' : 'More partitions allow more consumers, but more throughput also needs more cores and producers'}.`,
  };
}
