import { expect, test } from 'vitest';
import type { CheckSetupError } from '../../../service/result.ts';
import { HistoryCollector } from '../../../service/saved/collector.ts';
import { charge, consuming } from '../parts.ts';
import { simulate } from '../simulate.ts';

test('a silent start of 150 s gets an error that names --start-timeout, and passes with it', async () => {
  const [script, options, slow] = [consuming(charge), { faults: ['duplicate'] }, { startMs: 150_000 }];
  await expect(simulate(script, options, slow)).rejects.toThrow(/never connected.*waited 30 s.*--start-timeout 5m/s);
  expect((await simulate(script, { ...options, startTimeout: '5m' }, slow)).verdict).toBe('pass');
});

test('an error after the first faults has their result, and is inconclusive', async () => {
  const collector = new HistoryCollector();
  const error = (await simulate(
    consuming(charge),
    { faults: ['duplicate'], expect: { 'topic absent': 'at-least-once' } },
    { collector },
  ).catch((each) => each)) as CheckSetupError;
  expect(error.message).toContain('no such effect');
  expect(error.result).toMatchObject({
    verdict: 'inconclusive',
    runs: expect.arrayContaining([expect.objectContaining({ outcome: 'pass' })]),
    reason: expect.stringContaining('no such effect'),
  });
  expect(collector.saved(null).summary?.effects).not.toEqual([]);
});
