/**
 * Judges C90 to C93 per product and system. Each verdict is computed, and its scope quotes the measurements.
 *
 * A product that is not installed is judged by its recorded run, with the machine and date. A few kills without loss
 * leave the claim open.
 */
import { median, type Spread, spreadOf } from '@mqlab/core/support/statistics.ts';
import { formatNumber, formatQuantity } from '@mqlab/reports/format.ts';
import type { ClaimVerdict } from '@mqlab/reports/run-data.ts';
import type { Conclusion } from '../../kit/verdict.ts';
import { keptBetween, shareText } from './kept.ts';
import {
  FAMILIES,
  type Family,
  LATENCY_RATE,
  PARTITIONS,
  type SystemMeasured,
  systemsOf,
  type WhichQueueMeasured,
} from './measured.ts';
import { RECORDED, RECORDED_RUN } from './recorded.ts';
import { TOPICS_CLAIMS } from './topics-claim.ts';

interface Judged extends Conclusion {
  /** At least one part was measured in this run. */
  readonly isMeasured: boolean;
  /** The number of windows, open-loop runs or kills, over all systems. */
  readonly runs: number;
  /** At least one product was judged by its recorded result. */
  readonly isRecorded: boolean;
  /** The samples of at least one system fall on both sides of a threshold. */
  readonly isNoisy: boolean;
}

const ALL = Object.keys(FAMILIES) as Family[];
/** "Tens of thousands" and "hundreds of thousands", with a margin. */
const TENS = { min: 5_000, max: 150_000 };
const HUNDREDS = { min: 75_000, max: 1_500_000 };

/** Whether the result matches the claim, or null if it was not measured. */
interface Finding {
  readonly holds: boolean | null;
  readonly words: string;
  /** A measurement could have refuted the claim, but was inconclusive. */
  readonly wasTried?: boolean;
  readonly isNoisy?: boolean;
}

/** The finding for one product. */
interface Part extends Finding {
  /** A system of the product took part in the run. */
  readonly isHere: boolean;
  readonly isRecorded: boolean;
}

const NOT_MEASURED: Finding = { holds: null, words: 'was not measured' };

/** `recorded` substitutes for products that are not installed. */
export function judgeClaims(taken: WhichQueueMeasured, recorded: readonly SystemMeasured[] = RECORDED): Judged[] {
  const partOf = (family: Family, judge: (system: SystemMeasured) => Finding, of = ''): Part =>
    judgedPart(taken.systems, recorded, family, judge, of);
  // If this run has no samples for a claim, the recorded ones are counted.
  const sum = (of: (system: SystemMeasured) => number): number =>
    taken.systems.reduce((all, system) => all + of(system), 0) || recorded.reduce((all, system) => all + of(system), 0);
  return [
    concluded(
      'C90',
      (['Kafka', 'RabbitMQ', 'RocketMQ'] as const).map((family) => throughputPart(partOf, family)),
      'One server and its clients on one machine',
      sum(({ recordsPerSecond }) => recordsPerSecond.length),
    ),
    concluded(
      'C91',
      (['Kafka', 'RocketMQ'] as const).map((family) => topicsPart(partOf, family)),
      `Total throughput over many topics of ${PARTITIONS} partitions, with the topic counts interleaved on one server`,
      sum(({ topics }) => topics.reduce((windows, { recordsPerSecond }) => windows + recordsPerSecond.length, 0)),
    ),
    concluded(
      'C92',
      ALL.map((family) => latencyPart(partOf, family)),
      `Median time from the intended send to the acknowledgement at ${LATENCY_RATE} records per second`,
      sum(({ latency }) => (latency === null ? 0 : 1)),
    ),
    concluded(
      'C93',
      (['ActiveMQ', 'RocketMQ', 'Kafka'] as const).map((family) => crashPart(partOf, family)),
      'Acknowledged messages after kill −9, with the settings in the table',
      sum(({ crash }) => (crash === null ? 0 : 1)),
    ),
  ];
}

function concluded(claim: string, parts: readonly Part[], where: string, runs: number): Judged {
  const isMeasured = parts.some(
    ({ holds, wasTried = false, isRecorded }) => !isRecorded && (holds !== null || wasTried),
  );
  const { on, machine } = RECORDED_RUN;
  const from = parts.some(({ isRecorded }) => isRecorded) ? ` Recorded: on ${on}, ${machine}.` : '';
  return {
    claim,
    verdict: verdictOf(parts),
    isMeasured,
    isRecorded: from !== '',
    isNoisy: parts.some(({ isNoisy }) => isNoisy === true),
    runs,
    scope: `${where}: ${parts.map(({ words }) => words).join('; ')}.${from}`,
  };
}

