import { fc, test as property } from '@fast-check/vitest';
import { expect, test } from 'vitest';
import { kafka } from '../../brokers/kafka/definition.ts';
import { parseToken, tokenOf } from '../../setup/token.ts';
import { STEPS } from '../list.ts';
import { selectionOf } from '../selection.ts';
import { decodePlan } from './encoding.ts';
import { plansOf } from './generate.ts';
import { durationOf } from './plan.ts';

const bounds = fc
  .tuple(
    fc.subarray(
      STEPS.map(({ kind }) => kind),
      { minLength: 1 },
    ),
    fc.integer({ min: 1, max: 7 }),
  )
  .map(([kinds, n]) => ({ kinds, instances: 2, planMs: n * 10_000, stepMsMax: 4000, outageMsMax: n * 10_000 - 5000 }));

property.prop([fc.nat(), bounds])(
  'the plans of a seed are fixed, and have every allowed kind and no other',
  (seed, given) => {
    const plans = plansOf(seed, given);
    expect(plans).toEqual(plansOf(seed, given));
    expect(new Set(plans.flatMap(({ steps }) => steps.map(({ kind }) => kind)))).toEqual(new Set(given.kinds));
    for (const plan of plans) expect(durationOf(plan)).toBeLessThanOrEqual(1.5 * given.planMs);
  },
);

property.prop([fc.nat(), bounds])('a replay token carries its whole plan', (seed, given) => {
  const fault = { kind: 'random', point: '1.1', isAtEnd: false, watches: 'DB', plan: plansOf(seed, given)[0]! };
  expect(parseToken(tokenOf({}, fault)).fault).toEqual(fault);
});

test('a token keeps its meaning, and a damaged plan is rejected', () => {
  expect(parseToken('mqc1.04554ca1.cmFuZG9tIDEuMSAgICAgIDIxMGYxMHIx').fault.plan).toEqual({
    instances: 2,
    steps: [{ kind: 'lasting-error', atMs: 1500, forMs: 3600, choice: 973 }],
  });
  for (const text of ['', '2', '210f10r', '310f10r1', '2z0f10r1']) expect(decodePlan(text)).toBeUndefined();
  expect(() => parseToken(tokenOf({}, { kind: 'random', point: '1.1' }))).toThrow('expected the complete token');
});

test('every step has its own one-digit code, and the released codes keep their kinds', () => {
  const codes = STEPS.map(({ code }) => code.toString(36));
  expect(new Set(codes.filter((code) => code.length === 1)).size).toBe(STEPS.length);
  const released = decodePlan(`1${[...'0123456789abcdefgh'].map((code) => `${code}000100`).join('')}`)!;
  expect(released.steps.map(({ kind }) => kind)).toEqual([
    ...['server-error', 'lasting-error', 'dependency-error', 'lost-response', 'slow-call', 'latency', 'outage'],
    ...['retriable-error', 'broker-outage', 'duplicate', 'backlog', 'kill-after', 'sigterm', 'zombie', 'evict'],
    ...['nack', 'connection-close', 'cancel'],
  ]);
});

test('plans and stronger faults leave out what --faults leaves out', () => {
  expect(selectionOf('random,sigterm', kafka).combined).toEqual(['random', 'sigterm']);
  expect(selectionOf('random', kafka).combined).toContain('kill-after');
  expect(selectionOf('random,-kill', kafka).combined).not.toContain('kill-after');
  expect(selectionOf('-outage', kafka).selected).not.toContain('lasting-error');
  expect(selectionOf('lasting-error,-outage', kafka).selected).toEqual(['lasting-error']);
});
