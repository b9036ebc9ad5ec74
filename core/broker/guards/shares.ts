import { problemOf } from '../../protocol/error-responses.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { ShareGroupHeartbeat } from '../../protocol/messages/76-share-group-heartbeat.ts';
import { ShareGroupDescribe } from '../../protocol/messages/77-share-group-describe.ts';
import { ShareFetch } from '../../protocol/messages/78-share-fetch.ts';
import { ShareAcknowledge } from '../../protocol/messages/79-share-acknowledge.ts';
import { InitializeShareGroupState } from '../../protocol/messages/83-initialize-share-group-state.ts';
import { ReadShareGroupState } from '../../protocol/messages/84-read-share-group-state.ts';
import { WriteShareGroupState } from '../../protocol/messages/85-write-share-group-state.ts';
import { DeleteShareGroupState } from '../../protocol/messages/86-delete-share-group-state.ts';
import { ReadShareGroupStateSummary } from '../../protocol/messages/87-read-share-group-state-summary.ts';
import { DescribeShareGroupOffsets } from '../../protocol/messages/90-describe-share-group-offsets.ts';
import { AlterShareGroupOffsets } from '../../protocol/messages/91-alter-share-group-offsets.ts';
import { DeleteShareGroupOffsets } from '../../protocol/messages/92-delete-share-group-offsets.ts';
import { seenGroup, subscriptionProblem, withOperations } from './groups.ts';
import { changed, clusterGuardOf, type Guard, guardOf, refusal } from './guard.ts';

/** Authorization of the share group APIs. Only brokers may access share group state. */
const GROUP_REFUSED = problemOf(ErrorCode.GROUP_AUTHORIZATION_FAILED);
const TOPIC_REFUSED = problemOf(ErrorCode.TOPIC_AUTHORIZATION_FAILED);

export const SHARE_GUARDS: readonly Guard[] = [
  guardOf(ShareGroupHeartbeat, ['READ GROUP', 'DESCRIBE TOPIC'], (access, request, next, call) => {
    const errorCode = access.may('READ GROUP', request.groupId)
      ? subscriptionProblem(access, request.subscribedTopicNames)
      : GROUP_REFUSED.errorCode;
    return errorCode === ErrorCode.NONE ? next(request) : refusal(ShareGroupHeartbeat, request, call, errorCode);
  }),

  guardOf(ShareGroupDescribe, ['DESCRIBE GROUP', 'DESCRIBE TOPIC'], (access, request, next) => {
    const { allowed, refused } = access.split('DESCRIBE GROUP', request.groupIds, (groupId) => groupId);
    return changed(next({ ...request, groupIds: allowed }), ({ groups, ...rest }) => ({
      ...rest,
      groups: [
        ...refused.map((groupId) => ({ groupId, ...GROUP_REFUSED })),
        ...withOperations(access, request, groups).map((group) =>
          seenGroup(
            access,
            group,
            group.members.flatMap(({ assignment }) => assignment.topicPartitions),
          ),
        ),
      ],
    }));
  }),

  // The topics come from the share session, so the handler authorizes them.
  ...[ShareFetch, ShareAcknowledge].map((api) =>
    guardOf(api as typeof ShareAcknowledge, ['READ GROUP', 'READ TOPIC'], (access, request, next, call) =>
      request.groupId === null || access.may('READ GROUP', request.groupId)
        ? next(request)
        : refusal(api as typeof ShareAcknowledge, request, call, GROUP_REFUSED.errorCode),
    ),
  ),

  clusterGuardOf(InitializeShareGroupState, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(ReadShareGroupState, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(WriteShareGroupState, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(DeleteShareGroupState, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(ReadShareGroupStateSummary, 'CLUSTER_ACTION CLUSTER'),

  guardOf(DescribeShareGroupOffsets, ['DESCRIBE GROUP', 'DESCRIBE TOPIC'], (access, request, next) => {
    const isSeen = ({ topicName }: { readonly topicName: string }) => access.may('DESCRIBE TOPIC', topicName, false);
    const { allowed, refused } = access.split('DESCRIBE GROUP', request.groups, ({ groupId }) => groupId);
    const groups = allowed.map((each) => ({
      ...each,
      topics: each.topics === null ? null : each.topics.filter(isSeen),
    }));
    return changed(next({ ...request, groups }), ({ groups: found, ...rest }) => ({
      ...rest,
      groups: [
        ...found.map((group, i) => {
          if (group.errorCode !== ErrorCode.NONE) return group;
          const hidden = (allowed[i]!.topics ?? []).filter((topic) => !isSeen(topic));
          const told = hidden.map(({ topicName, partitions }) => ({
            topicName,
            partitions: partitions.map((partitionIndex) => ({
              partitionIndex,
              ...TOPIC_REFUSED,
              startOffset: -1,
              lag: -1,
            })),
          }));
          return { ...group, topics: [...group.topics.filter(isSeen), ...told] };
        }),
        ...refused.map(({ groupId }) => ({ groupId, ...GROUP_REFUSED })),
      ],
    }));
  }),

  guardOf(AlterShareGroupOffsets, ['READ GROUP', 'READ TOPIC'], (access, request, next, call, { image }) => {
    if (!access.may('READ GROUP', request.groupId)) {
      return refusal(AlterShareGroupOffsets, request, call, GROUP_REFUSED.errorCode);
    }
    const { allowed, refused } = access.split('READ TOPIC', request.topics, ({ topicName }) => topicName);
    return changed(next({ ...request, topics: allowed }), ({ responses, ...rest }) => ({
      ...rest,
      responses:
        rest.errorCode !== ErrorCode.NONE
          ? responses
          : [
              ...responses,
              ...refused.map(({ topicName, partitions }) => ({
                topicName,
                topicId: image.topics.get(topicName)?.topicId,
                partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...TOPIC_REFUSED })),
              })),
            ],
    }));
  }),

  guardOf(DeleteShareGroupOffsets, ['DELETE GROUP', 'READ TOPIC'], (access, request, next, call) => {
    if (!access.may('DELETE GROUP', request.groupId)) {
      return refusal(DeleteShareGroupOffsets, request, call, GROUP_REFUSED.errorCode);
    }
    const { allowed, refused } = access.split('READ TOPIC', request.topics, ({ topicName }) => topicName);
    return changed(next({ ...request, topics: allowed }), ({ responses, ...rest }) => ({
      ...rest,
      responses:
        rest.errorCode !== ErrorCode.NONE
          ? responses
          : [...responses, ...refused.map(({ topicName }) => ({ topicName, ...TOPIC_REFUSED }))],
    }));
  }),
];
