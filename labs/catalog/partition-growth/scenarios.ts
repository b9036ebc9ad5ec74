/**
 * Scenarios and fixes: a topic grows under load, two producers hash differently, and a consumer discovers a partition
 * late.
 *
 * Order within a partition always holds. Failures come from a key in two partitions, or from skipping the start of one.
 */
import { QUICK_GROUPS } from '../../kit/application/group-settings.ts';
import { effectCount } from '../../kit/checkers/effect-count.ts';
import { keyOrder } from '../../kit/checkers/key-order.ts';
import { liveness } from '../../kit/checkers/liveness.ts';
import { CLIENT_NAMES } from '../../kit/drivers/driver.ts';
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import { withoutLast } from '../../kit/story/condition.ts';
import { drainThenGrow, growAtOnce } from './app/grow.ts';
import { javaHash, librdkafkaHash, unsignedHash } from './app/hashes.ts';
import { KeyHomes } from './app/key-homes.ts';
import { orderOfAll } from './checks.ts';
import {
  clientsPlan,
  describeGrowth,
  describeHashes,
  describeNewcomers,
  type GrowthPlan,
  growthPlan,
  type HashPlan,
  hashPlan,
  type NewcomerPlan,
  newcomerPlan,
} from './plan.ts';
import { BACKLOG, DRAIN_MS_MAX, type GrowthWay, MOVED, runGrowth } from './run-growth.ts';
import { BOTH, DISAGREEING, runHashes, type Writer } from './run-hashes.ts';
import { EARLY, METADATA_AGE_MS, runNewcomers } from './run-newcomers.ts';

const LIVE = liveness({ drainMsMax: DRAIN_MS_MAX });
const COUNTS = effectCount();
type GrowthParts = OwnParts<GrowthPlan> & { readonly way: GrowthWay };
type HashParts = OwnParts<HashPlan> & {
  readonly writers: readonly [Writer, Writer];
  readonly plan?: Scenario<HashPlan>['plan'];
};
type NewcomerParts = OwnParts<NewcomerPlan> & { readonly reset: 'latest' | 'earliest' };

function scenarioOf<Plan>(
  parts: OwnParts<Plan>,
  variant: Variant,
  rest: Pick<Scenario<Plan>, 'plan' | 'describe' | 'run' | 'condition'>,
): Scenario<Plan> {
  return scenario(variant, {
    targets: ['sim', 'local', 'external'],
    runs: { quick: { sim: 100, local: variant === 'before' ? 3 : 1, external: variant === 'before' ? 10 : 3 } },
    broker: QUICK_GROUPS,
    ...parts,
    ...rest,
  });
}

export function growthScenario({ way, ...parts }: GrowthParts, variant: Variant): Scenario<GrowthPlan> {
  return scenarioOf<GrowthPlan>(parts, variant, {
    plan: growthPlan,
    describe: describeGrowth,
    run: async (plan, context) => {
      await runGrowth(plan, context, way);
    },
  });
}

export function hashScenario({ writers, plan = hashPlan, ...parts }: HashParts, variant: Variant): Scenario<HashPlan> {
  return scenarioOf<HashPlan>(parts, variant, {
    plan,
    describe: describeHashes,
    condition: { events: ['* send $2 *'], without: withoutLast('records') },
    run: (planned, context) => runHashes(planned, context, writers),
  });
}

export function newcomerScenario({ reset, ...parts }: NewcomerParts, variant: Variant): Scenario<NewcomerPlan> {
  return scenarioOf<NewcomerPlan>(parts, variant, {
    plan: newcomerPlan(METADATA_AGE_MS.sim),
    describe: describeNewcomers,
    run: (plan, context) => runNewcomers(plan, context, reset),
  });
}

