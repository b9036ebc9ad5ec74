/** The catch-up and the loss of a broker in words, each beside its prediction. */

import { counted, formatNumber } from '@mqlab/reports/format.ts';
import { percent, rate, size } from '../../common/measure/quantities.ts';
import { sizeAtLeast, time } from '../output/text.ts';
import type { Phase, Stage } from './phases/result.ts';
import type { BrokerLoss, CatchUp, LoadTestResult } from './result.ts';

export type Fact = readonly [label: string, text: string];

/** The start of the fetches and the polling of the lag are a large part of a shorter drain. */
const DRAIN_SECONDS_TRUSTED = 2;

export const STAGE_TITLES: Readonly<Record<Stage['name'], string>> = {
  'warm-up': 'warm-up',
  before: 'undisturbed',
  backlog: 'consumers paused',
  drain: 'draining',
  failover: 'failover',
  down: 'broker down',
  recovery: 'broker recovering',
};

export const ms = (value: number | null): string => (value === null ? '–' : `${formatNumber(Math.round(value))} ms`);
const stageOf = ({ stages }: Phase<unknown>, name: Stage['name']) => stages.find((each) => each.name === name);

function latencyText(phase: Phase<unknown>, words: Partial<Record<Stage['name'], string>>): string {
  const parts = phase.stages.flatMap(({ name, p99Ms }) => (name in words ? [`${ms(p99Ms)} ${words[name]}`] : []));
  return `Produce p99 ${parts.join(', ')}`;
}

/** A catch-up has no time goal, so it can hold and still be much slower than the plan. */
function slowDrainText(phase: CatchUp | null): string {
  const [measured, expected] = [phase?.measured, phase?.predicted?.secondsWithConsumers];
  if (expected === null)
    return " But the plan's consumers never catch up. Those of the test do not process the records.";
  if (!measured || !expected || measured.isLimitedByGenerator) return '';
  const isSlow = measured.seconds > 2 * expected + DRAIN_SECONDS_TRUSTED;
  return isSlow ? ` But the drain took ${time(measured.seconds)}, and the plan expects ${time(expected)}.` : '';
}

/**
 * Returns the headline of a test whose steps held, or null if it has no phases.
 *
 * @param load Such as "peak of 2 MB/s".
 */
export function phaseHeadline({ verdict, catchUp, brokerLoss }: LoadTestResult, load: string, where: string) {
  const phases = [
    ...(catchUp ? [{ ...catchUp, title: 'a catch-up' }] : []),
    ...(brokerLoss ? [{ ...brokerLoss, title: 'the loss of a broker' }] : []),
  ];
  const deciding = phases.find((each) => each.verdict === verdict);
  if (deciding === undefined) return null;
  const { title, reason } = deciding;
  if (verdict === 'not-held') return `The ${load} did not hold through ${title} on ${where}: ${reason}.`;
  if (verdict === 'inconclusive')
    return `Inconclusive for ${title}: ${reason}. In the steps, the ${load} held on ${where}.`;
  const failover = brokerLoss && stageOf(brokerLoss, 'failover');
  const stall = failover ? ` The failover delayed writes by up to ${time(failover.maxMs / 1000)}.` : '';
  return `The ${load} held on ${where}, also through ${phases.map((each) => each.title).join(' and ')}.${slowDrainText(catchUp)}${stall}`;
}

function verdictText({ verdict, reason }: Phase<unknown>): string {
  return verdict === 'held' ? 'held' : `${verdict === 'not-held' ? 'did not hold' : verdict}: ${reason}`;
}

function cacheText({ pageCache, measured }: CatchUp, isLocal: boolean): string {
  const { writtenBytes, cacheBytes, fits } = pageCache!;
  const cache = isLocal
    ? `its share of the memory is ${size(cacheBytes)}`
    : `is assumed to cache ${size(cacheBytes)} (see --memory)`;
  const sizes = `each broker wrote ${size(writtenBytes)}, and ${cache}`;
  if (!fits) return `cannot all have come from the page cache: ${sizes}`;
  const needed = sizeAtLeast((measured!.backlogBytes * cacheBytes) / writtenBytes);
  return `can all have come from the page cache: ${sizes}. To test the disks, use a --catch-up well above ${needed}`;
}

