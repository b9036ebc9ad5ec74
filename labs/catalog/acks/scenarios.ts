/**
 * Each scenario is a topic and producer setup with its faults.
 *
 * If a setting allows loss, the scenario does not check the invariant that committed records stay. It checks all
 * others.
 */
import type { Check } from '../../kit/checkers/check.ts';
import { duplicate } from '../../kit/checkers/duplicate.ts';
import { INVARIANT_NAMES } from '../../kit/checkers/finding.ts';
import { inconsistentOffset } from '../../kit/checkers/inconsistent-offset.ts';
import { lostWrite } from '../../kit/checkers/lost-write.ts';
import { isNodeFault } from '../../kit/faults/node-faults.ts';
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import { ALL_REPLICAS, LEADER_ONLY, SAFE, type Setup, TOPIC } from './app/writer.ts';
import { BROKER_SETTINGS, BROKERS, CONTROLLERS } from './cluster.ts';
import { type AcksPlan, describePlan, type FaultGroup, LONG_MS, type PlanLimits, planArbitrary } from './plan.ts';
import { GOALS, runAcks } from './run.ts';

type Parts = Omit<OwnParts<AcksPlan>, 'checks'> & { readonly setup: Setup; readonly limits: PlanLimits };

const NO_LOSS: readonly Check[] = [lostWrite];
const WHOLE: readonly Check[] = [lostWrite, inconsistentOffset, duplicate];
const PREFIX = 'INVARIANT COMMITTED-PREFIX';
const LOSS_IS_LEGAL = INVARIANT_NAMES.filter((name) => name !== PREFIX);

export function scenarioOf({ setup, limits, ...parts }: Parts, variant: Variant): Scenario<AcksPlan> {
  const isBefore = variant === 'before';
  return scenario(variant, {
    checks: isBefore ? NO_LOSS : WHOLE,
    brokers: BROKERS,
    controllers: CONTROLLERS,
    broker: BROKER_SETTINGS,
    invariants: isBefore ? LOSS_IS_LEGAL : INVARIANT_NAMES,
    needs: limits.groups.flatMap(({ kinds }) => kinds.filter(isNodeFault)),
    ...parts,
    plan: planArbitrary(limits),
    describe: describePlan,
    run: async (plan, context) => {
      await runAcks(plan, context, [setup]);
    },
  });
}

const DEFAULTS: Setup = { topic: TOPIC, replicas: ALL_REPLICAS, acks: -1 };

/** The leader fails while its followers lag or are isolated. */
const LEADER_DIES: PlanLimits = {
  groups: [
    { kinds: ['cut-nodes', 'slow-link'], nodes: ['leader'], peers: ['followers'], isLong: true },
    { kinds: ['kill-broker'], nodes: ['leader'] },
  ],
  pausesMs: [0, 20],
};
const ALONE: FaultGroup = {
  kinds: ['cut-nodes', 'pause-broker'],
  nodes: ['followers'],
  peers: ['leader'],
  stepMax: 0,
  isLong: true,
};
/** The followers are out of sync, and then the leader loses power. */
const LAST_IN_SYNC: PlanLimits = {
  groups: [ALONE, { kinds: ['power-cut'], nodes: ['leader'] }],
  pausesMs: [0, 20],
};
const ONE_POWER_CUT: PlanLimits = { groups: [{ kinds: ['power-cut'], nodes: ['leader'] }], pausesMs: [0, 20] };
/** One replica is out of sync, and then the others fail. */
const IN_SYNC_DIE: PlanLimits = {
  groups: [
    { kinds: ['cut-nodes'], nodes: [3], peers: ['leader'], stepMax: 0, isLong: true },
    { kinds: ['kill-broker'], nodes: ['in-sync', 'leader'], countMax: 2 },
  ],
  pausesMs: [0, 20],
};
const COMMON_POWER_CUT: PlanLimits = {
  groups: [{ kinds: ['power-cut'], nodes: ['all', 'in-sync'] }],
  pausesMs: [0, 20],
};
const POWER_CUTS_IN_TURN: PlanLimits = {
  groups: [
    { kinds: ['power-cut'], nodes: [1] },
    { kinds: ['power-cut'], nodes: [2] },
  ],
  pausesMs: [0, 20, LONG_MS],
};
/** Any fault except a power loss. */
const NO_POWER_CUT: PlanLimits = {
  groups: [
    {
      kinds: ['kill-broker', 'cut-nodes', 'pause-broker', 'slow-link'],
      nodes: ['leader', 'followers', 'in-sync', 3],
      peers: ['followers', 'leader', 2],
      countMax: 4,
    },
  ],
  sendsMax: 5,
};
const POWER_OF_ONE: PlanLimits = { groups: [{ kinds: ['power-cut'], nodes: ['leader', 'follower'] }] };
/** A record is acknowledged by all replicas. The followers leave the ISR in one of these ways, and the leader loses power. */
function lastStanding(kinds: FaultGroup['kinds']): PlanLimits {
  return {
    groups: [
      { kinds, nodes: ['followers'], peers: ['leader'], isLong: true, stepMin: 1, stepMax: 1 },
      { kinds: ['power-cut'], nodes: ['leader'], stepMin: 2 },
    ],
    sendsMin: 2,
    pausesMs: [0, 20],
  };
}
/** The faults available on an external cluster: the followers are paused, and then the leader is killed. */
const LEADER_DIES_AHEAD: PlanLimits = {
  groups: [
    { kinds: ['pause-broker'], nodes: ['followers'], stepMax: 0 },
    { kinds: ['kill-broker'], nodes: ['leader'], stepMin: 1, stepMax: 1 },
  ],
  sendsMax: 2,
  pausesMs: [0],
};
const KILLED_AND_PAUSED: PlanLimits = {
  groups: [
    { kinds: ['pause-broker'], nodes: ['followers', 'leader', 3] },
    { kinds: ['kill-broker'], nodes: ['leader', 'follower'], countMax: 2 },
  ],
};
const KILLS: PlanLimits = {
  groups: [
    ALONE,
    {
      kinds: ['kill-broker', 'cut-nodes', 'slow-link'],
      nodes: ['leader', 'in-sync'],
      peers: ['followers'],
      countMax: 2,
    },
  ],
  pausesMs: [0, 20],
};
const ANY_POWER_CUTS: PlanLimits = {
  groups: [
    { kinds: ['power-cut'], nodes: ['all', 'in-sync', 'leader', 1, 2], countMax: 2 },
    {
      kinds: ['kill-broker', 'cut-nodes'],
      nodes: ['followers', 'leader', 'in-sync'],
      peers: ['leader', 'followers'],
      countMin: 0,
    },
  ],
};

