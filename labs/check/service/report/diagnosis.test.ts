import { expect, test } from 'vitest';
import { causeOf } from '../judge/cause.ts';
import type { Habits } from '../judge/context.ts';
import type { EventData } from '../judge/history.ts';
import { mustRepeat, sightingsOf } from '../judge/sightings.ts';
import { history, keyed, message, stallAt, total } from '../judge/test/histories.ts';
import { fixOf, RULES } from './advice.ts';
import { clientOf } from './clients.ts';
import { explained } from './explain.ts';
import { storyOf } from './story.ts';
import { violationLine } from './wording.ts';

const HABITS: Habits = {
  isProducer: false,
  commitsOnTimer: false,
  commitsOffsetsInTransaction: false,
  commitsOneShort: false,
  hasDatabase: true,
  hasRelay: false,
  isVisible: true,
  isSequence: false,
  producer: null,
  outputTopics: ['out'],
  readTopics: ['orders'],
};
const at = { source: 'orders', lane: 'orders-0' };
const before = (length: number) => ({
  ...at,
  records: Array.from({ length }, (_, position) => ({ id: `m${position}`, position })),
});
const fetch = (...offsets: number[]) =>
  ({ type: 'delivered', ...at, records: offsets.map((offset) => ({ id: `m${offset}`, position: offset })) }) as const;
const steps = (...offsets: number[]) =>
  ({ type: 'delivered', ...at, records: offsets.map((offset) => ({ id: 'm1', position: offset })) }) as const;
const request = (id: string) => ({ type: 'request', to: 'DB', label: `INSERT ${id}`, ids: [id] }) as const;
const commit = (offset: number, group = 'billing') =>
  ({ type: 'acknowledged', group, ...before(offset), offset }) as const;
const fault = (label: string) => ({ type: 'fault', label, text: `${label}.` }) as const;
const produce = { type: 'published', to: 'out', ids: ['m1'] } as const;
const second = (event: EventData) => ({ ...event, process: 'Instance 2' });

function diagnosed(kinds: string, events: EventData[], times: number, habits: Partial<Habits> = {}) {
  const [sighting] = sightingsOf(history(events, [message('m1', { progress: 'passed' })], [keyed({ m1: times })]), {});
  const given = { kinds: kinds.split('@')[0]!.split('+'), isAtProduce: kinds.endsWith('@Produce') };
  return {
    cause: causeOf({ ...sighting!, fault: given, habits: { ...HABITS, ...habits } }),
    story: storyOf(sighting!),
  };
}

