/**
 * The traffic that no message causes, such as heartbeats, metrics and empty flushes. `../run/traffic.ts` finds it.
 *
 * Invariant: only a write without an id can be background. One that also follows the messages is not set aside.
 */

import { escapeRegExp } from '@mqlab/core/support/regexp.ts';
import type { Request } from '../protocols/protocol.ts';

export const BACKGROUND = 'background traffic, which the service also sends without any message';

const SHAPES_MAX = 2000;
/** Fewer writes than this are a migration, or the creation of a shared row. */
const ROUTINE_WRITES_MIN = 3;

/** What a topic, an HTTP route or a table has received while the service had no message. */
interface Beat {
  /** When it was first seen. */
  readonly sinceMs: number;
  /** The records, requests or new rows of each burst. */
  readonly bursts: readonly (readonly string[])[];
  readonly parts: readonly Part[];
}

/** An output, the entries of a table or a column, as the result names it. */
export interface Part {
  readonly name: string;
  /** The work for messages also writes it, so setting it aside would hide damage. */
  readonly isShared?: boolean;
}

/** The records, requests or new rows without an id that came with some messages. */
interface Sample {
  readonly messages: number;
  readonly texts: readonly string[];
}

interface Known extends Beat {
  /** Undefined if they differ each time, as in a binary format. */
  readonly words: ReadonlySet<string> | undefined;
  readonly wordsMax: number;
}

interface Statement {
  readonly targets: readonly string[];
  count: number;
  atMs: number;
}

export class Background {
  /** The outputs that the service wrote before it had its first message. */
  readonly early = new Set<string>();
  /** The destinations to which it has sent a message of the check. */
  readonly withMessages = new Set<string>();
  /** The outputs that it writes when it starts, meets another instance or stops, without having had a message. */
  readonly lifecycle = new Set<string>();
  /** By name, one for each batch of the run without faults after the first. */
  readonly samples = new Map<string, readonly Sample[]>();
  /** It reads a dependency while it has no message, or learns of messages there. A heartbeat only writes. */
  hasPolls = false;
  /** From the start of the check until the effects were known. */
  learningMs = 0;
  readonly #known = new Map<string, Known>();
  /** By shape. */
  readonly #writes = new Map<string, Statement>();
  readonly #ignoredRoutes = new Set<string>();
  readonly #ignoredWrites = new Set<string>();

  /** Whether a row of the result is about nothing but background traffic. */
  explains(row: string): boolean {
    if (this.lifecycle.has(row)) return true;
    return [...this.#known].some(
      ([name, { parts }]) =>
        parts.some((part) => !part.isShared && isPartOf(row, part)) && !this.#followsMessages(name),
    );
  }

  /** Whether background traffic to a table changes one of its effects. */
  changes(table: string, effect: string): boolean {
    return this.#known.get(table)?.parts.some((part) => isPartOf(effect, part)) ?? false;
  }

  has(name: string): boolean {
    return this.#known.has(name);
  }

  add(name: string, beat: Beat): void {
    // The first burst may be a late flush with the data of the last messages.
    const usual = beat.bursts.slice(1).flat().map(wordsIn);
    const earlier = new Set(beat.bursts.slice(0, -1).flat().flatMap(wordsIn));
    const isSteady = beat.bursts
      .at(-1)!
      .flatMap(wordsIn)
      .every((word) => earlier.has(word));
    const wordsMax = usual.reduce((max, { length }) => Math.max(max, length), 0);
    this.#known.set(name, { ...beat, words: isSteady ? new Set(usual.flat()) : undefined, wordsMax });
  }

  /** Whether a text without an id is like those that come without any message. */
  includes(name: string, text: string): boolean {
    const known = this.#known.get(name);
    return known !== undefined && wordsIn(text).every((word) => known.words?.has(word) ?? true);
  }

  /** Notes a write request to a store, which comes after the first delivery. */
  onWrite({ shape, targets }: Request, atMs: number): void {
    if (!this.#writes.has(shape) && this.#writes.size < SHAPES_MAX)
      this.#writes.set(shape, { targets, count: 0, atMs });
    const statement = this.#writes.get(shape);
    if (statement !== undefined) Object.assign(statement, { count: statement.count + 1, atMs });
  }

  /** Whether the work for messages also writes a table, or one of its columns. That work ended before `sinceMs`. */
  isShared(table: string, column: string | undefined, sinceMs: number): boolean {
    const named = new RegExp(column ? `\\b${escapeRegExp(column)}\\b` : '', 'i');
    return this.#writesTo(table).some(
      ([shape, { count, atMs }]) => atMs < sinceMs && count >= ROUTINE_WRITES_MIN && named.test(shape),
    );
  }

  /** From now on, the requests of this traffic belong to no message, unless they contain its id. */
  detach(name: string): void {
    const known = this.#known.get(name);
    if (known === undefined || known.parts.every(({ isShared }) => isShared) || this.#followsMessages(name)) return;
    this.#ignoredRoutes.add(name);
    for (const [shape, { atMs }] of this.#writesTo(name)) if (atMs >= known.sinceMs) this.#ignoredWrites.add(shape);
  }

  isDetached(dependency: string, { shape }: Request): boolean {
    return (
      this.#ignoredWrites.has(shape) || [shape, `${dependency} ${shape}`].some((each) => this.#ignoredRoutes.has(each))
    );
  }

  #writesTo(table: string): [string, Statement][] {
    return [...this.#writes].filter(([, { targets }]) => targets.some((each) => isSameTable(each, table)));
  }

  /** Whether each batch came with something that a heartbeat would not have: more content, or a text per message. */
  #followsMessages(name: string): boolean {
    const { wordsMax } = this.#known.get(name)!;
    const hasOwn = ({ messages, texts }: Sample): boolean => {
      const own = texts.filter((text) => !this.includes(name, text));
      return own.length >= messages || own.some((text) => wordsIn(text).length > wordsMax);
    };
    const samples = this.samples.get(name) ?? [];
    return samples.length > 0 && samples.every(hasOwn);
  }
}

/** Each instance may have its own control queue, with a generated name. They are listed as one. */
export function familyOf(destination: string): string {
  return destination.replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|(?<=amq\.gen-)[\w-]+/gi, '*');
}

export function isSameTable(a: string, b: string): boolean {
  const [first, second] = [a, b].map((name) => name.toLowerCase().split('.').at(-1));
  return first === second;
}

function isPartOf(row: string, { name }: Part): boolean {
  return row.startsWith(name) && /^(\[.*\]| \((sum|others|other entries)\))?$/.test(row.slice(name.length));
}

/** Leaves out whatever has a digit, such as a time, a counter or a UUID. */
function wordsIn(text: string): string[] {
  return [...new Set(text.match(/[\p{L}\p{N}_-]+/gu))].filter((word) => !/\d/.test(word));
}
