import { expect, test } from 'vitest';
import { alwaysRejected, hasFailedCall } from './failed-calls.ts';
import { hasLease } from './holding.ts';
import { history } from './test/histories.ts';

const fetched = {
  type: 'delivered',
  source: 'orders',
  lane: 'orders-0',
  records: [{ id: 'm1', position: 1 }],
} as const;
const pending = (id: string, label = `POST /pay/${id}`) => ({ type: 'request', to: 'API', label, ids: [id] }) as const;
const got = (outcome: string, id: string, label?: string) => ({
  ...pending(id, label),
  outcome,
  isError: outcome !== '200',
});

test.for([
  ['its call was rejected', true, [got('500', 'm1')], {}],
  ['its call has no response', true, [pending('m1')], {}],
  ['a call without an id failed', true, [{ ...got('500', 'm0'), isFollowing: true }], {}],
  ['its open transaction failed', true, [got('200', 'm1'), got('500', 'm2')], { isUncommitted: true }],
  ['its call succeeded', false, [got('200', 'm1')], {}],
  ["another message's call failed", false, [got('500', 'm0')], { isUncommitted: true }],
  ['a shutdown cancelled its call', false, [pending('m1')], { countsTimeouts: false }],
  ['a paused instance has its call', false, [{ ...pending('m1'), process: 'Instance 2' }], {}],
  ['a lookup found nothing', false, [got('404', 'm1', 'GET /pay/m1')], {}],
] as const)('if %s, a dead letter is excused: %s', ([, expected, events, more]) => {
  const handover = { id: 'm1', process: 'Instance 1', topic: 'dlq', countsTimeouts: true, isUncommitted: false };
  expect(hasFailedCall(history([fetched, ...events], [], []), { ...handover, ...more })).toBe(expected);
});

test.for([
  ['422 422', true],
  ['422 200', false],
  ['401 401 200 200', false],
  ['409 409', false],
] as const)('a step with the responses %s fails for both messages: %s', ([outcomes, expected]) => {
  const events = outcomes.split(' ').map((each, at) => got(each, `m${at % 2}`));
  expect(alwaysRejected(history(events, [], []), ['m0', 'm1']) !== undefined).toBe(expected);
});

test.for([
  ['update outbox set leaseOwner = ?', true],
  ['update outbox set locked_until = ?', true],
  ['PEXPIRE lock:?', true],
  ['insert into releases values (?)', false],
  ['RELEASE SAVEPOINT a', false],
] as const)('"%s" takes a lease: %s', ([shape, expected]) => {
  expect(hasLease([{ shape, channel: 'DB', targets: [], isDelete: false, atMs: 0 }])).toBe(expected);
});
