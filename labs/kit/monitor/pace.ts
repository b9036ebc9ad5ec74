/**
 * Estimates produce and consume rates from sampled offsets, and derives the trend of the lag.
 *
 * A committed offset advances in steps. The consume rate is therefore measured from one commit to another. Otherwise
 * records that are processed but not yet committed would make a steady consumer look erratic.
 */
import { drainSeconds } from '@mqlab/bench/common/drain-time.ts';
import { withoutSeek } from '@mqlab/core/client/admin/lag.ts';
import { sum } from '@mqlab/core/support/lists.ts';
import type { Series } from './history.ts';

export interface Pace {
  /** Records per second, or null if there are too few samples. */
  readonly consumed: number | null;
  readonly produced: number | null;
  /** The time since the position last moved, or since the first sample. */
  readonly idleMs: number;
  /** The mean time between commits, or null before the second commit. */
  readonly stepMs: number | null;
}

/**
 * `none`: no lag. `steady`: constant lag. `stuck`: members but no commits. `unread`: no members. `early`: too few
 * samples. `unknown`: an offset could not be read, or the consumer may have started at the end.
 */
export type Trend = 'none' | 'steady' | 'draining' | 'growing' | 'stuck' | 'unread' | 'early' | 'unknown';

export interface Outlook {
  readonly trend: Trend;
  /** The time until the lag is zero at the current rates, or null if it is not shrinking. */
  readonly drainSeconds: number | null;
  /** The change of the lag in records per second. */
  readonly growth: number | null;
}

const WINDOW_MS = 30_000;
/** A rate needs samples that span at least this long. */
const WATCHED_MS_MIN = 2_500;
const STALL_MS_MIN = 6_000;
/** A consumer is stalled if a commit takes this many times longer than usual. */
const STALL_STEPS = 1.4;
/** A relative difference between the rates below this is noise. */
const CHANGE_MIN = 0.05;

export function paceOf(positions: Series, ends: Series, now: number): Pace {
  const { times, values } = positions;
  const steps: number[] = [];
  for (let at = 1; at < values.length; at++) if (values[at] !== values[at - 1]) steps.push(at);
  const last = steps.at(-1);
  const idleMs = now - (times[last ?? 0] ?? now);
  const stepMs = steps.length < 2 ? null : (times[last!]! - times[steps[0]!]!) / (steps.length - 1);
  return { consumed: consumedOf(positions, steps, idleMs), produced: speedOf(ends, now), idleMs, stepMs };
}

function consumedOf({ times, values }: Series, steps: readonly number[], idleMs: number): number | null {
  const last = steps.at(-1);
  if (last === undefined) return idleMs >= WATCHED_MS_MIN * 2 ? 0 : null;
  // Use the commits in the window, and at least three.
  const from = times[last]! - WINDOW_MS;
  const recent = steps.findIndex((at) => times[at]! >= from);
  const used = steps.slice(Math.max(0, Math.min(recent, steps.length - 3)));
  const between = (series: readonly number[], nth: number): number => series[used[nth + 1]!]! - series[used[nth]!]!;
  const commits = used.slice(1).map((_, nth) => ({ ms: between(times, nth), records: between(values, nth) }));
  const work = withoutSeek(commits, ({ records }) => records);
  const ms = sum(work, (each) => each.ms);
  return ms < WATCHED_MS_MIN ? null : (sum(work, ({ records }) => records) / ms) * 1000;
}

/** The rate of an offset that advances continuously, such as the end offset. */
export function speedOf({ times, values }: Series, now: number): number | null {
  const first = times.findIndex((time) => time >= now - WINDOW_MS);
  const last = times.length - 1;
  if (first < 0 || times[last]! - times[first]! < WATCHED_MS_MIN) return null;
  return Math.max(0, ((values[last]! - values[first]!) / (times[last]! - times[first]!)) * 1000);
}

