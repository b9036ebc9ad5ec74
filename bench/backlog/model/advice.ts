/** Sizes each remedy for a deadline, and recommends the simplest one that meets it. */

import { firstPassing, largest, maxBy } from '@mqlab/core/support/lists.ts';
import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import type { Backlog } from './backlog.ts';
import { utilizationOf } from './consumer.ts';
import { consumersMax, loadOf, strideOf } from './layouts.ts';
import { type Limits, type Outcome, outcomeOf, type ScalingRemedy } from './remedies.ts';
import { expiredAt, type LongerRetention, type Loss, lossOf, retentionFor } from './retention.ts';

export interface Goal extends Limits {
  /** Null means that the group must only catch up within the retention, and lose nothing. */
  readonly withinSeconds: number | null;
  /** More threads do not help a handler that computes. */
  readonly isCpuBound: boolean;
  /** A remedy that the user chose. Without a size, it is sized like the others. */
  readonly chosen: { readonly name: ScalingRemedy; readonly size: number | null } | null;
}

export interface Remedy extends Outcome {
  readonly loss: Loss | null;
  readonly meetsDeadline: boolean;
}

export interface Advice {
  readonly deadlineSeconds: number;
  /** The time for which the remedies are sized. */
  readonly targetSeconds: number;
  /** From the simplest, which is to wait. */
  readonly remedies: readonly Remedy[];
  /** Null if none meets the deadline and keeps the order of keys. One with a loss also needs the longer retention. */
  readonly recommended: Remedy | null;
  /** The fastest one that keeps the order of keys, or null if none ever catches up. */
  readonly fastest: Remedy | null;
}

const DEADLINE_SECONDS_MAX = 7 * DAY_SECONDS;
/** The consumers may be stopped for this long while a remedy is deployed. */
export const DEPLOY_SECONDS = 3600;
export const QUEUES_MAX = 256;
const FACTOR_MAX = 100;
const TEMPORARY_PARTITIONS_MAX = 4000;
/** Hashing makes some larger sizes slower, so every size is tried. With more partitions, that takes too long. */
const SCANNED_PARTITIONS_MAX = 200;
/** If no size meets the target, a larger one must gain this much to be worth it. */
const GAIN_MIN = 1.1;

/** @param current The group as it is. The remedy `wait` differs from that if it needs a rate limit. */
export function adviceFor(backlog: Backlog, current: Outcome, goal: Goal): Advice {
  const deadlineSeconds =
    goal.withinSeconds ??
    backlog.partitions.reduce(
      (least, { topic, lag }) => (lag > 0 ? Math.min(least, topic.retention.seconds) : least),
      DEADLINE_SECONDS_MAX,
    );
  const wait = current.callsPerSecond > goal.downstreamRate ? outcomeOf(backlog, 'wait', current.size, goal) : current;
  const targetSeconds = goal.withinSeconds ?? Math.min(deadlineSeconds, DAY_SECONDS, wait.seconds / 2);
  const forward = goal.isUnordered && goal.chosen?.name !== 'fan-out' ? 'round-robin' : 'fan-out';
  const names: ScalingRemedy[] = goal.isCpuBound ? ['consumers', forward] : ['consumers', 'queues', forward];
  const scaled = names.flatMap((name) => {
    const outcome = sized(backlog, name, targetSeconds, goal);
    if (goal.chosen?.name !== name || isWithin(outcome, deadlineSeconds)) return outcome;
    // The user's size is too small, which says nothing against the remedy.
    const better = sized(backlog, name, targetSeconds, { ...goal, chosen: null });
    return better.seconds < outcome.seconds ? [outcome, better] : outcome;
  });
  const { limit } = scaled.at(-1)!;
  if (forward === 'fan-out' && (goal.chosen?.name === 'round-robin' || limit === 'hot-key' || limit === 'no-key'))
    scaled.push(sized(backlog, 'round-robin', targetSeconds, goal));
  const skip = outcomeOf(backlog, 'skip', backlog.consumers || consumersMax(backlog), goal);
  const remedies = [wait, ...scaled, skip].map(
    (each): Remedy => ({ ...each, loss: lossOf(each.readers), meetsDeadline: isWithin(each, deadlineSeconds) }),
  );
  const safe = remedies.filter(
    (each) => (each.name !== 'round-robin' || goal.isUnordered) && each.name !== 'skip' && each.limit !== 'disk',
  );
  const inTime = safe.filter(({ meetsDeadline }) => meetsDeadline);
  // More consumers are simpler than a longer retention, which is simpler than new code.
  const withoutCode = inTime.find(({ name, loss }) => loss === null && (name === 'wait' || name === 'consumers'));
  // A log start offset that moves despite the given retention shows a limit whose value is unknown.
  const canKeep = (each: Remedy): boolean => each.loss === null || longerRetention(backlog, null, each).length > 0;
  const least = maxBy(safe, ({ seconds }) => -seconds).seconds;
  return {
    deadlineSeconds,
    targetSeconds,
    remedies,
    recommended: withoutCode ?? inTime.find(canKeep) ?? inTime[0] ?? null,
    fastest: least === Infinity ? null : safe.find(({ seconds }) => seconds <= least * GAIN_MIN)!,
  };
}

/** The fewest threads that catch up, if the load can be divided evenly among them. */
export const threadsToKeepUp = ({ partitions }: Backlog): number =>
  Math.floor(utilizationOf(partitions.map(loadOf)) + 1e-9) + 1;

