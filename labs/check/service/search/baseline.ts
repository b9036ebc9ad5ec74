/** The run without faults. It fills in the profile, or explains why the service cannot be checked. */
import { CheckSetupError } from '../result.ts';
import type { Call } from '../rig/conversation.ts';
import { usesPort } from '../rig/environment.ts';
import type { Message } from '../rig/messages.ts';
import { TimeLimitError } from '../rig/rig.ts';
import { explainEffects, explainStart, isSkippingBacklog } from './explain-setup.ts';
import { COMMIT_APIS, NO_FAULT } from './fault.ts';
import { middlesOf } from './injection.ts';
import { judge } from './judge.ts';
import { FULL_SIZE, type ObservedPoint, type Search, START_MS_MAX } from './profile.ts';
import { isMissing, readEffects } from './readings.ts';
import type { Run } from './run.ts';
import { type Settled, Settling } from './settle.ts';

const PROMPT_COMMIT_MS = 400;
/** How long a service that has connected may take to join its group, and then to fetch. */
const JOIN_MS_MAX = 20_000;
/** How long a service that prints nothing and has not connected may take. */
const SILENCE_MS_MAX = 30_000;
const CANNOT_CONNECT = /refused|could not be established|brokers are down|NoBrokersAvailable|unable to connect/i;
const TIMED_WORK_MS_MIN = 400;
const TIMED_SIZE_MAX = 400;
const OPAQUE_POINTS_MAX = 8;
/** It changes nothing, so a fault there is the same as one before the next request. */
const BEGIN = /^(BEGIN|START TRANSACTION)$/i;

/** @throws CheckSetupError */
export async function baseline(search: Search): Promise<Run> {
  const { rig, profile } = search;
  const { conversation, settings } = rig;
  await rig.reset();
  const before = await Promise.all(rig.sources.map((source) => source.read().catch(() => [])));
  conversation.messages.avoid(before.flat().map(({ text }) => text));

  const calls: Call[] = [];
  conversation.intercept = (call) => {
    calls.push(call);
    return 'pass';
  };
  // A consumer must find messages that were written while it was down.
  let batch = settings.send === undefined ? await giveBatch(search, FULL_SIZE) : [];
  await start(search);
  // One that ignores the group's offsets has skipped them. The search then shows what that loses in a restart.
  if (settings.send !== undefined || isSkippingBacklog(rig)) {
    if (settings.send !== undefined) await awaitFirstSend(search);
    else await rig.until(() => rig.latest!.positions.size === settings.partitions, PROMPT_COMMIT_MS);
    conversation.beginRun();
    batch = await giveBatch(search, FULL_SIZE);
  }
  const settled = await settle(search, batch);
  profile.workMs = workMsOf(search, settled);
  profile.lossGraceMs = (settings.send === undefined ? 1000 : 2000) + 2 * profile.workMs;
  profile.commitsPromptly =
    settings.send === undefined && (await rig.until(() => conversation.isAllCommitted, PROMPT_COMMIT_MS));
  profile.points = pointsOf(calls, batch, conversation.traits.readableDependencies);
  profile.timed = { size: FULL_SIZE, workMs: profile.workMs };
  conversation.intercept = () => 'pass';

  const sightings = judge(rig, batch, settled);
  const duplicate = sightings.find(({ kind }) => kind === 'duplicated');
  if (duplicate !== undefined) throw new CheckSetupError(await explainEffects(search, batch, settled));
  if (sightings.length === 0 && settings.send === undefined && !profile.points.some(isWork)) await calibrate(search);
  return { fault: NO_FAULT, size: FULL_SIZE, hasFired: true, batch, sightings, settled };
}

/** A request by which the handler does its work. */
export function isWork({ channel, protocol }: ObservedPoint): boolean {
  return protocol === 'kafka' ? channel === 'Produce' : channel !== 'delivery' && channel !== 'acknowledged';
}

async function giveBatch({ rig, feed }: Search, size: number): Promise<Message[]> {
  const batch = feed.create(size);
  feed.give(batch);
  await rig.until(() => !feed.isBusy, START_MS_MAX);
  return batch;
}

async function start({ rig }: Search): Promise<void> {
  const { traits } = rig.conversation;
  const instance = await rig.startInstance();
  let sign = '';
  let signAtMs = performance.now();
  const isOver = (): boolean => {
    const now = performance.now();
    const output = instance.output.join();
    const latest = traits.apis.size > 0 ? String(traits.apis.size) : output;
    if (latest !== sign) [sign, signAtMs] = [latest, now];
    if (instance.isReady || !instance.isAlive) return true;
    if (traits.apis.size > 0) return now - signAtMs > JOIN_MS_MAX;
    return now - signAtMs > SILENCE_MS_MAX || (CANNOT_CONNECT.test(output) && now - instance.startedAtMs > JOIN_MS_MAX);
  };
  await rig.until(isOver, START_MS_MAX).catch((error: unknown) => {
    // After this long, the explanation is more useful than "inconclusive".
    if (!(error instanceof TimeLimitError) || performance.now() - instance.startedAtMs < JOIN_MS_MAX / 2) throw error;
  });
  const isAllowed = rig.settings.existingGroup === true && traits.startsAtEnd;
  if (!instance.isReady || (isSkippingBacklog(rig) && !isAllowed)) throw new CheckSetupError(explainStart(rig));
}

