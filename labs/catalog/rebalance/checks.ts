/** Checks the ownership of commits. */
import type { Check } from '../../kit/checkers/check.ts';
import { owner } from '../../kit/checkers/owner.ts';

/**
 * OWNER for commits only: no member commits for a partition that it has lost. A paused consumer always applies one more
 * effect, which only the store could reject. So effects are checked only in runs without pauses.
 */
export const ownerOfCommits: Check = {
  names: owner.names,
  apply: (history) => {
    const operations = history.operations.filter(({ data }) => data.type !== 'effect');
    // Indices are history positions, so each omitted operation is replaced by one that checkers ignore.
    const place = new Set(operations.map(({ index }) => index));
    return owner.apply({
      ...history,
      operations: history.operations.map((operation) =>
        place.has(operation.index) ? operation : { ...operation, data: { type: 'store', text: 'effect' } as const },
      ),
    });
  },
};