/**
 * Sums series that were sampled at the same times, starting when all of them have values. A member may read its
 * partitions one after another, so only their sum shows its rate.
 */
export function sumSeries(all: readonly Series[]): Series {
  const from = Math.max(...all.map(({ times }) => times[0] ?? Number.POSITIVE_INFINITY));
  const sums = new Map<number, { sum: number; count: number }>();
  for (const { times, values } of all)
    for (const [at, time] of times.entries()) {
      if (time < from) continue;
      const each = sums.get(time);
      if (each === undefined) sums.set(time, { sum: values[at]!, count: 1 });
      else {
        each.sum += values[at]!;
        each.count++;
      }
    }
  const whole = [...sums].filter(([, { count }]) => count === all.length);
  return { times: whole.map(([time]) => time), values: whole.map(([, { sum }]) => sum) };
}

export function isStalled({ idleMs, stepMs }: Pace): boolean {
  return idleMs >= Math.max(STALL_MS_MIN, (stepMs ?? 0) * STALL_STEPS);
}

export function outlookOf(lag: number, pace: Pace, isRead: boolean): Outlook {
  const { consumed, produced, idleMs, stepMs } = pace;
  if (lag <= 0) return { trend: 'none', drainSeconds: 0, growth: null };
  if (isStalled(pace)) return { trend: isRead ? 'stuck' : 'unread', drainSeconds: null, growth: produced };
  if (consumed === null || produced === null) return { trend: 'early', drainSeconds: null, growth: null };
  // There has been no commit yet, but it is too early to call that a stall.
  if (consumed === 0) return { trend: 'early', drainSeconds: null, growth: produced };
  const growth = produced - consumed;
  // Records produced since the last commit are not a backlog.
  const isOwed = lag <= (produced * 1.5 * (stepMs ?? 0)) / 1000;
  if (isOwed || Math.abs(growth) < produced * CHANGE_MIN) return { trend: 'steady', drainSeconds: null, growth: 0 };
  if (growth > 0) return { trend: 'growing', drainSeconds: null, growth };
  // Part of the lag is already processed but not yet committed.
  const left = Math.max(0, lag - (consumed * Math.min(idleMs, stepMs ?? 0)) / 1000);
  return { trend: 'draining', drainSeconds: drainSeconds(left, consumed, produced), growth };
}

const WORST: readonly Trend[] = ['stuck', 'unread', 'growing', 'unknown', 'early', 'draining', 'steady', 'none'];

/** Combines the outlooks of several consumers. The lag is drained when the slowest one has finished. */
export function worstOf(outlooks: readonly Outlook[]): Outlook {
  const trend = WORST.find((each) => outlooks.some((one) => one.trend === each)) ?? 'unknown';
  const drains = outlooks.map((each) => each.drainSeconds ?? 0);
  const growths = outlooks.flatMap(({ growth }) => (growth === null ? [] : [growth]));
  return {
    trend,
    drainSeconds: trend === 'draining' || trend === 'none' ? Math.max(0, ...drains) : null,
    growth: growths.length === 0 ? null : growths.reduce((all, each) => all + each, 0),
  };
}

/**
 * Estimates the age of the oldest unconsumed record from the time at which the end offset passed `position`. `isMore`
 * means that it is older than the samples. Returns null if there is no lag.
 */
export function lagAgeOf(
  position: number,
  ends: Series,
  now: number,
): { readonly ms: number; readonly isMore: boolean } | null {
  const { times, values } = ends;
  const last = values.length - 1;
  if (last < 0 || position >= values[last]!) return null;
  const after = values.findIndex((end) => end > position);
  if (after === 0) return { ms: now - times[0]!, isMore: true };
  const [before, then] = [values[after - 1]!, values[after]!];
  const share = (position - before) / (then - before);
  return { ms: now - (times[after - 1]! + share * (times[after]! - times[after - 1]!)), isMore: false };
}
