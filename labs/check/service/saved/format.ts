/**
 * Writes and parses the history file.
 *
 * Invariants:
 * - Whatever `sealedText` returns, `parseHistory` accepts: it is within the limits, and its digest vouches for it.
 * - A history without a digest is accepted only if its structure and its content have no flaw.
 */
import { createHash } from 'node:crypto';
import { excessOfJson, MIB } from '@mqlab/core/ports/real/file-limits.ts';
import { canonicalJson } from '@mqlab/core/registry/json-values.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { CheckSetupError } from '../result.ts';
import { flawOfContent } from './consistency.ts';
import { FAMILY, type SavedHistory, type SavedRun, SCHEMA } from './saved-history.ts';
import { flawOfStructure } from './structure.ts';

/** Half of what `--judge` reads at most. A history grows if it is indented, or saved as UTF-16. */
const WRITTEN_BYTES_MAX = 64 * MIB;
const TOO_LARGE = 'A run that the report shows was too large to save.';
const DETAIL_CHARACTERS_MAX = 200;

/** JSON with one event per line. It has no digest, so it can be edited. */
export function historyText({ runs, ...head }: SavedHistory): string {
  const withList = <T>(fields: object, name: string, items: readonly T[], textOf: (item: T) => string): string =>
    `${JSON.stringify({ ...fields, [name]: [] }).slice(0, -2)}\n${items.map(textOf).join(',\n')}\n]}`;
  const runText = ({ events, ...run }: SavedRun): string =>
    withList(run, 'events', events, (each) => JSON.stringify(each));
  return `${withList(head, 'runs', runs, runText)}\n`;
}

/**
 * The text that a check saves, with a digest. Runs that do not fit are left out, first those that the report does not
 * show. The history is then inconclusive if it lacks a run that the report shows, and has no violation without it.
 */
export function sealedText(saved: SavedHistory, bytesMax = WRITTEN_BYTES_MAX): string {
  const sized = saved.runs.map((run) => ({ run, bytes: bytesOf(run) }));
  // Of the runs that matter least, the largest is dropped first.
  const worthOf = ({ repeats, deviations }: SavedRun): number => (repeats ? 2 : deviations ? 1 : 0);
  const dropped = sized.toSorted((a, b) => worthOf(a.run) - worthOf(b.run) || b.bytes - a.bytes);
  for (let count = 0; ; count++) {
    const left = new Set(dropped.slice(count).map(({ run }) => run));
    if (dropped.slice(count).reduce((sum, { bytes }) => sum + bytes, 0) > bytesMax) continue;
    const gap = saved.gap ?? (saved.runs.some((run) => run.repeats && !left.has(run)) ? TOO_LARGE : null);
    const content = { ...saved, gap, runs: saved.runs.filter((run) => left.has(run)) };
    const text = historyText(Object.assign({ schema: saved.schema, digest: digestOf(content) }, content));
    if (left.size === 0 || (Buffer.byteLength(text) <= bytesMax && excessOfJson(text) === undefined)) return text;
  }
}

/** Event by event, because the text of a run can exceed the longest string. */
function bytesOf({ events }: SavedRun): number {
  return events.reduce((sum, each) => sum + Buffer.byteLength(JSON.stringify(each)), 0);
}

/** It depends on neither the layout of the text, nor the order of the keys. */
function digestOf(content: object): string {
  return `sha256:${createHash('sha256').update(canonicalJson(content)).digest('hex')}`;
}

/**
 * @returns The history without its digest.
 * @throws CheckSetupError if the text is not an intact history that this version can read.
 */
export function parseHistory(text: string, name: string): SavedHistory {
  const { digest, ...data } = objectOf(text, name);
  const saved = data as unknown as SavedHistory;
  if (digest !== undefined) {
    if (digest === digestOf(data)) return saved;
    throw new CheckSetupError(
      `${name} is damaged: its content does not match its digest. If you have edited it on purpose, remove the field "digest".`,
    );
  }
  // keep-history removes the flags that are false. Its `expected` overrules the findings, which may have been wrong.
  const isTrimmed = !/"isAborted"\s*:\s*false/.test(text);
  const isOverruled = typeof data.expected === 'string' && /^(pass|inconclusive)/.test(data.expected);
  const [path, flaw] = flawOfStructure(data, isTrimmed) ?? flawOfContent(saved, !isOverruled) ?? [];
  if (path !== undefined) throw new CheckSetupError(`${name} is damaged at ${cut(path)}: ${cut(flaw!)}.`);
  return saved;
}

function objectOf(text: string, name: string): Record<string, unknown> {
  const excess = excessOfJson(text);
  const data = excess === undefined ? attempt(() => JSON.parse(text)) : undefined;
  const problem = excess ?? (data === undefined ? 'it is not complete JSON' : undefined);
  if (problem !== undefined && text.includes(`"${FAMILY}`))
    throw new CheckSetupError(`${name} is damaged: ${problem}.`);
  if (typeof data?.schema !== 'string' || !data.schema.startsWith(FAMILY))
    throw new CheckSetupError(
      `${name} is not a history. mqlab check saves one beside its report, as check-history.json.`,
    );
  if (data.schema !== SCHEMA)
    throw new CheckSetupError(
      `${name} has the format ${cut(data.schema)}, and this version reads ${SCHEMA}. Upgrade mqlab.`,
    );
  return data;
}

function cut(text: string): string {
  return text.length > DETAIL_CHARACTERS_MAX ? `${text.slice(0, DETAIL_CHARACTERS_MAX)}…` : text;
}
