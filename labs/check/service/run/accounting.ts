/**
 * Completes the list of what the service writes, after learning and after the faults.
 *
 * Invariant: each topic, HTTP route, dependency and target in a store is an effect, or has a row in `rig.accounts`.
 */

import { isInternal, titleOf } from '../broker-terms.ts';
import { isColumnOf } from '../judge/columns.ts';
import type { EffectReading } from '../judge/history.ts';
import { BACKGROUND, familyOf } from '../rig/background.ts';
import { type EffectSource, nameOf, perMessageOf } from '../rig/effect-source.ts';
import { guaranteeOf } from '../rig/expectations.ts';
import type { Rig } from '../rig/rig.ts';
import type { Total } from '../rig/totals.ts';
import { ONLY_UNDER_FAULTS } from '../stores/audit.ts';
import { type Learned, merged, setAside, unaccounted } from '../stores/effect.ts';
import { isWritten } from '../stores/wire.ts';
import { excuseAtomicWrites } from './atomic-writes.ts';

const NOT_LISTED = 'mqlab judges only the effects that you list';

export function judgedEffects({ sources, totals }: Rig): (EffectSource | Total)[] {
  return [...sources, ...totals.effects];
}

export function judgedNames(rig: Rig): string[] {
  return judgedEffects(rig).map(nameOf);
}

export function expectedOf(
  effect: EffectSource | Total,
  { settings }: Rig,
): Pick<EffectReading, 'name' | 'guarantee' | 'perMessage'> {
  const name = nameOf(effect);
  return { name, guarantee: guaranteeOf(name, settings, effect.allowsDuplicates), perMessage: perMessageOf(effect) };
}

/** Why a topic is not an output of the service, if it is not. */
export function whyNoOutput(topic: string, rig: Rig): string | undefined {
  const { consumption, traits, background } = rig.conversation;
  const noun = titleOf(topic).split(' ')[0];
  if (rig.deadLetters.has(topic)) return `a dead-letter ${noun}`;
  if (!background.withMessages.has(topic) && [...traits.fetchedTopics].some((each) => familyOf(each) === topic))
    return 'the service reads it back, and its messages have no id of the check';
  if (consumption.pipeline.has(topic) && !consumption.inputs.has(topic))
    return 'the service reads it back for its next step';
  if (consumption.inputs.has(topic) || traits.fetchedTopics.has(topic))
    return `the service reads it back, as it would a retry ${noun}`;
  if (rig.settings.expectations.has(titleOf(topic))) return 'only some messages reach it, and it excuses no loss';
  return isInternal(topic) ? 'an internal topic of a framework' : undefined;
}

/** @param isAfterRisks The faults since the last call were those that no guarantee covers, such as a poison record. */
export function accountForWrites(rig: Rig, isAfterRisks = false): void {
  const { accounts, stores, settings, conversation } = rig;
  const { wire, traits } = conversation;
  const late = (name: string): Learned =>
    settings.isAutomatic ? unaccounted(name, ONLY_UNDER_FAULTS) : setAside(name, NOT_LISTED);
  const unread = (name: string): Learned =>
    settings.effects === undefined && settings.isAutomatic
      ? unaccounted(name, 'mqlab cannot read this store. List its effects with --effects')
      : setAside(name, NOT_LISTED);
  const isUnread = (dependency: string): boolean => stores?.unread.includes(dependency) ?? true;
  const judged = judgedNames(rig);
  const outputs = merged([
    ...[...traits.producedTopics].map((topic) => {
      const reason = whyNoOutput(topic, rig);
      return reason === undefined ? late(titleOf(topic)) : setAside(titleOf(topic), reason);
    }),
    ...[...rig.httpRoutes.sources.keys()].map(late),
    ...[...wire.opaque].filter(isUnread).map(unread),
    ...wire.targets
      .filter((each) => isWritten(each) && isUnread(each.dependency))
      .map(({ name, dependency }) => unread(name || dependency)),
  ]).masked.filter(
    ({ name }) => !accounts.has(name) && !judged.some((each) => each === name || each.startsWith(`${name} (latest)`)),
  );
  // A control may have shown what to expect of a write that came late.
  const added = rig.totals.effects.flatMap(({ name }) =>
    stores?.effects.some((each) => each.name === name) ? [] : name,
  );
  const isAdded = (row: string): boolean => added.some((name) => name === row || isColumnOf(name, row));
  const rows = [...outputs, ...(stores?.audit() ?? []).filter(({ name }) => !isAdded(name))];
  const excused = { reason: 'first written under a fault that only gives a warning', isUnaccounted: false };
  accounts.add(rows.map((row) => (isAfterRisks && row.reason === ONLY_UNDER_FAULTS ? { ...row, ...excused } : row)));
  listBackground(rig);
  excuseAtomicWrites(rig);
}

export function listBackground({ accounts, conversation: { background } }: Rig): void {
  accounts.excuse((name) => background.explains(name), BACKGROUND);
}
