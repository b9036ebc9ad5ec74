/** Grades stages of one program, and shrinks a failure. */
import fc from 'fast-check';
import { shrink } from '../../../kit/engine/search.ts';
import { seedOf } from '../../../kit/run-plan.ts';
import type { Launch } from '../host/program.ts';
import { ProgramPool } from '../host/program-pool.ts';
import { interrupted } from '../plans/crash-variations.ts';
import type { Plan } from '../plans/plan.ts';
import { SmallerPlans } from '../plans/smaller.ts';
import { type Search, searchOf, searchStage } from '../plans/stage-plans.ts';
import type { Trial } from '../plans/trial.ts';
import type { NodeOptions } from '../sim/node.ts';
import { type Failure, type Outcome, runPlan } from './run.ts';
import { runTrials } from './trial-queue.ts';

export interface StageGrade extends Pick<Outcome, 'failure' | 'crashes' | 'costs'> {
  readonly stage: number;
  readonly plans: number;
}

export const SEARCH: Search = searchOf(1, 1);

/** Shrinking is bounded by a count, so its result does not depend on the machine. */
const SHRINK_EFFORT = 400;
/** Each run with one of these takes seconds. */
const SLOW: readonly Failure['kind'][] = ['hang', 'flood', 'event-flood'];

export class Grader {
  readonly #pool: ProgramPool;
  readonly #isSerial: boolean;
  #trustsReload = true;

  /** @param isSerial Runs one plan at a time. The grade is the same, and needs fewer processes and less CPU time. */
  constructor(launch: Launch, isSerial = false) {
    this.#pool = new ProgramPool(launch, isSerial);
    this.#isSerial = isSerial;
  }

  /** Stops at the first plan that fails. The first plan of a stage always runs in new processes. */
  async grade(
    stage: number,
    search: Search = SEARCH,
    onPlan?: (count: number, last: Trial) => void,
  ): Promise<StageGrade> {
    const grade = { stage, plans: 0, crashes: 0, costs: {}, failure: null as Failure | null };
    await runTrials(
      (run) => searchStage(run, stage, search),
      async (trial) => {
        // A variation must have the records of its scenario.
        const plan = { stage, seed: seedOf(search.seed, trial.random ?? 0), ...trial.script };
        const outcome = await (grade.plans === 0 ? this.#run(plan, false, trial) : this.#runConfirmed(plan, trial));
        const failure =
          trial.copies === undefined ? ((await this.#lossBehind(plan, outcome)) ?? outcome.failure) : null;
        return { ...outcome, failure };
      },
      ({ crashes, costs, failure }, trial) => {
        grade.plans++;
        grade.crashes += crashes;
        grade.failure = failure;
        Object.assign(grade.costs, costs);
        onPlan?.(grade.plans, trial);
        return failure === null;
      },
      this.#isSerial,
    );
    return grade;
  }

  run(plan: Plan, trace?: NodeOptions['trace']): Promise<Outcome> {
    return runPlan(plan, { startProgram: () => this.#pool.start(), trace });
  }

  get #mayReuse(): boolean {
    return this.#trustsReload && this.#pool.offersReload;
  }

  #run(plan: Plan, reuses: boolean, trial?: Trial): Promise<Outcome> {
    return runPlan(plan, { startProgram: () => (reuses ? this.#pool.reuse() : this.#pool.start()) }, trial);
  }

  /** Only a run in new processes can fail a program. */
  async #runConfirmed(plan: Plan, trial?: Trial): Promise<Outcome> {
    const reuses = this.#mayReuse;
    const outcome = await this.#run(plan, reuses, trial);
    if (outcome.failure === null || !reuses) return outcome;
    const confirmed = await this.#run(plan, false, trial);
    this.#trustsReload &&= confirmed.failure !== null;
    return confirmed;
  }

  /** A reply that came too early is easier to understand if a power failure then takes its record. */
  async #lossBehind(plan: Plan, { failure, doubt }: Outcome): Promise<Failure | null> {
    if (failure?.kind !== 'premature' || doubt === undefined) return null;
    const loss = await this.run({ ...plan, ...interrupted(plan, doubt, { power: 'lost', leader: doubt.node }) });
    return loss.failure?.kind === 'lost' ? loss.failure : null;
  }

  /** The shortest failure of the same kind that it finds, or null if the plan does not fail like that again. */
  async shrink(failure: Failure, effortMax = SHRINK_EFFORT): Promise<Failure | null> {
    if (SLOW.includes(failure.kind)) return failure;
    const reused = this.#mayReuse ? await this.#shrink(failure, effortMax, true) : null;
    const confirmed = reused && (await this.run(reused.plan)).failure;
    return confirmed?.kind === failure.kind ? confirmed : this.#shrink(failure, effortMax, false);
  }

  async #shrink(failure: Failure, effortMax: number, reuses: boolean): Promise<Failure | null> {
    let effortLeft = effortMax;
    let shortest: Failure | null = null;
    const smaller = new SmallerPlans();
    await shrink({
      arbitrary: fc.constant(failure.plan),
      planSeed: 0,
      smaller: () => smaller.of(shortest!.plan),
      run: async (plan) => {
        if (effortLeft <= 0) return { violations: [] };
        const { failure: found, effort } = await this.#run(plan, reuses);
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
