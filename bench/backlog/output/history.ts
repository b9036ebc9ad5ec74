/** The parts of the answer that come from history: what was observed, the traffic, the skew and slow members. */

import { maxBy } from '@mqlab/core/support/lists.ts';
import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { formatInstant } from '@mqlab/reports/format.ts';
import { type Forecast, isRabbitMq } from '../forecast.ts';
import type { Arrivals } from '../history/arrivals.ts';
import { keepsRising } from '../history/delay.ts';
import { trendOf } from '../history/trend.ts';
import { POLL_RECORDS } from '../live/stalls.ts';
import { nameOf } from '../model/backlog.ts';
import { lagOf, produceRateOf, utilizationOf } from '../model/consumer.ts';
import { omissionsOf } from '../omissions.ts';
import { hidesCapacity } from '../range.ts';
import { type Fact, sentences } from './facts.ts';
import { NAMES_SHOWN_MAX, perSecond } from './quantities.ts';
import type { Words } from './words.en.ts';

/** Of the consume rate. */
const LEVEL_SHARE = 0.02;
const RISEN_RATIO = 1.5;
const NOTABLE_SHARE = 0.05;
/** A longer drain depends on the time of day. */
const LONG_SECONDS = 2 * 3600;
const DATED_SECONDS_MAX = 30 * DAY_SECONDS;
const SKEW_RATIO_MIN = 1.5;

/** Of the whole group, per second. Null if unknown. */
export function ratesOf({
  status,
  backlog,
  current,
  history,
  sampled,
}: Forecast): Record<'produced' | 'consumed', number | null> {
  if (history?.saved?.hasRates === false || sampled?.doubt === 'one-reading') return { produced: null, consumed: null };
  const produced = produceRateOf(backlog.partitions);
  return { produced, consumed: status === 'unknown' ? null : status === 'delayed' ? produced : current.callsPerSecond };
}

export function ratesText(forecast: Forecast, words: Words): string | false {
  const { produced, consumed } = ratesOf(forecast);
  if (produced !== null) return words.rates(produced, forecast.status === 'stuck' ? null : consumed);
  const { lags } = forecast.history!.saved!;
  if (lags.length === 1) return false;
  const [{ rate }, part] = [trendOf(lags), slowestPart(forecast, words)];
  const isOpposed = forecast.status === 'never' && part !== null && rate < 0 && perSecond(rate) !== '0';
  return isOpposed ? words.history.onlyTotal(rate, part) : words.history.change(rate);
}

/** The names of what catches up last. Null if that is the whole group. */
function slowestPart({ slowest, backlog }: Forecast, words: Words): string | null {
  if (slowest === null || slowest.length === backlog.partitions.length) return null;
  return words.list(slowest.map(({ partition }) => nameOf(partition!)));
}

/** Whether the lag that decides the forecast is level without any sign of consumption. */
export function isUnchanged({ slowest, notes }: Forecast): boolean {
  const names = new Set(notes.find(({ kind }) => kind === 'lag-unchanged')?.names);
  return slowest?.every(({ partition }) => names.has(nameOf(partition!))) === true;
}

/** A reading that is taken during a rebalance lists no members. */
export const lacksMembers = ({ sampled, backlog }: Forecast): boolean =>
  sampled?.doubt === 'rebalancing' && backlog.consumers === 0;

/** The busiest topics whose history says more than their latest rate. */
function unsteadyTopics({ history, current }: Forecast): [string, Arrivals][] {
  const matters = ({ cycle, rate, latestRate, usualRate = latestRate }: Arrivals): boolean =>
    cycle !== undefined || Math.abs(rate - usualRate) > NOTABLE_SHARE * current.callsPerSecond;
  return [...(history?.arrivals ?? [])]
    .filter(([, arrivals]) => matters(arrivals))
    .sort(([, a], [, b]) => b.rate - a.rate)
    .slice(0, NAMES_SHOWN_MAX);
}

/** Whether the group processes as much as arrives, within this share of its speed. */
export function isLevel({ slowest, range }: Forecast, share: number): boolean {
  return slowest !== null && range?.[1] === Infinity && Math.abs(utilizationOf(slowest) - 1) < share;
}

export function trafficCaveats(forecast: Forecast, words: Words): (string | false)[] {
  const { status, history, current, sampled } = forecast;
  if (history === undefined || !['draining', 'never', 'no-members'].includes(status)) return [];
  if (isLevel(forecast, LEVEL_SHARE)) {
    const lags = history.saved?.lags.map(([, lag]) => lag) ?? [];
    const hasRisen = keepsRising(lags) || lags.at(-1)! > RISEN_RATIO * lags[0]! + POLL_RECORDS;
    if (status === 'never' && hasRisen) return [words.history.risen(lags[0]!, lags.at(-1)!, history.seconds)];
    const mayBeFine = omissionsOf(forecast).length === 0 && !isUnchanged(forecast);
    return [mayBeFine && words.history.level(history.saved?.hasRates === false ? slowestPart(forecast, words) : null)];
  }
  const arrivals = unsteadyTopics(forecast)[0]?.[1];
  const observed = Math.max(history.seconds, sampled!.seconds);
  const isLong = observed > 0 && status !== 'no-members' && current.seconds > LONG_SECONDS;
  const hasDay = observed >= DAY_SECONDS || arrivals?.cycle?.seconds === DAY_SECONDS;
  return [
    arrivals !== undefined && words.history.assumes(arrivals),
    isLong &&
      (hasDay
        ? arrivals?.pattern === 'cycle' && hidesCapacity(history) && words.history.lagAlone
        : words.history.short(observed)),
  ];
}

