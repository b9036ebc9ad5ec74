/** Confirms or withdraws one finding, by its repeats and its controls. */
import { FULL_SIZE, type Search } from '../faults/profile.ts';
import { after, type Confirmation } from '../judge/confirmation.ts';
import { isCall, isRejected } from '../judge/failed-calls.ts';
import { finalReadOf, scenarioOf } from '../judge/history.ts';
import { hasConcurrentWork, redeliveredIdsIn } from '../judge/overlap.ts';
import { isAbsence, type Sighting } from '../judge/sightings.ts';
import { isFaultless } from '../plan/fault.ts';
import type { Run } from '../run/run.ts';
import { QUICK_REPEATS_MS, REPEATS_MS } from '../timing.ts';
import { Control } from './control/control.ts';
import { doubtOf, isOnlyInSums } from './doubts.ts';
import { type Confirmed, repeat, scenarioTimeOf } from './repeat.ts';
import { shrink } from './shrink.ts';
import { suspectsOf } from './suspects.ts';

/** The messages of a usual run, with its probes. */
const SMALL = 2 * FULL_SIZE;

export type Found = Confirmed & Confirmation;

/**
 * Tries each fault that may have caused it, until one repeats it.
 *
 * @param runs The run that showed it, and the one before.
 * @param onStep Gets the result so far, so that the time limit loses nothing.
 * @throws StaleReferenceError
 */
export async function confirmFinding(
  search: Search,
  first: Confirmed,
  [latest, previous]: readonly [Run, Run | undefined],
  onStep: (found: Found) => void,
): Promise<Found> {
  const { rig, profile } = search;
  const { isBrief } = rig.settings;
  const control = new Control(search, latest, first.sighting);
  // A stall that comes with duplicates is a loop, and not a backoff.
  const isProven = isBrief && first.run.sightings.some((each) => !doubtOf(search, each));
  if (!isProven) await control.inspect();
  const doubt = doubtOf(search, first.sighting) ?? (control.isDecided ? 'rule' : undefined);
  let found: Found = { ...first, state: 'seen', doubt: isProven && doubt === 'chance' ? undefined : doubt };
  const keep = (step: Partial<Confirmed> = {}): void => {
    const { counts, isBroken } = control;
    const hasRecurred = Boolean(step.reproduced) || (isBroken && !isFaultless(first.run.fault));
    found = { ...found, ...step, ...(hasRecurred && after(found, { type: 'repeat' })) };
    onStep((found = counts.attempts === 0 ? found : { ...found, control: counts }));
  };
  keep();
  if (isProven) return { ...found, ...after(found, { type: 'end' }) };
  // An exercise has no business rule that its grader does not know.
  const controls = isBrief && doubt !== 'expectation' ? undefined : control;
  await controls?.once();
  keep(control.isLasting ? { sighting: { ...first.sighting, isLasting: true } } : {});
  const beganMs = rig.now();
  const deadlineMs = beganMs + (isBrief ? 0 : profile.isQuick ? QUICK_REPEATS_MS : REPEATS_MS);
  for (const suspect of suspectsOf(first, previous)) {
    // If the kill alone does not repeat it, the scenario around it needs time too.
    const untilMs = suspect.during === undefined ? deadlineMs : (rig.now() + deadlineMs) / 2;
    if (found.state === 'seen')
      keep(await (suspect.plan ? shrink : repeat)(search, found, suspect, keep, untilMs, controls));
  }
  const { run, sighting, reproduced, attempts } = found;
  const isSteady = run.batch.length <= SMALL && reproduced === attempts && attempts > 0;
  const mayBeRule = doubt === 'rule' || doubt === 'expectation' || isPartial(sighting);
  const isPlain = isSteady && !isFaultless(run.fault) && sighting.kind !== 'stuck' && doubt !== 'rule';
  if (isOnlyInSums(sighting) || (mayBeRule && !isPlain)) {
    const runsMs = reproduced > 0 ? rig.now() - beganMs : scenarioTimeOf(first.run.history);
    await controls?.atLength(runsMs, isSteady && attempts > 1 ? SMALL : Infinity);
    keep();
  }
  if (control.isRejected && isFaultless(run.fault)) profile.rejectsByRule = true;
  const isByRule = control.isRejected && profile.rejectsByRule === true;
  const isUnsure = !isBrief && !control.isBroken && (isByRule || !pointsAtFault(first, found, control));
  return { ...found, ...(isUnsure ? { state: 'withdrawn', doubt: 'rule' } : after(found, { type: 'end' })) };
}

/** A rule can depend on the rate or on the moment, so even a control that differs in nothing else can miss it. */
function pointsAtFault(
  first: Confirmed,
  { run, sighting, reproduced, attempts }: Confirmed,
  { isDecided, isRejected }: Control,
): boolean {
  // A few messages at once can exceed a rate limit.
  if (isRejected && run.size > 2 && attempts < 3 && !sighting.isLasting) return false;
  if (isFaultless(run.fault)) {
    const mayBeRule = isDecided || (isOnlyInSums(sighting) && isPartial(sighting) && !hasConcurrentWork(run.history));
    return !mayBeRule || (run.batch.length <= SMALL && reproduced === attempts);
  }
  const isRegular = reproduced === attempts && (attempts > 1 || (attempts === 1 && sighting.isLasting === true));
  if (!isRegular && [first.sighting, sighting].every((each) => isPartial(each) && isAfterFault(each))) return false;
  const isHit = ({ ids, history, isLasting }: Sighting): boolean => {
    const failed = finalReadOf(history).messages.flatMap(({ id, hasFailedCall }) => (hasFailedCall ? id : []));
    const touched = new Set([...redeliveredIdsIn(history), ...failed, scenarioOf(history).target]);
    return isLasting === true || ids.every((id) => touched.has(id));
  };
  const isSteady = reproduced === attempts && (run.batch.length <= SMALL || sighting.ids.length <= FULL_SIZE);
  return !isDecided || (isSteady && (attempts > 2 || isHit(first.sighting)) && isHit(sighting));
}

/** The service began its work for each lost message only after the fault had ended. */
function isAfterFault({ kind, ids, history, finding }: Sighting): boolean {
  const endAt = history.findLastIndex(({ type }) => type === 'fault');
  const beganAt = (id: string): number =>
    history.findIndex((each) => isCall(each) && !each.isError && each.ids.includes(id));
  const hasFailed = history.slice(endAt).some((each) => each.type === 'failed' || (isCall(each) && isRejected(each)));
  return kind === 'lost' && !finding.isAnonymous && !hasFailed && ids.every((id) => beganAt(id) > endAt);
}

/** The service has recorded the message, so it has not skipped it. */
function isPartial(sighting: Sighting): boolean {
  const { history, id, findings } = sighting;
  const hasEntry = finalReadOf(history).effects.some((each) => each.kind !== 'total' && each.byId[id]?.times);
  return (
    hasEntry && (isAbsence(sighting) || sighting.kind === 'stuck' || findings.every(({ isAnonymous }) => isAnonymous))
  );
}