test.for([
  [
    'unacknowledged-write',
    'server-error',
    [
      fetch(1),
      { ...request('m1'), unacknowledged: { setting: 'w=0', instead: 'w=majority' } },
      fault('not-primary'),
      commit(2),
    ],
    {},
  ],
  ['commit-first', 'kill-before', [fetch(1), commit(2), request('m1'), fault('SIGKILL')], {}],
  [
    'auto-commit',
    'hold-then-kill',
    [fetch(1), request('m1'), fault('delayed'), commit(2), fault('SIGKILL')],
    { commitsOnTimer: true },
  ],
  [
    'out-of-order-commit',
    'hold-then-kill',
    [fetch(1, 2), request('m1'), fault('delayed'), request('m2'), commit(3), fault('SIGKILL')],
    {},
  ],
  [
    'out-of-order-commit',
    'hold-then-kill',
    [fetch(1, 2), request('m2'), request('m1'), fault('delayed'), commit(3), fault('SIGKILL')],
    { commitsOnTimer: true },
  ],
  [
    'marked-early',
    'kill-before',
    [fetch(1), request('m1'), fault('SIGKILL'), second(fetch(1)), second(request('m1')), second(commit(2))],
    {},
  ],
  ['gave-up', 'outage', [fetch(1), request('m1'), fault('outage'), request('m1'), commit(2)], {}],
  [
    'gave-up-interrupted',
    'outage+sigterm',
    [fetch(1), request('m1'), fault('outage'), fault('SIGTERM'), commit(2)],
    {},
  ],
  [
    'gave-up',
    'outage',
    [
      fetch(1),
      request('m1'),
      fault('outage'),
      fetch(1),
      request('m1'),
      fetch(1),
      request('m1'),
      commit(2),
      fault('healed'),
    ],
    {},
  ],
  [
    'marked-early',
    'outage',
    [fetch(1), request('m1'), fault('outage'), fetch(1), fault('healed'), fetch(1), request('m1'), commit(2)],
    {},
  ],
  ['unawaited-failure', 'dependency-error', [fetch(1), request('m1'), fault('connection closed'), commit(2)], {}],
  ['skipped-on-shutdown', 'sigterm', [fetch(0, 1), request('m0'), fault('SIGTERM'), commit(2)], {}],
  [
    'auto-commit',
    'dependency-error',
    [
      steps(1, 2),
      request('m1'),
      fault('connection closed'),
      commit(2),
      fault('exit'),
      second(steps(2)),
      second({ ...request('m1'), label: 'UPDATE m1' }),
    ],
    { isSequence: true, commitsOnTimer: true },
  ],
  [
    'marked-early',
    'kill-before',
    [steps(1, 2), request('m1'), fault('SIGKILL'), second(steps(1, 2)), second(commit(3))],
    { isSequence: true },
  ],
  ['dropped-poll', 'dependency-error', [fetch(0, 1), request('m0'), fault('connection closed'), commit(2)], {}],
  ['dropped-poll', 'outage', [fault('outage'), fetch(1), fetch(1), fault('healed'), commit(2)], {}],
  ['no-offset', 'new-group', [fetch(1), request('m1'), fault('connection closed'), commit(2)], {}],
  ['failed-produce', 'denied@Produce', [fetch(1), produce, fault('denied'), commit(2)], {}],
  ['failed-produce', 'denied@Produce', [fetch(1), produce, fault('denied'), commit(2), fault('exit')], {}],
  ['late-commit', 'concurrent', [request('m1'), fault('delayed')], { isProducer: true, hasRelay: true }],
  ['overlapping-sends', 'concurrent', [produce], { isProducer: true, hasRelay: true }],
  ['passed-uncommitted', 'dependency-error', [fetch(1), request('m1'), fault('connection closed')], {}],
  [
    'stored-unsent',
    'kill-before@Produce',
    [produce, fault('SIGKILL')],
    { isProducer: true, hasDatabase: false, hasHiddenStore: true },
  ],
  // The call that failed belongs to an earlier attempt. The copy in the retry topic was committed without any.
  [
    'unknown',
    'outage',
    [
      fetch(1),
      { ...request('m1'), outcome: 'ERROR 57P01', isError: true },
      fault('outage'),
      { type: 'published', to: 'orders', ids: ['m1'], outcome: 'ok' },
      steps(2),
      fault('healed'),
      commit(3),
    ],
    {},
  ],
  // The redelivery found no mark. It failed too.
  [
    'unawaited-failure',
    'dependency-error',
    [fetch(1), request('m1'), fault('connection closed'), fetch(1), { ...request('m1'), isError: true }, commit(2)],
    {},
  ],
  ['skipped', 'backlog', [fetch(1), commit(2)], {}],
  [
    'resumed-late',
    'kill-before',
    [fetch(1), fault('SIGKILL'), second({ type: 'resumed', ...before(2), position: 2 })],
    {},
  ],
  [
    'weak-acks',
    'leader-change@Produce',
    [fetch(1), produce, fault('leader change'), commit(2)],
    { producer: { acks: 1, isIdempotent: false } },
  ],
] as const)(
  'a lost message is diagnosed as "%s" from its event history under the fault %s',
  ([cause, kinds, events, habits]) => {
    expect(diagnosed(kinds, [...events], 0, habits).cause).toBe(cause);
  },
);

