import { expect, test } from 'vitest';
import { runBatch } from './engine/campaign-worker.ts';
import { runScenario } from './engine/run-scenario.ts';
import { environmentOf } from './environment.ts';
import type { Scenario } from './lab.ts';
import { lab } from './test/toy-lab.ts';

const module = new URL('./test/toy-lab.ts', import.meta.url).href;
/** The target reads the file first: that it is told of it says that the name came through. */
const commandConfig = '/there/is/no.properties';
const bootstrap = '127.0.0.1:1';

test('what the user said reaches the target that uses it, also as a worker gets it', async () => {
  const [scenario] = lab.scenarios as [Scenario];
  const run = { module, target: 'external', client: 'mqlab', seed: 1, bootstrap, commandConfig } as const;
  const ending = { deadline: 0, lateDeadline: 0, progress: () => {} };
  const settings = { ...run, ...ending, lab, profile: 'quick', inputName: '', workers: 1 } as const;
  await expect(runScenario(scenario, settings)).rejects.toThrow(commandConfig);

  const batch = { task: { ...run, scenario: scenario.id }, from: 0, until: 1 };
  await expect(runBatch(structuredClone(batch))).rejects.toThrow(commandConfig);
});

test('only the environment is taken from other settings, so that a thread can have it', () => {
  const settings = { bootstrap, options: { redis: 'redis://127.0.0.1' }, seed: 7, onProgress: () => {} };
  expect(structuredClone(environmentOf(settings))).toEqual({ bootstrap, options: { redis: 'redis://127.0.0.1' } });
});
