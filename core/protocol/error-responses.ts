import { errorOf } from './errors.ts';
import { Produce } from './messages/00-produce.ts';
import { Fetch } from './messages/01-fetch.ts';
import { ListOffsets } from './messages/02-list-offsets.ts';
import { OffsetCommit } from './messages/08-offset-commit.ts';
import { OffsetFetch } from './messages/09-offset-fetch.ts';
import { FindCoordinator } from './messages/10-find-coordinator.ts';
import { JoinGroup } from './messages/11-join-group.ts';
import { DescribeGroups } from './messages/15-describe-groups.ts';
import { CreateTopics } from './messages/19-create-topics.ts';
import { DeleteTopics } from './messages/20-delete-topics.ts';
import { DeleteRecords } from './messages/21-delete-records.ts';
import { InitProducerId } from './messages/22-init-producer-id.ts';
import { OffsetForLeaderEpoch } from './messages/23-offset-for-leader-epoch.ts';
import { AddPartitionsToTxn } from './messages/24-add-partitions-to-txn.ts';
import { WriteTxnMarkers } from './messages/27-write-txn-markers.ts';
import { TxnOffsetCommit } from './messages/28-txn-offset-commit.ts';
import { CreateAcls } from './messages/30-create-acls.ts';
import { DeleteAcls } from './messages/31-delete-acls.ts';
import { DescribeConfigs } from './messages/32-describe-configs.ts';
import { AlterConfigs } from './messages/33-alter-configs.ts';
import { AlterReplicaLogDirs } from './messages/34-alter-replica-log-dirs.ts';
import { CreatePartitions } from './messages/37-create-partitions.ts';
import { DeleteGroups } from './messages/42-delete-groups.ts';
import { ElectLeaders } from './messages/43-elect-leaders.ts';
import { IncrementalAlterConfigs } from './messages/44-incremental-alter-configs.ts';
import { AlterPartitionReassignments } from './messages/45-alter-partition-reassignments.ts';
import { ListPartitionReassignments } from './messages/46-list-partition-reassignments.ts';
import { DescribeClientQuotas } from './messages/48-describe-client-quotas.ts';
import { AlterClientQuotas } from './messages/49-alter-client-quotas.ts';
import { DescribeUserScramCredentials } from './messages/50-describe-user-scram-credentials.ts';
import { AlterUserScramCredentials } from './messages/51-alter-user-scram-credentials.ts';
import { DescribeProducers } from './messages/61-describe-producers.ts';
import { DescribeTransactions } from './messages/65-describe-transactions.ts';
import { ConsumerGroupDescribe } from './messages/69-consumer-group-describe.ts';
import { DescribeTopicPartitions } from './messages/75-describe-topic-partitions.ts';
import { ShareGroupDescribe } from './messages/77-share-group-describe.ts';
import { InitializeShareGroupState } from './messages/83-initialize-share-group-state.ts';
import { ReadShareGroupState } from './messages/84-read-share-group-state.ts';
import { WriteShareGroupState } from './messages/85-write-share-group-state.ts';
import { DeleteShareGroupState } from './messages/86-delete-share-group-state.ts';
import { ReadShareGroupStateSummary } from './messages/87-read-share-group-state-summary.ts';
import { DescribeShareGroupOffsets } from './messages/90-describe-share-group-offsets.ts';
import type { Api, Fields, RequestOf, ResponseInput } from './schema.ts';

/**
 * Builds the response to a request that failed as a whole. The error is repeated for each item, as in Kafka's
 * `getErrorResponse`. APIs that are not listed have a single top-level error.
 */
export interface Problem {
  readonly errorCode: number;
  readonly errorMessage?: string;
}

/** A response with optional fields: missing ones are written as 0, '' or empty. */
export type Loose<T> = T extends readonly (infer E)[]
  ? readonly Loose<E>[]
  : T extends Uint8Array
    ? T
    : T extends object
      ? { readonly [K in keyof T]?: Loose<T[K]> }
      : T;

type ErrorResponse = (request: never, problem: Problem, apiVersion: number) => object;

const errorResponses = new Map<number, ErrorResponse>();

