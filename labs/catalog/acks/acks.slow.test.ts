/**
 * Weakening any setting of the safe configuration changes the verdict, and the measurements match their descriptions.
 */
import { sleep } from '@mqlab/core/ports/clock.ts';
import { expect, test } from 'vitest';
import type { ConsumerDriver } from '../../kit/drivers/driver.ts';
import { openTarget } from '../../kit/targets/open-target.ts';
import { input, SEED, violationsIn } from '../../kit/test/simulated-plans.ts';
import { makeTopic, openWriter, SAFE, TOPIC } from './app/writer.ts';
import { BROKER_SETTINGS, BROKERS, CONTROLLERS, LAG_MS } from './cluster.ts';
import { observeAnswers } from './figures/answers.ts';
import { drawReplicas } from './figures/replicas.ts';
import { makeSetupsMap } from './figures/setups-map.ts';
import { ACKS_1, SAFE_PARTS, scenarioOf, UNCLEAN } from './scenarios.ts';

const CLUSTER = { brokers: BROKERS, controllers: CONTROLLERS, broker: BROKER_SETTINGS } as const;

test.each([
  [ACKS_1, { acks: 1 }],
  [UNCLEAN, { unclean: true }],
] as const)(
  'acks=all with min.insync.replicas=2 no longer prevents data loss once one setting is weakened as in $id',
  async (parts, change) => {
    const unsafe = { ...parts, setup: { ...SAFE_PARTS.setup, ...change } };
    expect(await violationsIn(scenarioOf(unsafe, 'before'), 20)).not.toEqual([]);
  },
);

test('the simulation confirms when the broker responds for each acks setting, and that acks=0 gets no response', async () => {
  const { isConfirmed, figures } = await observeAnswers(SEED);
  expect(isConfirmed).toBe(true);
  expect(figures['answers.count.0']!.value).toBe(0);
});

test('under the same faults, min.insync.replicas=1 loses records, while min.insync.replicas=2 loses none and makes the producer wait', async () => {
  const { figures, charts } = await drawReplicas(input, SEED);
  expect(figures['replicas.lost.1']!.value).toBeGreaterThan(0);
  expect(figures['replicas.lost.2']!.value).toBe(0);
  expect(figures['replicas.waited.2']!.value).toBeGreaterThan(figures['replicas.waited.1']!.value);
  expect(charts['replicas-min-1']!.series.every(({ points }) => points.length > 1)).toBe(true);
  // Each point is the value at its time, so the log starts empty and grows.
  const logEnds = charts['replicas-min-1']!.series[1]!.points.map(([, offset]) => offset);
  expect(logEnds.slice(0, 3)).toEqual([0, 1, 2]);
});

test('the table of settings against faults shows data loss for acks=1, unclean election and power loss, and none for acks=all with fsync', async () => {
  const { loss } = await makeSetupsMap(input, SEED, 1);
  const toneOf = (row: string, column: string): string | undefined =>
    loss.cells.find((cell) => loss.rows[cell.row] === row && loss.columns[cell.column] === column)!.tone;
  for (const column of loss.columns)
    expect([column, toneOf('acks=all, min ISR 2, fsync', column)]).toEqual([column, 'good']);
  expect(toneOf('acks=1', 'leader crashes')).toBe('bad');
  expect(toneOf('acks=all, min ISR 2', 'leader crashes')).toBe('good');
  expect(toneOf('acks=all, min ISR 1, unclean', 'last ISR member restarts')).toBe('bad');
  // A power loss drops the page cache, so only the row with fsync may be safe.
  for (const row of loss.rows.filter((name) => !name.endsWith('fsync'))) {
    expect([row, toneOf(row, 'all brokers lose power')]).toEqual([row, 'bad']);
  }
  for (const row of ['acks=0', 'acks=1', 'acks=all, 1 replica', 'acks=all, min ISR 1']) {
    expect([row, toneOf(row, 'last ISR member loses power')]).toEqual([row, 'bad']);
  }
  // The followers are in the ELR.
  expect(toneOf('acks=all, min ISR 2', 'last ISR member loses power')).toBe('good');
});

test('below min.insync.replicas, an acks=1 write is acknowledged but invisible until enough replicas are in sync', async () => {
  const target = await openTarget('sim', { seed: SEED, ...CLUSTER });
  const values = async (): Promise<string[]> => (await reader.poll(3 * LAG_MS)).map(({ value }) => value);
  const app = target.app('p1');
  const client = app.client('mqlab');
  let reader!: ConsumerDriver;
  await target.run(async () => {
    await makeTopic(app, target.bootstrap, { ...SAFE, acks: 1 });
    const writer = await openWriter(client, { ...SAFE, acks: 1 });
    reader = await client.consumer({ partitions: [{ topic: TOPIC, partition: 0 }], fromBeginning: true });
    const send = (value: string) => writer.send({ topic: TOPIC, partition: 0, key: null, value });
    expect((await send('all in sync')).outcome).toBe('ok');
    expect(await values()).toEqual(['all in sync']);
    target.cutNodes(1, 2);
    target.cutNodes(1, 3);
    await sleep(target.clock, 4 * LAG_MS);
    expect((await send('alone')).outcome).toBe('ok');
    expect(await values()).toEqual([]);
    target.healNodes(1, 2);
    target.healNodes(1, 3);
    await sleep(target.clock, 4 * LAG_MS);
    expect(await values()).toEqual(['alone']);
  });
  await target.close();
});
