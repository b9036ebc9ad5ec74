import { QUICK_GROUPS } from '../../kit/application/group-settings.ts';
import { type Check, only } from '../../kit/checkers/check.ts';
import { commitOrder } from '../../kit/checkers/commit-order.ts';
import { conservation } from '../../kit/checkers/conservation.ts';
import { effectCount } from '../../kit/checkers/effect-count.ts';
import { keyOrder } from '../../kit/checkers/key-order.ts';
import { liveness } from '../../kit/checkers/liveness.ts';
import { owner } from '../../kit/checkers/owner.ts';
import { CLIENT_NAMES } from '../../kit/drivers/driver.ts';
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import { withoutLast } from '../../kit/story/condition.ts';
import type { Setup } from './app/setup.ts';
import { GOALS } from './observer.ts';
import {
  describePlan,
  type OrderingPlan,
  type PlanLimits,
  planArbitrary,
  type SearchSpace,
  smallerOrderingPlans,
} from './plan.ts';
import { repeatsOnly, stateOrder } from './repeats.ts';
import { runOrdering } from './run.ts';

const DRAIN_MS_MAX = 8000;

/** An early commit loses records only after a crash. */
const LOSSES: readonly Check[] = [only(effectCount(), 'EFFECT-LOSS'), conservation()];
const COMMITS: readonly Check[] = [
  only(effectCount(), 'EFFECT-LOSS'),
  ...[commitOrder(), conservation(), owner, liveness({ drainMsMax: DRAIN_MS_MAX })],
];

export type Parts = OwnParts<OrderingPlan> & {
  readonly variant: Variant;
  readonly setup: Setup;
  readonly limits: PlanLimits;
  readonly space?: SearchSpace;
};

export function scenarioFrom({ variant, setup, limits, space, ...parts }: Parts): Scenario<OrderingPlan> {
  return scenario(variant, {
    targets: ['sim', 'local'],
    clients: CLIENT_NAMES,
    ...parts,
    plan: planArbitrary(limits, space),
    describe: describePlan,
    smaller: (plan) => smallerOrderingPlans(plan, space),
    broker: QUICK_GROUPS,
    run: (plan, context) => runOrdering(plan, { ...context, input: space?.input ?? context.input }, setup),
  });
}

const PROCESS_RUNS = { quick: { local: 1 } } as const;
const CRASHES: PlanLimits = { faultKinds: ['crash-app', 'rebalance'] };
const TAKEOVERS: PlanLimits = { faultKinds: ['crash-app', 'pause-app'] };

export const threadPool: Parts = {
  id: 'thread-pool',
  title: 'any free worker takes the next record',
  claims: ['C74'],
  variant: 'before',
  setup: { dispatcher: 'thread-pool', policy: 'watermark', store: 'plain' },
  limits: { faultKinds: [] },
  checks: [keyOrder],
  exercised: [GOALS.overtaking],
  clients: ['mqlab', 'kafkajs'],
  witnessTitle: 'Two records with one key are processed concurrently, and the faster one overtakes',
  condition: { events: ['* process $2 *'], without: withoutLast('records') },
};

export const keyedQueues: Parts = {
  id: 'keyed-queues',
  title: 'the key hash selects a queue, with one worker per queue',
  claims: ['C74', 'C75'],
  variant: 'after',
  fixes: 'thread-pool',
  setup: { dispatcher: 'keyed-queues', policy: 'watermark', store: 'plain' },
  limits: { faultKinds: [] },
  checks: [keyOrder, stateOrder, effectCount(), ...COMMITS],
  exercised: [GOALS.overtaking, GOALS.full],
  targets: ['sim'],
};

/** The same on real processes and threads, starting with the simulator's counterexample for the pool. */
export const keyedQueuesProcesses: Parts = {
  ...keyedQueues,
  id: 'keyed-queues-processes',
  exercised: [GOALS.overtaking],
  targets: ['local'],
  clients: ['mqlab', 'kafkajs'],
  runs: PROCESS_RUNS,
};

const commitPolled: Parts = {
  id: 'commit-polled',
  title: 'per-key queues, committing the highest polled offset',
  claims: ['C75'],
  variant: 'before',
  setup: { dispatcher: 'keyed-queues', policy: 'highest-polled', store: 'plain' },
  limits: { faultKinds: ['crash-app'] },
  checks: LOSSES,
  exercised: ['fault:crash-app'],
  targets: ['sim'],
  witnessTitle: 'Records are committed when polled, so a crash loses those still in the queues',
};

export const commitHighest: Parts = {
  id: 'commit-highest',
  title: 'per-key queues, committing the highest finished offset',
  claims: ['C75'],
  variant: 'before',
  setup: { dispatcher: 'keyed-queues', policy: 'highest-finished', store: 'plain' },
  limits: { faultKinds: ['crash-app'] },
  checks: LOSSES,
  exercised: ['fault:crash-app', GOALS.hole],
  witnessTitle: 'The highest finished offset is committed, so a crash loses a slower record below it',
};

export const commitWatermark: Parts = {
  id: 'commit-watermark',
  title: 'per-key queues, committing the contiguous watermark',
  claims: ['C75'],
  variant: 'after',
  fixes: 'commit-highest',
  setup: { dispatcher: 'keyed-queues', policy: 'watermark', store: 'plain' },
  limits: CRASHES,
  checks: [...COMMITS, keyOrder, repeatsOnly],
  exercised: ['fault:crash-app', 'fault:rebalance', GOALS.full, GOALS.hole, GOALS.repeat, GOALS.takeover],
  targets: ['sim'],
};

/** The same on real processes, killed when a record is finished and a lower one is not. */
const commitWatermarkProcesses: Parts = {
  ...commitWatermark,
  fixes: undefined,
  id: 'commit-watermark-processes',
  limits: { faultKinds: ['crash-app'], hasHole: true },
  exercised: ['fault:crash-app', GOALS.hole, GOALS.repeat],
  targets: ['local'],
  runs: PROCESS_RUNS,
};

const plainEffects: Parts = {
  id: 'plain-effects',
  title: 'redeliveries after a crash, with a store that accepts every write',
  claims: ['C75'],
  variant: 'before',
  setup: { dispatcher: 'keyed-queues', policy: 'watermark', store: 'plain' },
  limits: TAKEOVERS,
  checks: [stateOrder],
  exercised: ['fault:crash-app', 'fault:pause-app', GOALS.repeat],
  targets: ['sim'],
  witnessTitle: 'An older record is redelivered after a newer one and reverts the state of its key',
};

export const fencedEffects: Parts = {
  id: 'fenced-effects',
  title: 'redeliveries after a crash, with a store that rejects stale writes and former owners',
  claims: ['C75'],
  variant: 'after',
  fixes: 'plain-effects',
  setup: { dispatcher: 'keyed-queues', policy: 'watermark', store: 'fenced' },
  limits: TAKEOVERS,
  checks: [stateOrder, keyOrder, effectCount(), ...COMMITS],
  exercised: ['fault:crash-app', 'fault:pause-app', GOALS.hole, GOALS.refused, GOALS.takeover],
  targets: ['sim'],
};

export const SCENARIOS: readonly Parts[] = [
  threadPool,
  keyedQueues,
  keyedQueuesProcesses,
  commitPolled,
  commitHighest,
  commitWatermark,
  commitWatermarkProcesses,
  plainEffects,
  fencedEffects,
];
