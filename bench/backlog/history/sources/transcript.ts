/**
 * What surrounds the readings in a saved terminal session: the output of `date`, and warnings and errors.
 *
 * Invariant: a warning belongs to the next reading, unless a new time comes first. After the last one, it belongs to that.
 */
import type { OmissionKind } from '../../omissions.ts';
import { errorAt, type Place, quoted, where } from './messages.ts';
import type { Sheet } from './sheet.ts';
import { type Stamp, stampOfHeading } from './stamps.ts';

type Problem = readonly [kind: OmissionKind, name: string];

const LOG_PREFIX = /^\[?\d[\d\s:.,/TZ+-]{7,}\]?\s*|^\[[^\]]*\]\s*/;
const ERROR =
  /^(error\b|fatal\b|exception\b|caused by:|[\w.]+Exception\b|unable to |could not |failed to |curl: \(|\{?:?badrpc|some queue\(s\)|an error has occurred|request \w+ has \d+ shard errors)/i;
const WARNING =
  /^warn(ing)?\b.*(\b(group|partitions?|offsets?|topics?|queues?|leader|partial|incomplete)\b|_NOT_AVAILABLE|_FAILED|UNKNOWN_TOPIC)/i;
/** An empty group is read from its rows. */
const HARMLESS = /deprecated|log4j|slf4j|StatusLogger|Reconfiguration|no active members|known config|will only show/i;
const FAILED_RUN = /^(Error(: Executing| while|: unable|: operation|: this command)|unable to |curl: \()/;
const PROBLEMS_MAX = 20;

/** The line without its time, if it says that a tool could not get all of its data. */
export function problemIn(line: string): string | null {
  const text = line.trim().replace(LOG_PREFIX, '');
  return (ERROR.test(text) || WARNING.test(text)) && !HARMLESS.test(text) ? text : null;
}

export class Transcript {
  readonly #sheet: Sheet;
  readonly #firstRow: number;
  readonly #flush: () => void;
  /** The last time that no reading has used yet. */
  #stamp: Stamp | null = null;
  /** A header after that time. */
  #header: Place | null = null;
  /** A failed run since the last reading. */
  #failure: Place | null = null;
  #problems: Problem[] = [];
  /** Those of the runs that gave no reading. */
  #earlier: Problem[] = [];

  /** @param flush Stores the rows that the reader has collected so far. */
  constructor(sheet: Sheet, flush: () => void) {
    this.#sheet = sheet;
    this.#firstRow = sheet.moments.length;
    this.#flush = flush;
  }

  /** Returns whether the line is a time, a warning or an error. */
  read(line: string, place: Place): boolean {
    const problem = problemIn(line);
    const stamp = problem === null ? stampOfHeading(line.trim()) : null;
    if (problem === null && stamp === null) return false;
    this.#flush();
    if (problem === null) this.setTime(stamp);
    else if (this.#sheet.wants(/\bgroup ['`]([^'`]+)['`]/i.exec(problem)?.[1] ?? null)) {
      if (FAILED_RUN.test(problem)) this.#failure = place;
      this.report(/\bis rebalancing/.test(problem) ? 'during-rebalance' : 'source-warning', quoted(problem));
    }
    return true;
  }

  /** @param isSameRun Whether the time is in front of a row, so that the warnings above it belong to its reading. */
  setTime(stamp: Stamp | null, isSameRun = false): void {
    if (!isSameRun) this.#earlier = [...this.#earlier, ...this.#problems.splice(0)].slice(-PROBLEMS_MAX);
    [this.#stamp, this.#header] = [stamp, null];
  }

  sawHeader(place: Place): void {
    if (this.#stamp !== null) this.#header ??= place;
  }

  report(kind: OmissionKind, name: string): void {
    if (this.#problems.length < PROBLEMS_MAX || kind !== this.#problems.at(-1)![0]) this.#problems.push([kind, name]);
  }

  /**
   * The row of the sheet for the next values. They start a reading if they have a time, or repeat a series.
   *
   * @param fallback Their time if the session has none.
   */
  rowFor(place: Place, repeats: boolean, fallback: Stamp | null = null): number {
    let row = this.#sheet.moments.length - 1;
    if (this.#failure !== null && (this.#stamp ?? fallback) === null && repeats && row >= this.#firstRow)
      throw errorAt(
        this.#failure,
        'a run failed between two readings, so they may not be evenly spaced. Keep only the readings after it',
      );
    if (row < this.#firstRow || this.#stamp !== null || repeats)
      row = this.#sheet.addMoment(place, this.#stamp, fallback);
    for (const [kind, name] of this.#problems) this.#sheet.omit(kind, name, row);
    [this.#stamp, this.#header, this.#failure, this.#problems, this.#earlier] = [null, null, null, [], []];
    return row;
  }

  end(): void {
    this.#flush();
    const moments = this.#sheet.moments.slice(this.#firstRow);
    if (moments.length === 0) return;
    if (this.#header !== null) this.report('missing-rows', where(this.#header));
    const last = this.#sheet.moments.length - 1;
    for (const [kind, name] of [...this.#earlier, ...this.#problems]) this.#sheet.omit(kind, name, last);
    if (this.#stamp === null || moments[0]!.stamp !== null) return;
    // `date` ran after each command.
    for (const [at, moment] of moments.entries())
      moment.stamp = at + 1 < moments.length ? moments[at + 1]!.stamp : this.#stamp;
  }
}
