import { loadPlayground } from '@mqlab/reports/page/playground-html.ts';
import { loadQuestions } from '@mqlab/reports/study/load-questions.ts';
import { afterEach, expect, test } from 'vitest';
import { historyHash } from '../../kit/history/history-text.ts';
import { GOAL_NAMES } from './goals.ts';
import { type Command, PLAN_DEFAULT, type Plan, PlanError } from './plan.ts';
import { Player, type PlayRequest, type PlayResponse, start } from './player.ts';
import { replaySession } from './replay.ts';
import { Session } from './session.ts';
import type { Counts } from './snapshot.ts';
import { takeSnapshot } from './take-snapshot.ts';
import { parsePlan, planToken } from './token.ts';

const { challenges, situations } = loadPlayground();

const open: Session[] = [];
afterEach(async () => {
  for (const session of open.splice(0)) await session.close();
});

async function replay(token: string): Promise<Session> {
  const session = await Session.replay(parsePlan(token));
  open.push(session);
  return session;
}

async function begin(plan: Partial<Plan> = {}): Promise<Session> {
  const session = await Session.open({ ...PLAN_DEFAULT, ...plan });
  open.push(session);
  return session;
}

test('a playground URL token round-trips the seed, settings and commands, including keys with special characters', () => {
  const commands: Command[] = [
    { do: 'send', key: 'Zoë 张.:~<b>', count: 2 },
    { do: 'stream', everyMs: 40 },
    { do: 'kill', who: '2' },
    { do: 'set', name: 'minInSync', value: '1' },
    { do: 'lose-answer', who: 'producer' },
  ];
  const plan: Plan = {
    seed: 7,
    settings: { ...PLAN_DEFAULT.settings, acks: '1', unclean: true },
    consumers: 2,
    commands: commands.map((command, at) => ({ atMs: at * 10, command })),
    untilMs: 500,
  };
  expect(planToken(plan)).toMatch(/^[\w.:=-]+$/);
  expect(parsePlan(planToken(plan))).toEqual(plan);
  expect(planToken(PLAN_DEFAULT)).toBe('play1');
});

test.each<readonly [token: string, why: string]>([
  ['mq1.abc', 'it must start with play1'],
  ['play1.0:explode:1', 'unknown command "explode"; allowed: kill, start,'],
  ['play1.0:kill:9', 'cannot kill 9; allowed: 1, 2, 3, 101, producer, c1, c2, c3'],
  ['play1.0:kill:constructor', 'cannot kill constructor; allowed:'],
  ['play1.acks=2', 'acks=2; allowed: all, 1, 0'],
  ['play1.colour=red', 'unknown setting "colour"; allowed: acks,'],
  ['play1.0:send::21', 'count "21": expected an integer from 1 to 20'],
  ['play1.-5:kill:1', 'delay "-5": expected an integer from 0'],
  ['play1.1000000.1000000', 'the session is longer than 1800000 ms'],
  ['play1.0:send:a%:1', 'the key "a%" is not correctly escaped'],
  ['play1.0:send:a_e5:1', 'the key "a_e5" is not correctly escaped'],
  ['play1.0:kill:1:400', 'the command "kill" has too many arguments'],
  ['play1.acks=1=0', 'acks=1=0; allowed: all, 1, 0'],
  [`play1${'.0:kill:1'.repeat(401)}`, 'more than 400 commands'],
])('parsePlan() rejects an invalid playground token with an error that names the cause (%$)', (token, why) => {
  expect(() => parsePlan(token)).toThrow(PlanError);
  expect(() => parsePlan(token)).toThrow(why);
});

test('replaying the token of a session that was run step by step gives the same history and final state', async () => {
  const stepped = await begin();
  await stepped.do({ do: 'stream', everyMs: 40 });
  while (stepped.timeMs < 300) await stepped.step();
  await stepped.do({ do: 'kill', who: '1' });
  for (let at = 0; at < 40; at++) await stepped.run(37);
  await stepped.do({ do: 'start', who: '1' });
  while (stepped.timeMs < 2500) await stepped.step();
  const { token, counts } = takeSnapshot(stepped);
  expect(counts.acknowledged).toBeGreaterThan(20);
  expect(stepped.history.operations.length).toBeGreaterThan(100);
  const again = await replay(token);
  expect(historyHash(again.history)).toBe(historyHash(stepped.history));
  expect(takeSnapshot(again)).toEqual(takeSnapshot(stepped));
  const { lines } = await replaySession(token);
  const chinese = await replaySession(token, 'zh');
  expect(chinese.lines.map((line) => /\p{Script=Han}/u.test(line))).toEqual(lines.map((line) => line !== ''));
  expect(lines.at(-1)).toBe(`history ${historyHash(stepped.history)}`);
});