test.for([
  ['redelivered', 'kill-after', [fetch(1), request('m1'), fault('SIGKILL'), second(fetch(1)), second(request('m1'))]],
  ['repeated-call', 'lost-response', [fetch(1), request('m1'), fault('response lost'), request('m1'), commit(2)]],
  ['two-instances', 'zombie', [fetch(1), request('m1'), fault('paused'), second(fetch(1)), second(request('m1'))]],
  ['kept-buffer', 'join', [fetch(1), fault('joins'), fetch(1), request('m1'), request('m1'), commit(2)]],
] as const)('a duplicate is diagnosed as "%s" from its event history under the fault %s', ([cause, kinds, events]) => {
  expect(diagnosed(kinds, [...events], 2).cause).toBe(cause);
});

test('a duplicate is diagnosed as "off-by-one" if the service commits the last processed offset instead of the next', () => {
  const events = [fetch(1), commit(1), request('m1'), fault('SIGKILL'), second(fetch(1)), second(request('m1'))];
  expect(diagnosed('kill-after', events, 2, { commitsOneShort: true }).cause).toBe('off-by-one');
});

test.for([
  ['hung', 'none', [fetch(1)], {}],
  ['poison', 'none', [fetch(1), fault('exit'), second(fetch(1)), fault('exit')], {}],
  ['late-relay', 'none', [], { isProducer: true }],
  ['stopped-producer', 'lost-response', [produce, fault('response lost')], { isProducer: true }],
  ['poll-interval', 'backlog', [fetch(1), request('m1'), fetch(1), request('m1')], {}],
  ['stopped-after-rebalance', 'join', [fetch(1), fault('joins')], {}],
  ['left-paused', 'outage+join', [fetch(1), fault('outage'), fault('joins'), fault('healed')], {}],
] as const)(
  'a stuck service is diagnosed as "%s" from its event history under the fault %s',
  ([cause, kinds, events, habits]) => {
    const stall = stallAt('m1');
    const result = diagnosed(kinds, [...events, stall], 1, habits);
    expect(result.cause).toBe(cause);
    if (cause === 'hung') expect(result.story.at(-1)!.text).toBe('The service made no progress on m1 for 20 s.');
  },
);

test('fetches by another consumer group change neither the diagnosis nor the trace of a lost message', () => {
  const alone = [fetch(1), commit(2), produce, fault('SIGKILL')];
  const withAudit = [fetch(1), fetch(1), commit(2), produce, fault('SIGKILL'), second(fetch(1))];
  expect(diagnosed('kill-before@Produce', alone, 0).cause).toBe('unawaited-produce');
  expect(diagnosed('kill-before@Produce', withAudit, 0)).toEqual(diagnosed('kill-before@Produce', alone, 0));
});

test('the trace shows a write without the id after many reads, and keeps each COMMIT in its place', () => {
  const labels = ['select 1', 'select 2', 'select 3', 'select 4', 'COMMIT', 'update account', 'COMMIT'];
  const following = labels.map((label) => ({ ...request('m1'), label, isFollowing: true }));
  const { story } = diagnosed('kill-after', [fetch(1), request('m1'), ...following], 2);
  expect(story.map(({ label }) => label).slice(2, -1)).toEqual(labels.filter((each) => each !== 'select 4'));
});

test('the trace merges a fetch and a request that repeat in turn', () => {
  const retries = [1, 2, 3].flatMap(() => [fetch(1), request('m1')]);
  const { story } = diagnosed('outage', [fault('outage'), ...retries, commit(2)], 0);
  expect(story.filter(({ text }) => text.endsWith(', 3 times.'))).toHaveLength(2);
});

test('the trace of a violation shows each SQL statement with its result, and merges identical retries into one step', () => {
  const failed = { ...request('m1'), outcome: 'ERROR 57P01' };
  const { story } = diagnosed('outage', [fetch(1), fault('outage'), failed, failed, failed, commit(2)], 0);
  expect(story.map(({ text }) => text)).toEqual([
    'Instance 1 fetched m1 from orders-0 (offset 1).',
    'outage.',
    'Instance 1 sent "INSERT m1" to DB (result: ERROR 57P01), 3 times.',
    'It committed offset 2 of orders-0.',
    'm1 never appeared in payments.',
  ]);
});

