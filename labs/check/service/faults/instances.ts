/** Starts and stops further instances of a service, for the faults that need two. */
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import type { When } from '../phrases/parts.ts';
import type { Deed } from '../phrases/sentence.ts';
import type { Instance } from '../rig/instance.ts';
import {
  HEARTBEAT_WAIT_MS,
  JOIN_MS_MAX,
  REACTION_MS,
  RETRY_MS,
  SHORT_HOLD_MS,
  START_MS_MAX,
  TIMER_MS,
} from '../timing.ts';
import type { Moment, Scene } from './plugin.ts';
import { isWork, quietMsOf, type Search } from './profile.ts';
import { awaitExit, hold, killIfOvertaken, note, requestName } from './steps.ts';

const ERROR_CHARACTERS_MAX = 200;

/** Also records whether the two instances can coexist. If the second does not join, the fault was not tried. */
export async function startSecond(
  scene: Scene,
  first: Instance,
  isUp = (second: Instance): boolean => second.joinAtMs !== null,
): Promise<Instance> {
  const { rig, profile } = scene;
  const second = await rig.startInstance(first.service);
  second.isDelayed = true;
  const msMax = 2 * rig.startMs + 5000;
  await rig.until(() => isUp(second) || !second.isAlive, msMax);
  if (second.joinAtMs === null) {
    const reason =
      second.exit === null
        ? `A second instance did not ${rig.settings.brokerDefinition.hints.join} within ${Math.round(msMax / 1000)} s.`
        : exitOf(second);
    if (second.exit !== null) profile.singleInstance.set(first.service, { reason, isFenced: false });
    // A paused instance can hold a lock that the second needs in order to start.
    scene.skip(reason, second.exit !== null || first.isPaused);
    return second;
  }
  await rig.until(() => second.session.isMember || !second.isAlive, SHORT_HOLD_MS);
  if (second.session.identities?.some((id) => first.session.identities?.includes(id))) {
    const reason = 'Instances share a group.instance.id or transactional.id, so each fences the one before.';
    profile.singleInstance.set(first.service, { reason, isFenced: true });
  }
  return second;
}

function exitOf({ exit, output }: Instance): string {
  const lines = output.map((line) => line.trim()).filter((line) => line !== '');
  const isPortTaken = lines.some((line) => /EADDRINUSE|already in use/i.test(line));
  const line =
    lines.findLast((each) => /error|exception|fail|fatal|in use|lock/i.test(each) && !each.startsWith('at ')) ??
    lines.at(-1);
  const shown = line === undefined ? ' without output.' : `: "${line.slice(0, ERROR_CHARACTERS_MAX)}".`;
  return `A second instance ${exit}${shown}${isPortTaken ? ' Give each instance its own port with {port}.' : ''}`;
}

/** Waits until every instance of a service has a partition, or one has ended. Returns whether there are two. */
export async function awaitSharing({ rig, profile }: Search, service: string): Promise<boolean> {
  const isSharing = (): boolean => {
    const instances = rig.runningOf(service);
    const owners = instances.filter(({ positions }) => positions.size > 0).length;
    const isSettled = instances.every(({ joinAtMs }) => rig.now() - (joinAtMs ?? Infinity) > HEARTBEAT_WAIT_MS);
    // With one partition, one instance stays idle.
    const hasOnePartition =
      rig.conversation.offsets.inputs.size > 0 &&
      service === rig.settings.services[0]!.name &&
      rig.settings.partitions === 1;
    return (
      owners === instances.length || (owners > 0 && isSettled && (hasOnePartition || rig.settings.services.length > 1))
    );
  };
  const isOver = (): boolean => rig.runningOf(service).length < 2 || profile.singleInstance.has(service);
  await rig.until(() => isOver() || isSharing(), JOIN_MS_MAX + 2 * rig.startMs);
  return !isOver();
}

/** Waits until an instance has done what it can. It may be blocked by a lock of the other instance. */
export async function workOf({ rig, profile }: Search, instance: Instance): Promise<void> {
  const isIdle = (): boolean => rig.now() - rig.conversation.activeAtMs > SHORT_HOLD_MS + quietMsOf(profile);
  const hasHadTime = (): boolean => rig.now() - (instance.readyAtMs ?? 0) > profile.timed.workMs;
  await rig.until(() => !instance.isReady || (isIdle() && hasHadTime()), TIMER_MS + 2 * profile.workMs);
}

export function canStopGracefully(): boolean {
  return platformHas('sigterm');
}

export async function stopGracefully(search: Search, instance: Instance, fact: Deed): Promise<void> {
  if (!canStopGracefully()) return killWhenIdle(search, instance);
  search.rig.conversation.noteFault(instance.name, 'SIGTERM', fact);
  instance.signal('SIGTERM');
  await awaitExit(search, instance);
}