function refuse<Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  response: (
    request: RequestOf<Api<Req, Res>>,
    problem: Problem,
    apiVersion: number,
  ) => Loose<ResponseInput<Api<Req, Res>>>,
): void {
  errorResponses.set(api.key, response as ErrorResponse);
}

refuse(Produce, ({ topicData }, problem) => ({
  responses: topicData.map(({ name, topicId, partitionData }) => ({
    name,
    topicId,
    partitionResponses: partitionData.map(({ index }) => failedWrite(index, problem)),
  })),
}));
refuse(Fetch, ({ sessionId, topics }, { errorCode }, apiVersion) => ({
  errorCode,
  sessionId,
  responses:
    apiVersion >= 13
      ? []
      : topics.map(({ topic, partitions }) => ({
          topic,
          partitions: partitions.map(({ partition }) => ({ partitionIndex: partition, errorCode, highWatermark: -1 })),
        })),
}));
refuse(ListOffsets, ({ topics }, { errorCode }) => ({
  topics: topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode, timestamp: -1, offset: -1 })),
  })),
}));
refuse(OffsetFetch, ({ topics, groups }, { errorCode }, apiVersion) => ({
  errorCode,
  topics: apiVersion < 2 ? failedOffsets(topics, errorCode) : [],
  groups: groups.map(({ groupId }) => ({ groupId, errorCode })),
}));
refuse(DescribeGroups, ({ groups }, problem) => ({ groups: groups.map((groupId) => ({ groupId, ...problem })) }));
refuse(DeleteGroups, ({ groupsNames }, { errorCode }) => ({
  results: groupsNames.map((groupId) => ({ groupId, errorCode })),
}));
refuse(DeleteRecords, ({ topics }, { errorCode }) => ({
  topics: topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, lowWatermark: -1, errorCode })),
  })),
}));
refuse(OffsetForLeaderEpoch, ({ topics }, { errorCode }) => ({
  topics: topics.map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ partition }) => ({ partition, errorCode, leaderEpoch: -1, endOffset: -1 })),
  })),
}));
refuse(DescribeConfigs, ({ resources }, problem) => ({
  results: resources.map(({ resourceType, resourceName }) => ({ resourceType, resourceName, ...problem })),
}));
refuse(DescribeProducers, ({ topics }, problem) => ({
  topics: topics.map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, ...problem })),
  })),
}));
refuse(DescribeTransactions, ({ transactionalIds }, { errorCode }) => ({
  transactionStates: transactionalIds.map((transactionalId) => ({ transactionalId, errorCode })),
}));
refuse(DescribeTopicPartitions, ({ topics }, { errorCode }) => ({
  topics: topics.map(({ name }) => ({ name, errorCode })),
}));
refuse(OffsetCommit, ({ topics }, { errorCode }) => ({
  topics: topics.map(({ name, topicId, partitions }) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
  })),
}));
refuse(FindCoordinator, ({ coordinatorKeys }, problem, apiVersion) => {
  const nobody = { ...problem, nodeId: -1, host: '', port: -1 };
  return apiVersion < 4 ? nobody : { coordinators: coordinatorKeys.map((key) => ({ key, ...nobody })) };
});
refuse(JoinGroup, (_, { errorCode }, apiVersion) => ({
  errorCode,
  generationId: -1,
  protocolName: apiVersion >= 7 ? null : '',
}));
refuse(CreateTopics, ({ topics }, problem) => ({ topics: topics.map(({ name }) => ({ name, ...problem })) }));
refuse(DeleteTopics, ({ topics, topicNames }, problem, apiVersion) => ({
  responses:
    apiVersion >= 6
      ? topics.map((each) => ({ ...each, ...problem }))
      : topicNames.map((name) => ({ name, ...problem })),
}));
refuse(InitProducerId, (_, { errorCode }) => ({ errorCode, producerId: -1, producerEpoch: -1 }));
refuse(AddPartitionsToTxn, ({ v3AndBelowTopics }, { errorCode }, apiVersion) =>
  apiVersion >= 4
    ? { errorCode }
    : {
        resultsByTopicV3AndBelow: v3AndBelowTopics.map(({ name, partitions }) => ({
          name,
          resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode: errorCode })),
        })),
      },
);
refuse(WriteTxnMarkers, ({ markers }, { errorCode }) => ({
  markers: markers.map(({ producerId, topics }) => ({
    producerId,
    topics: topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode })),
    })),
  })),
}));
refuse(TxnOffsetCommit, ({ topics }, { errorCode }) => ({
  topics: topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
  })),
}));
refuse(CreateAcls, ({ creations }, problem) => ({ results: creations.map(() => problem) }));
refuse(DeleteAcls, ({ filters }, problem) => ({ filterResults: filters.map(() => problem) }));
for (const api of [AlterConfigs, IncrementalAlterConfigs]) {
  refuse(api as typeof AlterConfigs, ({ resources }, problem) => ({
    responses: resources.map(({ resourceType, resourceName }) => ({ resourceType, resourceName, ...problem })),
  }));
}
refuse(AlterReplicaLogDirs, ({ dirs }, { errorCode }) => ({
  results: dirs.flatMap(({ topics }) =>
    topics.map(({ name, partitions }) => ({
      topicName: name,
      partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode })),
    })),
  ),
}));
refuse(CreatePartitions, ({ topics }, problem) => ({ results: topics.map(({ name }) => ({ name, ...problem })) }));
refuse(ElectLeaders, ({ topicPartitions }, problem) => ({
  errorCode: problem.errorCode,
  replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
    topic,
    partitionResult: partitions.map((partitionId) => ({ partitionId, ...problem })),
  })),
}));
refuse(AlterPartitionReassignments, ({ topics }, problem) => ({
  ...problem,
  responses: topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...problem })),
  })),
}));
refuse(ListPartitionReassignments, ({ topics }, problem) => ({
  ...problem,
  topics: (topics ?? []).map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex })),
  })),
}));
refuse(DescribeClientQuotas, (_, problem) => ({ ...problem, entries: null }));
refuse(AlterClientQuotas, ({ entries }, problem) => ({
  entries: entries.map(({ entity }) => ({ entity, ...problem })),
}));
refuse(DescribeUserScramCredentials, ({ users }, problem) => ({
  ...problem,
  results: (users ?? []).map(() => problem),
}));
refuse(AlterUserScramCredentials, ({ deletions, upsertions }, problem) => ({
  results: [...new Set([...deletions, ...upsertions].map(({ name }) => name))].map((user) => ({ user, ...problem })),
}));
for (const api of [ConsumerGroupDescribe, ShareGroupDescribe]) {
  refuse(api as typeof ShareGroupDescribe, ({ groupIds }, problem) => ({
    groups: groupIds.map((groupId) => ({ groupId, ...problem })),
  }));
}
refuse(DescribeShareGroupOffsets, ({ groups }, problem) => ({
  groups: groups.map(({ groupId }) => ({ groupId, ...problem })),
}));
for (const api of [
  InitializeShareGroupState,
  ReadShareGroupState,
  WriteShareGroupState,
  DeleteShareGroupState,
  ReadShareGroupStateSummary,
]) {
  refuse(api as typeof DeleteShareGroupState, ({ topics }, problem) => ({
    results: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partition }) => ({ partition, ...problem })),
    })),
  }));
}

/** The result for a partition to which nothing was appended. */
export function failedWrite<P extends Problem>(index: number, problem: P) {
  return { index, ...problem, baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1, recordErrors: [] };
}

/** The topics of an OffsetFetch response in which every partition failed. */
export function failedOffsets(
  topics: readonly { name: string; topicId?: string; partitionIndexes: readonly number[] }[] | null,
  errorCode: number,
) {
  return (topics ?? []).map(({ partitionIndexes, ...topic }) => ({
    ...topic,
    partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, committedOffset: -1, errorCode })),
  }));
}

/** The body of the response. */
export function errorResponse(apiKey: number, request: unknown, apiVersion: number, errorCode: number): object {
  return errorResponseWith(apiKey, request, apiVersion, problemOf(errorCode));
}

/** The same, with an error message or none. */
export function errorResponseWith(apiKey: number, request: unknown, apiVersion: number, problem: Problem): object {
  return errorResponses.get(apiKey)?.(request as never, problem, apiVersion) ?? problem;
}

export function problemOf(errorCode: number): Required<Problem> {
  return { errorCode, errorMessage: errorOf(errorCode).message };
}
