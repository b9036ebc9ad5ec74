/** The steps that the lasting faults share. */
import type { Selector } from '../../../check/service/faults/conditions/calls.ts';
import type { Scene } from '../../../check/service/faults/plugin.ts';
import { eventsOf } from '../../../check/service/judge/history.ts';
import type { Call } from '../../../check/service/rig/conversation.ts';
import type { Message } from '../../../check/service/rig/messages.ts';
import { awaitEffects } from '../../../check/service/rig/readings.ts';
import { READ_INTERVAL_MS_MAX, TIMER_MS } from '../../../check/service/timing.ts';
import { WORST_CASE } from '../catalog.ts';

/** The next pause of an exponential backoff is at most this many times the longest one so far. */
const BACKOFF_GROWTH_MAX = 3;

/**
 * Whether the rule for early acknowledgements has killed the instance. If that does no damage, the search runs the fault
 * again without the rule, so this run need not go on.
 */
export function isCutShort({ rig }: Scene): boolean {
  return eventsOf(rig.conversation.history, 'fault').some(({ kind }) => kind === 'hold-then-kill');
}

/** Selects the calls that repeat `first` for its message. */
export function attemptsOf(first: Call, message: Message | null): Selector {
  return ({ channel, points }) =>
    channel === first.channel && message !== null && points.get(message)?.includes('+') === false;
}

/** Lets the time pass, and restarts a service that exits. */
export async function endure(scene: Scene, ms: number, isOver = (): boolean => false): Promise<void> {
  const { rig } = scene;
  for (
    const endMs = rig.now() + ms;
    rig.now() < endMs && !isCutShort(scene) && !isOver();
    await rig.wait(READ_INTERVAL_MS_MAX)
  )
    await rig.supervise();
}

/**
 * Waits for the attempt that follows a backoff. A service that has committed the message may have it in an inbox, so it
 * gets the time that its pauses so far suggest.
 */
export async function awaitRetry(scene: Scene, message: Message): Promise<void> {
  const { rig, feed } = scene;
  const times = eventsOf(rig.conversation.history, 'failed').map(({ atMs }) => atMs);
  const gapMs = times.reduce((longest, atMs, at) => Math.max(longest, atMs - (times[at - 1] ?? atMs)), 0);
  const dueAtMs = times.length < 2 ? Infinity : times.at(-1)! + TIMER_MS + BACKOFF_GROWTH_MAX * gapMs;
  const endMs = rig.now() + 1000 * WORST_CASE.backoffSeconds;
  const mayRetry = (): boolean => !feed.source.isDeclaredDone(message) || rig.now() < dueAtMs;
  while (rig.now() < endMs && mayRetry() && !isCutShort(scene)) {
    await rig.supervise();
    if ((await awaitEffects(rig, [message], READ_INTERVAL_MS_MAX)) !== null) return;
  }
}
