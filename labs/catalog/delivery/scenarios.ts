/** Each pattern under crashes at every step. The database patterns also face a second consumer. */
import { QUICK_TRANSACTIONS } from '../../kit/application/group-settings.ts';
import { only } from '../../kit/checkers/check.ts';
import { effectCount } from '../../kit/checkers/effect-count.ts';
import { liveness } from '../../kit/checkers/liveness.ts';
import { CLIENT_NAMES } from '../../kit/drivers/driver.ts';
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import { withoutLast } from '../../kit/story/condition.ts';
import { SOURCE } from './app/application.ts';
import { type DeliveryPlan, describePlan, type PlanLimits, planArbitrary } from './plan.ts';
import { type Circumstances, DRAIN_MS_MAX, runDelivery } from './run.ts';
import { WAYS, type WayName } from './ways.ts';

const COUNTS = effectCount({ topics: [SOURCE] });
const LIVE = liveness({ drainMsMax: DRAIN_MS_MAX });

const NO_LOSS = only(COUNTS, 'EFFECT-LOSS');
const NO_DUPLICATE = only(COUNTS, 'EFFECT-DUPLICATE');

const CRASHES: PlanLimits = { kinds: ['crash-app'] };
const MORE_CRASHES: PlanLimits = { kinds: ['crash-app'], faultsMax: 3, stepMax: 24 };
const PAUSES: PlanLimits = { kinds: ['pause-app'], faultsMax: 1 };
const BOTH: PlanLimits = { kinds: ['crash-app', 'pause-app'], faultsMax: 3, stepMax: 24 };
/** Real processes have few runs, so each gets one fault that always fires. */
const ONE_CRASH: PlanLimits = { kinds: ['crash-app'], recordsMax: 1, faultsMax: 1, stepMax: 3 };

export type Parts = OwnParts<DeliveryPlan> & {
  readonly way: WayName;
  readonly limits: PlanLimits;
  readonly circumstances?: Circumstances;
};

export function scenarioOf({ way, limits, circumstances, ...parts }: Parts, variant: Variant): Scenario<DeliveryPlan> {
  return scenario(variant, {
    exercised: limits.kinds.map((kind) => `fault:${kind}`),
    runs: { quick: { local: variant === 'before' ? 4 : 1 } },
    broker: QUICK_TRANSACTIONS,
    ...parts,
    plan: planArbitrary(limits),
    describe: describePlan,
    run: (plan, context) => runDelivery(plan, context, WAYS[way], circumstances),
  });
}

const before = (parts: Parts): Scenario<DeliveryPlan> => scenarioOf(parts, 'before');
const after = (parts: Parts): Scenario<DeliveryPlan> => scenarioOf(parts, 'after');

/** The basic guarantees need fewer runs than the fixes. */
const GUARANTEE_RUNS = { quick: { sim: 200, local: 1 } } as const;
const CURE_RUNS = { quick: { sim: 400, local: 1 } } as const;
const EVERYWHERE = { targets: ['sim', 'local'], clients: CLIENT_NAMES } as const;

