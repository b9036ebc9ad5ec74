import type { PartitionOffset } from '../consumer/offsets.ts';
import type { TopicPartition } from '../consumer/topic-partition.ts';
import type { CallOptions } from './admin-calls.ts';
import { ClusterAdmin } from './cluster-admin.ts';
import {
  alterGroupOffsets,
  alterShareGroupOffsets,
  type CommittedOffset,
  deleteGroupOffsetsEach,
  deleteShareGroupOffsetsEach,
  listGroupOffsets,
  listGroupOffsetsEach,
  listShareGroupOffsets,
  listShareGroupOffsetsEach,
  type ShareGroupOffset,
} from './group-positions.ts';
import {
  deleteGroups,
  deleteGroupsEach,
  describeGroups,
  describeGroupsEach,
  type GroupDescription,
  type GroupFilter,
  type GroupListing,
  listGroups,
  listGroupsEach,
} from './groups.ts';
import { allValues, type ItemResults } from './parts.ts';

/** The methods of `Admin` for groups and their offsets. */
export class GroupAdmin extends ClusterAdmin {
  /**
   * Lists classic, consumer and share groups.
   *
   * @param filter The states and types to list. Default: all.
   * @returns The groups, sorted by ID.
   */
  listGroups(filter: GroupFilter = {}): Promise<readonly GroupListing[]> {
    return listGroups(this.calls, filter);
  }

  /** Like {@link GroupAdmin.listGroups}, with a result or an error per broker ID. */
  listGroupsEach(filter: GroupFilter = {}): Promise<ItemResults<readonly GroupListing[]>> {
    return listGroupsEach(this.calls, filter);
  }

  /**
   * Describes the state, members and assignments of groups of any type.
   *
   * @param groupIds The group IDs.
   * @returns One description per group. A group that does not exist has the state `Dead`.
   */
  describeGroups(groupIds: readonly string[]): Promise<readonly GroupDescription[]> {
    return describeGroups(this.calls, groupIds);
  }

  /** Like {@link GroupAdmin.describeGroups}, with a result or an error per group ID. */
  describeGroupsEach(groupIds: readonly string[], options: CallOptions = {}): Promise<ItemResults<GroupDescription>> {
    return describeGroupsEach(this.calls, groupIds, options);
  }

  /**
   * Deletes groups of any type, and their offsets.
   *
   * @param groupIds The group IDs.
   * @throws ClientError NON_EMPTY_GROUP if a group has members.
   */
  deleteGroups(groupIds: readonly string[]): Promise<void> {
    return deleteGroups(this.calls, groupIds);
  }

  /** Like {@link GroupAdmin.deleteGroups}, with `true` or an error per group ID. */
  deleteGroupsEach(groupIds: readonly string[], options: CallOptions = {}): Promise<ItemResults<true>> {
    return deleteGroupsEach(this.calls, groupIds, options);
  }

  /**
   * Lists the committed offsets of a group.
   *
   * @param groupId The group ID.
   * @param partitions The partitions. Default: all with a committed offset.
   * @returns The offsets by `topic-partition`.
   */
  listConsumerGroupOffsets(
    groupId: string,
    partitions: readonly TopicPartition[] | null = null,
  ): Promise<ReadonlyMap<string, CommittedOffset>> {
    return listGroupOffsets(this.calls, groupId, partitions);
  }

  /** Lists all committed offsets of several groups, with a result or an error per group ID. */
  listConsumerGroupOffsetsEach(
    groupIds: readonly string[],
    options: CallOptions = {},
  ): Promise<ItemResults<ReadonlyMap<string, CommittedOffset>>> {
    return listGroupOffsetsEach(this.calls, groupIds, options);
  }

  /**
   * Deletes committed offsets.
   *
   * @param groupId The group ID.
   * @param partitions The partitions.
   * @param options The time limit.
   * @throws ClientError GROUP_SUBSCRIBED_TO_TOPIC if the group still consumes one of the topics.
   */
  async deleteConsumerGroupOffsets(
    groupId: string,
    partitions: readonly TopicPartition[],
    options: CallOptions = {},
  ): Promise<void> {
    allValues(await this.deleteConsumerGroupOffsetsEach(groupId, partitions, options));
  }

  /** Like {@link GroupAdmin.deleteConsumerGroupOffsets}, with `true` or an error per `topic-partition`. */
  deleteConsumerGroupOffsetsEach(
    groupId: string,
    partitions: readonly TopicPartition[],
    options: CallOptions = {},
  ): Promise<ItemResults<true>> {
    return deleteGroupOffsetsEach(this.calls, groupId, partitions, options);
  }

  /**
   * Sets the committed offsets of a group.
   *
   * @param groupId The group ID.
   * @param offsets The next offset to consume in each partition.
   * @throws ClientError NON_EMPTY_GROUP if the group has members.
   */
  alterConsumerGroupOffsets(groupId: string, offsets: readonly PartitionOffset[]): Promise<void> {
    return alterGroupOffsets(this.calls, groupId, offsets);
  }

  /**
   * Lists the start offsets of a share group. All records before a start offset are finished.
   *
   * @param groupId The group ID.
   * @returns The start offset and lag by `topic-partition`.
   */
  listShareGroupOffsets(groupId: string): Promise<ReadonlyMap<string, ShareGroupOffset>> {
    return listShareGroupOffsets(this.calls, groupId);
  }

  /** Like {@link GroupAdmin.listShareGroupOffsets} for several groups, with a result or an error per group and partition. */
  listShareGroupOffsetsEach(
    groupIds: readonly string[],
    options: CallOptions = {},
  ): Promise<ItemResults<ItemResults<ShareGroupOffset>>> {
    return listShareGroupOffsetsEach(this.calls, groupIds, options);
  }

  /**
   * Deletes the start offsets of a share group, which must have no members.
   *
   * @param groupId The group ID.
   * @param topics The topic names.
   * @param options The time limit.
   */
  async deleteShareGroupOffsets(groupId: string, topics: readonly string[], options: CallOptions = {}): Promise<void> {
    allValues(await this.deleteShareGroupOffsetsEach(groupId, topics, options));
  }

  /** Like {@link GroupAdmin.deleteShareGroupOffsets}, with `true` or an error per topic name. */
  deleteShareGroupOffsetsEach(
    groupId: string,
    topics: readonly string[],
    options: CallOptions = {},
  ): Promise<ItemResults<true>> {
    return deleteShareGroupOffsetsEach(this.calls, groupId, topics, options);
  }

  /**
   * Sets the start offsets of a share group, which must have no members.
   *
   * @param groupId The group ID.
   * @param offsets The new start offset of each partition.
   */
  alterShareGroupOffsets(groupId: string, offsets: readonly PartitionOffset[]): Promise<void> {
    return alterShareGroupOffsets(this.calls, groupId, offsets);
  }
}
