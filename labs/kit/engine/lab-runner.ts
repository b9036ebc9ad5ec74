/**
 * Runs one lab in three phases: search in the simulator, reproduce on real processes, and measure.
 *
 * Simulator scenarios run first, with `before` ahead of `after`. Their counterexamples are then available for the fix
 * and for real processes. `run-lab.ts` schedules the phases of several labs.
 */
import { readFile } from 'node:fs/promises';
import os from 'node:os';
import { thisMachine } from '@mqlab/bench/machine.ts';
import type { LabRunData } from '@mqlab/reports/run-data.ts';
import { claim } from '../claims.ts';
import type { ClientName } from '../drivers/driver.ts';
import { clientVersion } from '../drivers/versions.ts';
import { type Environment, environmentOf, type LoadedEnvironment, withRecords } from '../environment.ts';
import type { FigureContext, Lab, LabFigures, Profile, Scenario } from '../lab.ts';
import { nameInput } from '../records-file/input.ts';
import { labModule, loadLabModule } from '../registry.ts';
import { excerptOf } from '../story/story.ts';
import { openTarget } from '../targets/open-target.ts';
import type { TargetKind } from '../targets/target.ts';
import type { CampaignPool } from './campaign.ts';
import { simulate } from './campaign-worker.ts';
import { type Job, jobsOf, type SkippedScenario, scoutsFor } from './jobs.ts';
import type { Lanes } from './lanes.ts';
import { fixedRunsOf, inputFlags, rowsOf, witnessesOf } from './rows.ts';
import { runScenario, type ScenarioResult, type SeededPlan } from './run-scenario.ts';

/** Re-exported for existing deep imports. */
export { nameInput };

export interface LabProgress {
  readonly lab: string;
  /** Scenario and target, or `figures`. */
  readonly part: string;
  readonly done: number;
  readonly of: number;
  readonly note: string;
}

export interface RunLabOptions extends Environment {
  readonly profile: Profile;
  /** Default: sim and local. */
  readonly targets?: readonly TargetKind[];
  /** Default: all that the scenario supports. */
  readonly clients?: readonly ClientName[];
  readonly seed?: number;
  readonly runs?: number;
  readonly workers?: number;
  readonly budgetMs?: number;
  /** The time for searching beyond the minimum number of runs. Default: a share of the budget. */
  readonly searchMsMax?: number;
  readonly onProgress?: (progress: LabProgress) => void;
  /** The URL of the lab's module, if it is not in the catalog. */
  readonly module?: string;
}

export interface LabRun {
  readonly data: LabRunData;
  readonly results: readonly ScenarioResult[];
  /** Scenarios that ran on none of the requested targets, or not on the requested external cluster. */
  readonly skipped: readonly SkippedScenario[];
}

export const SEED_DEFAULT = 20_260_101;
const BUDGET_MS: Readonly<Record<Profile, number>> = { quick: 43_000, full: 900_000 };
/** Each phase's share of the time budget. */
const SHARES = { search: 0.15, real: 0.5, figures: 0.35 } as const;
/** On a busy machine, required simulator runs may start this many budgets late. */
const LATE_BUDGETS = 6;
/** An external cluster can be slow to restart a node, and the required runs must still complete. */
const EXTERNAL_LATE_MS = 900_000;
/** The minimum time for a job on real processes, and its grace period for required runs. */
const REAL_MS_MIN = 10_000;
const REAL_LATE_MS = 60_000;

const PROXY_LIMIT =
  'On the external cluster, clients connect through a local proxy that prefixes their topics and groups. It adds latency. The capacity lab connects directly.';

/** Runs one lab. The caller invokes the phases in order and interleaves them with those of other labs. */
export class LabRunner {
  readonly lab: Lab;
  readonly #module: string;
  readonly #options: RunLabOptions;
  readonly #environment: LoadedEnvironment;
  readonly #inputName: string;
  readonly #seed: number;
  readonly #targets: readonly TargetKind[];
  readonly #workers: number;
  readonly #budgetMs: number;
  readonly #jobs: readonly Job[];
  readonly #skipped: readonly SkippedScenario[];
  readonly #done = new Map<number, ScenarioResult>();
  readonly #startedAt = new Date();
  #taken: LabFigures = { figures: {} };
  #observed: unknown;
  #simulated: unknown;
  #busyMs = 0;

