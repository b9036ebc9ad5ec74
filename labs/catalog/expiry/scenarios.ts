/**
 * Scenarios for each reset policy after retention has overtaken the consumer, and for the fix.
 *
 * Invariant: all run the same plans, and differ only in the application and auto.offset.reset. Expired records count as
 * LOST-BY-POLICY, and retained but skipped ones as CONSERVATION.
 */
import { only } from '../../kit/checkers/check.ts';
import { conservation } from '../../kit/checkers/conservation.ts';
import { effectCount } from '../../kit/checkers/effect-count.ts';
import { liveness } from '../../kit/checkers/liveness.ts';
import { CLIENT_NAMES } from '../../kit/drivers/driver.ts';
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import type { Condition } from '../../kit/story/condition.ts';
import { consume, TOPIC } from './app/application.ts';
import { checkFirst, refillByTime } from './app/check-first.ts';
import { consumeAndRefill, consumeAndTell } from './app/handle-gap.ts';
import { announced, refilled } from './checks.ts';
import { describePlan, type ExpiryPlan, type PlanLimits, planArbitrary, RETENTION_MS } from './plan.ts';
import { BROKER_SETTINGS, runExpiry, type Way } from './run.ts';

const TOPICS = { topics: [TOPIC] } as const;
const CONSERVED = conservation(TOPICS);
const COUNTS = effectCount(TOPICS);
const ANNOUNCED = announced(TOPIC);
const REFILLED = refilled(TOPIC);
const LIVE = liveness({ drainMsMax: 20_000 });

const BY_TIME: PlanLimits = { retention: ['ms'] };
const BY_SIZE: PlanLimits = { retention: ['bytes'] };
const BOTH: PlanLimits = { retention: ['ms', 'bytes'] };
/** A single run on real processes must be conclusive, so the outage always exceeds retention. */
const LONG: PlanLimits = { retention: ['ms'], outageMsMin: 2 * RETENTION_MS, workMs: [0] };

/** A consumer that is not down reads every record long before `retention.ms` has passed. */
const EXPIRY: Condition<ExpiryPlan> = {
  events: ['kit log start of *'],
  without: (plan) => ({ ...plan, outageMs: 0, retention: 'ms' }),
};

export type Parts = OwnParts<ExpiryPlan> & { readonly way: Way; readonly limits: PlanLimits };

export function scenarioOf({ way, limits, ...parts }: Parts, variant: Variant): Scenario<ExpiryPlan> {
  return scenario(variant, {
    exercised: ['fault:expire', ...(limits.crashes === true ? ['fault:crash-app'] : [])],
    runs: { quick: { local: variant === 'before' ? 3 : 1 } },
    broker: BROKER_SETTINGS,
    condition: limits.crashes === true ? undefined : EXPIRY,
    ...parts,
    plan: planArbitrary(limits),
    describe: describePlan,
    run: (plan, context) => runExpiry(plan, context, way),
  });
}

