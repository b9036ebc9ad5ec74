/**
 * Shows what needs the controller quorum (C47). Two of three controllers are killed in turn, while a producer writes
 * and a leader fails.
 */

import { sleep } from '@mqlab/core/ports/clock.ts';
import type { Figure, Table } from '@mqlab/reports/run-data.ts';
import { measured } from '../../../kit/figures.ts';
import type { Target } from '../../../kit/targets/target.ts';
import { connect, type Shape, stateOf, topicOn, until } from './cluster.ts';

const TOPIC = 'quorum';
const SENDS = 20;
const EVERY_MS = 20;
/** How many session timeouts to wait for an election. */
const SESSIONS = 5;

interface Stage {
  readonly title: string;
  readonly controller: string;
  readonly written: number;
  readonly topicMade: boolean;
  /** Whether the killed leader was replaced. */
  readonly elected: boolean;
}

interface Quorum {
  readonly table: Table;
  readonly figures: Readonly<Record<string, Figure>>;
  readonly isConfirmed: boolean;
}

export async function measureQuorum(target: Target, sessionMs: number): Promise<Quorum> {
  const shape = connect(target, 'quorum');
  await topicOn(shape, target, TOPIC, [
    [1, 2, 3],
    [2, 3, 1],
  ]);
  const controllers = target.nodes.filter(({ isController }) => isController).map(({ id }) => id);
  const stages: Stage[] = [];
  stages.push(await stage('all three controllers', shape, target, sessionMs, 1));
  const active = await target.controller();
  const lostAt = target.clock.monotonic();
  await target.killBroker(active!);
  await until(target, async () => ![null, active].includes(await target.controller()));
  const handedOverMs = Math.round(target.clock.monotonic() - lostAt);
  stages.push(await stage('the active controller is down', shape, target, sessionMs, 1));
  const second = controllers.find((id) => id !== active)!;
  await target.killBroker(second);
  stages.push(await stage('two controllers are down', shape, target, sessionMs, 1));
  const backAt = target.clock.monotonic();
  await target.startBroker(second);
  await until(target, async () => (await target.controller()) !== null);
  const backMs = Math.round(target.clock.monotonic() - backAt);
  stages.push(await stage('one of them has restarted', shape, target, sessionMs, 1));
  await shape.admin.close();
  const [whole, minority, majority, again] = stages;
  const isConfirmed =
    [whole!, minority!, again!].every((each) => each.elected && each.topicMade && each.written === SENDS) &&
    majority!.written === SENDS &&
    !majority!.elected &&
    !majority!.topicMade;
  const source = 'simulator, simulated time, three controllers and three brokers';
  const ms = (value: number): Figure => measured(value, 'ms', source);
  return {
    isConfirmed,
    figures: {
      'quorum.handover': ms(handedOverMs),
      'quorum.back': ms(backMs),
      'quorum.written': measured(majority!.written, 'count', source),
      'quorum.sends': { value: SENDS, unit: 'count', label: 'given', source: 'sends in each stage' },
    },
    table: {
      title: 'The effect of losing controllers',
      columns: [
        { name: 'stage' },
        { name: 'active controller' },
        { name: `writes acknowledged, out of ${SENDS}`, align: 'right' },
        { name: 'topics can be created' },
        { name: 'a dead leader is replaced' },
      ],
      rows: stages.map(({ title, controller, written, topicMade, elected }) => [
        title,
        controller,
        written,
        { text: topicMade ? 'yes' : 'no', tone: topicMade ? 'good' : 'bad' },
        { text: elected ? 'yes' : 'no', tone: elected ? 'good' : 'bad' },
      ]),
      note: 'Each stage first writes to partition 0 with acks=all, and then kills and restarts the leader of partition 1.',
    },
  };
}

/** Writes to partition 0 while the leader of partition 1 is killed. */
async function stage(title: string, shape: Shape, target: Target, sessionMs: number, other: number): Promise<Stage> {
  const { clock } = target;
  const { app } = shape;
  const producer = await app.client('mqlab').producer({ acks: -1, lingerMs: 0, requestTimeoutMs: 2000 });
  let written = 0;
  for (let i = 0; i < SENDS; i++) {
    const answer = await producer.send({ topic: TOPIC, partition: 0, key: null, value: `v${i}` });
    if (answer.outcome === 'ok') written++;
    await sleep(clock, EVERY_MS);
  }
  await producer.close();
  const topicMade = await Promise.race([
    shape.admin.createTopics([{ name: `made-${title.length}-${Math.round(clock.monotonic())}`, partitions: 1 }]).then(
      () => true,
      () => false,
    ),
    sleep(clock, SESSIONS * sessionMs).then(() => false),
  ]);
  // Read it only now, because a controller that has lost its majority resigns after a timeout.
  const controller = await target.controller();
  const before = await stateOf(target, TOPIC, other);
  await target.killBroker(before.leader!);
  const elected = await until(
    target,
    async () => {
      const now = await target.partitionOf(TOPIC, other);
      return now !== null && now.leader !== null && now.leader !== before.leader;
    },
    SESSIONS * sessionMs,
  ).then(
    () => true,
    () => false,
  );
  // Not awaited, because the broker cannot register without a quorum.
  void target.startBroker(before.leader!);
  if (controller !== null) {
    await until(target, async () => {
      const states = await Promise.all([0, 1].map((at) => stateOf(target, TOPIC, at).catch(() => null)));
      return states.every((state) => state?.leader !== null && state?.inSyncReplicas.length === 3);
    });
  }
  return { title, controller: controller === null ? 'none' : `node ${controller}`, written, topicMade, elected };
}
