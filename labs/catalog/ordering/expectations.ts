/**
 * What the scenarios must find in a search space. It follows from the parameters and the hash, never from a run.
 *
 * - A pool with one worker cannot reorder.
 * - If all keys share one queue, records finish in log order. No unfinished record is then below a finished one (a
 *   hole), so the highest finished offset is safe to commit.
 * - The few records of a plan cannot be relied on to fill a large queue.
 */
import type { Scenario } from '../../kit/lab.ts';
import type { Conclusion } from '../../kit/verdict.ts';
import { GOALS } from './observer.ts';
import { type OrderingPlan, QUEUE_RECORDS_MAX, type SearchSpace } from './plan.ts';
import { commitHighest, type Parts, SCENARIOS, scenarioFrom, threadPool } from './scenarios.ts';

const canReorder = (space?: SearchSpace): boolean => space?.fixed.workers !== 1;
const canHaveHole = (space?: SearchSpace): boolean => space?.apart.length !== 0;
const canFillQueue = (space?: SearchSpace): boolean => (space?.fixed.queueRecordsMax ?? 1) <= QUEUE_RECORDS_MAX;

export function scenariosIn(space?: SearchSpace): Scenario<OrderingPlan>[] {
  return SCENARIOS.map((parts) => {
    const exercised = parts.exercised!.filter((goal) => isReachable(goal, parts, space));
    // Without a counterexample to start from, the few runs on real processes need plans that reach their goals.
    const limits = {
      ...parts.limits,
      hasOvertaking: !canReorder(space) && exercised.includes(GOALS.overtaking),
    };
    const scenario = scenarioFrom({ ...parts, space, limits, exercised });
    if (parts === threadPool && !canReorder(space)) return { ...scenario, expected: 'holds' };
    // It then commits the same offsets as the watermark, which runs on real processes.
    if (parts === commitHighest && !canHaveHole(space)) return { ...scenario, expected: 'holds', targets: ['sim'] };
    return scenario;
  });
}

function isReachable(goal: string, { targets }: Parts, space?: SearchSpace): boolean {
  if (goal === GOALS.full) return canFillQueue(space);
  if (goal === GOALS.hole) return canHaveHole(space);
  // Without a hole, a duplicate needs a crash between an effect and its commit. Only the simulator can time that.
  if (goal === GOALS.repeat) return canHaveHole(space) || targets?.includes('sim') !== false;
  return true;
}

export function conclusionsIn(space?: SearchSpace): Conclusion[] {
  const workers = space?.fixed.workers ?? 'two';
  return [
    {
      claim: 'C74',
      verdict: canReorder(space) ? 'confirmed' : 'conditional',
      scope: canReorder(space)
        ? `${workers} workers and two records with one key are enough, if the second record is processed faster. No fault is needed`
        : 'only with more than one worker. A pool with one worker processes the records in log order',
    },
    {
      claim: 'C75',
      verdict: 'conditional',
      scope: canHaveHole(space)
        ? 'per-key order holds. Nothing is lost only if the contiguous watermark is committed, and a crash then causes duplicates. Throughput grows until the busiest queue or the CPU is saturated'
        : 'per-key order holds. Nothing is lost only if offsets are committed after processing. The tested keys share one queue, so the highest finished offset equals the contiguous watermark',
    },
  ];
}
