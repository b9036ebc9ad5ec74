import { forecastOf } from '@mqlab/bench/backlog/forecast.ts';
import type { Goal } from '@mqlab/bench/backlog/model/advice.ts';
import { NO_KEY, type Partition } from '@mqlab/bench/backlog/model/backlog.ts';
import { hashOf } from '@mqlab/bench/backlog/model/keys.ts';
import type { ScalingRemedy } from '@mqlab/bench/backlog/model/remedies.ts';
import { type Numbers, situationOfNumbers } from '@mqlab/bench/backlog/numbers.ts';
import { scaled } from '@mqlab/bench/backlog/rehearsal/scale.ts';
import type { Action, Settings, Start } from '@mqlab/bench/backlog/remedy/actions.ts';
import { NO_GOAL, NOTHING_GIVEN } from '@mqlab/bench/backlog/test/inputs.ts';
import { expect, test } from 'vitest';
import { rehearse } from './rehearse.ts';

const NUMBERS = {
  ...NOTHING_GIVEN,
  records: 1e7,
  produceRate: 4,
  consumeRate: 8,
  partitions: 3,
  consumers: 1,
  replicas: 3,
  ageSeconds: null,
};

type Case = Partial<Numbers> & { readonly each?: Partial<Partition>; readonly goal?: Partial<Goal> };

function runOf(name: ScalingRemedy | 'wait', size: number, { each, goal, ...numbers }: Case = {}, seconds = 20) {
  const { backlog, ...rest } = situationOfNumbers({ ...NUMBERS, ...numbers });
  const partitions = backlog.partitions.map((partition) => ({ ...partition, ...each }));
  const forecast = forecastOf(
    { ...rest, backlog: { ...backlog, partitions } },
    { ...NO_GOAL, ...goal, chosen: name === 'wait' ? null : { name, size } },
  );
  return scaled(name === 'wait' ? { ...forecast, plan: forecast.advice!.remedies[0]! } : forecast, seconds);
}

const runsOf = (length: number) =>
  Int32Array.from({ length: 4000 }, (_, at) => hashOf(Buffer.from(`k${Math.floor(at / length)}`)));
const runs = { partitions: 1, each: { sequence: runsOf(30) }, goal: { queueCapacity: 5 } };
const keyless = {
  partitions: 1,
  each: { keyless: 0.5, sequence: runsOf(2).map((hash, at) => (at % 2 ? NO_KEY : hash)) },
};
const [deleted, uncommitted] = [{ each: { committed: 'deleted' } }, { each: { committed: 'none' } }] as const;
const limited = { consumers: 3, consumeRate: 300, goal: { downstreamRate: 30 } };
const hot = { consumers: 3, keys: [{ hash: 7, label: 'hot', share: 0.3 }] };

test.each([
  ['consumers', 2, {}, ['consumer']],
  ['queues', 4, hot, ['consumer']],
  ['queues', 16, { partitions: 4, produceRate: 80 }, ['consumer']],
  ['wait', 3, limited, ['consumer']],
  ['queues', 8, runs, ['consumer']],
  ['fan-out', 4, keyless, ['dispatcher', 'consumer']],
  ['fan-out', 6, hot, ['dispatcher', 'consumer']],
  ['round-robin', 6, {}, ['dispatcher', 'consumer']],
] as const)(
  'a rehearsal of %s takes the predicted time and loses nothing, and only round-robin reorders keys',
  async (name, size, numbers, killed) => {
    const result = await rehearse(runOf(name, size, numbers), { target: 'sim' });
    expect(result.kills.map(({ role }) => role)).toEqual(killed);
    expect(Math.abs(result.run.predictedSeconds / result.measuredSeconds! - 1)).toBeLessThan(0.15);
    expect(result.failures).toEqual([]);
    expect(result.reordered > 0).toBe(name === 'round-robin');
    expect([result.duplicated > 0, result.deduplicated > 0]).toEqual([killed.length === 1, killed.length === 2]);
  },
);

