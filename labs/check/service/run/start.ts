/** Brings the service up for the first time, and gives it its first messages. */

import { FULL_SIZE, type Search, START_MS_MAX } from '../faults/profile.ts';
import { eventsOf } from '../judge/history.ts';
import { usesPort } from '../rig/environment.ts';
import type { Instance } from '../rig/instance.ts';
import type { Message } from '../rig/messages.ts';
import { laneOf, type Place, placeOf } from '../rig/place.ts';
import { type Rig, TimeLimitError } from '../rig/rig.ts';
import {
  CONNECT_MS_MAX,
  CONSUMER_SILENCE_MS,
  JOIN_MS_MAX,
  PROBE_INTERVAL_MS,
  SILENCE_MS_MAX,
  STEP_MS,
} from '../timing.ts';
import { effectsError, startError } from './explain-setup.ts';
import { mayBeStarting, workAtMsOf } from './signs-of-life.ts';

const CANNOT_CONNECT = /refused|could not be established|brokers are down|NoBrokersAvailable|unable to connect/i;
/** A service may start again after mqlab has adapted to it. */
const ATTEMPTS_MAX = 3;

interface Started {
  /** Given to the service, and not yet waited for. */
  readonly batch: Message[];
  /** It starts a new group at the end of the topic. These messages were written before, and it skipped them. */
  readonly skipped: readonly Message[] | null;
}

export async function giveBatch({ rig, feed }: Search, size: number, needsService = true): Promise<Message[]> {
  const batch = feed.create(size);
  feed.give(batch);
  // The later steps of a sequence wait for the service.
  await rig.until(() => !feed.isBusy || (needsService && !rig.isUp), START_MS_MAX);
  return batch;
}

/** @throws CheckSetupError */
export async function start(search: Search, onSkipped: (batch: readonly Message[]) => Promise<void>): Promise<Started> {
  const { rig, feed } = search;
  const { settings, conversation } = rig;
  const { offsets, traits } = conversation;
  const isReset = await prepareStores(rig);
  if (!rig.supports('groups')) {
    // Without a start position, nothing can be given before the service has shown where its messages go.
    await startAdapting(rig);
    if ((await rig.broker.chooseInput?.(rig)) === false) throw startError(rig);
    return { batch: await giveFirst(search, isReset), skipped: null };
  }
  // A consumer must find messages that were written while it was down, unless they need something that it creates.
  const isEarly =
    feed.source.isLog &&
    isReset &&
    offsets.inputs.size === 1 &&
    settings.services.length === 1 &&
    settings.seed === undefined &&
    typeof settings.setup !== 'string';
  if (settings.existingGroup || settings.services.length > 1) startGroupAtEnds(rig);
  for (let attempt = 1; ; attempt++) {
    const batch = isEarly ? await giveBatch(search, firstSizeOf(rig), false) : [];
    const encrypted = traits.encryptedDependencies.size;
    // A service that exits at its first message has started.
    const isUp = (await startServices(rig)) || conversation.firstDeliveryAtMs !== null;
    const ahead = isUp ? await positionsAhead(rig, batch) : [];
    const isAtEnd =
      traits.startsAtEnd &&
      ahead.every(({ topic, partition, offset }) => offset === offsets.logOf(topic, partition).length);
    // On a busy machine, the first response of a new broker can come too late for a client.
    const mayHaveTimedOut = attempt === 1 && traits.apis.size <= 1 && rig.latest!.exit !== null;
    const canAdapt = isUp
      ? ahead.length > 0 && !isAtEnd
      : traits.encryptedDependencies.size > encrypted || mayHaveTimedOut;
    if (canAdapt && attempt < ATTEMPTS_MAX) {
      await restartBeyond(rig, ahead);
      continue;
    }
    if (!isUp || canAdapt) throw startError(rig);
    if (isEarly && ahead.length === 0) return { batch, skipped: null };

    const isLatest = isEarly || (traits.startsAtEnd && !traits.startsAtBeginning);
    const skipped = isLatest && feed.source.isLog && conversation.groupStart === null ? batch : null;
    if (skipped !== null) await onSkipped(skipped);
    startGroupAtEnds(rig);
    return { batch: await giveFirst(search, isReset), skipped };
  }
}

