/** Decides whether the commits of a service miss a partition that it reads, as when they name another topic. */
import type { Habits, StrayCommits } from './context.ts';
import { eventsOf, finalReadOf, type History } from './history.ts';

/** A service may commit one partition some time before another, and a commit may fail. */
const OFFSETS_MIN = 10;

export function strayCommitsOf({ strayCommits: stray, neverCommits }: Habits): StrayCommits | undefined {
  const isElsewhere = stray?.sent.some(({ group, source }) => group !== stray.group || source !== stray.source);
  return neverCommits || isElsewhere || (stray?.count ?? 0) >= OFFSETS_MIN ? stray : undefined;
}

/** The ids that were delivered again, because an instance started at the beginning of that partition. */
export function rereadIn(history: History, habits: Habits): Set<string> {
  const stray = strayCommitsOf(habits);
  if (stray === undefined) return new Set();
  const own = eventsOf(history, 'delivered').filter(({ lane }) => lane === stray.lane);
  const ids = own.flatMap(({ records }) => records.map(({ id }) => id));
  const current = new Set(finalReadOf(history).messages.flatMap(({ id, isEarlier }) => (isEarlier ? [] : id)));
  const isRewound = ids.includes(stray.firstId) && !current.has(stray.firstId);
  return new Set(isRewound ? ids.filter((id, at) => !current.has(id) || ids.indexOf(id) < at) : []);
}
