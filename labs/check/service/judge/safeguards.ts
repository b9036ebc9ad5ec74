/** Reads from a history what the service already does, so that a fix does not ask for it. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { isAnonymous, isCall, isRejected, stepOf } from './failed-calls.ts';
import { eventsOf, type History, scenarioOf } from './history.ts';

const SIGNS = {
  /** It sends acknowledgements, or commits offsets in a group. */
  acks: (history) => eventsOf(history, 'acknowledged').some(({ by }) => by !== 'auto'),
  'late-acks': acknowledgesLate,
  requeues: (history) => eventsOf(history, 'moved').some(({ reason }) => reason === 'requeued'),
  retries: hasRetried,
  confirms: (history) => {
    const outcomes = eventsOf(history, 'published').map(({ outcome }) => outcome);
    return outcomes.length > 0 && !outcomes.includes('');
  },
  transactions: (history) => scenarioOf(history).habits.commitsOffsetsInTransaction,
} satisfies Record<string, (history: History, id: string) => boolean>;

export type Safeguard = keyof typeof SIGNS;

/** What replaces a fix that asks for a safeguard which is in place. */
export interface Remainder {
  readonly given: Safeguard;
  readonly fix: string;
  readonly fixZh: string;
}

/** @param id The message that the story is about. */
export function safeguardsIn(history: History, id: string): Safeguard[] {
  return (Object.keys(SIGNS) as Safeguard[]).filter((name) => SIGNS[name](history, id));
}

/** An early acknowledgement can lose the race against a quick call, so no message may show the other order. */
function acknowledgesLate(history: History): boolean {
  const calls = history.filter(isCall).filter((each) => !isAnonymous(each));
  const orders = eventsOf(history, 'acknowledged').flatMap(({ records, atMs }) =>
    records.flatMap(({ id }) => {
      const own = calls.filter(({ ids }) => ids.includes(id));
      return own.length === 0 ? [] : own.every(({ respondedAtMs = Infinity }) => respondedAtMs <= atMs);
    }),
  );
  return orders.length > 0 && !orders.includes(false);
}

/** One instance had the same call fail twice, or put the message back for another attempt. */
function hasRetried(history: History, id: string): boolean {
  const own = history.filter(isCall).filter((each) => !isAnonymous(each) && each.ids.includes(id));
  const failures = eventsOf(history, 'failed').filter(({ ids }) => ids.includes(id));
  const attempts = [
    ...groupBy(own.filter(isRejected), (each) => `${each.process} ${stepOf(each)}`).values(),
    ...groupBy(failures, ({ process, to }) => `${process} ${to}`).values(),
  ];
  const { readTopics, outputTopics } = scenarioOf(history).habits;
  return (
    attempts.some(({ length }) => length > 1) ||
    eventsOf(own, 'published').some(({ to }) => readTopics.includes(to) && !outputTopics.includes(to))
  );
}
