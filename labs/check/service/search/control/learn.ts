/** Learns a further outcome from messages that no fault has touched, and what it adds to each total. */

import { groupBy, sum } from '@mqlab/core/support/lists.ts';
import type { Search } from '../../faults/profile.ts';
import { overwrittenIn } from '../../judge/erasure.ts';
import { hasConcurrentWork, redeliveredIdsIn } from '../../judge/overlap.ts';
import { deviationOf } from '../../judge/total.ts';
import { nameOf } from '../../rig/effect-source.ts';
import type { Message } from '../../rig/messages.ts';
import type { Outcome } from '../../rig/outcomes.ts';
import { appliedOf, isMissing, lacksEffect, type Readings, readEffects, unreadable } from '../../rig/readings.ts';
import type { Rig } from '../../rig/rig.ts';
import type { Total } from '../../rig/totals.ts';
import {
  type Example,
  examplesIn,
  isFailure,
  marksOf,
  marksText,
  storedEffectOf,
  usualWritesTo,
  writesTo,
} from '../../run/marks.ts';
import { type NewTotal, newTotalsOf } from '../../run/new-writes.ts';
import type { Run } from '../../run/run.ts';
import { usageIn } from '../../stores/effect.ts';
import { isAging, mentionsFault } from '../../stores/names.ts';

/** More than these are a value that keeps changing. */
const OUTCOMES_MAX = 24;

/** The sort of run that the examples come from. A backlog without a fault is its own control. */
export type Origin = 'control' | 'fault';

/** Call it before the first fault. */
export function noteReference({ rig, feed }: Search, readings: Readings): void {
  for (const message of feed.sent)
    if (message.isAcknowledged && !differs(rig, message, readings) && !isMissing(message, new Map(readings), rig))
      rig.outcomes.reference.set(message, [...message.writes]);
}

function differs(rig: Rig, message: Message, readings: Readings): boolean {
  return [...readings].some(([source, reading]) => appliedOf(message, source, reading, rig).times !== 1);
}

/** In a message that no fault has touched, another value is the service's decision, unless it can come from a race or an error. */
export async function decisionsIn(rig: Rig, { batch, history, settled }: Run): Promise<Example[]> {
  if (rig.settings.sequence !== undefined || hasConcurrentWork(history)) return [];
  const again = redeliveredIdsIn(history);
  const undisturbed = batch.filter(({ id, hasFailedCall }) => !again.has(id) && !hasFailedCall);
  // Without the requests, nothing shows that a value is final.
  const isSeen = ({ example }: Example): boolean => example.writes.length > 0 || example.outputAtMs !== null;
  return (await examplesIn(rig, undisturbed, settled.readings)).filter((each) => isSeen(each) && !isFailure(each));
}

/** The reference is the oldest data of the check, so a job that expires or deletes entries reaches it first. */
export async function agedIn({ rig, feed }: Search, { history, settled: { readings } }: Run): Promise<Example[]> {
  const touched = new Set([...redeliveredIdsIn(history), ...overwrittenIn(history)]);
  const changed = [...rig.outcomes.reference.keys()].filter(
    (each) => !touched.has(each.id) && rig.outcomes.of(each) === undefined && differs(rig, each, readings),
  );
  // A late write to any other place may be work that a fault can lose.
  const fresh = changed.length === 0 ? [] : (await newTotalsOf(rig)).filter(({ name }) => isAging(name));
  return changed.slice(0, 1).flatMap((example): Example[] => {
    const marks = { ...marksOf(rig, example, readings, fresh, true), example, isLater: true };
    if (marks.places.length > 0 || (marks.values.size > 0 && lacksEffect(example, readings, rig))) return [marks];
    const gone = [...marks.times].flatMap(([source, times]) => (times === 0 ? [storedEffectOf(rig, source)] : []));
    const isDeleted = gone.every(
      (each) => each && usageIn(rig.stores!.latest, each.store, each.collection)?.kinds.has('delete'),
    );
    // An instance that empties a table when it starts spares no earlier message.
    const sparesSome = feed.sent.some((each) => !rig.conversation.batch.has(each) && !lacksEffect(each, readings, rig));
    const hasRestarted = rig.latest!.startedAtMs > history[0]!.atMs;
    if (gone.length === 0 || !isDeleted || (hasRestarted && !sparesSome)) return [];
    const usual = new Map(gone.map((each) => [each!.collection, Math.max(1, usualWritesTo(rig, each!.collection))]));
    const hasWritten = ({ writes }: Message): boolean =>
      [...usual].every(([collection, count]) => writesTo(rig, writes, collection) >= count);
    return [{ ...marks, hasWritten }];
  });
}

/**
 * Adds the outcomes of the examples. Returns false if there is none, or if there are too many.
 *
 * @param origin A `fault` may have damaged a total, so only an amount that follows from the marks may explain it.
 */
