import { describe, expect, test } from 'vitest';
import { headline } from '../output/headline.ts';
import { answerJson } from '../output/json.ts';
import { backlogReport } from '../output/report.ts';
import { answerText } from '../output/terminal.ts';
import { en } from '../output/words.en.ts';
import { zh } from '../output/words.zh.ts';
import { NO_GOAL } from '../test/inputs.ts';
import { forecastFrom, type Incident, simulate, totalLag } from '../test/simulated-readings.ts';
import type { Readings } from './readings.ts';

const [HOUR, DAY] = [3600, 86_400];
/** Changes by up to 20 % every ten seconds, without a period. */
const noisy = (rate: number, time: number) => rate * (1 + 0.2 * ((Math.sin(Math.floor(time / 10) ** 2) * 1e4) % 1));
const daily = (time: number) => noisy(100 + 80 * Math.sin((2 * Math.PI * time) / DAY), time);
const STEADY: Incident = { seconds: 2.5 * HOUR, interval: 60, produced: (time) => noisy(100, time), speed: () => 160 };
const readingsOf = (incident: Partial<Incident>) => simulate({ ...STEADY, ...incident }).readings;

describe.each<[string, Partial<Incident>]>([
  ['two readings', { seconds: 300, interval: 300, lag: 1e5 }],
  ['the recovery from an outage', { speed: (time) => (time > HOUR && time < 2 * HOUR ? 0 : 160) }],
  ['a group that was scaled up', { speed: (time) => (time < 2.25 * HOUR ? 60 : 140) }],
  ['a surge that has ended', { produced: (time) => noisy(time > 6000 && time < 7200 ? 600 : 100, time) }],
  ['a surge that continues', { produced: (time) => noisy(time > 8000 ? 600 : 100, time) }],
  ['producers that have stopped', { produced: (time) => noisy(time > 8500 ? 0 : 300, time) }],
  ['commits that are rarer than the readings', { interval: 15, seconds: 1500, lag: 3e5, commitSeconds: 90 }],
  [
    'the pause of an hourly job',
    { seconds: 4.5 * HOUR, lag: 2e6, produced: (time) => (time % HOUR < 300 ? 1000 : 10) },
  ],
  ['a job that writes too much', { seconds: 4.5 * HOUR, produced: (time) => (time % HOUR < 300 ? 3000 : 10) }],
  [
    'the start of a nightly job',
    { seconds: 3 * DAY + 1200, interval: 300, produced: (time) => (time % DAY < 1800 ? 800 : 40) },
  ],
  ['the daily peak', { seconds: 3.25 * DAY, interval: 300, produced: daily, speed: () => 120 }],
  ['the night of an overloaded group', { seconds: 2.75 * DAY, interval: 300, produced: daily, speed: () => 80 }],
  ['a single day', { seconds: DAY, interval: 300, lag: 5e6, produced: daily, speed: () => 140 }],
])('after %s, the forecast is within a tenth of the drain time', (_, incident) => {
  const { readings, drainSeconds } = simulate({ ...STEADY, ...incident });
  test.each([
    ['offsets', readings],
    ['total lag', totalLag(readings)],
  ])('from the %s', (_, source) => {
    const { status, current, repair } = forecastFrom(source);
    expect([status, repair]).toEqual([drainSeconds === Infinity ? 'never' : 'draining', null]);
    if (status === 'draining') expect(Math.abs(current.seconds / drainSeconds - 1)).toBeLessThan(0.1);
  });
});

test('a remedy that is sized at the daily peak meets its deadline', () => {
  const incident = { ...STEADY, seconds: 3.25 * DAY, interval: 300, produced: daily, speed: () => 110 };
  const { plan } = forecastFrom(readingsOf(incident), {}, { ...NO_GOAL, withinSeconds: 3 * HOUR });
  const scaled = simulate({ ...incident, speed: (time) => (time < incident.seconds ? 110 : plan!.callsPerSecond / 3) });
  expect(scaled.drainSeconds).toBeLessThan(3 * HOUR);
  expect(Math.abs(plan!.seconds / scaled.drainSeconds - 1)).toBeLessThan(0.05);
});

