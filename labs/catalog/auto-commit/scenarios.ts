/**
 * Consumer patterns that differ in what commits, and when. Each pair differs in one thing:
 *
 * - `leave-mid-batch` and `finish-batch`: how the loop exits.
 * - `hand-over` and `commit-finished`: what is committed.
 * - `commit-in-batch` and `commit-each`: the offsets passed.
 * - `async-only` and `async-then-sync`: the final commit.
 */
import { QUICK_GROUPS } from '../../kit/application/group-settings.ts';
import { type Check, only } from '../../kit/checkers/check.ts';
import { commitOrder } from '../../kit/checkers/commit-order.ts';
import { conservation } from '../../kit/checkers/conservation.ts';
import { effectCount } from '../../kit/checkers/effect-count.ts';
import { liveness } from '../../kit/checkers/liveness.ts';
import { CLIENT_NAMES } from '../../kit/drivers/driver.ts';
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import { asyncOnly, asyncThenSync, commitEach, commitInBatch } from './app/commit-calls.ts';
import { commitFinished, handOver } from './app/hand-over.ts';
import { finishBatch, leaveMidBatch } from './app/poll-loop.ts';
import { type CommitPlan, describePlan, type PlanLimits, planArbitrary, smallerCommitPlans } from './plan.ts';
import { type Application, DRAIN_MS_MAX, GOALS, runAutoCommit } from './run.ts';

const LOSS = only(effectCount(), 'EFFECT-LOSS');
const REPEAT = only(effectCount(), 'EFFECT-DUPLICATE');
/** At-least-once: no loss, no early commit, no commit that moves back, and eventual progress. */
const AT_LEAST_ONCE: readonly Check[] = [LOSS, commitOrder(), conservation(), liveness({ drainMsMax: DRAIN_MS_MAX })];

export const APPLICATIONS = {
  'finish-batch': { kind: 'driven', autoCommit: true, main: finishBatch },
  'leave-mid-batch': { kind: 'driven', autoCommit: true, main: leaveMidBatch },
  'hand-over': { kind: 'driven', autoCommit: true, main: handOver },
  'commit-finished': { kind: 'driven', autoCommit: false, main: commitFinished },
  'commit-in-batch': { kind: 'calling', main: commitInBatch },
  'commit-each': { kind: 'calling', main: commitEach },
  'async-only': { kind: 'calling', main: asyncOnly },
  'async-then-sync': { kind: 'calling', main: asyncThenSync },
} as const satisfies Readonly<Record<string, Application>>;
export type ApplicationName = keyof typeof APPLICATIONS;

type Parts = OwnParts<CommitPlan> & {
  readonly variant: Variant;
  readonly application: ApplicationName;
  readonly limits: PlanLimits;
};

export function scenarioFrom(
  { variant, application, limits, ...parts }: Parts,
  other?: Application,
): Scenario<CommitPlan> {
  return scenario(variant, {
    ...parts,
    plan: planArbitrary(limits),
    describe: describePlan,
    smaller: smallerCommitPlans,
    broker: QUICK_GROUPS,
    run: (plan, context) => runAutoCommit(plan, other ?? APPLICATIONS[application], context),
  });
}

const KILLS: PlanLimits = { kinds: ['crash-app'] };
const STOPS: PlanLimits = { kinds: ['stop-app'] };
const ENDS: PlanLimits = { kinds: ['crash-app', 'stop-app'], faultsMax: 3 };
const GOALS_OF_ENDS = ['fault:crash-app', 'fault:stop-app', GOALS.held, GOALS.again];
const OUTAGES: PlanLimits = {
  kinds: ['kill-broker', 'stop-app'],
  faultsMin: 2,
  faultsMax: 3,
  recordsMax: 2,
  stepMax: 5,
};

/**
 * On real processes, the fault fires while the first of several slow records is being processed and the commit is
 * stored.
 */
const ON_REAL_PROCESSES: PlanLimits = {
  kinds: ['crash-app'],
  faultsMax: 1,
  stepMax: 2,
  recordsMin: 3,
  units: 8,
};

