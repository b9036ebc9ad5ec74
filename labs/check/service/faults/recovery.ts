/**
 * The calls that a service makes only after a failure. The run without faults never shows them, so they have no points.
 * A fault that sees one proposes a variant of itself, in which that call fails too.
 *
 *     fallback   puts the failed message aside: in a dead-letter topic, a retry topic or a table of failures
 *     recovery   any other: it reads its offsets again, rolls back, or declares its queue on a new channel
 */
import { isChangelog, isPublish, isToBroker } from '../broker-terms.ts';
import type { Cause, RequestName } from '../phrases/parts.ts';
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { Call, Interceptor } from '../rig/conversation.ts';
import type { Instance } from '../rig/instance.ts';
import { OBSTACLES } from '../symptom.ts';
import { REACTION_MS } from '../timing.ts';
import { type Failure, nameOfCall, type Selector, transientFailureOf } from './conditions/calls.ts';
import { stageOf } from './conditions/stage.ts';
import type { Moment, Scene } from './plugin.ts';
import type { Search } from './profile.ts';

export const FALLBACK = 'fallback';
export const RECOVERY = 'recovery';
/** The variant of each kind that calls `followRecovery`. */
export const RECOVERY_VARIANT = {
  [RECOVERY]: 'The service recovers from a failure, and a call of that recovery fails.',
};

/** A recovery fails this often, within `REACTION_MS`. A client with a longer backoff gets one error. */
const FAILURES_MAX = 3;

export const RECOVERY_FAILED = sentence('recovery-failed', {
  en: ({ request, cause }: { request: RequestName; cause: Cause }, c) =>
    c.failed(`During the recovery, ${c.named(request)}`, cause, '.'),
  zh: ({ request, cause }, c) => c.failed(t`恢复过程中，${c.named(request)}`, cause, '。'),
});

/** Whether the run without faults has no such call. */
function isNew({ rig, profile }: Search, call: Call): boolean {
  const { channel, label, shape } = call;
  const usual = profile.points.filter((each) => each.channel === channel);
  if (!isPublish(channel)) return !usual.some((each) => each.shape === shape) && !rig.conversation.isUsual(call);
  const topics = usual.flatMap((each) => each.label.split(', '));
  return label.split(', ').some((topic) => !topics.includes(topic) && !isChangelog(topic));
}

function isFallback(call: Call): boolean {
  const isWrite = isToBroker(call) ? isPublish(call.channel) : call.role === 'write';
  return isWrite && [...call.points.values()].some((point) => !point.includes('+'));
}

export function fallbacksOf(moment: Moment): Selector {
  const { message } = moment;
  return (call) =>
    message !== null && call.points.get(message)?.includes('+') === false && isFallback(call) && isNew(moment, call);
}

/** Proposes the faults that would show whether the service checks this write before it lets go of the message. */
export function proposeFaultsAt(call: Call, scene: Scene): void {
  propose(scene, FALLBACK, true, isToBroker(call) && call.acks !== 0);
}

/** Most clients retry a transient error for minutes, so a denial may be the only one that reaches the service's code. */
function propose({ rig, fault, propose }: Scene, variant: string, canFail: boolean, canBeDenied: boolean): void {
  if (canFail) propose({ ...fault, variant });
  if (canBeDenied && rig.settings.faults.selected.includes('denied')) propose({ ...fault, kind: 'denied', variant });
}

/**
 * Call it just before a fault hits the instance. In the variant `recovery`, the recovery fails. Otherwise that variant
 * is proposed if the instance shows a call for it.
 *
 * @param isDeniable The fault makes a member join again, and `denied` can play it.
 */
