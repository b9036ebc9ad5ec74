import { expect, test } from 'vitest';
import { type PlanOptions, runPlan } from './replication-plan.ts';

/**
 * Replication in a simulated cluster under seeded fault plans. MQLAB_SEED replays one plan, and MQLAB_PLANS sets the
 * number of plans of each kind.
 */
const SEED = process.env.MQLAB_SEED;
const PLANS = Number(process.env.MQLAB_PLANS ?? 12);
const KINDS = ['crash', 'flushed', 'power'] as const;

async function run(options: PlanOptions): Promise<void> {
  try {
    const { acked } = await runPlan(options);
    expect(acked).toBeGreaterThan(20);
  } catch (error) {
    const again = `MQLAB_SEED=${options.seed} npm test -- core/sim-replicas`;
    throw new Error(`plan ${options.kind}, seed ${options.seed}; again with ${again}`, { cause: error });
  }
}

// Claims: C41, C42, C43
test.each(KINDS)('acknowledged records survive and replicas converge under fault plans of kind %s', async (kind) => {
  const seeds = SEED === undefined ? Array.from({ length: PLANS }, (_, i) => i + 1) : [Number(SEED)];
  for (const seed of seeds) await run({ seed, kind });
});

test('the same seed produces the same history', async () => {
  const first = await runPlan({ seed: 7, kind: 'flushed' });
  const second = await runPlan({ seed: 7, kind: 'flushed' });
  expect(second).toEqual(first);
  expect((await runPlan({ seed: 8, kind: 'flushed' })).hash).not.toBe(first.hash);
});