function verdictOf(parts: readonly Part[]): ClaimVerdict {
  const known = parts.filter(({ holds }) => holds !== null).length;
  const held = parts.filter(({ holds }) => holds === true).length;
  if (known === 0) return parts.some(({ isHere }) => isHere) ? 'inconclusive' : 'not measurable here';
  if (held === parts.length) return 'confirmed';
  if (held === 0 && known === parts.length) return 'refuted';
  return held < known ? 'conditional' : 'inconclusive';
}

type PartOf = (family: Family, judge: (system: SystemMeasured) => Finding, of?: string) => Part;

/** `of` names the part of the product that is judged, if not all of it. */
function judgedPart(
  here: readonly SystemMeasured[],
  recorded: readonly SystemMeasured[],
  family: Family,
  judge: (system: SystemMeasured) => Finding,
  of: string,
): Part {
  const judgeAll = (systems: readonly SystemMeasured[]) =>
    systemsOf({ systems, absent: [] }, family).map((system) => ({ system, ...judge(system) }));
  const measured = judgeAll(here);
  const isRecorded = measured.length === 0 && judgeAll(recorded).length > 0;
  const judged = isRecorded ? judgeAll(recorded) : measured;
  if (judged.length === 0)
    return { holds: null, isHere: false, isRecorded: false, words: `${family} was not measured${of}` };
  const known = judged.filter(({ holds }) => holds !== null);
  return {
    holds: known.length === 0 ? null : known.some(({ holds }) => holds),
    isHere: true,
    isRecorded,
    isNoisy: judged.some(({ isNoisy }) => isNoisy === true),
    wasTried: judged.some(({ wasTried }) => wasTried === true),
    words: judged.map(({ system, words }) => `${system.title} ${words}`).join(', ') + (isRecorded ? ' (recorded)' : ''),
  };
}

function straddles({ min, max }: Spread, thresholds: readonly number[]): boolean {
  return thresholds.some((threshold) => min < threshold && threshold < max);
}

function throughputPart(partOf: PartOf, family: Family): Part {
  const said = family === 'RabbitMQ' ? TENS : HUNDREDS;
  return partOf(family, ({ recordsPerSecond }) => {
    if (recordsPerSecond.length === 0) return NOT_MEASURED;
    const rate = median(recordsPerSecond);
    const isNoisy = straddles(spreadOf(recordsPerSecond), [said.min, said.max]);
    return { holds: rate >= said.min && rate < said.max, isNoisy, words: formatQuantity(rate, 'records/s') };
  });
}

/** Judges only the claim's range. Other topic counts are reported without a verdict. */
function topicsPart(partOf: PartOf, family: keyof typeof TOPICS_CLAIMS): Part {
  const { from, to, keptMin, keptMax } = TOPICS_CLAIMS[family];
  const range = ` from ${formatNumber(from)} to ${formatNumber(to)} topics`;
  const judge = (system: SystemMeasured): Finding => {
    const kept = keptBetween(system, from, to);
    if (kept === null) return { holds: null, words: `was not measured${range} (${whyNot(system, [from, to])})` };
    const { share } = kept;
    return {
      holds: share.median >= keptMin && share.median <= keptMax,
      isNoisy: straddles(share, [keptMin, keptMax]),
      words: `keeps ${shareText(share)}${range}`,
    };
  };
  return partOf(family, judge, range);
}

function whyNot({ topics }: SystemMeasured, wanted: readonly number[]): string {
  const reasons = wanted.flatMap((size) => {
    const taken = topics.find((one) => one.topics === size);
    if (taken === undefined) return [`no server had ${formatNumber(size)}`];
    return taken.missed === null ? [] : [`${formatNumber(size)}: ${taken.missed}`];
  });
  return reasons.length === 0 ? 'no record was acknowledged in its windows' : reasons.join('; ');
}

function latencyPart(partOf: PartOf, family: Family): Part {
  return partOf(family, ({ latency }) => {
    if (latency === null) return NOT_MEASURED;
    const isMicroseconds = latency.p50Ms < 1;
    return {
      holds: family === 'RabbitMQ' ? isMicroseconds : !isMicroseconds,
      words: formatQuantity(latency.p50Ms, 'ms'),
    };
  });
}

/** One loss proves that a product can lose messages. No loss proves nothing. */
function crashPart(partOf: PartOf, family: Family): Part {
  return partOf(family, ({ crash }) => {
    if (crash === null || crash.confirmed === 0) return NOT_MEASURED;
    const { lost, confirmed } = crash;
    if (lost === 0) return { holds: null, wasTried: true, words: `lost none of ${confirmed}, which proves nothing` };
    return { holds: family === 'ActiveMQ', words: `lost ${lost} of ${confirmed}` };
  });
}
