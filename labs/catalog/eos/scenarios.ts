/**
 * The correct setup with one part removed, and the correct setup under all of those faults.
 *
 * A verdict requires that the faults hit an open transaction.
 */

import { type BrokerSettings, QUICK_TRANSACTIONS } from '../../kit/application/group-settings.ts';
import { type Check, only } from '../../kit/checkers/check.ts';
import { effectCount } from '../../kit/checkers/effect-count.ts';
import { liveness } from '../../kit/checkers/liveness.ts';
import { transactionReads } from '../../kit/checkers/transaction-reads.ts';
import { CLIENT_NAMES } from '../../kit/drivers/driver.ts';
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import { SOURCE } from './app/read-process-write.ts';
import { describePlan, type EosPlan, type PlanLimits, planArbitrary } from './plan.ts';
import { DRAIN_MS_MAX, GOALS, runEos } from './run.ts';
import { type EosSetup, SOUND, withSetup } from './setup.ts';
import { several } from './several/scenario.ts';

/** By default, Kafka checks for timed-out transactions every ten seconds. */
const QUICK_CLEANUP = { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '100' };
const SHORT_TIMEOUT_MS = 500;

const COUNTS = effectCount({ topics: [SOURCE] });
const LIVE = liveness({ drainMsMax: DRAIN_MS_MAX });

const NO_LOSS = only(COUNTS, 'EFFECT-LOSS');
const NO_DUPLICATE = only(COUNTS, 'EFFECT-DUPLICATE');
const NO_OWN_READS = only(transactionReads, 'PRECOMMITTED-READ');
const ALL: readonly Check[] = [transactionReads, COUNTS, LIVE];

const CRASHES: PlanLimits = { kinds: ['crash-app'] };
const ABORTS: PlanLimits = { kinds: ['fail-work'], stepMin: 2 };
const EVERYTHING: PlanLimits = {
  kinds: ['crash-app', 'fail-work', 'pause-app', 'drop-response'],
  faultsMax: 3,
  stepMax: 36,
};
const PAUSES: PlanLimits = { kinds: ['pause-app'], faultsMax: 1, stepMax: 12 };
const TAKEOVERS: PlanLimits = { kinds: ['crash-app', 'pause-app'], faultsMax: 2, stepMax: 16 };
/** At least two transactions, so that the first one's commit can reach the second. */
const LATE: PlanLimits = {
  kinds: ['late-request'],
  recordsMin: 2,
  pollRecordsMax: 1,
  stepMin: 15,
  stepMax: 21,
  faultsMax: 1,
};
const LATE_AND_MORE: PlanLimits = {
  ...LATE,
  kinds: ['late-request', 'fail-work', 'crash-app'],
  stepMin: 9,
  stepMax: 30,
  faultsMax: 3,
};
/** The crash comes after results were written to the open transaction. */
const KILLED_OPEN: PlanLimits = { kinds: ['crash-app'], recordsMax: 2, faultsMax: 1, stepMin: 3, stepMax: 7 };
/** Real processes have few runs, so each gets one fault that always fires. */
const ONE_CRASH: PlanLimits = { kinds: ['crash-app'], recordsMax: 1, faultsMax: 1, stepMin: 4, stepMax: 6 };

export type Parts = Omit<OwnParts<EosPlan>, 'broker'> & {
  readonly setup: EosSetup;
  readonly limits: PlanLimits;
  readonly broker?: BrokerSettings;
};

export function scenarioOf(
  { setup, limits, broker, exercised = [], ...parts }: Parts,
  variant: Variant,
): Scenario<EosPlan> {
  return scenario(variant, {
    runs: { quick: { sim: 200, local: variant === 'before' ? 3 : 1, external: variant === 'before' ? 12 : 4 } },
    ...parts,
    exercised: [...limits.kinds.map((kind) => `fault:${kind}`), ...exercised],
    plan: planArbitrary(limits),
    describe: describePlan,
    broker: { ...QUICK_TRANSACTIONS, ...broker },
    run: (plan, context) => runEos(plan, context, setup),
  });
}

