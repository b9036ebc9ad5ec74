/** Finds the first error in a service's output, with its root cause. */
import { troubleIn } from './log-line.ts';

/** A cause follows its error within this many lines, apart from the stack frames. */
const TRACE_LINES_MAX = 20;
const CAUSE = /^\s*(Caused by: |\[cause\]: )/;
/** As Java, Python and Node print an exception after the line that logs it. */
export const EXCEPTION = /^(\w+\.)*\w*(Exception|Error)\b[^:]{0,40}(:|$)|^(\w+\.)+[A-Z]\w*(: |$)/;

export function isStackFrame(line: string): boolean {
  return /^\s+(at |\.\.\. \d+|File "|[~^]+$)/.test(line);
}

export function reportsError(line: string): boolean {
  return troubleIn(line) !== undefined || EXCEPTION.test(line);
}

/** Up to two lines. An error comes before an earlier warning. */
export function firstErrorIn(output: readonly string[]): string[] {
  const lines = output
    .filter((line) => !/\bthe above exception\b|--- Logging error ---/i.test(line))
    .filter((line) => /^\S|^ \S/.test(line) || CAUSE.test(line) || troubleIn(line));
  const at = [(line: string) => troubleIn(line) === 'error' || EXCEPTION.test(line), reportsError]
    .map((test) => lines.findIndex(test))
    .find((index) => index >= 0);
  if (at === undefined) return [];
  const rest = lines.slice(at + 1, at + 1 + TRACE_LINES_MAX);
  const end = rest.findIndex((line) => reportsError(line) && !CAUSE.test(line) && !EXCEPTION.test(line));
  const trace = end < 0 ? rest : rest.slice(0, end);
  const isBare = !EXCEPTION.test(lines[at]!);
  const cause = trace.findLast((line) => CAUSE.test(line)) ?? trace.find((line) => isBare && EXCEPTION.test(line));
  return cause === undefined ? [lines[at]!] : [lines[at]!, cause];
}
