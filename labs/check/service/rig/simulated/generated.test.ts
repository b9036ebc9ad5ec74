import fc from 'fast-check';
import { expect, test } from 'vitest';
import { cases } from './test/designs.ts';
import { checkOf, describe } from './test/generated.ts';

// `npm run generated-services` checks more, and also fast handlers, whose checks cost more CPU time.
const cheap = cases.filter(({ design, check }) => check.shard !== undefined && design.handlerMs >= 60);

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
