import { SimWorld } from '../ports/sim/world.ts';
import { checkFinally } from './final-check.ts';
import { InvariantError } from './invariants.ts';
import { FAULTS_MS, PlanFaults, type PlanKind } from './plan-faults.ts';
import { PlanProducer } from './plan-producer.ts';
import { NODES, ReplicaCluster } from './replica-cluster.ts';

/**
 * Runs one plan with three brokers, acks=all producers and faults derived from the seed.
 *
 * The invariants are checked after every event. After the faults are healed, every partition must have a writable
 * leader and identical in-sync replicas within a time limit.
 */
export interface PlanOptions {
  readonly seed: number;
  readonly kind: PlanKind;
}

interface PlanResult {
  readonly acked: number;
  readonly faults: readonly string[];
  readonly events: number;
  readonly truncations: number;
  readonly hash: string;
}

const ASSIGNMENTS = [
  [1, 2, 3],
  [2, 3, 1],
];
const HEAL_MS = 20_000;

export async function runPlan({ seed, kind }: PlanOptions): Promise<PlanResult> {
  const world = new SimWorld({ seed, flushLatencyMs: [0.1, 3] });
  const random = world.random('plan');
  const config = {
    minInSyncReplicas: 2,
    segmentBytes: 600 + random.integer(4000),
    indexIntervalBytes: 200,
    fileDeleteDelayMs: 200,
    flushMessages: kind === 'flushed' ? 1 : Number.MAX_SAFE_INTEGER,
  };
  const cluster = new ReplicaCluster(world, { assignments: ASSIGNMENTS, config, endsWithDisk: true });
  const { controller, brokers } = cluster;
  for (const nodeId of NODES) cluster.start(nodeId);
  await cluster.until(() => NODES.every((nodeId) => !controller.isFenced(nodeId)), 1000, 'all brokers live');
  controller.createTopic(ASSIGNMENTS);
  const producers = ASSIGNMENTS.map((_, partition) => new PlanProducer(cluster, random, partition));
  for (const producer of producers) producer.start();
  const faults = new PlanFaults(cluster, random, kind);
  faults.schedule();
  await cluster.until(() => false, FAULTS_MS, null);
  for (const producer of producers) producer.isEnding = true;
  faults.heal();
  await cluster.until(() => hasConverged(cluster), HEAL_MS, 'all replicas are in sync and equal');
  for (const producer of producers) producer.isStopped = true;
  await cluster.until(() => false, 500, null);
  const acked = producers.flatMap((producer) => producer.acked);
  checkFinally(cluster, acked);
  const logs = [...brokers.values()].flatMap(({ replicas }) => [...replicas.all()].map(({ log }) => log));
  return {
    acked: acked.length,
    faults: cluster.faults,
    events: world.eventCount,
    truncations: logs.reduce((sum, { truncationCount }) => sum + truncationCount, 0),
    hash: world.hash(),
  };
}

/** Returns the name of the violated invariant, or null. */
export async function brokenInvariant(options: PlanOptions): Promise<string | null> {
  try {
    await runPlan(options);
    return null;
  } catch (error) {
    if (error instanceof InvariantError) return error.invariant;
    throw error;
  }
}

function hasConverged({ controller, brokers, world }: ReplicaCluster): boolean {
  for (const image of controller.partitions) {
    if (image.inSyncReplicas.length < image.replicas.length || image.leader < 0) return false;
    const held = image.replicas.map((id) => brokers.get(id)?.replicas.partition('t', image.partition));
    const leader = held[image.replicas.indexOf(image.leader)];
    if (leader === undefined || !leader.isLeader || leader.leaderEpoch !== image.leaderEpoch) return false;
    // A leader with an offline log does not count.
    if (held.some((each) => each?.log.offline !== null)) return false;
    for (const each of held) {
      if (each === undefined || each.leaderEpoch !== image.leaderEpoch) return false;
      if (each.log.logEndOffset !== leader.log.logEndOffset) return false;
      if (each.log.highWatermark !== leader.log.logEndOffset) return false;
    }
  }
  return world.timeMs > FAULTS_MS + 1300;
}
