import { expect, test } from 'vitest';
import { runPlan } from './test/plans.ts';

/**
 * The quorum under seeded faults. A failure prints its seed. MQLAB_QUORUM_SEED=n sets the first seed, and
 * MQLAB_QUORUM_PLANS=n the number of plans.
 */
const PLANS = Number(process.env.MQLAB_QUORUM_PLANS ?? 80);
const FIRST = process.env.MQLAB_QUORUM_SEED;

async function run(seed: number) {
  try {
    return await runPlan(seed);
  } catch (error) {
    const command = `MQLAB_QUORUM_SEED=${seed} npm test -- core/quorum/quorum-simulation.slow.test.ts`;
    throw new Error(`seed ${seed}: ${error instanceof Error ? error.message : String(error)}\n${command}`, {
      cause: error,
    });
  }
}

test('committed metadata survives any faults, and the quorum makes progress after they end', {
  timeout: 600_000,
}, async () => {
  let acknowledged = 0;
  let epochs = 0;
  let snapshots = 0;
  const from = Number(FIRST ?? 1);
  const plans = FIRST === undefined || process.env.MQLAB_QUORUM_PLANS !== undefined ? PLANS : 1;
  for (let seed = from; seed < from + plans; seed++) {
    const result = await run(seed);
    acknowledged += result.acknowledged;
    epochs += result.epochs;
    snapshots += result.snapshotsTaken;
  }
  if (FIRST !== undefined) return;
  // The plans must actually exercise the quorum.
  expect(acknowledged).toBeGreaterThan(PLANS * 20);
  expect(epochs).toBeGreaterThan(PLANS * 3);
  expect(snapshots).toBeGreaterThan(PLANS / 4);
});

test('the same seed produces the same history', async () => {
  for (const seed of [3, 4, 11]) expect(await run(seed)).toEqual(await run(seed));
});
