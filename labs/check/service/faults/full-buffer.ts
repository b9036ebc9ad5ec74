/**
 * A variant of `broker-outage` that fills the producer's buffer. For callers, the broker is down. A consumer could then
 * fetch nothing, so only its Produce requests stall, as when the leader of its output is away.
 */
import { isPublish } from '../broker-terms.ts';
import { eventsOf } from '../judge/history.ts';
import { sentence } from '../phrases/sentence.ts';
import { DEEP_BACKLOG_MS_MAX, HANDLER_SILENCE_MS, REACTION_MS, SCALED_BACKLOG_MS, STEP_MS } from '../timing.ts';
import { held, unavailable } from './conditions/calls.ts';
import { under } from './conditions/condition.ts';
import { stageOf } from './conditions/stage.ts';
import { DEEP, SHALLOW } from './dose.ts';
import { allowOwnSize, buildBacklog, measurePace } from './pace.ts';
import type { Moment, Scene } from './plugin.ts';
import { clientDefaultsOf } from './polls.ts';
import { messageMsOf, type Reach, type Search } from './profile.ts';
import { awaitBatch, noteAtBroker } from './steps.ts';

export const BUFFER = 'buffer';
const RECONNECT_MS = 20_000;
const PILOT_SIZE = 40;
const SERIES_MAX = 1000;
/** Callers are blocked if they take this many times longer than before. */
const SLOWDOWN = 5;

type Buffered = NonNullable<Reach['buffered']>;

export interface Filled {
  readonly size: number;
  readonly first: string;
}

export const BUFFER_FILLED = sentence('buffer-filled', {
  en: ({ size }: Filled) => [`The service got ${size} messages while the broker took none of its records.`, 'burst'],
  zh: ({ size }) => [`broker 无法写入期间，服务收到了 ${size} 条消息。`, '突发流量'],
});

/** Its messages wait in a store, and not in the producer. */
export function hasOutbox({ rig: { routine, settings } }: Search): boolean {
  return routine.isDeferred && settings.dependencies.length + settings.sqlite.length > 0;
}

/** Call it while the broker is down. A service that waits for each acknowledgement cannot fill a buffer. */
export function proposeFullBuffer(moment: Moment): void {
  const { rig, feed, profile, fault, call } = moment;
  const { settings, conversation } = rig;
  if (!isPublish(call.channel) || settings.isBrief || (hasOutbox(moment) && settings.backlog === undefined)) return;
  if (!feed.source.isLog && call.instance.service !== settings.services[0]!.name) return;
  const downAtMs = eventsOf(conversation.history, 'fault')[0]!.atMs;
  const sent = eventsOf(conversation.eventsSince(downAtMs + STEP_MS), 'sent');
  const mayBuffer = feed.source.isLog
    ? conversation.traits.largestBatch.produced.records > 1 ||
      !profile.commitsPromptly ||
      settings.backlog !== undefined
    : sent.some(({ isAcknowledged }) => isAcknowledged);
  const { kind, service } = fault;
  if (mayBuffer)
    moment.propose({ kind, point: 'burst', variant: BUFFER, needsPass: true, ...(service && { service }) });
}

export async function fillBuffer(scene: Scene): Promise<void> {
  const { reach } = scene.profile;
  if (!allowOwnSize(scene)) return;
  const buffered = await (scene.feed.source.isLog ? fillByBacklog : fillByCallers)(scene);
  if (buffered.messages > (reach.buffered?.messages ?? 0)) reach.buffered = buffered;
}

/** A buffer must fill before its oldest records expire. */
export function fillMsMaxOf(search: Search): number {
  return (clientDefaultsOf(search).deliveryTimeoutMs ?? Infinity) - RECONNECT_MS;
}

function noteFilled(scene: Scene, from: number): void {
  const { batch } = scene;
  noteAtBroker(scene, 'burst', BUFFER_FILLED({ size: batch.length - from, first: batch[from]!.id }));
}

