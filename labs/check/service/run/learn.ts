/**
 * Learns what one message does, from a few batches without faults. The first also contains the service's migrations
 * and its shared rows.
 *
 * Invariant: something that changed but is not judged is listed in `rig.accounts`.
 */

import { shellQuoted } from '@mqlab/bench/cleanup/shell-word.ts';
import type { Search } from '../faults/profile.ts';
import { groupBy } from '../group-by.ts';
import { CheckSetupError } from '../result.ts';
import { IGNORED } from '../rig/accounts.ts';
import type { EffectSource } from '../rig/effect-source.ts';
import { checkNamed, isIgnored, names } from '../rig/expectations.ts';
import type { Message } from '../rig/messages.ts';
import { readEffects } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import { isTotal, type Total } from '../rig/totals.ts';
import { editsBetween } from '../stores/difference.ts';
import { collectionIn, entriesOf, type Learned, setAside, unaccounted, usageIn } from '../stores/effect.ts';
import { type Batch, measure, type StateEffect } from '../stores/learn.ts';
import { isFailureRecord } from '../stores/names.ts';
import { type Collection, changedBetween, type Snapshot, type Subject } from '../stores/state.ts';
import { judgedNames, listBackground } from './accounting.ts';
import { beforeStall } from './before-stall.ts';
import { noEffectsError } from './explain-setup.ts';
import { awaitLateWork, awaitNextStep, expectLateWork, watchForLateWork } from './late-work.ts';
import { learnOutputs, listAnonymous, type OutputBatch } from './outputs.ts';
import { Stillness, snapshotOf } from './stillness.ts';
import { addedTextsIn, candidatesOf } from './traffic.ts';

const LATER_SIZES = [4, 7];
const REPEATED_RECORDS = 5;

type Observed = Omit<Batch, 'subjects'> & OutputBatch;

/**
 * Adds the effects to the rig. Returns the messages that it gave.
 * @throws CheckSetupError if there is no effect.
 */
export async function learnEffects(search: Search, first: readonly Message[], origin: Snapshot): Promise<Message[]> {
  const { rig } = search;
  const watch = new Stillness(search);
  const early = await observeBatches(search, watch, first, origin);
  // A relay that begins late does the work for several batches at once, so they count as the first one.
  const isPremature = early.length > 1 && !watch.hasGivenUp && (await resumesWork(search, watch));
  const given = early.flatMap(({ subjects }) => subjects);
  if (isPremature) {
    await watch.wait();
    expectLateWork(search);
    await awaitLateWork(search, given);
  }
  const batches = isPremature ? await observeBatches(search, watch, given, origin) : early;
  if (!watch.hasGivenUp) watchForLateWork(search);
  const finished = watch.hasGivenUp ? beforeStall(rig, batches) : undefined;
  const samples = finished ?? batches;
  await learnOutputs(rig, watch.isBroken && !finished ? [] : candidatesOf(rig), samples);
  if (samples.length > 1 && rig.stores) await learnStores(search, watch, samples);
  dropIgnored(search);
  listBackground(rig);
  rig.conversation.background.learningMs = rig.clock.real() - rig.startedAtMs;
  const judged = judgedNames(rig);
  const isExpected = (name: string): boolean =>
    [...rig.settings.expectations.keys()].some((each) => each !== '*' && names(each, name));
  const isAmount = (name: string): boolean =>
    rig.stores?.effects.some((each) => each.name === name && each.isRunningAmount) === true;
  const isWork = (name: string): boolean => !isFailureRecord(name.split('.')[0]!) || isExpected(name) || isAmount(name);
  if (!judged.some(isWork)) throw noEffectsError(search, first, judged);
  await readEffects(rig);
  const done = new Set(finished?.flatMap(({ subjects }) => subjects));
  rig.totals.checkpoint((each) => finished === undefined || done.has(each));
  return batches.flatMap(({ subjects }) => subjects);
}

