/** Reads from a history what the service does when one call keeps failing. */
import type { RetryPolicy } from '../result.ts';
import { eventsOf, finalReadOf, type History } from './history.ts';
import { deviationsOf } from './verdict.ts';

export function policyOf(history: History): RetryPolicy | undefined {
  const failures = eventsOf(history, 'failed');
  const [first] = failures;
  if (first === undefined) return undefined;
  const faults = eventsOf(history, 'fault');
  const healedAtMs = faults.find(({ label }) => label === 'healed')?.atMs ?? failures.at(-1)!.atMs;
  const ids = first.ids.filter((id) => failures.every((each) => each.ids.includes(id)));
  const messages = finalReadOf(history).messages.filter(({ id }) => ids.includes(id));
  const isAcknowledged = eventsOf(history, 'acknowledged').some(
    ({ records, atMs, by }) => atMs < healedAtMs && by !== 'reject' && records.some(({ id }) => ids.includes(id)),
  );
  // A framework such as Celery retries with a copy, and acknowledges the original.
  const isResent = eventsOf(history, 'published').some(
    ({ atMs, isError, ...copy }) =>
      !isError &&
      atMs > first.atMs &&
      atMs < failures.at(-1)!.atMs &&
      copy.ids.some((id) => ids.includes(id)) &&
      isDeliveredAfter(history, ids, atMs),
  );
  // A caller that times out says nothing about the service, which may still be retrying.
  const isRejected = eventsOf(history, 'sent').some((sent) => {
    const afterMs = sent.atMs - failures.at(-1)!.atMs;
    return ids.includes(sent.id) && !sent.isAcknowledged && afterMs >= 0 && !sent.hasTimedOut;
  });
  const lostIds = deviationsOf(history).flatMap((each) => (each.kind === 'lost' ? each.ids : []));
  const outcomes: [RetryPolicy['outcome'], boolean][] = [
    ['dead-lettered', messages.some(({ deadLetter }) => deadLetter !== undefined)],
    ['acknowledged', faults.some(({ kind }) => kind === 'hold-then-kill')],
    ['dropped', ids.some((id) => lostIds.includes(id))],
    ['exits', faults.some(({ label }) => label === 'exit')],
    ['rejected', isRejected],
    ['acknowledged', isAcknowledged && !isResent],
  ];
  const outcome = outcomes.find(([, holds]) => holds)?.[0] ?? 'retrying';
  // Without ids, the calls for the next messages look like further attempts.
  if (outcome === 'retrying' && deviationsOf(history).some((each) => each.kind === 'lost' && each.isAnonymous))
    return undefined;
  // Each instance has its own budget.
  const attempts = outcome === 'exits' ? failures.filter(({ process }) => process === first.process) : failures;
  const endMs = outcome === 'retrying' ? healedAtMs : attempts.at(-1)!.atMs;
  return { target: first.to, attempts: attempts.length, seconds: Math.round((endMs - first.atMs) / 100) / 10, outcome };
}

function isDeliveredAfter(history: History, ids: readonly string[], sinceMs: number): boolean {
  return eventsOf(history, 'delivered').some(
    ({ atMs, records }) => atMs > sinceMs && records.some(({ id }) => ids.includes(id)),
  );
}

/** How often the service tried a message. A refused connection shows no attempt, but a retry by seeking does. */
export function attemptsOf(history: History, id: string): number {
  const failures = eventsOf(history, 'failed').filter(({ ids }) => ids.includes(id));
  const deliveries = eventsOf(history, 'delivered').filter(({ records }) => records.some((each) => each.id === id));
  return failures.length || 1 + deliveries.slice(1).filter(({ records }) => records[0]!.id === id).length;
}
