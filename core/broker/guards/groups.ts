import type { ClusterImage } from '../../controller/image.ts';
import { problemOf } from '../../protocol/error-responses.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { OffsetCommit } from '../../protocol/messages/08-offset-commit.ts';
import { OffsetFetch } from '../../protocol/messages/09-offset-fetch.ts';
import { FindCoordinator } from '../../protocol/messages/10-find-coordinator.ts';
import { JoinGroup } from '../../protocol/messages/11-join-group.ts';
import { Heartbeat } from '../../protocol/messages/12-heartbeat.ts';
import { LeaveGroup } from '../../protocol/messages/13-leave-group.ts';
import { SyncGroup } from '../../protocol/messages/14-sync-group.ts';
import { DescribeGroups } from '../../protocol/messages/15-describe-groups.ts';
import { ListGroups } from '../../protocol/messages/16-list-groups.ts';
import { DeleteGroups } from '../../protocol/messages/42-delete-groups.ts';
import { OffsetDelete } from '../../protocol/messages/47-offset-delete.ts';
import { ConsumerGroupHeartbeat } from '../../protocol/messages/68-consumer-group-heartbeat.ts';
import { ConsumerGroupDescribe } from '../../protocol/messages/69-consumer-group-describe.ts';
import type { Access } from '../security/access.ts';
import { changed, type Guard, guardOf, refusal } from './guard.ts';

/** Authorization of the group and offset APIs. */
const TOPIC_IDS_SINCE = 10;
const MANY_GROUPS_SINCE = 8;
const GROUP_ERROR_SINCE = 2;
const MANY_KEYS_SINCE = 4;
const SHARE_KEYS_SINCE = 6;
const PROTOCOL_NAMED_SINCE = 5;
const GROUP_REFUSED = problemOf(ErrorCode.GROUP_AUTHORIZATION_FAILED);
const TOPIC_REFUSED = problemOf(ErrorCode.TOPIC_AUTHORIZATION_FAILED);

