import { expect, test } from 'vitest';
import { BROKERS } from '../brokers/list.ts';
import { repeatedByFixOf } from '../brokers/repeats.ts';
import type { Cause, EffectCause } from '../judge/causes.ts';
import { type EffectReading, type EventData, scenarioOf } from '../judge/history.ts';
import { sightingsIn } from '../judge/sightings.ts';
import { history, keyed, message, total } from '../judge/test/histories.ts';
import { judgeAgain } from '../saved/judge-again.ts';
import { kept } from '../saved/test/kept.ts';
import { ADVICE, fixOf, RULES, ruleOf } from './advice.ts';
import { diagnosisOf } from './diagnosis.ts';

const FIXES = (Object.keys(RULES) as Cause[]).flatMap((cause) =>
  [
    ...BROKERS.flatMap(({ name, remainders }) => [ruleOf(cause, name)[2], remainders?.[cause]?.fix]),
    ...ADVICE.flatMap(({ causes, fix, remainder }) => (causes.includes(cause) ? [fix, remainder?.fix] : [])),
  ].flatMap((fix) => (fix === undefined ? [] : { cause, fix })),
);

test('a fix that asks for another attempt or a later acknowledgement is marked as repeating work', () => {
  const asksForRepeat = /retr(y|ies)|requeue|redeliver|again|seek|exit|after (the|its) work|acks_late|un(commit|ack)/i;
  const unmarked = FIXES.filter(({ cause, fix }) => repeatedByFixOf(cause) === 'nothing' && asksForRepeat.test(fix));
  // Each of these fixes names a repeat in order to end it.
  expect([...new Set(unmarked.map(({ cause }) => cause))].sort()).toEqual([
    'below-commit',
    'needless-redelivery',
    'never-commits',
    'overtaken-redelivery',
    'own-retry',
    'poison',
    'poison-batch',
    'repeated-after-commit',
    'requeue-loop',
    'tombstone',
    'transaction-offsets',
  ]);
});

test('no fix asks for unlimited retries of every error', () => {
  const unlimited = /max_retries=None|UNLIMITED|without a limit|call until|=AckPolicy.NACK_ON_ERROR|\(Exception,\)/;
  expect(FIXES.filter(({ fix }) => unlimited.test(fix) && !/transient|no retry can fix/.test(fix))).toEqual([]);
  expect(FIXES.filter(({ fix }) => fix.includes('(Exception,)'))).toEqual([]);
});

const SCENARIO = scenarioOf(kept('amqp-early-ack').runs[0]!.events);
const lane = (id: string) => ({ source: 'orders', lane: 'orders-0', records: [{ id, position: Number(id[1]) }] });
const got = (id = 'm1') => ({ type: 'delivered', ...lane(id) }) as const;
const ack = (id = 'm1') => ({ type: 'acknowledged', by: 'ack', ...lane(id) }) as const;
const call = (label: string, more: object = {}) =>
  ({ type: 'request', to: 'API', label, ids: ['m1'], outcome: '200', respondedAtMs: 0, ...more }) as const;
const FAILED = { outcome: '503', isError: true };
const pay = (times: number) => keyed({ m1: times }, { name: 'API POST /pay/{id}', perMessage: '+1 request' });

function diagnosed(
  events: EventData[],
  effects: EffectReading[],
  { setup, client, untold }: { setup?: object; client?: string; untold?: EffectCause[] } = {},
) {
  const fault = { name: 'lost-response', kinds: ['lost-response'], isAtProduce: false };
  const scenario = { ...SCENARIO, fault, setup: { ...SCENARIO.setup, ...setup } };
  const [sighting] = sightingsIn(history([scenario, ...events], [message('m1', { progress: 'passed' })], effects));
  return diagnosisOf(sighting!, client, 'en', untold);
}

test('advice to retry says that a mail cannot be made safe', () => {
  const mail = keyed({ m1: 1 }, { name: 'smtp', perMessage: '+1 mail' });
  const { fix } = diagnosed([got(), call('POST /pay/m1', FAILED), ack()], [pay(0), mail]);
  expect(fix).toMatch(/For smtp: a mail cannot be sent exactly once.*rare duplicate.*rare loss/);
});

test('advice to retry names each effect that would repeat, and none that is idempotent', () => {
  const events = [
    got(),
    call('INSERT INTO payments VALUES (1) ON CONFLICT DO NOTHING'),
    call('POST /pay/m1', FAILED),
    ack(),
  ];
  const stored = ['payments', 'ledger', 'topic paid', 'guarded'].map((name) => keyed({ m1: 1 }, { name }));
  const status = keyed({ m1: 1 }, { name: 'orders.status', kind: 'value' });
  const { fix } = diagnosed(events, [pay(0), ...stored, status, total(5, { m1: 5 })], {
    setup: { deduplicated: ['guarded'] },
  });
  expect(fix.match(/For .*?: \w+/g)).toEqual([
    'For API POST /pay/{id}: send',
    'For ledger, balance: record',
    'For topic paid: its',
  ]);
});