export const PARTS = {
  'repeat-after-kill': {
    id: 'repeat-after-kill',
    title: 'auto-commit, each batch processed before the next poll, and a crash before the commit',
    claims: ['C61'],
    variant: 'before',
    application: 'finish-batch',
    limits: KILLS,
    checks: [REPEAT],
    exercised: ['fault:crash-app'],
    witnessTitle: 'Auto-commit lags behind processing, so a crash causes duplicates',
  },
  'leave-mid-batch': {
    id: 'leave-mid-batch',
    title: 'auto-commit, and a graceful shutdown in mid-batch',
    claims: ['C61'],
    variant: 'before',
    application: 'leave-mid-batch',
    limits: STOPS,
    checks: [LOSS],
    exercised: ['fault:stop-app', GOALS.held],
    witnessTitle: 'close() commits the whole batch, including the unprocessed records',
    targets: ['sim', 'local'],
  },
  'hand-over': {
    id: 'hand-over',
    title: 'auto-commit with a hand-off to an in-memory queue, and a crash',
    claims: ['C61', 'C67'],
    variant: 'before',
    application: 'hand-over',
    limits: KILLS,
    checks: [LOSS],
    exercised: ['fault:crash-app', GOALS.early],
    witnessTitle: 'The queued records were already committed, so the crash loses them',
    targets: ['sim', 'local'],
    clients: CLIENT_NAMES,
  },
  'commit-in-batch': {
    id: 'commit-in-batch',
    title: 'commitSync() without offsets after each record, and a crash',
    claims: ['C62'],
    variant: 'before',
    application: 'commit-in-batch',
    limits: KILLS,
    checks: [LOSS],
    exercised: ['fault:crash-app', GOALS.early],
    witnessTitle: 'commitSync() commits the whole batch, not just this record',
  },
  'async-only': {
    id: 'async-only',
    title: 'only commitAsync() after each batch, a short broker outage, then a graceful shutdown',
    claims: ['C62'],
    variant: 'before',
    application: 'async-only',
    limits: OUTAGES,
    checks: [REPEAT],
    exercised: ['fault:kill-broker', 'fault:stop-app', GOALS.lostCall],
    witnessTitle: 'A failed commitAsync is not retried, so even a graceful shutdown causes duplicates',
  },
  'finish-batch': {
    id: 'finish-batch',
    title: 'auto-commit, each batch processed before the next poll and before shutdown',
    claims: ['C61'],
    variant: 'after',
    application: 'finish-batch',
    limits: ENDS,
    checks: AT_LEAST_ONCE,
    exercised: GOALS_OF_ENDS,
    fixes: 'leave-mid-batch',
    runs: { quick: { sim: 200 } },
  },
  'commit-finished': {
    id: 'commit-finished',
    title: 'an in-memory queue that commits only processed records',
    claims: ['C67'],
    variant: 'after',
    application: 'commit-finished',
    limits: ENDS,
    checks: AT_LEAST_ONCE,
    exercised: GOALS_OF_ENDS,
    fixes: 'hand-over',
    fixesAlso: ['leave-mid-batch'],
    runs: { quick: { sim: 500 } },
  },
  'commit-finished-on-real-processes': {
    id: 'commit-finished-on-real-processes',
    title: 'an in-memory queue that commits only processed records, on real processes',
    claims: ['C67'],
    variant: 'after',
    application: 'commit-finished',
    limits: { ...ON_REAL_PROCESSES, stepMax: 1 },
    checks: AT_LEAST_ONCE,
    exercised: ['fault:crash-app', GOALS.held, GOALS.again],
    targets: ['local'],
    clients: CLIENT_NAMES,
    runs: { quick: { local: 1 } },
  },
  'commit-each': {
    id: 'commit-each',
    title: "commitSync with this record's offset plus one",
    claims: ['C62'],
    variant: 'after',
    application: 'commit-each',
    limits: ENDS,
    checks: AT_LEAST_ONCE,
    exercised: GOALS_OF_ENDS,
    fixes: 'commit-in-batch',
    runs: { quick: { sim: 200 } },
  },
  'async-then-sync': {
    id: 'async-then-sync',
    title: 'commitAsync() after each batch, and commitSync() before shutdown',
    claims: ['C62'],
    variant: 'after',
    application: 'async-then-sync',
    limits: OUTAGES,
    checks: [REPEAT, ...AT_LEAST_ONCE],
    exercised: ['fault:kill-broker', 'fault:stop-app', GOALS.lostCall],
    fixes: 'async-only',
    runs: { quick: { sim: 200 } },
  },
} as const satisfies Readonly<Record<string, Parts>>;

export const SCENARIOS: readonly Scenario<CommitPlan>[] = Object.values(PARTS).map((parts: Parts) =>
  scenarioFrom(parts),
);
