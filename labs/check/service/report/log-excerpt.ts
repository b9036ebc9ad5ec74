/** Chooses the lines of a service's output that explain a violation. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { EXCEPTION } from '../text/first-error.ts';
import { gistOf, isCrashLine, isErrorLine } from '../text/log-line.ts';

const LINES_MAX = 10;
/** So that neither the errors nor the lines about the message crowd out the others. */
const LINES_PER_KIND = 4;
const NOTABLE = /error|exception|fail|fatal|panic|warn|drop|skip|giv(e|ing) up|exhaust|crash|timeout|timed out/i;
/** Errors without a level in capitals: Java's root cause, Go's panic, Python's last line, and a reduced JSON line. */
const ERROR = /^(Caused by: |panic: |(\w+\.)+[A-Z]\w+: |(error|fatal|critical)\b)/;
const FRAME = /^\s+(at |File "|raise |\.\.\. ?<?\d+|[~^]+$|\S+\.go:\d+)|^Traceback \(most/;

interface Logged {
  readonly process: string;
  readonly line: string;
}

/**
 * Prefers errors and lines about the message, then warnings, then the first lines. The order stays that of the log.
 * @param sufferer The instance that got the fault. Of the others, only lines with the id are shown, unless they crashed.
 */
export function excerptOf(log: readonly Logged[], id: string, sufferer?: string): string[] {
  const isSource = (at: number): boolean => /^\s+File "/.test(log[at - 1]?.line ?? '') && /^\s/.test(log[at]!.line);
  const crashed = new Set(log.flatMap(({ process, line }) => (isCrashLine(line) ? process : [])));
  const own = log
    .filter(({ line }, at) => line.trim() !== '' && !FRAME.test(line) && !isSource(at))
    .filter(({ process, line }) => line.includes(id) || crashed.has(process) || process === (sufferer ?? process))
    .map(({ line }) => line);
  // Repeated attempts differ only in their numbers.
  const groups = groupBy(own, (line) => `${line.includes(id)} ${gistOf(line).replace(/\d+/g, '')}`);
  const lines = [...groups.values()].map(([first]) => first!);
  const errors = lines.filter(isError);
  const preferred = new Set([
    ...crashIn(lines),
    ...lines.filter((line) => line.includes(id)).slice(-LINES_PER_KIND),
    ...errors.slice(0, LINES_PER_KIND - 1),
    ...errors.slice(-1),
    ...lines.filter((line) => line.includes(id) || NOTABLE.test(gistOf(line))),
    ...lines.filter((line) => own.indexOf(line) < LINES_PER_KIND),
  ]);
  const chosen = [...preferred].slice(0, LINES_MAX);
  return lines.filter((line) => chosen.includes(line));
}

/** The few lines of an excerpt that the terminal shows: a crash, the first and last error, and the last about the message. */
export function essenceOf(excerpt: readonly string[], id = ''): string[] {
  const preferred = [
    ...crashIn(excerpt),
    excerpt.find(isError),
    excerpt.findLast(isError),
    excerpt.findLast((line) => line.includes(id)),
  ];
  const chosen = preferred.some(Boolean) ? preferred : [excerpt.find((line) => NOTABLE.test(line)), excerpt.at(-1)];
  return [...new Set(excerpt)].filter((line) => chosen.includes(line));
}

/** The first and the last. A runtime may print the exception on the next line. */
function crashIn(lines: readonly string[]): string[] {
  return [lines.findIndex(isCrashLine), lines.findLastIndex(isCrashLine)].flatMap((at) =>
    at < 0 ? [] : lines.slice(at, at + (lines[at]!.endsWith(':') || EXCEPTION.test(lines[at + 1] ?? '') ? 2 : 1)),
  );
}

function isError(line: string): boolean {
  return isErrorLine(line) || ERROR.test(line);
}
