import { expect, test } from 'vitest';
import { FAULTS } from '../faults/list.ts';
import { history, keyed, message } from '../judge/test/histories.ts';
import { violationsOf } from '../judge/verdict.ts';
import { shardOf } from '../plan/shards.ts';
import { settingsOf } from './settings.ts';

const ALL = Object.keys(FAULTS).flatMap((kind) => ['1.1', '1.2', '1.3'].map((point) => ({ kind, point })));

test.for([1, 2, 3, 4, 7, 16])(
  'each of %i shards has a fault, and a follow-up is in the shard of its fault',
  (count) => {
    expect(new Set(ALL.map((each) => shardOf(each, count)))).toEqual(
      new Set(Array.from({ length: count }, (_, at) => at + 1)),
    );
    const shardsOf = (...kinds: string[]) => kinds.map((kind) => shardOf({ kind, point: 'DB#1' }, count));
    expect(shardsOf('pair', 'leave', 'tombstone')).toEqual(shardsOf('outage', 'join', 'poison'));
  },
);

test.for([
  [{ shard: '0/4' }, /I from 1 to N/],
  [{ shard: '5/4' }, /I from 1 to N/],
  [{ shard: '1/17' }, /up to 16/],
  [{ shard: '1/4', profile: 'quick' }, /Use --profile default/],
  [{ profile: 'fast' }, /quick.*default/],
  [{ accept: [{ kind: 'duplicated', reason: 'x' }] }, /needs an "effect"/],
  [{ accept: [{ kind: 'poison', effect: 'payments', reason: 'x' }] }, /remove "effect"/],
  [{ accept: [{ kind: 'poison', reason: '' }] }, /fill in "reason"/],
  [{ accept: [{ kind: 'duplicate', reason: 'x' }] }, /duplicated/],
] as const)('rejects the options %j', ([options, error]) => {
  expect(() => settingsOf({ command: 'true', topic: 'orders', ...(options as object) })).toThrow(error);
});

test('an entry covers only its kind in its effect, also within one run', () => {
  const messages = [message('o1'), message('o2', { progress: 'passed' })];
  const events = history([], messages, [keyed({ o1: 2 }), keyed({ o1: 2, o2: 1 }, { name: 'payments.amount' })]);
  expect(violationsOf(events, { accepted: [{ kind: 'duplicated', effect: 'payments' }] })).toMatchObject([
    { kind: 'lost', effect: 'payments' },
    { kind: 'duplicated', effect: 'payments.amount' },
  ]);
});
