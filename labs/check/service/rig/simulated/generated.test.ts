import fc from 'fast-check';
import { expect, test } from 'vitest';
import { cases } from './test/designs.ts';
import { checkOf, describe } from './test/generated.ts';

// `npm run generated-services` checks more, and also fast handlers, whose checks cost more CPU time.
test.for(['log', 'queue'])('a correct consumer of a %s passes a default check', { timeout: 300_000 }, (broker) =>
  fc.assert(
    fc.asyncProperty(
      cases.filter(({ design }) => design.broker === broker && design.handlerMs >= 250 * design.concurrency),
      async (each) => {
        const result = await checkOf(each);
        expect(describe(result)).toBe('pass');
        expect(result.faults.tried).toBeGreaterThan(25);
      },
    ),
    // Shrinking would repeat whole checks.
    { numRuns: 2, unbiased: true, endOnFailure: true },
  ),
);
