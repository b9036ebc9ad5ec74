/** Each fixed scenario fails without its fix. Also tests the last-writer check and the names of crash points. */
import { expect, test } from 'vitest';
import { applyChecks } from '../../kit/checkers/check.ts';
import { Recorder } from '../../kit/history/history.ts';
import { historyHash } from '../../kit/history/history-text.ts';
import type { Scenario } from '../../kit/lab.ts';
import { violationsIn } from '../../kit/test/simulated-plans.ts';
import { lastWriter } from './checks.ts';
import type { DedupPlan } from './plan.ts';
import { momentOf, noProgress } from './progress.ts';
import { runDedup } from './run.ts';
import { ON_REAL_PROCESSES, runSettingsOf, SCENARIOS, WAYS } from './scenarios.ts';
import { INSERT_PAYMENT, PAYMENTS, paymentOf } from './strategies/primary-key.ts';
import type { Handler, Strategy } from './strategies/strategy.ts';
import { readOrder } from './strategies/strategy.ts';
import { DELETE_OUTBOX, INSERT_PROCESSED, NEXT_IN_OUTBOX } from './strategies/unique-constraint.ts';

/** The scenario with a different consumer strategy. */
function mutant(id: string, change: Partial<Strategy>): Scenario<DedupPlan> {
  const way = WAYS[id]!;
  const settings = runSettingsOf({ ...way, strategy: { ...way.strategy, ...change } });
  const scenario = SCENARIOS.find((known) => known.id === id)!;
  return { ...scenario, run: (plan, context) => runDedup(plan, settings, context) };
}

const idApart: Handler = async (order, { database }) => {
  const { changes } = await database.query(INSERT_PROCESSED, [order.id], { mark: true });
  if (changes > 0) await database.query(INSERT_PAYMENT, paymentOf(order), { effect: order.id });
};

const mutants: readonly [string, string, Partial<Strategy>][] = [
  ['unique', 'the id is written outside the transaction', { handle: idApart }],
  [
    'unique',
    'the constraint is dropped',
    {
      tables: [PAYMENTS, 'CREATE TABLE processed (order_id TEXT)'],
      handle: (order, { database }) =>
        database.transaction(async (transaction) => {
          await transaction.query('INSERT INTO processed (order_id) VALUES ($1)', [order.id]);
          await transaction.query(INSERT_PAYMENT, paymentOf(order), { effect: order.id });
        }),
    },
  ],
  [
    'upsert',
    'the primary key is dropped, so it inserts',
    {
      tables: [PAYMENTS],
      handle: async (order, { database }) =>
        void (await database.query(INSERT_PAYMENT, paymentOf(order), { effect: order.id })),
    },
  ],
  [
    'redis-set-if-newer',
    'the version is not compared',
    {
      handle: async (order, { redis }) =>
        void (await redis.set(`latest:${order.airport}`, order.id, { effect: order.id })),
      effects: WAYS['redis-set-latest']!.strategy.effects,
    },
  ],
  [
    'redis-set-per-record',
    'neither the first nor the second delivery writes',
    {
      handle: async (order, { redis }) => {
        if (await redis.set(`id:${order.id}`, 'seen', { onlyIfAbsent: true, mark: true })) {
          await redis.set(`departure:${order.id}`, order.text, { effect: order.id });
        }
      },
    },
  ],
  [
    'outbox',
    'the relay deletes a row before sending it',
    {
      afterPoll: async ({ database, redis }) => {
        for (;;) {
          const id = (await database.query(NEXT_IN_OUTBOX)).rows[0]?.order_id;
          if (id === undefined) return;
          await database.query(DELETE_OUTBOX, [String(id)]);
          await redis.append('notices', String(id), { effect: String(id) });
        }
      },
    },
  ],
];

test.each(mutants)(
  'the checkers find a violation in the deduplicating consumer %s if %s',
  async (id, _what, change) => {
    expect(await violationsIn(mutant(id, change), 120)).not.toEqual([]);
  },
);

test('the lastWriter checker fails if the store ends with a stale value for a key, and passes if it has the latest, even after a resend', () => {
  const history = (finalValue: string, resend = false) => {
    const recorder = new Recorder(() => 0);
    const send = (value: string, offset: number): void => {
      const data = { type: 'send', topic: 't', key: 'k', value } as const;
      recorder.ok(recorder.invoke('p1', data), { ...data, partition: 0, offset });
    };
    send('a', 0);
    send('b', 1);
    if (resend) send('a', 2);
    recorder.note('kit', {
      type: 'effects-read',
      counts: [
        ['a', finalValue === 'a' ? 1 : 0],
        ['b', finalValue === 'b' ? 1 : 0],
      ],
    });
    return recorder;
  };
  const status = (recorder: Recorder): string => applyChecks([lastWriter], recorder)[0]!.status;
  expect(status(history('b'))).toBe('valid');
  expect(status(history('b', true))).toBe('valid');
  expect(status(history('a'))).toBe('invalid');
  expect(status(history('neither'))).toBe('invalid');
  expect(status(new Recorder(() => 0))).toBe('unknown');
  expect(historyHash(history('a'))).toBe(historyHash(history('a')));
});

test('momentOf() names the crash point from the handler’s completed steps: duplicate check, id write, side effect and offset commit', () => {
  const progress = noProgress();
  expect(momentOf(progress, true)).toBe('nothing done');
  expect(momentOf({ ...progress, checked: true }, true)).toBe('checked');
  expect(momentOf({ ...progress, id: 'lease' }, true)).toBe('id written, no effect');
  expect(momentOf({ ...progress, id: 'lease', effect: true }, true)).toBe('effect made, no id');
  expect(momentOf({ ...progress, effect: true }, false)).toBe('all written');
  expect(momentOf({ ...progress, id: true, effect: true, committed: true }, true)).toBe('offset committed');
});

test('readOrder() parses the id, sequence number, airport and miles from a record', () => {
  expect(readOrder({ key: 'ABQ', value: 'v12 ABQ→DAL 580 mi' })).toEqual({
    id: 'v12',
    sequence: 12,
    airport: 'ABQ',
    miles: 580,
    text: 'v12 ABQ→DAL 580 mi',
  });
});

test('the lab has one scenario for each deduplication strategy, apart from variants on real processes', () => {
  const ways = SCENARIOS.map(({ id }) => id).filter((id) => !id.endsWith(ON_REAL_PROCESSES));
  expect(ways.sort()).toEqual(Object.keys(WAYS).sort());
});
