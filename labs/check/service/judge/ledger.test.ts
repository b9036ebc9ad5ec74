import { describe, expect, test } from 'vitest';
import { after, type Confirmation } from './confirmation.ts';
import type { ScenarioEvent, ServiceState } from './context.ts';
import type { MessageState, Read } from './history.ts';
import { afterLook, afterRead, EMPTY_LEDGER, overdueIn } from './ledger.ts';
import { history, keyed, message, SERVICE, total } from './test/histories.ts';

const COMMITTED = message('m1', { progress: 'passed', seenAtMs: 1000 });
const HELD = { ...COMMITTED, isInRetryTopic: true };

/** A read in a wait for m1 that began after 50 s. */
function read(atMs: number, state: MessageState, times = 0, service: Partial<ServiceState> = {}): Read {
  return {
    ...{ type: 'read', process: 'mqlab', atMs, messages: [state], service: { ...SERVICE, readyAtMs: 1, ...service } },
    effects: [keyed({ [state.id]: times }), total(5 * times, { [state.id]: 5 })],
    wait: { kind: 'final', ids: ['m1'], beganAtMs: 50_000, limits: { graceMs: 6000, lateMs: 90_000 } },
  };
}

describe('the ledger', () => {
  test.for([
    ['the last request', COMMITTED, {}, { name: 'silence', atMs: 7000 }],
    ['the last request, for a held message', HELD, {}, { name: 'late', atMs: 91_000 }],
    ['the end of the fault', HELD, { healedAtMs: 45_000 }, { name: 'late', atMs: 135_000 }],
    ['a restart', HELD, { readyAtMs: 48_000 }, { name: 'late', atMs: 138_000 }],
    ['the wait, if the service keeps restarting', HELD, { readyAtMs: 99_000 }, { name: 'late', atMs: 140_000 }],
  ] as const)('counts a deadline from %s', ([, state, service, deadline]) => {
    const before = afterRead(EMPTY_LEDGER, read(deadline.atMs - 1, state, 0, service));
    const then = afterRead(before, read(deadline.atMs, state, 0, service));
    expect([before.deadline, before.entries.get('m1')!.status]).toEqual([deadline, 'pending']);
    expect([then.deadline, then.entries.get('m1')!.status]).toEqual([undefined, 'lost']);
  });

  test('keeps the entries that a read does not cover, and drops one whose effects have come', () => {
    const pending = afterRead(EMPTY_LEDGER, read(2000, HELD));
    expect(afterRead(pending, read(3000, message('m2'), 1)).entries).toEqual(pending.entries);
    expect(afterRead(pending, read(3000, HELD, 1)).entries.size).toBe(0);
  });

  test('names every effect that an overdue message lacks, although a poll keeps reading its row', () => {
    const first = afterRead(EMPTY_LEDGER, read(2000, HELD));
    const later = afterRead(first, read(9000, { ...HELD, seenAtMs: 8900 }));
    expect(overdueIn(first, 2000)).toEqual([]);
    expect(overdueIn(later, 2000)).toMatchObject([{ id: 'm1', effects: ['payments', 'balance'] }]);
  });

  test('never calls an uncommitted message lost', () => {
    const { entries } = afterRead(EMPTY_LEDGER, read(1e6, message('m1', { progress: 'open' })));
    expect(entries.get('m1')).toMatchObject({ status: 'pending', stage: 'uncommitted' });
  });

  test.for([
    ['committed', 900, 'silence', 'pending'],
    ['committed', 1100, undefined, undefined],
    ['uncommitted', 1100, 'progress', 'pending'],
    ['uncommitted', 21_000, undefined, 'stuck'],
  ] as const)('before the effects are known, has a message that is %s at %i ms', ([stage, atMs, name, status]) => {
    const ledger = afterLook({
      atMs,
      messages: [{ id: 'm1', stage, effects: [] }],
      ...{ actor: 'handler', gapMs: 400, activeAtMs: 0, effectAtMs: 0, progressAtMs: 0, isCaughtUp: true },
      limits: { stuckMs: 20_000, lateMs: 90_000, busyMs: 40_000 },
    });
    expect([ledger.deadline?.name, ledger.entries.get('m1')?.status]).toEqual([name, status]);
  });
});

describe('a finding', () => {
  const scenario = { type: 'scenario', promises: {} } as ScenarioEvent;
  const reread = (times: number) =>
    ({ type: 'reread', history: history([scenario], [COMMITTED], [keyed({ m1: times })]) }) as const;
  const [repeat, end] = [{ type: 'repeat' }, { type: 'end' }] as const;

  test.for([
    ['that one run proves', undefined, [end], { state: 'confirmed' }],
    ['that has recurred', 'chance', [repeat], { state: 'repeated' }],
    ['that needed a repeat and got one', 'chance', [repeat, end], { state: 'confirmed' }],
    ['that needed a repeat and got none', 'chance', [end, repeat], { state: 'withdrawn', doubt: 'chance' }],
    ['whose effect is still missing', undefined, [repeat, end, reread(0)], { state: 'confirmed' }],
    ['whose effect has come', undefined, [repeat, end, reread(1)], { state: 'withdrawn', doubt: 'late' }],
  ] as const)('%s', ([, doubt, steps, expected]) => {
    expect([...steps].reduce<Confirmation>(after, { state: 'seen', doubt })).toEqual(expected);
  });
});