export const AT_ONCE: GrowthParts = {
  id: 'at-once',
  title: 'partitions are added while there is a backlog',
  claims: ['C12'],
  way: { grow: growAtOnce },
  checks: [keyOrder],
  clients: CLIENT_NAMES,
  witnessTitle: 'The key moved while its older record was still unprocessed in the old partition',
  condition: { events: ['fault grow *', 'p1 send $2 *'], without: withoutLast('after') },
};
export const DRAIN_FIRST: GrowthParts = {
  id: 'drain-first',
  title: 'pause the producers, drain the backlog, add partitions, resume',
  claims: ['C12'],
  way: { grow: drainThenGrow },
  checks: [keyOrder, COUNTS, LIVE],
  exercised: [BACKLOG, MOVED],
  fixes: 'at-once',
};
export const KEEP_OLD_KEYS: GrowthParts = {
  id: 'keep-old-keys',
  title: 'partitions are added immediately, and each key is pinned to its first partition',
  claims: ['C12'],
  way: { grow: growAtOnce, homes: () => new KeyHomes() },
  checks: [keyOrder, COUNTS, LIVE],
  exercised: ['fault:grow', MOVED],
  fixes: 'at-once',
  targets: ['sim'],
  runs: { quick: { sim: 50 } },
};
export const OTHER_HASH: HashParts = {
  id: 'librdkafka-hash',
  title: 'one producer hashes like the Java client and one like librdkafka',
  claims: ['C13'],
  writers: [{ hash: javaHash }, { hash: librdkafkaHash }],
  checks: [orderOfAll],
  targets: ['sim'],
  witnessTitle: 'The same key and partition count, but a different hash function',
};
const UNSIGNED_HASH: HashParts = {
  ...OTHER_HASH,
  id: 'unsigned-hash',
  title: 'both use murmur2, but only one clears the sign bit',
  writers: [{ hash: javaHash }, { hash: unsignedHash }],
  witnessTitle: 'The same key and hash, but a different treatment of the sign bit',
};
const TWO_CLIENTS: HashParts = {
  id: 'two-clients',
  title: 'kafkajs and @platformatic/kafka write to one topic with their defaults',
  claims: ['C13'],
  writers: [{ client: DISAGREEING[0] }, { client: DISAGREEING[1] }],
  plan: clientsPlan,
  checks: [orderOfAll],
  targets: ['local', 'external'],
  clients: [DISAGREEING[0]],
  witnessTitle: 'Two Node.js clients with their defaults disagree on three partitions',
};
export const NAMED: HashParts = {
  id: 'named-partition',
  title: 'both producers set the partition with the same function',
  claims: ['C12', 'C13'],
  writers: [{ hash: javaHash }, { hash: javaHash }],
  checks: [orderOfAll, COUNTS, LIVE],
  exercised: [BOTH],
  fixes: 'librdkafka-hash',
  fixesAlso: ['unsigned-hash'],
  targets: ['sim'],
  runs: { quick: { sim: 40 } },
};
const NAMED_CLIENTS: HashParts = {
  ...NAMED,
  id: 'named-partition-clients',
  title: 'kafkajs and @platformatic/kafka set the partition with the same function',
  writers: [
    { client: DISAGREEING[0], hash: javaHash },
    { client: DISAGREEING[1], hash: javaHash },
  ],
  plan: clientsPlan,
  fixes: 'two-clients',
  fixesAlso: [],
  targets: ['local', 'external'],
  clients: [DISAGREEING[0]],
};
const LATEST: NewcomerParts = {
  id: 'latest',
  title: 'a new partition with auto.offset.reset=latest (the default)',
  claims: ['C63'],
  reset: 'latest',
  checks: [COUNTS],
  witnessTitle: 'The record was written before the consumer discovered the partition, and is skipped',
  condition: { events: ['fault grow *', 'p1 send $1 *'], without: withoutLast('after') },
};
export const EARLIEST: NewcomerParts = {
  id: 'earliest',
  title: 'a new partition with auto.offset.reset=earliest',
  claims: ['C63'],
  reset: 'earliest',
  checks: [COUNTS, LIVE],
  exercised: [EARLY],
  fixes: 'latest',
  targets: ['sim', 'external'],
  runs: { quick: { sim: 40, external: 3 } },
};

// biome-ignore lint/suspicious/noExplicitAny: plans of three types
export const SCENARIOS: readonly Scenario<any>[] = [
  growthScenario(AT_ONCE, 'before'),
  hashScenario(OTHER_HASH, 'before'),
  hashScenario(UNSIGNED_HASH, 'before'),
  hashScenario(TWO_CLIENTS, 'before'),
  newcomerScenario(LATEST, 'before'),
  growthScenario(DRAIN_FIRST, 'after'),
  growthScenario(KEEP_OLD_KEYS, 'after'),
  hashScenario(NAMED, 'after'),
  hashScenario(NAMED_CLIENTS, 'after'),
  newcomerScenario(EARLIEST, 'after'),
];