export const LATEST: Parts = {
  id: 'latest',
  way: { main: consume, isKept: true },
  title: 'auto.offset.reset=latest (the default) after retention',
  claims: ['C63', 'C78'],
  checks: [CONSERVED],
  limits: BY_TIME,
  witnessTitle: 'Retention deleted one record, and the consumer skipped those that remained',
  targets: ['sim', 'local'],
  clients: CLIENT_NAMES,
};
export const EARLIEST: Parts = {
  id: 'earliest',
  way: { main: consume, reset: 'earliest' },
  title: 'auto.offset.reset=earliest resumes at the log start offset',
  claims: ['C17', 'C78'],
  checks: [ANNOUNCED],
  limits: BY_TIME,
  witnessTitle: 'A record was deleted unread, and nothing reported it',
  targets: ['sim', 'local'],
};
const EARLIEST_BYTES: Parts = {
  ...EARLIEST,
  id: 'earliest-bytes',
  title: 'auto.offset.reset=earliest, with retention by size',
  limits: BY_SIZE,
  witnessTitle: 'Newer records pushed it out unread, because retention by size ignores age',
  targets: ['sim'],
};
const NONE_UNHANDLED: Parts = {
  id: 'none-unhandled',
  way: { main: consume, reset: 'none' },
  title: 'auto.offset.reset=none without an error handler',
  claims: ['C63'],
  checks: [LIVE],
  limits: BY_TIME,
  witnessTitle: 'The consumer crash-loops: it skips nothing, but never consumes again',
};
const CHECK_FIRST: Parts = {
  id: 'check-first',
  way: { main: checkFirst, reset: 'earliest' },
  title: 'check the log start offset first, then use earliest',
  claims: ['C78'],
  checks: [ANNOUNCED],
  limits: BOTH,
  witnessTitle: 'The check found no gap, and retention deleted records right after it',
};
export const REFILL_BY_TIME: Parts = {
  id: 'refill-by-time',
  way: { main: refillByTime, reset: 'earliest' },
  title: 'backfill by time: everything since the last processed record',
  claims: ['C78'],
  checks: [only(COUNTS, 'EFFECT-DUPLICATE')],
  limits: BY_TIME,
  witnessTitle: 'The record is backfilled from the source and then also consumed from the log',
};
export const TELL: Parts = {
  id: 'tell',
  way: { main: consumeAndTell, reset: 'none' },
  title: 'none with a handler: alert, then resume at the log start offset',
  claims: ['C63', 'C78'],
  checks: [ANNOUNCED, COUNTS, LIVE],
  limits: BOTH,
  fixes: 'check-first',
  fixesAlso: ['earliest', 'earliest-bytes', 'none-unhandled', 'latest'],
  runs: { quick: { sim: 60 } },
};
export const REFILL: Parts = {
  id: 'refill',
  way: { main: consumeAndRefill, reset: 'none' },
  title: 'none with a handler: alert, then backfill by offset from the source',
  claims: ['C17', 'C63', 'C78'],
  checks: [CONSERVED, COUNTS, ANNOUNCED, REFILLED, LIVE],
  limits: BOTH,
  fixes: 'refill-by-time',
  fixesAlso: ['check-first', 'earliest', 'earliest-bytes', 'latest'],
  runs: { quick: { sim: 80 } },
};
const REFILL_PROCESSES: Parts = {
  ...REFILL,
  id: 'refill-processes',
  title: 'alert and backfill, on real processes',
  limits: LONG,
  fixes: 'earliest',
  fixesAlso: [],
  targets: ['local'],
  runs: { quick: { local: 2 } },
};
export const REFILL_CRASHES: Parts = {
  id: 'refill-crashes',
  way: { main: consumeAndRefill, reset: 'none', isUnique: true },
  title: 'alert and backfill with a crash at any step, and processing that is idempotent by record id',
  claims: ['C78'],
  checks: [CONSERVED, COUNTS, ANNOUNCED, LIVE],
  limits: { ...BOTH, crashes: true },
  fixes: 'refill-plain-crashes',
  runs: { quick: { sim: 60 } },
};
export const PLAIN_CRASHES: Parts = {
  id: 'refill-plain-crashes',
  claims: ['C78'],
  limits: { ...LONG, crashes: true },
  way: { main: consumeAndRefill, reset: 'none' },
  title: 'a crash during the backfill, and processing that is not idempotent',
  checks: [only(COUNTS, 'EFFECT-DUPLICATE')],
  witnessTitle: 'A crash between the backfill and the commit backfills the record again',
};

const before = (parts: Parts): Scenario<ExpiryPlan> => scenarioOf(parts, 'before');
const after = (parts: Parts): Scenario<ExpiryPlan> => scenarioOf(parts, 'after');

export const SCENARIOS: readonly Scenario<ExpiryPlan>[] = [
  before(LATEST),
  before(EARLIEST),
  before(EARLIEST_BYTES),
  before(NONE_UNHANDLED),
  before(CHECK_FIRST),
  before(REFILL_BY_TIME),
  before(PLAIN_CRASHES),
  after(TELL),
  after(REFILL),
  after(REFILL_PROCESSES),
  after(REFILL_CRASHES),
];
