/** Checks that each order is canceled on time: never early, and soon after it is due. */
import { type Check, oneCheck } from '../../kit/checkers/check.ts';
import { countEffects } from '../../kit/checkers/effects.ts';
import type { HistoryIndex } from '../../kit/checkers/index-history.ts';
import { dueText, SESSION_MS } from './run.ts';

/** Covers one fetch that waits for records, and one poll. */
const LATE_MS_MAX = 1_000;
/** After a crash, the group waits for the session timeout and rebalances. */
const CRASH_MS = 2 * SESSION_MS;

interface Timeout {
  readonly value: string;
  /** Indices into the history: the end of the delay, and the first cancellation if there was one. */
  readonly due: number;
  readonly first: number | null;
  /** Negative if the order was canceled early, and null if it was never canceled. */
  readonly lateMs: number | null;
  readonly times: number;
}

export function timeoutsOf(index: HistoryIndex): Timeout[] {
  const { operations } = index.history;
  return operations.flatMap(({ data, index: due, time }) => {
    if (data.type !== 'store' || data.text !== dueText(data.value)) return [];
    const { first = null, least: times = 0 } = countEffects(index).get(data.value!) ?? {};
    return { value: data.value!, due, first, lateMs: first === null ? null : operations[first]!.time - time, times };
  });
}

/** LIVENESS: an order was canceled early or late. EFFECT-LOSS covers one that was never canceled. */
export const onTime: Check = oneCheck('LIVENESS', (index, findings) => {
  const crashes = index.calls.filter(({ data }) => data.type === 'crash').length;
  for (const { value, due, first, lateMs } of timeoutsOf(index)) {
    if (lateMs === null || (lateMs >= 0 && lateMs <= LATE_MS_MAX + crashes * CRASH_MS)) continue;
    findings.add(
      { operations: [due, first!], values: [value] },
      () => `Order ${value} was canceled ${Math.round(Math.abs(lateMs))} ms ${lateMs < 0 ? 'early' : 'late'}.`,
    );
  }
});