test('advice to retry names a call that the check does not judge', () => {
  const setup = { routes: ['API POST /pay'] };
  expect(diagnosed([got(), call('POST /pay', FAILED), ack()], [keyed({})], { setup }).fix).toContain(
    'For API POST /pay: send',
  );
});

test.for([
  [[undefined], 'send'],
  [['charge-m1'], undefined],
  [['f3a9', 'f3a9'], undefined],
  [['f3a9'], 'derive'],
  [['m1-1700000000'], 'derive'],
  [['m1-a', 'm1-b'], 'derive'],
] as const)('after calls with the idempotency keys %j, the advice on the key is: %s', ([keys, verb]) => {
  const calls = keys.map((idempotencyKey) => call('POST /pay/m1', { ...FAILED, idempotencyKey }));
  expect(/For .*?: (\w+)/.exec(diagnosed([got(), ...calls, ack()], [pay(0)]).fix)?.[1]).toBe(verb);
});

test.for([
  ['bucket/orders/*', { 'bucket/orders/*': 's3' }, 'one object for each message'],
  ['API PUT /bucket/*', {}, 'the URL and the body'],
] as const)('a duplicate in %s gets no advice about an Idempotency-Key', ([name, stores, advice]) => {
  const events = [got(), call('PUT /bucket/1', FAILED), call('PUT /bucket/2'), ack()];
  const { fix } = diagnosed(events, [keyed({ m1: 2 }, { name })], { setup: { stores } });
  expect(fix).toContain(advice);
  expect(fix).not.toContain('Idempotency-Key');
});

test('an effect that another run lost for another reason has its own cause and fix', () => {
  const untold: EffectCause[] = [
    { kind: 'lost', effect: 'queue paid', cause: 'no-confirms' },
    { kind: 'lost', effect: 'ledger', cause: 'unknown' },
  ];
  const { cause, fix } = diagnosed([got(), call('POST /pay/m1', FAILED), ack()], [pay(0)], { untold });
  expect(cause).toMatch(/For queue paid: the service publishes without confirms.*For ledger: unknown/);
  expect(fix).toContain('For queue paid: turn on publisher confirms');
});

test('a worker is told to acknowledge late only if it does not', () => {
  const fixAfter = (respondedAtMs: number): string =>
    diagnosed([got('m0'), call('POST /pay/m0', { ids: ['m0'], respondedAtMs }), ack('m0'), got(), ack()], [pay(0)], {
      client: 'Celery',
    }).fix;
  expect(fixAfter(9)).toContain('task_acks_late');
  expect(fixAfter(2)).not.toContain('task_acks_late');
});

test.for([
  ['Celery', 'RabbitMQ', 'failed-fallback', 'confirms', 'confirm_publish'],
  ['Celery', 'RabbitMQ', 'gave-up', 'retries', 'retry_backoff'],
  ['Dramatiq', 'RabbitMQ', 'early-acknowledgement', 'confirms', /confirm_delivery|Turn on/],
  ['NestJS RabbitMQ transport', 'RabbitMQ', 'never-settled', 'acks', 'noAck'],
  ['FastStream KafkaBroker', 'Kafka', 'offset-reset', 'acks', 'group_id'],
  ['Kafka Streams', 'Kafka', 'redelivered', 'transactions', 'exactly_once_v2'],
  ['kafkajs', 'Kafka', 'gave-up', 'retries', 'retry the call'],
] as const)(
  'the fix for %s on %s after %s does not ask for the %s that it has',
  ([client, broker, cause, given, text]) => {
    expect(fixOf(cause, client, undefined, broker)).toMatch(text);
    expect(fixOf(cause, client, undefined, broker, 'en', [given])).not.toMatch(text);
  },
);

test.for([
  ['SETEX celery-task-meta-1', true],
  ['INSERT INTO celery_taskmeta', true],
  ['COMMIT', true],
  ['SELECT * FROM rates', false],
] as const)("a failed '%s' before the handler's first call is the framework's bookkeeping: %s", ([label, expected]) => {
  const events = [
    got(),
    call('SELECT * FROM celery_taskmeta', { ids: [] }),
    call(label, { ids: [], ...FAILED }),
    ack(),
  ];
  expect(diagnosed(events, [keyed({})]).causeId === 'failed-bookkeeping').toBe(expected);
});

test('the story of a task that never started has no request for the task before it', () => {
  const { story } = judgeAgain(kept('celery-track-started')).violations[0]!;
  expect(new Set(JSON.stringify(story).match(/task-meta-\w{8}/g)).size).toBe(1);
});
