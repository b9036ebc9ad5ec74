import { expect, test } from 'vitest';
import type { EventData } from './history.ts';
import { firstNewShortfall } from './shortfall.ts';
import { history, keyed, message, SERVICE, total } from './test/histories.ts';
import { violationsOf } from './verdict.ts';

const fives = (length: number) => Object.fromEntries(Array.from({ length }, (_, at) => [`m${at + 1}`, 5]));

test.for([
  ['have all other effects', { m1: 1, m2: 1 }, true, ['lost balance']],
  ['still lack another effect', { m1: 1 }, true, []],
  ['are not committed', { m1: 1, m2: 1 }, false, []],
] as const)('after the final wait, a sum is judged against later held messages that %s', ([, times, isDone, lost]) => {
  const messages = [true, isDone].map((isCommitted, at) =>
    message(`m${at + 1}`, { progress: 'held', isCommitted, isInputCommitted: isCommitted }),
  );
  const wait = { kind: 'final', ids: ['m1'], beganAtMs: 0, limits: { graceMs: 0, lateMs: 0 } } as const;
  const effects = [keyed(times), total(5, fives(2))];
  const read = { type: 'read', process: 'mqlab', atMs: 1, messages, effects, service: SERVICE, wait } as const;
  expect(violationsOf([read]).map(({ kind, effect }) => `${kind} ${effect}`)).toEqual(lost);
});

test('a loss in a sum that is accepted under one fault does not cover a further loss under another', () => {
  const run = (count: number, actual: number, isAccepted: boolean) => {
    const promises = { accepted: isAccepted ? [{ kind: 'lost', effect: 'balance' }] : [] };
    return history([{ type: 'scenario', promises } as unknown as EventData], [], [total(actual, fives(count))]);
  };
  expect(firstNewShortfall([run(2, 5, false), run(4, 10, false)])).toBe(0);
  expect(firstNewShortfall([run(2, 5, true), run(4, 15, false)])).toBe(-1);
  expect(firstNewShortfall([run(2, 5, true), run(4, 15, false), run(6, 20, false)])).toBe(2);
});