export const ACKS_0: Parts = {
  id: 'acks-0',
  title: 'acks=0, and a broker is killed',
  claims: ['C26'],
  setup: { ...DEFAULTS, acks: 0 },
  limits: { groups: [{ kinds: ['kill-broker'], nodes: ['leader'], countMax: 2 }], pausesMs: [0, 20] },
  witnessTitle: 'acks=0: the producer counts the record as written, but no broker stored it',
};
export const ACKS_1: Parts = {
  id: 'acks-1',
  title: 'acks=1, and the leader fails before a follower has the record',
  claims: ['C26'],
  setup: LEADER_ONLY,
  limits: LEADER_DIES,
  witnessTitle: 'acks=1: the leader acknowledged the record and failed before a follower fetched it',
  targets: ['sim', 'local'],
  clients: ['mqlab', 'platformatic'],
};
const ACKS_1_AHEAD: Parts = {
  id: 'acks-1-ahead',
  title: 'acks=1, and the leader is killed while its followers are paused',
  claims: ['C26'],
  setup: LEADER_ONLY,
  limits: LEADER_DIES_AHEAD,
  witnessTitle: 'acks=1: the leader acknowledged the record while its followers were paused, and then failed',
  targets: ['external'],
  runs: { quick: { external: 8 } },
};
export const MIN_IN_SYNC_1: Parts = {
  id: 'all-min-1',
  title: 'acks=all, min.insync.replicas=1, and the last in-sync replica loses power',
  claims: ['C27', 'C28'],
  setup: DEFAULTS,
  limits: LAST_IN_SYNC,
  exercised: [GOALS.alone],
  witnessTitle: 'acks=all with an ISR of one: a single copy, in one page cache',
};
const ONE_REPLICA: Parts = {
  id: 'one-replica',
  title: 'acks=all, one replica, and its broker loses power',
  claims: ['C27', 'C28'],
  setup: { ...DEFAULTS, replicas: [1] },
  limits: ONE_POWER_CUT,
  exercised: [GOALS.alone],
  witnessTitle: 'With one replica, acks=all equals acks=1',
};
export const UNCLEAN: Parts = {
  id: 'unclean',
  title: 'acks=all, min.insync.replicas=2, unclean leader election enabled',
  claims: ['C27', 'C29'],
  setup: { ...SAFE, unclean: true },
  limits: IN_SYNC_DIE,
  exercised: [GOALS.elected],
  witnessTitle: 'Unclean leader election: the new leader never had the record',
};
export const POWER: Parts = {
  id: 'common-power-cut',
  title: 'acks=all, min.insync.replicas=2, and all replicas lose power at once',
  claims: ['C27', 'C29'],
  setup: SAFE,
  limits: COMMON_POWER_CUT,
  witnessTitle: 'Three copies in three page caches share one power supply',
};
const POWER_IN_TURN: Parts = {
  id: 'power-cuts-in-turn',
  title: 'acks=all, min.insync.replicas=2, and two replicas lose power one after the other',
  claims: ['C29'],
  setup: { ...SAFE, replicas: [1, 2] },
  limits: POWER_CUTS_IN_TURN,
  witnessTitle: 'The second broker loses power before the first one has replicated the record again',
};

