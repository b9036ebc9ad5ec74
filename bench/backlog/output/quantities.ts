/** Formats the numbers of a forecast. */

import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { formatNumber } from '@mqlab/reports/format.ts';

export const count = (value: number): string => formatNumber(Math.round(value));
/** An estimate has three significant digits. */
export const about = (value: number): string => formatNumber(Number(value.toPrecision(3)));
/** The size of a rate that was fitted, without its rounding errors. */
export const perSecond = (rate: number): string => about(Math.round(Math.abs(rate) * 1000) / 1000);
/** A limit must not be rounded up. */
export const atMost = (value: number): string => {
  const unit = Math.min(1, 10 ** (Math.floor(Math.log10(value)) - 2));
  return formatNumber(Math.floor(value / unit + 1e-9) * unit);
};
export const percent = (share: number): string => `${about(share * 100)}%`;

const UNIT_SECONDS = { s: 1, min: 60, h: 3600, days: DAY_SECONDS } as const;
type TimeUnit = keyof typeof UNIT_SECONDS;

export function timeUnitOf(seconds: number): readonly [unit: TimeUnit, seconds: number] {
  const unit = seconds < 120 ? 's' : seconds < 3600 ? 'min' : seconds < 2 * DAY_SECONDS ? 'h' : 'days';
  return [unit, UNIT_SECONDS[unit]];
}

export function duration(seconds: number, units: Readonly<Record<TimeUnit, string>>): string {
  const [unit, each] = timeUnitOf(seconds);
  return `${about(unit === 's' ? Math.max(1, Math.round(seconds)) : seconds / each)} ${units[unit]}`;
}

export const NAMES_SHOWN_MAX = 3;
