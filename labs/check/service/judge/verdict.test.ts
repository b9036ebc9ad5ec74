import { describe, expect, test } from 'vitest';
import type { Promises, Write } from './context.ts';
import { coverageOf, guaranteesOf, leftOutDoses } from './coverage.ts';
import type { EffectReading, MessageState } from './history.ts';
import { mayBeHeld, routineOf, stepsIn } from './holding.ts';
import { history, keyed, message, stallAt, total } from './test/histories.ts';
import { deviationsOf, violationsOf } from './verdict.ts';

const verdict = (messages: MessageState[], effects: EffectReading[], promises?: Promises) =>
  violationsOf(history([], messages, effects), promises).map(({ kind, ids }) => `${kind} ${ids.join()}`);
const passed = { progress: 'passed' } as const;

describe('violationsOf() for side effects that contain the message id', () => {
  test('reports nothing if each message has exactly one side effect', () => {
    expect(verdict([message('m1'), message('m2')], [keyed({ m1: 1, m2: 1 })])).toEqual([]);
  });

  test.for([
    ['passed', ['lost m1']],
    ['held', []],
    ['open', []],
  ] as const)(
    'a message without a side effect is lost only if the consumer committed past it: progress "%s" gives %j',
    ([progress, expected]) => {
      expect(verdict([message('m1', { progress })], [keyed({})])).toEqual(expected);
    },
  );

  test('a side effect of an aborted record is a violation, even under at-least-once', () => {
    const messages = [message('m1', { isPoison: true, isAborted: true }), message('m2')];
    const amounts = { m1: 5, m2: 5 };
    expect(verdict(messages, [keyed({ m2: 1 }), total(5, amounts)])).toEqual([]);
    expect(verdict(messages, [keyed({ m1: 1, m2: 1 }, { guarantee: 'at-least-once' })])).toEqual(['aborted m1']);
    expect(verdict(messages, [total(10, amounts)])).toEqual(['aborted m1']);
  });

  test('a message that wrote only half of its rows counts as lost', () => {
    expect(verdict([message('m1', passed)], [keyed({ m1: 0.5 })])).toEqual(['lost m1']);
  });

  test.for([
    ['exactly-once', ['lost m1', 'duplicated m2']],
    ['at-least-once', ['lost m1']],
    ['at-most-once', ['duplicated m2']],
  ] as const)(
    'if %s is expected, one lost and one duplicated message give the violations %j',
    ([guarantee, expected]) => {
      expect(verdict([message('m1', passed), message('m2')], [keyed({ m2: 2 }, { guarantee })])).toEqual(expected);
    },
  );

  test('a message lost in the fault-free baseline run is a violation even under at-most-once', () => {
    const effects = [keyed({}, { guarantee: 'at-most-once' })];
    expect(verdict([message('m1', { isCommitted: true })], effects, { isBaseline: true })).toEqual(['lost m1']);
  });

  test('an unacknowledged message may have no side effects, but counts as lost if it has only some of them', () => {
    const unacknowledged = message('m1', { ...passed, isAcknowledged: false });
    expect(verdict([unacknowledged], [keyed({}), keyed({}, { name: 'topic' })])).toEqual([]);
    expect(verdict([unacknowledged], [keyed({ m1: 1 }), keyed({}, { name: 'topic' })])).toEqual(['lost m1']);
  });
});

describe('dead letters', () => {
  const dead = { ...passed, deadLetter: 'orders.DLT' };
  test.for([
    ['no call failed', dead, ['lost m1']],
    ['a call failed', { ...dead, hasFailedCall: true }, []],
    ['the record is poison', { ...dead, isPoison: true }, []],
    ['a call failed, but the dead letter is not committed', { ...passed, hasFailedCall: true }, ['lost m1']],
  ] as const)(
    'a dead-lettered message counts as lost unless it is poison or a call failed, and its dead letter is committed: %s',
    ([, state, expected]) => {
      expect(verdict([message('m1', state)], [keyed({})])).toEqual(expected);
    },
  );

  test('a dead-lettered message with two side effects is still a duplicate', () => {
    expect(verdict([message('m1', { ...dead, hasFailedCall: true })], [keyed({ m1: 2 })])).toEqual(['duplicated m1']);
  });
});