async function fillByBacklog(scene: Scene): Promise<Buffered> {
  const { rig, feed, profile, batch } = scene;
  if (profile.messageMs === null) await measurePace(scene);
  const messageMs = messageMsOf(profile);
  const affordable = Math.ceil(SCALED_BACKLOG_MS / messageMs);
  const size = rig.settings.backlog ?? (affordable >= DEEP ? DEEP : Math.min(SHALLOW, affordable));
  const [from, sinceMs] = [batch.length, rig.now()];
  const stalled = held(({ channel }) => isPublish(channel));
  await under({ ...stageOf(scene), note: () => {} }, stalled, async () => {
    rig.conversation.noteHiddenFailures();
    await buildBacklog(scene, size);
    noteFilled(scene, from);
    await rig.until(() => !feed.isBusy, profile.stuckMs);
    await rig.until(() => !rig.isUp, Math.min(fillMsMaxOf(scene), HANDLER_SILENCE_MS + size * messageMs));
  });
  const deliveries = eventsOf(rig.conversation.eventsSince(sinceMs), 'delivered');
  const fetched = new Set(deliveries.flatMap(({ records }) => records.map(({ id }) => id))).size;
  const hasPushedBack = rig.isUp && fetched < size && rig.now() - rig.conversation.deliveryAtMs > HANDLER_SILENCE_MS;
  return { messages: Math.min(fetched, Math.floor((rig.now() - sinceMs) / messageMs)), messageMs, hasPushedBack };
}

async function fillByCallers(scene: Scene): Promise<Buffered> {
  const { rig, profile, batch } = scene;
  const { backlog, outageMs } = rig.settings;
  await sendUpTo(scene, PILOT_SIZE, outageMs);
  await awaitBatch(scene, profile.lossGraceMs);
  const times = batch.flatMap(({ outputAtMs }) => outputAtMs ?? []);
  const messageMs = (Math.max(...times) - Math.min(...times)) / PILOT_SIZE;
  const size = backlog ?? (DEEP * messageMs <= 2 * DEEP_BACKLOG_MS_MAX ? DEEP : SHALLOW);
  const from = batch.length;
  let buffered!: Buffered;
  await under(stageOf(scene), unavailable(rig.conversation.broker, 'down'), async () => {
    buffered = await sendUpTo(scene, size, backlog === undefined ? outageMs : fillMsMaxOf(scene));
    noteFilled(scene, from);
    // The service may read its input some time after the caller has written it.
    if (!buffered.hasPushedBack) await rig.wait(HANDLER_SILENCE_MS);
  });
  return buffered;
}

/** Sends growing series of messages, until the service rejects one or makes its caller wait. */
async function sendUpTo(scene: Scene, size: number, msMax: number): Promise<Buffered> {
  const { rig, feed, profile } = scene;
  // The timeouts of the service also run while mqlab is starved.
  const beganMs = rig.clock.real();
  const seriesMs = size > DEEP ? 2 * REACTION_MS : STEP_MS;
  let [messages, messageMs] = [0, Infinity];
  do {
    const sendMs = messages === 0 ? profile.workMs / SLOWDOWN : (rig.clock.real() - beganMs) / messages;
    const length = Math.min(size - messages, PILOT_SIZE * messages + 1, SERIES_MAX, Math.ceil(seriesMs / sendMs));
    const series = Array.from({ length }, () => feed.createIn(0));
    const atMs = rig.clock.real();
    scene.giveSeries(series);
    await rig.until(() => !feed.isBusy, REACTION_MS + SLOWDOWN * length * sendMs);
    const accepted = series.filter(({ isAcknowledged }) => isAcknowledged).length;
    messages += accepted;
    messageMs = Math.min(messageMs, (rig.clock.real() - atMs) / length);
    if (accepted < length) return { messages, messageMs, hasPushedBack: rig.isUp };
  } while (messages < size && rig.isUp && rig.clock.real() - beganMs < msMax);
  return { messages, messageMs, hasPushedBack: false };
}