// A token has no release and no hash. If one of these histories must change, change the format's name in token.ts.
test.each([
  ['play1.acks=1.0:send:amy:3.205:kill:1.1500', '4ad5888d7cc6'],
  ['play1.0:send::3.205:kill:c1.100:start:c1.1500', '2139c6459967'],
  ['play1.0:send::1.400:set:idempotence:off.50:lose-answer:producer.0:send::1.1000', '2c90b48e0ba3'],
])('the released token %s gives the history of its release', async (token, hash) => {
  expect(historyHash((await replay(token)).history).slice(0, 12)).toBe(hash);
});

test('an order is sent, stored, replicated, acknowledged, paid and committed, and a snapshot is plain data', async () => {
  const session = await replay('play1.0:send:zo_c3_ab:1.600');
  const snapshot = takeSnapshot(session);
  expect(JSON.parse(JSON.stringify(snapshot))).toEqual(snapshot);
  expect(snapshot.happenings.map(({ kind }) => kind)).toEqual([
    'command',
    'sent',
    'stored',
    'copied',
    'copied',
    'acknowledged',
    'received',
    'paid',
    'committed',
  ]);
  expect(snapshot.counts).toMatchObject({ sent: 1, acknowledged: 1, paid: 1, lost: 0, doubled: 0, overtaken: 0 });
  expect(snapshot.partitions).toMatchObject([
    { leader: 1, replicas: [1, 2, 3].map((node) => ({ node, isInSync: true })) },
  ]);
  expect(snapshot.partitions[0]!.replicas[1]!.records).toEqual([{ offset: 0, key: 'zoë', value: 'order 1' }]);
  expect(snapshot.groups[0]!.offsets).toMatchObject([{ committed: 1, lag: 0 }]);
  expect(snapshot.nodes.map(({ id, state, isActiveController }) => [id, state, isActiveController])).toEqual([
    [1, 'up', false],
    [2, 'up', false],
    [3, 'up', false],
    [101, 'up', true],
  ]);
});

test('every playground challenge starts unsolved, and its stored solution reaches the goal', async () => {
  expect(challenges.map(({ goal }) => goal).toSorted()).toEqual(GOAL_NAMES.toSorted());
  for (const { goal, token, way } of challenges) {
    const start = parsePlan(token);
    const solved = parsePlan(way);
    expect(solved.settings, goal).toEqual(start.settings);
    expect(solved.commands.slice(0, start.commands.length), goal).toEqual(start.commands);
    expect(takeSnapshot(await replay(token)).reached, `${goal} at its start`).not.toContain(goal);
    expect(takeSnapshot(await replay(way)).reached, goal).toContain(goal);
  }
});

const POWER_CUT = '0:power-off:1.0:power-off:2.0:power-off:3';
test.each<readonly [what: string, token: string, goals: string[], counts: Partial<Counts>]>([
  [
    'an order that the broker lost was not skipped by the consumer',
    'play1.acks=1.0:send::1.400:cut:1.0:send::1.2967:join:1.1929:send::1.286',
    ['lost-acks-1'],
    { lost: 1 },
  ],
  [
    'an order that takes the offset of a lost one is not out of order',
    'play1.acks=1.0:send:amy:1.400:cut:1.0:send:amy:3.2967:join:1.1929:send:amy:1.400',
    ['lost-acks-1'],
    { lost: 3, overtaken: 0 },
  ],
  [
    'a write that was appended before the ISR shrank is not rejected',
    'play1.0:send::1.400:kill:2.150:kill:3.100:send::1.3099',
    [],
    { refused: 0 },
  ],
  [
    'a duplicate from the producer is not a second payment of one record',
    'play1.idempotence=off.0:lose-answer:producer.0:send::1.1000',
    ['stored-twice'],
    { doubled: 1 },
  ],
  [
    'a loss is unclean although the setting was turned off afterward',
    'play1.unclean=on.0:send::1.400:kill:1.1500:send::1.300:kill:2.0:kill:3.100:start:1.2500:set:unclean:off.500',
    ['lost-acks-all'],
    { lost: 1 },
  ],
  ['a cluster that is still down has not survived', `play1.0:send::10.1500.${POWER_CUT}.100`, [], { paid: 10 }],
  [
    'faults before the first order put no order at risk',
    `play1.${POWER_CUT}.100:start:1.0:start:2.0:start:3.3000:send::10.3000`,
    [],
    { paid: 10 },
  ],
])('a challenge needs the cause that it names: %s', async (_, token, reached, counts) => {
  expect(takeSnapshot(await replay(token))).toMatchObject({ reached, counts });
});

test('a session is the reader’s own if it starts like a challenge, but not if a link has prepared a fault or a lag', async () => {
  const player = new Player();
  const isOwn = async (token: string, from?: string) => (await player.answer({ kind: 'open', token, from })).isOwn;
  for (const { token, way } of challenges)
    expect([await isOwn(token), await isOwn(way, token)], way).toEqual([true, false]);
  for (const token of ['play1.acks=1.0:cut:1', 'play1.0:send::20.0:send::20.0:send::20'])
    expect(await isOwn(token), token).toBe(false);
  await player.close();
});