export function followRecovery(scene: Scene, instance: Instance, isDeniable = false): void {
  const { rig, profile, fault } = scene;
  if (fault.variant === RECOVERY) return scene.track(failRecovery(scene, instance, 'error'));
  if (profile.isQuick || rig.settings.skipsRecovery) return;
  const proposed = new Set<Outcome>();
  const failureOf = failuresOf(scene, instance);
  rig.conversation.upkeep.add((call) => {
    for (const outcome of isDeniable ? OUTCOMES : OUTCOMES.slice(0, 1)) {
      if (proposed.has(outcome) || call.isRoutine || failureOf(call, outcome) === undefined) continue;
      proposed.add(outcome);
      propose(scene, RECOVERY, outcome === 'error', outcome === 'denied');
    }
    return 'pass';
  });
}

const OUTCOMES = ['error', 'denied'] as const;
type Outcome = (typeof OUTCOMES)[number];

/** Returns how a call can fail, if it belongs to the recovery that the instance begins now. */
function failuresOf(search: Search, instance: Instance): (call: Call, action: Outcome) => Failure | undefined {
  const { joinAtMs } = instance;
  return (call, action) => {
    if (call.instance !== instance) return undefined;
    if (!isToBroker(call)) {
      const isOwn = call.isRoutine || (call.role !== 'begin' && call.protocol !== 'unknown' && isNew(search, call));
      return action === 'error' && isOwn && !isFallback(call) ? transientFailureOf(call) : undefined;
    }
    const text = call.errors?.[action];
    // After a join, the client library makes these calls. Some stay idle after an error there, whatever the service does.
    const isOwn = instance.joinAtMs === joinAtMs && isNew(search, call);
    if (text === undefined || (action === 'error' && !isOwn)) return undefined;
    return { action, label: text, cause: { type: 'error', text } };
  };
}

/** Resolves when the first call has failed. Routine calls fail only after that, because they would hide it. */
export async function failRecovery(scene: Scene, instance: Instance, action: Outcome): Promise<void> {
  const { rig, feed, profile } = scene;
  const { conversation } = rig;
  const stage = stageOf(scene, { kind: RECOVERY });
  const failureOf = failuresOf(scene, instance);
  const times: number[] = [];
  let channel: string | undefined;
  const fail: Interceptor = (call) => {
    const isOver = times.length >= FAILURES_MAX || rig.now() - (times[0] ?? Infinity) > REACTION_MS;
    // Another call may be the service's way around the first, such as a reset to the end of the partition.
    const isDue = call.isRoutine ? channel !== undefined : call.channel === (channel ?? call.channel);
    const failure = isDue && !isOver ? failureOf(call, action) : undefined;
    if (failure === undefined) return 'pass';
    channel ??= call.channel;
    times.push(rig.now());
    stage.note(instance, failure.label, RECOVERY_FAILED({ request: nameOf(call), cause: failure.cause }));
    // The client may fail its sends along with this request.
    if (isToBroker(call) && conversation.traits.producedTopics.size > 0) conversation.noteHiddenFailures();
    return failure.action;
  };
  conversation.upkeep.add(fail);
  // A service that guesses its position skips these.
  if (rig.supports('groups') && feed.source.isLog) scene.give(feed.createRound());
  const beganMs = rig.now();
  const isPast = (): boolean => {
    const isConsuming = instance.positions.size > 0 || !conversation.traits.consumers.has(instance.service);
    return isConsuming && rig.now() - Math.max(beganMs, conversation.activeAtMs) > 2 * REACTION_MS + profile.workMs;
  };
  await rig.until(() => times.length > 0 || !instance.isAlive || isPast(), profile.stuckMs);
  if (times.length > 0) return;
  conversation.upkeep.delete(fail);
  scene.skip(OBSTACLES['no-recovery'], true);
}

function nameOf(call: Call): RequestName {
  if (isToBroker(call) || call.label === '') return nameOfCall(call, undefined);
  return { type: 'statement', to: call.channel, label: call.label.split(' ')[0]! };
}

/** Most services recover in the same way from each failed call, so the first write to a dependency stands for all. */
export function isFirstWrite({ profile, fault, call }: Moment): boolean {
  const own = profile.points.filter((each) => each.channel === call.channel && each.service === call.instance.service);
  return fault.point === (own.find(({ role }) => role !== 'read') ?? own[0])?.point;
}
