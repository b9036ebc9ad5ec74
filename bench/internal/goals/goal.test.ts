import { readFileSync } from 'node:fs';
import { renderReports } from '@mqlab/reports/build.ts';
import { checkRunData } from '@mqlab/reports/load-run-data.ts';
import { expect, test } from 'vitest';
import type { Sample } from '../compare/samples.ts';
import { type Goal, judge } from './goal.ts';
import { GOALS } from './goals.ts';
import { beyondSession } from './parts/failover.ts';
import { eventsPerSecond } from './parts/simulation.ts';
import { formatGoal, formatLostGoals, formatOutcomes, goalsRunData } from './report.ts';

const goal: Goal = {
  what: 'start',
  workload: 'empty',
  samples: { workload: 'w', metric: 'm' },
  demand: { of: { ratioTo: 'kafka' }, bound: 'at most', than: 0.2, words: '≤ 0.2 × Kafka' },
  evidence: 'there.md',
};
const of = (system: string, values: readonly number[]): Sample[] =>
  values.map((value, pair) => ({
    ...{ group: 'g', workload: 'w', metric: 'm', unit: 'ms', betterIs: 'lower', version: '1' },
    ...{ system, pair, value },
  })) as Sample[];

const kafka = of('kafka', [1000, 1000, 1000, 1000, 1000]);
const [FAST, NOISY, SLOW] = [
  [100, 120, 150, 180, 200],
  [100, 120, 150, 180, 210],
  [210, 220, 250, 280, 300],
];

test('a performance goal is met or missed only if the whole confidence interval is on one side of its threshold', () => {
  const line = (values: number[]) => judge(goal, [...of('mqlab', values), ...kafka]);
  expect(line(FAST)).toMatchObject({ outcome: 'met', reached: 'reached', ratio: 0.15, interval: [0.1, 0.2] });
  expect(line(NOISY)).toMatchObject({ outcome: 'within the noise', reached: 'reached' });
  expect(line([190, 220, 250, 280, 300])).toMatchObject({ outcome: 'within the noise', reached: 'not reached' });
  expect(line(SLOW)).toMatchObject({ outcome: 'missed', reached: 'not reached' });
  expect(formatOutcomes([line(SLOW), line(FAST), line(NOISY), line(FAST)])).toBe(
    'Goals: 2 met, 1 within the noise, 1 missed.',
  );
});

test('a performance goal is still met if both mqlab and Kafka are nine times slower in the same round', () => {
  const line = judge(goal, [...of('mqlab', [100, 100, 900, 100, 100]), ...of('kafka', [1000, 1000, 9000, 1000, 1000])]);
  expect(line.outcome).toBe('met');
});

test('a performance goal is "within the noise" with fewer than five rounds, and "not measured" if either system has no samples', () => {
  expect(judge(goal, [...of('mqlab', [1, 1, 1, 1]), ...kafka])).toMatchObject({
    outcome: 'within the noise',
    interval: null,
  });
  expect(judge(goal, kafka).outcome).toBe('not measured');
  expect(judge(goal, of('mqlab', SLOW)).outcome).toBe('not measured');
});

test('an "at least" goal is met only above its threshold, and a metric without a threshold is reported as "no goal"', () => {
  const kept: Goal = { ...goal, demand: { of: 'value', bound: 'at least', than: 200, words: '≥ 200' } };
  expect([FAST, SLOW].map((values) => judge(kept, of('mqlab', values)).outcome)).toEqual(['within the noise', 'met']);
  const { demand: _, ...reported } = goal;
  const floor = { workload: 'w', metric: 'm', steps: { write: 60, checksum: 40 } };
  const line = judge(reported, [...of('mqlab', FAST), ...kafka], undefined, [floor]);
  expect(line.outcome).toBe('no goal');
  expect(formatGoal(line).ratios).toBe('0.15 (0.10 to 0.20) × kafka; 1.5 × floor');
});

