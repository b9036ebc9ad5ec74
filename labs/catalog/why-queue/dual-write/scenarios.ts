/** Three dual writes that a crash tears apart, and three patterns that keep the database and the queue consistent. */
import { QUICK_TRANSACTIONS } from '../../../kit/application/group-settings.ts';
import { type Check, familyCheck } from '../../../kit/checkers/check.ts';
import { countEffects } from '../../../kit/checkers/effects.ts';
import type { FaultLimits } from '../../../kit/faults/plan.ts';
import type { Scenario, Variant } from '../../../kit/lab.ts';
import { type OwnParts, scenario } from '../../../kit/scenario.ts';
import { describePlan, planArbitrary, type ShopPlan } from '../plan.ts';
import { CHECKED_BACK, COMMITTED, runDualWrite, type Way } from './run.ts';

/** Each committed order is charged once, and no other order is charged. */
const consistent: Check = familyCheck(['EFFECT-LOSS', 'TORN', 'EFFECT-DUPLICATE'], (index, findings) => {
  const charges = countEffects(index);
  const commits = new Map<string, number>();
  for (const { data, start } of index.calls)
    if (data.type === 'store' && data.text === COMMITTED) commits.set(data.value!, start);
  for (const [order, commit] of commits) {
    if (charges.has(order)) continue;
    const story = (): string => `Order ${order} is in the database, but its event was never delivered.`;
    findings['EFFECT-LOSS'].add({ operations: [commit], values: [order] }, story);
  }
  for (const [order, { least, operations }] of charges) {
    const parts = { operations, values: [order] };
    if (!commits.has(order)) findings.TORN.add(parts, () => `Order ${order} was charged, but is not in the database.`);
    if (least > 1) findings['EFFECT-DUPLICATE'].add(parts, () => `Order ${order} was charged ${least} times.`);
  }
});

const crashes = (apps: readonly string[], countMax: number): FaultLimits => {
  return { kinds: ['crash-app'], apps, stepMax: 7, countMin: 1, countMax };
};
const SHOP_CRASHES = crashes(['shop'], 1);
const BOTH_CRASH = crashes(['shop', 'relay'], 3);

type Parts = Omit<OwnParts<ShopPlan>, 'checks'> & { readonly way: Way; readonly faults: FaultLimits };

function scenarioOf(variant: Variant, { way, faults, ...parts }: Parts): Scenario<ShopPlan> {
  return scenario(variant, {
    runs: { quick: { sim: 60 } },
    broker: QUICK_TRANSACTIONS,
    checks: [consistent],
    exercised: ['fault:crash-app'],
    ...parts,
    plan: planArbitrary({ faults }),
    describe: describePlan,
    run: (plan, context) => runDualWrite(plan, context, way),
  });
}

export const DUAL_WRITE_SCENARIOS: readonly Scenario<ShopPlan>[] = [
  scenarioOf('before', {
    id: 'commit-first',
    title: 'dual write: commit the order, then send the event',
    claims: ['C108'],
    way: { shop: 'commit-first' },
    faults: SHOP_CRASHES,
    witnessTitle: 'The order is committed, but its event is never sent',
  }),
  scenarioOf('before', {
    id: 'send-first',
    title: 'dual write: send the event, then commit the order',
    claims: ['C108'],
    way: { shop: 'send-first' },
    faults: SHOP_CRASHES,
    witnessTitle: 'The customer pays for an order that was rolled back',
  }),
  scenarioOf('before', {
    id: 'kafka-transaction',
    title: 'dual write: commit the order inside a Kafka transaction',
    claims: ['C109'],
    way: { shop: 'kafka-transaction' },
    faults: SHOP_CRASHES,
    witnessTitle: 'The database commits, and the Kafka transaction is aborted',
  }),
  scenarioOf('before', {
    id: 'relay-crash',
    title: 'an outbox, and the relay crashes after it has sent the event',
    claims: ['C110'],
    way: { shop: 'outbox' },
    faults: crashes(['relay'], 1),
    witnessTitle: 'The relay sends the event again, and the customer pays twice',
  }),
  scenarioOf('before', {
    id: 'connector-crash',
    title: 'change data capture, and the connector crashes before it stores its position',
    claims: ['C116'],
    way: { shop: 'cdc' },
    faults: crashes(['relay'], 1),
    witnessTitle: 'The connector reads the change again, and the customer pays twice',
  }),
  scenarioOf('after', {
    id: 'outbox',
    title: 'an outbox with a polling relay, and an idempotent consumer',
    claims: ['C108', 'C109', 'C110'],
    way: { shop: 'outbox', isIdempotent: true },
    faults: BOTH_CRASH,
    fixes: 'commit-first',
    fixesAlso: ['send-first', 'kafka-transaction', 'relay-crash'],
  }),
  scenarioOf('after', {
    id: 'cdc',
    title: 'change data capture from the database log, and an idempotent consumer',
    claims: ['C108', 'C116'],
    way: { shop: 'cdc', isIdempotent: true },
    faults: BOTH_CRASH,
    fixes: 'connector-crash',
    fixesAlso: ['commit-first', 'send-first', 'kafka-transaction'],
  }),
  scenarioOf('after', {
    id: 'half-message',
    title: 'a half message with check-back, and an idempotent consumer',
    claims: ['C111'],
    way: { shop: 'half-message', isIdempotent: true },
    faults: BOTH_CRASH,
    exercised: ['fault:crash-app', CHECKED_BACK],
    fixes: 'send-first',
    fixesAlso: ['commit-first', 'kafka-transaction'],
  }),
];