export function historyFacts(forecast: Forecast, words: Words): Fact[] {
  const { history, sampled, range, status, current } = forecast;
  if (history === undefined) return [];
  const { saved, seconds, error } = history;
  const observed = sentences(
    words,
    saved === null && words.history.sampled(sampled!.seconds, seconds),
    saved !== null && seconds > 0 && words.history.read(saved.lags.length, seconds),
    saved !== null &&
      range !== null &&
      unsteadyTopics(forecast).length === 0 &&
      sampled!.seconds < 0.8 * seconds &&
      words.history.since(sampled!.seconds),
    error !== null && range !== null && words.history.backtest(error),
    status === 'draining' &&
      saved?.endedAtMs !== null &&
      current.seconds < DATED_SECONDS_MAX &&
      words.history.endsAt(formatInstant(new Date(sampled!.endedAtMs + 1000 * current.seconds).toISOString())),
  );
  const topics = saved?.hasRates === false ? [] : unsteadyTopics(forecast);
  const facts: Fact[] = [
    [words.labels.observed, observed],
    [words.labels.traffic, ...topics.map(([topic, arrivals]) => words.history.traffic(topic, arrivals))],
    [words.labels.skew, skewText(forecast, words)],
  ];
  return facts.filter(([, text]) => text);
}

/** Where there are rates, the slowest member says more. */
function skewText({ backlog: { partitions }, history, status }: Forecast, words: Words): string {
  const { saved } = history!;
  const lag = lagOf(partitions);
  const hasNoRates = saved?.hasRates === false || status === 'unknown' || status === 'no-members';
  if (!saved || !hasNoRates || partitions.length < 2 || lag === 0) return '';
  const most = maxBy(partitions, (each) => each.lag);
  const ratio = (most.lag * partitions.length) / lag;
  const members = [...Map.groupBy(partitions, ({ member }) => member)];
  const [member, own] = maxBy(members, ([, each]) => lagOf(each));
  return sentences(
    words,
    words.history.skew(nameOf(most), most.lag, most.lag / lag, ratio < SKEW_RATIO_MIN ? null : ratio),
    saved.hasMembers &&
      saved.hasPartitions &&
      member !== null &&
      members.length > 1 &&
      words.history.memberShare(member, lagOf(own) / lag),
  );
}

export function repairFacts({ repair, advice }: Forecast, words: Words): Fact[] {
  if (repair === null) return [];
  const text = sentences(
    words,
    ...repair.members.slice(0, NAMES_SHOWN_MAX).map(words.history.compared),
    words.history.repair,
    words.history.repaired(repair.seconds),
    advice === null ? words.history.scaleAnyway : words.history.unrepaired,
  );
  return [[advice === null ? words.labels.recommended : words.labels.first, text]];
}

/** What would make the answer complete. */
export function missingInput(forecast: Forecast, words: Words): string | null {
  const { history, status, withheld, sampled, advice, backlog } = forecast;
  const saved = history?.saved;
  const orQueue = saved?.topic === null && words.history.queues.orTopic;
  if (withheld !== null) {
    if (isRabbitMq(forecast)) return sentences(words, words.omitted.next, orQueue);
    const hasOthers = omissionsOf(forecast).some(({ kind }) => kind === 'no-consumer');
    const hasTopics = hasOthers || backlog.partitions.some(({ topic }, _, all) => topic !== all[0]!.topic);
    return sentences(words, words.omitted.next, hasTopics && words.omitted.orTopic);
  }
  if (status === 'delayed') return words.history.notOnPurpose;
  if (!saved || status === 'caught-up' || sampled!.doubt === 'lag-vanished') return null;
  if (isRabbitMq(forecast))
    return saved.lags.length === 1 ? words.history.secondListing : sentences(words, words.history.noRemedies, orQueue);
  if (saved.lags.length === 1 && advice === null) return words.history.secondReading;
  if (status === 'unknown' || sampled!.stalls.some(({ cause }) => cause === 'no-commit'))
    return words.history.laterReading;
  const flags = [
    ...(saved.hasRates ? [] : ['--messages-per-second']),
    ...(saved.hasPartitions ? [] : ['--partitions']),
  ];
  return flags.length === 0 || status === 'stuck' ? null : words.history.needs(flags);
}