export async function learnOutcomes(rig: Rig, examples: readonly Example[], origin: Origin): Promise<boolean> {
  const { outcomes, totals } = rig;
  const added = [...groupBy(examples, marksText).values()].map((same): Outcome => {
    // An effect is due if any of them has it.
    const [fullest] = same.toSorted((a, b) => a.times.size - b.times.size);
    return { ...fullest!, amounts: new Map() };
  });
  if (added.length === 0 || outcomes.known.length + added.length > OUTCOMES_MAX) return false;
  const usual = [...totals.effects];
  const places = [...new Set(added.flatMap((each) => each.places))].filter((each) => !usual.includes(each));
  const sums = (await newTotalsOf(rig)).filter(
    ({ has, name }) => has === undefined && !mentionsFault(name) && (!added[0]!.isLater || isAging(name)),
  );
  const growths = new Map(usual.map((each) => [each, totals.growthOf(each)]));
  const [open, before] = [[...totals.open], totals.others];
  const owed = new Map(usual.map((total) => [total, open.map((each) => totals.amountOf(total, each))]));
  const { subjects } = rig.stores!;
  outcomes.known.push(...added);
  totals.effects.push(...places);
  const readings = await readEffects(rig, true).catch(unreadable);
  const all = subjects.filter((each) => added.includes(outcomes.of(each)!));
  const isDue = (each: Message): boolean => each.isAcknowledged && !each.isPoison && !lacksEffect(each, readings, rig);
  for (const total of usual) {
    const own = added[0]!.isLater ? all : all.filter((each) => totals.open.has(each));
    const former = (each: Message): number => (before.get(each)?.now.get(total) ?? total.amountOf)(each);
    const excess = growths.get(total)! - sum(owed.get(total)!.filter((_, at) => isDue(open[at]!)));
    if (own.length > 0) fit(rig, total, own, excess + sum(own.map(former)), former, origin !== 'fault');
  }
  for (const total of [...places, ...sums.filter((each) => followsAll(rig, each, all))]) {
    if (all.length === 0) break;
    if (!places.includes(total)) totals.effects.push(total);
    fit(
      rig,
      total,
      all.filter((each) => total.has?.(each) ?? true),
      total.value(),
      total.amountOf,
    );
  }
  return true;
}

/** Whether each message has changed a number. A job's write can follow one message by chance, but not several. */
function followsAll(rig: Rig, { collection, value }: NewTotal, messages: readonly Message[]): boolean {
  const hasWritten = (each: Message): boolean =>
    rig.outcomes.of(each)!.isLater ||
    rig.conversation.transactions.hasChanged(each, collection!) ||
    (messages.length > 1 && (each.writes.length === 0 || writesTo(rig, each.writes, collection!) > 0));
  const share = Number((value() / messages.length).toPrecision(9));
  return messages.every(hasWritten) && Math.abs(share) >= 1 && Number.isInteger(Number((100 * share).toPrecision(9)));
}

/** Finds the simplest amounts with which the messages add `actual`. If none fits, the total deviates as before. */
function fit(
  rig: Rig,
  total: Total,
  messages: readonly Message[],
  actual: number,
  former: Total['amountOf'],
  isFree = true,
): void {
  type Rule = (outcome: Outcome) => Total['amountOf'];
  const outcomes = [...new Set(messages.map((each) => rig.outcomes.of(each)!))];
  const fits = (rule: Rule): boolean =>
    !deviationOf(
      { actual, error: total.error?.() },
      messages.map((each) => rule(rig.outcomes.of(each)!)(each)),
      [],
    );
  if (outcomes.every(({ isLater }) => isLater) && fits(() => former)) return;
  const columns = [...new Set(outcomes.flatMap(({ values }) => [...values.keys()]))];
  const byColumn = columns.map(
    (source): Rule =>
      ({ values, example }) => {
        const share = values.has(source)
          ? Number(values.get(source)) / storedEffectOf(rig, source)!.amountOf(example)
          : 1;
        return (each) => (share || 0) * total.amountOf(each);
      },
  );
  const usual = sum(messages.map(total.amountOf));
  const even: Rule = () => (each) => (usual === 0 ? actual / messages.length : (actual / usual) * total.amountOf(each));
  const isSolvable = isFree && (usual === 0 || outcomes.length === 1);
  const rules: Rule[] = [() => total.amountOf, () => () => 0, ...byColumn, ...(isSolvable ? [even] : [])];
  const rule = rules.find(fits);
  for (const outcome of rule === undefined ? [] : outcomes) outcome.amounts.set(total, rule!(outcome));
}

/** The names of the effects of the reference that an outcome does not have. */
export function omittedBy(rig: Rig, { times, amounts, example }: Outcome): string[] {
  const sums = [...amounts].filter(([total, amountOf]) => amountOf(example) === 0 && total.amountOf(example) !== 0);
  const sources = [...times].filter(([source, count]) => count === 0 && rig.sources.includes(source));
  return [...sources, ...sums].map(([effect]) => nameOf(effect));
}
