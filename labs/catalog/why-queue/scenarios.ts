/** Scenarios and fixes: a service outage, a queue outage, a crash between two writes, and a sold-out item. */
import { QUICK_GROUPS } from '../../kit/application/group-settings.ts';
import type { FaultLimits } from '../../kit/faults/plan.ts';
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import { alone, together } from './app/service.ts';
import { calls, outbox, queue } from './app/shop.ts';
import { allOrNone, answered, eachPart } from './checks.ts';
import { DUAL_WRITE_SCENARIOS } from './dual-write/scenarios.ts';
import { describePlan, type PlanLimits, planArbitrary, type ShopPlan } from './plan.ts';
import { NEWCOMER, runShop, type Way } from './run.ts';

const WAYS = {
  calls: { takeOrder: calls },
  queue: { takeOrder: queue, service: alone },
  outbox: { takeOrder: outbox, hasRelay: true, service: alone },
  together: { takeOrder: outbox, hasRelay: true, service: together },
} as const satisfies Readonly<Record<string, Way>>;

const SERVICE_DOWN: FaultLimits = {
  kinds: ['crash-app'],
  apps: ['mail'],
  stepMax: 2,
  countMin: 1,
  countMax: 1,
  durationMsMax: 3_000,
};
const SHOP_DIES: FaultLimits = { kinds: ['crash-app'], apps: ['shop'], stepMax: 3, countMin: 1, countMax: 1 };
const QUEUE_DOWN: FaultLimits = { kinds: ['kill-broker'], msMax: 300, countMin: 1, countMax: 1, durationMsMax: 4_000 };

type Parts = OwnParts<ShopPlan> & { readonly way: Way; readonly limits: PlanLimits };

function scenarioOf(variant: Variant, { way, limits, ...parts }: Parts): Scenario<ShopPlan> {
  return scenario(variant, {
    // Each run starts a broker and waits until all groups have caught up.
    runs: { quick: { sim: 60 } },
    broker: QUICK_GROUPS,
    ...parts,
    plan: planArbitrary(limits),
    describe: describePlan,
    run: (plan, context) => runShop(plan, context, way),
  });
}

export const SCENARIOS: readonly Scenario<ShopPlan>[] = [
  scenarioOf('before', {
    id: 'calls-service-down',
    title: 'direct calls, and one service is down',
    claims: ['C01'],
    way: WAYS.calls,
    limits: { faults: SERVICE_DOWN },
    checks: [answered],
    exercised: ['fault:crash-app'],
    witnessTitle: 'The mail service is down, so the order fails',
  }),
  scenarioOf('after', {
    id: 'queue-service-down',
    title: 'a queue, with one service down and another added later',
    claims: ['C01'],
    way: WAYS.queue,
    limits: { faults: SERVICE_DOWN },
    checks: [answered, eachPart([NEWCOMER])],
    exercised: ['fault:crash-app'],
    fixes: 'calls-service-down',
  }),
  scenarioOf('before', {
    id: 'queue-down',
    title: 'the queue itself is down',
    claims: ['C04'],
    way: WAYS.queue,
    limits: { faults: QUEUE_DOWN },
    checks: [answered],
    exercised: ['fault:kill-broker'],
    witnessTitle: 'The queue is one more component that can fail',
  }),
  scenarioOf('after', {
    id: 'queue-down-outbox',
    title: 'an outbox, and the queue is down',
    claims: ['C04'],
    way: WAYS.outbox,
    limits: { faults: QUEUE_DOWN },
    checks: [answered, eachPart()],
    exercised: ['fault:kill-broker'],
    fixes: 'queue-down',
  }),
  scenarioOf('before', {
    id: 'shop-dies',
    title: 'the shop crashes between its database and the queue',
    claims: ['C04'],
    way: WAYS.queue,
    limits: { faults: SHOP_DIES },
    checks: [eachPart()],
    exercised: ['fault:crash-app'],
    witnessTitle: 'The order is stored, but no service receives it',
  }),
  scenarioOf('after', {
    id: 'shop-dies-outbox',
    title: 'an outbox in the same transaction',
    claims: ['C04'],
    way: WAYS.outbox,
    limits: { faults: SHOP_DIES },
    checks: [eachPart()],
    exercised: ['fault:crash-app'],
    fixes: 'shop-dies',
  }),
  scenarioOf('before', {
    id: 'sold-out',
    title: 'one service rejects the order',
    claims: ['C04'],
    way: WAYS.outbox,
    limits: { isSoldOut: true },
    checks: [allOrNone],
    exercised: ['sold out'],
    witnessTitle: 'The item is sold out, but the confirmation mail is sent',
    condition: { events: ['stock sold out'], without: (plan) => ({ ...plan, soldOut: null }) },
  }),
  scenarioOf('after', {
    id: 'sold-out-undone',
    title: 'the service reports the failure, and the others compensate (a saga)',
    claims: ['C04'],
    way: WAYS.together,
    limits: { faults: { ...SERVICE_DOWN, countMin: 0 }, isSoldOut: true },
    checks: [allOrNone],
    exercised: ['sold out'],
    fixes: 'sold-out',
  }),
  ...DUAL_WRITE_SCENARIOS,
];
