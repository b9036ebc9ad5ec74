import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { inLanes } from '../plans/trial.ts';
import type { Outcome } from './run.ts';
import { runTrials } from './trial-queue.ts';

test('the first failure is that of the earliest plan, even if later plans end sooner, and no run is left', async () => {
  const [started, ended, accepted] = [[], [], []] as [number[], number[], number[]];
  await runTrials(
    (run) => inLanes(Array(20).keys(), (random) => run({ script: { steps: [] }, random })),
    async ({ random = 0 }) => {
      started.push(random);
      for (let turn = 0; turn < (random % 2 === 0 ? 50 : 0); turn++) await setImmediate();
      ended.push(random);
      return { hasFailed: random >= 4 } as Outcome;
    },
    ({ hasFailed }, { random = 0 }) => accepted.push(random) > 0 && !hasFailed,
  );
  expect(ended.indexOf(5)).toBeLessThan(ended.indexOf(4));
  expect(accepted).toEqual([0, 1, 2, 3, 4]);
  expect(ended.sort()).toEqual(started);
});

test('serial trials do not overlap, and none starts after a failure', async () => {
  const events: string[] = [];
  await runTrials(
    (run) => inLanes(Array(20).keys(), (random) => run({ script: { steps: [] }, random })),
    async ({ random = 0 }) => {
      events.push(`start ${random}`);
      await setImmediate();
      events.push(`end ${random}`);
      return { hasFailed: random === 1 } as Outcome;
    },
    ({ hasFailed }) => !hasFailed,
    true,
  );
  expect(events).toEqual(['start 0', 'end 0', 'start 1', 'end 1']);
});
