/**
 * The liveness check: whether a cluster has recovered from its faults. `cluster-invariants.ts` checks safety.
 *
 * It inspects the nodes' state and sends no requests. A partition's replicas are its ISR and every node that has its
 * log.
 */
import type { LogView } from '../broker/node-view.ts';
import type { SimNode } from './sim-node.ts';

type Copies = Map<number, LogView>;

export function hasOfflineLog({ running }: SimNode): boolean {
  return (
    running
      ?.inspect()
      .partitions()
      .some(({ isOffline }) => isOffline) ?? false
  );
}

/** Describes the first thing that has not recovered, or returns null. */
export function recoveryProblem(nodes: readonly SimNode[]): string | null {
  const partitions = new Map<string, Copies>();
  let hasController = false;
  for (const { id, running } of nodes) {
    if (running === null) return `node ${id} is down`;
    const view = running.inspect();
    if (view.metadata?.isLeader !== false) hasController = true;
    for (const log of view.partitions()) {
      const name = `${log.topic}-${log.partition}`;
      const copies = partitions.get(name) ?? new Map<number, LogView>();
      partitions.set(name, copies.set(id, log));
    }
  }
  if (!hasController) return 'no controller is active';
  for (const [name, copies] of partitions) {
    const missing = whatCopiesMiss(copies);
    if (missing !== null) return `${name}: ${missing}`;
  }
  return null;
}

function whatCopiesMiss(copies: Copies): string | null {
  const leader = [...copies.values()].find(({ isLeader }) => isLeader);
  if (leader === undefined) return 'no leader';
  const { inSyncReplicas = [], leaderEpoch, logEndOffset } = leader;
  for (const id of inSyncReplicas) if (!copies.has(id)) return `replica ${id} has no log`;
  for (const [id, copy] of copies) {
    if (copy.isOffline) return `the log of replica ${id} is offline`;
    if (!inSyncReplicas.includes(id)) return `replica ${id} is not in sync`;
    if (copy.leaderEpoch !== leaderEpoch) return `replica ${id} is in epoch ${copy.leaderEpoch}, not ${leaderEpoch}`;
    if (copy.logEndOffset !== logEndOffset) return `replica ${id} ends at ${copy.logEndOffset}, not ${logEndOffset}`;
    if (copy.highWatermark !== logEndOffset)
      return `replica ${id} has ${copy.highWatermark} of ${logEndOffset} committed`;
  }
  return null;
}
