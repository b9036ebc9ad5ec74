/** Grades stages of one program, and shrinks a failure. */
import fc from 'fast-check';
import { Processes } from '../../check/service/rig/real/processes.ts';
import { seedOf, shrink } from '../../kit/engine/search.ts';
import { type Launch, Program } from '../host/program.ts';
import type { Plan } from '../plans/plan.ts';
import { SmallerPlans } from '../plans/smaller.ts';
import { type Search, scriptsOf } from '../plans/stage-plans.ts';
import type { NodeOptions } from '../sim/node.ts';
import { type Failure, type Outcome, runPlan } from './run.ts';

export interface StageGrade extends Pick<Outcome, 'failure' | 'crashes' | 'costs'> {
  readonly stage: number;
  readonly plans: number;
}

export const SEARCH: Search = { seed: 1, runs: 1, sweeps: true };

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
  async grade(stage: number, search: Search = SEARCH): Promise<StageGrade> {
    const totals = { stage, plans: 0, crashes: 0, costs: {} };
    const scripts = scriptsOf(stage, search);
    for (let next = scripts.next(); !next.done; ) {
      const outcome = await this.run({ stage, seed: seedOf(search.seed, totals.plans++), ...next.value });
      totals.crashes += outcome.crashes;
      Object.assign(totals.costs, outcome.costs);
      if (outcome.failure !== null) return { ...totals, failure: outcome.failure };
      next = scripts.next(outcome);
    }
    return { ...totals, failure: null };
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
