/**
 * Judges one application of a user's lab. The simulator tries no fault, then each fault at each point, then random
 * combinations, and shrinks the first failure. A real target repeats one plan of the simulator.
 *
 * Invariant: the simulator's result depends only on the file, the parameters and the seed.
 */
import fc from 'fast-check';
import { planOf, seedOf, shrink } from '../engine/search.ts';
import type { TargetKind } from '../targets/target.ts';
import { type CountedRun, coverageOf, decide, type RunVerdict } from '../verdict.ts';
import type { Setup, Side } from './file/definition.ts';
import { LabFileError } from './file/lab-error.ts';
import { shown } from './file/program.ts';
import { planArbitrary, planWithoutFaults, singleFaultPlans, smallerUserPlans, type UserPlan } from './plan.ts';
import { HAS_COMMIT, HAS_EFFECT } from './run/run.ts';
import { REAL_MS_MAX, runTrial, type Trial, type TrialSettings } from './trial.ts';

const SHRINK_RUNS_MAX = 150;
/** Plans with one fault, per random plan. Beyond that, a sample of them runs. */
const SINGLES_PER_RANDOM = 4;
/** Real processes are not deterministic, so a failure may need several attempts. */
const REAL_ATTEMPTS = 3;
/** The goal of `key-order`, which cannot fail if all keys differ. */
const SAME_KEY = 'same-key';

export interface SideResult {
  readonly side: Side;
  readonly target: TargetKind;
  readonly verdict: RunVerdict;
  readonly runs: number;
  /** It failed only by stalling, which the lab does not check. That is no proof of the bug that it does check. */
  readonly isOnlyStalled: boolean;
  /** The goals that no run reached. */
  readonly missed: readonly string[];
  /** The smallest failing run, or else a passing one, with a fault if there is one. */
  readonly shown: Trial;
  /** Simulator only: the failing run before shrinking. */
  readonly found?: Pick<Trial, 'plan' | 'seed'>;
  /** Simulator only, without a failure: how many of the plans with one fault have run. */
  readonly singles?: { readonly tried: number; readonly of: number };
  /** Simulator only: the time from the first poll to the last effect, without faults. */
  readonly drainMs?: number;
}

export interface SearchSettings {
  readonly seed: number;
  /** The number of random plans. */
  readonly runs: number;
  /** Runs before the search: for a fix, the plan that broke the bug. */
  readonly first?: Pick<Trial, 'plan' | 'seed'>;
  /** Called before each run, so that an error or a hang can name it. `of` is 0 while it is unknown. */
  readonly onRun?: (run: Pick<Trial, 'plan' | 'seed'>, done: number, of: number) => void;
}

const isBroken = ({ outcome }: CountedRun): boolean => outcome.violations.length > 0;

export async function searchSide(
  setup: Setup,
  side: Side,
  { seed, runs, first, onRun }: SearchSettings,
): Promise<SideResult> {
  const counted: CountedRun[] = [];
  const run = (next: Pick<Trial, 'plan' | 'seed'>, of = 0, watchesPackages = false): Promise<Trial> => {
    onRun?.({ plan: next.plan, seed: next.seed }, counted.length, of);
    return runTrial(setup, side, next.plan, { target: 'sim', seed: next.seed, watchesPackages });
  };
  const runTwice = async (next: Pick<Trial, 'plan' | 'seed'>): Promise<Trial> => {
    const made = await run(next, 0, true);
    if (made.historyHash !== (await run(next)).historyHash) throw notDeterministic(setup, side);
    return made;
  };
  const baseline = await runTwice({ plan: planWithoutFaults(setup), seed });
  const plans = [...(first === undefined ? [] : [first]), ...plansOf(setup, baseline.points, seed, runs)];
  let example = baseline;
  counted.push(baseline);
  for (const next of plans) {
    if (isBroken(example)) break;
    const made = await run(next, plans.length + 1);
    counted.push({ outcome: made.outcome, goals: made.goals });
    if (isBroken(made) || (example === baseline && (next === first || hasFired(made)))) example = made;
  }
  const result = {
    ...judged(setup, counted, setup.faults),
    side,
    target: 'sim',
    drainMs: drainMsOf(baseline),
  } as const;
  const kinds = setup.faults.length;
  const singles = { tried: kinds * pointsTried(setup, baseline.points, runs), of: kinds * baseline.points };
  if (!isBroken(example)) return { ...result, singles, shown: example };
  const found = { plan: example.plan, seed: example.seed };
  const shrunk = await shrink({
    arbitrary: fc.constant(found.plan),
    planSeed: found.seed,
    runsMax: SHRINK_RUNS_MAX,
    smaller: (plan) => smallerUserPlans(setup, plan),
    run: async (plan) => (await run({ ...found, plan })).outcome,
  });
  if (shrunk === null) throw notDeterministic(setup, side);
  return { ...result, found, shown: await runTwice({ ...found, plan: shrunk.plan }) };
}

