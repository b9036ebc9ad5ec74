/**
 * Runs one plan of a user's lab as a scenario of the kit.
 *
 * Invariant: a mistake in the user's code ends the run with a `LabFileError`, wherever it is thrown and whether or not
 * that code catches it.
 */
import { createHook } from 'node:async_hooks';
import { SimRunError } from '@mqlab/core/ports/sim/world.ts';
import { QUICK_GROUPS } from '../application/group-settings.ts';
import { type PlanRun, runPlan } from '../engine/run-plan.ts';
import type { Environment } from '../environment.ts';
import type { History } from '../history/history.ts';
import type { TargetKind } from '../targets/target.ts';
import { checksOf } from './checks.ts';
import { outsideRun, type Setup, type Side } from './file/definition.ts';
import { ioProblem, timerProblem } from './file/globals.ts';
import { LabFileError } from './file/lab-error.ts';
import type { UserPlan } from './plan.ts';
import { Activity } from './run/activity.ts';
import { requestErrorIn } from './run/process.ts';
import { runUserPlan } from './run/run.ts';

export const REAL_MS_MAX = 600_000;
const SIMULATED_MS_MAX = 86_400_000;
/** As in Kafka, a new group waits for more members. Otherwise the second member would always cause a rebalance. */
const BROKER = { ...QUICK_GROUPS, 'group.initial.rebalance.delay.ms': '500' };
/** Enough to reach the user's frame through a package. */
const STACK_FRAMES = 30;
/** The asynchronous resources that the simulator orders, or that synchronous calls also create. */
const SIMULATED = new Set(['PROMISE', 'Microtask', 'TickObject', 'Immediate', 'RANDOMBYTESREQUEST', 'ZLIB']);

export interface TrialSettings extends Omit<Environment, 'input'> {
  readonly target: TargetKind;
  readonly seed: number;
  /** Also detects the real timers and I/O of packages. It slows the run, and works only in the simulator. */
  readonly watchesPackages?: boolean;
  /** Receives the steps so far if the run ends with an error. */
  readonly onError?: (history: History) => void;
  /** Receives the output of `console`. */
  readonly log?: (line: string) => void;
}

export interface Trial extends PlanRun {
  readonly plan: UserPlan;
  readonly seed: number;
  /** The number of fault points until the work was done. */
  readonly points: number;
}

export async function runTrial(setup: Setup, side: Side, plan: UserPlan, settings: TrialSettings): Promise<Trial> {
  const { program } = setup;
  const { promise: failed, reject } = Promise.withResolvers<never>();
  let failure: Error | undefined;
  const fail = (error: Error): void => reject((failure ??= error));
  const onRejection = (error: unknown): void => {
    const cause = requestErrorIn(error);
    if (cause === undefined) fail(outsideRun(program).located(error));
    else cause.crash();
  };
  const resources = createHook({
    init(_, type) {
      const place = SIMULATED.has(type) ? undefined : program.placeIn(new Error());
      if (place !== undefined)
        fail(
          new LabFileError(
            `${place}: ${type === 'Timeout' ? timerProblem('this call') : ioProblem(`this call (${type})`)}`,
          ),
        );
    },
  });
  Error.stackTraceLimit = Math.max(Error.stackTraceLimit, STACK_FRAMES);
  let points = 0;
  let history: History | undefined;
  try {
    const made = await runPlan(
      {
        checks: checksOf(setup),
        broker: BROKER,
        msMax: settings.target === 'sim' ? SIMULATED_MS_MAX : REAL_MS_MAX,
        async run(_, context) {
          // Here, because the simulator detaches the listeners that exist when it starts.
          process.on('unhandledRejection', onRejection);
          if (settings.watchesPackages) resources.enable();
          history = context.recorder;
          const activity = new Activity(context.target.clock, setup.idleMs, plan.records);
          points = await Promise.race([
            failed,
            runUserPlan({ ...context, setup, plan, activity, fail, log: settings.log }, side),
          ]);
        },
      },
      plan,
      { ...settings, client: 'mqlab', input: [], options: {} },
    );
    return { ...made, plan, seed: settings.seed, points };
  } catch (error) {
    if (history !== undefined) settings.onError?.(history);
    if (failure !== undefined || !(error instanceof SimRunError)) throw failure ?? error;
    throw outsideRun(program).located(error.cause ?? error);
  } finally {
    resources.disable();
    process.off('unhandledRejection', onRejection);
  }
}