export const GROUP_GUARDS: readonly Guard[] = [
  ...[JoinGroup, Heartbeat, LeaveGroup, SyncGroup].map((api) =>
    guardOf(api as typeof SyncGroup, ['READ GROUP'], (access, request, next, call) => {
      const { groupId, protocolType, protocolName } = request;
      const lacksProtocol = call.apiVersion >= PROTOCOL_NAMED_SINCE && (protocolType === null || protocolName === null);
      const isIncomplete = api === SyncGroup && lacksProtocol;
      return isIncomplete || access.may('READ GROUP', groupId)
        ? next(request)
        : refusal(api as typeof SyncGroup, request, call, GROUP_REFUSED.errorCode);
    }),
  ),

  guardOf(OffsetCommit, ['READ GROUP', 'READ TOPIC'], (access, request, next, call, { image }) => {
    if (!access.may('READ GROUP', request.groupId)) {
      return refusal(OffsetCommit, request, call, GROUP_REFUSED.errorCode);
    }
    const { allowed, refused } = access.split('READ TOPIC', request.topics, nameIn(image, call.apiVersion));
    if (refused.length === 0) return next(request);
    const told = refusal(OffsetCommit, { ...request, topics: [...refused] }, call, TOPIC_REFUSED.errorCode).topics!;
    if (allowed.length === 0) return { topics: told };
    return changed(next({ ...request, topics: allowed }), ({ topics, ...rest }) => ({
      ...rest,
      topics: [...topics, ...told],
    }));
  }),

  guardOf(OffsetFetch, ['DESCRIBE GROUP', 'DESCRIBE TOPIC'], (access, request, next, call, { image }) => {
    const { apiVersion } = call;
    const nameOf = nameIn(image, apiVersion);
    const isSeen = (topic: { readonly name?: string; readonly topicId?: string }): boolean => {
      const name = nameOf({ name: topic.name ?? '', topicId: topic.topicId ?? '' });
      return name === undefined || access.may('DESCRIBE TOPIC', name, false);
    };
    const refusedTopics = (
      topics: readonly { readonly name: string; readonly topicId?: string; readonly partitionIndexes: number[] }[],
      errorCode: number,
    ) =>
      topics.map(({ name, topicId, partitionIndexes }) => ({
        name,
        topicId,
        partitions: partitionIndexes.map((partitionIndex) => ({
          partitionIndex,
          committedOffset: -1,
          committedLeaderEpoch: -1,
          metadata: '',
          errorCode,
        })),
      }));
    if (apiVersion < MANY_GROUPS_SINCE) {
      const { groupId, topics: asked } = request;
      if (!access.may('DESCRIBE GROUP', groupId)) {
        const { errorCode } = GROUP_REFUSED;
        return apiVersion >= GROUP_ERROR_SINCE
          ? { errorCode, topics: [] }
          : { topics: refusedTopics(asked ?? [], errorCode) };
      }
      const refused = (asked ?? []).filter((topic) => !isSeen(topic));
      const topics = asked === null ? null : asked.filter(isSeen);
      return changed(next({ ...request, topics }), ({ topics: found = [], ...rest }) => ({
        ...rest,
        topics:
          rest.errorCode === ErrorCode.NONE || rest.errorCode === undefined
            ? [...found.filter(isSeen), ...refusedTopics(refused, TOPIC_REFUSED.errorCode)]
            : found,
      }));
    }
    const { allowed, refused } = access.split('DESCRIBE GROUP', request.groups, ({ groupId }) => groupId);
    const groups = allowed.map((each) => ({
      ...each,
      topics: each.topics === null ? null : each.topics.filter(isSeen),
    }));
    return changed(next({ ...request, groups }), ({ groups: found = [], ...rest }) => ({
      ...rest,
      groups: [
        ...found.map((group, i) => {
          if (group.errorCode !== ErrorCode.NONE) return group;
          const hidden = (allowed[i]!.topics ?? []).filter((topic) => !isSeen(topic));
          const topics = [...group.topics.filter(isSeen), ...refusedTopics(hidden, TOPIC_REFUSED.errorCode)];
          return { ...group, topics };
        }),
        ...refused.map(({ groupId }) => ({ groupId, errorCode: GROUP_REFUSED.errorCode })),
      ],
    }));
  }),

  guardOf(
    FindCoordinator,
    ['DESCRIBE GROUP', 'DESCRIBE TRANSACTIONAL_ID', 'CLUSTER_ACTION CLUSTER'],
    (access, request, next, call) => {
      const { keyType, key, coordinatorKeys } = request;
      const [group, transaction, share] = [0, 1, 2];
      if (keyType === share && call.apiVersion >= SHARE_KEYS_SINCE) {
        if (access.mayOnCluster('CLUSTER_ACTION CLUSTER')) return next(request);
        return refusal(FindCoordinator, request, call, ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      }
      if (keyType !== group && keyType !== transaction) return next(request);
      const need = keyType === group ? 'DESCRIBE GROUP' : 'DESCRIBE TRANSACTIONAL_ID';
      const errorCode = keyType === group ? GROUP_REFUSED.errorCode : ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
      if (call.apiVersion < MANY_KEYS_SINCE) {
        return access.may(need, key) ? next(request) : refusal(FindCoordinator, request, call, errorCode);
      }
      const { allowed, refused } = access.split(need, coordinatorKeys, (each) => each);
      return changed(next({ ...request, coordinatorKeys: allowed }), ({ coordinators = [], ...rest }) => ({
        ...rest,
        coordinators: [
          ...coordinators,
          ...refused.map((each) => ({ key: each, errorCode, nodeId: -1, host: '', port: -1 })),
        ],
      }));
    },
    'depends on the key type; CLUSTER_ACTION for share coordinators',
  ),

  guardOf(DescribeGroups, ['DESCRIBE GROUP'], (access, request, next) => {
    const { allowed, refused } = access.split('DESCRIBE GROUP', request.groups, (groupId) => groupId);
    return changed(next({ ...request, groups: allowed }), ({ groups, ...rest }) => ({
      ...rest,
      groups: [
        ...refused.map((groupId) => ({ groupId, ...GROUP_REFUSED })),
        ...withOperations(access, request, groups),
      ],
    }));
  }),

  guardOf(
    ListGroups,
    ['DESCRIBE CLUSTER', 'DESCRIBE GROUP'],
    (access, request, next) => {
      if (access.mayOnCluster('DESCRIBE CLUSTER', false)) return next(request);
      return changed(next(request), ({ groups, ...rest }) => ({
        ...rest,
        groups: groups.filter(({ groupId }) => access.may('DESCRIBE GROUP', groupId, false)),
      }));
    },
    'either one; other groups are omitted',
  ),

  guardOf(DeleteGroups, ['DELETE GROUP'], (access, request, next) => {
    const { allowed, refused } = access.split('DELETE GROUP', [...new Set(request.groupsNames)], (groupId) => groupId);
    return changed(next({ ...request, groupsNames: allowed }), ({ results, ...rest }) => ({
      ...rest,
      results: [...results, ...refused.map((groupId) => ({ groupId, errorCode: GROUP_REFUSED.errorCode }))],
    }));
  }),

  guardOf(OffsetDelete, ['DELETE GROUP', 'READ TOPIC'], (access, request, next, call) => {
    if (!access.may('DELETE GROUP', request.groupId)) {
      return refusal(OffsetDelete, request, call, GROUP_REFUSED.errorCode);
    }
    const { allowed, refused } = access.split('READ TOPIC', request.topics, ({ name }) => name);
    return changed(next({ ...request, topics: allowed }), ({ topics, ...rest }) => ({
      ...rest,
      topics:
        rest.errorCode !== ErrorCode.NONE
          ? topics
          : [
              ...topics,
              ...refused.map(({ name, partitions }) => ({
                name,
                partitions: partitions.map(({ partitionIndex }) => ({
                  partitionIndex,
                  errorCode: TOPIC_REFUSED.errorCode,
                })),
              })),
            ],
    }));
  }),

  guardOf(ConsumerGroupHeartbeat, ['READ GROUP', 'DESCRIBE TOPIC'], (access, request, next, call) => {
    const errorCode = access.may('READ GROUP', request.groupId)
      ? subscriptionProblem(access, request.subscribedTopicNames)
      : GROUP_REFUSED.errorCode;
    return errorCode === ErrorCode.NONE ? next(request) : refusal(ConsumerGroupHeartbeat, request, call, errorCode);
  }),

  guardOf(ConsumerGroupDescribe, ['DESCRIBE GROUP', 'DESCRIBE TOPIC'], (access, request, next) => {
    const { allowed, refused } = access.split('DESCRIBE GROUP', request.groupIds, (groupId) => groupId);
    return changed(next({ ...request, groupIds: allowed }), ({ groups, ...rest }) => ({
      ...rest,
      groups: [
        ...refused.map((groupId) => ({ groupId, ...GROUP_REFUSED })),
        ...withOperations(access, request, groups).map((group) =>
          seenGroup(
            access,
            group,
            group.members.flatMap(({ assignment, targetAssignment }) => [
              ...assignment.topicPartitions,
              ...targetAssignment.topicPartitions,
            ]),
          ),
        ),
      ],
    }));
  }),
];

function nameIn(image: ClusterImage, apiVersion: number) {
  return ({ name, topicId }: { readonly name: string; readonly topicId: string }): string | undefined =>
    apiVersion >= TOPIC_IDS_SINCE ? image.topicById(topicId)?.name : name;
}

/** A member may only subscribe to topics that it may describe. */
export function subscriptionProblem(
  access: Access<'DESCRIBE TOPIC' | 'READ GROUP'>,
  names: readonly string[] | null,
): number {
  const isSeen = (names ?? []).every((name) => access.may('DESCRIBE TOPIC', name));
  return isSeen ? ErrorCode.NONE : TOPIC_REFUSED.errorCode;
}

export function withOperations<G extends { readonly groupId: string; readonly errorCode: number }>(
  access: Access,
  { includeAuthorizedOperations }: { readonly includeAuthorizedOperations: boolean },
  groups: readonly G[],
): readonly G[] {
  if (!includeAuthorizedOperations) return groups;
  return groups.map((group) =>
    group.errorCode === ErrorCode.NONE
      ? { ...group, authorizedOperations: access.operationsOn('GROUP', group.groupId) }
      : group,
  );
}

/** A group is not described at all if its members are assigned topics that the caller may not describe. */
export function seenGroup<G extends { readonly groupId: string }>(
  access: Access<'DESCRIBE GROUP' | 'DESCRIBE TOPIC'>,
  group: G,
  assigned: readonly { readonly topicName: string }[],
): G | { readonly groupId: string; readonly errorCode: number; readonly errorMessage: string } {
  if (assigned.every(({ topicName }) => access.may('DESCRIBE TOPIC', topicName))) return group;
  const errorMessage = 'The group has described topic(s) that the client is not authorized to describe.';
  return { groupId: group.groupId, errorCode: TOPIC_REFUSED.errorCode, errorMessage };
}
