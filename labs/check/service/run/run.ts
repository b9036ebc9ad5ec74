/**
 * One run of a scenario:
 *
 *     load ── inject ── heal ── probe ── final read
 *
 * The instance that a run leaves behind serves the next one, so a restart is paid for once.
 */

import { debuglog } from 'node:util';
import { addSecond, awaitSharing, retire, retireOlder, startAll } from '../faults/instances.ts';
import { definitionOf, pluginOf } from '../faults/list.ts';
import { BUSY_COMMIT, isWorkload, TIMED } from '../faults/plugin.ts';
import { FULL_SIZE, type Search, START_MS_MAX } from '../faults/profile.ts';
import { durationOf } from '../faults/random/plan.ts';
import { overwrittenIn } from '../judge/erasure.ts';
import type { History } from '../judge/history.ts';
import type { Sighting } from '../judge/sightings.ts';
import type { Suspicion } from '../judge/suspicions.ts';
import { type Fault, faultName, isFaultless } from '../plan/fault.ts';
import type { Instance } from '../rig/instance.ts';
import type { Message } from '../rig/messages.ts';
import { checkpoint, isMissing, readEffects, unreadable } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import { PROBE_INTERVAL_MS, SESSION_MS, TIMER_MS } from '../timing.ts';
import { judged } from './case.ts';
import { Injection } from './injection.ts';
import { rejectInterrupted } from './interrupted.ts';
import { hasDecisions, touchedIn } from './marks.ts';
import { idsOf, record } from './observe.ts';
import { touchedOn } from './touched.ts';
import { awaitMessages, type Patience, type Settled, withReads } from './wait.ts';
import { Watch } from './watch.ts';

/** `NODE_DEBUG=mqlab-check` prints the history of every run. */
const debug = debuglog('mqlab-check');
const OUTPUT_LINES = 5;

export interface Run {
  readonly fault: Fault;
  readonly size: number;
  /** False if the service never reached the fault's point, or the fault could not happen there. */
  readonly hasFired: boolean;
  readonly skipped?: Injection['skipped'];
  readonly proposals?: readonly Fault[];
  /** The suspicion for which an instance was killed. */
  readonly confirmed?: Suspicion | undefined;
  readonly batch: readonly Message[];
  readonly history: History;
  readonly sightings: readonly Sighting[];
  readonly settled: Settled;
  /** It has left to the next run to show that the service still works. */
  readonly isUnprobed?: boolean;
  /** The last lines of the service's output when the run ended. */
  readonly output?: readonly string[];
}

interface RunOptions {
  /** The next run needs two instances. */
  readonly keepsPair?: boolean;
  /** Another run follows, and shows whether a restarted service works. */
  readonly isFollowed?: boolean;
  readonly patience?: Patience;
  /** It has no fault, and needs no probe. */
  readonly isControl?: boolean;
}

export function fullSizeOf(fault: Fault, search: Search): number {
  const { kind, point } = fault;
  if (point.startsWith(TIMED) || point === BUSY_COMMIT) return search.profile.timed.size;
  return pluginOf(kind).size?.(search, fault) ?? FULL_SIZE;
}