describe('violationsOf() for a running total', () => {
  const amounts = { m1: 5, m2: 5 };
  const both = [message('m1', passed), message('m2', passed)];
  test.for([
    [10, []],
    [15, ['duplicated m1,m2']],
    [5, ['lost m1,m2']],
  ] as const)('two messages of +5 that change a balance by %d give %j', ([actual, expected]) => {
    expect(verdict(both, [total(actual, amounts)])).toEqual(expected);
  });

  test('a withdrawal that is applied twice is a duplicate', () => {
    expect(verdict(both, [total(-15, { m1: -5, m2: -5 })])).toEqual(['duplicated m1,m2']);
  });

  test('a floating-point rounding error in the total is not a violation', () => {
    expect(verdict(both, [total(0.1 + 0.2, { m1: 0.15, m2: 0.15 })])).toEqual([]);
  });

  test.for([
    ['held', { progress: 'held' }],
    ['dead-lettered after a failed call', { ...passed, deadLetter: 'dlq', hasFailedCall: true }],
  ] as const)('a message that is %s may be missing from the total without counting as lost', ([, state]) => {
    const messages = [message('m1', passed), message('m2', state)];
    expect([0, 5, 10].map((actual) => verdict(messages, [total(actual, amounts)]))).toEqual([['lost m1'], [], []]);
  });
});

describe('order', () => {
  const messages = [message('m1'), message('m2')];
  test('processing two messages of one key out of order is a violation only with ordered: true', () => {
    expect(verdict(messages, [keyed({ m2: 1, m1: 1 })], { ordered: true })).toEqual(['reordered m1,m2']);
    expect(verdict(messages, [keyed({ m2: 1, m1: 1 })])).toEqual([]);
  });

  test('processing messages with different keys out of order is not a violation', () => {
    expect(
      verdict([message('m1'), message('m2', { key: 'other' })], [keyed({ m2: 1, m1: 1 })], { ordered: true }),
    ).toEqual([]);
  });

  test('a wrong final column value is reported as reordered for a multi-step message sequence, and as lost otherwise', () => {
    const status = keyed({}, { kind: 'value', byId: { m1: { times: 0, actual: 'paid' } } });
    expect(verdict([message('m1', passed)], [status], { isSequence: true })).toEqual(['reordered m1']);
    expect(verdict([message('m1', passed)], [status])).toEqual(['lost m1']);
  });

  test('a wrong final value of a sequence is reported as lost if the last request for it failed', () => {
    const status = keyed({}, { kind: 'value', byId: { m1: { times: 0, actual: 'paid' } } });
    const kindsAfter = (more: object) => {
      const request = { type: 'request', to: 'DB', label: 'UPDATE', ids: ['m1'], ...more } as const;
      const events = history([request], [message('m1', passed)], [status]);
      return violationsOf(events, { isSequence: true }).map(({ kind }) => kind);
    };
    expect([{}, { outcome: 'UPDATE 1' }].map(kindsAfter)).toEqual([['lost'], ['reordered']]);
  });
});

test('violationsOf() lists a stuck consumer before a duplicate', () => {
  const stalled = history([stallAt('m2')], [message('m1')], [keyed({ m1: 2 })]);
  expect(violationsOf(stalled).map(({ kind }) => kind)).toEqual(['stuck', 'duplicated']);
});

test('a peak of four concurrent requests violates minConcurrency: 5, but not minConcurrency: 4', () => {
  const drained = history([{ type: 'concurrency', peak: 4, ids: ['m1'] }], [], []);
  expect([4, 5].map((minConcurrency) => violationsOf(drained, { minConcurrency }).length)).toEqual([0, 1]);
});

test('guaranteesOf() reports the observed guarantee of each side effect, including a duplicate that at-least-once allows', () => {
  const effects = [
    keyed({ m1: 2 }, { guarantee: 'at-least-once', name: 'topic out' }),
    keyed({ m1: 1 }),
    total(10, { m1: 5 }),
  ];
  const run = history([], [message('m1')], effects);
  expect(guaranteesOf(effects, violationsOf(run), deviationsOf(run)).map(({ observed }) => observed)).toEqual([
    'at least once',
    'exactly once',
    'duplicated: +10 for m1',
  ]);
});

