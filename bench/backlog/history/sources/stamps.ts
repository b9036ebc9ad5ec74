/** Parses one written time. What only the whole file can decide, such as day or month first, is left to timeline.ts. */

export interface Stamp {
  /** Seconds for each order of the date: day first, month first and year first. NaN if that order is impossible. */
  readonly seconds: readonly number[];
  /** Times compare only within a frame: `utc`, `local`, `clock` (no date), `elapsed`, or an ambiguous zone. */
  readonly frame: string;
}

const MONTHS = 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ');
const MONTH = new RegExp(`\\b(${MONTHS.join('|')})(?:r?uary|ch|il|e|y|ust|t|t?ember|ober)?\\b`, 'i');
const WEEKDAY = /\b(mon|tues?|wed(nes)?|thu(rs)?|fri|sat(ur)?|sun)(day)?\b|(星期|周)./i;
const CLOCK =
  /(?:([上下])午 ?)?T?(?<!\d)(\d\d?):(\d\d)(?::(\d\d(?:[.,]\d+)?))?(?: ?([ap])\.?m\b\.?)?(?: ?(?:GMT|UTC)?([+-])(\d\d?):?(\d\d)?(?!\d))?/i;
// biome-ignore format: a table
const ZONE_HOURS: Readonly<Record<string, number>> = {
  Z: 0, UTC: 0, GMT: 0, WET: 0, WEST: 1, BST: 1, CET: 1, CEST: 2, EET: 2, EEST: 3, MSK: 3, HKT: 8, SGT: 8, JST: 9, KST: 9,
  AEST: 10, AEDT: 11, NZST: 12, NZDT: 13, EST: -5, EDT: -4, MST: -7, MDT: -6, PST: -8, PDT: -7,
};

export const exactStamp = (seconds: number, frame: string): Stamp => ({ seconds: [seconds, seconds, seconds], frame });

/** Returns null unless the whole text is a time. */
export function stampOf(written: string): Stamp | null {
  if (written.length > 80) return null;
  const text = written
    .normalize('NFKC')
    .trim()
    .replace(/^(20\d\d)(\d\d)(\d\d)[T_ -]?(\d\d):?(\d\d):?(\d\d)(Z?)$/, '$1-$2-$3 $4:$5:$6$7')
    .replace(/(\d+)[时時] ?(\d+)分 ?(\d+)秒/, '$1:$2:$3');
  if (/^\d+([.,]\d+)?(e\+?\d+)?$/i.test(text)) return epochOf(Number(text.replace(',', '.')));
  const clock = CLOCK.exec(text);
  const [, half, hours = 0, minutes = 0, seconds = '0', meridiem, sign, zoneHours, zoneMinutes = 0] = clock ?? [];
  const isAfternoon = half === '下' || meridiem?.toLowerCase() === 'p';
  const hour = (half ?? meridiem) ? (Number(hours) % 12) + (isAfternoon ? 12 : 0) : Number(hours);
  const second = Number(seconds.replace(',', '.'));
  if (hour > 24 || Number(minutes) > 59 || second >= 61) return null;
  const time = 3600 * hour + 60 * Number(minutes) + second;
  const rest = text
    .replace(CLOCK, ' ')
    .replace(WEEKDAY, ' ')
    .replace(/\(\D*\)$|@|\bat\b/, ' ');
  const zone = /\b(?!OCT|SEPT)(Z|UTC|MSK|WIB|[A-Z]{2,3}T)\b/.exec(rest)?.[0] ?? '';
  const date = rest.replace(zone, '').trim();
  if (date === '') return clock === null ? null : exactStamp(time, 'clock');
  const { days, hasYear } = daysOf(date);
  if (days.every(Number.isNaN) || (clock === null && !hasYear)) return null;
  const offset = sign ? Number(`${sign}1`) * (Number(zoneHours) + Number(zoneMinutes) / 60) : ZONE_HOURS[zone];
  // CST is the time of both Chicago and China.
  const frame = !hasYear ? 'yearless' : offset !== undefined ? 'utc' : zone.replace('CDT', 'CST') || 'local';
  return { seconds: days.map((day) => day + time - 3600 * (offset ?? Number(zone === 'CDT'))), frame };
}

