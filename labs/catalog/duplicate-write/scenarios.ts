/** The same outbox sent in several ways. A `before` scenario and its fix have the same kinds of faults. */
import { QUICK_TRANSACTIONS } from '../../kit/application/group-settings.ts';
import type { Check } from '../../kit/checkers/check.ts';
import { duplicate } from '../../kit/checkers/duplicate.ts';
import { liveness } from '../../kit/checkers/liveness.ts';
import { lostWrite } from '../../kit/checkers/lost-write.ts';
import { CLIENT_NAMES } from '../../kit/drivers/driver.ts';
import type { FaultKind } from '../../kit/faults/plan.ts';
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import type { Ability } from '../../kit/targets/target.ts';
import { complete, readTwice, withHeaders } from './checks.ts';
import { BROKERS, CLUSTER_SETTINGS, CONTROLLERS } from './cluster.ts';
import { type DuplicatePlan, describePlan, type PlanLimits, planArbitrary, smallerWithin } from './plan.ts';
import { DRAIN_MS_MAX, GOALS, runDuplicate } from './run.ts';
import { WAYS, type WayName } from './ways.ts';

const DELIVERED: readonly Check[] = [complete, lostWrite, liveness({ drainMsMax: DRAIN_MS_MAX })];

/** Faults start at the second record, after the first has opened the connection and session. */
const LATER = { recordsMin: 2, recordsMax: 4, faultsMax: 2, stepMin: 4, stepMax: 10 } as const;
const SOME_DROP: PlanLimits = { ...LATER, kinds: ['drop-response'] };
const SOME_KILL: PlanLimits = { ...LATER, kinds: ['kill-broker'], faultsMax: 1, isCluster: true };
/** Real processes have few runs, so the fault always hits the second record in flight. */
const SECOND = { recordsMin: 2, recordsMax: 2, faultsMax: 1, stepMin: 4, stepMax: 4 } as const;
const DROP: PlanLimits = { ...SECOND, kinds: ['drop-response'] };
const KILL: PlanLimits = { ...SECOND, kinds: ['kill-broker'], isCluster: true };
const DROPS: PlanLimits = { kinds: ['drop-response'], recordsMax: 4, faultsMax: 3 };
const KILLS: PlanLimits = { kinds: ['kill-broker', 'drop-response'], recordsMax: 4, faultsMax: 3, isCluster: true };
const RESTARTS: PlanLimits = { ...KILLS, isCluster: false };
const CRASHES: PlanLimits = { kinds: ['crash-app'] };
const ONE_CRASH: PlanLimits = { kinds: ['crash-app'], recordsMax: 1, faultsMax: 1, stepMin: 2, stepMax: 2 };
const PAUSES: PlanLimits = { kinds: ['pause-app'], recordsMin: 2, faultsMax: 1, stepMin: 2, stepMax: 6 };
const ALONE: PlanLimits = { kinds: ['crash-app', 'drop-response'], recordsMax: 4, faultsMax: 3, stepMax: 20 };
const EVERYTHING: PlanLimits = {
  kinds: ['crash-app', 'pause-app', 'drop-response'],
  recordsMax: 4,
  faultsMax: 3,
  stepMax: 28,
};

export type Parts = Omit<OwnParts<DuplicatePlan>, 'checks'> & { readonly way: WayName; readonly limits: PlanLimits };

export function scenarioOf(
  { way, limits, exercised = [], ...parts }: Parts,
  variant: Variant,
): Scenario<DuplicatePlan> {
  // Records of an aborted transaction are in the log, but read_committed consumers do not see them.
  const once = withHeaders(WAYS[way].isTransactional ? readTwice : duplicate);
  return scenario(variant, {
    checks: variant === 'before' ? [once] : [once, ...DELIVERED],
    runs: { quick: { sim: 100, local: variant === 'before' ? 3 : 1, external: variant === 'before' ? 5 : 2 } },
    ...(limits.isCluster === true ? CLUSTER : { broker: QUICK_TRANSACTIONS }),
    needs: limits.kinds.flatMap((kind) => NEEDED[kind] ?? []),
    ...parts,
    exercised: [...limits.kinds.map((kind) => `fault:${kind}`), ...exercised],
    plan: planArbitrary(limits),
    smaller: smallerWithin(limits),
    describe: describePlan,
    run: (plan, context) => runDuplicate(plan, context, WAYS[way]),
  });
}