/** @param since The position in `feed.sent` from which messages are judged. Default: only those of this run. */
export async function run(
  search: Search,
  fault: Fault,
  size: number,
  since?: number,
  options: RunOptions = {},
): Promise<Run> {
  const { rig, feed, profile } = search;
  const { conversation, settings } = rig;
  const plugin = pluginOf(fault.kind);
  const service = fault.service ?? settings.services[0]!.name;
  if (profile.isBlocked) await recover(search);
  await plugin.prepare?.(search, fault);
  await arrange(search, plugin.needsPair || fault.plan?.instances === 2 ? service : null);
  const oldest = rig.runningOf(service)[0];
  const first = feed.sent.length;
  const batch = isWorkload(fault.point) ? [] : feed.create(size);
  const watch = new Watch(search, fault.watches);
  if (fault.watches !== undefined) watch.start();
  const injection = new Injection(search, fault, batch, size);
  try {
    if (plugin.needsPair) await pairUp(injection, service);
    conversation.beginRun();
    profile.duplicated.before = profile.duplicated.latest;
    injection.start();
    await retireFenced(search, injection, service);
    const stuckMs = profile.stuckMs + backoffMsOf(fault, rig);
    const patience = { stuckMs, ...options.patience };
    let settled = readable(await awaitMessages(search, batch, injection, patience));
    const hasFired =
      fault.kind === 'none' || watch.confirmed !== undefined || (injection.hasFired && injection.skipped === null);
    injection.end();
    plugin.finish?.(injection.scene);

    const judge = (): Pick<Run, 'history' | 'sightings'> => {
      markBadRecords(search, feed.sent.slice(first), isFaultless(fault));
      const overwritten = overwrittenIn(conversation.history);
      const messages = feed.sent.filter(
        (each, at) => at >= (since ?? first) || (overwritten.has(each.id) && !profile.discarded.has(each)),
      );
      return judged(search, watch.played(fault), messages, settled, injection.message?.id);
    };
    let result = judge();
    const sufferer = injection.instance ?? oldest;
    const isOpen = settled.stuck.length === 0 && (result.sightings.length === 0 || settings.all === true);
    // The next run also shows whether a single instance works, which saves a slow service half of its time.
    const isWorthProbing = sufferer?.isAlive && (profile.workMs < TIMER_MS / 2 || rig.runningOf(service).length > 1);
    // It may take a further message to flush one that is held, so the wait for that must not begin without one.
    const isFollowed = options.isFollowed === true && !batch.some(({ id }) => profile.ledger.entries.has(id));
    const isUnprobed = isOpen && (options.isControl === true || (!isWorthProbing && isFollowed));
    if (isOpen && !isUnprobed) {
      if (!options.keepsPair && fault.plan === undefined) await keepOnly(search, sufferer, service);
      const ignoresTotals = settled.readings.shortfall?.withHeld === true;
      const probed = await probe(search, injection, { ...patience, ignoresTotals });
      settled = withReads(search, probed, [...settled.reads!, ...probed.reads!]);
      result = judge();
    }
    if (debug.enabled) trace(`${faultName(fault)}${hasFired ? '' : ', not reached'}`, result.history, search);
    rejectInterrupted(search, result.sightings);
    for (const each of isFaultless(fault) ? [] : touchedIn(result.history, feed.sent.slice(first)))
      touchedOn(rig).set(each, { fault: watch.played(fault), size });
    const { skipped, proposals } = injection;
    profile.isBlocked = settled.stuck.length > 0;
    // A total can be split only where nothing is outstanding.
    const isOutstanding = [...rig.totals.open].some((each) => isMissing(each, settled.readings, rig));
    if (result.sightings.length === 0 && !isOutstanding) checkpoint(rig, settled.readings);
    return {
      fault: watch.played(fault),
      confirmed: watch.confirmed,
      size,
      hasFired,
      isUnprobed,
      skipped,
      proposals,
      batch: feed.sent.slice(first),
      settled,
      output: lastOutputOf(rig),
      ...result,
    };
  } finally {
    watch.stop();
    injection.end();
  }
}

export function lastOutputOf({ latest }: Rig): string[] {
  return (latest?.output ?? []).filter((line) => line.trim() !== '').slice(-OUTPUT_LINES);
}

/** A client's backoff grows with the length of a fault. */
function backoffMsOf({ kind, plan }: Fault, { settings }: Rig): number {
  if (plan !== undefined) return Math.max(SESSION_MS, durationOf(plan));
  const definition = definitionOf(kind);
  return definition?.backoffMs?.(settings) ?? (definition?.outlasts === '--outage' ? settings.outageMs : 0);
}

function readable(settled: Settled): Settled {
  return settled.readError === null ? settled : unreadable(settled.readError);
}

function trace(title: string, history: History, { rig }: Search): void {
  const events = history.filter(({ type }) => type !== 'read');
  const lines = events.map(
    ({ atMs, process, ...data }) => `  ${Math.round(atMs)} ${process}: ${JSON.stringify(data).slice(0, 300)}`,
  );
  debug('%s', rig.mask([title, ...lines].join('\n')));
}

/** A record of the user's that the service dead-letters without any fault is poison, in this run and in later ones. */
export function markBadRecords({ rig, profile }: Search, messages: readonly Message[], isFaultFree: boolean): void {
  if (rig.settings.input === undefined) return;
  for (const message of messages.filter(({ deadLetter, isPoison }) => deadLetter !== undefined && !isPoison)) {
    const record = rig.conversation.messages.generalize(message.value);
    if (isFaultFree) profile.badRecords.add(record);
    message.isPoison = profile.badRecords.has(record);
  }
}

/**
 * Gives new messages until one has taken effect in every partition. The first ones may still meet a broken connection
 * in a pool, and be dead-lettered or, if the guarantee allows it, lost.
 */
