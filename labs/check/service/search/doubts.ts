/**
 * Tells a violation from a wrong expectation. While mqlab learns, each message may get a new row only because no key
 * has recurred yet, or because a size limit is not reached. Such an effect later falls short without any fault.
 */

import { retireAll } from '../faults/instances.ts';
import { FULL_SIZE, type Search } from '../faults/profile.ts';
import type { Confirmation } from '../judge/confirmation.ts';
import { mustRepeat, type Sighting } from '../judge/sightings.ts';
import type { Finding } from '../judge/verdict.ts';
import { type Fault, isFaultless, NO_FAULT } from '../plan/fault.ts';
import { judgedNames } from '../run/accounting.ts';
import { run, startOver, UnreadableError } from '../run/run.ts';
import { withdrawn } from '../stores/audit.ts';
import { unaccounted } from '../stores/effect.ts';
import { isInDoubt } from '../stores/learn.ts';

/** Whether a sighting rests only on effects whose expectation may be wrong. */
export function isDoubtful({ rig }: Search, { findings }: Pick<Sighting, 'findings'>): boolean {
  const { stores, totals } = rig;
  return findings.every(({ effect: name, kind }) => {
    const effect = stores && [...stores.effects, ...stores.overruled].find((each) => each.name === name);
    if (effect !== undefined) return isInDoubt(effect, kind, stores!.latest);
    return kind === 'lost' && totals.all.some((each) => each.name === name && each.isTentative);
  });
}

/** Why one run does not prove a sighting. */
export function doubtOf(search: Search, sighting: Sighting): Confirmation['doubt'] {
  return isDoubtful(search, sighting) ? 'expectation' : mustRepeat(sighting) ? 'chance' : undefined;
}

/** Withdraws the effects of a doubtful sighting that also deviate without a fault. Returns whether all of them do. */
export async function refute(search: Search, fault: Fault, sighting: Sighting): Promise<boolean> {
  let refuted = sighting.findings;
  if (!isFaultless(fault)) {
    // The fault may have left the instance broken.
    await retireAll(search);
    await startOver(search);
    const { sightings } = await run(search, NO_FAULT, FULL_SIZE, undefined, { isFollowed: true });
    refuted = sightings.filter((each) => isDoubtful(search, each)).flatMap(({ findings }) => findings);
  }
  withdraw(search, refuted);
  return sighting.findings.every(({ effect }) => refuted.some((each) => each.effect === effect));
}

/** @throws UnreadableError if no effect is left. */
export function withdraw({ rig }: Search, findings: readonly Finding[]): void {
  const dropped = rig.dropEffects((name) => findings.some(({ effect }) => effect === name));
  const [judged, effects] = [judgedNames(rig), rig.stores?.effects ?? []];
  const others = effects.filter(({ name }) => judged.includes(name));
  for (const name of dropped) {
    const effect = effects.find((each) => each.name === name);
    rig.accounts.add(
      effect ? withdrawn(effect, others) : unaccounted(name, 'it has no ids, and fell short without a fault').masked,
    );
  }
  if (judged.length === 0) throw new UnreadableError('none is left that follows the messages.');
}
