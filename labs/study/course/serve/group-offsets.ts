/**
 * JoinGroup, OffsetCommit, OffsetFetch and DeleteGroups, for a program that stores and fences committed offsets.
 *
 * Invariant: the coordinator never sees an offset. It gets each commit with -1 instead, so that it checks the member,
 * and remembers the group, its partitions and their metadata strings. A commit of an earlier generation bypasses it,
 * because fencing that is the program's job.
 */
import { type Handler, handlerOf } from '@mqlab/core/broker/dispatch/handler.ts';
import { commitOffsets, fetchOffsets, joinGroup } from '@mqlab/core/broker/groups/group-requests.ts';
import { groupContext, topicLookup } from '@mqlab/core/broker/groups/request-context.ts';
import type { ClusterImage } from '@mqlab/core/controller/image.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { OffsetCommit } from '@mqlab/core/protocol/messages/08-offset-commit.ts';
import { OffsetFetch } from '@mqlab/core/protocol/messages/09-offset-fetch.ts';
import { JoinGroup } from '@mqlab/core/protocol/messages/11-join-group.ts';
import { DeleteGroups } from '@mqlab/core/protocol/messages/42-delete-groups.ts';
import type { Success } from '../host/protocol.ts';
import { Generations, groupRequest } from './generations.ts';
import type { Backend, Log, Logs } from './logs.ts';
import { mapPartitions } from './topic-results.ts';

const { NONE } = ErrorCode;
const HIDDEN = { committedOffset: -1, committedLeaderEpoch: -1 };

/** A message has the name or the id, depending on its version. */
interface Topic {
  readonly name?: string;
  readonly topicId?: string;
  readonly partitions: readonly { readonly partitionIndex: number }[];
}

export function groupOffsetHandlers(backend: Backend, logs: Logs): Handler[] {
  const { mapping } = backend;
  const generations = new Generations(backend);
  return [
    handlerOf(JoinGroup, async ({ groups }, request, call) => {
      const response = await joinGroup(groups, request, groupContext(call));
      // If this fails, the next commit tries again.
      if (response.errorCode === NONE) await generations.join(mapping.nameOf(request.groupId), response.generationId!);
      return response;
    }),
    commitHandler(backend, logs, generations),
    committedHandler(backend, logs),
    handlerOf(DeleteGroups, async ({ groups }, { groupsNames }) => {
      const results = groupsNames.map(async (groupId) => {
        const errorCode = await groups.deleteGroup(groupId);
        if (errorCode === NONE) mapping.deleteGroup(groupId);
        await mapping.saved;
        return { groupId, errorCode };
      });
      return { results: await Promise.all(results) };
    }),
  ];
}

function commitHandler(backend: Backend, logs: Logs, generations: Generations): Handler {
  return handlerOf(OffsetCommit, async ({ groups, image }, request, call) => {
    const group = backend.mapping.nameOf(request.groupId);
    const id = request.generationIdOrMemberEpoch;
    const [newest, ...earlier] = generations.of(group);
    const stale = id < 0 || id === newest?.id ? undefined : earlier.find((each) => each.id === id)?.joined;
    const errorCodes = new Map<object, number>();
    let joined: Success<'join'> | number = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    if (stale !== undefined) {
      // The program can fence it only if it knows of the rebalance.
      joined = await generations.join(group, newest!.id);
      if (typeof joined !== 'number') joined = await stale;
    } else {
      const topics = request.topics.map((topic) => ({
        ...topic,
        partitions: topic.partitions.map((each) => ({ ...each, ...HIDDEN })),
      }));
      const checked = await commitOffsets(groups, topicLookup(image), { ...request, topics }, groupContext(call));
      const codes = checked.topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode));
      if (!codes.includes(NONE)) return checked;
      for (const [at, each] of request.topics.flatMap(({ partitions }) => partitions).entries())
        errorCodes.set(each, codes[at]!);
      // If the group has rebalanced in the meantime, the client retries.
      const [now] = generations.of(group);
      if (now === newest || now?.id === id) joined = await generations.join(group, id);
    }

    const commit = async (log: Log | number, offset: number): Promise<number> => {
      if (typeof log === 'number') return log;
      if (typeof joined === 'number') return joined;
      if (offset < 0) return ErrorCode.OFFSET_OUT_OF_RANGE;
      const { generation } = joined;
      const result = await groupRequest(backend, { type: 'commit', group, generation, partition: log.number, offset });
      return typeof result === 'number' ? result : NONE;
    };
    return {
      topics: await mapPartitions(request.topics, async (topic, each) => {
        const { partitionIndex, committedOffset } = each;
        const log = logOf(logs, image, topic, partitionIndex);
        return { partitionIndex, errorCode: errorCodes.get(each) || (await commit(log, committedOffset)) };
      }),
    };
  });
}

function committedHandler(backend: Backend, logs: Logs): Handler {
  return handlerOf(OffsetFetch, async ({ groups, image }, request, call) => {
    /** Clients retry only if the error is on the group. */
    async function withOffsets<Of extends Topic>(groupId: string, known: readonly Of[] = [], errorCode: number = NONE) {
      const group = backend.mapping.nameOf(groupId);
      const topics = await mapPartitions(known, async (topic, each): Promise<Of['partitions'][number]> => {
        const log = logOf(logs, image, topic, each.partitionIndex);
        if (typeof log === 'number' || errorCode !== NONE) return each;
        const result = await groupRequest(backend, { type: 'committed', group, partition: log.number });
        if (typeof result === 'number') errorCode = result;
        return { ...each, ...(typeof result === 'number' ? { errorCode } : { committedOffset: result.offset }) };
      });
      return { errorCode, topics };
    }
    const response = fetchOffsets(groups, topicLookup(image), request, groupContext(call));
    if (response.groups === undefined) return withOffsets(request.groupId, response.topics, response.errorCode);
    const results = response.groups.map(async ({ groupId, topics, errorCode }) => ({
      groupId,
      ...(await withOffsets(groupId!, topics, errorCode)),
    }));
    return { groups: await Promise.all(results) };
  });
}

function logOf(logs: Logs, image: ClusterImage, { name, topicId }: Topic, index: number): Log | number {
  return logs.find(name ? image.topics.get(name) : image.topicById(topicId ?? ''), index, !name);
}
