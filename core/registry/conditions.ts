/**
 * Decides the conditions under which one schema can read another. They form a graph with cycles, because types can be
 * shared and recursive.
 *
 * A goal holds until one of its conditions is shown to fail, and a failure then spreads to the goals that rely on it.
 * Each goal is expanded once and fails at most once, so the work is linear in the graph. Nothing recurses.
 */
import { PROBLEMS_MAX } from './limits.ts';
import type { WorkBudget } from './work-budget.ts';

const STEPS_PER_GOAL = 4;

/** True holds. A string fails, and says why. */
export type Condition = true | string | Goal;

export interface Goal {
  readonly needs: 'all' | 'any';
  /** Lazy, so that an alternative costs nothing until the previous one has failed. */
  readonly conditions: Iterator<Condition>;
  /** Reported in place of the problems of its conditions. */
  readonly problem: string | undefined;
  /** Undefined until the goal is reached. */
  dependents?: Goal[];
  readonly tried: (string | Goal)[];
  hasFailed: boolean;
}

export function all(conditions: Iterable<Condition>, problem?: string): Goal {
  return { needs: 'all', conditions: conditions[Symbol.iterator](), problem, tried: [], hasFailed: false };
}

/** @param problem Required if there may be no alternative. */
export function any(alternatives: Iterable<Condition>, problem?: string): Goal {
  return { ...all(alternatives, problem), needs: 'any' };
}

/** One goal for each pair of a reader's and a writer's type. */
export class PairGoals<T> {
  readonly #goals = new Map<T, Map<T, Goal>>();

  of(reader: T, writer: T, create: () => Goal): Goal {
    const known = this.#goals.get(reader) ?? this.#goals.set(reader, new Map()).get(reader)!;
    return known.get(writer) ?? known.set(writer, create()).get(writer)!;
  }
}

/** Why the condition fails. Empty if it holds. A goal can be decided only once. */
export function problemsOf(condition: Condition, budget: WorkBudget): string[] {
  const root = all([condition]);
  const [pending, failed]: [Goal[], Goal[]] = [[root], []];

  function fail(goal: Goal): void {
    if (!goal.hasFailed) failed.push(goal);
    goal.hasFailed = true;
  }

  function mayHold(condition: Condition, dependent: Goal): boolean {
    budget.spend(1);
    if (condition === true) return true;
    dependent.tried.push(condition);
    if (typeof condition === 'string') return false;
    if (condition.dependents === undefined) {
      budget.spend(STEPS_PER_GOAL);
      pending.push(condition);
    }
    if (!condition.hasFailed) (condition.dependents ??= []).push(dependent);
    return !condition.hasFailed;
  }

  function advance(goal: Goal): void {
    for (let next = goal.conditions.next(); !next.done; next = goal.conditions.next()) {
      const holds = mayHold(next.value, goal);
      if (holds && goal.needs === 'any') return;
      if (!holds && goal.needs === 'all') fail(goal);
    }
    if (goal.needs === 'any') fail(goal);
  }

  for (const goal of pending) {
    advance(goal);
    while (failed.length > 0) {
      for (const dependent of failed.pop()!.dependents ?? []) {
        if (dependent.needs === 'all') fail(dependent);
        else pending.push(dependent);
      }
    }
  }
  return explain(root);
}

function explain(root: Goal): string[] {
  const problems: string[] = [];
  const seen = new Set<Goal>();
  const stack: (string | Goal)[] = [root];
  while (stack.length > 0 && problems.length < PROBLEMS_MAX) {
    const each = stack.pop()!;
    if (typeof each === 'string') problems.push(each);
    else if (each.hasFailed && !seen.has(each)) {
      seen.add(each);
      for (const cause of each.problem === undefined ? each.tried.toReversed() : [each.problem]) stack.push(cause);
    }
  }
  return [...new Set(problems)];
}
