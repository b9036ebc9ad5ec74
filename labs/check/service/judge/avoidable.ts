/**
 * Finds the duplicates of a run that no failure explains. At-least-once allows a repeat only of work that was
 * unacknowledged when something failed.
 *
 * Invariants:
 * - A duplicate in an effect is the evidence. Only below a committed offset is a repeated request enough, so an
 *   idempotent service gets no other warning.
 * - A rebalance explains a redelivery. Most clients finish their current records after they have lost a partition.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { readingsIn } from './deviations.ts';
import { type Disturbances, disturbancesIn, hasFailed } from './disturbances.ts';
import { isAnonymous, stepOf } from './failed-calls.ts';
import { eventsOf, finalReadOf, type History, type MessageState, scenarioOf } from './history.ts';
import type { Sighting } from './sightings.ts';
import { rereadIn } from './stray-commits.ts';
import { TOLERANCE } from './tally.ts';
import { type Delivery, type Trail, trailsIn } from './trails.ts';
import { deviationsOf } from './verdict.ts';

export type AvoidableCause =
  | 'below-commit'
  | 'repeated-after-commit'
  | 'repeated-work'
  | 'needless-redelivery'
  | 'uncommitted-on-shutdown'
  | 'stale-checkpoint'
  | 'never-commits'
  | 'stray-commits'
  | 'off-by-one'
  | 'poll-interval';

/** One message that was processed again. */
export interface Avoidable {
  readonly cause: AvoidableCause;
  readonly id: string;
  /** An effect that has it several times, and how often. Absent if only requests or a sum show the repeat. */
  readonly effect?: { readonly name: string; readonly times: number } | undefined;
  /** Every message has this effect several times, so that became the expectation. */
  readonly isRoutine?: boolean;
  /** For `below-commit`. */
  readonly committed?: { readonly lane: string; readonly offset: number };
}

interface Facts extends Disturbances {
  readonly scenario: ReturnType<typeof scenarioOf>;
  /** When the service had finished all of its work, and was about to be restarted. */
  readonly idleAtMs: number | undefined;
  readonly hasOneReader: boolean;
}

export function avoidableIn(history: History): Avoidable[] {
  const identical = eventsOf(history, 'identical').flatMap(({ effect: name, ids, times }) =>
    ids.map((id): Avoidable => ({ cause: 'repeated-work', id, effect: { name, times }, isRoutine: true })),
  );
  const read = eventsOf(history, 'read').at(-1);
  if (read === undefined || eventsOf(history, 'scenario').length === 0) return identical;
  const scenario = scenarioOf(history);
  const { habits, setup } = scenario;
  const acknowledgements = groupBy(eventsOf(history, 'acknowledged'), ({ source }) => source);
  const facts: Facts = {
    ...disturbancesIn(history),
    scenario,
    idleAtMs: eventsOf(history, 'fault').find(({ label }) => label === 'idle')?.atMs,
    hasOneReader: [...acknowledgements.values()].every((own) => own.every(({ group }) => group === own[0]!.group)),
  };
  const { routine, polled } = read.service;
  const defersAny = habits.isProducer || setup.services > 1 || routine.isDeferred || polled?.length > 0;
  const trails = trailsIn(history);
  const states = new Map(read.messages.map((each) => [each.id, each]));
  const duplicates = duplicatesIn(history);
  const isInSum = isSumConclusive(history, trails, facts);
  const reread = rereadIn(history, habits);
  const isInOtherGroup = habits.strayCommits?.sent.some(({ group }) => group !== habits.strayCommits!.group);
  const found = [...trails].flatMap(([id, trail]): Avoidable[] => {
    const [state, effect] = [states.get(id), duplicates.get(id)];
    const rewind = rewindOf(trail, effect !== undefined || isInSum);
    // The offset that it has read below is that of another group.
    if (reread.has(id) || (rewind !== undefined && isInOtherGroup)) return [{ cause: 'stray-commits', id, effect }];
    if (rewind !== undefined)
      return [{ cause: 'below-commit', id, effect, committed: { lane: rewind.lane, offset: rewind.committed! } }];
    if (habits.neverCommits && isReadAgain(trail, state))
      return [{ cause: habits.strayCommits ? 'stray-commits' : 'never-commits', id, effect }];
    if (state === undefined || state.isPoison || trail.isSentAgain) return [];
    // A sum, or records that differ in size, do not show which message was repeated. Its redelivery does.
    const isVague = effect === undefined || setup.hasVariedInput === true;
    if ((effect === undefined && !isInSum) || (isVague && trail.redeliveries.length === 0)) return [];
    const isDeferred = defersAny && (state.hasFailedCall === true || !repeatsOnly(routine.inline ?? [], trail));
    const cause = state.isEarlier ? causeOfEarlier(trail, isDeferred) : causeOf(trail, facts, isDeferred);
    return cause === undefined ? [] : [{ cause, id, effect }];
  });
  return [...identical, ...found];
}

