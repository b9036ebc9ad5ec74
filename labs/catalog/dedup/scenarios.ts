/**
 * Each strategy under the faults that target it.
 *
 * An `after` scenario faces all faults: a crash at any step, a second consumer on the same record, and a resent record.
 */
import { QUICK_GROUPS } from '../../kit/application/group-settings.ts';
import { type Check, only } from '../../kit/checkers/check.ts';
import { commitOrder } from '../../kit/checkers/commit-order.ts';
import { conservation } from '../../kit/checkers/conservation.ts';
import { effectCount } from '../../kit/checkers/effect-count.ts';
import { liveness } from '../../kit/checkers/liveness.ts';
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import { lastWriter } from './checks.ts';
import { type DedupPlan, describePlan, LONG_PAUSE_MS, type PlanLimits, planArbitrary } from './plan.ts';
import { DRAIN_MS_MAX, type RunSettings, runDedup } from './run.ts';
import {
  CHECK_PROCESS_SET,
  CHECK_SET_PROCESS,
  SET_NX_AFTER,
  SET_NX_FIRST,
  SET_NX_LEASE,
} from './strategies/global-id.ts';
import { SET_LATEST, SET_LATEST_IF_NEWER, SET_PER_FLIGHT } from './strategies/overwrite.ts';
import { INSERT, LOOK_UP_THEN_INSERT, UPSERT, UPSERT_ADDING } from './strategies/primary-key.ts';
import type { Strategy } from './strategies/strategy.ts';
import { INBOX_THEN_OUTSIDE, OUTBOX_RELAY, UNIQUE, UNIQUE_APART } from './strategies/unique-constraint.ts';

const CRASHES: PlanLimits = { kinds: ['crash-app'], faultsMax: 2 };
const PAUSES: PlanLimits = {
  kinds: ['pause-app'],
  faultsMax: 2,
  durationMs: { min: LONG_PAUSE_MS, max: LONG_PAUSE_MS },
};
const EVERYTHING: PlanLimits = { kinds: ['crash-app', 'pause-app', 'redeliver'], apps: ['c1', 'c2'], faultsMax: 3 };

const GOALS_OF_CRASHES = ['fault:crash-app', 'redelivered'];
const GOALS_OF_PAUSES = ['fault:pause-app', 'two at once'];
const GOALS_OF_ALL = ['fault:crash-app', 'fault:pause-app', 'fault:redeliver', 'redelivered', 'two at once'];

/** Real processes have few runs, so each gets one fault that always fires. */
export const ON_REAL_PROCESSES = '-on-real-processes';
const ONE_CRASH: PlanLimits = { kinds: ['crash-app'], recordsMax: 1, faultsMax: 1, stepMax: 3 };
const ONE_PAUSE: PlanLimits = {
  ...ONE_CRASH,
  kinds: ['pause-app'],
  stepMax: 1,
  durationMs: { min: LONG_PAUSE_MS, max: LONG_PAUSE_MS },
};

/** The relay runs after the offset commit. */
const CRASH_OF_RELAY = 'crash: offset committed';
const STEPS_MAX: Readonly<Record<string, number>> = { unique: 18, outbox: 30 };

const ONCE: readonly Check[] = [effectCount()];
const ONCE_AND_MORE: readonly Check[] = [
  effectCount(),
  only(commitOrder(), 'COMMIT-SAFE'),
  conservation(),
  liveness({ drainMsMax: DRAIN_MS_MAX }),
];

interface Way {
  readonly strategy: Strategy;
  readonly usesId?: boolean;
}