/** The nearest thing to a clean stop without SIGTERM. The work that it still interrupts cannot fail the check. */
async function killWhenIdle({ rig, feed, profile }: Search, instance: Instance): Promise<void> {
  const { conversation } = rig;
  const isIdle = (): boolean => rig.now() - conversation.activeAtMs > quietMsOf(profile);
  await rig.until(() => !instance.isAlive || (conversation.isAllCommitted && isIdle()), TIMER_MS);
  if (!instance.isAlive) return;
  for (const { id, places } of feed.sent)
    if (!places.every((each) => conversation.consumption.isPast(each))) profile.interrupted.add(id);
  instance.kill();
  conversation.noteFault(instance.name, 'removed', { type: 'killed', when: { type: 'idle' }, isSpare: true });
}

/** Stops every instance cleanly, and starts the service again without the offsets that mqlab supplies to a new group. */
export async function restartUnaided(search: Search, meanwhile: () => Promise<void> | void): Promise<void> {
  const { rig } = search;
  const { conversation } = rig;
  const { groupStart, offsets } = conversation;
  const fact: Deed = { type: 'signaled', signal: 'SIGTERM', when: { type: 'idle' } };
  await Promise.all(rig.running.map((instance) => stopGracefully(search, instance, fact)));
  await rig.until(() => rig.instances.length === 0, START_MS_MAX);
  await meanwhile();
  // An empty map keeps the start of the topics between services.
  conversation.groupStart &&= new Map();
  try {
    await startAll(search);
    const lanes = (): number => rig.running.reduce((sum, { positions }) => sum + positions.size, 0);
    await rig.until(() => lanes() >= offsets.ends.length, REACTION_MS);
  } finally {
    conversation.groupStart = groupStart;
  }
}

/** If crashes are not being checked, stopping an instance must not look like one. */
export function retiresGracefully({ rig, profile }: Search): boolean {
  return profile.isGraceful === true || !rig.settings.faults.concerns.includes('crashes');
}

/** Stops an instance that is no longer needed. */
export async function retire(search: Search, instance: Instance, when: When = { type: 'idle' }): Promise<void> {
  const { conversation } = search.rig;
  if (!retiresGracefully(search)) {
    instance.kill();
    return conversation.noteFault(instance.name, 'removed', { type: 'killed', when, isSpare: true });
  }
  await search.rig.until(() => conversation.isAllCommitted, TIMER_MS);
  await stopGracefully(search, instance, { type: 'signaled', signal: 'SIGTERM', when });
}

/** The next run then has new instances. It replaces those of a stuck service by itself. */
export async function retireAll(search: Search): Promise<void> {
  if (!search.profile.isBlocked) for (const instance of search.rig.running) await retire(search, instance);
}

/** Leaves the newest `count` instances of a service running. */
export async function retireOlder(search: Search, service: string, count = 1): Promise<void> {
  for (const older of search.rig.runningOf(service).slice(0, -count)) await retire(search, older);
}

/** Starts a second instance of a service, unless it has one or is known not to run twice. */
export async function addSecond(scene: Scene, service: string): Promise<void> {
  const [first, second] = scene.rig.runningOf(service);
  if (first !== undefined && second === undefined && !scene.profile.singleInstance.has(service))
    await startSecond(scene, first);
}

/** Starts each service that has no instance, and waits until all are ready or one has exited. */
export async function startAll({ rig }: Search): Promise<void> {
  await rig.supervise();
  await rig.until(() => rig.isUp || rig.running.length < rig.settings.services.length, rig.restartMsMax);
}

/** Stalls all work of the instance while `change` causes a rebalance, until the instance has had time to react. */
export async function duringRebalance(
  moment: Moment,
  release: () => void,
  change: () => Promise<Instance | undefined>,
): Promise<void> {
  const { rig, call, profile } = moment;
  const { instance } = call;
  let resume = (): void => {};
  const stalled = new Promise<void>((resolve) => {
    resume = resolve;
  });
  const stall = (other: Moment['call']) => (other.instance === instance && isWork(other) ? stalled : 'pass');
  const isHeld = moment.request === 'held';
  if (moment.request !== 'failing') rig.conversation.interceptors.add(stall);
  try {
    if (isHeld) note(moment, 'delayed', { type: 'all-delayed', request: requestName(moment) });
    const sinceMs = rig.now();
    let second: Instance | undefined;
    let isChanged = false;
    const changed = change()
      .then((started) => (second = started))
      .finally(() => (isChanged = true));
    await Promise.all([changed, hold(moment, () => isChanged, rig.settings.timeLimitMs)]);
    const hasNoticed = (): boolean =>
      instance.rebalanceAtMs > sinceMs || second?.isReady === true || second?.isAlive === false;
    if (await killIfOvertaken(moment, hasNoticed, HEARTBEAT_WAIT_MS)) return;
    if (await killIfOvertaken(moment, () => false, RETRY_MS)) return;
    if (second !== undefined) await workOf(moment, second);
    if (isHeld && instance.isAlive) note(moment, 'arrives', { type: 'all-arrived' });
  } finally {
    rig.conversation.interceptors.delete(stall);
    release();
    resume();
  }
  // The rest of the rebalance belongs to this run.
  const isOver = (): boolean =>
    rig.running.every(({ isReady }) => isReady) || profile.singleInstance.has(instance.service);
  await rig.until(isOver, HEARTBEAT_WAIT_MS);
}
