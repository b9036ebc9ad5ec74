/**
 * Says why one run does not prove a finding, and stops judging an effect that has no fixed expectation. While mqlab
 * learns, each message may have an effect only because no key has recurred yet, or because no limit is reached.
 */

import type { Search } from '../faults/profile.ts';
import { withoutColumns } from '../judge/columns.ts';
import type { Confirmation } from '../judge/confirmation.ts';
import { finalReadOf } from '../judge/history.ts';
import { ledgerOf } from '../judge/ledger.ts';
import { hasLostUpdate, redeliveredIdsIn } from '../judge/overlap.ts';
import { mustRepeat, type Sighting } from '../judge/sightings.ts';
import { TOLERANCE } from '../judge/tally.ts';
import type { Finding } from '../judge/verdict.ts';
import { faultName, faultTitle, isFaultless } from '../plan/fault.ts';
import { MORE_DATA } from '../rig/accounts.ts';
import { judgedNames } from '../run/accounting.ts';
import { NoReferenceError } from '../run/no-reference.ts';
import type { Run } from '../run/run.ts';
import { withdrawn } from '../stores/audit.ts';
import { UNSTEADY, unaccounted } from '../stores/effect.ts';
import { isInDoubt } from '../stores/learn.ts';
import { firstOf } from '../text/words.ts';

/** Whether a sighting rests only on effects whose expectation may be wrong. */
export function isDoubtful({ rig }: Search, { findings }: Pick<Sighting, 'findings'>): boolean {
  const { stores, totals } = rig;
  return findings.every(({ effect: name, kind }) => {
    const effect = stores && [...stores.effects, ...stores.overruled].find((each) => each.name === name);
    if (effect !== undefined) return isInDoubt(effect, kind, stores!.latest);
    return kind === 'lost' && totals.all.some((each) => each.name === name && each.isTentative);
  });
}

/** Whether only sums show it, and no redelivery or lost update explains it. A job of the service can move a sum too. */
export function isOnlyInSums({ kind, findings, history }: Sighting): boolean {
  if (!findings.every(({ isAnonymous }) => isAnonymous)) return false;
  if (kind === 'lost' && findings.some(({ effect }) => hasLostUpdate(history, effect!))) return false;
  const again = redeliveredIdsIn(history).size;
  const isRepeat = ({ effect, actual, expected }: Finding): boolean => {
    const sum = finalReadOf(history).effects.find(({ name }) => name === effect);
    return Object.values(sum?.kind === 'total' ? sum.amounts : {})
      .map((amount) => (Number(actual) - Number(expected)) / amount)
      .some((times) => times > 0 && times <= again && Math.abs(times - Math.round(times)) < TOLERANCE);
  };
  return kind !== 'duplicated' || !findings.some(isRepeat);
}

/** Why one run does not prove a sighting. */
export function doubtOf(search: Search, sighting: Sighting): Confirmation['doubt'] {
  if (isDoubtful(search, sighting)) return 'expectation';
  if (mustRepeat(sighting)) return 'chance';
  return isOnlyInSums(sighting) && !search.rig.settings.isBrief ? 'rule' : undefined;
}

/**
 * Returns whether any of the effects was still judged.
 *
 * @param run The one in which they first differed.
 * @throws NoReferenceError
 */
export function withdraw({ rig }: Search, findings: readonly Pick<Finding, 'effect'>[], run: Run): boolean {
  const dropped = rig.dropEffects((name) => findings.some(({ effect }) => effect === name));
  const [judged, effects] = [judgedNames(rig), rig.stores?.effects ?? []];
  const others = effects.filter(({ name }) => judged.includes(name));
  for (const name of dropped) {
    const effect = effects.find((each) => each.name === name);
    rig.accounts.add(effect?.isTentative ? withdrawn(effect, others) : unaccounted(name, UNSTEADY).masked);
  }
  if (judged.length > 0) return dropped.length > 0;
  throw new NoReferenceError(onsetText(run, dropped));
}

/** A stall names no effect, but its messages lack some. */
export function effectsOf({ kind, id, findings, history }: Sighting): readonly string[] {
  return kind === 'stuck'
    ? (ledgerOf(history).entries.get(id)?.effects ?? [])
    : findings.flatMap(({ effect }) => effect ?? []);
}

export function onsetText({ fault, batch }: Run, effects: readonly string[]): string {
  const onset = isFaultless(fault) ? '' : ` Otherwise ${faultTitle(faultName(fault))} has left the service broken.`;
  const where = effects.length === 0 ? '' : ` on ${firstOf(withoutColumns(effects))}`;
  return `Some time after ${batch[0]?.id}, messages no longer had their usual effect${where}, even without a fault and after a restart. ${MORE_DATA}${onset}`;
}

/** Why the check is inconclusive after a difference that neither the repeats nor the controls explain. */
export function unexplainedText({ fault }: Run, sighting: Sighting): string {
  const { effect, actual, expected = '', isAnonymous } = sighting.finding;
  const value = isAnonymous ? `${effect} changed by ${actual}` : `${effect} of ${sighting.id} was ${actual}`;
  const what =
    actual === undefined
      ? `${sighting.id} had no effect on ${firstOf(withoutColumns(effectsOf(sighting)))}`
      : `${value} in place of ${expected.replace(/^= /, '')}`;
  const when = fault.kind === 'none' ? 'Without a fault' : `During ${faultTitle(faultName(fault))}`;
  return `${when}, ${what}. mqlab cannot tell whether a business rule, a job or a rare bug did that. Turn such rules and jobs off for the check, and run it again.`;
}