type Edit = (action: Action) => Action | [];
const without =
  (kind: Action['kind']): Edit =>
  (action) =>
    action.kind === kind ? [] : action;
const starting =
  (change: (start: Start) => Partial<Start>): Edit =>
  (action) =>
    action.kind === 'start' ? { ...action, ...change(action) } : action;
const unset = (name: keyof Settings): Edit => starting(({ settings: { [name]: _, ...settings } }) => ({ settings }));
const routing = { keyed: 'by-key', keyless: 'in-turn' } as const;
const spreadKeyless = starting(({ queues, forwards }) => ({
  queues: queues && { ...queues, routing },
  forwards: forwards && { ...forwards, routing },
}));

async function rehearseWith(run: ReturnType<typeof runOf>, edit: Edit) {
  return rehearse(
    { ...run, procedure: { ...run.procedure, actions: run.procedure.actions.flatMap(edit) } },
    { target: 'sim' },
  );
}

test.each([
  ['wait', 'a restart, below the log start', 'loss', deleted, without('start')],
  ['consumers', 'auto.offset.reset, with no commit', 'loss', uncommitted, unset('auto.offset.reset')],
  ['queues', 'auto.offset.reset, below the log start', 'loss', deleted, unset('auto.offset.reset')],
  ['fan-out', 'auto.offset.reset, below the log start', 'loss', deleted, unset('auto.offset.reset')],
  ['queues', 'the routing of records that have no key', 'order', keyless, spreadKeyless],
  ['fan-out', 'the routing of records that have no key', 'order', keyless, spreadKeyless],
  ['queues', 'the watermark', 'loss', {}, starting(() => ({ commit: 'after-poll' }))],
  ['fan-out', 'the wait for the temporary group', 'loss', {}, without('drain')],
  ['wait', 'the rate limit', 'downstream', limited, without('limit-rate')],
  ['wait', 'max.poll.records', 'loss', { consumeRate: 0.5, produceRate: 0 }, unset('max.poll.records')],
] as const)('a rehearsal of %s passes, and without %s it fails (%s)', async (name, _, failure, situation, edit) => {
  const run = runOf(name, 3, situation, 4);
  expect((await rehearseWith(run, (action) => action)).failures).toEqual([]);
  expect((await rehearseWith(run, edit)).failures).toEqual([failure]);
});

test('runs of one key take longer with smaller queues than the steps give', async () => {
  const run = runOf('queues', 8, { ...runs, produceRate: 0, goal: {} });
  const smaller = starting(({ queues }) => ({ queues: { ...queues!, capacity: 5 } }));
  expect((await rehearseWith(run, smaller)).measuredSeconds).toBeNull();
});

test('on a real broker, a fan-out by key survives the death of its dispatcher', async () => {
  const result = await rehearse(runOf('fan-out', 4, { consumeRate: 20 }, 2), { target: 'local' });
  expect(result).toMatchObject({ lost: 0, duplicated: 0, reordered: 0 });
  expect(result.deduplicated).toBeGreaterThan(0);
});

test.each([
  ['consumers', 5000, { partitions: 10_000, consumeRate: 10_000, records: 1e12 }],
  ['queues', 256, { partitions: 100, consumers: 100 }],
  ['fan-out', 3000, { consumeRate: 0.01 }],
  ['fan-out', 6, { produceRate: 47.9 }],
] as const)('%s of size %i is scaled to a minute on one machine', (name, size, numbers) => {
  const { predictedSeconds, records, produceRate, consumers, queues, partitions } = runOf(name, size, numbers, 40);
  expect(predictedSeconds).toBeLessThan(50);
  expect(records + 40 * produceRate).toBeLessThan(61_000);
  expect(records / consumers / queues).toBeGreaterThan(20);
  expect(Math.max(consumers, partitions)).toBeLessThanOrEqual(256);
});
