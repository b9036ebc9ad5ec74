import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { Instance } from '../rig/instance.ts';
import { OBSTACLES } from '../symptom.ts';
import { REACTION_MS, STEP_MS } from '../timing.ts';
import { awaitSharing, duringRebalance, startSecond } from './instances.ts';
import { NO_GROUP } from './obstacles.ts';
import { type FaultDefinition, type Scene, TRAFFIC } from './plugin.ts';
import { withTraffic } from './steps.ts';

const BUFFERED = 'buffered';

const JOINED = sentence('joined', {
  en: (_, c) => [`${c.who} ${c.hasQueues ? 'was consuming from the same queue' : 'joined the group'}.`, 'joins'],
  zh: (_, c) => (c.hasQueues ? [t`${c.who}也在消费同一个队列。`, '开始消费'] : [t`${c.who}加入了消费者组。`, '加入组']),
});

export const join: FaultDefinition = {
  description:
    'A second instance joins the group, in the middle of a batch, during steady traffic or while records are buffered.',
  queueDescription: 'A second instance starts to consume the queue, in the middle of a batch or during steady traffic.',
  title: 'a second instance that joins',
  titleZh: '新实例加入',
  sentences: [JOINED],
  phase: 'waiting',
  cost: 20,
  standsFor: 'second instance',
  startsSecond: true,
  // A rebalance may move either partition, so it starts while both have work left.
  hitsAnyMessage: true,
  whyNoPoint: NO_GROUP,
  points({ hasGroup, midBatch, isFirst, search }) {
    const isBuffering = isFirst && search.rig.supports('groups') && search.profile.bufferMs >= STEP_MS;
    return hasGroup ? [...(isBuffering ? [{ point: BUFFERED }] : []), ...midBatch, { point: TRAFFIC }] : [];
  },
  // The outcome depends on which partition moves.
  smallerSizes: () => [],

  inject: (moment) => (release) => duringRebalance(moment, release, () => joinSecond(moment, moment.call.instance)),

  load: (scene) => (scene.fault.point === BUFFERED ? joinWhileBuffered(scene) : joinUnderTraffic(scene)),
};

function joinUnderTraffic(scene: Scene): Promise<void> {
  return withTraffic(scene, async () => {
    const service = scene.fault.service ?? '';
    scene.give(scene.feed.create(scene.size));
    const [first] = scene.rig.runningOf(service);
    if (first === undefined) return scene.skip(OBSTACLES['not-running']);
    await joinSecond(scene, first);
    await awaitSharing(scene, service);
    await scene.rig.wait(STEP_MS);
  });
}

/**
 * Under traffic, a rebalance can fall between two batches. Here the heartbeat that announces it is delayed until the
 * instance has collected records.
 */
async function joinWhileBuffered(scene: Scene): Promise<void> {
  const { rig, feed, profile, fault, size } = scene;
  const service = fault.service ?? '';
  const [first] = rig.runningOf(service);
  if (first === undefined) return scene.skip(OBSTACLES['not-running']);
  const fillBuffer = async (): Promise<void> => {
    scene.give(feed.create(size));
    await rig.until(() => rig.conversation.firstDeliveryAtMs !== null, REACTION_MS);
    await rig.wait(Math.min(profile.bufferMs / 4, STEP_MS));
  };
  let filled: Promise<void> | undefined;
  first.beforeHeartbeat = () => {
    const hasJoined = rig.runningOf(service).some((each) => each !== first && each.joinAtMs !== null);
    if (hasJoined) filled ??= fillBuffer();
    // An error is thrown below.
    return filled?.catch(() => {});
  };
  try {
    await joinSecond(scene, first);
    await awaitSharing(scene, service);
  } finally {
    first.beforeHeartbeat = undefined;
  }
  if (filled === undefined) scene.skip('The first instance sent no heartbeat during the rebalance.', true);
  await (filled ?? fillBuffer());
}

async function joinSecond(scene: Scene, first: Instance): Promise<Instance> {
  const second = await startSecond(scene, first);
  if (second.joinAtMs !== null) scene.rig.conversation.noteFault(second.name, 'joins', JOINED({}));
  return second;
}
