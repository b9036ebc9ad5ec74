/** Reads saved scrapes in Prometheus's text format or in OpenMetrics. One file can have several. */
import { unescaped } from './clusters.ts';
import { METRIC_NAMES } from './lag-metrics.ts';
import { errorAt, type Place, quoted, where } from './messages.ts';
import { storeScrape, type Value } from './samples.ts';
import type { Sheet } from './sheet.ts';
import { exactStamp, stampOf } from './stamps.ts';
import { Transcript } from './transcript.ts';

interface TimedValue extends Value {
  /** Seconds since the epoch, or NaN. */
  readonly time: number;
}

const NAME = /^[a-zA-Z_:][\w:]*(?=[{\s]|$)/;
const SAMPLE =
  /^([a-zA-Z_:][\w:]*)\s*(\{.*\})?\s+([+-]?(?:[\d.]+(?:e[+-]?\d+)?|Inf)|NaN)(?:\s+([\d.]+(?:e\+?\d+)?))?$/i;
const LABEL = /([a-zA-Z_]\w*)\s*=\s*"((?:[^"\\]|\\.)*)"/g;
const SAMPLES_MAX = 1_000_000;
/** The samples of one scrape can have slightly different times. */
const SCRAPE_SECONDS = 0.9;

export function isScrape(head: readonly string[]): boolean {
  return head.some((line) => {
    const [, name, labels = ''] = SAMPLE.exec(line.trim()) ?? [];
    return /^# (HELP|TYPE) \w/.test(line) || (name !== undefined && (METRIC_NAMES.has(name) || labels.includes('="')));
  });
}

export function labelsIn(text: string): Record<string, string> {
  return Object.fromEntries(Array.from(text.matchAll(LABEL), ([, label, value]) => [label, unescaped(value!)]));
}

/** Stores one reading for each time. Federation has other times for each target, but then no series repeats. */
export function storeTimed(sheet: Sheet, transcript: Transcript, place: Place, samples: readonly TimedValue[]): void {
  const isOne = new Set(samples.map(({ labels }) => JSON.stringify(labels))).size === samples.length;
  const scrapes: TimedValue[][] = [];
  for (const each of samples.toSorted((a, b) => a.time - b.time)) {
    const last = scrapes.at(-1);
    if (last === undefined || (!isOne && each.time - last[0]!.time > SCRAPE_SECONDS)) scrapes.push([each]);
    else last.push(each);
  }
  for (const [at, scrape] of scrapes.entries()) {
    const { time } = scrape.at(-1)!;
    if (!Number.isNaN(time)) transcript.setTime(exactStamp(time, 'utc'), at === scrapes.length - 1);
    storeScrape(sheet, transcript.rowFor(place, true), scrape);
  }
}

export class ScrapeReader {
  readonly #sheet: Sheet;
  readonly #file: string;
  readonly #transcript: Transcript;
  #line = 0;
  #place: Place | null = null;
  #samples: TimedValue[] = [];
  /** The series and the comments of the current scrape. One that repeats starts the next. */
  readonly #seen = new Set<string>();

  constructor(sheet: Sheet, file: string) {
    this.#sheet = sheet;
    this.#file = file;
    this.#transcript = new Transcript(sheet, () => this.#endScrape());
  }

  read(lines: readonly string[]): void {
    for (const line of lines) {
      const [text, place] = [line.trim(), { file: this.#file, line: ++this.#line }];
      if (/^# (HELP|TYPE) /.test(text)) this.#see(text.split(' ', 3).join(' '));
      else if (METRIC_NAMES.has(NAME.exec(text)?.[0] ?? '')) this.#readSample(text, place);
      else if (!SAMPLE.test(text)) this.#transcript.read(text, place);
    }
  }

  end(): void {
    this.#transcript.end();
  }

  #see(key: string): void {
    if (this.#seen.has(key)) this.#endScrape();
    this.#seen.add(key);
  }

  #readSample(text: string, place: Place): void {
    const [, name, pairs = '', value, written] = SAMPLE.exec(text) ?? [];
    if (name === undefined) {
      this.#transcript.report('unreadable', `${quoted(text)} (${where(place)})`);
      return;
    }
    const time = stampOf(written ?? '')?.seconds[0] ?? Number.NaN;
    if (Number.isNaN(time)) this.#see(name + pairs);
    this.#place ??= place;
    const labels = { ...labelsIn(pairs), __name__: name };
    if (this.#samples.push({ labels, value: Number(value), time }) > SAMPLES_MAX)
      throw errorAt(place, `a scrape has more than ${SAMPLES_MAX} samples of the lag. Keep only those of the group`);
  }

  #endScrape(): void {
    if (this.#place !== null) storeTimed(this.#sheet, this.#transcript, this.#place, this.#samples);
    [this.#place, this.#samples] = [null, []];
    this.#seen.clear();
  }
}
