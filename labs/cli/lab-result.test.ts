import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Measurement } from '@mqlab/reports/run-data.ts';
import { orderingRun } from '@mqlab/reports/test/fixture.ts';
import { expect, test } from 'vitest';
import { labResult, lessonOf } from './lab-result.ts';

const SAMPLE = join(import.meta.dirname, '../../reports/sample');

test('a way is a line, whatever it was tried with, and a surprise says so', () => {
  const [row] = orderingRun.verdicts;
  const broken = { ...row!, scenario: 'any free worker', variant: 'before', findings: ['KEY-ORDER'] } as const;
  const found = { ...broken, expected: 'violated', verdict: 'violated' } as const;
  const text = labResult({ ...orderingRun, verdicts: [found, { ...found, client: 'kafkajs 2.2.4' }] });
  expect(text.split('\n').slice(-1)).toEqual(['  ✗ breaks  any free worker: out of order']);
  const other = labResult({ ...orderingRun, verdicts: [{ ...found, verdict: 'holds', runs: 1200 }] });
  expect(other.split('\n').slice(-2)).toEqual([
    '  ✓ holds   any free worker: in 1,200 runs',
    '             not what this lab expects: violated',
  ]);
  expect(
    Math.max(
      ...labResult(orderingRun)
        .split('\n')
        .map((line) => line.length),
    ),
  ).toBeLessThanOrEqual(80);
});

test('a measured claim shows its verdict, and the values if they are not as expected', () => {
  const claims = [{ ...orderingRun.claims[0]!, id: 'C22', text: 'More memory is faster.' }];
  const linesOf = (outcome: Measurement['outcome'], found: Measurement['found']): string[] => {
    const measurement: Measurement = {
      outcome,
      found,
      expected: ['refuted'],
      basis: 'measured',
      detail: 'twice as fast',
    };
    const row = { ...orderingRun.verdicts[0]!, claim: 'C22', scenario: undefined, measurement };
    return labResult({ ...orderingRun, claims, verdicts: [row] })
      .split('\n\n')[1]!
      .split('\n');
  };
  expect(linesOf('as expected', 'refuted')).toEqual(['  ✓ C22     refuted (measured): More memory is faster.']);
  expect(linesOf('differs', 'confirmed')).toEqual([
    '  ✗ C22     confirmed (measured): More memory is faster.',
    '            Expected refuted. Result: twice as fast',
  ]);
  expect(linesOf('inconclusive', 'inconclusive')[0]).toContain('? C22     inconclusive');
  expect(linesOf('skipped', 'not measurable here')[1]).toContain('Reason: twice as fast');
});

test('every lab has a lesson of two sentences on its page', () => {
  const pages = readdirSync(SAMPLE).filter(
    (name) => name.endsWith('.md') && !/^(?:bench-|index|claims|terms|\d)/.test(name),
  );
  expect(pages.length).toBeGreaterThan(10);
  for (const name of pages) {
    const lesson = lessonOf(readFileSync(join(SAMPLE, name), 'utf8'));
    expect(lesson, name).toMatch(/^[A-Z"][^*`]{60,600}[.!?]$/);
  }
  expect(lessonOf('# Nothing')).toBeNull();
});
