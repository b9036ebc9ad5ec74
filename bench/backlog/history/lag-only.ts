/**
 * Gives log end offsets to readings that have only the lag, so that the same estimators apply.
 *
 * The lag shows only the difference of the two rates. A given rate settles both. Without one, the consumers get a
 * constant placeholder rate, which does not change the drain time.
 */
import { largest, sum } from '@mqlab/core/support/lists.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { POLL_RECORDS } from '../live/stalls.ts';
import { about } from '../output/quantities.ts';
import { curveOf, type Draft, type Track } from './tracks.ts';
import { trendOf } from './trend.ts';

export interface KnownRates {
  readonly produceRate: number | null;
  /** Of one consumer, and of the whole group. */
  readonly consumeRate: number | null;
  readonly groupRate: number | null;
}

/** Of the largest lag in the readings. */
const NEGLIGIBLE_SHARE = 0.01;
/** People round their rates. */
const ROUNDING = 1.1;

export const hasRate = ({ produceRate, consumeRate, groupRate }: KnownRates): boolean =>
  (produceRate ?? consumeRate ?? groupRate) !== null;

/** The lag below which a series counts as caught up. */
export function negligibleLag(drafts: readonly Draft[]): number {
  return Math.min(
    POLL_RECORDS,
    NEGLIGIBLE_SHARE * largest(drafts, ({ lags }) => lags.reduce((a, b) => Math.max(a, b))),
  );
}

export function withEnds(times: Float64Array, drafts: readonly Draft[], known: KnownRates): Track[] {
  const negligible = negligibleLag(drafts);
  const growths = drafts.map((each) => (times.length < 2 ? 0 : trendOf(curveOf(times, [each], 'lags')).rate));
  const produceRates = hasRate(known) ? produceRatesOf(drafts, growths, known, negligible) : null;
  return drafts.map((draft, number) => {
    const { lags } = draft;
    const steps = Array.from(times.subarray(1), (time, at) => ({
      seconds: time - times[at]!,
      fall: lags[at]! - lags[at + 1]!,
      isIdle: Math.max(lags[at]!, lags[at + 1]!) <= negligible,
    }));
    const falling = steps.filter(({ fall, isIdle }) => fall > 0 && !isIdle);
    const spare = sum(falling, ({ fall }) => fall) / sum(falling, ({ seconds }) => seconds) || 0;
    const consumeRate =
      produceRates === null
        ? Math.max(
            largest(falling, ({ fall, seconds }) => fall / seconds),
            Math.abs(growths[number]!),
          ) || 1
        : ROUNDING * growths[number]! > produceRates[number]!
          ? 0
          : produceRates[number]! - growths[number]!;
    const ends = new Float64Array(times.length).fill(lags[0]!);
    // A consumer without lag has spare time, which the lag does not show.
    for (const [at, { seconds, fall, isIdle }] of steps.entries())
      ends[at + 1] =
        ends[at]! + Math.max(0, consumeRate - (isIdle && lags.at(-1)! > negligible ? spare : 0)) * seconds - fall;
    return { ...draft, ends };
  });
}

/** Arrivals are assumed to be even, except that a series gets at least as much as its lag grows. */
function produceRatesOf(
  drafts: readonly Draft[],
  growths: readonly number[],
  known: KnownRates,
  negligible: number,
): number[] {
  const growth = sum(growths);
  const contradiction = (flag: string, change: number): UsageError =>
    new UsageError(
      `${flag} contradicts the readings, in which the lag ${change > 0 ? 'grows' : 'falls'} by ${about(Math.abs(change))} records per second`,
    );
  if (known.produceRate === null && known.groupRate === null) {
    const byMember = Map.groupBy(drafts.keys(), (at) => drafts[at]!.member);
    return drafts.map(({ member }, at) => {
      const own = byMember.get(member)!;
      if (member === null || own.every((each) => drafts[each]!.lags.at(-1)! <= negligible))
        return Math.max(0, growths[at]!);
      const change = sum(own, (each) => growths[each]!);
      if (-change > ROUNDING * known.consumeRate!) throw contradiction('--consumer-ms-per-record', growth);
      return Math.max(0, growths[at]!, (known.consumeRate! + change) / own.length);
    });
  }
  if (growth > ROUNDING * (known.produceRate ?? Infinity)) throw contradiction('The produce rate', growth);
  if (-growth > ROUNDING * (known.groupRate ?? Infinity)) throw contradiction('--consume-rate', growth);
  const total = Math.max(0, known.produceRate ?? known.groupRate! + growth);
  // If one series grows faster than its even share, the traffic is skewed, and the consumers are assumed to be equal.
  const isSkewed = growths.some((each) => each > (ROUNDING * total) / drafts.length);
  return growths.map((each) =>
    Math.max(0, isSkewed ? each + Math.max(0, total - growth) / drafts.length : total / drafts.length),
  );
}
