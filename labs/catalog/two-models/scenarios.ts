/** Scenarios and fixes: too few groups, too many groups, a consumer crash, and ordering in a share group. */
import { keyOrder } from '../../kit/checkers/key-order.ts';
import { CLIENT_NAMES } from '../../kit/drivers/driver.ts';
import type { FaultLimits } from '../../kit/faults/plan.ts';
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import { withoutLast } from '../../kit/story/condition.ts';
import { onceEach } from './checks.ts';
import { describePlan, type ModelsPlan, planArbitrary } from './plan.ts';
import { BROKER, runModels, type Way } from './run.ts';

const BILLING = ['billing-1', 'billing-2'] as const;

const WAYS = {
  /** A copied configuration: two services, one group.id. */
  'one-group-for-two': {
    // #excerpt one-group
    members: [
      { name: 'billing-1', group: 'shop' },
      { name: 'mail-1', group: 'shop' },
    ],
    // #end
    partitions: 2,
  },
  'group-a-service': {
    // #excerpt two-groups
    members: [
      { name: 'billing-1', group: 'billing' },
      { name: 'mail-1', group: 'mail' },
    ],
    // #end
    partitions: 2,
  },
  /** A group.id derived from the host name: two instances, two groups. */
  'group-an-instance': { members: BILLING.map((name) => ({ name, group: name })), partitions: 2 },
  'one-group': { members: BILLING.map((name) => ({ name, group: 'billing' })), partitions: 2 },
  'share-group': { members: BILLING.map((name) => ({ name, group: 'billing' })), partitions: 1, isShared: true },
} as const satisfies Readonly<Record<string, Way>>;

const TAKER_DIES: FaultLimits = {
  kinds: ['crash-app'],
  apps: BILLING,
  stepMax: 8,
  countMin: 1,
  countMax: 1,
};

type Parts = OwnParts<ModelsPlan> & { readonly way: Way; readonly faults?: FaultLimits };

function scenarioOf(variant: Variant, { way, faults, ...parts }: Parts): Scenario<ModelsPlan> {
  return scenario(variant, {
    runs: { quick: { sim: 60, local: 1 }, full: { sim: 1_000, local: 5 } },
    exercised: faults === undefined ? [] : ['fault:crash-app'],
    broker: BROKER,
    ...parts,
    plan: planArbitrary(faults),
    describe: describePlan,
    run: (plan, context) => runModels(plan, context, way),
  });
}

const REAL = ['sim', 'local'] as const;

export const SCENARIOS: readonly Scenario<ModelsPlan>[] = [
  scenarioOf('before', {
    id: 'one-group-for-two',
    title: 'billing and mail with one group.id',
    claims: ['C06', 'C07'],
    way: WAYS['one-group-for-two'],
    checks: [onceEach(['billing', 'mail'])],
    witnessTitle: 'Each of the two services receives only half of the messages',
    condition: { events: [({ data }) => data.type === 'commit' && data.group === 'shop'] },
    targets: REAL,
    clients: CLIENT_NAMES,
  }),
  scenarioOf('after', {
    id: 'group-a-service',
    title: 'one group per service',
    claims: ['C06', 'C07'],
    way: WAYS['group-a-service'],
    checks: [onceEach(['billing', 'mail'])],
    fixes: 'one-group-for-two',
    targets: REAL,
  }),
  scenarioOf('before', {
    id: 'group-an-instance',
    title: 'two billing instances in separate groups',
    claims: ['C07'],
    way: WAYS['group-an-instance'],
    checks: [onceEach(['billing'])],
    witnessTitle: 'Both instances bill the order',
    condition: { events: ['* poll $1@*', '* poll $1@*'] },
  }),
  scenarioOf('after', {
    id: 'one-group',
    title: 'two billing instances in one group',
    claims: ['C05', 'C07'],
    way: WAYS['one-group'],
    checks: [onceEach(['billing']), keyOrder],
    fixes: 'group-an-instance',
    fixesAlso: ['share-group-order'],
  }),
  scenarioOf('before', {
    id: 'taker-dies',
    title: 'a share group, and a consumer that crashes before it acknowledges',
    claims: ['C05'],
    way: WAYS['share-group'],
    checks: [onceEach(['billing'])],
    faults: TAKER_DIES,
    witnessTitle: 'The message is redelivered to another consumer',
  }),
  scenarioOf('before', {
    id: 'share-group-order',
    title: 'a share group, when per-key order matters',
    claims: ['C05'],
    way: WAYS['share-group'],
    checks: [keyOrder],
    witnessTitle: 'The second message is processed faster than the first',
    condition: { events: ['* process $2 *'], without: withoutLast('messages') },
    targets: REAL,
  }),
];
