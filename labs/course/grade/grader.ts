/** Grades stages of one program, and shrinks a failure. */
import fc from 'fast-check';
import { seedOf, shrink } from '../../kit/engine/search.ts';
import type { Launch } from '../host/program.ts';
import { ProgramPool } from '../host/program-pool.ts';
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

/** Shrinking is bounded by a count, so its result does not depend on the machine. */
const SHRINK_EFFORT = 220;
/** Each run with one of these takes seconds. */
const SLOW: readonly Failure['kind'][] = ['hang', 'flood', 'event-flood'];

export class Grader {
  readonly #pool: ProgramPool;
  #trustsReload = true;

  constructor(launch: Launch) {
    this.#pool = new ProgramPool(launch);
  }

  /** Stops at the first plan that fails. The first plan of a stage always runs in new processes. */
  async grade(stage: number, search: Search = SEARCH): Promise<StageGrade> {
    const totals = { stage, plans: 0, crashes: 0, costs: {} };
    const scripts = scriptsOf(stage, search);
    for (let next = scripts.next(); !next.done; ) {
      const plan = { stage, seed: seedOf(search.seed, totals.plans++), ...next.value };
      const outcome = await (totals.plans === 1 ? this.run(plan) : this.#runReusing(plan));
      totals.crashes += outcome.crashes;
      Object.assign(totals.costs, outcome.costs);
      if (outcome.failure !== null) return { ...totals, failure: outcome.failure };
      next = scripts.next(outcome);
    }
    return { ...totals, failure: null };
  }

  run(plan: Plan, trace?: NodeOptions['trace']): Promise<Outcome> {
    return runPlan(plan, { startProgram: () => this.#pool.start(), trace });
  }

  /** Only a run in new processes can fail a program. */
  async #runReusing(plan: Plan): Promise<Outcome> {
    if (!this.#trustsReload || !this.#pool.offersReload) return this.run(plan);
    const outcome = await runPlan(plan, { startProgram: () => this.#pool.reuse() });
    if (outcome.failure === null) return outcome;
    const confirmed = await this.run(plan);
    this.#trustsReload = confirmed.failure !== null;
    return confirmed;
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

  close(): Promise<void> {
    return this.#pool.close();
  }
}
