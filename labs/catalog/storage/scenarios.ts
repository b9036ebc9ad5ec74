/**
 * Scenarios that compare assumptions about compaction and retention with the real guarantees.
 *
 * Each pair runs the same plans. A violation refutes the assumption and is not a broker bug.
 */
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import type { Condition } from '../../kit/story/condition.ts';
import { everyChange, goneAfter, keptFor, lastValues } from './checks.ts';
import { describePlan, type PlanLimits, planArbitrary, type StoragePlan } from './plan.ts';
import { runStorage } from './run.ts';

export const RETENTION_MS = 500;
const CHECK_MS = 50;
const SEGMENT_MS = 100;
const BROKER_SETTINGS: Readonly<Record<string, string>> = {
  'log.retention.check.interval.ms': String(CHECK_MS),
  'log.cleaner.backoff.ms': '50',
};
const COMPACTED = {
  'cleanup.policy': 'compact',
  'segment.ms': '20',
  'min.cleanable.dirty.ratio': '0.01',
  'delete.retention.ms': '200',
} as const;
const RETAINED = { 'retention.ms': String(RETENTION_MS) } as const;
/** Covers the segment roll, the next retention check, and clock granularity. */
const SLACK_MS = SEGMENT_MS + 2 * CHECK_MS;

const WRITES: PlanLimits = { writesMax: 7, deletes: true, gapMsMax: 80, waitMs: { min: 0, max: 900 } };
const TIMES: PlanLimits = { writesMax: 6, gapMsMax: 350, waitMs: { min: 0, max: 700 } };

/** Without the later writes, the first one is read at the same age. */
const LATER_WRITE: Condition<StoragePlan> = {
  events: ['p1 send $1 *', 'p1 send *'],
  without: ({ writes, waitMs }) => ({
    writes: writes.slice(0, 1),
    waitMs: writes.slice(1).reduce((sum, { gapMs }) => sum + gapMs, waitMs),
  }),
};

export type Parts = OwnParts<StoragePlan> & {
  readonly limits: PlanLimits;
  /** The topic settings. */
  readonly configs: Readonly<Record<string, string>>;
};

export function scenarioOf({ limits, configs, ...parts }: Parts, variant: Variant): Scenario<StoragePlan> {
  return scenario(variant, {
    targets: ['sim', 'local'],
    runs: { quick: { sim: 250, local: variant === 'before' ? 4 : 2 } },
    broker: BROKER_SETTINGS,
    condition: LATER_WRITE,
    ...parts,
    plan: planArbitrary(limits),
    describe: describePlan,
    run: (plan, context) => runStorage(plan, context, configs),
  });
}

const AS_LOG: Parts = {
  id: 'as-log',
  title: 'a compacted topic read as a change log',
  claims: ['C54'],
  checks: [everyChange],
  limits: WRITES,
  configs: COMPACTED,
  exercised: ['compacted'],
  witnessTitle: 'A key was written again, and a later consumer misses its earlier change',
};
export const AS_TABLE: Parts = {
  id: 'as-table',
  title: 'a compacted topic read as a table of last values',
  claims: ['C54'],
  checks: [lastValues],
  limits: WRITES,
  configs: COMPACTED,
  exercised: ['compacted', 'deleted'],
  fixes: 'as-log',
};
export const GONE_IN_TIME: Parts = {
  id: 'gone-in-time',
  title: 'retention.ms alone, expecting older records to be deleted',
  claims: ['C53'],
  checks: [goneAfter(RETENTION_MS, SLACK_MS)],
  limits: TIMES,
  configs: RETAINED,
  witnessTitle: 'A record outlives retention.ms because a newer one shares its segment',
};
export const SMALL_SEGMENTS: Parts = {
  id: 'small-segments',
  title: 'retention.ms with segment.ms: deleted after retention.ms and within their sum',
  claims: ['C53'],
  checks: [goneAfter(RETENTION_MS, SLACK_MS), keptFor(RETENTION_MS)],
  limits: TIMES,
  configs: { ...RETAINED, 'segment.ms': String(SEGMENT_MS) },
  exercised: ['expired'],
  // A deadline is reliable only in virtual time.
  targets: ['sim'],
  fixes: 'gone-in-time',
};

export const SCENARIOS: readonly Scenario<StoragePlan>[] = [
  scenarioOf(AS_LOG, 'before'),
  scenarioOf(GONE_IN_TIME, 'before'),
  scenarioOf(AS_TABLE, 'after'),
  scenarioOf(SMALL_SEGMENTS, 'after'),
];
