/**
 * Scenarios for what a consumer does with pending records on revocation.
 *
 * Each pair has one difference: `commit-late` and `commit-on-revoke` in `revoked`, `by-hand` and `commit-on-revoke` in
 * the assignment, and `slow-loop` and `orderly` in where records are processed.
 */
import { QUICK_GROUPS } from '../../kit/application/group-settings.ts';
import { type Check, only } from '../../kit/checkers/check.ts';
import { commitOrder } from '../../kit/checkers/commit-order.ts';
import { conservation } from '../../kit/checkers/conservation.ts';
import { effectCount } from '../../kit/checkers/effect-count.ts';
import { liveness } from '../../kit/checkers/liveness.ts';
import { owner } from '../../kit/checkers/owner.ts';
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import { commitLate, commitOnRevoke } from './app/background-work.ts';
import { slowLoop } from './app/slow-loop.ts';
import { ownerOfCommits } from './checks.ts';
import { describePlan, hangPlanArbitrary, type PlanLimits, planArbitrary, type RebalancePlan } from './plan.ts';
import { DRAIN_MS_MAX, GOALS, type RunSettings, runRebalance } from './run.ts';

const REWIND = only(commitOrder(), 'COMMIT-MONOTONIC');
const AT_LEAST_ONCE: readonly Check[] = [
  only(effectCount(), 'EFFECT-LOSS'),
  commitOrder(),
  conservation(),
  liveness({ drainMsMax: DRAIN_MS_MAX }),
];

export const SETTINGS = {
  'by-hand': { application: commitLate, byHand: true },
  'commit-late': { application: commitLate },
  'slow-loop': { application: slowLoop },
  'commit-on-revoke': { application: commitOnRevoke },
} as const satisfies Readonly<Record<string, RunSettings>>;
type SettingsName = keyof typeof SETTINGS;

type Parts = OwnParts<RebalancePlan> & {
  readonly variant: Variant;
  readonly settings: SettingsName;
  readonly limits: PlanLimits | { readonly hangUnits: number };
};

export function scenarioFrom(
  { variant, settings, limits, ...parts }: Parts,
  other?: RunSettings,
): Scenario<RebalancePlan> {
  return scenario(variant, {
    ...parts,
    plan: 'hangUnits' in limits ? hangPlanArbitrary(limits.hangUnits) : planArbitrary(limits),
    describe: describePlan,
    broker: QUICK_GROUPS,
    run: (plan, context) => runRebalance(plan, other ?? SETTINGS[settings], context),
  });
}

const JOINS: PlanLimits = { kinds: ['rebalance'], faultsMax: 2 };

const LATE_ON_REAL_PROCESSES = {
  title: 'background work that commits after revocation, on real processes',
  claims: ['C65'],
  variant: 'before',
  settings: 'commit-late',
  checks: [REWIND],
  exercised: ['fault:rebalance', GOALS.moved],
  targets: ['local', 'external'],
  witnessTitle: 'The generation fences members, not partitions, so the old owner overwrites the new owner’s commit',
  runs: { quick: { local: 3 } },
} as const;

export const PARTS = {
  'by-hand': {
    id: 'by-hand',
    title: 'manual assignment with offsets in a group without members; a supervisor replaces the paused consumer',
    claims: ['C65'],
    variant: 'before',
    settings: 'by-hand',
    limits: { kinds: ['pause-app'], faultsMax: 1 },
    checks: [REWIND],
    exercised: ['fault:pause-app'],
    witnessTitle: 'Without a generation there is no fencing, so the old consumer resumes and moves the offset back',
  },
  'commit-late': {
    id: 'commit-late',
    title: 'background work that commits after revocation',
    claims: ['C65'],
    variant: 'before',
    settings: 'commit-late',
    limits: JOINS,
    checks: [REWIND],
    exercised: ['fault:rebalance', GOALS.moved],
    witnessTitle:
      'Work that outlasts a rebalance commits late. The commit is accepted in the new generation and moves the offset back',
  },
  'commit-late-on-real-processes': {
    ...LATE_ON_REAL_PROCESSES,
    id: 'commit-late-on-real-processes',
    limits: { hangUnits: 20 },
    clients: ['mqlab', 'platformatic'],
  },
  'commit-late-kafkajs': {
    ...LATE_ON_REAL_PROCESSES,
    id: 'commit-late-kafkajs',
    // It notices a rebalance only between fetches, and an idle fetch takes five seconds.
    limits: { hangUnits: 65 },
    clients: ['kafkajs'],
  },
  'slow-loop': {
    id: 'slow-loop',
    title: 'a batch that takes longer than max.poll.interval.ms',
    claims: ['C65'],
    variant: 'before',
    settings: 'slow-loop',
    limits: { kinds: ['rebalance'], faultsMax: 1, recordsMin: 3, wholeBatches: true },
    checks: [only(effectCount(), 'EFFECT-DUPLICATE')],
    exercised: ['fault:rebalance', GOALS.refused],
    targets: ['sim', 'local'],
    witnessTitle: 'The consumer polls too slowly and is removed, so its batch is consumed again',
    // A plan always has a rebalance, but the slow batch fails without it.
    condition: {
      events: ['* poll *$1@*', '* poll *$1@*'],
      without: (plan) => ({ ...plan, records: plan.records.map((record) => ({ ...record, units: 1 })) }),
    },
    runs: { quick: { local: 3 } },
  },
  'commit-on-revoke': {
    id: 'commit-on-revoke',
    title: 'background work that finishes and commits before revocation; members join, leave, pause and crash',
    claims: ['C65'],
    variant: 'after',
    settings: 'commit-on-revoke',
    limits: { kinds: ['rebalance', 'pause-app', 'crash-app'], faultsMax: 3, apps: ['c1', 'c2'] },
    checks: [...AT_LEAST_ONCE, ownerOfCommits],
    exercised: ['fault:rebalance', 'fault:pause-app', 'fault:crash-app', GOALS.moved, GOALS.again, GOALS.refused],
    fixes: 'commit-late',
    fixesAlso: ['by-hand'],
    runs: { quick: { sim: 500 } },
  },
  orderly: {
    id: 'orderly',
    title: 'background work that commits before revocation; members join and leave, with each assignor',
    claims: ['C15', 'C64', 'C65'],
    variant: 'after',
    settings: 'commit-on-revoke',
    limits: { kinds: ['rebalance'], faultsMax: 3 },
    checks: [effectCount(), owner, ...AT_LEAST_ONCE],
    exercised: ['fault:rebalance', GOALS.moved, GOALS.idle, GOALS.employed],
    fixes: 'slow-loop',
    runs: { quick: { sim: 300 } },
  },
  'orderly-on-real-processes': {
    id: 'orderly-on-real-processes',
    title: 'members join and leave, on real processes',
    claims: ['C15', 'C64', 'C65'],
    variant: 'after',
    settings: 'commit-on-revoke',
    limits: { kinds: ['rebalance'], faultsMin: 2, faultsMax: 2, recordsMin: 5, stepMax: 1 },
    checks: [effectCount(), owner, ...AT_LEAST_ONCE],
    exercised: ['fault:rebalance', GOALS.moved],
    fixes: 'commit-late',
    targets: ['local'],
    runs: { quick: { local: 1 } },
  },
} as const satisfies Readonly<Record<string, Parts>>;

export const SCENARIOS: readonly Scenario<RebalancePlan>[] = Object.values(PARTS).map((parts: Parts) =>
  scenarioFrom(parts),
);
