/** Parses sizes and rates. A unit is required, because `100M` could mean bytes, bits or messages. */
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
