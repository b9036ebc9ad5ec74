/** Formats counts, sizes and times. An unknown value is shown as a dash. */
import type { Words } from './words.ts';

const DASH = '–';
const whole = new Intl.NumberFormat('en');
const short = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });

export function countText(count: number | null): string {
  return count === null ? DASH : whole.format(Math.round(count));
}

export function speedText(perSecond: number | null, words: Words): string {
  if (perSecond === null) return DASH;
  return `${perSecond < 100 ? short.format(perSecond) : countText(perSecond)}${words.perSecond}`;
}

const SIZES = ['B', 'KB', 'MB', 'GB', 'TB'];

export function sizeText(bytes: number | null): string {
  if (bytes === null) return DASH;
  const step = bytes < 1 ? 0 : Math.min(SIZES.length - 1, Math.floor(Math.log10(bytes) / 3));
  return `${short.format(bytes / 1000 ** step)} ${SIZES[step]}`;
}

const UNITS = [
  ['days', 86_400],
  ['hours', 3600],
  ['minutes', 60],
] as const;

export function durationText(seconds: number | null, words: Words): string {
  if (seconds === null) return DASH;
  // Use a larger unit only from a value of 2, because "1 h" is too coarse.
  const [unit, size] = UNITS.find(([, each]) => seconds >= 2 * each) ?? (['seconds', 1] as const);
  const amount = unit === 'seconds' && seconds < 10 ? Math.ceil(seconds) : Math.round(seconds / size);
  const unitText = words.units[unit];
  return `${whole.format(amount)}${unitText.startsWith(' ') ? unitText : `\u00a0${unitText}`}`;
}

/** Formats a timestamp in local time with milliseconds. */
export function timeText(ms: number): string {
  const at = new Date(ms);
  if (Number.isNaN(at.getTime())) return String(ms);
  const two = (number: number): string => String(number).padStart(2, '0');
  const day = `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())}`;
  return `${day} ${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}.${String(at.getMilliseconds()).padStart(3, '0')}`;
}