function catchUpFacts(phase: CatchUp, isLocal: boolean): Fact[] {
  const { measured, predicted } = phase;
  if (measured === null || predicted === null) return [['Catch-up', verdictText(phase)]];
  const { backlogBytes, seconds, bytesPerSecond, isDrained, isLimitedByGenerator } = measured;
  const sentences = [
    isDrained
      ? `${size(backlogBytes)} drained in ${time(seconds)}, at ${rate(bytesPerSecond)} on top of the peak`
      : `${size(backlogBytes)} ${bytesPerSecond > 0 ? 'shrank' : 'grew'} by ${rate(Math.abs(bytesPerSecond))} for ${time(seconds)}`,
    isLimitedByGenerator && 'The load generator limited this rate, so the cluster may drain faster',
    phase.stages.some(({ name, throttleMs }) => name === 'drain' && throttleMs) && 'A quota limited this rate',
    seconds < DRAIN_SECONDS_TRUSTED && 'So short a drain gives only a rough rate',
  ];
  const byBrokers =
    predicted.seconds === null ? 'never' : `${time(predicted.seconds)}, at ${rate(backlogBytes / predicted.seconds)}`;
  const slower = predicted.secondsWithConsumers;
  const byConsumers = slower === null ? 'never catch up at the peak' : `need ${time(slower)}`;
  const consumers = slower === predicted.seconds ? '' : `. The plan's consumers ${byConsumers}`;
  return [
    ['Catch-up', `${verdictText(phase)}. ${latencyText(phase, { before: 'before', drain: 'during the drain' })}`],
    ['  Measured', sentences.filter(Boolean).join('. ')],
    ['  Predicted', `${byBrokers}, limited by ${predicted.limitedBy}${consumers}`],
    ['  Reads', cacheText(phase, isLocal)],
  ];
}

function brokerLossFacts(phase: BrokerLoss): Fact[] {
  const { measured, predicted } = phase;
  if (measured === null || predicted === null) return [['Broker loss', verdictText(phase)]];
  const { broker, leaders, failoverSeconds, rejoinSeconds, fullIsrSeconds } = measured;
  const { survivors, copy } = predicted;
  const tenths = (seconds: number): string => `${seconds.toFixed(1)} s`;
  const seen = [
    `broker ${broker} led ${counted(leaders, 'partition')}, and left the ISR after ${tenths(failoverSeconds)}`,
    fullIsrSeconds !== null &&
      `Full ISR ${tenths(fullIsrSeconds)} after its start: ${tenths(rejoinSeconds!)} to rejoin, then ${tenths(fullIsrSeconds - rejoinSeconds!)} to catch up`,
  ];
  const expected = [
    copy === null
      ? 'no time to catch up, because the provider manages the storage'
      : `${copy.seconds === null ? 'no bandwidth' : time(copy.seconds)} to catch up on ${size(copy.bytes)}, limited by ${copy.limitedBy} on the plan's hardware`,
    survivors !== null &&
      `The other brokers sustain ${percent(survivors.factor)} of the peak, limited by ${survivors.limitedBy}`,
  ];
  const words = { before: 'before', failover: 'in the failover', down: 'while down', recovery: 'in the recovery' };
  return [
    ['Broker loss', `${verdictText(phase)}. ${latencyText(phase, words)}`],
    ['  Measured', seen.filter(Boolean).join('. ')],
    ['  Predicted', expected.filter(Boolean).join('. ')],
  ];
}

/** An indented label belongs to the phase above it. */
export function phaseFacts({ catchUp, brokerLoss, cluster }: LoadTestResult): Fact[] {
  return [
    ...(catchUp ? catchUpFacts(catchUp, cluster.bootstrap === null) : []),
    ...(brokerLoss ? brokerLossFacts(brokerLoss) : []),
  ];
}
