import { expect, test } from 'vitest';
import { type Forecast, forecastOf } from '../forecast.ts';
import { cleanupOf } from '../live/storage.ts';
import type { Goal } from '../model/advice.ts';
import { NO_KEY } from '../model/backlog.ts';
import { hashOf, withSequence } from '../model/keys.ts';
import { type Numbers, situationOfNumbers } from '../numbers.ts';
import { answerText, stepsText } from '../output/terminal.ts';
import { en } from '../output/words.en.ts';
import { NO_GOAL, NOTHING_GIVEN } from '../test/inputs.ts';
import { withGroup } from '../test/simulated-group.ts';
import { startsOf } from './actions.ts';
import { procedureOf } from './procedure.ts';

const NUMBERS = {
  ...NOTHING_GIVEN,
  records: 360_000,
  produceRate: 0,
  consumeRate: 10,
  partitions: 3,
  consumers: 3,
  replicas: 3,
  ageSeconds: null,
};

function forecastWith({ sequence, ...numbers }: Partial<Numbers>, goal: Partial<Goal> = {}): Forecast {
  const { backlog, ...rest } = situationOfNumbers({ ...NUMBERS, ...numbers });
  return forecastOf(
    { ...rest, backlog: sequence ? withSequence(backlog, sequence) : backlog },
    { ...NO_GOAL, ...goal },
  );
}

function textOf(forecast: Forecast): string {
  const view = { forecast, words: en, connection: {} };
  return `${answerText(view, false)} ${stepsText(view)}`.replace(/\s+/g, ' ');
}

const hashes = (keyOf: (at: number) => number | null): number[] =>
  Array.from({ length: 20_000 }, (_, at) => (keyOf(at) === null ? NO_KEY : hashOf(Buffer.from(`k${keyOf(at)}`))));

test.each([3, 0])(
  'with %i consumers running, those that can exceed the downstream limit get a rate limit',
  (consumers) => {
    const textAt = (downstreamRate: number) =>
      textOf(forecastWith({ consumers, consumeRate: 2000 }, { downstreamRate }));
    expect(textAt(1235.5)).toMatch(/Recommended .*rate limit of 1,235 .*Steps .*together to 1,235 .*Run \d/);
    expect(textAt(6000)).not.toContain('rate limit');
  },
);

test('a live group above the downstream limit keeps its measured time, and is advised the slower one', () =>
  withGroup([{ name: 'orders' }], async (group) => {
    await group.produce('orders', 3000);
    await group.start(1, { ms: { orders: 20 } });
    const { current, plan } = forecastOf(await group.forecast(), { ...NO_GOAL, downstreamRate: 10 });
    expect([plan!.name, plan!.rateLimit, plan!.seconds / current.seconds]).toEqual(['wait', 10, expect.closeTo(5, 0)]);
  }));

test.each([
  [10, Infinity, {}],
  [1, Infinity, { 'max.poll.records': 150 }],
  [10, 1.5, { 'max.poll.records': 75 }],
  [1 / 400, Infinity, { 'max.poll.records': 1, 'max.poll.interval.ms': 800_000 }],
])(
  'at %d records per second and a limit of %d, a poll fits max.poll.interval.ms with %j',
  (consumeRate, downstreamRate, poll) => {
    const forecast = forecastWith(
      { consumeRate, consumers: 1 },
      { downstreamRate, chosen: { name: 'consumers', size: 3 } },
    );
    expect(startsOf(procedureOf(forecast, forecast.plan).actions)[0]!.settings).toEqual({
      'auto.offset.reset': 'earliest',
      ...poll,
    });
  },
);

test('records without a key get more threads only with --any-order', () => {
  const [keyless, goal] = [{ sequence: hashes(() => null) }, { withinSeconds: 3000 }];
  expect(textOf(forecastWith(keyless, goal))).toMatch(/No remedy that keeps the order.*have no key.*--any-order/);
  const unordered = forecastWith(keyless, { ...goal, isUnordered: true });
  expect([unordered.plan!.name, unordered.plan!.size, procedureOf(unordered, unordered.plan).order]).toEqual([
    'queues',
    4,
    'lost',
  ]);
  expect(textOf(forecastWith({}, goal))).toContain('Assumed that the records have keys');
});

test('if half of the records have no key, queues at most halve the time', () => {
  const { plan, current } = forecastWith(
    { sequence: hashes((at) => (at % 2 ? null : at)) },
    { chosen: { name: 'queues', size: 200 } },
  );
  expect([plan!.limit, plan!.seconds / current.seconds]).toEqual(['no-key', expect.closeTo(0.5, 1)]);
});

test('runs of one key make queues slow, unless a queue holds several runs', () => {
  const numbers = { partitions: 1, consumers: 1, sequence: hashes((at) => Math.floor(at / 200)) };
  const planWith = (queueCapacity: number) =>
    forecastWith(numbers, { queueCapacity, chosen: { name: 'queues', size: 8 } }).plan!;
  expect([planWith(100).limit, planWith(2000).limit]).toEqual(['key-runs', null]);
  expect(planWith(100).seconds).toBeGreaterThan(3 * planWith(2000).seconds);
});

test('consumers are not restarted one by one if retention can overtake their offsets first', () => {
  const forecast = forecastWith(
    { consumers: 1, ageSeconds: 3500, retentionSeconds: 3600 },
    { chosen: { name: 'consumers', size: 3 } },
  );
  expect(textOf(forecast)).toMatch(/First Raise.*earliest.*Steps 1\. Raise.*Stop the original.*Run 3 consumers/);
});

test('a stopped group whose offsets were not checked is told to set the offset reset first', () => {
  expect(textOf(forecastWith({ consumers: 0 }))).toMatch(
    /offsets.retention.minutes.*First .*reset=earliest.*Recommended/,
  );
});

const compact = { 'cleanup.policy': 'compact' };

test.each([
  [{}, /No unread record expires/, /ompaction/],
  [{ ...compact, 'min.compaction.lag.ms': '3600000' }, /No unread record expires/, /ompaction/],
  [compact, /can remove an unread value.*--add-config min.compaction.lag.ms=7200000 /, /No unread|tombstone/],
  [{ ...compact, 'delete.retention.ms': '30000' }, /unread tombstones first.*delete.retention.ms=7200000/, /No unread/],
  [
    { 'cleanup.policy': 'compact,delete', 'retention.ms': '30000' },
    /config retention.ms=7200000.*config min.compaction/,
    /No unread/,
  ],
])('the answer for a topic with %j matches %s', (configs, said, unsaid) =>
  withGroup([{ name: 'orders', configs }], async (group) => {
    await group.produce('orders', 3000);
    await group.start(1, { ms: { orders: 20 } });
    const text = textOf(forecastOf(await group.forecast(), { ...NO_GOAL, withinSeconds: 600 }));
    expect(text).toMatch(said);
    expect(text).not.toMatch(unsaid);
  }),
);

test('no loss is promised if the settings that delete were not all read', () => {
  expect(textOf(forecastWith({ retentionSeconds: Infinity }))).toContain("Check the topic's retention.ms");
  expect(cleanupOf((name) => (name === 'retention.ms' ? '-1' : undefined))).not.toHaveProperty('compaction');
});
