import { sentence } from '../phrases/sentence.ts';
import { REACTION_MS, TRAFFIC_INTERVAL_MS } from '../timing.ts';
import { quietlySlow } from './conditions/calls.ts';
import { type Condition, together } from './conditions/condition.ts';
import { backlogSizeOf, FULL, SMALLEST, sizeWithin } from './dose.ts';
import { NO_INPUT } from './obstacles.ts';
import { allowOwnSize, buildBacklog, drain, pilotSizeOf, retrySizeOf } from './pace.ts';
import type { FaultDefinition, Scene } from './plugin.ts';
import { notePolls } from './polls.ts';
import { isWork, messageMsOf } from './profile.ts';
import { canTakeMore } from './steps.ts';

const GROWTH_MIN = 1.1;

/** Gives larger and larger backlogs, until the next would not be larger or not be affordable. */
async function grow(scene: Scene): Promise<void> {
  const { rig, profile } = scene;
  // The estimate of the run without faults is too high, so a size that it allows needs no pilot.
  const allowed = backlogSizeOf(scene, messageMsOf(profile));
  for (let size = allowed >= FULL || rig.settings.backlog ? allowed : pilotSizeOf(scene); ;) {
    profile.backlogSize = size;
    if (size >= FULL) rig.clock.after(REACTION_MS, () => (profile.isSized = true));
    const drained = await drain(scene, size);
    if (drained === null) {
      // The service may only be waiting for more messages.
      profile.backlogSize = Math.max(size, allowed);
      return allowed > size ? buildBacklog(scene, allowed) : undefined;
    }
    if (rig.settings.backlog !== undefined) return;
    const busyMs = size < FULL ? Infinity : (drained.ms - drained.pauseMs) / size;
    const next = Math.max(backlogSizeOf(scene, drained.ms / size, busyMs), retrySizeOf(scene, drained));
    if (next <= GROWTH_MIN * size && (next < FULL || size >= FULL)) return;
    size = next;
  }
}

const BACKLOG = sentence('backlog', {
  en: ({ size }: { size: number }) => [`A backlog of about ${size} messages built up.`, 'backlog'],
  zh: ({ size }) => [`积压了大约 ${size} 条消息。`, '消息积压'],
});
const NORMAL_TRAFFIC = sentence('normal-traffic', {
  en: () => ['The traffic returned to normal.', 'normal traffic'],
  zh: () => ['流量恢复正常。', '流量恢复'],
});

export const backlog: FaultDefinition = {
  description: 'No fault, but more messages than one poll returns.',
  queueDescription: 'No fault, but a large backlog in the queue.',
  details:
    'It exceeds the limits that the client shows, and fills its Fetch responses. See ' +
    '[the limits of a service](check-faults.md#the-limits-of-a-service).',
  title: 'a backlog',
  titleZh: '消息积压',
  sentences: [BACKLOG, NORMAL_TRAFFIC],
  phase: 'waiting',
  cost: 20,
  isFaultless: true,
  measuresPace: true,
  whyNoPoint: NO_INPUT,
  points: ({ isFirst, search }) => (isFirst && search.feed.source.isLog ? [{ point: 'start' }] : []),
  size: (search) => search.profile.backlogSize ?? backlogSizeOf(search, messageMsOf(search.profile)),
  smallerSizes: (_, size) => (size < FULL ? [] : [4 * SMALLEST, FULL].filter((each) => each < size)),

  async load(scene) {
    const { rig, profile } = scene;
    if (!allowOwnSize(scene)) return;
    if (rig.http !== undefined) rig.http.peak = 0;
    rig.conversation.hasFullFetches = true;
    await (profile.backlogSize === undefined ? grow(scene) : buildBacklog(scene, scene.size));
    profile.isSized = true;
  },

  finish(scene) {
    const { http, conversation } = scene.rig;
    notePolls(scene);
    const ids = scene.batch.slice(0, 1).map(({ id }) => id);
    if (http !== undefined) conversation.note('mqlab', { type: 'concurrency', peak: http.peak, ids });
  },

  step: {
    code: 10,
    family: 'broker',
    isLoad: true,
    quick: [0, 0.2],
    applies: ({ isFirst, search }) => isFirst && search.feed.source.isLog,
    // Without a delay, a fast service would need many thousands of messages to fall behind.
    start: (scene) => together(quietlySlow(isWork, scene.period), heavyTraffic(scene)),
  },
};

function heavyTraffic(scene: Scene): Condition {
  const { rig, feed, profile } = scene;
  const size = Math.min(FULL, sizeWithin(scene, 2 * REACTION_MS));
  return (stage) => {
    stage.note(rig.conversation.broker, 'backlog', BACKLOG({ size }));
    rig.conversation.hasFullFetches = true;
    const stop = rig.clock.every(TRAFFIC_INTERVAL_MS, () => {
      if (!canTakeMore(scene, size / 2)) return;
      scene.give(feed.create(size));
      profile.reach.backlog = Math.max(profile.reach.backlog, size);
    });
    return () => {
      stop();
      rig.conversation.hasFullFetches = false;
      stage.note(rig.conversation.broker, 'normal traffic', NORMAL_TRAFFIC({}));
    };
  };
}