/** Each strategy, and whether it writes an id. */
export const WAYS: Readonly<Record<string, Way>> = {
  insert: { strategy: INSERT },
  'look-up-then-insert': { strategy: LOOK_UP_THEN_INSERT },
  upsert: { strategy: UPSERT },
  'upsert-add': { strategy: UPSERT_ADDING },
  'redis-set-per-record': { strategy: SET_PER_FLIGHT },
  'redis-set-latest': { strategy: SET_LATEST },
  'redis-set-if-newer': { strategy: SET_LATEST_IF_NEWER },
  'check-process-set': { strategy: CHECK_PROCESS_SET, usesId: true },
  'check-set-process': { strategy: CHECK_SET_PROCESS, usesId: true },
  'set-nx-first': { strategy: SET_NX_FIRST, usesId: true },
  'set-nx-after': { strategy: SET_NX_AFTER, usesId: true },
  'set-nx-lease': { strategy: SET_NX_LEASE, usesId: true },
  'unique-apart': { strategy: UNIQUE_APART, usesId: true },
  unique: { strategy: UNIQUE, usesId: true },
  'inbox-then-outside': { strategy: INBOX_THEN_OUTSIDE, usesId: true },
  outbox: { strategy: OUTBOX_RELAY, usesId: true },
};

export function runSettingsOf({ strategy, usesId = false }: Way): RunSettings {
  return { strategy, usesId };
}

type Parts = Omit<OwnParts<DedupPlan>, 'checks'>;

function scenarioOf(variant: Variant, parts: OwnParts<DedupPlan>, limits: PlanLimits): Scenario<DedupPlan> {
  const settings = runSettingsOf(WAYS[parts.id.replace(ON_REAL_PROCESSES, '')]!);
  return scenario(variant, {
    broker: QUICK_GROUPS,
    // A `before` scenario stops at its first violation.
    runs: { quick: { local: variant === 'before' ? 8 : 1 } },
    ...parts,
    plan: planArbitrary(limits),
    describe: describePlan,
    run: (plan, context) => runDedup(plan, settings, context),
  });
}

function before(parts: Parts, limits: PlanLimits, checks: readonly Check[] = ONCE): Scenario<DedupPlan> {
  const exercised = limits.kinds.includes('pause-app') ? GOALS_OF_PAUSES : GOALS_OF_CRASHES;
  return scenarioOf('before', { ...parts, checks, exercised }, limits);
}

function after(parts: Parts, checks: readonly Check[] = ONCE_AND_MORE): Scenario<DedupPlan> {
  // Faults must reach every step of two records, and an outbox has many steps.
  const stepMax = STEPS_MAX[parts.id] ?? 12;
  const exercised = parts.id === 'outbox' ? [...GOALS_OF_ALL, CRASH_OF_RELAY] : GOALS_OF_ALL;
  return scenarioOf('after', { ...parts, checks, exercised }, { ...EVERYTHING, stepMax });
}

