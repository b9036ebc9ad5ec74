import { errorOf } from '../../protocol/errors.ts';
import { Produce } from '../../protocol/messages/00-produce.ts';
import { Fetch } from '../../protocol/messages/01-fetch.ts';
import { OffsetCommit } from '../../protocol/messages/08-offset-commit.ts';
import { FindCoordinator } from '../../protocol/messages/10-find-coordinator.ts';
import { JoinGroup } from '../../protocol/messages/11-join-group.ts';
import { CreateTopics } from '../../protocol/messages/19-create-topics.ts';
import { DeleteTopics } from '../../protocol/messages/20-delete-topics.ts';
import { InitProducerId } from '../../protocol/messages/22-init-producer-id.ts';
import { AddPartitionsToTxn } from '../../protocol/messages/24-add-partitions-to-txn.ts';
import { WriteTxnMarkers } from '../../protocol/messages/27-write-txn-markers.ts';
import { TxnOffsetCommit } from '../../protocol/messages/28-txn-offset-commit.ts';
import { CreateAcls } from '../../protocol/messages/30-create-acls.ts';
import { DeleteAcls } from '../../protocol/messages/31-delete-acls.ts';
import { AlterConfigs } from '../../protocol/messages/33-alter-configs.ts';
import { AlterReplicaLogDirs } from '../../protocol/messages/34-alter-replica-log-dirs.ts';
import { CreatePartitions } from '../../protocol/messages/37-create-partitions.ts';
import { ElectLeaders } from '../../protocol/messages/43-elect-leaders.ts';
import { IncrementalAlterConfigs } from '../../protocol/messages/44-incremental-alter-configs.ts';
import { AlterPartitionReassignments } from '../../protocol/messages/45-alter-partition-reassignments.ts';
import { ListPartitionReassignments } from '../../protocol/messages/46-list-partition-reassignments.ts';
import { DescribeClientQuotas } from '../../protocol/messages/48-describe-client-quotas.ts';
import { AlterClientQuotas } from '../../protocol/messages/49-alter-client-quotas.ts';
import { DescribeUserScramCredentials } from '../../protocol/messages/50-describe-user-scram-credentials.ts';
import { AlterUserScramCredentials } from '../../protocol/messages/51-alter-user-scram-credentials.ts';
import { ConsumerGroupDescribe } from '../../protocol/messages/69-consumer-group-describe.ts';
import { ShareGroupDescribe } from '../../protocol/messages/77-share-group-describe.ts';
import { InitializeShareGroupState } from '../../protocol/messages/83-initialize-share-group-state.ts';
import { ReadShareGroupState } from '../../protocol/messages/84-read-share-group-state.ts';
import { WriteShareGroupState } from '../../protocol/messages/85-write-share-group-state.ts';
import { DeleteShareGroupState } from '../../protocol/messages/86-delete-share-group-state.ts';
import { ReadShareGroupStateSummary } from '../../protocol/messages/87-read-share-group-state-summary.ts';
import { DescribeShareGroupOffsets } from '../../protocol/messages/90-describe-share-group-offsets.ts';
import type { Api, Fields, RequestOf, ResponseInput } from '../../protocol/schema.ts';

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