const REAL = { targets: ['sim', 'local', 'external'] } as const;
const OUTSIDE = { targets: ['sim', 'external'] } as const;
const CLUSTER = {
  brokers: BROKERS,
  controllers: CONTROLLERS,
  broker: { ...QUICK_TRANSACTIONS, ...CLUSTER_SETTINGS },
} as const;
/** The target abilities that each fault needs. A pause also cuts the link. */
const NEEDED: Partial<Readonly<Record<FaultKind, readonly Ability[]>>> = {
  'drop-response': ['drop-response'],
  'kill-broker': ['kill-broker', 'cut-link'],
  'crash-app': ['crash-app'],
  'pause-app': ['cut-link'],
};

export const RETRY: Parts = {
  id: 'retry',
  way: 'plain',
  title: 'no idempotence: the response is lost and the client retries',
  claims: ['C32'],
  limits: SOME_DROP,
  exercised: [GOALS.unheard],
  witnessTitle: 'The broker stored the record but the response was lost, so the retry writes a duplicate',
  ...REAL,
  clients: CLIENT_NAMES,
};
export const FAILOVER: Parts = {
  id: 'failover',
  way: 'plain-acks-all',
  title: 'no idempotence: the leader fails after replication and before it responds',
  claims: ['C31'],
  limits: SOME_KILL,
  exercised: [GOALS.unheard, GOALS.replaced],
  witnessTitle: 'The record was on every replica when the leader failed, and the new leader stores it again',
  runs: { quick: { sim: 60, local: 2, external: 6 } },
  ...REAL,
};
export const RESTART: Parts = {
  id: 'restart',
  way: 'idempotent',
  title: 'idempotent: the producer is killed before it marks the record as sent',
  claims: ['C33'],
  limits: CRASHES,
  witnessTitle: 'The new process has a new producer id, so the broker cannot detect the duplicate',
  ...OUTSIDE,
};
export const RESEND: Parts = {
  id: 'resend',
  way: 'impatient',
  title: 'idempotent: the application times out and resends',
  claims: ['C33'],
  limits: SOME_DROP,
  exercised: [GOALS.unheard],
  witnessTitle: 'A second send gets a new sequence number, so the broker sees two records',
  ...OUTSIDE,
};
const GIVES_UP: Parts = {
  id: 'resend-after-time-out',
  way: 'gives-up',
  title: 'idempotent: delivery.timeout.ms expires and the application resends',
  claims: ['C33'],
  limits: SOME_DROP,
  exercised: [GOALS.unheard],
  witnessTitle: 'The send timed out but the record was stored: a timeout is not a failure',
};
const ELSEWHERE: Parts = {
  id: 'retry-elsewhere',
  way: 'elsewhere',
  title: 'idempotent, no key: the client chooses a partition for each attempt',
  claims: ['C32', 'C33'],
  limits: DROP,
  exercised: [GOALS.unheard],
  witnessTitle: 'The retry goes to another partition, where the sequence number is new',
  targets: ['local'],
  clients: ['kafkajs'],
};
const BLIND: Parts = {
  id: 'blind-transaction',
  way: 'blind',
  title: 'a transaction per record: the producer is killed before it marks the record as sent',
  claims: ['C33'],
  limits: { ...CRASHES, stepMax: 16 },
  witnessTitle: 'The transaction was committed, but the next instance cannot tell',
};
const READ_BACK_TWO: Parts = {
  id: 'read-back-two',
  way: 'read-back',
  title: 'read the log back before sending, with a paused instance and a second one',
  claims: ['C33'],
  limits: PAUSES,
  exercised: [GOALS.both],
  witnessTitle: 'The result of the read is stale as soon as another instance writes',
};

