import { expect, test } from 'vitest';
import { charge, consuming } from '../../test/simulation/parts.ts';
import { simulate } from '../../test/simulation/simulate.ts';
import { VirtualClock } from '../../test/simulation/virtual-clock.ts';
import type { CheckProgress } from '../options.ts';

const nameOf = (activity: CheckProgress['activity']) => activity?.type === 'injecting' && activity.fault;

test('progress names each fault in plain words, and its estimate falls during a long one', async () => {
  const clock = new VirtualClock();
  const reports: (CheckProgress & { atMs: number })[] = [];
  const onProgress = (each: CheckProgress) => reports.push({ ...each, atMs: clock.now() });
  const result = await simulate(
    consuming(charge),
    { faults: ['kill-before', 'broker-outage'], outage: 16, onProgress },
    { clock },
  );
  expect(reports.map(({ text }) => text)).toContain('a crash before a request arrives (DB)');
  expect(reports.filter(({ text }) => /[@#]/.test(text))).toEqual([]);
  const last = reports.filter(
    ({ activity, secondsLeft }) => secondsLeft && nameOf(activity) === result.runs.at(-1)!.fault,
  );
  const estimates = last.map(({ secondsLeft }) => secondsLeft!);
  expect(new Set(estimates).size).toBeGreaterThan(2);
  expect(estimates).toEqual(estimates.toSorted((a, b) => b - a));
  const seconds = (clock.now() - last[0]!.atMs) / 1000;
  expect(Math.abs(estimates[0]! / seconds - 1)).toBeLessThan(0.5);
});
