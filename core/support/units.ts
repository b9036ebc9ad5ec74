/**
 * Parses sizes, rates, durations and numbers as operators write them.
 *
 * Invariant: a text with two readings, such as `100Mb/s` or the time `1M`, is an error that names both.
 */

import { inDigits } from './numerals.ts';
import { UsageError } from './usage-error.ts';

const QUANTITY_MAX = 1e18;
export const DAY_SECONDS = 86_400;
export const DAY_MS = 1000 * DAY_SECONDS;
/** A twelfth of a year, which is the 730 hours that providers bill. */
export const MONTH_SECONDS = (365 * DAY_SECONDS) / 12;
export const YEAR_SECONDS = 365 * DAY_SECONDS;

const NUMBER = /^((?:[1-9]\d{0,2}(?:[,_' ]\d{3})+(?!\d)|\d+)(?:\.\d+)?|\.\d+)(e[+-]?\d+)?\s*(.*)$/i;

/** Replaces full-width characters, unusual spaces and Chinese numerals. */
function normalized(text: string): string {
  return inDigits(text.normalize('NFKC').replaceAll('’', "'").replace(/\s+/g, ' ').trim());
}

/** Returns the leading number, which is NaN if there is none, and the rest. */
function split(text: string): readonly [value: number, rest: string] {
  const [, digits, exponent = '', rest = ''] = NUMBER.exec(normalized(text)) ?? [];
  return [digits === undefined ? Number.NaN : Number(digits.replace(/[,_' ]/g, '') + exponent), rest];
}

const AMOUNT = /^(?:(kilo|mega|giga|tera|peta)|([kmgtp])(i)?)? ?(bytes?|bits?|b|字节|)$/i;

/** Splits a unit such as `MiB` into its multiple and the rest. The multiple is NaN if the unit is unknown. */
function amountOf(unit: string): readonly [multiple: number, rest: string] {
  const match = AMOUNT.exec(unit);
  if (match === null) return [Number.NaN, ''];
  const prefix = (match[1] ?? match[2])?.charAt(0).toLowerCase();
  return [(match[3] ? 1024 : 1000) ** (prefix === undefined ? 0 : 'kmgtp'.indexOf(prefix) + 1), match[4]!];
}

function bytesPer(unit: string): number {
  const [multiple, rest] = amountOf(unit);
  return /^bit/i.test(rest) ? Number.NaN : multiple;
}

/** Splits `12 × 4 TB` or `4TB x 12` into the number of devices and the text of one. */
function devicesOf(text: string): readonly [count: number, each: string] {
  const written = normalized(text);
  const before = /^(\d+) ?[x×*块] ?(\D?\d.*|[百千万]兆.*)$/i.exec(written);
  if (before !== null) return [Number(before[1]), before[2]!];
  const after = /^(.*[^\d ]) ?[x×*] ?(\d+)$/i.exec(written);
  return after === null ? [1, written] : [Number(after[2]), after[1]!];
}

/** Returns the 12 of `12x4TB` or `200MB/s x 12`, and undefined if the text has no count. */
export function deviceCountOf(text: string): number | undefined {
  const [count, each] = devicesOf(text);
  return each === normalized(text) ? undefined : count;
}

const CORES_MIN = 0.1;
const CORES_MAX = 1024;

/** Parses `8`, `1.5`, `8 vCPU`, `8核` or Kubernetes' millicores, such as `2000m`. */
export function parseCores(name: string, text: string): number {
  const [value, unit] = split(text);
  const isMilli = /^(m|milli(cores?|cpus?))$/.test(unit);
  const cores = isMilli ? value / 1000 : value * multipleOf(unit.replace(/^(c|v?(cores?|cpus?)|核)$/i, ''), undefined);
  if (cores >= CORES_MIN && cores <= CORES_MAX) return cores;
  throw new UsageError(`${name} ${text}: expected ${CORES_MIN} to ${CORES_MAX} cores, such as 8, 1.5 or 2000m`);
}

/**
 * Parses `16TB`, `2T`, `64 GiB`, `32Gi` or `12x4TB` into bytes.
 *
 * @param name The flag or field, for the error message.
 */
export function parseSize(name: string, text: string): number {
  return sizeOf(name, text, bytesPer);
}

/** Like `parseSize`, but `64G` and `64GB` are 64 GiB, because memory is sold in binary units. */
export function parseMemory(name: string, text: string): number {
  return sizeOf(name, text, (unit) => 1024 ** Math.round(Math.log(bytesPer(unit)) / Math.log(1024)));
}

/** Kubernetes prints some sizes in bytes, and `1.2Gi` in millibytes. A smaller number has probably lost its unit. */
const PLAIN_BYTES_MIN = 1e9;

function sizeOf(name: string, text: string, bytesPerUnit: (unit: string) => number): number {
  const [count, each] = devicesOf(text);
  const [value, unit] = split(each);
  const isPlain = value >= PLAIN_BYTES_MIN && (unit === '' || unit === 'm');
  const multiple = isPlain ? (unit === 'm' ? 0.001 : 1) : unit === '' ? Number.NaN : bytesPerUnit(unit);
  const bytes = count * value * multiple;
  if (bytes >= 1 && bytes <= QUANTITY_MAX) return bytes;
  throw new UsageError(`${name} ${text}: expected a positive size with a unit, such as 16TB, 500GB or 64GiB`);
}

const TIME_UNITS: readonly (readonly [name: RegExp, seconds: number])[] = [
  [/^([uμ]s|micros(econds?)?|微秒)$/, 1e-6],
  [/^(ms|msecs?|millis(econds?)?|毫秒)$/, 0.001],
  [/^(s(ec(ond)?s?)?|秒钟?)$/, 1],
  [/^(m(in(ute)?s?)?|分钟?)$/, 60],
  [/^刻钟$/, 900],
  [/^(h((ou)?rs?)?|hourly|个?(小时|钟头)|时)$/, 3600],
  [/^(d(ays?)?|daily|天|日)$/, DAY_SECONDS],
  [/^(w(ee)?ks?|w|weekly|周|个?星期)$/, 7 * DAY_SECONDS],
  [/^(mos?|mon(ths?)?|monthly|个?月)$/, MONTH_SECONDS],
  [/^(quarter(s|ly)?|个?季度?)$/, 3 * MONTH_SECONDS],
  [/^(y((ea)?rs?)?|yearly|annual(ly)?|annum|yoy|年)$/, YEAR_SECONDS],
];

/** Returns NaN for a word that is not a unit of time. */
export function secondsPer(word: string): number {
  const lower = word.toLowerCase();
  return TIME_UNITS.find(([name]) => name.test(lower))?.[1] ?? Number.NaN;
}

const PERIOD = /^(.*?) ?(?:(?:\/|每|\b(?:per|an?|each) ) ?(\S+)|\b([a-z]+ly|yoy))$/i;

/** Splits `GB per day` into `GB` and the seconds of a day. Null without a period. */
function periodOf(name: string, text: string, unit: string): readonly [amount: string, seconds: number] | null {
  const match = PERIOD.exec(unit);
  if (match === null) return null;
  const word = match[2] ?? match[3]!;
  if (/^m$/i.test(word))
    throw new UsageError(`${name} ${text}: ${word} could mean minute or month. Write /min or /month`);
  const [, count = 1, each = word] = /^([1-9]\d*)(?!M$)(\D+)$/.exec(word) ?? [];
  return [match[1]!, Number(count) * secondsPer(each)];
}

/** Parses `100MB/s`, `100 MBps`, `10Gbps`, `10GbE`, `12x200MB/s` or `500 GB per day` into bytes per second. */
export function parseRate(name: string, text: string): number {
  const [count, each] = devicesOf(text);
  const [value, written] = split(each);
  const isEthernet = /^g(b|ig)?e$/i.test(written);
  const unit = isEthernet ? 'Gbit/s' : written.replace(/bps$/, 'bit/s').replace(/ps$/i, '/s');
  const [amount, seconds] = periodOf(name, text, unit) ?? [unit, 1];
  const [multiple, kind] = amountOf(amount);
  const expected = `${name} ${text}: expected a positive rate with a unit, such as 100MB/s, 100MiB/s or 10Gbit/s`;
  // Only links are rated in bits, and always per second. `MBPS` has lost the case that tells bits from bytes.
  const isUnclear = seconds === 1 && (kind === 'b' || kind === '' || /BPS$/.test(written));
  if (isUnclear && value > 0 && multiple > 1) {
    const start = `${value}${amount[0]!.toUpperCase()}${/^.i/i.test(amount) ? 'i' : ''}`;
    throw new UsageError(`${expected}. This could mean ${start}B/s (bytes) or ${start}bit/s (bits)`);
  }
  const rate = (count * value * multiple) / (/^bit/i.test(kind) ? 8 : 1) / seconds;
  if (amount !== unit && amount !== '' && !isUnclear && rate > 0 && rate <= QUANTITY_MAX) return rate;
  throw new UsageError(expected);
}

const CHINESE_LINK = /^(双|[\d.]+)? ?([百千万]?)兆(?:以太)?(?:网[卡络口]?|[光电]?口|带宽)?$/;
const MEGABITS: Readonly<Record<string, number>> = { '': 1, 百: 100, 千: 1000, 万: 10_000 };

/** Like `parseRate`, but links are rated in bits, so `25G`, `10Gb/s`, `千兆` and `2x万兆` have one reading. */
export function parseLinkSpeed(name: string, text: string): number {
  const [count, each] = devicesOf(text);
  const chinese = CHINESE_LINK.exec(each);
  const short = /^([\d.]+) ?([GgMm])(?:b(?:\/s)?|bit|bE)?$/.exec(each);
  let megabits = Number.NaN;
  if (short !== null) megabits = Number(short[1]) * (/g/i.test(short[2]!) ? 1000 : 1);
  else if (chinese !== null && each !== '兆')
    megabits = (chinese[1] === '双' ? 2 : Number(chinese[1] ?? 1)) * MEGABITS[chinese[2]!]!;
  const rate = (count * megabits * 1e6) / 8;
  return rate > 0 && rate <= QUANTITY_MAX ? rate : parseRate(name, text);
}

const ISO_DURATION = /^P([\d.YMWD]*)(?:T(\d[\d.HMS]*))?$/;

/** Spells out ISO 8601's `P1MT12H`, and Grafana's `1 hour, 30 minutes` and `01:30:00`. */
function withTimeUnits(text: string): string {
  return normalized(text)
    .replace(ISO_DURATION, (_, date, time = '') => (date.replace('M', 'mo') + time).toLowerCase())
    .replace(/(\d+):([0-5]\d):([0-5]\d)$/, '$1h$2m$3s')
    .replace(/(?<=[a-z])(,| and) (?=\d)/gi, ' ');
}

/** Parses `3d`, `1.5 days`, `1d12h`, `604800000ms`, `6months`, `半小时` or `P7D` into seconds. Rejects `1M`. */
export function durationSeconds(flag: string, text: string): number {
  let rest = withTimeUnits(text);
  let seconds = 0;
  do {
    const [value, after] = split(rest);
    const unit = /^[^\d\s]*/.exec(after)![0];
    if (unit === 'M')
      throw new UsageError(`${flag} ${text}: M could mean minutes or months. Write ${value}min or ${value}mo (30d)`);
    seconds += unit === 'ms' ? value / 1000 : value * secondsPer(unit);
    rest = after.slice(unit.length);
  } while (rest !== '' && seconds >= 0);
  if (seconds > 0 && seconds <= QUANTITY_MAX) return seconds;
  throw new UsageError(
    `${flag} ${text}: expected a positive duration with a unit (s, m, h, d or w), such as 3d, 72h, 6mo or 1y`,
  );
}

/** Parses a latency goal. A plain number is in milliseconds. */
export function latencyMs(flag: string, text: string): number {
  const ms = /^[\d.]+$/.test(text) ? Number(text) : durationSeconds(flag, text) * 1000;
  if (ms >= 1 && ms <= 60_000) return ms;
  throw new UsageError(`${flag} ${text}: expected 1ms to 60s, such as 200ms`);
}

/** Whether the text is zero, with any unit. */
export function isZero(text: string): boolean {
  const [value, rest] = split(text);
  return value === 0 && !/[\d,.]/.test(rest);
}

/** Whether a retention has no limit, which Kafka writes as -1. */
export function isUnlimited(text: string): boolean {
  return /^([-−]1( ?[a-z]+)?|unlimited|infinite|infinity|inf|forever|∞|永久|无限)$/i.test(normalized(text));
}

export interface Limits {
  readonly min: number;
  readonly max: number;
  readonly whole?: boolean;
  /** Which suffixes are allowed. Without a unit, they are multiples such as k, M, B and 万. */
  readonly unit?: 'bytes' | 'share' | 'factor' | 'dollars' | 'ms';
}

const MULTIPLES: readonly (readonly [name: RegExp, multiple: number])[] = [
  [/^$/, 1],
  [/^(k|thousand|千)$/, 1e3],
  [/^(w|万)$/, 1e4],
  [/^(m|mm|mn|mil|million|百万)$/, 1e6],
  [/^千万$/, 1e7],
  [/^亿$/, 1e8],
  [/^(g|b|bn|bil|billion)$/, 1e9],
  [/^(t|tri|trillion|万亿)$/, 1e12],
];

function multipleOf(suffix: string, unit: Limits['unit']): number {
  switch (unit) {
    case 'bytes':
      return bytesPer(suffix);
    case 'share':
      return suffix === '%' ? 0.01 : suffix === '' ? 1 : Number.NaN;
    case 'factor':
      return /^(x|×|倍|times|: ?1)$/i.test(suffix) ? 1 : multipleOf(suffix, undefined);
    case 'dollars':
      return /^(usd|\$)? ?((\/|per )h((ou)?r)?)?$/i.test(suffix) ? 1 : multipleOf(suffix, undefined);
    case 'ms':
      return multipleOf(suffix, undefined) || secondsPer(suffix) * 1000;
    case undefined:
      return MULTIPLES.find(([name]) => name.test(suffix.toLowerCase()))?.[1] ?? Number.NaN;
  }
}

/** What a count or a rate may count, with Grafana's abbreviations. */
const ABBREVIATIONS = 'msg|rec|evt|req|ops|rows|rd|wr|c';
const MESSAGES = new RegExp(
  ` ?(${ABBREVIATIONS}|(msg|rec|req|op|message|record|event|request|call|read|write)s?|[条个次笔](消息|记录|数据|请求)?|消息)$`,
  'i',
);

/** Removes what is counted from `万条`, and the record from `ms/条`. */
function withoutNoun(suffix: string, unit: Limits['unit']): string {
  if (unit === undefined) return suffix.replace(MESSAGES, '').replace(/[台人]$/, '');
  return unit === 'ms' || unit === 'bytes' ? suffix.replace(/ ?(\/|每|per )(条|msg|message|record|op)$/i, '') : suffix;
}

const EXAMPLES = { bytes: '1024, 100KB or 64KiB', share: '0.6 or 60%', factor: '3 or 3x', dollars: '0.42', ms: '5ms' };

/** Parses `1e6`, `1,000,000`, `1M`, `100万` or `0.5`, and what `unit` allows: `64KiB`, `60%`, `20x`, `$0.42` or `5ms`. */
export function numberWithin(flag: string, text: string, { min, max, whole = false, unit }: Limits): number {
  const prefix = unit === 'dollars' ? /^\s*(us)?\$/i : unit === 'factor' ? /^\s*[x×]/i : /^/;
  const [number, suffix] = split(text.replace(prefix, ''));
  const times = multipleOf(withoutNoun(suffix, unit), unit);
  // Rounds away binary floating-point error, so that 1.1M is exactly 1,100,000.
  const exact = times > 1 ? Number((number * times).toPrecision(12)) : number * times;
  // A mean size, such as 1.2KiB, is rarely a whole number of bytes.
  const value = whole && unit === 'bytes' && exact >= min ? Math.round(exact) : exact;
  if (value >= min && value <= max && (!whole || Number.isInteger(value))) return value;
  const kind = whole ? 'an integer' : 'a number';
  const example = unit === undefined ? '' : `, such as ${EXAMPLES[unit]}`;
  throw new UsageError(`${flag} ${text}: expected ${kind} from ${min} to ${max.toLocaleString('en-US')}${example}`);
}

/** Expands `qps`, `rpm` and Grafana's `ops/m`, in which m is always a minute. */
function withPeriod(text: string): string {
  return normalized(text)
    .replace(/^([rqt]ps)[ :=]*(\d.*)$/i, '$2 $1')
    .replace(/ ?[rqteoc]ps$/i, ' msg/s')
    .replace(/ [mw]ps$/, ' msg/s')
    .replace(/( ?[rqteoc]| w)pm$/i, ' msg/min')
    .replace(new RegExp(`(${ABBREVIATIONS})/m$`), '$1/min');
}

/** Whether a rate names messages, as `50k msg/s` and `50000 qps` do. */
export function namesMessages(text: string): boolean {
  return MESSAGES.test(PERIOD.exec(withPeriod(text))?.[1] ?? '');
}

/**
 * Parses `50k`, `50k msg/s` or `2B/day` into messages per second.
 *
 * @param seconds The period of a number without one.
 */
export function parseMessageRate(name: string, text: string, seconds: number): number {
  const written = withPeriod(text);
  const [amount, period] = periodOf(name, text, written) ?? [written, seconds];
  const [value, suffix] = split(amount.replace(MESSAGES, ''));
  const rate = Number((value * multipleOf(suffix, undefined)).toPrecision(12)) / period;
  if (rate > 0 && rate <= 1e12) return rate;
  throw new UsageError(`${name} ${text}: expected a positive number of messages, such as 5000, 50k or 1e6`);
}

/** Parses `10%/month`, `50% per year` or `2x/year` into the factor per year. */
export function parseGrowth(name: string, text: string): number {
  const [value, unit] = split(text.replace(/^\s*\+/, ''));
  const [kind, seconds] = periodOf(name, text, unit) ?? [unit, null];
  const factor = kind === '%' ? 1 + value / 100 : /^(x|×|倍)$/i.test(kind) ? value : Number.NaN;
  if (factor >= 1 && seconds === null)
    throw new UsageError(`${name} ${text}: this could be per month or per year. Write ${text}/month or ${text}/year`);
  const perYear = factor ** (YEAR_SECONDS / (seconds ?? Number.NaN));
  if (perYear >= 1 && perYear <= 1e6) return perYear;
  throw new UsageError(`${name} ${text}: expected growth per period, such as 5%/month, 50%/year or 2x/year`);
}
