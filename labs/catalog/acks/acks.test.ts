/** Each setting taken out of the safe setup turns the verdict, and the figures say what they are to say. */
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
] as const)('the safe setup but for $id loses', async (parts, change) => {
  const careless = { ...parts, setup: { ...SAFE_PARTS.setup, ...change } };
  expect(await violationsIn(scenarioOf(careless, 'before'), 20)).not.toEqual([]);
});

test('what each acks waits for', async () => {
  const { isConfirmed, figures } = await observeAnswers(SEED);
  expect(isConfirmed).toBe(true);
  expect(figures['answers.count.0']!.value).toBe(0);
}, 60_000);

test('over the same faults one topic loses and the other waits', async () => {
  const { figures, charts } = await drawReplicas(input, SEED);
  expect(figures['replicas.lost.1']!.value).toBeGreaterThan(0);
  expect(figures['replicas.lost.2']!.value).toBe(0);
  expect(figures['replicas.waited.2']!.value).toBeGreaterThan(figures['replicas.waited.1']!.value);
  expect(charts['replicas-min-1']!.series.every(({ points }) => points.length > 1)).toBe(true);
  // Each point is the value at its time, so the log starts empty and grows.
  const logEnds = charts['replicas-min-1']!.series[1]!.points.map(([, offset]) => offset);
  expect(logEnds.slice(0, 3)).toEqual([0, 1, 2]);
}, 60_000);

test('the map: safe rows hold, and unclean elections lose', async () => {
  const { loss } = await makeSetupsMap(input, SEED, 1);
  const toneOf = (row: string, column: string): string | undefined =>
    loss.cells.find((cell) => loss.rows[cell.row] === row && loss.columns[cell.column] === column)!.tone;
  for (const column of loss.columns)
    expect([column, toneOf('all, min ISR 2, fsync', column)]).toEqual([column, 'good']);
  expect(toneOf('acks=1', 'lag, dies')).toBe('bad');
  expect(toneOf('all, min ISR 2', 'lag, dies')).toBe('good');
  expect(toneOf('all, min ISR 1, unclean', 'alone, dies')).toBe('bad');
  // What is in a page cache alone goes with the power: no row but the flush may look safe by luck.
  for (const row of loss.rows.filter((name) => !name.endsWith('fsync'))) {
    expect([row, toneOf(row, 'power, all')]).toEqual([row, 'bad']);
  }
  for (const row of ['acks=0', 'acks=1', 'all, 1 replica', 'all, min ISR 1']) {
    expect([row, toneOf(row, 'alone, power')]).toEqual([row, 'bad']);
  }
  // The followers are in the ELR.
  expect(toneOf('all, min ISR 2', 'alone, power')).toBe('good');
}, 120_000);

test('acks=1 below min.insync.replicas: acknowledged, and no consumer sees it until enough are in sync', async () => {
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
}, 60_000);
