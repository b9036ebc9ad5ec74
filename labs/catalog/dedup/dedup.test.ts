/** What holds breaks when its fix is taken out; the last writer of a key; moments of a consumer. */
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

/** The scenario with something else in the place of its way to consume. */
function mutant(id: string, change: Partial<Strategy>): Scenario<DedupPlan> {
  const way = WAYS[id]!;
  const settings = runSettingsOf({ ...way, strategy: { ...way.strategy, ...change } });
  const scenario = SCENARIOS.find((known) => known.id === id)!;
  return { ...scenario, run: (plan, context) => runDedup(plan, settings, context) };
}

const idApart: Handler = async (order, { database }) => {
  const { changes } = await database.query(INSERT_PROCESSED, [order.id]);
  if (changes > 0) await database.query(INSERT_PAYMENT, paymentOf(order));
};

const mutants: readonly [string, string, Partial<Strategy>][] = [
  ['unique', 'the id leaves the transaction', { handle: idApart }],
  [
    'unique',
    'the constraint is dropped',
    {
      tables: [PAYMENTS, 'CREATE TABLE processed (order_id TEXT)'],
      handle: (order, { database }) =>
        database.transaction(async (transaction) => {
          await transaction.query('INSERT INTO processed (order_id) VALUES ($1)', [order.id]);
          await transaction.query(INSERT_PAYMENT, paymentOf(order));
        }),
    },
  ],
  [
    'upsert',
    'the primary key is dropped, so it inserts',
    {
      tables: [PAYMENTS],
      handle: async (order, { database }) => void (await database.query(INSERT_PAYMENT, paymentOf(order))),
    },
  ],
  [
    'redis-set-if-newer',
    'the version is not compared',
    {
      handle: async (order, { redis }) => void (await redis.set(`latest:${order.airport}`, order.id)),
      effects: WAYS['redis-set-latest']!.strategy.effects,
    },
  ],
  [
    'redis-set-per-record',
    'nothing is written the second time, and nothing the first',
    {
      handle: async (order, { redis }) => {
        if (await redis.set(`id:${order.id}`, 'seen', { onlyIfAbsent: true })) {
          await redis.set(`departure:${order.id}`, order.text);
        }
      },
    },
  ],
  [
    'outbox',
    'the relay forgets before it has sent',
    {
      afterPoll: async ({ database, redis }) => {
        for (;;) {
          const id = (await database.query(NEXT_IN_OUTBOX)).rows[0]?.order_id;
          if (id === undefined) return;
          await database.query(DELETE_OUTBOX, [String(id)]);
          await redis.append('notices', String(id));
        }
      },
    },
  ],
];

test.each(mutants)('%s: %s, and the verdict turns', async (id, _what, change) => {
  expect(await violationsIn(mutant(id, change), 120)).not.toEqual([]);
});

test('last writer: a stale value at the end is seen, a newer one and a resend are not', () => {
  const history = (standing: string, resend = false) => {
    const made = new Recorder(() => 0);
    const send = (value: string, offset: number): void => {
      const data = { type: 'send', topic: 't', key: 'k', value } as const;
      made.ok(made.invoke('p1', data), { ...data, partition: 0, offset });
    };
    send('a', 0);
    send('b', 1);
    if (resend) send('a', 2);
    made.note('kit', {
      type: 'effects-read',
      counts: [
        ['a', standing === 'a' ? 1 : 0],
        ['b', standing === 'b' ? 1 : 0],
      ],
    });
    return made;
  };
  const status = (made: Recorder): string => applyChecks([lastWriter], made)[0]!.status;
  expect(status(history('b'))).toBe('valid');
  expect(status(history('b', true))).toBe('valid');
  expect(status(history('a'))).toBe('invalid');
  expect(status(history('neither'))).toBe('invalid');
  expect(status(new Recorder(() => 0))).toBe('unknown');
  expect(historyHash(history('a'))).toBe(historyHash(history('a')));
});

test('moments: what stands where', () => {
  const progress = noProgress();
  expect(momentOf(progress, true)).toBe('nothing done');
  expect(momentOf({ ...progress, checked: true }, true)).toBe('checked');
  expect(momentOf({ ...progress, id: 'lease' }, true)).toBe('id written, no effect');
  expect(momentOf({ ...progress, id: 'lease', effect: true }, true)).toBe('effect made, no id');
  expect(momentOf({ ...progress, effect: true }, false)).toBe('all written');
  expect(momentOf({ ...progress, id: true, effect: true, committed: true }, true)).toBe('offset committed');
});

test('a departure is read as it was written', () => {
  expect(readOrder({ key: 'ABQ', value: 'v12 ABQ→DAL 580 mi' })).toEqual({
    id: 'v12',
    sequence: 12,
    airport: 'ABQ',
    miles: 580,
    text: 'v12 ABQ→DAL 580 mi',
  });
});

test('every way has its scenario', () => {
  const ways = SCENARIOS.map(({ id }) => id).filter((id) => !id.endsWith(ON_REAL_PROCESSES));
  expect(ways.sort()).toEqual(Object.keys(WAYS).sort());
});