/** Every kind of fault gets the same share of the runs. */
function pointsTried({ faults }: Setup, points: number, runs: number): number {
  return Math.min(points, Math.ceil((runs * SINGLES_PER_RANDOM) / faults.length));
}

function plansOf(setup: Setup, points: number, seed: number, runs: number): Pick<Trial, 'plan' | 'seed'>[] {
  const singles = planOf(singleFaultPlans(setup, points, pointsTried(setup, points, runs)), seed);
  const arbitrary = planArbitrary(setup, points);
  const random = Array.from({ length: runs }, (_, at) => planOf(arbitrary, seedOf(seed, at)));
  return [...singles, ...random].map((plan, at) => ({ plan, seed: seedOf(seed, at) }));
}

const kindsOf = ({ faults }: UserPlan): string[] => faults.map(({ kind }) => kind);
const hasFired = ({ plan, goals }: Trial): boolean => kindsOf(plan).every((kind) => goals.includes(kind));

function judged(
  setup: Setup,
  runs: readonly CountedRun[],
  faults: readonly string[],
): Pick<SideResult, 'verdict' | 'runs' | 'missed' | 'isOnlyStalled'> {
  const keys = setup.records.flatMap(({ key }) => key ?? []);
  const isVacuous = setup.checks.includes('key-order') && new Set(keys).size === keys.length;
  const ofChecks = [...(isVacuous ? [SAME_KEY] : []), ...(setup.checks.includes('no-rewind') ? [HAS_COMMIT] : [])];
  const coverage = coverageOf(runs, [...new Set(faults), HAS_EFFECT, ...ofChecks]);
  const { verdict } = decide(coverage, 1);
  const missed =
    verdict === 'violated' ? [] : coverage.exercised.flatMap(({ goal, reached }) => (reached === 0 ? goal : []));
  const isOnlyStalled = !setup.checks.includes('no-stall') && runs.at(-1)!.outcome.violations[0] === 'LIVENESS';
  return { verdict, runs: runs.length, missed, isOnlyStalled };
}

/** Whether the simulator's run is short enough for real time. */
export function isRepeatable({ shown: { history } }: SideResult): boolean {
  return history.operations.at(-1)!.time < REAL_MS_MAX / 2;
}

/** Repeats the simulator's run. A failure that does not recur is inconclusive, and never a pass. */
export async function repeatSide(
  setup: Setup,
  simulated: SideResult,
  settings: Omit<TrialSettings, 'seed'>,
): Promise<SideResult> {
  const { side, shown: wanted, found } = simulated;
  const fired = kindsOf(wanted.plan).filter((kind) => wanted.goals.includes(kind));
  const made: Trial[] = [];
  do {
    const { plan, seed } = made.length === REAL_ATTEMPTS - 1 ? (found ?? wanted) : wanted;
    made.push(await runTrial(setup, side, plan, { ...settings, seed }));
  } while (found !== undefined && !made.some(isBroken) && made.length < REAL_ATTEMPTS);
  const result = { ...judged(setup, made, fired), side, target: settings.target, shown: made.at(-1)! };
  if (result.verdict === 'violated' || simulated.verdict === 'holds') return result;
  return { ...result, verdict: 'inconclusive', missed: found === undefined ? simulated.missed : ['failure'] };
}

/** Runs the plan of a replay token. */
export async function replaySide(
  setup: Setup,
  side: Side,
  plan: UserPlan,
  settings: TrialSettings,
): Promise<SideResult> {
  const made = await runTrial(setup, side, plan, settings);
  return { ...judged(setup, [made], []), side, target: settings.target, shown: made };
}

export function drainMsOf({ history }: Trial): number | undefined {
  const first = history.operations.find(({ data }) => data.type === 'poll');
  const last = history.operations.findLast(({ data }) => data.type === 'effect');
  return first && last && last.time - first.time;
}

function notDeterministic({ program }: Setup, side: Side): LabFileError {
  return new LabFileError(
    `${shown(program.path)}: ${side} is not deterministic: the same plan gave two different runs. Math.random(), randomUUID() and the clock follow the seed. Other random numbers, and the state of a package, do not`,
  );
}
