/**
 * Decides a job's next step. One job takes the scenarios in the order of the plan, and so does every odd job of several.
 * An even job begins with those that mostly wait, so that no long one is left for the end, and the cores are shared
 * between starts and waits.
 *
 * Invariants:
 * - A job ends only when no scenario is open to it. Unless the check has failed, a final read comes first.
 * - A final read also comes before a job's first fault of the last phase, which can leave the service unable to finish
 *   what it holds.
 * - Before either, messages have shown that the service works after the job's last fault.
 */
import { definitionOf, pluginOf } from '../faults/list.ts';
import type { Profile } from '../faults/profile.ts';
import type { Fault } from './fault.ts';
import {
  type Attempted,
  type CheckPlan,
  currentOf,
  isDue,
  isLast,
  substituted,
  unreachedText,
  withDuties,
} from './plan.ts';

export interface RunStep {
  readonly type: 'run';
  readonly fault: Fault;
  /** A rule may kill an instance that acknowledges a message too early. */
  readonly mayKill: boolean;
  /** The job's next scenario needs two instances. */
  readonly keepsPair: boolean;
  /** Another run is likely to follow, which would show whether a restarted service works. */
  readonly isFollowed: boolean;
}

/** `probe` is a run without a fault. */
export type Step = RunStep | { readonly type: 'probe' | 'final-read' | 'end' };

/** By service: why two instances cannot run together. */
type SingleInstance = ReadonlyMap<string, NonNullable<ReturnType<Profile['singleInstance']['get']>>>;

/** Returns the step, and the plan in which the job has taken it. */
export function nextStep(plan: CheckPlan, job: number, singles: SingleInstance = new Map()): [Step, CheckPlan] {
  const { repeat, isUnprobed, hasRead } = plan.duties[job] ?? {};
  if (repeat !== undefined) return [runOf(plan, job, repeat === 'retry'), plan];
  const entry = choose(plan, job);
  if (entry === undefined && plan.endsAt !== undefined) return [{ type: 'end' }, plan];
  if (entry === undefined || (isLast(entry) && !isLast(currentOf(plan, job)))) {
    if (isUnprobed) return [{ type: 'probe' }, withDuties(plan, job, {})];
    if (!hasRead) return [{ type: 'final-read' }, withDuties(plan, job, { hasRead: true })];
    if (entry === undefined) return [{ type: 'end' }, plan];
  }
  const obstacle = isDue(plan, entry) ? obstacleOf(plan, entry.fault, singles) : {};
  const own = { ...entry, ...obstacle, job };
  const taken = take(plan, entry, own);
  if (!isDue(plan, entry) || own.reason !== undefined) return nextStep(substituted(taken, own) ?? taken, job, singles);
  return [runOf(taken, job, true), withDuties(taken, job, {})];
}

/** Whether the job has a scenario to run or to repeat. */
export function hasWork(plan: CheckPlan, job: number): boolean {
  return plan.duties[job]?.repeat !== undefined || choose(plan, job) !== undefined;
}

function choose(plan: CheckPlan, job: number): Attempted | undefined {
  const open = plan.open.filter((each) => (each.job ?? job) === job && each.rank < (plan.endsAt ?? Infinity));
  if (job % 2 === 1) return open[0];
  // A random plan takes the size of its backlog from an earlier measurement.
  const isLong = ({ fault: { kind, plan: steps } }: Attempted): boolean =>
    pluginOf(kind).phase === 'waiting' && steps === undefined && leaderOf(kind) === undefined;
  const own = open.find((each) => each.job === job && !isLast(each));
  return own ?? open.find(({ fault }) => definitionOf(fault.kind)?.measuresPace) ?? open.find(isLong) ?? open[0];
}

/** The job also gets the scenarios that reuse the instances or the measurements of this one. */
function take(plan: CheckPlan, entry: Attempted, own: Attempted): CheckPlan {
  const { kind } = entry.fault;
  const at = plan.open.indexOf(entry);
  const next = plan.open.findIndex((each, index) => index > at && each.fault.kind === kind);
  const follows = (each: Attempted, index: number): boolean =>
    index > at && (next < 0 || index < next) && leaderOf(each.fault.kind) === kind;
  const open = plan.open.map((each, index) => (follows(each, index) ? { ...each, job: each.job ?? own.job } : each));
  return { ...plan, taken: [...plan.taken, own], open: open.toSpliced(at, 1) };
}

function leaderOf(kind: string): string | undefined {
  const cost = definitionOf(kind)?.cost;
  return typeof cost === 'object' && 'runsWith' in cost ? cost.runsWith : undefined;
}

function runOf(plan: CheckPlan, job: number, mayKill: boolean): RunStep {
  const { fault } = currentOf(plan, job)!;
  const next = choose(plan, job);
  const kind = next?.fault.kind ?? 'none';
  const keepsPair = pluginOf(kind).needsPair === true && leaderOf(kind) === fault.kind;
  return { type: 'run', fault, mayKill, keepsPair, isFollowed: next !== undefined && !isLast(next) };
}

function obstacleOf(
  { taken }: CheckPlan,
  { kind, point, variant = '', service = '' }: Fault,
  singles: SingleInstance,
): Pick<Attempted, 'reason' | 'isImpossible'> {
  const single = singles.get(service);
  const { needsPair, whyImpossible } = pluginOf(kind);
  // A second instance that fences the first still takes over from it.
  const needsSecond =
    needsPair || (!single?.isFenced && [kind, variant].some((each) => definitionOf(each)?.startsSecond));
  const reason = whyImpossible?.() ?? (needsSecond ? single?.reason : undefined);
  if (reason) return { reason, isImpossible: true };
  const isUnreached = taken.some(
    ({ fault, reason: its }) =>
      its === unreachedText(point) && fault.point === point && (fault.service ?? '') === service,
  );
  return isUnreached ? { reason: unreachedText(point) } : {};
}