export const PLAIN: Parts = {
  id: 'plain',
  title: 'an idempotent producer, with offsets committed afterwards',
  claims: ['C33', 'C34'],
  setup: { ...SOUND, transactions: false },
  checks: [NO_DUPLICATE],
  limits: CRASHES,
  witnessTitle: 'After a restart the producer id is new, so the broker cannot detect the duplicate',
  targets: ['sim', 'local'],
  clients: CLIENT_NAMES,
};
export const UNCOMMITTED: Parts = {
  id: 'read-uncommitted',
  title: 'transactions, with a reader that uses the default isolation level',
  claims: ['C34'],
  setup: { ...SOUND, reader: 'read_uncommitted' },
  checks: [NO_DUPLICATE],
  limits: ABORTS,
  witnessTitle: 'The transaction was aborted, but a read_uncommitted consumer processed its results',
  targets: ['sim', 'local', 'external'],
};
export const NO_SEEK: Parts = {
  id: 'abort-without-seek',
  title: 'an abort without seeking back',
  claims: ['C34'],
  setup: withSetup({ afterAbort: 'go-on' }),
  checks: [NO_LOSS],
  limits: ABORTS,
  witnessTitle: 'The abort discards the offsets but not the position, so the next commit skips the batch',
  targets: ['sim', 'external'],
};
const OWN_WRITES: Parts = {
  id: 'own-writes',
  title: 'the processor reads its own uncommitted results',
  claims: ['C34'],
  setup: withSetup({ looksBack: true }, { lookBack: 'read_uncommitted' }),
  checks: [NO_OWN_READS],
  // It reads its own writes without any fault.
  limits: { ...CRASHES, faultsMin: 0 },
  witnessTitle: 'Inside the transaction, it reads results that may still be aborted',
  condition: { events: ['c1 poll notice*'] },
};
export const GROUP_ONLY: Parts = {
  id: 'group-only',
  title: 'a pause beyond the session timeout, with offsets sent by group id only',
  claims: ['C34'],
  setup: withSetup({ offsets: 'group-only' }),
  checks: [NO_DUPLICATE],
  limits: PAUSES,
  witnessTitle: 'Two live processors with different transactional ids share a partition, and neither is fenced',
  targets: ['sim', 'local'],
};
const RANDOM_ID: Parts = {
  id: 'random-id',
  title: 'a new transactional.id at each start',
  claims: ['C34'],
  setup: { ...SOUND, ids: 'random' },
  checks: [LIVE],
  limits: KILLED_OPEN,
  exercised: [GOALS.open],
  witnessTitle: 'No producer completes the open transaction, so the last stable offset does not advance',
  targets: ['sim', 'local'],
};
const LATE_TAKE_OVER: Parts = {
  id: 'take-over-at-first-record',
  title: 'one transactional.id per partition, initialized at its first record',
  claims: ['C34'],
  setup: { ...SOUND, ids: 'by-partition', takeOver: 'at-first-record' },
  checks: [LIVE],
  limits: { ...CRASHES, faultsMax: 1, stepMin: 5, stepMax: 9, recordsMax: 2 },
  exercised: [GOALS.open],
  witnessTitle: 'The open transaction blocks the offset fetch, so no record arrives and the id is never initialized',
};
const LATE_END_1: Parts = {
  id: 'late-commit-v1',
  title: 'a delayed commit, with a client from before KIP-890',
  claims: ['C34'],
  setup: { ...SOUND, lateRequests: true, transactionVersionMax: 1 },
  checks: [transactionReads, COUNTS],
  limits: LATE,
  exercised: [GOALS.late],
  witnessTitle: 'All transactions share one epoch, so a delayed commit ends the next transaction halfway',
  targets: ['sim', 'local', 'external'],
};
export const MAIL: Parts = {
  id: 'mail',
  title: 'an e-mail inside the transaction',
  claims: ['C34'],
  setup: withSetup({ mails: true }, { mails: true }),
  checks: [NO_DUPLICATE],
  limits: { ...CRASHES, kinds: ['crash-app', 'fail-work'] },
  witnessTitle: 'The results are aborted, but the e-mail was sent',
};

