import { ErrorCode } from '../../protocol/errors.ts';
import { DescribeGroups } from '../../protocol/messages/15-describe-groups.ts';
import { ListGroups } from '../../protocol/messages/16-list-groups.ts';
import { DeleteGroups } from '../../protocol/messages/42-delete-groups.ts';
import { ConsumerGroupDescribe } from '../../protocol/messages/69-consumer-group-describe.ts';
import { ShareGroupDescribe } from '../../protocol/messages/77-share-group-describe.ts';
import type { Link } from '../../rpc/link.ts';
import { decodeAssignment } from '../consumer/consumer-protocol.ts';
import type { TopicPartition } from '../consumer/topic-partition.ts';
import type { AdminCalls, CallOptions } from './admin-calls.ts';
import { asPart, type ItemResult, type ItemResults, isUnsupported, partValue } from './parts.ts';

/** A classic, consumer (KIP-848) or share (KIP-932) group. */
export interface GroupListing {
  readonly groupId: string;
  readonly protocolType: string;
  readonly state: string;
  readonly type: string;
}

export interface GroupMemberDescription {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly host: string;
  readonly partitions: readonly TopicPartition[];
  /** The member epoch, or null in a classic group. */
  readonly epoch: number | null;
  /** The target assignment, or null if the coordinator does not report it. */
  readonly targetPartitions: readonly TopicPartition[] | null;
}

export type GroupType = 'Classic' | 'Consumer' | 'Share';

export interface GroupDescription {
  readonly type: GroupType;
  readonly groupId: string;
  readonly state: string;
  readonly protocolType: string;
  readonly assignor: string;
  readonly coordinator: number;
  readonly members: readonly GroupMemberDescription[];
  /** The group epoch, or null for a classic group. `targetEpoch` is the epoch of the target assignment. */
  readonly epoch: number | null;
  readonly targetEpoch: number | null;
}

/** Selects groups by state, type or protocol type, such as `Stable`, `Classic` and `consumer`. Default: all groups. */
export interface GroupFilter extends CallOptions {
  readonly states?: readonly string[];
  readonly types?: readonly string[];
  readonly protocolTypes?: readonly string[];
}

/** Rejects if any broker fails. */
export async function listGroups(calls: AdminCalls, filter: GroupFilter): Promise<readonly GroupListing[]> {
  const byBroker = await listGroupsEach(calls, filter);
  const groups = new Map<string, GroupListing>();
  for (const nodeId of byBroker.keys())
    for (const group of partValue(byBroker, nodeId)) groups.set(group.groupId, group);
  return [...groups.values()].sort((a, b) => (a.groupId < b.groupId ? -1 : 1));
}

/** Results are keyed by the ID of the coordinating broker. */
export async function listGroupsEach(
  calls: AdminCalls,
  filter: GroupFilter,
): Promise<ItemResults<readonly GroupListing[]>> {
  const { states = [], types = [], protocolTypes = [] } = filter;
  const { brokers } = await calls.retrying('describe cluster', () => calls.describeCluster(), filter.timeoutMs);
  const versionMin = states.length > 0 ? 4 : 0;
  const wantedTypes = types.map((type) => type.toLowerCase());
  const nodeIds = brokers.map(({ nodeId }) => String(nodeId));
  return calls.each<readonly GroupListing[]>(nodeIds, filter, async (left, settle) => {
    const ask = async (nodeId: string): Promise<ItemResult<readonly GroupListing[]>> => {
      const body = { statesFilter: states, typesFilter: types };
      const { errorCode, groups } = await calls.atBroker(Number(nodeId), ListGroups, body, { versionMin });
      const refusal = calls.refusal(errorCode, `groups of broker ${nodeId}`);
      if (refusal !== null) return refusal;
      return groups
        .map(({ groupId, protocolType, groupState, groupType }) => ({
          groupId,
          protocolType,
          state: groupState,
          // Brokers before ListGroups v5 have only classic groups, and ignore the filter.
          type: groupType || 'classic',
        }))
        .filter(({ type }) => types.length === 0 || wantedTypes.includes(type.toLowerCase()))
        .filter(({ protocolType }) => protocolTypes.length === 0 || protocolTypes.includes(protocolType));
    };
    await Promise.all(left.map(async (nodeId) => settle(nodeId, await ask(nodeId).catch(asPart))));
  });
}

/** Rejects with the first group error. */
export async function describeGroups(
  calls: AdminCalls,
  groupIds: readonly string[],
): Promise<readonly GroupDescription[]> {
  const described = await describeGroupsEach(calls, groupIds, {});
  return groupIds.map((groupId) => partValue(described, groupId));
}

/**
 * Each group type has its own API, so this sends one request per coordinator and type. A group that no API knows is
 * described as Dead.
 */
export function describeGroupsEach(
  calls: AdminCalls,
  groupIds: readonly string[],
  options: CallOptions,
): Promise<ItemResults<GroupDescription>> {
  return calls.eachAtCoordinator('group', groupIds, options, async (link, ids, coordinator) => {
    const described = new Map<string, ItemResult<GroupDescription>>();
    for (const ask of [asConsumerGroups, asShareGroups, asClassicGroups]) {
      const left = ids.filter((id) => !described.has(id));
      if (left.length === 0) break;
      for (const [id, result] of await ask(calls, link, left, coordinator)) described.set(id, result);
    }
    return described;
  });
}