/** Call it before the first start. Returns whether `--reset` has worked. */
export async function prepareStores(rig: Rig): Promise<boolean> {
  // A reset that needs the service's tables works only after its migrations.
  const isReset = await rig.reset().then(
    () => true,
    (error: unknown) => (error instanceof TimeLimitError ? Promise.reject(error) : false),
  );
  await rig.existingData.chooseNumbers(await listedEffects(rig), (rig.http ?? rig.mail) !== undefined);
  return isReset;
}

/** @throws CheckSetupError */
export async function startAdapting(rig: Rig, isReady?: () => boolean): Promise<void> {
  const { broker, conversation } = rig;
  const { encryptedDependencies } = conversation.traits;
  for (let attempt = 1; ; attempt++) {
    const encrypted = encryptedDependencies.size;
    if (await startServices(rig, isReady)) break;
    const canAdapt = broker.adapt?.() || encryptedDependencies.size > encrypted;
    if (!canAdapt || attempt === ATTEMPTS_MAX) throw startError(rig);
    await restartBeyond(rig, []);
  }
}

/** Call it when the service is up, and has run its migrations. */
export async function seed(rig: Rig, isReset: boolean): Promise<void> {
  rig.existingData.tasks.begin();
  if (!isReset) await rig.reset().then(async () => rig.conversation.messages.avoid(await listedEffects(rig)));
  await rig.prepare('--seed', rig.settings.seed);
}

async function giveFirst(search: Search, isReset: boolean): Promise<Message[]> {
  const { rig, feed } = search;
  await seed(rig, isReset);
  if (!feed.source.isLog) await awaitFirstSend(search);
  rig.conversation.beginRun();
  return giveBatch(search, firstSizeOf(rig));
}

/** If the effects have to be learned, the first message comes alone. */
export function firstSizeOf({ settings }: Rig): number {
  return settings.isAutomatic || settings.sequence !== undefined ? 1 : FULL_SIZE;
}

async function listedEffects(rig: Rig): Promise<string[]> {
  const before = await Promise.all(rig.sources.map((source) => source.read().catch(() => [])));
  return before.flat().map(({ text }) => text);
}

/** From now on the group behaves like one that has committed before. */
function startGroupAtEnds({ conversation }: Rig): void {
  const { offsets } = conversation;
  conversation.groupStart = new Map(
    [...offsets.inputs].map((topic) => [topic, offsets.partitionsOf(topic).map(({ length }) => length)]),
  );
}

/** Returns whether every service is ready. */
export async function startServices(rig: Rig, isReady = (): boolean => rig.isUp): Promise<boolean> {
  const { traits } = rig.conversation;
  const beganMs = rig.now();
  await rig.supervise();
  const instances = rig.running;
  let apis = 0;
  let apiAtMs = beganMs;
  const isOver = (): boolean => {
    const now = rig.now();
    if (traits.apis.size > apis) [apis, apiAtMs] = [traits.apis.size, now];
    if (isReady() || instances.some(({ isAlive }) => !isAlive)) return true;
    if (rig.settings.startTimeout !== undefined) return false;
    const isWorking = (silenceMs?: number): boolean => instances.some((each) => mayBeStarting(rig, each, silenceMs));
    const signAtMs = Math.max(...instances.map((each) => each.signAtMs));
    const activeAtMs = traits.members.size > 0 ? apiAtMs : Math.max(apiAtMs, Math.min(signAtMs, apiAtMs + JOIN_MS_MAX));
    if (apis > 0) return (traits.members.size > 0 || !isWorking(JOIN_MS_MAX)) && now - activeAtMs > JOIN_MS_MAX;
    const cannotConnect = (): boolean =>
      instances.some(({ output }) => output.some((line) => CANNOT_CONNECT.test(line)));
    return (!isWorking() && now - signAtMs > SILENCE_MS_MAX) || (now - beganMs > JOIN_MS_MAX && cannotConnect());
  };
  await rig.until(isOver, rig.settings.startTimeoutMs).catch((error: unknown) => {
    // After this long, the explanation is more useful than "inconclusive".
    if (!(error instanceof TimeLimitError) || rig.now() - beganMs < JOIN_MS_MAX / 2) throw error;
  });
  if (instances.length > 1) await awaitConsumers(rig, instances);
  return isReady() && instances.every(({ isAlive }) => isAlive);
}

