import type { Verification } from '../../log/producer-verifications.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import type { Partition } from '../../replica/partition.ts';
import type { ProducerIdAndEpoch } from '../../transactions/transitions.ts';

/**
 * The coordinator's permission for a transactional write to one partition (KIP-890). It can be stale by the time of the
 * write, so call `permissionError` in the same tick as the append.
 */
export interface Writer {
  readonly transactionalId: string;
  readonly producer: ProducerIdAndEpoch;
  /** The broker adds partitions to the transaction as they are written to (transaction.version 2). */
  readonly addsImplicitly: boolean;
}

export interface Write {
  readonly partition: Partition;
  /** −1 for offset commits, which have no sequence. */
  readonly baseSequence: number;
}

interface PendingVerification {
  readonly verification: Verification;
  readonly leaderEpoch: number;
}

export interface WritePermission {
  readonly errorCode: number;
  /** Null if the write was rejected without querying the coordinator. */
  readonly pending: PendingVerification | null;
}

/** Call this before querying the coordinator. `nowMs` is wall-clock time. */
export function beginVerification(
  { partition, baseSequence }: Write,
  writer: Writer,
  nowMs: number,
): PendingVerification {
  const write = { ...writer.producer, baseSequence, raisesEpoch: writer.addsImplicitly };
  const verification = partition.log.producers.verifications.begin(write, nowMs);
  return { verification, leaderEpoch: partition.leaderEpoch };
}

/** Whether the producer has an open transaction in the log, in which case its next write needs no verification. */
export function isInTransaction({ log }: Partition, { producerId, producerEpoch }: ProducerIdAndEpoch): boolean {
  return log.producers.isInTransaction(producerId, producerEpoch);
}

/** Returns NONE if the write may be appended now. */
export function permissionError(
  { errorCode, pending }: WritePermission,
  partition: Partition,
  { producerId, producerEpoch }: ProducerIdAndEpoch,
): number {
  if (errorCode !== ErrorCode.NONE || pending === null) return errorCode;
  if (partition.leaderEpoch !== pending.leaderEpoch) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  const { producers } = partition.log;
  if (producers.isFenced(producerId, producerEpoch)) return ErrorCode.INVALID_PRODUCER_EPOCH;
  return producers.verifications.of(producerId) === pending.verification ? ErrorCode.NONE : ErrorCode.INVALID_TXN_STATE;
}