const COMMIT_FIRST: Parts = {
  id: 'commit-first',
  way: 'commit-first',
  title: 'commit, then process, with a crash',
  claims: ['C37', 'C66'],
  checks: [NO_LOSS],
  limits: CRASHES,
  witnessTitle: 'The consumer commits and crashes, so the record is never processed',
  ...EVERYWHERE,
};
const PROCESS_FIRST: Parts = {
  id: 'process-first',
  way: 'process-first',
  title: 'process, then commit, with a crash',
  claims: ['C37', 'C66'],
  checks: [NO_DUPLICATE],
  limits: CRASHES,
  witnessTitle: 'The consumer crashes before the commit, so the record is processed again',
  ...EVERYWHERE,
};
export const AT_MOST_ONCE: Parts = {
  id: 'at-most-once',
  way: 'commit-first',
  title: 'commit, then process: at most once',
  claims: ['C37'],
  checks: [NO_DUPLICATE, LIVE],
  limits: MORE_CRASHES,
  fixes: 'process-first',
  runs: GUARANTEE_RUNS,
};
export const AT_LEAST_ONCE: Parts = {
  id: 'at-least-once',
  way: 'process-first',
  title: 'process, then commit: at least once',
  claims: ['C37'],
  checks: [NO_LOSS, LIVE],
  limits: MORE_CRASHES,
  fixes: 'commit-first',
  runs: GUARANTEE_RUNS,
};
const COPY: Parts = {
  id: 'copy',
  way: 'copy',
  title: 'write the result with an idempotent producer, then commit',
  claims: ['C68'],
  checks: [NO_DUPLICATE],
  limits: CRASHES,
  witnessTitle: 'Idempotence does not survive a restart, so the result is written twice',
};
const TRANSACTION_APART: Parts = {
  id: 'transaction-apart',
  way: 'transaction-apart',
  title: 'a transaction that does not include the offsets',
  claims: ['C68'],
  checks: [NO_DUPLICATE],
  limits: CRASHES,
  witnessTitle: 'The result is committed but the offset is not, because it is outside the transaction',
};
export const TRANSACTION: Parts = {
  id: 'transaction',
  way: 'transaction',
  title: 'one transaction for result and offset',
  claims: ['C37', 'C68'],
  checks: [COUNTS, LIVE],
  limits: { ...MORE_CRASHES, kinds: ['crash-app', 'drop-response'] },
  fixes: 'copy',
  fixesAlso: ['transaction-apart', 'process-first', 'commit-first'],
  runs: CURE_RUNS,
};
const TRANSACTION_PROCESSES: Parts = {
  ...TRANSACTION,
  id: 'transaction-processes',
  title: 'one transaction for result and offset, on real processes',
  limits: ONE_CRASH,
  fixes: 'copy',
  fixesAlso: [],
  targets: ['local'],
  clients: CLIENT_NAMES,
};
const TRANSACTION_MAIL: Parts = {
  id: 'transaction-mail',
  way: 'transaction-mail',
  title: 'an e-mail inside the transaction',
  claims: ['C68'],
  checks: [NO_DUPLICATE],
  limits: CRASHES,
  witnessTitle: 'The transaction is aborted, but the e-mail was sent',
  targets: ['sim', 'local'],
};
const OFFSET_APART: Parts = {
  id: 'offset-apart',
  way: 'offset-apart',
  title: 'result and offset in the database, in two transactions',
  claims: ['C68'],
  checks: [NO_DUPLICATE],
  limits: CRASHES,
  witnessTitle: 'The result is in the database, but the offset is not',
};
const OFFSET_OVERWRITTEN: Parts = {
  id: 'offset-overwritten',
  way: 'offset-overwritten',
  title: 'result and offset in one database transaction, and a second consumer',
  claims: ['C68'],
  checks: [NO_DUPLICATE],
  limits: PAUSES,
  witnessTitle: 'Two consumers hold different offsets, and the slower one overwrites the other',
};
const OFFSET_EQUAL: Parts = {
  id: 'offset-equal',
  way: 'offset-equal',
  title: 'the stored offset must equal the record’s offset, with a transactional source',
  claims: ['C68'],
  checks: [LIVE],
  limits: { kinds: ['crash-app'], faultsMax: 0 },
  exercised: [],
  // A consumer that is stuck for this long is stuck forever, because nothing else happens.
  circumstances: { inTransactions: true, drainMsMax: 500 },
  witnessTitle: 'A transaction marker takes an offset too, so the consumer waits for a record that never comes',
  condition: { events: ['c1 poll v0@0', 'c1 poll v1@2'], without: withoutLast('records') },
};
export const OFFSET_IN_DATABASE: Parts = {
  id: 'offset-in-database',
  way: 'offset-in-database',
  title: 'result and checked offset in one database transaction',
  claims: ['C68'],
  checks: [COUNTS, LIVE],
  limits: BOTH,
  fixes: 'offset-apart',
  fixesAlso: ['offset-overwritten'],
  runs: GUARANTEE_RUNS,
};
export const OFFSET_GAPS: Parts = {
  ...OFFSET_IN_DATABASE,
  id: 'offset-in-database-gaps',
  title: 'result and checked offset in one database transaction, with a transactional source',
  circumstances: { inTransactions: true },
  fixes: 'offset-equal',
  fixesAlso: [],
  runs: { quick: { sim: 100 } },
};
const OFFSET_PROCESSES: Parts = {
  ...OFFSET_IN_DATABASE,
  id: 'offset-in-database-processes',
  title: 'result and checked offset in one database transaction, on real processes',
  limits: ONE_CRASH,
  fixesAlso: [],
  targets: ['local'],
};

export const SCENARIOS: readonly Scenario<DeliveryPlan>[] = [
  before(COMMIT_FIRST),
  before(PROCESS_FIRST),
  before(COPY),
  before(TRANSACTION_APART),
  before(TRANSACTION_MAIL),
  before(OFFSET_APART),
  before(OFFSET_OVERWRITTEN),
  before(OFFSET_EQUAL),
  after(AT_MOST_ONCE),
  after(AT_LEAST_ONCE),
  after(TRANSACTION),
  after(TRANSACTION_PROCESSES),
  after(OFFSET_IN_DATABASE),
  after(OFFSET_GAPS),
  after(OFFSET_PROCESSES),
];
