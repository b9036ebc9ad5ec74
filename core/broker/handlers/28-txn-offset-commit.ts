import { CONSUMER_OFFSETS_TOPIC } from '../../controller/topic-name.ts';
import type { OffsetToCommit } from '../../groups/offset-calls.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { TxnOffsetCommit } from '../../protocol/messages/28-txn-offset-commit.ts';
import type { RequestOf } from '../../protocol/schema.ts';
import { handlerOf } from '../dispatch/handler.ts';
import type { BrokerServices } from '../services.ts';
import { writeErrorOf } from '../transactions/transaction-verifier.ts';
import { isInTransaction, permissionError } from '../transactions/write-permission.ts';

/**
 * TxnOffsetCommit 0–5: commits a group's offsets within a transaction. They become visible when it commits. v3 adds the
 * member, so that zombies of an earlier generation are rejected (KIP-447). v5 adds the offsets partition to the
 * transaction implicitly (KIP-890), which replaces AddOffsetsToTxn.
 */
const ABORTABLE_SINCE = 4;
const IMPLICIT_SINCE = 5;

export const txnOffsetCommitHandler = handlerOf(TxnOffsetCommit, async (broker, request, { apiVersion }) => {
  const topics = request.topics.map(({ name, partitions }) => {
    const count = broker.image.topics.get(name)?.partitions.length ?? 0;
    return {
      name,
      partitions: partitions.map((each) => ({
        ...each,
        errorCode:
          each.partitionIndex >= 0 && each.partitionIndex < count
            ? (ErrorCode.NONE as number)
            : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      })),
    };
  });
  const known = topics.flatMap(({ name, partitions }) =>
    partitions.filter((each) => each.errorCode === ErrorCode.NONE).map((each) => ({ name, each })),
  );
  if (known.length > 0) {
    const offsets = known.map(({ name, each }) => ({
      topic: name,
      partition: each.partitionIndex,
      offset: each.committedOffset,
      leaderEpoch: each.committedLeaderEpoch,
      metadata: each.committedMetadata ?? '',
    }));
    const codes = await commit(broker, request, offsets, apiVersion);
    known.forEach(({ each }, i) => {
      each.errorCode = codes[i]!;
    });
  }
  return {
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex, errorCode }) => ({ partitionIndex, errorCode })),
    })),
  };
});

async function commit(
  broker: BrokerServices,
  request: RequestOf<typeof TxnOffsetCommit>,
  offsets: readonly OffsetToCommit[],
  apiVersion: number,
): Promise<readonly number[]> {
  const { transactionalId, groupId, producerId, producerEpoch, memberId, groupInstanceId, generationId } = request;
  const all = (errorCode: number): readonly number[] => offsets.map(() => errorCode);
  if (groupId === '') return all(ErrorCode.INVALID_GROUP_ID);
  const addsImplicitly = apiVersion >= IMPLICIT_SINCE;
  const abilities = { addsImplicitly, knowsAbortable: apiVersion >= ABORTABLE_SINCE };
  const producer = { producerId, producerEpoch };
  const member = { memberId, groupInstanceId, generationId };
  const store = () => broker.groups.offsets.commitTransactional(groupId, member, offsets, producer);
  const partition = broker.replicas.partition(CONSUMER_OFFSETS_TOPIC, broker.groups.partitionOf(groupId));
  if (partition?.check(-1) !== ErrorCode.NONE) return all(ErrorCode.NOT_COORDINATOR);
  if (isInTransaction(partition, producer)) return store();
  const writer = { transactionalId, producer, addsImplicitly };
  const write = { partition, baseSequence: -1 };
  const permission =
    broker.transactionVerifier.verifyNow(writer, write) ??
    (await broker.transactionVerifier.verify(writer, [write]))[0]!;
  const errorCode = permissionError(permission, partition, producer);
  if (errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER) return all(ErrorCode.NOT_COORDINATOR);
  if (errorCode !== ErrorCode.NONE) return all(toldOf(writeErrorOf(errorCode, abilities)));
  // The records are appended before the first await.
  return store();
}

/** The retriable error for offset commits is COORDINATOR_LOAD_IN_PROGRESS, for writes NOT_ENOUGH_REPLICAS. */
function toldOf(errorCode: number): number {
  return errorCode === ErrorCode.NOT_ENOUGH_REPLICAS ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : errorCode;
}
