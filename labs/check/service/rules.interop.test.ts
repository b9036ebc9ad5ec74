// The faults that need the real broker or its Schema Registry. `rules.slow.test.ts` has the others.
import { describe, test } from 'vitest';
import { checkService } from './check-service.ts';
import { optionsFor } from './test/checks.ts';

const OUTPUT = { effects: undefined, effectsTopic: 'events', ordered: true, expect: 'at-least-once' } as object;

describe.concurrent('checkService', { timeout: 300_000 }, () => {
  test('an outage of a Schema Registry that the service never calls does not count as tried', async (context) => {
    const more = { faults: 'outage', registry: true };
    const { runs } = await checkService(optionsFor(context, 'http retry idempotent', more));
    context.expect(runs.map(({ outcome }) => outcome)).toEqual(['pass', 'untried']);
  });

  test('output without a key is reordered in a topic with several partitions', async (context) => {
    const { violations } = await checkService(optionsFor(context, 'forward', { faults: 'spread', ...OUTPUT }));
    context.expect(violations).toMatchObject([{ kind: 'reordered', fault: context.expect.stringMatching(/^spread@/) }]);
  });

  test('output that has the key of its input passes in a topic with several partitions', async (context) => {
    const result = await checkService(optionsFor(context, 'forward keyed', { faults: 'spread', ...OUTPUT }));
    context.expect(result).toMatchObject({ verdict: 'pass', faults: { tried: 1 } });
  });
});
