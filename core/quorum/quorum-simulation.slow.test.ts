import { expect, test } from 'vitest';
import { runPlan } from './test/plans.ts';
import type { DynamicStart } from './test/sim-quorum.ts';

/**
 * The quorum under seeded faults. A failure prints its seed. MQLAB_QUORUM_SEED=n sets the first seed, and
 * MQLAB_QUORUM_PLANS=n the number of plans.
 */
const PLANS = Number(process.env.MQLAB_QUORUM_PLANS ?? 80);
const FIRST = process.env.MQLAB_QUORUM_SEED;

async function run(seed: number, dynamic?: DynamicStart) {
  try {
    return await runPlan(seed, dynamic);
  } catch (error) {
    const command = `MQLAB_QUORUM_SEED=${seed} npm test -- core/quorum/quorum-simulation.slow.test.ts`;
    throw new Error(`seed ${seed}: ${error instanceof Error ? error.message : String(error)}\n${command}`, {
      cause: error,
    });
  }
}

async function runAll(count: number, dynamic?: DynamicStart) {
  const totals = { acknowledged: 0, epochs: 0, snapshotsTaken: 0, voterChanges: 0 };
  const from = Number(FIRST ?? 1);
  const plans = FIRST === undefined || process.env.MQLAB_QUORUM_PLANS !== undefined ? count : 1;
  for (let seed = from; seed < from + plans; seed++) {
    const result = await run(seed, dynamic);
    for (const name of Object.keys(totals) as (keyof typeof totals)[]) totals[name] += result[name];
  }
  return totals;
}

test('committed metadata survives any faults, and the quorum makes progress after they end', {
  timeout: 600_000,
}, async () => {
  const { acknowledged, epochs, snapshotsTaken } = await runAll(PLANS);
  if (FIRST !== undefined) return;
  // The plans must actually exercise the quorum.
  expect(acknowledged).toBeGreaterThan(PLANS * 20);
  expect(epochs).toBeGreaterThan(PLANS * 3);
  expect(snapshotsTaken).toBeGreaterThan(PLANS / 4);
});

test.for([
  ['formatted as dynamic', 'initial'],
  ['upgraded from static', 'upgraded'],
] as const)(
  'the same holds while the voters of a quorum change that was %s',
  { timeout: 600_000 },
  async ([, start]) => {
    const plans = Math.ceil(PLANS / 3);
    const totals = await runAll(plans, start);
    if (FIRST !== undefined) return;
    expect(totals.voterChanges).toBeGreaterThan(plans * 3);
    expect(totals.snapshotsTaken).toBeGreaterThan(plans / 4);
  },
);

test('the same seed produces the same history', async () => {
  for (const seed of [3, 4, 11]) expect(await run(seed)).toEqual(await run(seed));
});