export const IDEMPOTENT: Parts = {
  id: 'idempotent',
  way: 'idempotent',
  title: 'idempotent: responses are lost and the client retries',
  claims: ['C32'],
  limits: DROPS,
  exercised: [GOALS.unheard],
  fixes: 'retry',
};
const IDEMPOTENT_PROCESSES: Parts = {
  ...IDEMPOTENT,
  id: 'idempotent-processes',
  title: 'idempotent: a response is lost and the client retries, on real processes',
  limits: DROP,
  targets: ['local', 'external'],
  clients: CLIENT_NAMES,
};
export const FAILOVER_IDEMPOTENT: Parts = {
  id: 'failover-idempotent',
  way: 'idempotent',
  title: 'idempotent: the leader fails after replication and before it responds',
  claims: ['C31', 'C32'],
  limits: KILLS,
  exercised: [GOALS.unheard, GOALS.replaced],
  fixes: 'failover',
  runs: { quick: { sim: 20 } },
};
const RESTART_IDEMPOTENT: Parts = {
  id: 'broker-restart-idempotent',
  way: 'idempotent',
  title: 'idempotent: the only broker fails after the append and before it responds',
  claims: ['C32'],
  limits: RESTARTS,
  exercised: [GOALS.unheard],
  runs: { quick: { sim: 40 } },
};
const FAILOVER_PROCESSES: Parts = {
  ...FAILOVER_IDEMPOTENT,
  id: 'failover-idempotent-processes',
  title: 'idempotent: the leader fails after replication and before it responds, on real processes',
  limits: KILL,
  targets: ['local', 'external'],
  runs: { quick: { local: 1, external: 2 } },
};
const CHOSEN: Parts = {
  id: 'partition-named',
  way: 'chosen',
  title: 'idempotent, with an explicit partition',
  claims: ['C32', 'C33'],
  limits: DROP,
  exercised: [GOALS.unheard],
  fixes: 'retry-elsewhere',
  targets: ['local'],
  clients: ['kafkajs'],
};
export const READ_BACK: Parts = {
  id: 'read-back',
  way: 'read-back',
  title: 'a single instance that reads the log back before sending',
  claims: ['C33'],
  limits: ALONE,
  exercised: [GOALS.unheard],
  fixes: 'restart',
  runs: { quick: { sim: 60 } },
};
export const POSITION: Parts = {
  id: 'position',
  way: 'position',
  title: 'one transaction for the record and the outbox position',
  claims: ['C33'],
  limits: EVERYTHING,
  exercised: [GOALS.fenced],
  fixes: 'restart',
  fixesAlso: ['resend', 'resend-after-time-out', 'blind-transaction', 'read-back-two'],
};
const POSITION_PROCESSES: Parts = {
  ...POSITION,
  id: 'position-processes',
  title: 'one transaction for the record and the outbox position, on real processes',
  limits: ONE_CRASH,
  exercised: [],
  fixesAlso: [],
  targets: ['local', 'external'],
};

export const BEFORE: readonly Parts[] = [RETRY, FAILOVER, ELSEWHERE, RESTART, RESEND, GIVES_UP, BLIND, READ_BACK_TWO];
export const AFTER: readonly Parts[] = [
  IDEMPOTENT,
  IDEMPOTENT_PROCESSES,
  FAILOVER_IDEMPOTENT,
  FAILOVER_PROCESSES,
  RESTART_IDEMPOTENT,
  CHOSEN,
  READ_BACK,
  POSITION,
  POSITION_PROCESSES,
];

export const SCENARIOS: readonly Scenario<DuplicatePlan>[] = [
  ...BEFORE.map((parts) => scenarioOf(parts, 'before')),
  ...AFTER.map((parts) => scenarioOf(parts, 'after')),
];