/** Error codes that mean the group is of another type, or the broker does not support this type. */
const NOT_OF_THIS_KIND: readonly number[] = [
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.UNSUPPORTED_VERSION,
  ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
];

interface Assignment {
  readonly topicPartitions: readonly { readonly topicName: string; readonly partitions: readonly number[] }[];
}

function partitionsIn({ topicPartitions }: Assignment): TopicPartition[] {
  return topicPartitions.flatMap(({ topicName, partitions }) =>
    partitions.map((partition) => ({ topic: topicName, partition })),
  );
}

interface NewDescription {
  readonly groupId: string;
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly groupState: string;
  readonly groupEpoch: number;
  readonly assignmentEpoch: number;
  readonly assignorName: string;
  readonly members: readonly {
    readonly memberId: string;
    readonly instanceId?: string | null;
    readonly clientId: string;
    readonly clientHost: string;
    readonly memberEpoch: number;
    readonly assignment: Assignment;
    readonly targetAssignment?: Assignment;
  }[];
}

/** Omits groups of other types. Returns nothing if the broker lacks the API. */
async function asNewGroups(
  calls: AdminCalls,
  { type, protocolType, coordinator }: Pick<GroupDescription, 'type' | 'protocolType' | 'coordinator'>,
  ask: () => Promise<{ readonly groups: readonly NewDescription[] }>,
): Promise<ItemResults<GroupDescription>> {
  const described = new Map<string, ItemResult<GroupDescription>>();
  let groups: readonly NewDescription[];
  try {
    groups = (await ask()).groups;
  } catch (error) {
    if (isUnsupported(error)) return described;
    throw error;
  }
  for (const group of groups) {
    if (NOT_OF_THIS_KIND.includes(group.errorCode)) continue;
    const refusal = calls.refusal(group.errorCode, `group ${group.groupId}`, group.errorMessage);
    const description = {
      groupId: group.groupId,
      type,
      state: group.groupState,
      protocolType,
      assignor: group.assignorName,
      coordinator,
      members: group.members.map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.instanceId ?? null,
        clientId: member.clientId,
        host: member.clientHost,
        partitions: partitionsIn(member.assignment),
        epoch: member.memberEpoch,
        targetPartitions: member.targetAssignment === undefined ? null : partitionsIn(member.targetAssignment),
      })),
      epoch: group.groupEpoch,
      targetEpoch: group.assignmentEpoch,
    };
    described.set(group.groupId, refusal ?? description);
  }
  return described;
}

function asConsumerGroups(calls: AdminCalls, link: Link, groupIds: readonly string[], coordinator: number) {
  const body = { groupIds, includeAuthorizedOperations: false };
  const kind = { type: 'Consumer', protocolType: 'consumer', coordinator } as const;
  return asNewGroups(calls, kind, () => calls.at(link, ConsumerGroupDescribe, body));
}

function asShareGroups(calls: AdminCalls, link: Link, groupIds: readonly string[], coordinator: number) {
  const body = { groupIds, includeAuthorizedOperations: false };
  const kind = { type: 'Share', protocolType: 'share', coordinator } as const;
  return asNewGroups(calls, kind, () => calls.at(link, ShareGroupDescribe, body));
}

async function asClassicGroups(
  calls: AdminCalls,
  link: Link,
  groupIds: readonly string[],
  coordinator: number,
): Promise<ItemResults<GroupDescription>> {
  const { groups } = await calls.at(link, DescribeGroups, { groups: groupIds });
  const described = groups.map((group): [string, ItemResult<GroupDescription>] => {
    const { groupId } = group;
    const isAbsent = group.errorCode === ErrorCode.GROUP_ID_NOT_FOUND;
    const refusal = isAbsent ? null : calls.refusal(group.errorCode, `group ${groupId}`, group.errorMessage);
    if (refusal !== null) return [groupId, refusal];
    const description: GroupDescription = {
      groupId,
      type: 'Classic',
      state: isAbsent ? 'Dead' : group.groupState,
      protocolType: group.protocolType,
      assignor: group.protocolData,
      coordinator,
      members: group.members.map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        host: member.clientHost,
        partitions: group.protocolType === 'consumer' ? decodeAssignment(member.memberAssignment) : [],
        epoch: null,
        targetPartitions: null,
      })),
      epoch: null,
      targetEpoch: null,
    };
    return [groupId, description];
  });
  return new Map(described);
}

/** Rejects with the first group error. */
export async function deleteGroups(calls: AdminCalls, groupIds: readonly string[]): Promise<void> {
  for (const groupId of groupIds) partValue(await deleteGroupsEach(calls, [groupId], {}), groupId);
}

export function deleteGroupsEach(
  calls: AdminCalls,
  groupIds: readonly string[],
  options: CallOptions,
): Promise<ItemResults<true>> {
  return calls.eachAtCoordinator('group', groupIds, options, async (link, ids) => {
    const { results } = await calls.at(link, DeleteGroups, { groupsNames: ids });
    return new Map(
      results.map((each) => [each.groupId, calls.refusal(each.errorCode, `group ${each.groupId}`) ?? true]),
    );
  });
}
