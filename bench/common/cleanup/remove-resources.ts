/** The requests that remove a run's transactions, groups and topics. Something that does not exist counts as removed. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { AdminCalls } from '@mqlab/core/client/admin/admin-calls.ts';
import { deleteGroups, describeGroups } from '@mqlab/core/client/admin/groups.ts';
import { fenceProducer } from '@mqlab/core/client/admin/transactions.ts';
import { ClientError } from '@mqlab/core/client/client-error.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { Metadata } from '@mqlab/core/protocol/messages/03-metadata.ts';
import { LeaveGroup } from '@mqlab/core/protocol/messages/13-leave-group.ts';
import { DeleteTopics } from '@mqlab/core/protocol/messages/20-delete-topics.ts';
import { ConsumerGroupHeartbeat } from '@mqlab/core/protocol/messages/68-consumer-group-heartbeat.ts';
import { ZERO_UUID } from '@mqlab/core/protocol/writer.ts';
import type { Journal, Kind } from './journal.ts';

/** A member that is still joining is not listed and has to time out. The longest session in the labs is 60 s. */
const GROUP_MS_MAX = 75_000;
const PROPAGATION_MS_MAX = 10_000;
const TOPICS_PER_REQUEST = 100;
/** A request that was in flight can create a topic again after it was deleted. */
const ROUNDS_MAX = 3;
const POLL_MS = 50;
const LEAVE_GROUP_EPOCH = -1;

function hasCode(error: unknown, code: number): boolean {
  return error instanceof ClientError && error.code === code;
}

/**
 * Removes each name from the cluster, and then from the journal. A failure does not stop the others.
 *
 * @param isAnotherRuns The run may have had other credentials, so a name that these cannot access may still exist.
 * @throws The first failure.
 */
export async function removeAll(calls: AdminCalls, journal: Journal, isAnotherRuns = false): Promise<void> {
  if (journal.isEmpty) return;
  // If the cluster is unreachable, fail after one timeout instead of one per step.
  await calls.retrying('describe cluster', () => calls.describeCluster());
  const errors: unknown[] = [];
  const removeEach = (kind: Kind, remove: typeof deleteGroup, isNotOurs: (name: string, error: unknown) => unknown) =>
    Promise.all(
      journal.namesOf(kind).map(async (name) => {
        try {
          await remove(calls, name);
        } catch (error) {
          if (isAnotherRuns || !(await isNotOurs(name, error))) return errors.push(error);
        }
        return journal.set(kind, name, false);
      }),
    );
  // An open transaction can hold offsets of a group, so transactions go first. Without the permission to fence a
  // producer, the run cannot have started one.
  await removeEach('transactional id', abortTransaction, (_, error) =>
    hasCode(error, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED),
  );
  await removeEach(
    'group',
    deleteGroup,
    (name, error) => hasCode(error, ErrorCode.GROUP_AUTHORIZATION_FAILED) && isInaccessible(calls, name),
  );
  await removeTopics(calls, journal).catch((error) => errors.push(error));
  if (errors.length > 0) throw errors[0];
}

async function removeTopics(calls: AdminCalls, journal: Journal): Promise<void> {
  const all = journal.namesOf('topic');
  for (let round = 0, names = all; names.length > 0; round++, names = journal.namesOf('topic')) {
    if (round === ROUNDS_MAX) throw new Error('the brokers still list topics that were deleted');
    for (let at = 0; at < names.length; at += TOPICS_PER_REQUEST) {
      await deleteTopics(calls, names.slice(at, at + TOPICS_PER_REQUEST), (name) => journal.set('topic', name, false));
    }
    for (const name of await listedTopics(calls, all)) journal.set('topic', name, true);
  }
}

/** Kafka cannot delete a transactional id. The id expires after `transactional.id.expiration.ms`. */
async function abortTransaction(calls: AdminCalls, transactionalId: string): Promise<void> {
  await fenceProducer(calls, transactionalId);
}

/** Removes the group's members first, so that it does not have to wait for their sessions to time out. */
async function deleteGroup(calls: AdminCalls, groupId: string): Promise<void> {
  const deadline = performance.now() + GROUP_MS_MAX;
  for (;;) {
    try {
      return await deleteGroups(calls, [groupId]);
    } catch (error) {
      if (hasCode(error, ErrorCode.GROUP_ID_NOT_FOUND)) return;
      if (!hasCode(error, ErrorCode.NON_EMPTY_GROUP) || performance.now() > deadline) throw error;
    }
    if ((await removeMembers(calls, groupId)) === 0) await sleep(10 * POLL_MS);
    await sleep(POLL_MS);
  }
}

/** Read implies Describe, so the run cannot have created a group that it may not describe. */
function isInaccessible(calls: AdminCalls, groupId: string): Promise<boolean> {
  return describeGroups(calls, [groupId]).then(
    () => false,
    (error) => hasCode(error, ErrorCode.GROUP_AUTHORIZATION_FAILED),
  );
}

/** Returns the number of members. Error codes are ignored: the next DeleteGroups shows whether a member is left. */
async function removeMembers(calls: AdminCalls, groupId: string): Promise<number> {
  const [group] = await describeGroups(calls, [groupId]);
  const members = group?.members ?? [];
  await calls.atCoordinator('group', groupId, async (link) => {
    for (const { memberId, groupInstanceId } of members) {
      await calls.at(link, LeaveGroup, { groupId, memberId, members: [{ memberId, groupInstanceId }] });
      if (group?.type !== 'Consumer') continue;
      await calls.at(link, ConsumerGroupHeartbeat, { groupId, memberId, memberEpoch: LEAVE_GROUP_EPOCH });
    }
  });
  return members.length;
}

/** Calls `onDeleted` for each topic that is gone, also if another one cannot be deleted. */
export function deleteTopics(
  calls: AdminCalls,
  names: readonly string[],
  onDeleted: (name: string) => void,
): Promise<void> {
  return calls.retrying('delete topics', async () => {
    const { responses } = await calls.atController(DeleteTopics, {
      topics: names.map((name) => ({ name, topicId: ZERO_UUID })),
      topicNames: names,
      timeoutMs: calls.config['request.timeout.ms'],
    });
    const isGone = ({ errorCode }: { errorCode: number }): boolean =>
      errorCode === ErrorCode.NONE || errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    for (const each of responses) if (isGone(each)) onDeleted(each.name!);
    for (const each of responses)
      if (!isGone(each)) calls.check(each.errorCode, `topic ${each.name}`, each.errorMessage);
  });
}

/** Waits until no broker lists the deleted topics. Returns those that a broker still lists after the timeout. */
async function listedTopics(calls: AdminCalls, names: readonly string[]): Promise<readonly string[]> {
  const deadline = performance.now() + PROPAGATION_MS_MAX;
  const request = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false };
  const listedBy = async (nodeId: number): Promise<string[]> => {
    // A broker that is down lists nothing, and learns of the deletion when it starts.
    const options = { versionMin: 4, timeoutMs: PROPAGATION_MS_MAX };
    const response = await calls.atBroker(nodeId, Metadata, request, options).catch(() => null);
    return response?.topics.filter(({ partitions }) => partitions.length > 0).map(({ name }) => name!) ?? [];
  };
  for (; ; await sleep(POLL_MS)) {
    const listed = (await Promise.all(calls.connections.nodeIds().map(listedBy))).flat();
    if (listed.length === 0 || performance.now() > deadline) return listed;
  }
}
