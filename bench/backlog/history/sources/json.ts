/** Finds the JSON documents in a file, between times and prompts, and gives each to the reader of its tool. */

import { excessOfNesting } from '@mqlab/core/ports/real/file-limits.ts';
import { resultOf } from '../../../common/prometheus/query.ts';
import { readBurrow } from './burrow.ts';
import { errorAt, type Place, quoted } from './messages.ts';
import { hasCounts, type Queue, storeQueue, trackOfQueue } from './queues.ts';
import { readRpk } from './rpk-json.ts';
import { storeTimed } from './scrape.ts';
import { isInRow, type Sheet } from './sheet.ts';
import { leadingStamp, stampOf } from './stamps.ts';
import { Transcript } from './transcript.ts';

const START = /^\s*(\[\s*)?(\{\s*("|$)|(?<=\[\s*)(\]\s*)?$)/;
const TOKEN = /"(?:[^"\\]|\\.)*"|[[\]{}]/g;
const CHARACTERS_MAX = 64e6;

/** A line of a log can be JSON too. */
export const isJson = (head: readonly string[]): boolean =>
  head.some((line) => START.test(leadingStamp(line)?.[1] ?? line)) &&
  !head.some((line) => /\bLOG-END-OFFSET\b/.test(line));

const isQueue = (each: unknown): each is Queue => typeof each === 'object' && each !== null && 'name' in each;

export class JsonReader {
  readonly #sheet: Sheet;
  readonly #file: string;
  readonly #transcript: Transcript;
  #line = 0;
  #open: { readonly place: Place; text: string; depth: number } | null = null;

  constructor(sheet: Sheet, file: string) {
    this.#sheet = sheet;
    this.#file = file;
    this.#transcript = new Transcript(sheet, () => {});
  }

  read(lines: readonly string[]): void {
    for (const line of lines) {
      const place = { file: this.#file, line: ++this.#line };
      // A response ends without a line break, so the next output continues its line.
      for (let rest = line; rest.trim() !== '';) rest = this.#consume(rest, place);
    }
  }

  end(): void {
    if (this.#open !== null) throw errorAt(this.#open.place, 'this JSON document has no end. Save the whole response');
    this.#transcript.end();
  }

  /** Returns what follows the end of a document. */
  #consume(line: string, place: Place): string {
    if (this.#open === null && !START.test(line)) {
      const [time, rest = ''] = leadingStamp(line) ?? [];
      if (!START.test(rest)) this.#transcript.read(line, place);
      else this.#transcript.setTime(stampOf(time!));
      return START.test(rest) ? rest : '';
    }
    this.#open ??= { place, text: '', depth: 0 };
    const open = this.#open;
    for (const { 0: token, index } of line.matchAll(TOKEN)) {
      if (token.length === 1) open.depth += '[{'.includes(token) ? 1 : -1;
      if (open.depth > 0) continue;
      this.#open = null;
      this.#readDocument(open.text + line.slice(0, index + 1), open.place);
      return line.slice(index + 1);
    }
    open.text += `${line}\n`;
    if (open.text.length > CHARACTERS_MAX)
      throw errorAt(open.place, `this JSON document exceeds ${CHARACTERS_MAX / 1e6} MB`);
    return '';
  }

  #readDocument(text: string, place: Place): void {
    const [sheet, transcript] = [this.#sheet, this.#transcript];
    const excess = excessOfNesting(text);
    if (excess !== undefined) throw errorAt(place, excess);
    let document: unknown;
    try {
      document = JSON.parse(text);
    } catch {
      throw errorAt(place, `${quoted(text)} is not valid JSON. Save the whole response`);
    }
    if (readBurrow(sheet, transcript, place, document) || readRpk(sheet, transcript, place, document)) return;
    const result = resultOf(text);
    const items: unknown[] = [(document as { items?: unknown }).items ?? document].flat();
    if (result !== null && 'error' in result) transcript.read(`Error while reading Prometheus: ${result.error}`, place);
    else if (result !== null) {
      for (const warning of result.warnings) sheet.omit('source-warning', quoted(warning));
      storeTimed(sheet, transcript, place, result.samples);
    } else if (items.every(isQueue) && (items.length === 0 || items.some(hasCounts))) {
      const tracks = items.map((queue) => trackOfQueue(sheet, queue));
      const last = sheet.moments.length - 1;
      const row = transcript.rowFor(
        place,
        items.length === 0 || tracks.some((track) => track !== null && isInRow(track, last)),
      );
      for (const [at, track] of tracks.entries()) if (track !== null) storeQueue(sheet, track, row, items[at]!);
      const { page_count: pages = 1 } = document as { page_count?: number };
      if (pages > 1) sheet.omit('missing-rows', `page_count ${pages}`, row);
    } else {
      throw errorAt(
        place,
        `found ${quoted(text)}. Expected the JSON of a group in Burrow or rpk, of rabbitmqctl list_queues with name and ` +
          "messages, or of Prometheus's query API",
      );
    }
  }
}
