/**
 * The plan of a check: the scenarios that its jobs have taken, and those that are still open.
 *
 * A plan is a value. `planOf` creates it from the listing, `next.ts` gives a job its next step, and `afterRun` takes in
 * what a run has shown. None of them reads a rig or a clock, so the same runs always lead to the same steps.
 *
 * Invariant: no scenario disappears. It is open, taken, or left out by the profile or the shard.
 */
import { pluginOf } from '../faults/list.ts';
import { ANY_WRITE } from '../faults/writes.ts';
import { destinationOf } from '../judge/failed-calls.ts';
import type { Suspicion } from '../judge/suspicions.ts';
import type { ViolationKind } from '../kinds.ts';
import type { TriedFault } from '../result.ts';
import type { Settings } from '../rig/setup.ts';
import { OBSTACLES } from '../symptom.ts';
import { BACKOFF_MS_MIN } from '../timing.ts';
import type { Enumeration } from './enumerate.ts';
import { channelOf, confirms, type Fault, faultName } from './fault.ts';
import { shardOf } from './shards.ts';

/** A point can depend on timing, so it gets a second chance. */
const TRIES = 2;
/** The same plan can meet the service at other moments. */
const PLAN_REPLAYS = 3;
const BACKOFF_GROWTH = 1.25;

/** The options that select a part of the listing, or change what follows a run. */
type View = Pick<Settings, 'isQuick' | 'part' | 'replay' | 'all'>;

export interface Attempted {
  readonly fault: Fault;
  readonly outcome: TriedFault['outcome'];
  readonly reason?: string | undefined;
  readonly isImpossible?: boolean | undefined;
  readonly ms: number;
  /** The job that has taken it, or the only one that may. */
  readonly job?: number | undefined;
  /** Its place in the order in which a single job would take the scenarios. */
  readonly rank: number;
  readonly tries: number;
  /** It is still tried after a duplicate has been found. */
  readonly isQuick: boolean;
}

/** What a job must do before it takes another scenario, or before it ends. */
interface Duties {
  /** Its scenario runs again: because the point was not reached, or without the kill that cut it short. */
  readonly repeat?: 'retry' | 'unwatched' | undefined;
  /** No message has yet shown that the service works after its last fault. */
  readonly isUnprobed?: boolean;
  /** No scenario has run since its last final read. */
  readonly hasRead?: boolean;
}

export interface CheckPlan {
  readonly view: View;
  /** In the order in which the jobs took them. */
  readonly taken: readonly Attempted[];
  readonly open: readonly Attempted[];
  /** Those of a default check that the profile or the shard does not have. */
  readonly leftOut: readonly Fault[];
  /** The random plans of the quick profile, which a default check adds only after a duplicate. */
  readonly reserve: readonly Fault[];
  /** Only the quick profile is tried, by choice or because a duplicate has been found. */
  readonly isQuick: boolean;
  /** The kinds of violation that have been found, and are now overlooked in order to find a worse one. */
  readonly overlooked: readonly ViolationKind[];
  /** The destinations that are called after an acknowledgement, where a kill for that has been tried or is next. */
  readonly deferred: readonly string[];
  /** The rank of the earliest scenario that has shown a violation which ends the search. */
  readonly endsAt?: number;
  /** By the number of a job. */
  readonly duties: Readonly<Record<number, Duties>>;
}

/** What the plan needs to know about a run of a scenario. */
export interface RunReport {
  readonly hasFired: boolean;
  readonly skipped?: Pick<Attempted, 'reason' | 'isImpossible'> | null | undefined;
  readonly hasSightings: boolean;
  readonly isUnprobed: boolean;
  readonly proposals: readonly Fault[];
  readonly suspicions: readonly Suspicion[];
  /** The suspicion for which a rule killed the instance. */
  readonly confirmed?: Suspicion | undefined;
  readonly ms: number;
  /** How long the service takes to start. */
  readonly startMs: number;
}

export function emptyPlan(view: View): CheckPlan {
  const lists = { taken: [], open: [], leftOut: [], reserve: [], overlooked: [], deferred: [] };
  return { view, ...lists, isQuick: view.isQuick === true, duties: {} };
}

/** @param suspicions Those of the run without faults. */
export function planOf(
  view: View,
  { faults, quick }: Pick<Enumeration, 'faults' | 'quick'>,
  suspicions: readonly Suspicion[] = [],
): CheckPlan {
  const { part, isQuick } = view;
  const own = isQuick ? quick : faults.filter((each) => part === undefined || shardOf(each, part.count) === part.index);
  const listed: CheckPlan = {
    ...emptyPlan(view),
    open: own.map((fault, rank) => ({ ...untried(fault, quick.includes(fault)), rank })),
    leftOut: faults.filter((each) => !own.includes(each)),
    reserve: quick.filter((each) => !own.includes(each)),
  };
  const plan = followUp(listed, suspicions);
  const isNext = (each: Suspicion): boolean => plan.open.some(({ fault }) => confirms(fault, each));
  return defer(
    plan,
    suspicions.filter((each) => each.rule === 'early-acknowledgement' && isNext(each)),
  );
}

