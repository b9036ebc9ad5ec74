import { isInternalTopic } from '../../controller/topic-name.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { InitProducerId } from '../../protocol/messages/22-init-producer-id.ts';
import { AddPartitionsToTxn } from '../../protocol/messages/24-add-partitions-to-txn.ts';
import { AddOffsetsToTxn } from '../../protocol/messages/25-add-offsets-to-txn.ts';
import { EndTxn } from '../../protocol/messages/26-end-txn.ts';
import { WriteTxnMarkers } from '../../protocol/messages/27-write-txn-markers.ts';
import { TxnOffsetCommit } from '../../protocol/messages/28-txn-offset-commit.ts';
import { DescribeTransactions } from '../../protocol/messages/65-describe-transactions.ts';
import { ListTransactions } from '../../protocol/messages/66-list-transactions.ts';
import { changed, type Guard, guardOf, refusal } from './guard.ts';

/** Authorization of the transaction APIs. */
const BROKERS_SINCE = 4;
const TRANSACTION_REFUSED = ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;

export const TRANSACTION_GUARDS: readonly Guard[] = [
  guardOf(
    InitProducerId,
    ['WRITE TRANSACTIONAL_ID', 'IDEMPOTENT_WRITE CLUSTER', 'WRITE TOPIC'],
    (access, request, next, call) => {
      const { transactionalId } = request;
      if (transactionalId !== null) {
        if (access.may('WRITE TRANSACTIONAL_ID', transactionalId)) return next(request);
        return refusal(InitProducerId, request, call, TRANSACTION_REFUSED);
      }
      // WRITE on any topic implies IDEMPOTENT_WRITE (KIP-679).
      if (access.mayOnCluster('IDEMPOTENT_WRITE CLUSTER', false) || access.mayWithAny('WRITE TOPIC')) {
        return next(request);
      }
      return refusal(InitProducerId, request, call, ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    },
    'without a transactional id: IDEMPOTENT_WRITE, or WRITE on any topic',
  ),

  guardOf(
    AddPartitionsToTxn,
    ['WRITE TRANSACTIONAL_ID', 'WRITE TOPIC', 'CLUSTER_ACTION CLUSTER'],
    (access, request, next, call, { image }) => {
      if (call.apiVersion >= BROKERS_SINCE) {
        if (access.mayOnCluster('CLUSTER_ACTION CLUSTER')) return next(request);
        return refusal(AddPartitionsToTxn, request, call, ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      }
      const { v3AndBelowTransactionalId: transactionalId, v3AndBelowTopics: topics } = request;
      if (!access.may('WRITE TRANSACTIONAL_ID', transactionalId)) {
        return refusal(AddPartitionsToTxn, request, call, TRANSACTION_REFUSED);
      }
      const isAllowed = (name: string): boolean => !isInternalTopic(name) && access.may('WRITE TOPIC', name);
      if (topics.every(({ name }) => isAllowed(name))) return next(request);
      // If one partition is unauthorized, none is added.
      const codeOf = (name: string, partition: number): number => {
        if (!isAllowed(name)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        const exists = image.topics.get(name)?.partitions[partition] !== undefined;
        return exists ? ErrorCode.OPERATION_NOT_ATTEMPTED : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      };
      return {
        resultsByTopicV3AndBelow: topics.map(({ name, partitions }) => ({
          name,
          resultsByPartition: partitions.map((partitionIndex) => ({
            partitionIndex,
            partitionErrorCode: codeOf(name, partitionIndex),
          })),
        })),
      };
    },
    'only CLUSTER_ACTION for brokers (v4+)',
  ),

  guardOf(AddOffsetsToTxn, ['WRITE TRANSACTIONAL_ID', 'READ GROUP'], (access, request, next, call) => {
    const { transactionalId, groupId } = request;
    if (!access.may('WRITE TRANSACTIONAL_ID', transactionalId)) {
      return refusal(AddOffsetsToTxn, request, call, TRANSACTION_REFUSED);
    }
    if (access.may('READ GROUP', groupId)) return next(request);
    return refusal(AddOffsetsToTxn, request, call, ErrorCode.GROUP_AUTHORIZATION_FAILED);
  }),

  guardOf(EndTxn, ['WRITE TRANSACTIONAL_ID'], (access, request, next, call) =>
    access.may('WRITE TRANSACTIONAL_ID', request.transactionalId)
      ? next(request)
      : refusal(EndTxn, request, call, TRANSACTION_REFUSED),
  ),

  guardOf(
    WriteTxnMarkers,
    ['ALTER CLUSTER', 'CLUSTER_ACTION CLUSTER'],
    (access, request, next, call) =>
      access.mayOnCluster('ALTER CLUSTER', false) || access.mayOnCluster('CLUSTER_ACTION CLUSTER')
        ? next(request)
        : refusal(WriteTxnMarkers, request, call, ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
    'either',
  ),

  guardOf(TxnOffsetCommit, ['WRITE TRANSACTIONAL_ID', 'READ GROUP', 'READ TOPIC'], (access, request, next, call) => {
    const { transactionalId, groupId } = request;
    if (!access.may('WRITE TRANSACTIONAL_ID', transactionalId)) {
      return refusal(TxnOffsetCommit, request, call, TRANSACTION_REFUSED);
    }
    if (!access.may('READ GROUP', groupId)) {
      return refusal(TxnOffsetCommit, request, call, ErrorCode.GROUP_AUTHORIZATION_FAILED);
    }
    const { allowed, refused } = access.split('READ TOPIC', request.topics, ({ name }) => name);
    if (refused.length === 0) return next(request);
    const rest = { ...request, topics: [...refused] };
    const told = refusal(TxnOffsetCommit, rest, call, ErrorCode.TOPIC_AUTHORIZATION_FAILED).topics!;
    return changed(next({ ...request, topics: allowed }), ({ topics }) => ({ topics: [...topics, ...told] }));
  }),

  guardOf(DescribeTransactions, ['DESCRIBE TRANSACTIONAL_ID', 'DESCRIBE TOPIC'], (access, request, next) => {
    const { allowed, refused } = access.split('DESCRIBE TRANSACTIONAL_ID', request.transactionalIds, (id) => id);
    return changed(next({ ...request, transactionalIds: allowed }), ({ transactionStates, ...rest }) => ({
      ...rest,
      transactionStates: [
        ...transactionStates.map(({ topics, ...state }) => ({
          ...state,
          topics: topics.filter(({ topic }) => access.may('DESCRIBE TOPIC', topic, false)),
        })),
        ...refused.map((transactionalId) => ({ transactionalId, errorCode: TRANSACTION_REFUSED })),
      ],
    }));
  }),

  guardOf(
    ListTransactions,
    ['DESCRIBE TRANSACTIONAL_ID'],
    (access, request, next) =>
      changed(next(request), ({ transactionStates, ...rest }) => ({
        ...rest,
        transactionStates: transactionStates.filter(({ transactionalId }) =>
          access.may('DESCRIBE TRANSACTIONAL_ID', transactionalId, false),
        ),
      })),
    'other transactions are omitted',
  ),
];
