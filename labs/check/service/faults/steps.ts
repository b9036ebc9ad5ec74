/** The steps that several faults share, and what they record for the story. */

import { COMMIT_APIS, isToBroker } from '../broker-terms.ts';
import { eventsOf } from '../judge/history.ts';
import type { RequestName, When } from '../phrases/parts.ts';
import type { Deed } from '../phrases/sentence.ts';
import type { Instance } from '../rig/instance.ts';
import type { Message } from '../rig/messages.ts';
import { awaitEffects, isMissing, readEffects } from '../rig/readings.ts';
import { GRACE_PERIOD_MS, REACTION_MS, SHUTDOWN_MS, TRAFFIC_INTERVAL_MS } from '../timing.ts';
import type { Failure } from './conditions/calls.ts';
import { nameOfCall } from './conditions/calls.ts';
import { sizeWithin } from './dose.ts';
import type { Moment, Scene } from './plugin.ts';
import type { Search } from './profile.ts';

/** Traffic pauses at a lag of a few seconds of work, but of at least this many messages. */
const TRAFFIC_LAG_MIN = 16;
const TRAFFIC_MESSAGES_MAX = 6000;

export function isCommit({ call }: Moment): boolean {
  return COMMIT_APIS.includes(call.channel);
}

export function requestName({ call, message, fault }: Moment): RequestName {
  if (call.channel === 'Fetch') return { type: 'next', api: call.channel };
  // A request without an id may already be for the next message.
  if (fault.point.includes('+') && call.label !== '')
    return { type: 'statement', to: call.channel, label: call.label.split(' ')[0]! };
  return nameOfCall(call, message?.id);
}

/** What the instance is doing. `isStill` means that the story has mentioned the request. */
export function during(moment: Moment, isStill = false): When | undefined {
  const { request, afterMs } = moment;
  if (request === 'none')
    return afterMs === undefined ? undefined : { type: 'after-delivery', ms: Math.round(afterMs) };
  if (request === 'held' && hasGivenUp(moment)) return undefined;
  return { type: request === 'held' ? 'pending' : 'failing', request: requestName(moment), isStill };
}

/** Whether the instance has closed the connection of the request that is held, as after a timeout. */
function hasGivenUp({ rig, call }: Moment): boolean {
  const latest = eventsOf(rig.conversation.history, 'fault').findLast(({ process }) => process === call.instance.name);
  return latest?.fact?.type === 'gave-up' && latest.fact.to === call.channel;
}

export function note({ rig, call }: Moment, label: string, what: Deed): void {
  rig.conversation.noteFault(call.instance.name, label, what);
}

/** Records what happened in the broker, and not to one instance. */
export function noteAtBroker({ rig: { conversation } }: Search, label: string, what: Deed): void {
  conversation.noteFault(conversation.broker, label, what);
}

/** Records a fault that the service sees as a failed call. A dependency's proxy notes the failed messages itself. */
export function noteFailure(moment: Moment, label: string, what: Deed, closesConnection = false): void {
  const { rig, call } = moment;
  note(moment, label, what);
  if (!isToBroker(call)) return;
  // A closed connection or an aborted transaction also fails the sends that are still in the producer.
  const failsAll = closesConnection || rig.conversation.traits.producer?.isTransactional;
  rig.conversation.noteFailedCall(failsAll ? [] : [...call.points.keys()]);
}

/** Records the failure of the call at the point, and returns the action that makes it fail. */
export function failWith(moment: Moment, { action, label, cause }: Failure): Failure['action'] {
  const fact = { type: 'failed', request: requestName(moment), cause } as const;
  if (isCommit(moment)) note(moment, label, fact);
  else noteFailure(moment, label, fact, action === 'drop-response');
  return action;
}

export function kill(moment: Moment, when = during(moment)): void {
  const { instance } = moment.call;
  if (!instance.isAlive) return;
  instance.kill();
  moment.rig.conversation.noteFault(instance.name, 'SIGKILL', { type: 'killed', when });
}

/** Whether the service has declared the message done, although its request has not completed. */
export function isOvertaken({ feed, rig, message, request }: Moment): boolean {
  if (message === null || request === 'none') return false;
  return rig.conversation.consumption.duePlaces(message).length > 0
    ? rig.conversation.isCommitted(message)
    : feed.source.isDeclaredDone(message);
}