function epochOf(value: number): Stamp | null {
  const seconds = [1, 1e3, 1e6, 1e9].map((unit) => value / unit).find((each) => each >= 1e9 && each < 4e9);
  return seconds === undefined ? null : exactStamp(seconds, 'utc');
}

function daysOf(date: string): { readonly days: readonly number[]; readonly hasYear: boolean } {
  const month = MONTHS.indexOf(MONTH.exec(date)?.[1]?.toLowerCase() ?? '') + 1;
  const digits = date.replace(MONTH, ' ').replace(/(?<=\d)(st|nd|rd|th)\b/, '');
  const parts = (digits.match(/\d+/g) ?? []).map(Number);
  const count = parts.length + Math.sign(month);
  const hasYear = count === 3;
  if (/[^\d\s.,/年月日-]/.test(digits) || count < 2 || count > 3) return { days: [], hasYear };
  const [a = 0, b = 1, c = 1] = parts;
  const only = (day: number) => ({ days: [day, day, day], hasYear });
  if (month > 0) return only(a > 31 ? dayOf(a, month, b) : dayOf(b, month, a));
  if (a > 31) return only(dayOf(a, b, c));
  if (date.includes('.')) return only(dayOf(c, b, a));
  return { days: [dayOf(c, b, a), dayOf(c, a, b), hasYear && a >= 13 ? dayOf(a, b, c) : Number.NaN], hasYear };
}

function dayOf(year: number, month: number, day: number): number {
  const date = new Date(Date.UTC(year < 100 ? 2000 + year : year, month - 1, day));
  const isValid = date.getUTCMonth() === month - 1 && date.getUTCDate() === day;
  return isValid && date.getTime() >= 0 && year < 2200 ? date.getTime() / 1000 : Number.NaN;
}

const STAMP_WORDS_MAX = 8;

/** Splits a line into the time at its start and the rest. */
export function leadingStamp(line: string): readonly [time: string, rest: string] | null {
  if (!/\d:\d\d|^\W{0,8}(\d{10}|\d{4}-\d\d-)/.test(line.slice(0, 40))) return null;
  const words = [...line.slice(0, 100).matchAll(/\S+/g)].slice(0, STAMP_WORDS_MAX);
  for (const word of words.reverse()) {
    const end = word.index + word[0].length;
    const time = line.slice(0, end).replace(/^\s*\[|[\]:,]+$/g, '');
    // Numbers after the time of day are values, except for the year that `date` prints after the zone.
    const hasValues = /:\d\d\S*\s(.*\s)?[\d-][\d.,]*$/.test(time) && !/([A-Z]|\s[+-]\d+) 20\d\d$|\s-\d{4}$/.test(time);
    if (!hasValues && stampOf(time) !== null) return [time, line.slice(end)];
  }
  return null;
}

/** The time in a line of `date`, in a header of `watch`, or in a heading such as `=== at 10:05 ===`. */
export function stampOfHeading(line: string): Stamp | null {
  if (line.length > 500 || !/\d:\d\d|\d{10}|\d分/.test(line)) return null;
  if (/^Every \d/.test(line)) return stampAtEnd(line.split(/\s+/), Number.POSITIVE_INFINITY);
  if (/login|total|offset|commit|lag\W*\d{10}/i.test(line)) return null;
  // A client logs its settings, such as `retries = 2147483647`.
  if (/^[\w.]+ = \d+$/.test(line) && !/^(time|timestamp|date|ts|now|t) /i.test(line)) return null;
  const words = line.split(/[\s=*#[\]()：]+|-{2,}/).filter(Boolean);
  return stampAtEnd(words, line.includes(':') ? 4 : 1);
}

function stampAtEnd(words: readonly string[], skippedMax: number): Stamp | null {
  for (let at = Math.max(0, words.length - STAMP_WORDS_MAX); at < words.length && at <= skippedMax; at++) {
    const stamp = stampOf(words.slice(at).join(' ').replace(/:$/, ''));
    if (stamp !== null) return stamp;
    // The time of day of a date in an unknown language could be that of any day.
    if (skippedMax < STAMP_WORDS_MAX && /\b20\d\d\b/.test(words[at]!)) break;
  }
  return null;
}