/** A service whose port is unknown or opens early is ready when it first acknowledges a message. */
async function awaitFirstSend(search: Search): Promise<void> {
  const { rig } = search;
  const deadlineMs = performance.now() + (usesPort(rig.settings) ? 5000 : SILENCE_MS_MAX);
  for (;;) {
    const batch = await giveBatch(search, 1);
    if (batch[0]!.isAcknowledged) {
      rig.blindStartMs = usesPort(rig.settings) ? 0 : 1.2 * (performance.now() - rig.latest!.startedAtMs);
      return void (await settle(search, batch));
    }
    if (!rig.latest!.isAlive) throw new CheckSetupError(explainStart(rig));
    if (performance.now() > deadlineMs) throw new CheckSetupError(await explainEffects(search, batch, null));
    await rig.until(() => false, 200);
  }
}

async function settle(search: Search, batch: readonly Message[]): Promise<Settled> {
  const { rig } = search;
  const settled = await new Settling(search, batch, null).wait();
  const isComplete = batch.every((each) => each.isAcknowledged && !isMissing(each, settled.readings, rig));
  if (isComplete && settled.readError === null && settled.stuck.length === 0) return settled;
  throw new CheckSetupError(await explainEffects(search, batch, settled));
}

function workMsOf({ rig }: Search, { completeAtMs }: Settled): number {
  return Math.max(0, completeAtMs - (rig.conversation.firstDeliveryAtMs ?? completeAtMs));
}

/** Finds a batch size that keeps the service busy long enough for a timed fault to hit its handler. */
async function calibrate(search: Search): Promise<void> {
  const { rig, profile } = search;
  const { conversation } = rig;
  for (let size = FULL_SIZE; ; size *= 4) {
    conversation.beginRun();
    const batch = await giveBatch(search, size);
    const isDone = async (): Promise<boolean> => {
      const readings = await readEffects(rig).catch(() => null);
      return readings !== null && !batch.some((each) => isMissing(each, readings, rig));
    };
    // Reading the effects takes time too, so the last reading that was incomplete is the better estimate.
    let busyUntilMs = 0;
    const deadlineMs = performance.now() + rig.settings.stuckTimeoutMs;
    for (let at = performance.now(); at < deadlineMs && !(await isDone()); at = performance.now()) {
      busyUntilMs = at;
      await rig.tick();
    }
    profile.timed = { size, workMs: Math.max(1, busyUntilMs - (conversation.firstDeliveryAtMs ?? busyUntilMs)) };
    await settle(search, batch);
    if (profile.timed.workMs >= TIMED_WORK_MS_MIN || size * 4 > TIMED_SIZE_MAX) return;
  }
}

/** Points of the same shape count once. */
function pointsOf(calls: readonly Call[], batch: readonly Message[], readable: ReadonlySet<string>): ObservedPoint[] {
  const middles = middlesOf(batch);
  const isOpaque = (point: string): boolean => point.includes('#0+');
  const seen = calls.flatMap((call) =>
    [...call.points]
      .filter(([message, point]) => batch.includes(message) && !(isOpaque(point) && readable.has(call.channel)))
      .map(([message, point]) => ({ call, message, point })),
  );
  const shapes = new Set<string>();
  const points: ObservedPoint[] = [];
  const inMiddle = seen.filter(({ message }) => middles.includes(message));
  // The first message of a process also prepares statements and loads scripts.
  const atEnd = seen.filter(({ message }) => middles.includes(batch[batch.indexOf(message) - 1]!));
  for (const each of [...inMiddle, ...atEnd]) {
    const { channel, label, protocol } = each.call;
    const { point } = each;
    const shape =
      protocol === 'kafka' || label === '' ? point : `${channel} ${label.replace(/[\da-f-]*\d[\da-f-]*/gi, '#')}`;
    const perMessage = Math.ceil(calls.filter((call) => call.channel === channel).length / batch.length);
    const isBeyond = isOpaque(point) && Number(point.split('+')[1]) > Math.min(perMessage + 1, OPAQUE_POINTS_MAX);
    const isRepeat = shapes.has(shape) || shapes.has(point) || (COMMIT_APIS.includes(channel) && !point.endsWith('#1'));
    if (isRepeat || isBeyond || BEGIN.test(label)) continue;
    shapes.add(shape).add(point);
    points.push({ point, channel, label, protocol, isAtEnd: !inMiddle.includes(each) });
  }
  return points;
}
