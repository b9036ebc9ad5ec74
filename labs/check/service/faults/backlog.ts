import { sentence } from '../phrases/sentence.ts';
import {
  FULL_BACKLOG_MS_MAX,
  LARGE_MESSAGE_MS_MAX,
  POLL_INTERVAL_MS_MAX,
  REACTION_MS,
  SCALED_BACKLOG_MS,
  TRAFFIC_INTERVAL_MS,
} from '../timing.ts';
import { quietlySlow } from './conditions/calls.ts';
import { type Condition, together } from './conditions/condition.ts';
import type { FaultDefinition, Scene } from './plugin.ts';
import { FULL_SIZE, handlerMsOf, isWork, messageMsOf, type Search } from './profile.ts';
import { awaitBatch, canTakeMore } from './steps.ts';

/** The default of `max.poll.records`. */
export const POLL_RECORDS = 500;
/** The first partition gets most of a backlog, so that it alone has more than one poll. */
const FIRST_SHARE = 0.87;
const FULL = 600;
/** For a handler that is very fast. It fills the queues inside clients and services, which often hold 1,000. */
const LARGE = 5000;
const SMALLEST = 12;
const GROWTH_MIN = 1.1;
const PILOT_SIZE_MAX = 90;

function sizeOf(search: Search): number {
  const messageMs = messageMsOf(search.profile);
  if (messageMs <= LARGE_MESSAGE_MS_MAX && search.profile.messageMs !== null) return LARGE;
  if (FULL * messageMs <= FULL_BACKLOG_MS_MAX) return FULL;
  const ms = Math.max(SCALED_BACKLOG_MS, 1.6 * intervalToOutlast(search));
  // A service that keeps the order of each key needs several keys for each request in flight.
  const smallest = SMALLEST * (search.rig.settings.minConcurrency ?? 1);
  return Math.min(FULL, Math.max(smallest, Math.round(ms / messageMs)));
}

/** The time that the group allows for one poll, or 0 if that is too long or a full poll fits in it. */
function intervalToOutlast({ rig, profile }: Search): number {
  const { pollIntervalMs } = rig.conversation.traits;
  const canOutlast = pollIntervalMs <= POLL_INTERVAL_MS_MAX && POLL_RECORDS * messageMsOf(profile) > pollIntervalMs;
  return canOutlast ? pollIntervalMs : 0;
}

/** Gives a backlog, and returns how long its effects took, or null if they take longer than `msMax`. */
async function drain(scene: Scene, size: number, msMax: number): Promise<number | null> {
  const beganMs = scene.rig.now();
  giveBacklog(scene, size);
  return (await awaitBatch(scene, msMax)) ? scene.rig.now() - beganMs : null;
}

/** A small batch is dominated by fixed delays, so a larger one measures the handler. Returns its size. */
export async function measurePace(scene: Scene): Promise<number> {
  const { profile } = scene;
  const pilot = Math.min(PILOT_SIZE_MAX, Math.max(SMALLEST, Math.round(REACTION_MS / messageMsOf(profile))));
  const pilotMs = await drain(scene, pilot, 3 * pilot * messageMsOf(profile) + 1000);
  // The time until the first effect is paid once, not for each message.
  const fixedMs = Math.min(profile.workMs, pilotMs ?? 0) * (pilot > 2 * SMALLEST ? 0.5 : 0);
  profile.messageMs = pilotMs === null ? messageMsOf(profile) : Math.max(1, (pilotMs - fixedMs) / pilot);
  return pilot;
}

export function giveBacklog(scene: Scene, size: number): void {
  const { feed, profile } = scene;
  const { lanes } = feed.source;
  const laneOf = (at: number): number => (lanes === 1 || at < FIRST_SHARE * size ? 0 : 1 + (at % (lanes - 1)));
  scene.give(Array.from({ length: size }, (_, at) => feed.createIn(laneOf(at))));
  profile.limits.backlog = Math.max(profile.limits.backlog, size);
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
    '600 messages at once, or 5,000 for a very fast handler. One that would need over 15 s gets fewer, sized to ' +
    'outlast a `max.poll.interval.ms` of up to 30 s.',
  titleZh: '消息积压',
  sentences: [BACKLOG, NORMAL_TRAFFIC],
  phase: 'waiting',
  cost: 20,
  isFaultless: true,
  measuresPace: true,
  points: ({ isFirst, search }) => (isFirst && search.feed.source.isLog ? [{ point: 'start' }] : []),
  size: sizeOf,
  smallerSizes: (_, size) => (size < FULL ? [] : [4 * SMALLEST, FULL].filter((each) => each < size)),

  async load(scene) {
    const { rig, profile } = scene;
    if (rig.http !== undefined) rig.http.peak = 0;
    if (profile.messageMs !== null) return giveBacklog(scene, scene.size);
    const pilot = await measurePace(scene);
    // On a busy machine the pilot can overestimate the handler. A backlog that drains too soon is given again, larger.
    for (let size = pilot; sizeOf(scene) > GROWTH_MIN * size; ) {
      size = sizeOf(scene);
      const soonMs = size === LARGE ? 0 : size * (size === FULL ? LARGE_MESSAGE_MS_MAX : 0.8 * messageMsOf(profile));
      const ms = await drain(scene, size, soonMs);
      if (ms === null) break;
      profile.messageMs = Math.max(1, ms / size);
    }
    profile.isSized = true;
  },

  finish({ rig: { http, conversation }, batch }) {
    const ids = batch.slice(0, 1).map(({ id }) => id);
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
  // Before a backlog has measured the handler, a flush interval would count as work.
  const isUnmeasured = profile.messageMs === null && profile.bufferMs > REACTION_MS;
  const messageMs = isUnmeasured ? handlerMsOf(profile) / FULL_SIZE : messageMsOf(profile);
  const size = Math.min(FULL, Math.ceil((2 * REACTION_MS) / messageMs));
  return (stage) => {
    stage.note(rig.conversation.broker, 'backlog', BACKLOG({ size }));
    profile.limits.backlog = Math.max(profile.limits.backlog, size);
    const stop = rig.clock.every(TRAFFIC_INTERVAL_MS, () => {
      if (canTakeMore(scene, size / 2)) scene.give(feed.create(size));
    });
    return () => {
      stop();
      stage.note(rig.conversation.broker, 'normal traffic', NORMAL_TRAFFIC({}));
    };
  };
}
