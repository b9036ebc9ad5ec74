import {
  CONSUMER_OFFSETS_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
} from '../../controller/topic-name.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { FindCoordinator } from '../../protocol/messages/10-find-coordinator.ts';
import type { ResponseInput } from '../../protocol/schema.ts';
import { handlerOf } from '../dispatch/handler.ts';
import type { RequestCall } from '../requests/request-call.ts';
import type { BrokerServices } from '../services.ts';

/**
 * FindCoordinator 0–6: returns the coordinator of a group, a transactional id or (v6) a share partition, whose key is
 * "group:topicId:partition". v4+ supports multiple keys. The internal topics are created on first use.
 */
const GROUP = 0;
const TRANSACTION = 1;
const SHARE = 2;
const SHARE_SINCE = 6;
const SHARE_KEY = /^.*[^ \t:].*:[A-Za-z0-9_-]{22}:\d{1,10}$/s;

interface Coordinator {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export const findCoordinatorHandler = handlerOf(FindCoordinator, async (broker, request, call) => {
  const isMany = call.apiVersion >= 4;
  const keys = isMany ? request.coordinatorKeys : [request.key];
  const coordinators = await Promise.all(
    keys.map(async (key) => ({ key, found: await find(broker, call, request.keyType, key) })),
  );
  if (isMany) return { coordinators: coordinators.map(({ key, found }) => ({ key, ...found })) };
  const { found } = coordinators[0]!;
  // Kafka's message for success in versions with a single coordinator.
  const errorMessage = found.errorCode === ErrorCode.NONE ? 'NONE' : found.errorMessage;
  return { ...found, errorMessage } satisfies ResponseInput<typeof FindCoordinator>;
});

async function find(broker: BrokerServices, call: RequestCall, keyType: number, key: string): Promise<Coordinator> {
  const kind = kindOf(broker, keyType, key);
  if (kind === null) return none(ErrorCode.INVALID_REQUEST, 'Unknown coordinator type.');
  if (keyType === TRANSACTION && key === '')
    return none(ErrorCode.INVALID_REQUEST, 'The transactional id must not be empty.');
  if (keyType === SHARE && (call.apiVersion < SHARE_SINCE || !SHARE_KEY.test(key))) {
    return none(ErrorCode.INVALID_REQUEST, 'A share partition key must have the form groupId:topicId:partition.');
  }
  const mayUse = broker.topicCreation.revealsAtOnce || broker.image.topics.has(kind.topic);
  const exists = (await kind.ensure()) && mayUse;
  const partition = broker.image.topics.get(kind.topic)?.partitions[kind.partition()];
  const leader = exists ? (partition?.leader ?? -1) : -1;
  const endPoint = broker.endPointOf(leader, call.listenerName);
  if (endPoint === null) return none(ErrorCode.COORDINATOR_NOT_AVAILABLE, null);
  const { host, port } = endPoint;
  return { nodeId: leader, host, port, errorCode: ErrorCode.NONE, errorMessage: null };
}

interface CoordinatorKind {
  readonly topic: string;
  /** Call this after the topic exists, because the result depends on its actual partition count. */
  readonly partition: () => number;
  /** True when the topic exists now. */
  readonly ensure: () => Promise<boolean>;
}

function kindOf(broker: BrokerServices, keyType: number, key: string): CoordinatorKind | null {
  const { topicCreation, groups, transactions, shares } = broker;
  switch (keyType) {
    case GROUP:
      return {
        topic: CONSUMER_OFFSETS_TOPIC,
        partition: () => groups.partitionOf(key),
        ensure: () => topicCreation.ensureOffsetsTopic(),
      };
    case TRANSACTION:
      return {
        topic: TRANSACTION_STATE_TOPIC,
        partition: () => transactions.partitionOf(key),
        ensure: () => topicCreation.ensureTransactionTopic(),
      };
    case SHARE:
      return {
        topic: SHARE_GROUP_STATE_TOPIC,
        partition: () => shares.partitionOf(key),
        ensure: () => topicCreation.ensureShareStateTopic(),
      };
    default:
      return null;
  }
}

function none(errorCode: number, errorMessage: string | null): Coordinator {
  return { nodeId: -1, host: '', port: -1, errorCode, errorMessage };
}