test('a group whose slow member is repaired drains in the predicted time', () => {
  const speed = (time: number, at: number) => (at === 1 && time < STEADY.seconds ? 40 : 160);
  const { readings, drainSeconds } = simulate({ ...STEADY, lag: 1e6, speed });
  expect(forecastFrom(readings).repair!.seconds! / drainSeconds).toBeCloseTo(1, 1);
});

test('a daily cycle does not hide that the producers have stopped, and the range covers their return', () => {
  const produced = (time: number) => (time < 3.2 * DAY ? daily(time) : 0);
  const forecast = forecastFrom(readingsOf({ seconds: 3.25 * DAY, interval: 300, produced, speed: () => 80 }));
  expect(headline(forecast, en)).toMatch(/catches up in .*differs from the average.* to never/);
});

test('the error of the backtest widens the range', () => {
  const widthOf = (produced: Incident['produced']) => {
    const [least, most] = forecastFrom(readingsOf({ lag: 2e6, produced })).range!;
    return most / least;
  };
  expect(widthOf(() => 100)).toBeLessThan(1.02);
  expect(widthOf((time) => 40 + time / 100)).toBeGreaterThan(1.5);
});

test.each<[string, Partial<Incident>, object]>([
  ['commits every five seconds', {}, { status: 'caught-up' }],
  ['commits every minute', { interval: 15, commitSeconds: 61 }, { status: 'caught-up' }],
  ['waits ten minutes for each record', { delaySeconds: 600 }, { status: 'delayed', advice: null, loss: null }],
  ['is 2 % too slow', { lag: 6e4, produced: () => 163 }, { status: 'never' }],
  ['is 2 % faster than needed', { lag: 6e4, produced: () => 157 }, { status: 'draining' }],
  ['has a hot partition', { produced: (_, at) => (at === 1 ? 200 : 20) }, { status: 'never', repair: null }],
  [
    'has a slow member',
    { speed: (_, at) => (at === 1 ? 40 : 160) },
    { status: 'never', advice: null, repair: { members: [{ member: 'worker-1' }] } },
  ],
  [
    'has a slow member, and is too slow anyway',
    { speed: (_, at) => (at === 1 ? 20 : 80) },
    { advice: expect.any(Object), repair: { isEnough: false } },
  ],
  [
    'has a hung member',
    { speed: (time, at) => (at === 1 && time > 8000 ? 0 : 160) },
    { status: 'stuck', sampled: { stalls: [{ partition: 1, cause: 'stuck' }] } },
  ],
  ['does not commit for ten seconds', { seconds: 10, interval: 10, lag: 1e4, speed: () => 0 }, { status: 'unknown' }],
  ['has one reading', { seconds: 0, lag: 1e4 }, { status: 'unknown', loss: null }],
])('a group that %s gets its status, and a readable answer', (_, incident, expected) => {
  const readings = readingsOf(incident);
  expect(forecastFrom(readings)).toMatchObject(expected);
  for (const forecast of [forecastFrom(readings), forecastFrom(totalLag(readings))])
    for (const words of [en, zh]) {
      const view = { forecast, words, connection: {} };
      expect([answerText(view, true), ...backlogReport(view, null).values()].join()).not.toMatch(
        /NaN|Infinity|∞|undefined/,
      );
    }
});

