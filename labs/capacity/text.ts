/** Formats the quantities of a capacity plan. */
import type { Hardware } from '@mqlab/bench/capacity/model/question.ts';
import { MONTH_SECONDS, YEAR_SECONDS } from '@mqlab/bench/capacity/model/units.ts';
import { percent, quantity, rate, size } from '@mqlab/bench/quantities.ts';
import { counted, formatNumber } from '@mqlab/reports/format.ts';

export const dollars = (amount: number): string => `$${formatNumber(Math.round(amount))}`;

export { counted, percent, quantity, rate, size };

export function time(seconds: number): string {
  if (seconds >= YEAR_SECONDS) return counted(seconds / YEAR_SECONDS, 'year');
  if (seconds >= 3 * MONTH_SECONDS) return counted(seconds / MONTH_SECONDS, 'month');
  if (seconds >= 2 * 86_400) return counted(seconds / 86_400, 'day');
  return seconds === 3600 ? '1 h' : quantity(seconds, 's');
}

/** Such as `7 TB`, or `11 × 7 TB` for several disks. */
export function perDisk({ disks = 1 }: Hardware, total: number, format: (value: number) => string): string {
  return disks > 1 ? `${disks} × ${format(total / disks)}` : format(total);
}

/** Rounds up, so that a minimum is still enough as it is printed. */
export function sizeAtLeast(bytes: number): string {
  const step = 10 ** (Math.floor(Math.log10(bytes)) - 2);
  return size(Math.ceil(bytes / step) * step);
}
