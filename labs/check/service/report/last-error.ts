/** Finds the last error that a stuck instance printed. */
import { type Event, eventsOf, type History, slotsOf } from '../judge/history.ts';
import { troubleIn } from '../text/log-line.ts';

/**
 * Prefers the instance that got the message, and an error to a warning about a failure.
 * @param ended The instances that have no part in the stall.
 */
export function lastErrorOf(
  history: History,
  id: string,
  ended: ReadonlySet<string>,
): (Event & { readonly type: 'log' }) | undefined {
  const holder = eventsOf(history, 'delivered').findLast((each) => slotsOf(each, [id]).length > 0)?.process;
  const all = eventsOf(history, 'log').filter(({ process, line }) => !ended.has(process) && troubleIn(line));
  const own = all.filter(({ process }) => process === holder);
  const lines = own.length > 0 ? own : all;
  return lines.findLast(({ line }) => troubleIn(line) === 'error') ?? lines.at(-1) ?? lastWordsIn(history, ended);
}

/** In a crash loop, the reason need not look like an error. */
function lastWordsIn(history: History, ended: ReadonlySet<string>): (Event & { readonly type: 'log' }) | undefined {
  const exit = eventsOf(history, 'fault').findLast(({ label, process }) => label === 'exit' && !ended.has(process));
  return eventsOf(history, 'log').findLast(({ process, line }) => process === exit?.process && /^\S/.test(line));
}