export const SCENARIOS: readonly Scenario<DedupPlan>[] = [
  before(
    {
      id: 'insert',
      title: 'a plain insert, and a crash before the commit',
      claims: ['C70'],
      witnessTitle: 'A crash between the insert and the offset commit inserts the row twice',
      targets: ['sim', 'local'],
      clients: ['mqlab', 'kafkajs', 'platformatic'],
    },
    CRASHES,
  ),
  before(
    {
      id: 'look-up-then-insert',
      title: 'look up, then insert or update, with two consumers racing',
      claims: ['C70'],
      witnessTitle: 'Two consumers look up the row, neither finds it, and both insert',
      targets: ['sim', 'local'],
    },
    PAUSES,
  ),
  before(
    {
      id: 'upsert-add',
      targets: ['sim', 'local'],
      localWith: ['postgres'],
      title: 'an atomic upsert that increments',
      claims: ['C70'],
      witnessTitle: 'An atomic upsert that increments counts a redelivered record twice',
    },
    CRASHES,
  ),
  before(
    {
      id: 'redis-set-latest',
      targets: ['sim', 'local'],
      localWith: ['redis'],
      title: 'SET of the latest value, and a late redelivery',
      claims: ['C71'],
      witnessTitle: 'A paused consumer resumes and overwrites a newer value with a stale one',
    },
    PAUSES,
    [lastWriter],
  ),
  before(
    {
      id: 'check-process-set',
      targets: ['sim', 'local'],
      localWith: ['redis'],
      title: 'GET, process, SET, and a crash before the SET',
      claims: ['C72'],
      witnessTitle: 'The effect was written but the id was not, so the record is processed again',
    },
    CRASHES,
  ),
  before(
    {
      id: 'check-set-process',
      targets: ['sim', 'local'],
      localWith: ['redis'],
      title: 'GET, SET, process, and a crash after the SET',
      claims: ['C72'],
      witnessTitle: 'The id was written but the effect was not, so the record is never processed',
    },
    CRASHES,
  ),
  before(
    {
      id: 'set-nx-first',
      targets: ['sim', 'local'],
      localWith: ['redis'],
      title: 'SET NX, then process, and a crash between the two',
      claims: ['C72'],
      witnessTitle: 'SET NX is atomic, but SET NX plus the processing is not',
    },
    CRASHES,
  ),
  before(
    {
      id: 'set-nx-after',
      targets: ['sim', 'local'],
      localWith: ['redis'],
      title: 'GET, process, SET NX, with two consumers racing',
      claims: ['C72'],
      witnessTitle: 'SET NX after processing detects the duplicate too late',
    },
    PAUSES,
  ),
  before(
    {
      id: 'set-nx-lease',
      targets: ['sim', 'local'],
      localWith: ['redis'],
      title: 'SET NX with a TTL as a lease, and a crash or slow processing',
      claims: ['C72'],
      witnessTitle: 'The lease expires but the effect remains, so the record is processed again',
    },
    CRASHES,
  ),
  before(
    {
      id: 'unique-apart',
      targets: ['sim', 'local'],
      localWith: ['postgres'],
      title: 'a unique id in a separate transaction',
      claims: ['C73'],
      witnessTitle: 'The id is committed without its effect, so the record is lost',
    },
    CRASHES,
  ),
  before(
    {
      id: 'inbox-then-outside',
      targets: ['sim', 'local'],
      localWith: ['postgres'],
      title: 'an inbox table, then a side effect outside the database',
      claims: ['C73'],
      witnessTitle: 'The transaction does not cover side effects outside the database',
    },
    CRASHES,
  ),
  after({
    id: 'upsert',
    title: 'an upsert that overwrites by primary key',
    claims: ['C70'],
    fixes: 'look-up-then-insert',
  }),
  scenarioOf(
    'after',
    {
      id: `upsert${ON_REAL_PROCESSES}`,
      title: 'an upsert that overwrites by primary key, on real processes',
      claims: ['C70'],
      fixes: 'look-up-then-insert',
      targets: ['local'],
      checks: ONCE_AND_MORE,
      exercised: GOALS_OF_PAUSES,
    },
    ONE_PAUSE,
  ),
  after({ id: 'redis-set-per-record', title: 'SET with one key per record', claims: ['C71'] }),
  after(
    {
      id: 'redis-set-if-newer',
      title: 'SET only if the version is newer',
      claims: ['C71'],
      fixes: 'redis-set-latest',
    },
    [lastWriter, liveness({ drainMsMax: DRAIN_MS_MAX })],
  ),
  scenarioOf(
    'after',
    {
      id: `redis-set-if-newer${ON_REAL_PROCESSES}`,
      title: 'SET only if the version is newer, on real processes',
      claims: ['C71'],
      fixes: 'redis-set-latest',
      targets: ['local'],
      localWith: ['redis'],
      checks: [lastWriter],
      exercised: GOALS_OF_PAUSES,
    },
    { ...ONE_PAUSE, recordsMax: 2 },
  ),
  after({
    id: 'unique',
    title: 'unique id and effect in one transaction',
    claims: ['C73'],
    fixes: 'unique-apart',
  }),
  scenarioOf(
    'after',
    {
      id: `unique${ON_REAL_PROCESSES}`,
      title: 'unique id and effect in one transaction, on real processes',
      claims: ['C73'],
      targets: ['local'],
      clients: ['mqlab', 'kafkajs', 'platformatic'],
      checks: ONCE_AND_MORE,
      exercised: GOALS_OF_CRASHES,
    },
    ONE_CRASH,
  ),
  after(
    {
      id: 'outbox',
      title: 'inbox, effect and outbox in one transaction, with an at-least-once relay',
      claims: ['C73'],
      fixes: 'inbox-then-outside',
    },
    [only(effectCount(), 'EFFECT-LOSS'), liveness({ drainMsMax: DRAIN_MS_MAX })],
  ),
];
