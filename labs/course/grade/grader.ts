/** Grades stages of one program, and shrinks a failure. */
import fc from 'fast-check';
import { Processes } from '../../check/service/rig/real/processes.ts';
import { shrink } from '../../kit/engine/search.ts';
import { type Launch, Program } from '../host/program.ts';
import type { Plan } from '../plans/plan.ts';
import { SmallerPlans } from '../plans/smaller.ts';
import { plansOf } from '../plans/stage-plans.ts';
import type { NodeOptions } from '../sim/node.ts';
import { type Failure, type Outcome, runPlan } from './run.ts';

export interface StageGrade extends Omit<Outcome, 'effort'> {
  readonly stage: number;
  readonly plans: number;
}

export interface Search {
  readonly seed: number;
  /** Random plans, after the fixed ones. */
  readonly runs: number;
}

export const SEARCH: Search = { seed: 1, runs: 2 };

/** Processes start ahead of their use, on another core. Each is used once. */
const SPARES = 2;
/** Shrinking is bounded by a count, so its result does not depend on the machine. */
const SHRINK_EFFORT = 220;
/** Each run with one of these takes seconds. */
const SLOW: readonly Failure['kind'][] = ['hang', 'flood', 'event-flood'];

export class Grader {
  readonly #launch: Launch;
  readonly #processes: Processes;
  readonly #spares: Program[] = [];

  constructor(launch: Launch) {
    this.#launch = launch;
    this.#processes = new Processes(launch.directory);
  }

  /** Stops at the first plan that fails. */
  async grade(stage: number, { seed, runs }: Search = SEARCH): Promise<StageGrade> {
    let grade: StageGrade = { stage, plans: 0, crashes: 0, costs: {}, failure: null };
    for (const plan of plansOf(stage, seed, runs)) {
      const { failure, crashes, costs } = await this.run(plan);
      grade = {
        stage,
        plans: grade.plans + 1,
        crashes: grade.crashes + crashes,
        costs: { ...grade.costs, ...costs },
        failure,
      };
      if (failure !== null) break;
    }
    return grade;
  }

  run(plan: Plan, trace?: NodeOptions['trace']): Promise<Outcome> {
    const startProgram = (): Program => {
      while (this.#spares.length <= SPARES) this.#spares.push(new Program(this.#processes, this.#launch));
      return this.#spares.shift()!;
    };
    return runPlan(plan, { startProgram, trace });
  }

  /** The shortest failure of the same kind that it finds, or null if the plan does not fail like that again. */
  async shrink(failure: Failure, effortMax = SHRINK_EFFORT): Promise<Failure | null> {
    if (SLOW.includes(failure.kind)) return failure;
    let effortLeft = effortMax;
    let shortest: Failure | null = null;
    const smaller = new SmallerPlans();
    await shrink({
      arbitrary: fc.constant(failure.plan),
      planSeed: 0,
      smaller: () => smaller.of(shortest!.plan),
      run: async (plan) => {
        if (effortLeft <= 0) return { violations: [] };
        const { failure: found, effort } = await this.run(plan);
        effortLeft = found?.kind === 'hang' ? 0 : effortLeft - effort;
        if (found?.kind !== failure.kind) return { violations: [] };
        shortest = found;
        return { violations: [found.kind] };
      },
    });
    return shortest;
  }

  async close(): Promise<void> {
    for (const spare of this.#spares) spare.kill();
    await this.#processes.close();
  }
}