/** The cause of one message's duplicate, if it was avoidable. A sum may be wrong because of any message. */
export function avoidableCauseOf({
  history,
  id,
  finding,
}: Pick<Sighting, 'history' | 'id' | 'finding'>): AvoidableCause | undefined {
  const all = finding.kind === 'duplicated' ? avoidableIn(history) : [];
  // Identical rows are the expectation, so they do not explain a deviation from it.
  const others = all.filter(({ isRoutine }) => !isRoutine);
  return (others.find((each) => each.id === id) ?? (finding.isAnonymous ? others[0] : undefined))?.cause;
}

/** By id, the effect that has a message most often, if that is more often than once. */
export function duplicateCountsIn(history: History, skipped: readonly string[] = []): Map<string, Count> {
  const counts = new Map<string, Count>();
  for (const effect of finalReadOf(history).effects) {
    if (effect.kind === 'total' || skipped.includes(effect.name)) continue;
    for (const [id, { times }] of Object.entries(effect.byId))
      if (times > (counts.get(id)?.times ?? 1) + TOLERANCE) counts.set(id, { name: effect.name, times });
  }
  return counts;
}

type Count = NonNullable<Avoidable['effect']>;

/** Those that this run has added. */
function duplicatesIn(history: History): Map<string, Count> {
  const { duplicatedBefore = {} } = scenarioOf(history);
  const withdrawn = eventsOf(history, 'withdrawn').flatMap(({ effects }) => effects);
  const all = duplicateCountsIn(history, withdrawn);
  return new Map([...all].filter(([id, { times }]) => times > (duplicatedBefore[id] ?? 1) + TOLERANCE));
}

/** Whether a sum is too large, and neither a failure nor a copy nor the rest of an earlier run can explain that. */
function isSumConclusive(history: History, trails: ReadonlyMap<string, Trail>, facts: Facts): boolean {
  if (facts.failureAtMs < Infinity || readingsIn(history).every(({ kind }) => kind !== 'total')) return false;
  const own = new Set(finalReadOf(history).messages.flatMap(({ id, isEarlier }) => (isEarlier ? [] : id)));
  const isExplained = [...trails].some(
    ([id, { isSentAgain, deliveries }]) => isSentAgain || (!own.has(id) && deliveries.some(isDue)),
  );
  return !isExplained && deviationsOf(history).some(({ kind, isAnonymous }) => kind === 'duplicated' && isAnonymous);
}

function isReadAgain({ deliveries, redeliveries }: Trail, state: MessageState | undefined): boolean {
  return redeliveries.length > 0 || (deliveries.length > 0 && state?.isEarlier !== false);
}

function isDue({ committed }: Delivery): boolean {
  return committed === undefined;
}

/** The delivery below the committed offset that led to work, if there was one. */
function rewindOf(
  { deliveries, calls, repeats, acknowledgements }: Trail,
  isDuplicated: boolean,
): Delivery | undefined {
  // A commit on a timer can pass a message that is being retried.
  const failedAtMs = calls.find(hasFailed)?.atMs ?? Infinity;
  return deliveries.find((rewind) => {
    if (isDue(rewind) || failedAtMs < rewind.atMs) return false;
    const isOwn = ({ process }: { readonly process: string }): boolean => process === rewind.process;
    // The instance may be at work on a delivery from before it lost the partition, or on another copy.
    const isUnfinished = (due: Delivery): boolean =>
      ![...acknowledgements, ...calls].some((each) => isOwn(each) && each.atMs >= due.atMs && each.atMs <= rewind.atMs);
    if (deliveries.some((each) => isOwn(each) && isDue(each) && isUnfinished(each))) return false;
    const isRepeated = repeats.some((each) => isOwn(each) && each.atMs >= rewind.atMs);
    return isRepeated || (isDuplicated && deliveries.filter(isDue).length <= 1);
  });
}

