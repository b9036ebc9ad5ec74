/**
 * EXERCISED: the faults fired while something was in flight, and the scenario's goals were reached. A clean run that
 * misses a goal proves nothing. `verdict.ts` requires each goal in at least one run.
 *
 * Goals are `fault:KIND`, `fault:KIND ROLE` for a fault that selected a node by role, and the names that the run
 * recorded with `reach`.
 */
import type { History } from '../history/history.ts';
import { type Check, oneCheck } from './check.ts';

/** Every goal that the history reached. */
export function goalsReached(history: History): ReadonlySet<string> {
  const reached = new Set<string>();
  for (const { data } of history.operations) {
    if (data.type === 'fault' && data.inFlight) {
      reached.add(`fault:${data.kind}`);
      if (data.role !== undefined) reached.add(`fault:${data.kind} ${data.role}`);
    }
    if (data.type === 'reach') reached.add(data.goal);
  }
  return reached;
}

export function exercised(goals: readonly string[]): Check {
  return oneCheck('EXERCISED', (index, findings) => {
    const reached = goalsReached(index.history);
    for (const goal of goals) {
      if (reached.has(goal)) continue;
      findings.add({ operations: [], values: [goal], certain: false }, () => `The run never reached ${goal}.`);
    }
  });
}