test('a goal that refers to the floor is judged against the floor, and is "not measured" without one', () => {
  const nearFloor: Goal = { ...goal, demand: { of: 'floor', bound: 'at most', than: 2, words: '≤ 2 × the floor' } };
  const floor = { workload: 'w', metric: 'm', steps: { write: 60, checksum: 40 } };
  const line = (values: number[], floors = [floor]) =>
    judge(nearFloor, [...of('mqlab', values), ...kafka], undefined, floors);
  expect([line(FAST), line(SLOW), line(FAST, [])].map(({ outcome }) => outcome)).toEqual([
    'met',
    'missed',
    'not measured',
  ]);
  expect(formatGoal(line(FAST)).ratios).toBe('1.50 (1.00 to 2.00) × floor; 0.15 (0.10 to 0.20) × kafka');
});

test('a performance goal counts as a regression only if the baseline commit meets it and the current commit misses it', () => {
  const beside = (ours: number[], theirs: number[]) =>
    judge(goal, [...of('mqlab', ours), ...of('abc1234', theirs), ...kafka], 'abc1234');
  const [lost, won, noisy, alone] = [beside(SLOW, FAST), beside(FAST, SLOW), beside(NOISY, FAST), beside(SLOW, [])];
  expect(lost.against).toMatchObject({ system: 'abc1234', outcome: 'met', reached: 'reached', isLost: true });
  expect(formatLostGoals([lost, won])).toBe(
    'Goals measured for both revisions: 2. This revision meets 1, and abc1234 meets 1. Lost: start.',
  );
  expect(formatLostGoals([won, noisy, alone])).toMatch(/: 2\. This revision meets 1, and abc1234 meets 1\. Lost: none/);
  expect(formatLostGoals([alone, judge(goal, of('mqlab', [1]))])).toBeNull();
});

test('every performance goal is relative (a ratio or a percentage) and links to an existing section of the manual', () => {
  for (const { demand, evidence } of GOALS) {
    expect(demand!.words).toMatch(/× (Kafka|kfake in memory|the floor)$|%/);
    const [path, section] = evidence.split('#');
    expect(readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8').toLowerCase()).toContain(
      `## ${section!.replaceAll('-', ' ')}\n`,
    );
  }
});

test('the goals report lists failed runs and unmeasured goals, and links each missed goal to its limits', () => {
  const data = goalsRunData({
    machine: { cpu: 'c', cores: 2, memoryBytes: 1e9, kernel: 'k', node: 'v26' },
    ...{ startedAt: new Date(0), durationMs: 1, replay: 'npx mqlab bench goals', pairs: 5, systems: [], skipped: [] },
    samples: of('mqlab', [3]),
    floors: [{ workload: 'w', metric: 'm', steps: { write: 1.5, checksum: 0.5 } }],
    failures: ['simulation: there is none'],
    lines: [...GOALS.map((each) => judge(each, [])), judge(goal, [...of('mqlab', SLOW), ...kafka])],
    settings: {},
  });
  checkRunData(data, 'the goals');
  expect(data.tables.floors!.rows).toEqual([['w', 'm', 3, 2, 1.5, 'write 1.5 + checksum 0.5']]);
  const page = renderReports([data]).get('bench-goals.md')!;
  expect(page).toContain('not measured');
  expect(page).toContain('simulation: there is none');
  expect(page.match(/Missed: .*/g)).toEqual([expect.stringMatching(/start\. See there\.md for the known limits/)]);
});

test('the failover time beyond the session timeout and the simulator’s events per second are parsed from JSON output', () => {
  const campaigns = { campaigns: [{ kills: [{ gapsMs: [3200, 3900] }, { gapsMs: [] }, { gapsMs: [2900] }] }] };
  expect(beyondSession(JSON.stringify(campaigns), 3000)).toEqual([900, -100]);
  expect(eventsPerSecond('{"eventsPerSecond": 12.5}')).toBe(12.5);
  expect(() => eventsPerSecond('{}')).toThrow('eventsPerSecond');
});