const LAST: Parts = {
  id: 'last-standing',
  title: 'acks=all, min.insync.replicas=2, ELR disabled: the followers leave the ISR, and the leader loses power',
  claims: ['C27', 'C29'],
  setup: { ...SAFE, withoutElr: true },
  limits: lastStanding(['cut-nodes', 'stop-broker']),
  witnessTitle: 'Without ELR: two replicas still have the record, and the one that lost it becomes leader',
};
const LAST_ALL_UNCLEAN: Parts = {
  id: 'last-standing-all-unclean',
  title: 'acks=all, min.insync.replicas=2, ELR enabled: the followers are killed, and the leader loses power',
  claims: ['C29'],
  setup: SAFE,
  limits: lastStanding(['kill-broker']),
  witnessTitle: 'With ELR: after three unclean shutdowns no replica is eligible, and the last leader is elected',
};
const LAST_WITH_ELR: Parts = {
  id: 'last-standing-elr',
  title: 'acks=all, min.insync.replicas=2, ELR enabled: the followers leave the ISR, and the leader loses power',
  claims: ['C29'],
  setup: SAFE,
  limits: LAST.limits,
  exercised: ['fault:cut-nodes', 'fault:stop-broker', 'fault:power-cut leader', GOALS.refused],
  fixes: 'last-standing',
  runs: { quick: { sim: 24 } },
};

export const SAFE_PARTS: Parts = {
  id: 'safe',
  title: 'acks=all, three replicas, min.insync.replicas=2, no unclean election: any faults except power loss',
  claims: ['C26', 'C27', 'C29'],
  setup: SAFE,
  limits: NO_POWER_CUT,
  exercised: ['fault:kill-broker', 'fault:pause-broker', 'fault:cut-nodes', GOALS.elected, GOALS.refused],
  fixes: 'acks-1',
  fixesAlso: ['acks-0', 'all-min-1', 'unclean'],
  runs: { quick: { sim: 60 } },
};
const SAFE_PROCESSES: Parts = {
  ...SAFE_PARTS,
  id: 'safe-processes',
  title: 'acks=all with min.insync.replicas=2 on real processes: the leader is killed while its followers are isolated',
  limits: LEADER_DIES,
  exercised: ['fault:kill-broker'],
  fixesAlso: [],
  targets: ['local'],
  runs: { quick: { local: 1 } },
};
const SAFE_OUTSIDE: Parts = {
  id: 'safe-outside',
  title: 'acks=all, three replicas, min.insync.replicas=2, no unclean election: killed and paused brokers',
  claims: ['C26', 'C29'],
  setup: SAFE,
  limits: KILLED_AND_PAUSED,
  exercised: ['fault:kill-broker', 'fault:pause-broker'],
  fixes: 'acks-1-ahead',
  targets: ['external'],
  runs: { quick: { external: 4 } },
};
const SAFE_POWER: Parts = {
  id: 'safe-power',
  title: 'acks=all, three replicas, min.insync.replicas=2: one broker loses power while the others run',
  claims: ['C29'],
  setup: SAFE,
  limits: POWER_OF_ONE,
  exercised: ['fault:power-cut', 'fault:power-cut leader'],
  fixes: 'one-replica',
  runs: { quick: { sim: 24 } },
};
const MIN_1_KILLS: Parts = {
  id: 'all-min-1-kills',
  title: 'acks=all, min.insync.replicas=1: killed processes and network partitions, no power loss',
  claims: ['C28'],
  setup: DEFAULTS,
  limits: KILLS,
  exercised: ['fault:kill-broker', GOALS.alone],
  fixes: 'acks-1',
  runs: { quick: { sim: 24 } },
};
export const FLUSH: Parts = {
  id: 'flush',
  title: 'acks=all, min.insync.replicas=2, flush.messages=1: any or all brokers lose power',
  claims: ['C29'],
  setup: { ...SAFE, flushes: true },
  limits: ANY_POWER_CUTS,
  exercised: ['fault:power-cut', 'fault:power-cut all'],
  fixes: 'common-power-cut',
  fixesAlso: ['power-cuts-in-turn', 'last-standing', 'last-standing-all-unclean', 'one-replica', 'all-min-1'],
  runs: { quick: { sim: 24 } },
};

const BEFORE: readonly Parts[] = [
  ACKS_0,
  ACKS_1,
  ACKS_1_AHEAD,
  MIN_IN_SYNC_1,
  ONE_REPLICA,
  UNCLEAN,
  POWER,
  POWER_IN_TURN,
  LAST,
  LAST_ALL_UNCLEAN,
];
const AFTER: readonly Parts[] = [
  SAFE_PARTS,
  SAFE_PROCESSES,
  SAFE_OUTSIDE,
  SAFE_POWER,
  LAST_WITH_ELR,
  MIN_1_KILLS,
  FLUSH,
];

export const SCENARIOS: readonly Scenario<AcksPlan>[] = [
  ...BEFORE.map((parts) => scenarioOf(parts, 'before')),
  ...AFTER.map((parts) => scenarioOf(parts, 'after')),
];
