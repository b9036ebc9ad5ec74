/** Parses sizes, rates, durations and numbers. A rate needs a unit, because `100M` could be bytes, bits or messages. */
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';

const QUANTITY = /^(\d{1,3}(?:,\d{3})+|\d+(?:\.\d+)?(?:e\+?\d+)?)\s*(?:([kmgtp])(i?))?(.*)$/i;
const QUANTITY_MAX = 1e18;

/** Returns the number times its prefix, and the rest of the unit. The number is NaN if it is out of range. */
function split(text: string): readonly [value: number, unit: string] {
  const [, digits = '', prefix, binary, unit = ''] = QUANTITY.exec(text.trim()) ?? [];
  const power = prefix === undefined ? 0 : 'kmgtp'.indexOf(prefix.toLowerCase()) + 1;
  const value = Number(digits.replaceAll(',', '')) * (binary ? 1024 : 1000) ** power;
  return [value >= 1 && value <= QUANTITY_MAX ? value : Number.NaN, unit];
}

/**
 * Parses `16TB` or `64 GiB` into bytes.
 *
 * @param name The flag or field, for the error message.
 */
export function parseSize(name: string, text: string): number {
  const [value, unit] = split(text);
  if (value > 0 && /^b$/i.test(unit)) return value;
  throw new UsageError(`${name} ${text}: expected a positive size with a unit, such as 16TB, 500GB or 64GiB`);
}

/** Parses `100MB/s`, `100 MiB/s`, `10Gbit/s`, `10Gbps` or `2TB/day` into bytes per second. Rejects `100Mb/s`. */
export function parseRate(name: string, text: string): number {
  const [value, unit] = split(text);
  if (value > 0) {
    if (/^B\/s(ec)?$/.test(unit)) return value;
    if (/^B\/d(ay)?$/.test(unit)) return value / 86_400;
    if (/^([bB]its?\/s|bps)$/.test(unit)) return value / 8;
  }
  const hint = unit === 'b/s' ? '. Write B for bytes or bit for bits' : '';
  throw new UsageError(
    `${name} ${text}: expected a positive rate with a unit, such as 100MB/s, 100MiB/s or 10Gbit/s${hint}`,
  );
}

const UNITS: readonly (readonly [name: RegExp, seconds: number])[] = [
  [/^s(ec(ond)?s?)?$/, 1],
  [/^m(in(ute)?s?)?$/, 60],
  [/^h((ou)?rs?)?$/, 3600],
  [/^d(ays?)?$/, 86_400],
  [/^w(eeks?)?$/, 604_800],
];

/** Parses `3d`, `72h`, `1.5d` or `3 days` into seconds. Rejects `1M`, which many tools read as a month. */
export function durationSeconds(flag: string, text: string): number {
  const match = /^(\d+(?:\.\d+)?)\s*([a-z]+)$/i.exec(text.trim());
  if (match?.[2] === 'M')
    throw new UsageError(
      `${flag} ${text}: M could mean minutes or months. Write ${match[1]}min, or a number of days such as 30d`,
    );
  const unit = UNITS.find(([name]) => name.test(match?.[2]?.toLowerCase() ?? ''))?.[1];
  const seconds = Number(match?.[1]) * (unit ?? Number.NaN);
  if (seconds > 0 && Number.isFinite(seconds)) return seconds;
  throw new UsageError(
    `${flag} ${text}: expected a positive duration with a unit (s, m, h, d or w), such as 3d or 72h`,
  );
}

export interface Limits {
  readonly min: number;
  readonly max: number;
  readonly whole?: boolean;
  /** Which suffixes are allowed. Without a unit, they are k, M, G and T. */
  readonly unit?: 'bytes' | 'share';
}

const MULTIPLES = ['', 'k', 'm', 'g', 't'];

/** Parses `1e6`, `1,000,000`, `1M` or `0.5`. Sizes also accept `100KB` and `64KiB`, and shares accept `60%`. */
export function numberWithin(flag: string, text: string, { min, max, whole = false, unit }: Limits): number {
  const match = /^([\d.,]+(?:e\+?\d+)?)\s*([a-z%]*)$/i.exec(text.trim());
  const digits = match?.[1] ?? '';
  const plain = /^\d{1,3}(,\d{3})+(\.\d+)?$/.test(digits) ? digits.replaceAll(',', '') : digits;
  const times = multipleOf(match?.[2]?.toLowerCase() ?? '', unit);
  const number = /^\d+(\.\d+)?(e\+?\d+)?$/i.test(plain) ? Number(plain) * times : Number.NaN;
  // Rounds away binary floating-point error, so that 1.1M is exactly 1,100,000.
  const value = times > 1 ? Number(number.toPrecision(12)) : number;
  if (value >= min && value <= max && (!whole || Number.isInteger(value))) return value;
  const kind = whole ? 'an integer' : 'a number';
  const example = unit === 'bytes' ? ', such as 1024, 100KB or 64KiB' : unit === 'share' ? ', such as 0.6 or 60%' : '';
  throw new UsageError(`${flag} ${text}: expected ${kind} from ${min} to ${max.toLocaleString('en-US')}${example}`);
}

function multipleOf(suffix: string, unit: Limits['unit']): number {
  if (unit === 'share') return suffix === '%' ? 0.01 : suffix === '' ? 1 : Number.NaN;
  const match = /^([kmgt]?)(ib|b|)$/.exec(suffix);
  if (match === null || (match[2] !== '' && unit !== 'bytes') || suffix === 'ib') return Number.NaN;
  return (match[2] === 'ib' ? 1024 : 1000) ** MULTIPLES.indexOf(match[1]!);
}
