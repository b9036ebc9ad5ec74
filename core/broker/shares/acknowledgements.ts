import { ErrorCode } from '../../protocol/errors.ts';
import type { Outcome } from '../../shares/held-share-partition.ts';
import { type AcknowledgementBatch, AcknowledgeType } from '../../shares/share-partition.ts';
import type { SessionPartition } from '../../shares/share-sessions.ts';
import type { Access } from '../security/access.ts';
import type { BrokerServices } from '../services.ts';
import { outcomeOf } from './share-reader.ts';

/** Validates the acknowledgements of ShareFetch and ShareAcknowledge and applies them to the share partitions. */
interface AcknowledgementRequest {
  readonly groupId: string;
  readonly memberId: string;
  readonly apiVersion: number;
  readonly isRenewAck: boolean;
  readonly topics: readonly {
    readonly topicId: string;
    readonly partitions: readonly {
      readonly partitionIndex: number;
      readonly acknowledgementBatches: readonly AcknowledgementBatch[];
    }[];
  }[];
}

export interface Acknowledged extends SessionPartition {
  readonly outcome: Outcome;
}

const RENEW_SINCE = 2;
const DONE = outcomeOf(ErrorCode.NONE);

/**
 * Resolves when every acknowledgement is persisted or rejected. A request without acknowledgements has an empty result.
 */
export async function acknowledge(
  broker: BrokerServices,
  request: AcknowledgementRequest,
  access?: Access,
): Promise<readonly Acknowledged[]> {
  const typeMax = request.apiVersion >= RENEW_SINCE ? AcknowledgeType.RENEW : AcknowledgeType.REJECT;
  const acknowledged = await Promise.all(
    request.topics.flatMap(({ topicId, partitions }) =>
      partitions.map(async ({ partitionIndex: partition, acknowledgementBatches: batches }) => {
        const name = { topicId, partition };
        const outcome = await acknowledgePartition(broker, request, name, batches, typeMax, access);
        return { ...name, outcome, isEmpty: batches.length === 0 };
      }),
    ),
  );
  const hasSome = acknowledged.some(({ isEmpty }) => !isEmpty);
  return acknowledged.filter(({ isEmpty, outcome }) => hasSome || !isEmpty || outcome.errorCode !== ErrorCode.NONE);
}

function acknowledgePartition(
  broker: BrokerServices,
  request: AcknowledgementRequest,
  { topicId, partition }: SessionPartition,
  batches: readonly AcknowledgementBatch[],
  typeMax: number,
  access: Access | undefined,
): Outcome | Promise<Outcome> {
  const topic = broker.image.topicById(topicId);
  if (topic === undefined) return outcomeOf(ErrorCode.UNKNOWN_TOPIC_ID);
  if (!areValid(batches, typeMax, request.isRenewAck)) return outcomeOf(ErrorCode.INVALID_REQUEST);
  if (access?.may('READ TOPIC', topic.name) === false) return outcomeOf(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  const log = broker.replicas.partition(topic.name, partition);
  // Nothing was acquired on this broker. As in Kafka, also when another broker leads the partition.
  if (log === undefined) return outcomeOf(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  if (batches.length === 0) return DONE;
  const held = broker.sharePartitions.get(request.groupId, topicId, partition);
  if (held === undefined) return outcomeOf(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  const problem = log.check(held.leaderEpoch);
  if (problem !== ErrorCode.NONE) {
    held.fence();
    return outcomeOf(problem);
  }
  return held.acknowledge(request.memberId, batches);
}

/**
 * Batches must be ascending, with one type or one for each offset, all types valid, and renewals only in requests that
 * announce them.
 */
function areValid(batches: readonly AcknowledgementBatch[], typeMax: number, isRenewAck: boolean): boolean {
  let lastEnd = -1;
  for (const { firstOffset, lastOffset, acknowledgeTypes } of batches) {
    if (firstOffset > lastOffset || firstOffset < lastEnd) return false;
    if (acknowledgeTypes.length === 0) return false;
    if (acknowledgeTypes.length > 1 && acknowledgeTypes.length !== lastOffset - firstOffset + 1) return false;
    if (acknowledgeTypes.some((type) => type < 0 || type > typeMax)) return false;
    if (acknowledgeTypes.includes(AcknowledgeType.RENEW) && !isRenewAck) return false;
    lastEnd = lastOffset;
  }
  return true;
}

/**
 * Ends the session of a member: releases its records, and closes the group's share partitions after the last session.
 */
export function endSession(broker: BrokerServices, groupId: string, memberId: string): void {
  const session = broker.shareSessions.remove(groupId, memberId);
  if (session === undefined) return;
  const releases = session
    .partitions()
    .map(({ topicId, partition }) => broker.sharePartitions.get(groupId, topicId, partition)?.release(memberId));
  void Promise.all(releases).then(() => {
    if (!broker.shareSessions.hasGroup(groupId)) broker.sharePartitions.closeGroup(groupId);
  });
}