async function resumesWork(search: Search, watch: Stillness): Promise<boolean> {
  if (await watch.awaitFirstPoll()) return true;
  if (search.rig.settings.hasLateWork) await awaitNextStep(search);
  return search.rig.settings.hasLateWork === true;
}

async function observeBatches(
  search: Search,
  watch: Stillness,
  first: readonly Message[],
  origin: Snapshot,
): Promise<Observed[]> {
  const { rig, feed } = search;
  await watch.wait();
  const batches = [
    { before: origin, after: await snapshotOf(rig, true), subjects: first, anonymous: await listAnonymous(rig) },
  ];
  checkReadable(batches[0]!.after, rig);
  if (first.every(({ deadLetter }) => deadLetter !== undefined) || watch.isBroken) return batches;
  const observe = async (size: number): Promise<Observed> => {
    const subjects = Array.from({ length: size }, (_, at) => feed.createIn(at < 3 ? 0 : at % feed.source.lanes));
    feed.give(subjects);
    await awaitLateWork(search, subjects);
    const after = await watch.wait(watch.laterStillMs);
    return { before: batches.at(-1)!.after, after, subjects, anonymous: await listAnonymous(rig) };
  };
  for (const size of LATER_SIZES) batches.push(await observe(size));
  const hasChanged = ({ before, after }: Observed): boolean => changedBetween(before, after).length > 0;
  if (rig.settings.input === undefined || !hasChanged(batches.at(-1)!)) return batches;
  // While all customers differ, an upsert looks like an insert.
  rig.conversation.messages.rewind(REPEATED_RECORDS);
  const repeated = await observe(REPEATED_RECORDS);
  // Otherwise the service deduplicates on another field than the id.
  return hasChanged(repeated) ? [...batches, repeated] : batches;
}

/** @throws CheckSetupError if the service writes to a table that the reader has no privilege for. */
function checkReadable(snapshot: Snapshot, { settings }: Rig): void {
  for (const { store, name, problem } of snapshot.collections) {
    if (!/\bthe user\b/.test(problem ?? '') || !usageIn(snapshot, store, name) || isIgnored(name, settings)) continue;
    throw new CheckSetupError(
      `Cannot read ${store}, ${name}: ${problem}. Add --reader ${store}=URL with another user, or --ignore ${shellQuoted(name)}.`,
    );
  }
}

async function learnStores(search: Search, watch: Stillness, batches: readonly Observed[]): Promise<void> {
  const { rig } = search;
  const { settings, accounts } = rig;
  const stores = rig.stores!;
  const named = [...settings.expectations.keys()].map((each) => each.toLowerCase());
  const { effects, masked } = stores.learn(typicalOf(batches, rig), {
    isSequence: settings.sequence !== undefined,
    isExpected: (name) => name !== '*' && named.includes(name.toLowerCase()),
  });
  accounts.add(masked);
  const isOwn = await ownEffectFilter(search, watch);
  const { background } = rig.conversation;
  const isUnprompted = ({ name, collection }: StateEffect): boolean => background.changes(collection, name);
  sampleTables(rig, batches);
  const problemOf = (effect: StateEffect): Learned | undefined => {
    const { name, kind, isRunningAmount } = effect;
    if (!isOwn(effect)) return setAside(name, 'written by the setup');
    if (kind !== 'total' || isRunningAmount || !isUnprompted(effect)) return undefined;
    return unaccounted(name, 'it also changes while there is no message');
  };
  const readerOf = (effect: StateEffect): EffectSource | Total =>
    effect.kind === 'total' ? stores.totalOf(effect) : stores.sourceOf(effect);
  for (const effect of effects) {
    const [problem, reader] = [problemOf(effect), readerOf(effect)];
    if (problem !== undefined) {
      accounts.add(problem.masked);
      rig.setAside.push({ effect: reader });
    } else if (isTotal(reader)) rig.totals.effects.push(reader);
    else rig.sources.push(reader);
  }
  for (const { name } of stores.latest.collections)
    if (!effects.some(({ kind, collection }) => kind === 'total' && collection === name)) background.detach(name);
  for (const effect of stores.overruled.filter((each) => problemOf(each) === undefined)) {
    const { store, collection } = effect;
    const { isShortLived } = collectionIn(stores.latest, store, collection).schema;
    rig.setAside.push({ effect: readerOf(effect), judgedIf: 'named', ...(isShortLived && { group: collection }) });
  }
}