describe('the headline reports', () => {
  const FOUR = { seconds: 900, interval: 300, lag: 1e6, produced: () => 100 };
  const paused = (time: number) => (time > 650 && time < 850 ? 0 : 160);
  const reassigned = (readings: Readings) => ({
    ...readings,
    series: readings.series.map((each) => ({ ...each, isReassigned: true })),
  });
  test.each([
    ['a reset forward', readingsOf({ ...FOUR, speed: (time) => (time === 700 ? 8e5 : 80) }), /never.*jumped by/],
    ['a reset backward', readingsOf({ ...FOUR, speed: (time) => (time === 700 ? -9e4 : 160) }), /in 4.* h.*went back/],
    ['a slowdown', readingsOf({ ...FOUR, speed: (time) => (time < 600 ? 160 : 10) }), /never.*Find the cause/],
    ['a deployment', reassigned(readingsOf({ ...FOUR, speed: paused })), /in 4.* h.*members changed/],
    ['a start', reassigned(readingsOf({ ...FOUR, seconds: 300, speed: () => 50 })), /too little progress/],
    ['a hot partition', readingsOf({ ...FOUR, produced: (_, at) => (at === 1 ? 200 : 20) }), /orders-1. If one key/],
    [
      'a lag that vanishes',
      totalLag(readingsOf({ ...FOUR, speed: (time) => (time < 700 ? 160 : 1e7) })),
      /shows no lag in the last reading.*dropped by/,
    ],
    [
      'a frozen lag',
      totalLag(readingsOf({ lag: 1e6, produced: () => 0, speed: (time) => (time < 8000 ? 50 : 0) })),
      /stuck.*stale exporter/,
    ],
    ['a pause in the lag', totalLag(readingsOf({ ...FOUR, speed: paused })), /never.*only a pause.* 4.* h/],
  ])('%s', (_, readings, expected) => {
    expect(headline(forecastFrom(readings), en)).toMatch(expected);
  });
});

test('with a count of members, a partition that waits for its turn is not stuck', () => {
  const { series, ...rest } = readingsOf({ seconds: 120, lag: 5e6, speed: (_, at) => (at === 0 ? 400 : 0) });
  const unnamed = { ...rest, series: series.map(({ member: _, ...each }) => each) };
  expect(headline(forecastFrom(unnamed), en)).toMatch(/probably stuck.*one consumer per partition/);
  expect(forecastFrom({ ...unnamed, memberCount: 1 }).status).toBe('draining');
});

test('a partition that its member passes over for many fetches is stuck', () => {
  const readings = readingsOf({ lag: 5e6, speed: (_, at) => (at === 1 ? 0 : 400) });
  expect(forecastFrom(readings, { consumers: 1 }).sampled!.stalls).toMatchObject([{ partition: 1 }]);
});

test('a constant delay gets remedies if it is close to the retention, or beyond the deadline', () => {
  const readings = readingsOf({ delaySeconds: 600, produced: () => 100 });
  expect(forecastFrom(readings, { retentionSeconds: 700 }).retention).toHaveLength(1);
  expect(forecastFrom(readings, {}, { ...NO_GOAL, withinSeconds: 300 }).advice).not.toBeNull();
});

test('the steps warn that a partition without a commit is read from its start', () => {
  const { series, ...rest } = readingsOf({ speed: () => 50 });
  const audit = { ...series[0]!, topic: 'audit', lags: rest.times.map(() => Number.NaN) };
  const forecast = forecastFrom({ ...rest, series: [...series, audit] });
  expect(JSON.stringify(answerJson({ forecast, words: en, connection: {} }, null))).toContain(
    'audit-0 from the log start',
  );
});

describe('with only the total lag', () => {
  const readings = totalLag(readingsOf({ lag: 1e6, produced: () => 100 }));

  test('the answer has no rates and no remedies', () => {
    const answer = answerJson({ forecast: forecastFrom(readings), words: en, connection: {} }, null);
    expect(answer).toMatchObject({ producedPerSecond: null, consumedPerSecond: null, partitions: null, remedies: [] });
  });

  test.each([{ produceRate: 300 }, { groupRate: 480 }, { consumeRate: 160 }])('%o settles both rates', (given) => {
    const { backlog, advice } = forecastFrom(readings, { ...given, partitions: 3 });
    expect(backlog.partitions[0]).toMatchObject({
      produceRate: expect.closeTo(100, 0),
      consumeRate: expect.closeTo(160, 0),
    });
    expect(advice).not.toBeNull();
  });

  test('a lag that grows at the produce rate gets no scaling advice', () => {
    const stopped = totalLag(readingsOf({ speed: () => 0 }));
    expect(forecastFrom(stopped, { produceRate: 310, partitions: 3 })).toMatchObject({
      status: 'stuck',
      advice: null,
    });
  });

  test('a consume rate below the fall of the lag is rejected', () => {
    expect(() => forecastFrom(readings, { groupRate: 50 })).toThrow('the lag falls by 180 records per second');
  });
});
