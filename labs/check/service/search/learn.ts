/**
 * Learns what one message does, from three batches without faults. The first also contains the service's migrations
 * and its shared rows.
 *
 * Invariant: something that changed but is not judged is listed in the result.
 */

import type { Search } from '../faults/profile.ts';
import { groupBy } from '../group-by.ts';
import { CheckSetupError } from '../result.ts';
import { type EffectSource, nameOf } from '../rig/effect-source.ts';
import { isIgnored, names } from '../rig/expectations.ts';
import type { Message } from '../rig/messages.ts';
import { finalTextOf, type Reading, readEffects, readingOf } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import { type Batch, learn, measure, type StateEffect } from '../stores/learn.ts';
import type { Snapshot, Subject } from '../stores/state.ts';
import { explainNoEffects } from './explain-setup.ts';
import { candidatesOf, Stillness } from './stillness.ts';

const LATER_SIZES = [4, 7];
/** Where a service puts what it could not process. */
const FAILURE_STORE = /dl[qt]|dead.?letter|fail|error|attempt|quarantine|parking/i;

/**
 * Adds the effects to the rig. Returns the messages that it gave.
 * @throws CheckSetupError if there is no effect.
 */
export async function learnEffects(search: Search, first: readonly Message[], origin: Snapshot): Promise<Message[]> {
  const { rig, feed, profile } = search;
  const watch = new Stillness(search);
  const batches: (Batch & { readonly subjects: readonly Message[] })[] = [];
  const observe = async (subjects: readonly Message[], stillMs?: number): Promise<void> => {
    const after = await watch.wait(stillMs);
    batches.push({ before: batches.at(-1)?.after ?? origin, after, subjects });
  };
  await observe(first);
  if (first.some(({ deadLetter }) => deadLetter === undefined) && !watch.isBroken) {
    for (const size of LATER_SIZES) {
      const batch = Array.from({ length: size }, (_, at) => feed.createIn(at < 3 ? 0 : at % feed.source.lanes));
      feed.give(batch);
      await observe(batch, watch.laterStillMs);
    }
  }
  const messages = batches.flatMap(({ subjects }) => subjects).filter(({ deadLetter }) => deadLetter === undefined);
  const candidates = watch.isBroken ? [] : candidatesOf(rig);
  for (const source of [...rig.sources, ...candidates]) {
    const isEffect = learnCount(source, await readingOf(source, rig), messages, rig);
    if (isEffect && !rig.sources.includes(source)) rig.sources.push(source);
  }
  const { effects, masked } =
    batches.length > 1 && rig.stores
      ? learn(typicalOf(batches, rig), rig.settings.sequence !== undefined)
      : { effects: [], masked: [] };
  const isOwn = await ownEffectFilter(search, watch);
  for (const effect of effects.filter((each) => !watch.noisy.has(each.collection) && isOwn(each))) {
    if (effect.kind === 'total') rig.totals.effects.push(rig.stores!.totalOf(effect));
    else rig.sources.push(rig.stores!.sourceOf(effect));
  }
  const irregular = [...masked.filter(({ isIrregular }) => isIrregular).map(({ name }) => name), ...watch.noisy];
  const unjudged = irregular.filter((name) => !isIgnored(name, rig.settings));
  if (unjudged.length > 0)
    profile.notes.push(`${unjudged.join(', ')}: not judged, because the change per message varies.`);
  for (const name of rig.stores?.unread ?? []) {
    if (![...rig.httpCalls.keys()].some((route) => route.startsWith(`${name} `)))
      profile.notes.push(`What the service writes to ${name}: mqlab cannot read this store. List it with --effects.`);
  }
  dropIgnored(search);
  const judged = [...rig.sources.map(nameOf), ...rig.totals.effects.map(({ name }) => name)];
  const isExpected = (name: string): boolean =>
    [...rig.settings.expectations.keys()].some((each) => each !== '*' && names(each, name));
  const isWork = (name: string): boolean => !FAILURE_STORE.test(name.split('.')[0]!) || isExpected(name);
  if (!judged.some(isWork)) throw new CheckSetupError(explainNoEffects(search, first, judged, irregular));
  await readEffects(rig);
  rig.totals.checkpoint(() => true);
  return batches.flatMap(({ subjects }) => subjects);
}

/** A bug can lose or duplicate messages without any fault. What one message does is learned from the others. */
function typicalOf(batches: readonly Batch[], { settings }: Rig): readonly Batch[] {
  const { collections } = batches.at(-1)!.after;
  const countsOf = ({ id }: Subject): number[] =>
    collections.map(({ entries }) => entries.filter(({ ids }) => ids.length === 1 && ids[0] === id).length);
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
  const { sources, totals, settings } = search.rig;
  dropIgnored(search);
  const all = [...sources.map(nameOf), ...totals.effects.map(({ name }) => name)];
  if (all.length === 0) throw new CheckSetupError('--ignore leaves no effect to judge');
  const unknown = [...settings.expectations.keys()].find(
    // The service may write a topic only under faults, so the end of the search checks those.
    (pattern) => pattern !== '*' && !/^topic [^*]+$/.test(pattern) && !all.some((name) => names(pattern, name)),
  );
  if (unknown !== undefined)
    throw new CheckSetupError(`--expect ${unknown}: there is no such effect. The effects are ${all.join(', ')}.`);
}

function dropIgnored({ rig, profile }: Search): void {
  const ignored: string[] = [];
  const drop = <T>(list: T[], nameIn: (each: T) => string): void => {
    const kept = list.filter((each) => !isIgnored(nameIn(each), rig.settings) || !ignored.push(nameIn(each)));
    list.splice(0, list.length, ...kept);
  };
  drop(rig.sources, nameOf);
  drop(rig.totals.effects, ({ name }) => name);
  if (ignored.length > 0) profile.notes.push(`${ignored.join(', ')}: left out by --ignore.`);
}

/** Returns whether the source is an effect. A bug without faults can leave some messages without it. */
function learnCount(source: EffectSource, reading: Reading, messages: readonly Message[], rig: Rig): boolean {
  const found = messages.flatMap((message) => (reading.has(message) ? [reading.get(message)!] : []));
  const { input, sequence } = rig.settings;
  if (found.length === 0 || found.length < messages.length * (input === undefined ? 1 / 3 : 1)) return false;
  // An explicit source has one effect per message, unless the message is a sequence.
  if (sequence !== undefined || !rig.sources.includes(source))
    source.countPerMessage = Math.min(...found.map(({ length }) => length));
  const texts = new Set(found.map((effects) => finalTextOf(effects, rig)));
  if (sequence !== undefined && source.flag === '--effects' && texts.size === 1) {
    const [finalText] = [...texts] as [string];
    Object.assign(source, { finalText, isValue: true, perMessage: `= ${finalText.slice(0, 60)}` });
  }
  return true;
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