export function replayOf(view: View, fault: Fault): CheckPlan {
  return { ...emptyPlan(view), open: Array.from({ length: fault.plan ? PLAN_REPLAYS : 1 }, () => untried(fault)) };
}

export function withScenario(plan: CheckPlan, fault: Fault, job: number): CheckPlan {
  return { ...plan, open: [...plan.open, { ...untried(fault, false, job), rank: entriesOf(plan).length }] };
}

/** Takes in the run of the scenario that the job took last. */
export function afterRun(before: CheckPlan, job: number, report: RunReport): CheckPlan {
  const { hasFired, skipped, hasSightings, confirmed, isUnprobed } = report;
  const { replay, all } = before.view;
  const running = currentOf(before, job)!;
  const { fault } = running;
  const entry: Attempted = {
    ...running,
    reason: undefined,
    ms: running.ms + report.ms,
    tries: running.tries + 1,
    ...(hasFired ? { outcome: 'pass' } : (skipped ?? { reason: unreachedText(fault.point) })),
  };
  let plan: CheckPlan = { ...before, taken: before.taken.map((each) => (each === running ? entry : each)) };
  const isProposing = replay === undefined && (!hasSightings || all === true);
  const proposals = report.proposals.filter(({ needsPass }) => !needsPass || !hasSightings);
  for (const proposal of isProposing ? proposals.toReversed() : []) plan = propose(plan, entry, proposal);
  plan = defer(followUp(plan, report.suspicions, job), confirmed === undefined ? [] : [confirmed]);
  // A kill that did no damage may have healed what the fault itself would have done.
  const isCutShort = confirmed !== undefined && !hasSightings && replay === undefined && fault.plan === undefined;
  const isMissed = entry.outcome === 'untried' && !entry.isImpossible && entry.tries < TRIES;
  const repeat = isCutShort ? 'unwatched' : isMissed ? 'retry' : undefined;
  plan = withDuties(plan, job, { repeat, isUnprobed });
  return repeat === undefined ? (substituted(plan, entry) ?? resetBackoff(plan, job, report.startMs)) : plan;
}

/**
 * After a duplicate, a check without shards moves on to the quick profile, because a loss may be behind it. A shard has
 * only a part of that profile, so it completes its own list.
 */
export function overlooking(before: CheckPlan, job: number, kinds: readonly ViolationKind[]): CheckPlan {
  const plan = { ...before, overlooked: [...new Set([...before.overlooked, ...kinds])] };
  if (plan.overlooked.length === 0 || plan.isQuick || plan.view.part !== undefined) return plan;
  const isPick = (each?: Attempted): boolean => each?.isQuick === true && !isLast(each);
  const at = plan.open.findLastIndex(isPick) + 1;
  // Later in the search, the single faults have covered most of a plan.
  const added = at > 0 || isPick(currentOf(plan, job)) ? plan.reserve.map((each) => untried(each, true, job)) : [];
  // A single job would have tried the earlier ones by now.
  const open = plan.open.map((each) => (each.rank < rankOf(plan, job) ? { ...each, isQuick: true } : each));
  return inserted({ ...plan, isQuick: true, open }, at, added, job);
}

/**
 * The job has confirmed a violation that ends the search. The scenarios before it are still tried, so that the result
 * does not depend on which job was faster.
 */
export function endedBy(plan: CheckPlan, job: number): CheckPlan {
  return { ...plan, endsAt: Math.min(plan.endsAt ?? Infinity, rankOf(plan, job)) };
}

/** That of the scenario that the job took last. The run without faults comes before all. */
export function rankOf(plan: CheckPlan, job: number | undefined): number {
  return plan.taken.findLast((each) => each.job === job)?.rank ?? -1;
}

export function entriesOf({ taken, open }: CheckPlan): Attempted[] {
  return [...taken, ...open];
}

export function currentOf({ taken }: CheckPlan, job: number): Attempted | undefined {
  return taken.findLast((each) => each.job === job);
}

export function isDue({ isQuick, view }: CheckPlan, entry: Attempted): boolean {
  return !isQuick || view.isQuick === true || entry.isQuick;
}

export function isLast(entry: Attempted | undefined): boolean {
  return entry !== undefined && pluginOf(entry.fault.kind).phase === 'last';
}

export function withDuties(plan: CheckPlan, job: number, duties: Duties): CheckPlan {
  return { ...plan, duties: { ...plan.duties, [job]: duties } };
}

export function unreachedText(point: string): string {
  return channelOf(point) === 'OffsetCommit' ? OBSTACLES['no-commit'] : OBSTACLES.unreached;
}

/**
 * Replaces a point that the service did not reach again. An outage needs none. A fault at a write moves to any write to
 * that dependency, unless it has another one there.
 */
