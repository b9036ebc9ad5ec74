// How many bugs each kind of fault finds per minute. The `picks` of the faults are ranked by it.

import { groupBy } from '@mqlab/core/support/lists.ts';
import type { CheckOutcome } from '../harness/run-check.ts';

/** A run counts only while its service's bug is unknown, so a kind gets no credit for what an earlier one finds. */
export function yieldTable(outcomes: readonly CheckOutcome[]): string {
  const searching = outcomes.flatMap(({ runs = [] }) => {
    const tried = runs.filter(({ seconds }) => seconds > 0);
    return tried.slice(0, tried.findIndex(({ outcome }) => outcome === 'fail') + 1 || undefined);
  });
  const rows = [...groupBy(searching, ({ kind }) => kind)].map(([kind, runs]) => ({
    kind,
    bugs: runs.filter(({ outcome }) => outcome === 'fail').length,
    seconds: runs.reduce((sum, { seconds }) => sum + seconds, 0),
  }));
  const lines = rows
    .sort((a, b) => b.bugs / b.seconds - a.bugs / a.seconds)
    .map(
      ({ kind, bugs, seconds }) =>
        `| ${kind} | ${bugs} | ${Math.round(seconds)} | ${((60 * bugs) / seconds).toFixed(1)} |`,
    );
  return ['', '| Fault | Bugs found first | Seconds | Bugs per minute |', '|---|---:|---:|---:|', ...lines, ''].join(
    '\n',
  );
}
