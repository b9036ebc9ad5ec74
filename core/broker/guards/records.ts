import { topicNameProblem } from '../../controller/topic-name.ts';
import { failedWrite, problemOf } from '../../protocol/error-responses.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { Produce } from '../../protocol/messages/00-produce.ts';
import { Fetch } from '../../protocol/messages/01-fetch.ts';
import { ListOffsets } from '../../protocol/messages/02-list-offsets.ts';
import { DeleteRecords } from '../../protocol/messages/21-delete-records.ts';
import { OffsetForLeaderEpoch } from '../../protocol/messages/23-offset-for-leader-epoch.ts';
import { DescribeProducers } from '../../protocol/messages/61-describe-producers.ts';
import { BATCH_HEADER_BYTES, RecordBatch } from '../../protocol/record-batch.ts';
import type { RequestOf } from '../../protocol/schema.ts';
import { NoResponse } from '../dispatch/handler.ts';
import { changed, type Guard, guardOf, refusal } from './guard.ts';

/** Authorization of the produce and fetch APIs. Access to a topic is checked before its existence. */
const TOPIC_IDS_SINCE = 13;
const TOPIC_REFUSED = problemOf(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
const { errorCode } = TOPIC_REFUSED;

export const RECORD_GUARDS: readonly Guard[] = [
  guardOf(Produce, ['WRITE TOPIC', 'WRITE TRANSACTIONAL_ID'], (access, request, next, call, { image }) => {
    const { transactionalId, acks } = request;
    const isBarred = transactionalId === null || !access.may('WRITE TRANSACTIONAL_ID', transactionalId);
    if (isBarred && hasTransactionalBatches(request)) {
      if (acks === 0) return new NoResponse('produce with acks=0 failed: not authorized for the transactional id');
      return refusal(Produce, request, call, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }
    const { allowed, refused } = access.split('WRITE TOPIC', request.topicData, ({ name, topicId }) =>
      call.apiVersion >= TOPIC_IDS_SINCE ? image.topicById(topicId)?.name : name,
    );
    if (refused.length === 0) return next(request);
    const answer = next({ ...request, topicData: allowed });
    if (acks === 0) return new NoResponse('produce with acks=0 failed: not authorized for a topic');
    return changed(answer, ({ responses, ...rest }) => ({
      ...rest,
      responses: [
        ...responses,
        ...refused.map(({ name, topicId, partitionData }) => ({
          name,
          topicId,
          partitionResponses: partitionData.map(({ index }) => failedWrite(index, TOPIC_REFUSED)),
        })),
      ],
    }));
  }),

  guardOf(
    Fetch,
    ['READ TOPIC', 'CLUSTER_ACTION CLUSTER'],
    // A session names a partition once and reads it many times, so the handler authorizes each read.
    (_access, request, next) => next(request),
    'CLUSTER_ACTION for followers',
  ),

  guardOf(ListOffsets, ['DESCRIBE TOPIC'], (access, request, next, call) => {
    const { allowed, refused } = access.split('DESCRIBE TOPIC', request.topics, ({ name }) => name);
    const failed = refusal(ListOffsets, { ...request, topics: [...refused] }, call, errorCode);
    return changed(next({ ...request, topics: allowed }), withTopicsOf(failed));
  }),

  guardOf(DeleteRecords, ['DELETE TOPIC'], (access, request, next, call) => {
    const { allowed, refused } = access.split('DELETE TOPIC', request.topics, ({ name }) => name);
    const failed = refusal(DeleteRecords, { ...request, topics: [...refused] }, call, errorCode);
    return changed(next({ ...request, topics: allowed }), withTopicsOf(failed));
  }),

  guardOf(
    OffsetForLeaderEpoch,
    ['CLUSTER_ACTION CLUSTER', 'DESCRIBE TOPIC'],
    (access, request, next, call) => {
      if (access.mayOnCluster('CLUSTER_ACTION CLUSTER', false)) return next(request);
      const { allowed, refused } = access.split('DESCRIBE TOPIC', request.topics, ({ topic }) => topic);
      const failed = refusal(OffsetForLeaderEpoch, { ...request, topics: [...refused] }, call, errorCode);
      return changed(next({ ...request, topics: allowed }), withTopicsOf(failed));
    },
    'either',
  ),

  guardOf(DescribeProducers, ['READ TOPIC'], (access, request, next, call) => {
    const { allowed, refused } = access.split('READ TOPIC', request.topics, ({ name }) =>
      topicNameProblem(name) === null ? name : undefined,
    );
    const failed = refusal(DescribeProducers, { ...request, topics: [...refused] }, call, errorCode);
    return changed(next({ ...request, topics: allowed }), withTopicsOf(failed));
  }),
];

/** Returns a function that appends the topics of `failed` to a response. */
function withTopicsOf<Topic>(failed: { readonly topics?: readonly Topic[] }) {
  return (served: { readonly topics: readonly Topic[] }) => ({
    ...served,
    topics: [...served.topics, ...(failed.topics ?? [])],
  });
}

function hasTransactionalBatches({ topicData }: RequestOf<typeof Produce>): boolean {
  return topicData.some(({ partitionData }) =>
    partitionData.some(
      ({ records }) =>
        records !== null && records.length >= BATCH_HEADER_BYTES && new RecordBatch(records).isTransactional,
    ),
  );
}
