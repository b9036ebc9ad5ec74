import { expect, test } from 'vitest';
import { GOALS, OTHER_RESULTS } from '../internal/goals/goals.ts';
import { jsonName } from './json-names.ts';

test('--json keeps the metric names of earlier releases', () => {
  expect(jsonName('produce CPU time per record at 10,000/s')).toBe('produce processor time per record at 10,000/s');
  expect(jsonName('CPU usage idle')).toBe('processor idle');
  expect(jsonName('produce throughput')).toBe('produce throughput');
  expect([...GOALS, ...OTHER_RESULTS].map(({ what }) => jsonName(what))).toEqual(
    expect.arrayContaining(['broker processor seconds per GB, fetch', 'simulation, events a second']),
  );
});