describe('coverage', () => {
  const [tried, unreached, impossible] = [
    { outcome: 'pass' },
    { outcome: 'untried' },
    { outcome: 'untried', isImpossible: true },
  ] as const;
  test('coverageOf() counts untried and impossible faults in the total, and only tried ones as tried', () => {
    expect(coverageOf([tried, unreached, impossible, impossible])).toEqual({ tried: 1, total: 4, gap: null });
  });

  test('coverageOf() reports a gap if no fault was injected', () => {
    expect(coverageOf([impossible]).gap).toMatch(/No fault/);
    expect(coverageOf([tried, unreached, unreached]).gap).toBe(null);
  });

  const lost = (target: string) => ({ kind: 'lost-response', owed: { dose: 'a lost response', target } }) as const;

  test('each target needs its dose once, unless that cannot happen to it', () => {
    const others = [{ ...tried, fault: lost('DB') }, { ...unreached, fault: lost('DB') }, tried, tried];
    expect(coverageOf([...others, { ...impossible, fault: lost('CACHE') }]).gap).toBe(null);
    expect(coverageOf([...others, { ...unreached, fault: lost('CACHE') }]).gap).toMatch(
      /^CACHE did not get a lost response\. .* --faults=-lost-response\.$/,
    );
  });

  test('leftOutDoses() names what a profile has no scenario for', () => {
    expect(leftOutDoses([lost('DB')], [lost('DB'), lost('CACHE')])).toBe('CACHE did not get a lost response.');
    expect(leftOutDoses([lost('DB')], [lost('DB')])).toBeUndefined();
  });
});

describe('mayBeHeld(): a committed message without its side effect', () => {
  const write = (shape: string, table: string, atMs: number): Write => ({
    channel: 'DB',
    shape,
    targets: [table],
    isDelete: false,
    atMs,
  });
  const held = (writes: Write[], routine: ReturnType<typeof routineOf>, more = {}) =>
    mayBeHeld(
      { writes, isInRetryTopic: false, isPartlyApplied: false, polled: new Set(), tracksOutput: false, ...more },
      routine,
    );
  const outbox = [write('insert', 'outbox', 1), write('lease', 'outbox', 2), write('mark sent', 'outbox', 4)];
  const marker = [write('mark', 'seen', 1), write('pay', 'payments', 2)];

  test('may still be pending while its outbox row is leased, but not after the row is marked as sent', () => {
    const routine = routineOf(outbox, 3, true);
    expect([held(outbox.slice(0, 2), routine), held(outbox, routine)]).toEqual([true, false]);
  });

  test('is not pending just because its deduplication id was written, unless the service polls that database', () => {
    const routine = routineOf(marker, null, false);
    expect(held(marker.slice(0, 1), routine)).toBe(false);
    expect(held(marker.slice(0, 1), routine, { polled: new Set(['DB']) })).toBe(true);
  });

  test('is not pending in a sequence whose steps have written more often than without faults', () => {
    const steps = [write('insert', 'orders', 1), write('update', 'orders', 2)];
    const routine = routineOf(steps, null, false);
    const isHeld = (writes: Write[]) => held(writes, routine, { isSequence: true });
    expect([steps.slice(0, 1), [...steps, steps[0]!]].map(isHeld)).toEqual([true, false]);
  });

  test('is not pending after a dual write, unless the service records what it has sent', () => {
    const order = [write('insert', 'orders', 1)];
    const routine = routineOf(order, 2, true);
    expect([false, true].map((tracksOutput) => held(order, routine, { tracksOutput }))).toEqual([false, true]);
  });

  test('may still be pending if it is in a retry topic, or in a table that is written only on failure', () => {
    const routine = routineOf(marker, null, false);
    expect(held([], routine, { isInRetryTopic: true })).toBe(true);
    expect(held([write('retry later', 'retries', 1)], routine)).toBe(true);
  });
});

test('work is deferred only if it follows the commit of the service that does it', () => {
  const own = (source: string) => ({ source, lane: `${source}-0`, records: [{ id: 'm1', position: 0 }] });
  const fetch = (topic: string) => ({ type: 'delivered', ...own(topic) }) as const;
  const commit = (topic: string) => ({ type: 'acknowledged', ...own(topic) }) as const;
  const produce = { type: 'published', to: 'paid', ids: ['m1'] } as const;
  const write = { type: 'request', to: 'DB', label: 'INSERT', ids: ['m1'] } as const;
  const saga = [fetch('orders'), produce, commit('orders'), fetch('paid'), write, commit('paid')];
  const outbox = [fetch('orders'), write, commit('orders'), produce, fetch('paid'), commit('paid')];
  expect([saga, outbox].map((events) => stepsIn(history(events, [], []), ['m1']))).toEqual([
    { inline: ['Instance topic paid ', 'Instance DB INSERT'], deferred: [] },
    { inline: ['Instance DB INSERT'], deferred: ['Instance topic paid '] },
  ]);
});
