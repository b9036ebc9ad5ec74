/**
 * Runs the trials of a grade, several at once, until one fails.
 *
 * Invariant: the search gets the results in the order of its requests, and has reacted to each before it gets the next.
 * So the plans and the first failure do not depend on which run ends first.
 */
import { setImmediate } from 'node:timers/promises';
import type { Run, Trial } from '../plans/trial.ts';
import type { Outcome } from './run.ts';

/**
 * @param accept Gets each outcome in order, and returns whether to continue.
 * @param isSerial Starts a trial only when the one before it has been accepted.
 */
export async function runTrials(
  search: (run: Run) => Promise<void>,
  start: (trial: Trial) => Promise<Outcome>,
  accept: (outcome: Outcome, trial: Trial) => boolean,
  isSerial = false,
): Promise<void> {
  const end = Symbol('end');
  const running = new Set<Promise<unknown>>();
  let turn: Promise<unknown> = Promise.resolve();
  const run: Run = (trial) => {
    const outcome = isSerial ? turn.then(() => start(trial)) : start(trial);
    const settled: Promise<unknown> = Promise.allSettled([outcome]).then(() => running.delete(settled));
    running.add(settled);
    const result = turn.then(async () => {
      await setImmediate();
      if (!accept(await outcome, trial)) throw end;
      return outcome;
    });
    turn = result;
    return result;
  };
  try {
    await search(run);
  } catch (error) {
    if (error !== end) throw error;
  } finally {
    await Promise.all(running);
  }
}