/** Nothing tells yet which of several services consume, so each gets time to show it. */
async function awaitConsumers(rig: Rig, instances: readonly Instance[]): Promise<void> {
  const { consumers, members } = rig.conversation.traits;
  // Without `--send`, one of them must subscribe to a queue. Until it does, silence may only be a slow start.
  const joinAtMs = (): number =>
    rig.settings.send || rig.supports('groups') ? 0 : Math.min(...instances.map((each) => each.joinAtMs ?? Infinity));
  const isSlow = rig.settings.startTimeout !== undefined;
  const isSettled = (each: Instance): boolean =>
    consumers.has(each.service) ||
    (!members.has(each.service) &&
      rig.now() - Math.max(each.signAtMs, joinAtMs(), isSlow ? workAtMsOf(rig, each) : 0) > CONSUMER_SILENCE_MS);
  await rig.until(
    () => instances.some(({ isAlive }) => !isAlive) || instances.every(isSettled),
    isSlow ? rig.settings.startTimeoutMs : SILENCE_MS_MAX,
  );
}

/** The partitions in which the service started after the first message that it should read. */
async function positionsAhead(rig: Rig, batch: readonly Message[]): Promise<Place[]> {
  const { conversation, settings } = rig;
  const { offsets } = conversation;
  const resumed = (): Place[] =>
    eventsOf(conversation.history, 'resumed')
      .map(placeOf)
      .filter(({ topic }) => offsets.inputs.has(topic));
  await rig.until(() => resumed().length >= offsets.inputs.size * settings.partitions, STEP_MS);
  const firstOf = ({ topic, partition }: Place): number =>
    batch.find((each) => each.partition === partition)?.places[0]?.offset ?? offsets.logOf(topic, partition).length;
  return resumed().filter((place) => place.offset > firstOf(place));
}

/** A service may seek to an offset that it keeps where mqlab has not found it. Its partitions then continue there. */
async function restartBeyond(rig: Rig, positions: readonly Place[]): Promise<void> {
  const { broker, conversation } = rig;
  for (const instance of rig.running) instance.kill();
  await rig.until(() => rig.instances.length === 0, START_MS_MAX);
  for (const place of new Map(positions.map((each) => [laneOf(each).lane, each])).values()) {
    const end = conversation.offsets.logOf(place.topic, place.partition).length;
    conversation.shift.advance(laneOf(place), Math.max(0, place.offset - end));
    await broker.partitions!.truncate([{ ...place, offset: end }]);
  }
  if (conversation.groupStart !== null) startGroupAtEnds(rig);
  conversation.traits.startsAtEnd = false;
  conversation.beginRun();
}

/** A service whose port is unknown or opens early is ready when it first acknowledges a message. */
async function awaitFirstSend(search: Search): Promise<void> {
  const { rig } = search;
  const [service] = rig.settings.services;
  const instance = rig.runningOf(service!.name)[0]!;
  const deadlineMs = rig.now() + (usesPort(service!) ? CONNECT_MS_MAX : SILENCE_MS_MAX);
  for (;;) {
    const batch = await giveBatch(search, 1, false);
    if (batch[0]!.isAcknowledged) break;
    if (!instance.isAlive) throw startError(rig);
    if ((usesPort(service!) || !mayBeStarting(rig, instance)) && rig.now() > deadlineMs)
      throw await effectsError(search, batch, null);
    await rig.wait(PROBE_INTERVAL_MS);
  }
  rig.blindStartMs = usesPort(service!) ? 0 : 1.2 * (rig.now() - instance.startedAtMs);
}
