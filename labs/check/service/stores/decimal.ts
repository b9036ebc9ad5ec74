/** Exact sums of decimals and 64-bit integers. Eighteen decimal places are kept. */

/** A number times 10^18. */
export type Decimal = bigint;

const PLACES = 18;
export const ONE: Decimal = 10n ** BigInt(PLACES);
const NUMBER = /^(-?)(0|[1-9]\d{0,79})(?:\.(\d+))?(?:e([+-]\d{1,2}|\d))?$/i;

/** Undefined if the text is not a number. `007` is a code, not a number. */
export function parseDecimal(text: string): Decimal | undefined {
  const [, sign, whole, fraction = '', exponent = '0'] = NUMBER.exec(text) ?? [];
  if (whole === undefined) return undefined;
  const shift = PLACES + Number(exponent) - fraction.length;
  const digits = BigInt(whole + fraction);
  const unit = 10n ** BigInt(Math.abs(shift));
  const size = shift >= 0 ? digits * unit : (digits + unit / 2n) / unit;
  return sign === '-' ? -size : size;
}

export function toNumber(value: Decimal): number {
  return Number(`${value}e-${PLACES}`);
}

export function signed(value: number): string {
  return `${value < 0 ? '' : '+'}${Number(value.toPrecision(15))}`;
}
