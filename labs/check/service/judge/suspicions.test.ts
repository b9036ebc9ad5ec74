import { expect, test } from 'vitest';
import { focused } from './focus.ts';
import { eventsOf } from './history.ts';
import { attemptsOf, policyOf } from './policy.ts';
import { suspicionsOf } from './suspicions.ts';
import { history, keyed, message } from './test/histories.ts';
import { violationsOf } from './verdict.ts';

type Events = Parameters<typeof history>[0];

const records = (ids: string[]) => ids.map((id) => ({ id, position: Number(id.at(-1)) }));
const lane = { source: 'orders', lane: 'orders-0' };
const delivered = (...ids: string[]) => ({ type: 'delivered', ...lane, records: records(ids) }) as const;
const acknowledged = (...ids: string[]) => ({ type: 'acknowledged', ...lane, records: records(ids) }) as const;
const pending = (id: string) => ({ type: 'request', to: 'DB', label: `insert ${id}`, ids: [id] }) as const;
const done = (id: string) => ({ ...pending(id), outcome: 'OK', respondedAtMs: 0 });
const rejected = (id: string) => ({ ...done(id), isError: true });
const fault = (label: string, more = {}) => ({ type: 'fault', label, text: label, ...more }) as const;
const failed = { type: 'failed', to: 'DB', ids: ['m1'] } as const;
const refused = { type: 'sent', id: 'm1', to: 'Instance 1', isAcknowledged: false } as const;
const EARLY = ['early-acknowledgement'];

test.for<[string, Events, string[]]>([
  ['work, then the commit', [done('m1'), acknowledged('m1')], []],
  ['a commit before the work', [acknowledged('m1'), done('m1')], EARLY],
  ['a commit during the work', [pending('m1'), acknowledged('m1')], EARLY],
  ['a retry after the commit', [rejected('m1'), acknowledged('m1'), done('m1')], EARLY],
  ['a repeat of finished work', [done('m1'), acknowledged('m1'), done('m1')], []],
  ['a call whose connection has closed', [{ ...pending('m1'), closedAtMs: 1 }, acknowledged('m1')], []],
  ["a zombie's call after another instance's commit", [{ ...acknowledged('m1'), process: 'B' }, done('m1')], []],
  ['a retry from a retry topic', [acknowledged('m1'), { ...delivered('m1'), lane: 'retry-0' }, done('m1')], []],
  [
    'a response to the caller first',
    [{ type: 'sent', id: 'm3', to: 'Instance 1', isAcknowledged: true }, done('m3')],
    EARLY,
  ],
  ['two pending calls of one partition', [pending('m1'), pending('m2')], ['overlap']],
  ['two pending calls of two partitions', [{ ...delivered('m3'), lane: 'orders-1' }, pending('m1'), pending('m3')], []],
  ['a clean stop without a commit', [done('m1'), done('m2'), fault('stopped')], ['unsaved-position']],
  ['a clean stop after the commit', [acknowledged('m1', 'm2'), fault('stopped')], []],
])('the suspicions for %s', ([, events, rules]) => {
  expect(suspicionsOf(history([delivered('m1', 'm2'), ...events], [], [])).map(({ rule }) => rule)).toEqual(rules);
});

test.for([
  ['k', '0', [], []],
  ['', '0', ['unkeyed-output'], []],
  ['', '1', ['unkeyed-output'], ['reordered']],
  ['k', '1', ['unkeyed-output'], ['reordered']],
] as const)(
  'outputs with the key "%s" in partitions 0 and %s are suspected of %j, and are %j',
  ([key, lane, rules, kinds]) => {
    const byId = { m1: { times: 1, position: 0, key, lane: '0' }, m2: { times: 1, position: 1, key, lane } };
    const run = history(
      [{ type: 'partitioned', ids: ['m1', 'm2'] }],
      [message('m1'), message('m2')],
      [keyed({}, { byId })],
    );
    expect(suspicionsOf(run).map(({ rule }) => rule)).toEqual(rules);
    expect(violationsOf(run, { ordered: true }).map(({ kind }) => kind)).toEqual(kinds);
  },
);

test.for<[string, Events, Parameters<typeof message>[1], number]>([
  ['retrying', [fault('healed'), acknowledged('m1')], {}, 1],
  ['dropped', [acknowledged('m1'), fault('healed')], { progress: 'passed' }, 0],
  ['acknowledged', [acknowledged('m1'), fault('healed')], {}, 1],
  ['dead-lettered', [fault('healed')], { deadLetter: 'dlq', hasFailedCall: true }, 0],
  ['exits', [fault('exit'), { ...failed, process: 'B' }, fault('healed')], {}, 1],
  ['rejected', [refused, fault('healed')], { isAcknowledged: false }, 0],
  ['retrying', [{ ...refused, hasTimedOut: true }, fault('healed')], { isAcknowledged: false }, 1],
])('three failed attempts can end as %s', ([outcome, events, state, times]) => {
  const run = history([failed, failed, failed, ...events], [message('m1', state)], [keyed({ m1: times })]);
  expect(policyOf(run)).toMatchObject({ target: 'DB', attempts: 3, outcome });
});

test('in an outage, each seek back to a message counts as an attempt', () => {
  const run = history([delivered('m1', 'm2', 'm3'), delivered('m2', 'm3'), delivered('m2', 'm3')], [], []);
  expect(['m2', 'm3'].map((id) => attemptsOf(run, id))).toEqual([3, 1]);
});

test('the story of a message keeps only the faults of a plan that touched it', () => {
  const outage = (label: string, step: number) => fault(label, { step, process: 'DB', to: 'DB' });
  const events = [
    outage('earlier outage', 0),
    outage('earlier end', 0),
    outage('outage', 1),
    delivered('m1', 'm2'),
    rejected('m1'),
    fault('own error', { step: 2, ids: ['m1'] }),
    fault('other error', { step: 2, ids: ['m2'] }),
    fault('other instance', { step: 3, process: 'B' }),
    fault('SIGTERM', { step: 4 }),
    acknowledged('m1'),
    outage('end', 1),
    fault('SIGKILL', { step: 5 }),
  ];
  const kept = eventsOf(focused(history(events, [], []), 'm1'), 'fault');
  expect(kept.map(({ label }) => label)).toEqual(['outage', 'own error', 'SIGTERM', 'end']);
});

test('a service that retries with a copy of the message is still retrying, although it acknowledged the original', () => {
  const copy = { type: 'published', to: 'orders', ids: ['m1'] };
  const events = [
    failed,
    copy,
    acknowledged('m1'),
    { ...acknowledged('m1'), type: 'delivered' },
    failed,
    fault('healed'),
  ];
  expect(policyOf(history(events as Events, [message('m1')], [keyed({ m1: 1 })]))).toMatchObject({
    outcome: 'retrying',
  });
});
