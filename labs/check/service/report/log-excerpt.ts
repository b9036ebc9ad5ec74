/** Chooses the lines of a service's output that explain a violation. */
import { groupBy } from '../group-by.ts';
import { gistOf, isErrorLine } from '../text/log-line.ts';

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
 * @param sufferer The instance that got the fault. Of the others, only lines with the id are shown.
 */
export function excerptOf(log: readonly Logged[], id: string, sufferer?: string): string[] {
  const isSource = (at: number): boolean => /^\s+File "/.test(log[at - 1]?.line ?? '') && /^\s/.test(log[at]!.line);
  const own = log
    .filter(({ line }, at) => line.trim() !== '' && !FRAME.test(line) && !isSource(at))
    .filter(({ process, line }) => line.includes(id) || process === (sufferer ?? process))
    .map(({ line }) => line);
  // Repeated attempts differ only in their numbers.
  const groups = groupBy(own, (line) => `${line.includes(id)} ${gistOf(line).replace(/\d+/g, '')}`);
  const lines = [...groups.values()].map(([first]) => first!);
  const errors = lines.filter(isError);
  const preferred = new Set([
    ...lines.filter((line) => line.includes(id)).slice(-LINES_PER_KIND),
    ...errors.slice(0, LINES_PER_KIND - 1),
    ...errors.slice(-1),
    ...lines.filter((line) => line.includes(id) || NOTABLE.test(gistOf(line))),
    ...lines.filter((line) => own.indexOf(line) < LINES_PER_KIND),
  ]);
  const chosen = [...preferred].slice(0, LINES_MAX);
  return lines.filter((line) => chosen.includes(line));
}

/** The few lines of an excerpt that the terminal shows: the first and last error, and the last about the message. */
export function essenceOf(excerpt: readonly string[], id = ''): string[] {
  const preferred = [excerpt.find(isError), excerpt.findLast(isError), excerpt.findLast((line) => line.includes(id))];
  const chosen = preferred.some(Boolean) ? preferred : [excerpt.find((line) => NOTABLE.test(line)), excerpt.at(-1)];
  return [...new Set(excerpt)].filter((line) => chosen.includes(line));
}

function isError(line: string): boolean {
  return isErrorLine(line) || ERROR.test(line);
}