export function substituted(plan: CheckPlan, entry: Attempted): CheckPlan | undefined {
  const { fault, reason, isQuick, job } = entry;
  const channel = channelOf(fault.point);
  const hasOther = entriesOf(plan).some(
    ({ fault: other, reason: its }) =>
      its === undefined &&
      other.isAtWrite &&
      faultName({ ...other, point: channelOf(other.point) }) === faultName({ ...fault, point: channel }),
  );
  const anyWrite = fault.isAtWrite && !hasOther && { point: channel + ANY_WRITE };
  const spot = reason === unreachedText(fault.point) && (pluginOf(fault.kind).withoutPoint?.(channel) ?? anyWrite);
  const substitute = spot ? { ...fault, isAtEnd: false, ...spot } : undefined;
  if (substitute === undefined || isListed(plan, substitute)) return undefined;
  const taken = plan.taken.filter((each) => each !== entry);
  return { ...plan, taken, open: [{ ...untried(substitute, isQuick, job), rank: entry.rank }, ...plan.open] };
}

function untried(fault: Fault, isQuick = false, job?: number): Attempted {
  return { fault, outcome: 'untried', ms: 0, rank: 0, tries: 0, isQuick, job };
}

function isListed(plan: CheckPlan, fault: Fault): boolean {
  return entriesOf(plan).some((each) => faultName(each.fault) === faultName(fault));
}

function defer(plan: CheckPlan, suspicions: readonly Suspicion[]): CheckPlan {
  return { ...plan, deferred: [...new Set([...plan.deferred, ...suspicions.map(({ call }) => destinationOf(call!))])] };
}

/** Moves the scenarios that would confirm the suspicions to the front. */
function followUp(first: CheckPlan, suspicions: readonly Suspicion[], job?: number): CheckPlan {
  return suspicions.reduceRight((plan, suspicion) => confirming(plan, suspicion, job), first);
}

function confirming(plan: CheckPlan, suspicion: Suspicion, job: number | undefined): CheckPlan {
  const listed = entriesOf(plan).find(({ fault }) => confirms(fault, suspicion));
  if (listed !== undefined)
    return plan.open.includes(listed) ? atFront(plan, listed, { ...listed, isQuick: true }, job) : plan;
  // The quick profile confirms every rule, also with a scenario that it would otherwise leave out.
  const needed = plan.view.isQuick ? plan.leftOut.find((each) => confirms(each, suspicion)) : undefined;
  if (needed === undefined) return plan;
  const leftOut = plan.leftOut.filter((each) => each !== needed);
  return inserted({ ...plan, leftOut }, 0, [untried(needed, true, job)], job);
}

function atFront(plan: CheckPlan, entry: Attempted, changed: Attempted, job: number | undefined): CheckPlan {
  return inserted({ ...plan, open: plan.open.filter((each) => each !== entry) }, 0, [changed], job);
}

/** At the front, they rank directly after the job's own scenario. */
function inserted(plan: CheckPlan, at: number, entries: readonly Attempted[], job: number | undefined): CheckPlan {
  const after = plan.open[at - 1]?.rank ?? rankOf(plan, job);
  const before = Math.min(after + 1, ...entriesOf(plan).flatMap(({ rank }) => (rank > after ? rank : [])));
  const ranked = entries.map((each) => ({ ...each, rank: (after + before) / 2 }));
  return { ...plan, open: plan.open.toSpliced(at, 0, ...ranked) };
}

/** A proposal comes next on the same job, unless it is late or of the last phase, and that has not begun. */
function propose(plan: CheckPlan, proposer: Attempted, fault: Fault): CheckPlan {
  if (isListed(plan, fault)) return plan;
  const isLate = fault.isLate || isLast(untried(fault));
  const at = isLate && !isLast(proposer) ? plan.open.findLastIndex((each) => !isLast(each)) + 1 : 0;
  return inserted(plan, at, [untried(fault, !isLate, proposer.job)], proposer.job);
}

/** Some clients double their backoff with every failure until they restart. A kill that is due anyway comes next. */
function resetBackoff(plan: CheckPlan, job: number, startMs: number): CheckPlan {
  const isBrief = (each?: Attempted): boolean => each !== undefined && pluginOf(each.fault.kind).phase === 'no restart';
  const own = plan.taken.filter((each) => each.job === job);
  const sinceRestart = own.slice(own.findLastIndex((each) => !isBrief(each)) + 1);
  const [third = Infinity, second = Infinity, first = Infinity] = sinceRestart.map(({ ms }) => ms).toReversed();
  const isGrowing = third > BACKOFF_GROWTH * second && second > BACKOFF_GROWTH * first;
  if (!isGrowing || third < BACKOFF_MS_MIN + startMs || !isBrief(plan.open[0])) return plan;
  const kill = plan.open.find((each) => pluginOf(each.fault.kind).kills === 'at once' && (each.job ?? job) === job);
  return kill === undefined ? plan : atFront(plan, kill, { ...kill, job }, job);
}
