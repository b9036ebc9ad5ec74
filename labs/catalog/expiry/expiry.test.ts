/** What holds breaks when its fix is taken out; where retention passes nobody nothing is said; and the two checks on their smallest histories. */
import { expect, test } from 'vitest';
import { applyChecks } from '../../kit/checkers/check.ts';
import type { History, Recorder } from '../../kit/history/history.ts';
import { simulate, violationsIn } from '../../kit/test/simulated-plans.ts';
import { commit, effect, finalRead, handwritten, polled, record, sent } from '../../kit/test/valid-history.ts';
import { consumeAndTell } from './app/handle-gap.ts';
import { announced, refilled } from './checks.ts';
import type { ExpiryPlan } from './plan.ts';
import { type Parts, PLAIN_CRASHES, REFILL, REFILL_CRASHES, SCENARIOS, scenarioOf } from './scenarios.ts';

test.each<readonly [string, Parts]>([
  ['the position may move by itself', { ...REFILL, way: { ...REFILL.way, reset: 'earliest' } }],
  ['nothing is refilled', { ...REFILL, way: { ...REFILL.way, main: consumeAndTell }, checks: [refilledAll()] }],
  ['the effect is not keyed', { ...REFILL_CRASHES, way: PLAIN_CRASHES.way }],
])('taken out, and the verdict turns: %s', async (_what, parts) => {
  expect(await violationsIn(scenarioOf(parts, 'after'), 60)).not.toEqual([]);
});

/** What expired is not excused: it was to be refilled. */
function refilledAll() {
  const apply = (history: History) =>
    applyChecks([announced('departures')], {
      ...history,
      operations: history.operations.map((operation) =>
        operation.data.type === 'alarm' ? { ...operation, data: { type: 'crash' } as const } : operation,
      ),
    });
  return { names: ['LOST-BY-POLICY'], apply } as const;
}

test('where the outage is shorter than retention nothing is exercised', async () => {
  const plan: ExpiryPlan = {
    retention: 'ms',
    departures: [{ key: 0, gapMs: 10 }],
    outageMs: 50,
    workMs: 0,
    faults: [],
  };
  for (const scenario of SCENARIOS.filter(({ targets }) => targets.includes('sim'))) {
    const { outcome, goals } = await simulate(scenario, plan);
    expect([scenario.id, outcome.status, goals]).toEqual([scenario.id, 'valid', []]);
  }
});

function found(history: History): string[] {
  return applyChecks([announced('t'), refilled('t')], history).flatMap((result) =>
    result.findings.map(({ name }) => name),
  );
}

/** a is deleted unread, b is consumed. */
function expired(alarm: 'before' | 'after' | 'none'): Recorder {
  const history = handwritten();
  sent(history, 'a', 0);
  sent(history, 'b', 1);
  history.note('kit', { type: 'expire', topic: 't', partition: 0, logStartOffset: 1 });
  const tell = (): void => history.note('c1', { type: 'alarm', topic: 't', partition: 0, from: 0, to: 1 });
  if (alarm === 'before') tell();
  polled(history, 'c1', record(1, 'b'));
  effect(history, 'b');
  commit(history, 2);
  if (alarm === 'after') tell();
  finalRead(history, [record(1, 'b')], 2, 0, 1);
  return history;
}

test('LOST-BY-POLICY: in silence, or told too late; told in time, and not yet passed, are legal', () => {
  expect(found(expired('none'))).toEqual(['LOST-BY-POLICY']);
  expect(found(expired('after'))).toEqual(['LOST-BY-POLICY']);
  expect(found(expired('before'))).toEqual([]);
  const waiting = handwritten();
  sent(waiting, 'a', 0);
  waiting.note('kit', { type: 'expire', topic: 't', partition: 0, logStartOffset: 1 });
  expect(found(waiting)).toEqual([]);
});

test('CONSERVATION of a refill: what had not expired was refilled; what an alarm named and the source gave is legal', () => {
  const good = expired('before');
  effect(good, 'a');
  expect(found(good)).toEqual([]);
  const bad = handwritten();
  sent(bad, 'a', 0);
  effect(bad, 'a');
  expect(found(bad)).toEqual(['CONSERVATION']);
  const named = handwritten();
  sent(named, 'a', 0);
  named.note('c1', { type: 'alarm', topic: 't', partition: 0, from: 0, to: 1 });
  polled(named, 'c1', record(0, 'a'));
  effect(named, 'a');
  expect(found(named)).toEqual(['CONSERVATION']);
});