/** A service keeps the work of its other steps elsewhere after it has acknowledged a message, and can repeat it from there. */
function repeatsOnly(inline: readonly string[], { calls, repeats }: Trail): boolean {
  const steps = calls.filter((each) => !isAnonymous(each)).map(stepOf);
  const repeated = [...steps.filter((step, at) => steps.indexOf(step) < at), ...repeats.map(stepOf)];
  return repeated.length > 0 && repeated.every((step) => inline.includes(step));
}

/** A message of an earlier run may be redelivered because of a failure that this history does not have. */
function causeOfEarlier(
  { deliveries, acknowledgements, repeats }: Trail,
  isDeferred: boolean,
): AvoidableCause | undefined {
  const isFromMemory = deliveries.length + acknowledgements.length === 0 && repeats.length > 0 && !isDeferred;
  return isFromMemory ? 'repeated-after-commit' : undefined;
}

function causeOf(trail: Trail, facts: Facts, isDeferred: boolean): AvoidableCause | undefined {
  const { redeliveries, calls } = trail;
  const { habits, fault } = facts.scenario;
  const isRedelivered = redeliveries.length > 0;
  if (calls.some(hasFailed)) return undefined;
  if (!isRedelivered && !isDeferred && isRepeatedAfterCommit(trail, facts)) return 'repeated-after-commit';
  if (facts.failureAtMs < Infinity) return undefined;
  if (isRedelivered && isLeftByShutdown(trail, facts))
    return habits.commitsOneShort ? 'off-by-one' : 'uncommitted-on-shutdown';
  const { idleAtMs = Infinity } = facts;
  const isResent = calls.some((each) => !isAnonymous(each) && each.atMs > idleAtMs) && isFinishedBy(idleAtMs, trail);
  if (isResent && !isRedelivered) return 'stale-checkpoint';
  if (facts.hasMembershipChanged && (isRedelivered || isDeferred))
    return fault.kinds.includes('backlog') && facts.evicted.has(trail.deliveries[0]?.process ?? '')
      ? 'poll-interval'
      : undefined;
  const isWorkedBefore = calls.length === 0 || calls[0]!.atMs <= (redeliveries.at(-1)?.atMs ?? 0);
  return isRedelivered && facts.hasOneReader && isWorkedBefore ? 'needless-redelivery' : 'repeated-work';
}

/** Whether the calls after a moment only repeat steps that were complete by then. */
function isFinishedBy(atMs: number, { calls }: Trail): boolean {
  const named = calls.filter((each) => !isAnonymous(each));
  const done = new Set(named.filter(({ respondedAtMs = Infinity }) => respondedAtMs <= atMs).map(stepOf));
  return named.every((each) => done.has(stepOf(each)));
}

function isRepeatedAfterCommit(trail: Trail, { failureAtMs }: Facts): boolean {
  const { deliveries, acknowledgements, calls } = trail;
  const atMs = acknowledgements.at(-1)?.atMs ?? Infinity;
  const isAcknowledged = acknowledgements.length >= deliveries.length && atMs < failureAtMs;
  return isAcknowledged && isFinishedBy(atMs, trail) && calls.some((each) => !isAnonymous(each) && each.atMs > atMs);
}

/** Whether an instance finished the message, and then stopped cleanly without acknowledging it. */
function isLeftByShutdown(trail: Trail, { cleanStops }: Facts): boolean {
  const { deliveries, redeliveries, calls, acknowledgements } = trail;
  const { process } = calls[0] ?? deliveries[0]!;
  const stopAtMs = cleanStops.get(process);
  if (stopAtMs === undefined || redeliveries.every((each) => each.process === process)) return false;
  if (acknowledgements.some((each) => each.process === process)) return false;
  const isRolledBack = calls.some((each) => each.type === 'request' && /^(ROLLBACK|ABORT)/i.test(each.label));
  return !isRolledBack && isFinishedBy(stopAtMs, trail);
}
