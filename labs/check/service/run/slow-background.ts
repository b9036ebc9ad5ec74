/**
 * Finds the background traffic that the run without faults cannot show: metrics every 30 s, or an event at a shutdown.
 *
 * It watches the service without giving it a message, and only if such a write would make the check inconclusive.
 */

import { destinationIn } from '../broker-terms.ts';
import { startAll, stopGracefully } from '../faults/instances.ts';
import type { Search } from '../faults/profile.ts';
import { BACKGROUND } from '../rig/background.ts';
import { type EffectSource, nameOf } from '../rig/effect-source.ts';
import type { Rig } from '../rig/rig.ts';
import { ONLY_UNDER_FAULTS } from '../stores/audit.ts';
import { unaccounted } from '../stores/effect.ts';
import { READ_INTERVAL_MS_MAX, START_MS_MAX, TIMER_MS } from '../timing.ts';
import { listBackground, whyNoOutput } from './accounting.ts';
import { candidatesOf, Traffic } from './traffic.ts';

export async function awaitSlowBackground(search: Search): Promise<void> {
  const { rig } = search;
  const { accounts, conversation, stores, settings } = rig;
  const { background } = conversation;
  const open = accounts.rows.filter(({ status }) => status === 'unaccounted');
  if (open.length === 0) return;
  const sources = await outputsWithoutIds(
    rig,
    open.map(({ name }) => name),
  );
  const tables = (stores?.latest.collections ?? []).filter(({ entries }) =>
    entries.some(({ ids }) => ids.length === 0),
  );
  const names = [...sources.map(nameOf), ...tables.map(({ name }) => name)].filter((name) => !background.has(name));
  const ownerOf = (row: string): string | undefined =>
    names.find((name) => row.startsWith(name) && /^($|[.[]| \()/.test(row.slice(name.length)));
  if (!open.every(({ name }) => ownerOf(name) !== undefined)) return;

  // A timer has already fired, so its interval is no longer than the time until it was noticed.
  const isLearned = open.every(({ reason }) => reason !== ONLY_UNDER_FAULTS);
  const intervalMs = isLearned ? background.learningMs : rig.clock.real() - rig.startedAtMs;
  const patienceMs = Math.max(TIMER_MS, Math.min(intervalMs, settings.lateTimeoutMs));
  const traffic = new Traffic(search, stores?.latest ?? { collections: [] });
  const look = async (): Promise<unknown> => {
    const atMs = rig.now();
    return traffic.look((await stores?.refresh().catch(() => stores.latest)) ?? { collections: [] }, atMs, sources);
  };
  if (!isLearned && sources.length > 0 && rig.starts > settings.services.length) await cycleInstances(search, sources);
  await look();
  const beganMs = rig.now();
  const isDue = (name: string): boolean =>
    !background.has(name) &&
    !background.lifecycle.has(name) &&
    rig.now() - Math.max(beganMs, traffic.changedAtMs.get(name) ?? 0) < patienceMs;
  const owners = open.map(({ name }) => ownerOf(name)!);
  while (owners.some(isDue) && rig.now() - beganMs < 2 * (patienceMs + TIMER_MS)) {
    await rig.supervise();
    await rig.wait(READ_INTERVAL_MS_MAX);
    await look();
  }
  listBackground(rig);
}

/** Starts and stops instances that get no message. What they send is caused by none. */
async function cycleInstances(search: Search, sources: readonly EffectSource[]): Promise<void> {
  const { rig, profile } = search;
  const { conversation } = rig;
  const sizes = (): Promise<number[]> =>
    Promise.all(sources.map(async (each) => (await each.read().catch(() => [])).length));
  const stopAll = async (): Promise<void> => {
    const fact = { type: 'signaled', signal: 'SIGTERM', when: { type: 'idle' } } as const;
    await Promise.all(rig.running.map((instance) => stopGracefully(search, instance, fact)));
    await rig.until(() => rig.instances.length === 0, START_MS_MAX);
  };
  await rig.until(() => conversation.isAllCommitted, TIMER_MS);
  await stopAll();
  const [before, beganMs] = [await sizes(), rig.now()];
  await startAll(search);
  for (const { service } of rig.running.filter((each) => !profile.singleInstance.has(each.service))) {
    const second = await rig.startInstance(service);
    second.isDelayed = true;
    await rig.until(() => second.isReady || !second.isAlive, 2 * rig.startMs + TIMER_MS);
  }
  await stopAll();
  const after = await sizes();
  const hasHadMessages = search.feed.sent.some(({ seenAtMs }) => seenAtMs > beganMs);
  for (const [at, source] of sources.entries())
    if (!hasHadMessages && after[at]! > before[at]!) conversation.background.lifecycle.add(nameOf(source));
  await startAll(search);
}

/** An output that had only background traffic can get messages under faults, and is then no longer accounted for. */
export async function auditBackground(rig: Rig): Promise<void> {
  const rows = rig.accounts.rows.filter(({ reason }) => reason === BACKGROUND);
  for (const source of candidatesOf(rig)) {
    const name = nameOf(source);
    const topic = destinationIn(name);
    if (rows.every((row) => row.name !== name) || (topic !== undefined && whyNoOutput(topic, rig))) continue;
    if (await hasIds(source, rig)) rig.accounts.add(unaccounted(`${name} (with an id)`, ONLY_UNDER_FAULTS).masked);
  }
}

async function outputsWithoutIds(rig: Rig, rows: readonly string[]): Promise<EffectSource[]> {
  const found: EffectSource[] = [];
  for (const source of candidatesOf(rig)) {
    const name = nameOf(source);
    if (rows.includes(`${name} (without the id)`) || (rows.includes(name) && !(await hasIds(source, rig))))
      found.push(source);
  }
  return found;
}

async function hasIds(source: EffectSource, { conversation }: Rig): Promise<boolean> {
  return (await source.read().catch(() => [])).some(({ text }) => conversation.messages.in(text).length > 0);
}