export const TRANSACTION: Parts = {
  id: 'transaction',
  title: 'one transaction for results and offsets, with read_committed',
  claims: ['C34'],
  // It also reads back, but with read_committed, so it does not see its own open transaction.
  setup: withSetup({ looksBack: true }),
  checks: ALL,
  limits: EVERYTHING,
  fixes: 'plain',
  fixesAlso: ['read-uncommitted', 'abort-without-seek', 'own-writes', 'group-only', 'random-id'],
  exercised: [GOALS.aborted, GOALS.open, GOALS.generation],
  runs: { quick: { sim: 300, local: 1 } },
};
const TRANSACTION_PROCESSES: Parts = {
  ...TRANSACTION,
  setup: SOUND,
  id: 'transaction-processes',
  title: 'one transaction for results and offsets, on real processes',
  limits: ONE_CRASH,
  fixesAlso: [],
  exercised: [],
  targets: ['local'],
  clients: CLIENT_NAMES,
};
export const BY_PARTITION: Parts = {
  id: 'id-by-partition',
  title: 'a pause beyond the session timeout, with one transactional.id per partition',
  claims: ['C34'],
  setup: withSetup({ offsets: 'group-only' }, { ids: 'by-partition' }),
  checks: ALL,
  limits: TAKEOVERS,
  fixes: 'group-only',
  fixesAlso: ['take-over-at-first-record'],
  exercised: [GOALS.fenced],
};
export const TIMEOUT: Parts = {
  id: 'short-timeout',
  title: 'a new transactional.id at each start, and a short transaction.timeout.ms',
  claims: ['C34'],
  setup: { ...SOUND, ids: 'random', transactionTimeoutMs: SHORT_TIMEOUT_MS },
  checks: ALL,
  limits: KILLED_OPEN,
  fixes: 'random-id',
  exercised: [GOALS.open],
  broker: QUICK_CLEANUP,
};
export const OPERATOR: Parts = {
  id: 'operator',
  title: 'a new transactional.id at each start, and an operator who aborts hanging transactions',
  claims: ['C34'],
  setup: { ...SOUND, ids: 'random', operator: true },
  checks: ALL,
  limits: KILLED_OPEN,
  fixes: 'random-id',
  exercised: [GOALS.open],
};
export const LATE_END_2: Parts = {
  id: 'late-commit-v2',
  title: 'a delayed commit, with transaction.version 2',
  claims: ['C34'],
  setup: { ...SOUND, lateRequests: true },
  checks: ALL,
  limits: LATE_AND_MORE,
  fixes: 'late-commit-v1',
  exercised: [GOALS.late, GOALS.fenced],
};
const LATE_END_2_PROCESSES: Parts = {
  ...LATE_END_2,
  id: 'late-commit-v2-processes',
  title: 'a delayed commit, with transaction.version 2, on real processes',
  limits: LATE,
  exercised: [GOALS.late],
  targets: ['local', 'external'],
};
/** For an external cluster, where processing can fail but no process is killed. */
const ABORTED: Parts = {
  ...TRANSACTION,
  id: 'transaction-aborted',
  title: 'one transaction for results and offsets, with processing failures',
  limits: ABORTS,
  fixes: 'read-uncommitted',
  fixesAlso: ['abort-without-seek'],
  exercised: [GOALS.aborted],
  targets: ['external'],
};

const BEFORE: readonly Parts[] = [
  PLAIN,
  UNCOMMITTED,
  NO_SEEK,
  OWN_WRITES,
  GROUP_ONLY,
  RANDOM_ID,
  LATE_TAKE_OVER,
  LATE_END_1,
  MAIL,
];
const AFTER: readonly Parts[] = [
  TRANSACTION,
  TRANSACTION_PROCESSES,
  BY_PARTITION,
  TIMEOUT,
  OPERATOR,
  LATE_END_2,
  LATE_END_2_PROCESSES,
  ABORTED,
];

// biome-ignore lint/suspicious/noExplicitAny: plans of two types
export const SCENARIOS: readonly Scenario<any>[] = [
  ...BEFORE.map((parts) => scenarioOf(parts, 'before')),
  ...AFTER.map((parts) => scenarioOf(parts, 'after')),
  several,
];