function sampleTables({ conversation, stores }: Rig, batches: readonly Batch[]): void {
  for (const { store, name } of stores!.latest.collections) {
    const samples = batches.slice(1).map(({ before, after, subjects }) => {
      const edits = editsBetween(collectionIn(before, store, name), collectionIn(after, store, name));
      return { messages: subjects.length, texts: addedTextsIn(edits) };
    });
    conversation.background.samples.set(name, samples);
  }
}

/** A bug can lose or duplicate messages without any fault. What one message does is learned from the others. */
function typicalOf(batches: readonly Batch[], { settings }: Rig): readonly Batch[] {
  const idsIn = ({ entries }: Collection): Set<string> => new Set(entries.flatMap(({ ids }) => ids));
  // A capped list, or an account that names its last order, loses ids without any bug.
  const collections = batches.at(-1)!.after.collections.filter((last) => {
    const kept = idsIn(last);
    return batches.every(({ after }) =>
      [...idsIn(collectionIn(after, last.store, last.name))].every((id) => kept.has(id)),
    );
  });
  const countsOf = ({ id }: Subject): number[] =>
    collections.map((each) => entriesOf(each, id).filter(({ ids }) => ids.length === 1).length);
  const subjects = batches.flatMap((batch) => batch.subjects);
  const withEntries = subjects.filter((each) => countsOf(each).some(Boolean));
  const [typical = []] = [...groupBy(withEntries, (each) => countsOf(each).join()).values()].sort(
    (a, b) => b.length - a.length,
  );
  const usual = typical[0] === undefined ? [] : countsOf(typical[0]);
  // A row for a whole batch may name one of its messages. That is no deviation of the others.
  const isTypical = (subject: Subject): boolean =>
    countsOf(subject).every((count, at) => usual[at] === 0 || count === usual[at]);
  if (settings.input !== undefined || typical.length < subjects.length / 3) return batches;
  return batches.map((batch) => ({ ...batch, subjects: batch.subjects.filter(isTypical) }));
}

/** @throws CheckSetupError if `--expect` names no effect, or `--ignore` all of them. */
export function checkExpectations(search: Search): void {
  const { accounts, settings } = search.rig;
  dropIgnored(search);
  // The service may write a topic only under faults, so the end of the search checks those.
  const patterns = [...settings.expectations.keys()].filter((each) => !/^(topic|queue|exchange) [^*]+$/.test(each));
  checkNamed(patterns, judgedNames(search.rig), accounts.rows);
}

function dropIgnored({ rig }: Search): void {
  for (const name of rig.dropEffects((each) => isIgnored(each, rig.settings), 'matched'))
    rig.accounts.add(setAside(name, IGNORED).masked);
}

/** An entity that is only set up shows which effects are those of the setup. */
async function ownEffectFilter(search: Search, watch: Stillness): Promise<(effect: StateEffect) => boolean> {
  const { rig, feed } = search;
  if (rig.settings.setup === undefined || rig.stores === undefined || watch.isBroken) return () => true;
  const before = rig.stores.latest;
  const control = feed.createIn(0);
  control.records = control.records.filter(({ step }) => step.isSetup);
  await feed.setUpOnly(control);
  const after = await watch.wait(watch.laterStillMs);
  return (effect) => {
    if (effect.kind !== 'total') return measure(effect, after, [control]).byId?.get(control.id)?.times !== 1;
    return (
      Math.abs(measure(effect, after, []).total! - measure(effect, before, []).total! - effect.amountOf(control)) > 1e-9
    );
  };
}