/** The fewest consumers that catch up, each with whole partitions. Null if no number does. */
export function consumersToKeepUp(backlog: Backlog, limits: Limits): number | null {
  const keepsUp = (size: number): boolean => outcomeOf(backlog, 'consumers', size, limits).seconds < Infinity;
  const { consumers } = backlog;
  const [even, most] = [threadsToKeepUp(backlog), Math.max(consumers, consumersMax(backlog))];
  const isEnough = consumers > 0 && keepsUp(consumers);
  const [from, to] = isEnough ? [Math.min(even, consumers), consumers] : [Math.max(even, consumers + 1), most];
  const sizes = Array.from({ length: Math.max(0, to - from + 1) }, (_, at) => from + at);
  return smallestOf(backlog, sizes, keepsUp) ?? null;
}

const isWithin = ({ seconds }: Outcome, limit: number): boolean => seconds <= limit * (1 + 1e-9);

/** The smallest size that meets the target, if possible without a loss. */
function sized(backlog: Backlog, name: ScalingRemedy, targetSeconds: number, goal: Goal): Outcome {
  const at = (size: number): Outcome => outcomeOf(backlog, name, size, goal);
  if (goal.chosen?.name === name && goal.chosen.size !== null) return at(goal.chosen.size);
  const sizes = sizesOf(backlog, name);
  const mayLose = lossOf(at(sizes.at(-1)!).readers) !== null;
  const tried = new Map<number, Trial>();
  const trial = (size: number): Trial => {
    if (!tried.has(size)) {
      const outcome = at(size);
      const meets = isWithin(outcome, targetSeconds) && (mayLose || lossOf(outcome.readers) === null);
      tried.set(size, { meets, seconds: outcome.seconds, utilization: largest(outcome.consumers, utilizationOf) });
    }
    return tried.get(size)!;
  };
  const smallest = (passes: (size: number) => boolean): number | undefined => smallestOf(backlog, sizes, passes);
  const enough = smallest((size) => trial(size).meets);
  if (enough !== undefined) return at(enough);
  const measure = [...tried.values()].some(({ seconds }) => seconds < Infinity) ? 'seconds' : 'utilization';
  const [bestSize, best] = maxBy([...tried], ([, each]) => -each[measure]);
  return at(smallest((size) => trial(size)[measure] <= best[measure] * GAIN_MIN) ?? bestSize);
}

interface Trial {
  readonly meets: boolean;
  readonly seconds: number;
  /** Of the busiest consumer. It compares sizes that never catch up. */
  readonly utilization: number;
}

function smallestOf(backlog: Backlog, sizes: readonly number[], passes: (size: number) => boolean): number | undefined {
  if (backlog.partitions.length <= SCANNED_PARTITIONS_MAX) return sizes.find(passes);
  return sizes[firstPassing(sizes, passes)];
}

function sizesOf(backlog: Backlog, name: ScalingRemedy): number[] {
  const { consumers, partitions } = backlog;
  if (name === 'queues') return stepsBetween(2, QUEUES_MAX);
  if (name === 'consumers') {
    const most = consumersMax(backlog);
    if (consumers >= most) return [consumers];
    // The fewest consumers that get the same number of partitions.
    const evenly = (count: number): number => Math.max(consumers + 1, Math.ceil(most / Math.ceil(most / count)));
    return [...new Set(stepsBetween(consumers + 1, most).flatMap((each) => [evenly(each), each]))];
  }
  const factor = Math.max(2, Math.min(FACTOR_MAX, Math.floor(TEMPORARY_PARTITIONS_MAX / partitions.length)));
  // Without a common divisor, each partition's keys spread over the whole temporary topic.
  const coprime = (count: number): number =>
    partitions.every(({ topic }) => strideOf(topic, count) === 1) ? count : coprime(count + 1);
  return [
    ...new Set(
      stepsBetween(2, factor).flatMap((each) => [each * partitions.length, coprime(each * partitions.length)]),
    ),
  ];
}

/** Every number up to 40, and then steps of about 5 %. */
function stepsBetween(from: number, to: number): number[] {
  const steps: number[] = [];
  for (let each = from; each < to; each += Math.max(1, Math.floor(each / 20))) steps.push(each);
  return [...steps, to];
}

export const isDeployed = (plan: Remedy | null): boolean =>
  plan !== null && (plan.name !== 'wait' || plan.rateLimit !== null);

/** Records are kept for a quarter longer than the drain takes, or for a day if it has no end. */
export const keepSecondsOf = (plan: Remedy | null): number =>
  plan !== null && plan.seconds < Infinity ? 1.25 * plan.seconds + DEPLOY_SECONDS : DAY_SECONDS;

/** Raises the limits of the topics that lose records as the group is, with the plan, or while that is deployed. */
export function longerRetention(backlog: Backlog, loss: Loss | null, plan: Remedy | null): LongerRetention[] {
  const seconds = keepSecondsOf(plan);
  const losing = new Set([...(loss?.topics ?? []), ...(plan?.loss?.topics ?? [])]);
  return [...Map.groupBy(backlog.partitions, ({ topic }) => topic)]
    .filter(
      ([topic, own]) =>
        losing.has(topic) || (isDeployed(plan) && own.some((each) => expiredAt(loadOf(each), DEPLOY_SECONDS) >= 1)),
    )
    .map(([, own]) => retentionFor(own, seconds))
    .filter(({ topic, ...longer }) => longer.seconds > topic.retention.seconds || longer.bytes > topic.retention.bytes);
}
