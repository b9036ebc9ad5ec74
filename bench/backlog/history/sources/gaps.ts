/** Decides which gaps of a sheet bear on the last reading. Those are omissions, and the others get a remark. */
import { POLL_RECORDS } from '../../live/stalls.ts';
import type { Omission } from '../../omissions.ts';
import { time as timeEn } from '../../output/units.en.ts';
import { time as timeZh } from '../../output/units.zh.ts';
import { GRACE } from '../coverage.ts';
import { where } from './messages.ts';
import type { Candidate } from './overlaps.ts';
import type { Sheet } from './sheet.ts';

/** An exporter can read the committed offset this much later than the log end offset. */
const SKEW_SECONDS = 60;
const PAUSE = { ratio: 10, seconds: 300 } as const;
const NAMES_SHOWN = 3;

/** @param seconds The time of each row of the sheet. */
export function omissionsOfSheet(
  sheet: Sheet,
  seconds: readonly number[],
  times: Float64Array,
  series: readonly Candidate[],
): Omission[] {
  const now = times.at(-1)!;
  const empty = new Set(sheet.flags.prometheus === undefined ? seconds.filter((time) => time > now) : []);
  if (empty.size === 1 && times.length >= GRACE.readings) {
    const place = sheet.moments[seconds.findIndex((time) => time > now)]!;
    sheet.remark(`The last time has no values (${where(place)}).`, `最后一个时间点没有数值（第 ${place.line} 行）。`);
  } else if (empty.size > 0) for (const { name } of series) sheet.omit('not-current', name || 'lag');

  for (const { name, ends, excess } of series) {
    const rate = ((ends?.at(-1) ?? 0) - (ends?.at(-2) ?? Infinity)) / (now - times.at(-2)!) || 0;
    if (excess > Math.max(2 * POLL_RECORDS, SKEW_SECONDS * rate)) sheet.omit('beyond-log-end', name || 'lag');
  }
  remarkOnPause(sheet, times);

  const areCurrent = Map.groupBy(sheet.gaps, ({ row }) => row === undefined || seconds[row]! >= now);
  const [current, earlier] = [areCurrent.get(true) ?? [], areCurrent.get(false) ?? []];
  const texts = [...new Set(earlier.map(({ name }) => name))].slice(-NAMES_SHOWN).join(', ');
  if (texts !== '') sheet.remark(`An earlier reading was incomplete: ${texts}.`, `较早的读数有不完整之处：${texts}。`);
  return [...Map.groupBy(current, ({ kind }) => kind)].map(([kind, own]) => ({
    kind,
    names: [...new Set(own.map(({ name }) => name))],
  }));
}

/** The readings on both sides of a pause are exact, but a peak within it is averaged out. */
function remarkOnPause({ remark }: Sheet, times: Float64Array): void {
  const stepAt = (at: number): number => times[at]! - times[at - 1]! || 0;
  let longest = 0;
  for (let at = 1; at < times.length && times.length > 3; at++)
    if (stepAt(at) > Math.max(PAUSE.seconds, PAUSE.ratio * Math.max(stepAt(at - 1), stepAt(at + 1))))
      longest = Math.max(longest, stepAt(at));
  if (longest === 0) return;
  remark(
    `The readings have a gap of ${timeEn(longest)}, which may hide a peak.`,
    `读数中断过 ${timeZh(longest)}，可能漏掉了高峰。`,
  );
}
