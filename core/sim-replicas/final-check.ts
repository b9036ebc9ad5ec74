import type { LeaderEpochEntry } from '../log/leader-epochs.ts';
import { InvariantError, recordsIn } from './invariants.ts';
import type { AckedRecord } from './plan-producer.ts';
import { NODES, type ReplicaCluster } from './replica-cluster.ts';

/**
 * Checks the healed cluster: all replicas have the same records (replicasAreEqual) and epochs (epochsAgree), no record
 * is duplicated (noDuplicates), and every acknowledged record is at its offset (ackedIsKept).
 */
export function checkFinally({ controller, brokers }: ReplicaCluster, acked: readonly AckedRecord[]): void {
  for (const { partition, leader } of controller.partitions) {
    const of = (nodeId: number) => brokers.get(nodeId)!.replicas.partition('t', partition)!.log;
    const expected = recordsIn(of(leader), of(leader).logStartOffset);
    for (const nodeId of NODES) {
      const log = of(nodeId);
      for (const [offset, record] of recordsIn(log, Math.max(log.logStartOffset, of(leader).logStartOffset))) {
        const other = expected.get(offset);
        if (other?.id !== record.id || other.epoch !== record.epoch) {
          throw new InvariantError(
            'replicasAreEqual',
            `${partition} at ${offset}: ${record.id} on ${nodeId}, ${other?.id} on ${leader}`,
          );
        }
      }
      // A power loss can restore an older log start offset, but not the epochs that were deleted with the records.
      const from = Math.max(
        ...[log, of(leader)].flatMap((each) => [each.logStartOffset, each.epochs.entries[0]?.startOffset ?? 0]),
      );
      const epochs = epochsBetween(log.epochs.entries, from, log.logEndOffset);
      const theirs = epochsBetween(of(leader).epochs.entries, from, log.logEndOffset);
      if (epochs !== theirs)
        throw new InvariantError('epochsAgree', `${partition}: ${epochs} on ${nodeId}, ${theirs} on ${leader}`);
    }
    const start = of(leader).logStartOffset;
    const byId = new Map<string, number>();
    for (const [offset, { id }] of expected) {
      if (byId.has(id))
        throw new InvariantError('noDuplicates', `${id} at ${byId.get(id)} and ${offset} of ${partition}`);
      byId.set(id, offset);
    }
    for (const { partition: of, offset, id } of acked) {
      if (of !== partition || offset < start) continue;
      if (expected.get(offset)?.id !== id) {
        throw new InvariantError('ackedIsKept', `${id} at ${offset} of ${partition} is gone`);
      }
    }
  }
}

/** Only the leader knows an epoch without writes, and logs may start at different offsets. */
function epochsBetween(entries: readonly LeaderEpochEntry[], from: number, end: number): string {
  const within = entries.filter(
    ({ startOffset }, i) => startOffset < end && (entries[i + 1]?.startOffset ?? end) > from,
  );
  return within.map(({ epoch, startOffset }) => `${epoch}@${Math.max(startOffset, from)}`).join(' ');
}
