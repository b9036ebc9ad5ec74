/** Parses the values of one table. The other values decide whether `1,234` is a thousand or a fraction. */
import { numberWithin } from '@mqlab/core/support/units.ts';
import { errorAt, type Place, quoted, type Remark } from './messages.ts';
import type { Values } from './sheet.ts';

type Mark = '.' | ',';

const MISSING = /^(|-+|–|—|null|nil|none|nan|#?n\/?a|undefined|unknown|no data|\\N)$/i;
const COUNT = /^(?!.{100})['~+]?([-−]?)(\d+(?:[\s'’_]\d{3})*[\d.,]*|[.,]\d+)(e[+-]?\d+)?\s*(\D*)$/i;
const GROUPED = { '.': /^(\d*|[1-9]\d{0,2}(,\d\d)*(,\d{3})+)(\.\d*)?$/, ',': /^(\d*|[1-9]\d{0,2}(\.\d{3})+)(,\d+)?$/ };
const otherMark = (mark: Mark): Mark => (mark === '.' ? ',' : '.');

export const isMissing = (cell: string): boolean => MISSING.test(cell);

/** Also true for a duration, a size or a rate. */
export const isQuantity = (cell: string): boolean => COUNT.test(cell);

const multiples = new Map<string, number>([['', 1]]);

function multipleOf(suffix: string): number {
  // In a chart, these are minutes and bytes.
  if (suffix === 'm' || suffix === 'B') return Number.NaN;
  try {
    if (!multiples.has(suffix)) multiples.set(suffix, numberWithin('', `1 ${suffix}`, { min: 1, max: 1e12 }));
    return multiples.get(suffix)!;
  } catch {
    return Number.NaN;
  }
}

export const isCount = (cell: string): boolean => multipleOf(COUNT.exec(cell)?.[4] ?? 'm') > 0;

interface Unclear {
  readonly place: Place;
  readonly cell: string;
  /** These hold the larger value until the end of the file. */
  readonly rows: Map<Values, number[]>;
  endsInZero: boolean;
}

export class Counts {
  readonly #decimalMarks = new Set<Mark>();
  readonly #unclear = new Map<Mark, Unclear>();
  #largestPlain = -1;
  #negative: string | undefined;

  /** Exporters write -1 without a committed offset, and less if a commit follows their reading of the log end offset. */
  store(cell: string, values: Values, row: number, place: Place): void {
    if (/^\d{1,16}$/.test(cell)) {
      values.set(row, Number(cell));
      this.#largestPlain = Math.max(this.#largestPlain, Number(cell));
      return;
    }
    if (isMissing(cell)) return;
    const [, sign, written = '?', exponent = '', suffix = ''] = COUNT.exec(cell.normalize('NFKC')) ?? [];
    const digits = written.replace(/[\s'’_]/g, '');
    const fits = (['.', ','] as const).filter((mark) => GROUPED[mark].test(digits));
    const mark = /[.,]/.exec(digits)?.[0] as Mark | undefined;
    const isUnclear = mark !== undefined && fits.length === 2 && exponent === '' && (suffix === '' || mark === ',');
    const decimal = isUnclear ? otherMark(mark) : fits.length === 2 ? (mark ?? '.') : fits[0];
    const plain = decimal === undefined ? '?' : digits.replaceAll(otherMark(decimal), '').replace(',', '.');
    const value = Number((Number(plain + exponent) * multipleOf(suffix)).toPrecision(15));
    if (!(value <= Number.MAX_SAFE_INTEGER))
      throw errorAt(place, `${quoted(cell)} is not a number of records. Expected a value such as 2150000 or 2.15 Mil`);
    if (sign !== '') {
      if (value === 1) return;
      values.set(row, -value);
      this.#negative ??= cell;
      return;
    }
    values.set(row, value);
    if (isUnclear) {
      const unclear = this.#unclear.get(mark) ?? { place, cell, rows: new Map(), endsInZero: false };
      this.#unclear.set(mark, unclear);
      if (!unclear.rows.has(values)) unclear.rows.set(values, []);
      unclear.rows.get(values).push(row);
      unclear.endsInZero ||= digits.endsWith('0');
    } else if (mark !== undefined) this.#decimalMarks.add(decimal!);
  }

  end(delimiter: string, remark: Remark): void {
    if (this.#negative !== undefined)
      remark(
        `Negative lags, such as ${quoted(this.#negative)}, are read as 0.`,
        `负的积压值（如 ${quoted(this.#negative)}）按 0 处理。`,
      );
    for (const [mark, { place, cell, rows, endsInZero }] of this.#unclear) {
      if (this.#decimalMarks.size === 1) {
        if (!this.#decimalMarks.has(mark)) continue;
        for (const [values, list] of rows) for (const row of list) values.set(row, values.at(row) / 1000);
        continue;
      }
      // A format that writes 950 without decimals does not pad 1.2 to 1.200.
      const isGrouping = mark === delimiter || (endsInZero && this.#largestPlain > 0 && this.#largestPlain < 1000);
      const whole = cell.replace(mark, '');
      if (!isGrouping || this.#decimalMarks.size > 1) {
        throw errorAt(
          place,
          `${quoted(cell)} is ambiguous: "${mark}" could separate thousands or decimals. ` +
            'Write whole numbers without separators. In Grafana, turn off "Formatted data"',
        );
      }
      remark(`${quoted(cell)} is read as ${whole}.`, `${quoted(cell)} 按 ${whole} 读取。`);
    }
  }
}
