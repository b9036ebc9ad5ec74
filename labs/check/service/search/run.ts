/**
 * One run: fresh messages, one fault, and a verdict on their effects.
 *
 * The instance that a run leaves behind serves the next one, so a restart is paid for once.
 */
import { debuglog } from 'node:util';
import type { History } from '../../../kit/history/history.ts';
import { operationText } from '../../../kit/story/story.ts';
import type { Message } from '../rig/messages.ts';
import { BUSY_COMMIT, type Fault, faultName, TIMED } from './fault.ts';
import { Injection } from './injection.ts';
import { judge, type Sighting } from './judge.ts';
import { FULL_SIZE, type Search, START_MS_MAX } from './profile.ts';
import { type Settled, Settling } from './settle.ts';

/** Gives two copies of a message time to race in a concurrent handler. */
const DUPLICATE_DELAY_MS = 20;
const PAIR_MS_MAX = 10_000;
/** `NODE_DEBUG=mqlab-check` prints the history of every run. */
const debug = debuglog('mqlab-check');

export interface Run {
  readonly fault: Fault;
  readonly size: number;
  /** False if the service never reached the fault's point. */
  readonly hasFired: boolean;
  readonly batch: readonly Message[];
  readonly sightings: readonly Sighting[];
  readonly settled: Settled;
}

export function fullSizeOf({ point }: Fault, { profile }: Search): number {
  return point.startsWith(TIMED) || point === BUSY_COMMIT ? profile.timed.size : FULL_SIZE;
}

/** @param since The position in `feed.sent` from which messages are judged. Default: only those of this run. */
export async function run(search: Search, fault: Fault, size: number, since?: number): Promise<Run> {
  const { rig, feed, profile } = search;
  const { conversation } = rig;
  await arrange(search, fault.kind === 'leave' ? 2 : 1);
  conversation.beginRun();
  const first = feed.sent.length;
  const batch = feed.create(size);
  const injection = new Injection(search, fault, batch);
  const isAlone = fault.kind === 'leave' && rig.running.length < 2;
  if (isAlone) injection.end();
  if (fault.kind === 'duplicate') {
    injection.end();
    const delayed = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, DUPLICATE_DELAY_MS));
    conversation.intercept = ({ protocol }) => (protocol === 'kafka' ? 'pass' : delayed());
  }
  feed.give(fault.kind === 'duplicate' ? withDuplicate(batch, fault) : batch);
  try {
    await rig.until(() => !feed.isBusy || injection.hasFired || rig.running.length === 0, PAIR_MS_MAX);
    if (fault.kind === 'zombie' || fault.kind === 'join') await retireFenced(search, injection);
    const settled = await new Settling(search, batch, injection).wait();
    if (settled.readError !== null) throw new UnreadableError(settled.readError.message);
    const own = feed.sent.slice(first);
    const last = fault.point === BUSY_COMMIT ? await new Settling(search, own, injection).wait() : settled;
    const sightings = judge(rig, feed.sent.slice(since ?? first), last, injection.message?.id);
    const hasFired = fault.kind === 'none' || (injection.hasFired && !isAlone);
    if (debug.enabled) trace(`${faultName(fault)}${hasFired ? '' : ', not reached'}`, conversation.history);
    return { fault, size, hasFired, batch: own, sightings, settled: last };
  } finally {
    injection.end();
    if (profile.singleInstance !== null) for (const older of rig.running.slice(0, -1)) older.kill();
  }
}

/** The effects could not be read, so nothing can be said about the run. */
export class UnreadableError extends Error {}

function trace(title: string, { operations }: History): void {
  const lines = operations.map(({ time, process, data }) => `  ${Math.round(time)} ${process}: ${operationText(data)}`);
  debug('%s', [title, ...lines].join('\n'));
}

function withDuplicate(batch: readonly Message[], { point }: Fault): Message[] {
  return point === 'adjacent' ? batch.toSpliced(1, 0, batch[0]!) : [...batch, batch[0]!];
}

/** An instance that shares its identity with a newer one is fenced. Its operator would stop it. */
async function retireFenced({ rig, profile }: Search, injection: Injection): Promise<void> {
  await rig.until(() => injection.hasFired || rig.running.length === 0, 1000 + 2 * profile.workMs);
  await rig.until(() => !injection.isActive, START_MS_MAX);
  if (profile.singleInstance === null) return;
  await rig.until(() => rig.running.length < 2, 1000 + profile.workMs);
  for (const older of rig.running.slice(0, -1)) {
    older.kill();
    rig.conversation.noteFault(older.name, 'SIGKILL', `${older.name} had been replaced, and was stopped.`);
  }
}

/** Leaves the given number of instances running, if the service allows it. The newest ones stay. */
async function arrange({ rig, profile }: Search, count: 1 | 2): Promise<void> {
  for (const older of rig.running.slice(0, -count)) older.kill();
  await rig.until(() => rig.instances.length === rig.running.length, START_MS_MAX);
  await rig.supervise();
  await rig.until(() => rig.running.length === 0 || rig.running.some(({ isReady }) => isReady), START_MS_MAX);
  if (count === 1 || profile.singleInstance !== null) return;
  if (rig.running.length < 2) await rig.startInstance();
  const isSharing = (): boolean => rig.running.every(({ positions }) => positions.size > 0);
  await rig.until(() => rig.running.length < 2 || isSharing(), PAIR_MS_MAX + 2 * rig.startMs);
}

/** Clears a stuck service: the group skips its backlog, and `--reset` clears its state. */
export async function recover({ rig }: Search): Promise<void> {
  const { conversation, cluster, settings } = rig;
  for (const instance of rig.running) instance.kill();
  await rig.until(() => rig.instances.length === 0, START_MS_MAX);
  await rig.reset();
  if (settings.send !== undefined) return;
  const topic = cluster.nameOf(settings.topic!);
  const ends = conversation.log.map(({ length }, partition) => ({ topic, partition, offset: length }));
  for (const group of conversation.traits.groups) {
    await cluster.admin.alterConsumerGroupOffsets(cluster.nameOf(group), ends).catch(() => {});
    for (const { partition, offset } of ends) conversation.commit(group, partition, offset);
  }
}