test('the trace shows the result of a held request after the requests of the instance that overtook it', () => {
  const held = { ...request('m1'), outcome: 'INSERT 0 0', respondedAtMs: 5.5 };
  const overtaking = second({ ...request('m1'), outcome: 'INSERT 0 1', respondedAtMs: 4.5 });
  const { story } = diagnosed(
    'zombie',
    [fetch(1), held, fault('paused'), second(fetch(1)), overtaking, fault('resumes')],
    2,
  );
  expect(story.map(({ text }) => text).slice(1, -1)).toEqual([
    'It sent "INSERT m1" to DB.',
    'paused.',
    'Instance 2 fetched m1 from orders-0 (offset 1).',
    'It sent "INSERT m1" to DB (result: INSERT 0 1).',
    'resumes.',
    'DB responded to "INSERT m1" of Instance 1 (result: INSERT 0 0).',
  ]);
});

test.for(['confluent-kafka-javascript 1.2.0', 'librdkafka 2.8.0'])(
  'a service that uses %s gets the generic auto-commit advice, not that for the Python client',
  (software) => {
    expect(fixOf('auto-commit', clientOf(new Set([`software ${software}`]))!.name)).toBe(RULES['auto-commit'][2]);
  },
);

test('a stall behind a redelivery that keeps failing is told with that message', () => {
  const stall = stallAt('m1');
  const attempts = [fetch(0, 1), request('m0'), request('m0'), fetch(0, 1), request('m0')];
  const { cause, story } = diagnosed('lost-response', [fault('response lost'), ...attempts, stall], 1);
  expect(cause).toBe('crash-loop');
  expect(story.map(({ text }) => text).join()).toContain('INSERT m0');
});

test.for(['ERROR 23505 duplicate key', 'ERROR 1062 Duplicate entry', 'ERROR 11000 E11000'])(
  'a retry that gets %s and never publishes is a dual write, whether it gives up or not',
  (outcome) => {
    const events = [fetch(1), request('m1'), fault('response lost'), { ...request('m1'), outcome, isError: true }];
    const [lost] = sightingsOf(
      history([...events, commit(2)], [message('m1', { progress: 'passed' })], [keyed({}, { name: 'topic out' })]),
      {},
    );
    const given = { fault: { kinds: ['lost-response'], isAtProduce: false }, habits: HABITS };
    expect(causeOf({ ...lost!, ...given })).toBe('retry-conflict');
    expect(diagnosed('lost-response', [...events, stallAt('m1')], 1).cause).toBe('retry-conflict');
  },
);

test.for([
  ['orphaned-lock', 'nil', false],
  ['stopped', 'READONLY', true],
] as const)(
  'a stall has the cause %s if the service keeps requesting a lock and gets %s',
  ([cause, outcome, isError]) => {
    const attempt = [fetch(1), { ...request('m1'), label: 'SET lock:m1 NX', outcome, isError }];
    const events = [fetch(1), request('m1'), fault('SIGKILL'), ...[1, 2, 3].flatMap(() => attempt.map(second))];
    expect(diagnosed('kill-after', [...events, stallAt('m1')], 0).cause).toBe(cause);
  },
);

test.for([
  ['unawaited-failure', 1],
  ['gave-up', 2],
] as const)('a loss under a lasting error has the cause %s after %i attempts', ([cause, length]) => {
  const failed = Array.from({ length }, () => [request('m1'), { type: 'failed', to: 'DB', ids: ['m1'] } as const]);
  expect(diagnosed('lasting-error', [fetch(1), ...failed.flat(), commit(2)], 0).cause).toBe(cause);
});

test('the trace of a wrong sum shows the failed request, and names no single message', () => {
  const update = { ...request('m1'), label: 'update wallet', isFollowing: true };
  const events = [fetch(1, 2), commit(2), update, fault('connection closed'), commit(3)];
  const messages = ['m1', 'm2'].map((id) => message(id, { progress: 'passed' }));
  const [sighting] = sightingsOf(history(events, messages, [total(5, { m1: 5, m2: 5 })]), {});
  const texts = storyOf(sighting!).map(({ text }) => text);
  expect(texts).toContain('It sent "update wallet" to DB (no response).');
  expect(texts.at(-1)).toContain('A sum does not show which');
});

