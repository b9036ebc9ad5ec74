/**
 * Learns what one message does, from a few samples without faults. The first also contains the service's migrations
 * and its shared rows.
 *
 * Invariant: something that changed but is not judged is listed in `rig.accounts`.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { shellQuoted } from '@mqlab/core/support/shell-word.ts';
import { FULL_SIZE, type Search } from '../faults/profile.ts';
import { CheckSetupError } from '../result.ts';
import { IGNORED } from '../rig/accounts.ts';
import { type EffectSource, nameOf } from '../rig/effect-source.ts';
import { checkNamed, isIgnored, names } from '../rig/expectations.ts';
import type { Message } from '../rig/messages.ts';
import { appliedOf, type Readings, readEffects } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import { isTotal, type Total } from '../rig/totals.ts';
import { alternativesIn } from '../stores/alternatives.ts';
import type { Collection, Snapshot } from '../stores/collection.ts';
import { editsBetween } from '../stores/difference.ts';
import type { Subject } from '../stores/effect.ts';
import {
  type Batch,
  collectionIn,
  entriesOf,
  type Learned,
  type Reading,
  type StateEffect,
  setAside,
  UNSTEADY,
  unaccounted,
  usageIn,
} from '../stores/effect.ts';
import { growthOf, measure } from '../stores/learn.ts';
import { isFailureRecord } from '../stores/names.ts';
import { judgedNames, listBackground } from './accounting.ts';
import { beforeStall } from './before-stall.ts';
import { noEffectsError } from './explain-setup.ts';
import { learnOutputs } from './outputs.ts';
import { subjectsOf, takeSamples } from './reference.ts';
import { learnRejections } from './rejections.ts';
import { watchForLateWork } from './relearn.ts';
import { markBadRecords } from './run.ts';
import { type Sample, Sampler } from './sampler.ts';
import { addedTextsIn, candidatesOf } from './traffic.ts';

type Control = Sample & { readonly id: string; readonly message: Message };

/**
 * Adds the effects to the rig. Returns the messages that it gave if some of them deviate, and how long a burst took.
 * @throws CheckSetupError if there is no effect.
 */
