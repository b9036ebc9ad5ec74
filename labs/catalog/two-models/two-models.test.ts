/** Who dies with a message in hand leaves it to another; and what a service is owed. */
import { expect, test } from 'vitest';
import { applyChecks } from '../../kit/checkers/check.ts';
import { Recorder } from '../../kit/history/history.ts';
import { simulate } from '../../kit/test/simulated-plans.ts';
import { onceEach } from './checks.ts';
import { SCENARIOS } from './scenarios.ts';

test('a message is taken by one member at a time: by another when that one dies after the work', async () => {
  const faults = [0, 1, 2, 3, 4].flatMap((step) =>
    ['billing-1', 'billing-2'].map((app) => ({ kind: 'crash-app' as const, app, at: { step } })),
  );
  const scenario = SCENARIOS.find(({ id }) => id === 'taker-dies')!;
  const outcomes = [];
  for (const fault of faults) {
    const { outcome } = await simulate(scenario, { messages: [{ key: 0, work: 1 }], faults: [fault] });
    outcomes.push(outcome.violations);
  }
  expect(outcomes.flat()).toContain('EFFECT-DUPLICATE');
  expect(outcomes.flat()).not.toContain('EFFECT-LOSS');
});

test('what nobody has read yet is no loss; what the group has committed is', () => {
  const history = new Recorder(() => 0);
  const at = { topic: 'orders', partition: 0, offset: 0 };
  history.ok(history.invoke('p1', { type: 'send', key: null, value: 'v0', ...at }));
  const lost = () =>
    applyChecks([onceEach(['mail'])], history).flatMap(({ findings }) => findings.map(({ name }) => name));
  expect(lost()).toEqual([]);
  history.note('billing-1', { type: 'commit', group: 'shop', ...at, offset: 1 });
  expect(lost()).toEqual(['EFFECT-LOSS']);
});