async function probe(search: Search, injection: Injection, patience: Patience): Promise<Settled> {
  const { rig, feed } = search;
  // The first round may have waited for a timer of the service.
  let beganMs: number | undefined;
  for (let batch = feed.createRound(); ;) {
    feed.give(batch);
    const settle = async (usual: Patience): Promise<Settled> =>
      readable(await awaitMessages(search, batch, injection, { ...usual, ...patience, isProbe: true }));
    let settled = await settle({});
    // No wait gives a rejected order the effects of an accepted one. The examiner tells that from a failure.
    if (await hasDecisions(rig, batch, settled.readings)) return settled;
    const isHeld = batch.some(({ id }) => search.profile.ledger.entries.has(id));
    if (isHeld && settled.stuck.length + settled.skipped.length === 0) settled = await settle({ held: 'await' });
    if (settled.stuck.length > 0 || settled.skipped.length > 0) return settled;
    beganMs ??= rig.now();
    const wait = { kind: 'probes', ids: idsOf(batch), beganAtMs: beganMs, stuckMs: patience.stuckMs! } as const;
    const read = record(search, batch, settled.readings, wait);
    const { entries, deadline } = search.profile.ledger;
    const failed = batch.filter(({ id }) => entries.get(id)?.stage === 'uncommitted');
    if (!deadline) return failed.length === 0 ? settled : withReads(search, settled, [...settled.reads!, read]);
    await rig.wait(PROBE_INTERVAL_MS);
    batch = failed.map(({ partition }) => feed.createIn(partition));
  }
}

/** The instance that suffered the fault must recover by itself, so no other may do its work. */
async function keepOnly(search: Search, sufferer: Instance | undefined, service: string): Promise<void> {
  if (!sufferer?.isAlive) return;
  for (const other of search.rig.runningOf(service)) if (other !== sufferer) await retire(search, other);
}

/** An instance that shares its identity with a newer one is fenced. Its operator would stop it. */
async function retireFenced({ rig, feed, profile }: Search, injection: Injection, service: string): Promise<void> {
  if (!definitionOf(injection.scene.fault.kind)?.startsSecond) return;
  await rig.until(() => !feed.isBusy || injection.hasFired || rig.running.length === 0, profile.stuckMs);
  await rig.until(() => injection.hasFired || rig.running.length === 0, 1000 + 2 * profile.workMs);
  await rig.until(() => !injection.isActive, rig.restartMsMax);
  if (!profile.singleInstance.get(service)?.isFenced) return;
  await rig.until(() => rig.runningOf(service).length < 2, 1000 + profile.workMs);
  for (const older of rig.runningOf(service).slice(0, -1)) {
    older.kill();
    rig.conversation.noteFault(older.name, 'SIGKILL', { type: 'replaced' });
  }
}

/** Leaves one instance of each service running, or up to two of `paired`. The newest ones stay. */
export async function arrange(search: Search, paired: string | null): Promise<void> {
  const { rig } = search;
  for (const { name } of rig.settings.services) await retireOlder(search, name, name === paired ? 2 : 1);
  await rig.until(() => rig.instances.length === rig.running.length, START_MS_MAX);
  await startAll(search);
}

async function pairUp(injection: Injection, service: string): Promise<void> {
  const { scene } = injection;
  await addSecond(scene, service);
  if (injection.skipped === null && (await awaitSharing(scene, service))) return;
  const single = scene.profile.singleInstance.get(service);
  scene.skip(single?.reason ?? 'Two instances did not keep consuming together.', single !== undefined);
  injection.end();
  await retireOlder(scene, service);
}

/** Clears a stuck service: the group skips its backlog, and `--reset` clears its state. */
export async function recover(search: Search): Promise<void> {
  const { rig, feed, profile } = search;
  for (const instance of rig.running) instance.kill();
  await rig.until(() => rig.instances.length === 0, START_MS_MAX);
  const { consumption } = rig.conversation;
  const pastIn = ({ places }: Message): number => places.filter((each) => consumption.isPast(each)).length;
  const before = feed.sent.map(pastIn);
  await rig.reset();
  await feed.source.skipBacklog();
  for (const [at, message] of feed.sent.entries())
    if (rig.settings.reset !== undefined || pastIn(message) !== before[at]) profile.discarded.add(message);
  await arrange(search, null);
  await startOver(search);
  profile.isBlocked = false;
}

/** Forgets what is outstanding in the totals, after a violation has been examined. */
export async function startOver({ rig }: Search): Promise<void> {
  if (rig.totals.all.length > 0) checkpoint(rig, await readEffects(rig).catch(unreadable));
}