test('idempotence fixes a lost response, and a unique order number prevents a second payment', async () => {
  const safe = await replay('play1.0:send:amy:1.400:lose-answer:producer.0:send:amy:1.5:send:amy:1.5:send:amy:1.1500');
  expect(takeSnapshot(safe)).toMatchObject({ counts: { acknowledged: 4, paid: 4 }, harmed: {} });
  const unique = await replay('play1.unique=on.0:send::3.205:kill:c1.100:start:c1.1500');
  expect(takeSnapshot(unique)).toMatchObject({ counts: { paid: 3 }, harmed: {}, rowCount: 3 });
  expect(takeSnapshot(unique).happenings.map(({ kind }) => kind)).toContain('paid-before');
});

test('every study question about features of the playground has a starting scenario that replays without loss or duplicates', async () => {
  // These are about systems and clients that the playground does not have.
  const elsewhere = [
    'exactly-once',
    'rocketmq',
    'tuning',
    'blocking-queue',
    'schema-evolution',
    'security',
    'large-messages',
    'connect-streams',
    'flink-checkpoints',
    'pub-sub',
    'dual-write',
    'delayed-messages',
    'rabbitmq',
    'client-defaults',
    'flash-sale',
    'notifications',
    'cache-sync',
    'alternatives',
    'rabbitmq-routing',
    'rocketmq-transactions',
  ];
  const questionIds = loadQuestions().written.flatMap(({ id }) => (elsewhere.includes(id) ? [] : id));
  expect(questionIds.filter((id) => !situations.some(({ question }) => question === id))).toEqual([]);
  for (const { question, token } of situations) {
    const session = await replay(token);
    expect(takeSnapshot(session), question).toMatchObject({ isFull: false, harmed: {} });
    expect(takeSnapshot(session).token, question).toBe(token);
  }
});

test('a poison order blocks later orders until it is dead-lettered', async () => {
  const session = await replay('play1.0:send:broke:1.0:send::2.1500');
  expect(takeSnapshot(session).counts.paid).toBe(0);
  await session.do({ do: 'set', name: 'failing', value: 'aside' });
  await session.run(2000);
  expect(takeSnapshot(session)).toMatchObject({ counts: { paid: 2 }, harmed: {} });
  expect(takeSnapshot(session).happenings.map(({ kind }) => kind)).toContain('set-aside');
});

test('the playground worker handles open, run, command and undo requests in order, and keeps its state after an invalid one', async () => {
  const responses: PlayResponse[] = [];
  const receive = start({ post: (response) => responses.push(response) });
  const questions: PlayRequest[] = [
    { kind: 'open', token: 'play1.0:send::1.400:kill:c1.500', from: 'play1.0:send::1' },
    { kind: 'run', ms: 500 },
    { kind: 'do', command: { do: 'start', who: 'c1' } },
    { kind: 'back' },
    { kind: 'do', command: { do: 'start', who: 'nobody' } },
    { kind: 'open', token: 'play1.nonsense=1' },
  ];
  await Promise.all(questions.map(receive));
  const states = responses.map(({ snapshot, canGoBack }) => {
    const { timeMs, upcoming, consumers } = snapshot!;
    return [timeMs, upcoming, consumers[0]!.state, canGoBack];
  });
  expect(states).toEqual([
    [0, 1, 'up', false],
    [500, 0, 'down', true],
    [500, 0, 'up', true],
    [500, 0, 'down', true],
    [500, 0, 'down', true],
    [500, 0, 'down', true],
  ]);
  expect(responses.map(({ error }) => error?.slice(0, 26))).toEqual([
    ...[undefined, undefined, undefined, undefined],
    'cannot start nobody; allow',
    'unknown setting "nonsense"',
  ]);
});

test('a session survives a sequence of disk, network, pause and kill faults, and cannot add partitions while the controller is down', async () => {
  const session = await begin();
  const faultActions = [
    'fill-disk 1',
    'kill 101',
    'start 101',
    'cut 2',
    'pause 2',
    'kill 2',
    'resume 2',
    'free-disk 1',
    'join 2',
  ];
  for (const action of [
    ...faultActions,
    'start 1',
    'start 2',
    'cut producer',
    'join producer',
    'pause c1',
    'start c3',
    'resume c1',
  ]) {
    const [name, who] = action.split(' ') as ['kill', string];
    await session.do({ do: 'send', key: null, count: 1 });
    await session.do({ do: name, who });
    await session.run(400);
  }
  await session.do({ do: 'kill', who: '101' });
  await session.do({ do: 'set', name: 'partitions', value: '2' });
  await session.run(8000);
  expect(takeSnapshot(session).happenings.map(({ kind }) => kind)).toContain('not-set');
  expect(session.settings.partitions).toBe(1);
  await expect(session.do({ do: 'kill', who: 'nobody' })).rejects.toThrow('cannot kill nobody; allowed:');
});
