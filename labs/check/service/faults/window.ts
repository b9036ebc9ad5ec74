/** Fills a consumer's window behind a call that hangs, and notices finished messages that stay in that window. */
import { eventsOf } from '../judge/history.ts';
import type { Message } from '../rig/messages.ts';
import { hasEffect, lacksEffect, readEffects } from '../rig/readings.ts';
import { RETRY_MS, TIMER_MS } from '../timing.ts';
import { FULL, sizeBeyondWindowOf } from './dose.ts';
import type { Moment } from './plugin.ts';
import { messageMsOf } from './profile.ts';
import { hold, isWaiting, trafficLagMaxOf } from './steps.ts';

export const WINDOW = 'window';
/** The share of the allowed lag that one round of traffic adds. */
const ROUND_SHARE = 0.25;
const FIX =
  'Acknowledge each message as soon as it is finished, with multiple=false, and turn off any batching of acknowledgements that waits for the oldest delivery. Also give calls a timeout. To test the fix, use --faults hang.';

/**
 * Returns a function that creates the further messages for each round of traffic. A service that works past the call
 * processes them during the hang, so they take no time. Any other gets more than a poll only if it is very fast.
 */
export function windowFillerOf(moment: Moment): () => Message[] {
  const { feed, profile, batch, message } = moment;
  const lane = message?.partition ?? 0;
  const first = batch.length;
  const size = sizeBeyondWindowOf(moment);
  const cheapSize = FULL * messageMsOf(profile) <= RETRY_MS ? FULL : 0;
  const roundSize = Math.ceil(ROUND_SHARE * trafficLagMaxOf(moment));
  return () => {
    const behind = batch.slice(first).filter(({ partition }) => partition === lane);
    const isBlocked = behind.every((each) => isWaiting(moment, each));
    const left = (isBlocked ? Math.min(size, cheapSize) : size) - behind.length;
    return Array.from({ length: Math.max(0, Math.min(left, roundSize)) }, () => feed.createIn(lane));
  };
}

/**
 * Warns if finished messages fill the prefetch window until the hang is over. A log has no such window, and its
 * consumer must not commit past the call.
 */
export async function watchWindow(moment: Moment, isOver: () => boolean): Promise<void> {
  const { rig, profile, batch, call } = moment;
  const { conversation, settings } = rig;
  if (rig.broker.acknowledgements === undefined || conversation.traits.prefetch === 0) return;
  const earlier = new Set(unacknowledgedOf(moment));
  await hold(moment, () => isOver() || rig.now() - conversation.deliveryAtMs > TIMER_MS, settings.timeLimitMs);
  if (isOver() || !call.instance.isAlive) return;

  const held = unacknowledgedOf(moment);
  const isFull = batch.some((each) => !held.includes(each) && !conversation.isCommitted(each));
  // Those that were delivered before the call may be in its batch, which is acknowledged as a whole.
  const isLater = (message: Message): boolean => !earlier.has(message);
  const finished = isFull && held.some(isLater) ? await finishedAmong(moment, held) : [];
  if (!finished.some(isLater) || 2 * finished.length < held.length) return;

  // An acknowledgement on a slow timer still frees the window.
  const isFreed = (): boolean => finished.some((each) => isLater(each) && conversation.isCommitted(each));
  await hold(moment, () => isOver() || isFreed(), settings.timeLimitMs);
  if (!isOver() && isFreed()) return;
  const text =
    `While one call got no response, ${call.instance.service || settings.service} finished later messages but left them ` +
    `unacknowledged. They filled its prefetch window of ${held.length}, so one slow message stalls the whole consumer.`;
  if (profile.warnings.every(({ kind }) => kind !== 'held-acks'))
    profile.warnings.push({ kind: 'held-acks', text, fix: FIX });
}

/** The messages that the instance has received, and has neither acknowledged nor returned. */
function unacknowledgedOf({ rig, batch, call }: Moment): Message[] {
  const ids = new Set<string>();
  for (const event of rig.conversation.history) {
    if (!('records' in event) || (event.process !== call.instance.name && event.type !== 'moved')) continue;
    for (const { id } of event.records) ids[event.type === 'delivered' ? 'add' : 'delete'](id);
  }
  return batch.filter(({ id }) => ids.has(id));
}

/** Those that have all their effects, and are past the dependency that hangs. */
async function finishedAmong({ rig, call, message }: Moment, held: readonly Message[]): Promise<Message[]> {
  const readings = await readEffects(rig).catch(() => null);
  if (readings === null) return [];
  const requests = eventsOf(rig.conversation.history, 'request').filter(({ to }) => to === call.channel);
  const served = new Set(
    requests.flatMap(({ ids, outcome, isError }) => (outcome === undefined || isError ? [] : ids)),
  );
  // A sum does not show whose effects it has.
  const isApplied = (each: Message): boolean =>
    rig.sources.length === 0
      ? each.writes.length > 0
      : hasEffect(each, readings, rig) && !lacksEffect(each, readings, rig);
  return held.filter((each) => isApplied(each) && (message === null || served.has(each.id)));
}