test('the step of a batch names the message of the story, and no other one', () => {
  const batch = { ...request('m0'), label: "INSERT ('m0'), …", ids: ['m0', 'm1'], outcome: 'ok' };
  expect(diagnosed('backlog', [fetch(0, 1), batch, commit(2)], 0).story[1]!.text).toBe(
    `It sent "INSERT ('…'), …" for m1 to DB (result: ok).`,
  );
});

test('the headline counts all lost messages, although the result lists only 100', () => {
  const messages = Array.from({ length: 111 }, (_, at) => message(`m${at}`, { progress: 'passed' }));
  const scenario = {
    type: 'scenario',
    ...{ isStrict: true, promises: {}, habits: HABITS },
    fault: { name: 'evict', kinds: ['evict'], isAtProduce: false },
    setup: { services: 1, hasEffectsCommand: false, bookkeeping: [] },
  } as const;
  const [sighting] = sightingsOf(history([scenario], messages, [keyed({})]), {});
  const violation = { ...explained(sighting!, undefined), reproduced: 0, attempts: 0 };
  expect(violationLine({ service: 'app' }, violation)).toBe('app lost m0 and 110 more (seen once)');
});

test('a shortened trace keeps its fault', () => {
  const many = Array.from({ length: 20 }, (_, step) => ({ ...request('m1'), label: `step ${step}` }));
  const { story } = diagnosed('outage', [fetch(1), ...many, fault('outage'), ...many, commit(2)], 0);
  expect(story.map(({ label }) => label)).toContain('outage');
});

test('a message whose connections an outage refused was given up, although it shows no request', () => {
  const lost = message('m1', { progress: 'passed', hasFailedCall: true });
  const [sighting] = sightingsOf(history([fetch(1), fault('outage'), commit(2)], [lost], [keyed({})]), {});
  expect(causeOf({ ...sighting!, fault: { kinds: ['outage'], isAtProduce: false }, habits: HABITS })).toBe('gave-up');
});

test.for([
  [false, 'read-uncommitted'],
  [true, 'mishandled-abort'],
] as const)('if read_committed is %s, the effect of an aborted record has the cause %s', ([readsCommitted, cause]) => {
  const run = history([fetch(1)], [message('m1', { isAborted: true, isPoison: true })], [keyed({ m1: 1 })]);
  const given = { fault: { kinds: ['aborted'], isAtProduce: false }, habits: { ...HABITS, readsCommitted } };
  expect(causeOf({ ...sightingsOf(run, {})[0]!, ...given })).toBe(cause);
});

test('advice that claims ten attempts gives way to the general rule if three were seen', () => {
  expect(fixOf('gave-up', 'Spring Kafka', 10)).toContain('DefaultErrorHandler');
  expect(fixOf('gave-up', 'Spring Kafka', 3)).toBe(RULES['gave-up'][2]);
});

test.for([
  ['DROP TABLE IF EXISTS payments CASCADE; CREATE TABLE payments (id text)', true],
  ['truncate `payments`', true],
  ['DROP TABLE IF EXISTS scratch; CREATE TABLE IF NOT EXISTS payments (id text)', false],
] as const)('a new instance that sends "%s" has erased a stored payment: %s', ([label, isErased]) => {
  const write = { ...request('m1'), label: "INSERT INTO payments VALUES ('m1')", outcome: 'OK' };
  const events = [fetch(1), write, commit(2), fault('SIGKILL'), second({ ...write, label, ids: [] })];
  expect(diagnosed('kill-after', events, 0).cause === 'erased').toBe(isErased);
});

test.for([
  ['stdout', 'SIGTERM', true],
  ['stdout', 'connection closed', false],
  ['payments', 'SIGTERM', false],
] as const)('a loss in %s after %s needs a repeat: %s', ([name, label, expected]) => {
  const events = history([fetch(1), fault(label)], [message('m1', { progress: 'passed' })], [keyed({}, { name })]);
  expect(mustRepeat(sightingsOf(events, {})[0]!)).toBe(expected);
});
