/** Gives backlogs, and measures how fast the service drains them. */
import { awaitEffects } from '../rig/readings.ts';
import { OFFSETS_PER_CHECK } from '../stores/existing/census.ts';
import { FETCH_WAIT_MS_MAX, REACTION_MS, TIMER_MS } from '../timing.ts';
import { FIRST_SHARE, FULL, MARGIN, SMALLEST } from './dose.ts';
import type { Scene } from './plugin.ts';
import { messageMsOf } from './profile.ts';

const PILOT_SIZE_MAX = 90;
/** A batch that has mostly waited is followed by one that is this much larger. */
const GROWTH = 5;
const EVENTS_PER_MESSAGE = 10;

interface Drain {
  readonly size: number;
  readonly ms: number;
  /** The longest time without a request or an effect, such as the wait for a flush timer. */
  readonly pauseMs: number;
}

/** Makes room in the history for `--backlog`. Skips the run if it would reach offsets that a store may have. */
export function allowOwnSize({ rig: { conversation, settings }, feed, skip }: Scene): boolean {
  const { backlog } = settings;
  if (backlog === undefined) return true;
  conversation.eventsMax += EVENTS_PER_MESSAGE * backlog;
  const records = MARGIN * (feed.sent.length + backlog) * settings.steps.length;
  const fits = !feed.source.isLog || conversation.shift.first === 0 || records < OFFSETS_PER_CHECK;
  if (!fits) skip(`Only ${OFFSETS_PER_CHECK} offsets are known to be new to your stores. Lower --backlog.`, true);
  return fits;
}

export function giveBacklog(scene: Scene, size: number): void {
  const { feed } = scene;
  const { reach } = scene.profile;
  const { lanes } = feed.source;
  const laneOf = (at: number): number => (lanes === 1 || at < FIRST_SHARE * size ? 0 : 1 + (at % (lanes - 1)));
  scene.give(Array.from({ length: size }, (_, at) => feed.createIn(laneOf(at))));
  reach.backlog = Math.max(reach.backlog, size);
  reach.laneBacklog = Math.max(reach.laneBacklog, lanes === 1 ? size : Math.ceil(FIRST_SHARE * size));
}

/** Delays the Fetch requests until the backlog is written, so that they find records in every partition. */
export async function buildBacklog(scene: Scene, size: number): Promise<void> {
  const { rig, feed } = scene;
  const fetching = rig.supports('partitions') ? rig.running.filter(({ positions }) => positions.size > 0) : [];
  const open = new Set(fetching);
  let release = (): void => {};
  const written = new Promise<void>((resolve) => {
    release = resolve;
  });
  for (const instance of fetching) {
    instance.beforeFetch = () => {
      open.delete(instance);
      return written;
    };
  }
  try {
    await rig.until(() => open.size === 0, 2 * FETCH_WAIT_MS_MAX);
    giveBacklog(scene, size);
    await rig.until(() => !feed.isBusy, REACTION_MS);
  } finally {
    for (const instance of fetching) instance.beforeFetch = undefined;
    release();
  }
}

/** Gives a backlog, and updates the time per message. Returns null if the service stops short of its end. */
export async function drain(scene: Scene, size: number): Promise<Drain | null> {
  const { rig, feed, profile, batch } = scene;
  await buildBacklog(scene, size);
  const beganMs = rig.now();
  await rig.until(() => !feed.isBusy, profile.stuckMs);
  const seen = { missing: Infinity, effectAtMs: beganMs, busyAtMs: beganMs, pauseMs: 0 };
  // Requests alone are no progress: a service that loses its partitions repeats them forever.
  const patienceMs = profile.lossGraceMs + Math.max(TIMER_MS, Math.min(size * messageMsOf(profile), profile.stuckMs));
  const isStalled = (missing: number): boolean => {
    const nowMs = rig.now();
    const { activeAtMs } = rig.conversation;
    if (missing < seen.missing) [seen.missing, seen.effectAtMs] = [missing, nowMs];
    seen.pauseMs = Math.max(seen.pauseMs, nowMs - seen.busyAtMs);
    seen.busyAtMs = Math.max(seen.busyAtMs, seen.effectAtMs, activeAtMs);
    const hasMovedOn = nowMs - seen.busyAtMs > profile.lossGraceMs && rig.conversation.isAllCommitted;
    return !rig.isUp || hasMovedOn || nowMs - seen.effectAtMs > patienceMs;
  };
  if ((await awaitEffects(rig, batch, rig.settings.timeLimitMs, isStalled)) === null) return null;
  const ms = rig.now() - beganMs;
  profile.messageMs = Math.max(1, ms / size);
  return { size, ms, pauseMs: Math.max(seen.pauseMs, rig.now() - seen.busyAtMs) };
}

export function pilotSizeOf({ profile }: Scene): number {
  return Math.min(PILOT_SIZE_MAX, Math.max(SMALLEST, Math.round(REACTION_MS / messageMsOf(profile))));
}

/** The size with which to measure again if a timer may explain the time of this batch, and otherwise 0. */
export function retrySizeOf({ profile }: Scene, { size, ms, pauseMs }: Drain): number {
  const mayBeTimer = pauseMs > ms / 2 && ms <= Math.max(TIMER_MS, 1.5 * profile.workMs);
  return mayBeTimer && size < FULL ? Math.min(FULL, GROWTH * size) : 0;
}

/** For a fault that runs without `backlog`. The time of a small batch is mostly fixed delays. */
export async function measurePace(scene: Scene): Promise<void> {
  for (let size = pilotSizeOf(scene); size > 0;) {
    const drained = await drain(scene, size);
    size = drained === null ? 0 : retrySizeOf(scene, drained);
  }
  scene.profile.messageMs ??= messageMsOf(scene.profile);
}