  private constructor(lab: Lab, module: string, environment: LoadedEnvironment, options: RunLabOptions) {
    this.lab = lab;
    this.#module = module;
    this.#options = options;
    this.#environment = environment;
    this.#inputName = nameInput(environment.input);
    this.#seed = options.seed ?? SEED_DEFAULT;
    this.#targets = options.targets ?? (options.bootstrap === undefined ? ['sim', 'local'] : ['external']);
    this.#workers = options.workers ?? Math.max(1, os.availableParallelism());
    this.#budgetMs = options.budgetMs ?? BUDGET_MS[options.profile];
    const { jobs, skipped } = jobsOf(lab, this.#targets, options);
    this.#skipped = skipped;
    this.#jobs = [...scoutsFor(jobs), ...jobs];
  }

  static async open(name: string, options: RunLabOptions): Promise<LabRunner> {
    const module = options.module ?? labModule(name);
    const environment = await withRecords(environmentOf(options));
    return new LabRunner(await loadLabModule(module), module, environment, options);
  }

  /** The number of scenarios that `reproduce` will run. */
  get realJobs(): number {
    if (this.lab.waitsLong === true) return Number.POSITIVE_INFINITY;
    return this.#jobsOn((target) => target !== 'sim').length;
  }

  get searches(): boolean {
    return this.#targets.includes('sim') || this.#jobs.some(({ isScout }) => isScout);
  }

  /** Runs the simulator scenarios and the lab's `simulate` step on all cores. */
  search(pool: CampaignPool | undefined): Promise<void> {
    return this.#phase(async (began) => {
      const simulated = pool === undefined ? undefined : this.#simulate(pool);
      // It is awaited after the searches, and may reject before then.
      simulated?.catch(() => {});
      const jobs = this.#jobsOn((target) => target === 'sim');
      const searchMs = Math.min(this.#budgetMs * SHARES.search, this.#options.searchMsMax ?? Number.POSITIVE_INFINITY);
      for (const [done, at] of jobs.entries()) {
        const left = jobs.slice(done).reduce((sum, job) => sum + weightOf(this.#jobs[job]!), 0);
        // A job's unused time goes to the next one. Finishing late is better than too few runs.
        const leftMs = Math.max(0, began + searchMs - performance.now());
        const fairShare = performance.now() + (leftMs * weightOf(this.#jobs[at]!)) / left;
        await this.#run(at, fairShare, this.#promisedUntil(began + LATE_BUDGETS * this.#budgetMs), pool);
      }
      await (simulated ?? this.#simulate());
    });
  }

  /**
   * Runs `observe` and the scenarios on real processes in parallel, each with its own broker. They mostly wait for
   * timeouts.
   */
  reproduce(lanes: Lanes): Promise<void> {
    const jobs = this.#jobsOn((target) => target !== 'sim');
    const realMs = Math.max(REAL_MS_MIN, (this.#budgetMs * SHARES.real) / Math.max(1, jobs.length));
    let hasFailed = false;
    const inLane = (job: () => Promise<void>): Promise<void> =>
      lanes.run(async () => {
        if (hasFailed) return;
        await job().catch((error) => {
          hasFailed = true;
          throw error;
        });
      });
    const runAll = async (): Promise<void> => {
      await allOrFirstError([
        inLane(() => this.#observe()),
        ...jobs.map((at) =>
          inLane(() => {
            const deadline = performance.now() + realMs;
            const isOthers = this.#jobs[at]!.target === 'external';
            const late = deadline + (isOthers ? EXTERNAL_LATE_MS : REAL_LATE_MS);
            return this.#run(at, deadline, this.#promisedUntil(late));
          }),
        ),
      ]);
    };
    return this.#phase(runAll);
  }

  /** An explicit `--runs` is completed however long it takes. */
  #promisedUntil(lateDeadline: number): number {
    return this.#options.runs === undefined ? lateDeadline : Number.POSITIVE_INFINITY;
  }

  /** Takes the measurements. Nothing else should run meanwhile. */
  measure(): Promise<void> {
    return this.#phase(async (began) => {
      const { lab } = this;
      if (lab.figures === undefined) return;
      this.#report('figures', 0, 0, 'measuring');
      this.#taken = await lab.figures(this.#figureContext('figures', began));
      this.#report('figures', 1, 1, `${Object.keys(this.#taken.figures).length} measurements`);
    });
  }

  async #simulate(pool?: CampaignPool): Promise<void> {
    if (this.lab.simulate === undefined) return;
    const { profile } = this.#options;
    const task = { ...environmentOf(this.#options), module: this.#module, profile, seed: this.#seed };
    this.#simulated = await (pool === undefined ? simulate(task) : pool.simulate(task));
    this.#report('measuring in the simulator', 1, 1, 'taken');
  }

  async #observe(): Promise<void> {
    if (this.lab.observe === undefined) return;
    this.#observed = await this.lab.observe(this.#figureContext('observations', performance.now()));
    this.#report('observations', 1, 1, 'taken');
  }

  #figureContext(part: string, began: number): FigureContext {
    return {
      ...this.#environment,
      profile: this.#options.profile,
      targets: this.#targets,
      seed: this.#seed,
      open: (kind, broker, cluster) => openTarget(kind, { ...this.#environment, ...cluster, broker, seed: this.#seed }),
      deadline: began + this.#budgetMs * SHARES.figures,
      progress: (text) => this.#report(part, 0, 0, text),
      observed: this.#observed,
      simulated: this.#simulated,
    };
  }

  /** The run data for the lab's report. */
  async result(): Promise<LabRun> {
    const { lab } = this;
    const taken = this.#taken;
    const results = [...this.#done.entries()]
      .filter(([at]) => !this.#jobs[at]!.isScout)
      .sort(([a], [b]) => a - b)
      .map(([, result]) => result);
    const inputOptions = this.#options.input ?? {};
    const flags = inputFlags(inputOptions);
    const example = results.find((result) => result.witness !== null);
    const witnesses = witnessesOf(lab, results, flags);
    const data: LabRunData = {
      schema: 'mqlab.lab-run/1',
      lab: lab.name,
      title: lab.title,
      question: lab.question,
      claims: lab.claims.map(claim),
      verdicts: rowsOf(lab, results, taken, { profile: this.#options.profile, seed: this.#seed, flags }),
      witnesses,
      witnessesAbsent: lab.scenarios.map(({ id }) => id).filter((id) => witnesses[id] === undefined),
      cures: fixedRunsOf(lab, results, flags),
      ...(taken.notMeasured === undefined ? {} : { notMeasured: taken.notMeasured }),
      ...(taken.price === undefined ? {} : { price: taken.price }),
      ...(lab.clients === undefined ? {} : { clients: lab.clients }),
      ...(lab.code === undefined ? {} : { code: await lab.code() }),
      ...(example?.witness == null
        ? {}
        : {
            history: excerptOf(
              example.witness.history,
              `This is the counterexample of the scenario "${example.scenario.title}" on target ${example.target}.`,
            ),
          }),
      text: await readText(lab),
      machine: thisMachine(),
      versions: versionsOf(lab),
      startedAt: this.#startedAt.toISOString(),
      durationMs: Math.round(this.#busyMs),
      settings: {
        profile: this.#options.profile,
        targets: this.#targets.join(', '),
        seed: String(this.#seed),
        workers: String(this.#workers),
        input: `${inputOptions.file ?? 'flights of vega-datasets'} (${this.#environment.input.length} records, ${this.#inputName})`,
      },
      figures: taken.figures,
      charts: taken.charts ?? {},
      tables: taken.tables ?? {},
      limits: [...lab.limits, ...(taken.limits ?? []), ...(this.#targets.includes('external') ? [PROXY_LIMIT] : [])],
    };
    return { data, results, skipped: this.#skipped };
  }

  #jobsOn(wanted: (target: TargetKind) => boolean): number[] {
    return [...this.#jobs.keys()].filter((at) => wanted(this.#jobs[at]!.target));
  }

  async #phase(body: (began: number) => Promise<void>): Promise<void> {
    const began = performance.now();
    await body(began);
    this.#busyMs += performance.now() - began;
  }

  async #run(at: number, deadline: number, lateDeadline: number, pool?: CampaignPool): Promise<void> {
    const { scenario, target, client, isScout } = this.#jobs[at]!;
    const { profile } = this.#options;
    const runs = isScout ? undefined : this.#options.runs;
    const part = `${scenario.id} on ${target} with ${client}`;
    const result = await runScenario(scenario, {
      ...environmentOf(this.#options),
      lab: this.lab,
      module: this.#module,
      target,
      client,
      profile,
      seed: this.#seed,
      runs,
      inputName: this.#inputName,
      workers: this.#workers,
      deadline,
      lateDeadline,
      progress: (count, of, phase) => this.#report(part, count, of, phase),
      pool,
      firstPlans: firstPlansOf(scenario, [...this.#done.values()]),
    });
    this.#done.set(at, result);
    this.#report(part, 1, 1, result.decision.because);
  }

  #report(part: string, done: number, of: number, note: string): void {
    this.#options.onProgress?.({ lab: this.lab.name, part, done, of, note });
  }
}

/** Waits for all, so that a lab that failed does not run beside the next lab's measurements. */
async function allOrFirstError(jobs: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(jobs)) if (result.status === 'rejected') throw result.reason;
}

/**
 * A job's share of the time. An `after` scenario runs all its plans, a search stops at the first violation, and real
 * processes run few.
 */
function weightOf({ scenario, target }: Job): number {
  if (target !== 'sim') return 2;
  return scenario.expected === 'violated' ? 1 : 4;
}

/**
 * The same scenario's counterexample from the simulator, or else the counterexamples of the scenarios that it fixes.
 */
function firstPlansOf(scenario: Scenario, results: readonly ScenarioResult[]): SeededPlan[] {
  const { id, fixes, fixesAlso = [] } = scenario;
  const plans = [id, fixes, ...fixesAlso].flatMap((wanted) => {
    const found = results.find((result) => result.scenario.id === wanted && result.witness !== null);
    return found?.witness == null ? [] : [{ of: wanted, plan: found.witness.plan, seed: found.witness.seed }];
  });
  const own = plans.filter(({ of }) => of === id);
  return (own.length > 0 ? own : plans).map(({ plan, seed }) => ({ plan, seed }));
}

async function readText(lab: Lab): Promise<Record<string, string>> {
  const texts: Record<string, string> = {};
  for (const [language, url] of Object.entries(lab.text ?? {})) texts[language] = await readFile(url, 'utf8');
  return texts;
}

/** The versions of all clients of the lab. A question may name one that did not run. */
function versionsOf(lab: Lab): Record<string, string> {
  const clients = new Set<ClientName>(['mqlab', ...lab.scenarios.flatMap((scenario) => scenario.clients)]);
  return Object.fromEntries([...clients].map((client) => [client, clientVersion(client)]));
}
