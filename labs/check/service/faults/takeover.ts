/**
 * Keeps an instance paused while a second one waits for its claim on a message to expire.
 *
 * Invariant: only a claim that is stored can expire. A lock of a transaction or a session lasts as long as the pause,
 * so mqlab does not wait for one.
 */
import { eventsOf } from '../judge/history.ts';
import { hasLease, routineOf } from '../judge/holding.ts';
import type { Instance } from '../rig/instance.ts';
import type { Message } from '../rig/messages.ts';
import { isInRetryTopic, isMissing, readEffects } from '../rig/readings.ts';
import { protocolNamed } from '../stores/list.ts';
import { REACTION_MS, READ_INTERVAL_MS_MAX } from '../timing.ts';
import { workOf } from './instances.ts';
import { excuseBlockedBy } from './pause.ts';
import type { Moment } from './plugin.ts';
import type { Search } from './profile.ts';

/** A call of a function counts as a write, but these store nothing. */
const SESSION_LOCK = /\bpg_(try_)?advisory_|\bget_lock\b/i;

/** Call it when the second instance has done what it can do at once. Returns whether the pause went on. */
export async function awaitTakeover(moment: Moment, second: Instance): Promise<boolean> {
  const { rig, profile, batch, call } = moment;
  // The paused instance may have claimed another message than that of its request.
  const unfinished = async (): Promise<Message[]> => {
    const due = second.isReady && !isBlocked(moment, second) ? batch.filter((each) => isDue(moment, each)) : [];
    const readings = due.length === 0 ? null : await readEffects(rig).catch(() => null);
    return readings === null ? due : due.filter((each) => isMissing(each, readings, rig));
  };
  if (profile.hasLongClaim || !mayBeClaimed(moment, await unfinished(), second)) return false;
  const { lateTimeoutMs, timeLimitMs, service } = rig.settings;
  // The other faults need time too.
  const leftMs = (rig.startedAtMs + timeLimitMs - rig.clock.real()) / 2;
  const waitMs = Math.min(Math.max(lateTimeoutMs, profile.stuckMs), leftMs);
  const endMs = rig.now() + waitMs;
  // The second instance may give up, and dead-letter the message.
  const unblock = excuseBlockedBy(moment, call.instance);
  try {
    do await rig.wait(READ_INTERVAL_MS_MAX);
    while (rig.now() < endMs && (await unfinished()).length > 0);
  } finally {
    unblock();
  }
  if (rig.now() < endMs) await workOf(moment, second);
  else {
    profile.hasLongClaim = true;
    profile.gaps.push(
      `Whether ${service} repeats work when a paused instance resumes after its claim has expired: a second instance ` +
        `had not finished the message after ${Math.round(waitMs / 1000)} s. If the claim expires, shorten it for the ` +
        `check, or raise ${waitMs < leftMs ? '--late-timeout' : '--time-limit'} above it.`,
    );
  }
  return true;
}

/** Whether something is stored for one of the messages, or the second instance has stopped at a write. */
function mayBeClaimed(
  { rig: { conversation }, batch, request }: Moment,
  messages: Message[],
  second: Instance,
): boolean {
  if (messages.length === 0) return false;
  // No proxy sees the writes to a database file.
  if (request === 'none' || messages.some(({ writes }) => writes.some(({ shape }) => !SESSION_LOCK.test(shape))))
    return true;
  // A lock on an account has no id, so it may count as the last write of the message before.
  if (batch.some(({ writes }) => hasLease(writes))) return true;
  const last = eventsOf(conversation.history, 'request').findLast(({ process }) => process === second.name);
  return last !== undefined && conversation.writeAtMs >= last.atMs && !SESSION_LOCK.test(last.label);
}

/** Whether the message is uncommitted, or a poller has claimed it in a table. */
function isDue({ rig }: Search, message: Message): boolean {
  const { conversation, settings } = rig;
  const { consumption, traits } = conversation;
  if (consumption.duePlaces(message).some((each) => !consumption.isPast(each))) return true;
  // The next step of a sequence waits for the end of the fault.
  if (settings.sequence !== undefined) return false;
  const { writes, declaredAtMs, outputAtMs } = message;
  // A poller claims a row after the commit. A write after the output only records that, or is another service's.
  const late = outputAtMs === null ? writes.filter(({ atMs }) => atMs > (declaredAtMs ?? 0)) : [];
  const isClaimed = hasLease(late) || (late.length > 0 && routineOf(writes, null, false).isTwoPhase);
  return isInRetryTopic(message, rig) || (isClaimed && traits.polledDependencies.size > 0);
}

/** Whether a request waits for a lock in a database. In a key-value store, it waits for a key, which can expire. */
function isBlocked({ rig }: Search, { name }: Instance): boolean {
  const { history, traits } = rig.conversation;
  return eventsOf(history, 'request').some(
    ({ process, to, atMs, respondedAtMs, closedAtMs }) =>
      process === name &&
      (respondedAtMs ?? closedAtMs) === undefined &&
      rig.now() - atMs > REACTION_MS &&
      !protocolNamed(traits.protocols.get(to))?.hasKeys,
  );
}