export async function learnEffects(search: Search, first: Message, origin: Snapshot): Promise<[Message[], number]> {
  const { rig, feed } = search;
  const sampler = new Sampler(search, origin);
  const { samples: all, deviant = [] } = await takeSamples(search, sampler, first);
  checkReadable(all[0]!.after, rig);
  if (!sampler.hasGivenUp) watchForLateWork(search);
  const finished = sampler.hasGivenUp ? beforeStall(rig, all) : undefined;
  const samples = finished ?? all;
  await learnOutputs(rig, sampler.isBroken && !finished ? [] : candidatesOf(rig), samples);
  if (samples.length > 1 && rig.stores) await learnStores(search, sampler, samples);
  dropIgnored(search);
  listBackground(rig);
  rig.conversation.background.learningMs = rig.clock.real() - rig.startedAtMs;
  const judged = judgedNames(rig);
  const isExpected = (name: string): boolean =>
    [...rig.settings.expectations.keys()].some((each) => each !== '*' && names(each, name));
  const isAmount = (name: string): boolean =>
    rig.stores?.effects.some((each) => each.name === name && each.isRunningAmount) === true;
  const isWork = (name: string): boolean => !isFailureRecord(name.split('.')[0]!) || isExpected(name) || isAmount(name);
  if (!judged.some(isWork))
    throw noEffectsError(search, feed.sent.slice(feed.sent.indexOf(first)).slice(0, FULL_SIZE), judged);
  await learnRejections(rig, samples);
  const readings = [...(await readEffects(rig))];
  rig.totals.checkpoint((each) => finished === undefined || subjectsOf(finished).includes(each));
  rig.totals.include(subjectsOf(deviant), ({ name }) => {
    const effect = rig.stores?.effects.find((each) => each.name === name);
    return effect && growthOf(effect, deviant);
  });
  const [messages, { workMs = 0 }] = [subjectsOf(deviant.length > 0 ? deviant : all), [...all, ...deviant].at(-1)!];
  markBadRecords(search, messages, true);
  const deviates = (each: Message): boolean =>
    !each.isPoison && readings.some(([source, reading]) => appliedOf(each, source, reading, rig).times !== 1);
  if (subjectsOf(all).some(deviates)) search.profile.hasReference = false;
  return [deviant.length > 0 || messages.some(deviates) ? messages : [], workMs];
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

async function learnStores(search: Search, sampler: Sampler, batches: readonly Sample[]): Promise<void> {
  const { rig } = search;
  const [{ accounts }, stores] = [rig, rig.stores!];
  const control = await takeControl(search, sampler);
  const alternatives = alternativesIn(batches);
  // The user's own records may differ in kind. Options that name one of the tables keep their meaning.
  const isNamed = ({ name }: Collection): boolean =>
    isIgnored(name, rig.settings) || rig.settings.expectations.has(name);
  const areJoined =
    alternatives.length > 0 && rig.settings.input === undefined && !rig.settings.ordered && !alternatives.some(isNamed);
  if (areJoined) {
    stores.alternatives = alternatives;
    const source = stores.sourceOfAlternatives();
    rig.sources.push(source);
    accounts.add(setAside(`${source.name} (columns)`, 'only the rows of these tables are counted').masked);
  }
  const { effects, masked } = stores.learn(areJoined ? batches : typicalOf(batches, rig), control);
  accounts.add(masked);
  const { background } = rig.conversation;
  const isUnprompted = ({ name, collection }: StateEffect): boolean => background.changes(collection, name);
  sampleTables(rig, batches);
  const problemOf = (effect: StateEffect): Learned | undefined => {
    const { name, kind, isRunningAmount } = effect;
    if (control && isOfSetup(effect, control)) return setAside(name, 'written by the setup');
    if (kind !== 'total' || isRunningAmount || !isUnprompted(effect)) return undefined;
    return unaccounted(name, 'it also changes while there is no message');
  };
  const readerOf = (effect: StateEffect): EffectSource | Total =>
    effect.kind === 'total' ? stores.totalOf(effect) : stores.sourceOf(effect, control && readingOf(effect, control));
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
function typicalOf(all: readonly Sample[], { settings, conversation }: Rig): readonly Batch[] {
  const isRaced = (each: Message): boolean => conversation.earlyUpdates.has(each);
  const batches = all.map((batch) => ({ ...batch, subjects: batch.subjects.filter((each) => !isRaced(each)) }));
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

/** A job may have replaced a learned value in every message before the first fault. Returns true if it has. */
export function dropOutdated({ rig, feed }: Search, readings: Readings): boolean {
  const outdated = [...readings].flatMap(([source, reading]) =>
    source.isValue && feed.sent.every((each) => appliedOf(each, source, reading, rig).times === 0)
      ? nameOf(source)
      : [],
  );
  if (outdated.length === readings.size) return false;
  const dropped = rig.dropEffects((name) => outdated.includes(name));
  for (const name of dropped) rig.accounts.add(unaccounted(name, UNSTEADY).masked);
  return dropped.length > 0;
}

/** An entity that is only set up shows what the setup does. */
async function takeControl({ rig, feed }: Search, sampler: Sampler): Promise<Control | undefined> {
  if (rig.settings.setup === undefined || sampler.isBroken) return undefined;
  const message = feed.createIn(0);
  message.records = message.records.filter(({ step }) => step.isSetup);
  await feed.setUpOnly(message);
  return { ...(await sampler.take([])), id: message.id, message };
}

function isOfSetup(effect: StateEffect, control: Control): boolean {
  return effect.kind === 'total'
    ? Math.abs(growthOf(effect, [control]) - effect.amountOf(control.message)) <= 1e-9
    : readingOf(effect, control)?.times === 1;
}

function readingOf(effect: StateEffect, { after, message }: Control): Reading | undefined {
  return measure(effect, after, [message]).byId?.get(message.id);
}