/** Whether the user accepts a violation under one of these kinds, and not under that of the run. */
export function isAcceptedOnlyUnder({ rig, fault }: Scene, kinds: readonly string[]): boolean {
  return rig.accept.some(
    ({ faults = [] }) => !faults.includes(fault.kind) && kinds.some((kind) => faults.includes(kind)),
  );
}

/** Keeps the request pending. Kills the instance and returns true if it declares the message done meanwhile. */
export async function killIfOvertaken(moment: Moment, isOver: () => boolean, msMax: number): Promise<boolean> {
  const isDue = (): boolean => moment.request === 'held' && isOvertaken(moment);
  await hold(moment, () => isDue() || isOver(), msMax);
  if (isDue()) kill(moment, during(moment, true));
  return isDue();
}

/** Waits while the instance runs. */
export async function hold({ rig, call }: Moment, isOver: () => boolean, msMax: number): Promise<void> {
  await rig.until(() => isOver() || !call.instance.isAlive, msMax);
}

/** Waits for an instance that has been signaled, and kills it when its grace period is over. */
export async function awaitExit({ rig }: Search, instance: Instance): Promise<void> {
  const { conversation } = rig;
  const beganMs = rig.now();
  const hasWork = async (): Promise<boolean> => {
    const readings = await readEffects(rig).catch(() => null);
    const started = [...conversation.batch].filter(({ seenAtMs }) => seenAtMs < beganMs + SHUTDOWN_MS / 2);
    return readings === null || started.some((each) => isMissing(each, readings, rig));
  };
  let hasExited = await rig.until(() => !instance.isAlive, SHUTDOWN_MS);
  while (!hasExited && rig.now() - beganMs < GRACE_PERIOD_MS && (await hasWork())) {
    hasExited = await rig.until(() => !instance.isAlive, 1000);
  }
  if (!hasExited) instance.kill();
  const seconds = Math.round((rig.now() - beganMs) / 1000);
  // A JVM or a wrapper reports the signal even after an orderly shutdown.
  const isClean = instance.child.exitCode === 0 || instance.hasSignedOff;
  if (hasExited) conversation.noteFault(instance.name, 'stopped', { type: 'stopped', ...(isClean && { isClean }) });
  else conversation.noteFault(instance.name, 'SIGKILL', { type: 'killed-overdue', seconds });
}

/** Waits until the messages have been given, and then up to `msMax` for their effects. Returns whether all are there. */
export async function awaitBatch({ rig, feed, profile, batch }: Scene, msMax: number): Promise<boolean> {
  await rig.until(() => !feed.isBusy, profile.stuckMs);
  return (await awaitEffects(rig, batch, msMax)) !== null;
}

/** Whether the service has shown no work on the message. */
export function isWaiting({ feed }: Search, message: Message): boolean {
  return message.writes.length === 0 && message.outputAtMs === null && !feed.source.isDeclaredDone(message);
}

export function trafficLagMaxOf(search: Search): number {
  return Math.max(TRAFFIC_LAG_MIN, sizeWithin(search, 2 * REACTION_MS));
}

/** Whether the run can take more messages: fewer than `lagMax` are waiting for the service. */
export function canTakeMore(scene: Scene, lagMax: number): boolean {
  const { feed, batch } = scene;
  // A caller whose request has failed does not wait any more.
  const lag = feed.source.isLog ? batch.filter((each) => isWaiting(scene, each)).length : 0;
  return feed.isIdle && lag < lagMax && batch.length < TRAFFIC_MESSAGES_MAX;
}

/**
 * Gives a message to every partition at a steady rate while `work` runs. It pauses while the service is far behind.
 * @param more Creates further messages for each round.
 */
export async function withTraffic(scene: Scene, work: () => Promise<void>, more = (): Message[] => []): Promise<void> {
  const { feed } = scene;
  const { source } = feed;
  const lagMax = trafficLagMaxOf(scene);
  let isOver = false;
  const give = async (): Promise<void> => {
    while (!(await scene.rig.until(() => isOver, (source.isLog ? 1 : 4) * TRAFFIC_INTERVAL_MS))) {
      if (canTakeMore(scene, lagMax)) scene.give([...feed.createRound(), ...more()]);
    }
  };
  await Promise.all([give(), work().finally(() => (isOver = true))]);
}
