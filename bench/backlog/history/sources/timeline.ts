/** Gives each reading its time in seconds, from the written times or from `--interval`. */

import { percentile } from '@mqlab/core/support/statistics.ts';
import { DAY_SECONDS, durationSeconds } from '@mqlab/core/support/units.ts';
import { errorAt, type Remark, where } from './messages.ts';
import type { Moment, Sheet } from './sheet.ts';

interface Timeline {
  /** One for each row of the sheet, in any order. */
  readonly seconds: readonly number[];
  readonly kind: 'epoch' | 'written' | 'interval';
}

const HOUR = 3600;
const USE_ISO = 'Write the times as 2025-01-31 14:00:00';

const stepsOf = (times: readonly number[]): number[] => times.slice(1).map((time, at) => time - times[at]!);
const modulo = (value: number, period: number): number => ((value % period) + period) % period;
/** A step that occurs. The mean of the two in the middle may be halfway to a gap. */
const usualStep = (steps: readonly number[]): number => (steps.length === 0 ? 0 : percentile(steps, 50));

export function timelineOf({ moments, flags, remark }: Sheet): Timeline {
  const interval = flags.interval === undefined ? undefined : durationSeconds('--interval', flags.interval);
  if (interval === undefined && moments.every(({ stamp, fallback }) => stamp ?? fallback)) {
    if (moments.length > 1 && moments.some(({ stamp }) => stamp === null))
      remark(
        'The readings have no times, so each is dated by its latest commit (--interval).',
        '读数不带时间，按各自最近一次提交 offset 的时间计算（--interval）。',
      );
    for (const moment of moments) moment.stamp ??= moment.fallback!;
  }
  const untimed = moments.find(({ stamp }) => stamp === null);
  if (untimed !== undefined) {
    if (interval !== undefined || moments.length === 1)
      return { seconds: moments.map((_, row) => row * (interval ?? 0)), kind: 'interval' };
    throw errorAt(
      untimed,
      `there are ${moments.length} readings, and this one has no time. ` +
        'Pass the time between readings, such as --interval 5m, or put the output of `date` above each',
    );
  }
  const { frame } = moments[0]!.stamp!;
  const other = moments.find(({ stamp }) => stamp!.frame !== frame);
  if (other !== undefined)
    throw errorAt(other, `this time or that of ${where(moments[0]!)} lacks the date or the time zone. ${USE_ISO}`);
  const orders = dateOrders(moments, frame);
  let seconds = orders[0]!;
  if (frame === 'clock') seconds = acrossMidnight(moments, seconds);
  if (['clock', 'local', 'yearless'].includes(frame)) seconds = acrossClockChanges(moments, seconds, remark);
  if (interval !== undefined && moments.length > 1 && Math.abs(usualStep(stepsOf(seconds))) !== interval)
    remark('The readings have their own times, so --interval is ignored.', '读数自带时间，已忽略 --interval。');
  const isCertain = orders.every((order) => order[0] === seconds[0]);
  return { seconds, kind: frame === 'utc' && isCertain ? 'epoch' : 'written' };
}

/** The times for each order of day and month that fits. All have the same intervals. */
function dateOrders(moments: readonly Moment[], frame: string): number[][] {
  const all = [0, 1, 2].map((order) => moments.map(({ stamp }) => stamp!.seconds[order]!));
  let orders = all.filter((times) => !times.some(Number.isNaN));
  if (orders.length === 0) {
    const row = Math.max(...all.map((times) => times.findIndex(Number.isNaN)));
    throw errorAt(moments[row]!, `day and month are in another order than in the dates before. ${USE_ISO}`);
  }
  if (frame === 'yearless')
    orders = orders.map((times) =>
      times.map((time) => modulo(time - times[0]! + 182 * DAY_SECONDS, 365 * DAY_SECONDS) + times[0]!),
    );
  const steps = orders.map(stepsOf);
  const differs = steps[0]!.findIndex((step, at) => steps.some((each) => Math.abs(each[at]! - step) > 1));
  if (differs < 0) return orders;
  // Readings that continue evenly through midnight have not skipped a month.
  const even = orders.filter((_, order) => {
    const sizes = steps[order]!.map(Math.abs);
    return sizes[differs]! <= Math.min(2 * usualStep(sizes), DAY_SECONDS / 2);
  });
  if (even.length === 1) return even;
  throw errorAt(
    moments[differs + 1]!,
    `the date is ambiguous: day/month and month/day give different intervals. ${USE_ISO}`,
  );
}

/** Puts each time of day on the day that is nearest to the reading before it. */
function acrossMidnight(moments: readonly Moment[], times: readonly number[]): number[] {
  const written = stepsOf(times);
  if (written.every((step) => step >= 0)) return [...times];
  const result = [times[0]!];
  for (const [at, each] of written.entries()) {
    const step = modulo(each + DAY_SECONDS / 2, DAY_SECONDS) - DAY_SECONDS / 2;
    if (Math.abs(step) > DAY_SECONDS / 4)
      throw errorAt(moments[at + 1]!, `without a date, this time could be before or after the one above. ${USE_ISO}`);
    result.push(result[at]! + step);
  }
  return result;
}

/** Removes the hour that daylight saving time repeats or skips at night, between evenly spaced readings. */
function acrossClockChanges(moments: readonly Moment[], times: readonly number[], remark: Remark): number[] {
  const steps = stepsOf(times);
  const usual = usualStep(steps);
  const direction = Math.sign(usual);
  if (steps.length < 3 || Math.abs(usual) > HOUR) return [...times];
  let shift = 0;
  return times.map((time, row) => {
    const moment = moments[row]!;
    if (moments[row - 1]?.file !== moment.file) return time + shift;
    const extra = direction * (steps[row - 1]! - usual);
    if (Math.abs(Math.abs(extra) - HOUR) > Math.abs(usual) / 4) return time + shift;
    const after = direction > 0 ? time : times[row - 1]!;
    const date = new Date(1000 * after);
    const hour = date.getUTCHours();
    const isSeason = moment.stamp!.frame === 'local' && date.getUTCDay() === 0 && isChangeWeek(date, extra > 0);
    const fits = extra > 0 ? isSeason && hour >= 2 : isSeason || direction * steps[row - 1]! < 0;
    if (!fits || hour > 4 || modulo(after, HOUR) > 1.25 * Math.abs(usual)) return time + shift;
    shift -= direction * Math.sign(extra) * HOUR;
    remark(
      `The time jumps by an hour at ${where(moment)}, which is read as a daylight saving time change.`,
      `第 ${moment.line} 行的时间跳变了一小时，按夏令时切换处理。`,
    );
    return time + shift;
  });
}

/** The weeks of North America, Europe, New Zealand and Australia, by their first day as MMDD. */
function isChangeWeek(date: Date, isForward: boolean): boolean {
  const day = 100 * (date.getUTCMonth() + 1) + date.getUTCDate();
  return (isForward ? [308, 325, 924, 1001] : [1101, 1025, 401]).some((first) => day >= first && day < first + 7);
}
