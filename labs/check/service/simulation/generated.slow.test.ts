import fc from 'fast-check';
import { expect, test } from 'vitest';
import { cases } from './test/designs.ts';
import { checkOf, describe } from './test/generated.ts';

// `npm run generated-services` also checks the others. A fast handler costs more CPU time, and a slow relay can leave a
// check inconclusive, because the run without faults ends before it has changed the outbox.
const cheap = cases.filter(
  ({ design: { handlerMs, work, timerMs }, check }) =>
    check.shard !== undefined && handlerMs >= 60 && (work !== 'outbox' || timerMs < 5000),
);

test.for(['log', 'queue'])('a correct consumer of a %s passes a shard of a default check', (broker) =>
  fc.assert(
    fc.asyncProperty(
      cheap.filter(({ design }) => design.broker === broker),
      async (each) => {
        const result = await checkOf(each);
        expect(describe(result)).toBe('pass');
        expect(result.faults.tried).toBeGreaterThan(0);
      },
    ),
    // Shrinking would repeat whole checks.
    { numRuns: 5, unbiased: true, endOnFailure: true },
  ),
);
