/**
 * Decides who handles each Kafka API: the learner's program, or mqlab's broker. Any other API is rejected, so that no
 * response describes the broker's own empty logs.
 */
import { type Handler, handlerOf } from '@mqlab/core/broker/dispatch/handler.ts';
import { findCoordinatorHandler } from '@mqlab/core/broker/handlers/10-find-coordinator.ts';
import { initProducerIdHandler } from '@mqlab/core/broker/handlers/22-init-producer-id.ts';
import { errorResponseWith } from '@mqlab/core/protocol/error-responses.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { FindCoordinator } from '@mqlab/core/protocol/messages/10-find-coordinator.ts';
import { InitProducerId } from '@mqlab/core/protocol/messages/22-init-producer-id.ts';
import { SINCE } from '../host/stages.ts';
import { fetchHandler } from './fetch.ts';
import { groupOffsetHandlers } from './group-offsets.ts';
import { listOffsetsHandlers } from './list-offsets.ts';
import { type Backend, Logs } from './logs.ts';
import { MESSAGES, type Message, type Report } from './messages.ts';
import { produceHandler } from './produce.ts';
import { singleTopicHandlers } from './single-topic.ts';

const BROKER_APIS = [
  ...['ApiVersions', 'SaslHandshake', 'SaslAuthenticate', 'DescribeCluster', 'DescribeQuorum', 'Metadata'],
  ...['CreateTopics', 'DeleteTopics', 'CreatePartitions', 'DescribeTopicPartitions', 'ListPartitionReassignments'],
  ...['DescribeConfigs', 'ListConfigResources', 'JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup'],
  ...['ListGroups', 'DescribeGroups', 'ConsumerGroupDescribe', 'ShareGroupDescribe'],
];
const OFFSET_APIS = ['OffsetCommit', 'OffsetFetch', 'OffsetDelete', 'DeleteGroups'];
const TRANSACTION_COORDINATOR = 1;

export function handlerAdapter(backend: Backend, stage: number): (handler: Handler) => Handler {
  const { report } = backend;
  const logs = new Logs(backend);
  const replacements = [
    produceHandler(logs, stage >= SINCE.idempotence),
    fetchHandler(logs),
    ...listOffsetsHandlers(logs),
    ...withoutTransactions(report),
    ...(stage >= SINCE.partitions ? [] : singleTopicHandlers(report)),
    ...(stage >= SINCE.groups ? groupOffsetHandlers(backend, logs) : []),
  ];
  const kept = stage >= SINCE.groups ? BROKER_APIS : [...BROKER_APIS, ...OFFSET_APIS];
  return (handler) => {
    const { key, name } = handler.api;
    const replacement = replacements.find(({ api }) => api.key === key);
    if (replacement !== undefined || kept.includes(name)) return replacement ?? handler;
    const message = MESSAGES.unsupported(name === 'ConsumerGroupHeartbeat' ? 'group.protocol=consumer' : name);
    return rejecting(handler, ErrorCode.UNSUPPORTED_VERSION, message, report);
  };
}

function withoutTransactions(report: Report): Handler[] {
  // librdkafka retries other errors of FindCoordinator until its timeout.
  const errorCode = ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  const unless = (isTransactional: boolean, handler: Handler): Handler =>
    isTransactional ? rejecting(handler, errorCode, MESSAGES.noTransactions(), report) : handler;
  return [
    handlerOf(FindCoordinator, (broker, request, call) =>
      unless(request.keyType === TRANSACTION_COORDINATOR, findCoordinatorHandler).handle(broker, request, call),
    ),
    handlerOf(InitProducerId, (broker, request, call) =>
      unless(request.transactionalId !== null, initProducerIdHandler).handle(broker, request, call),
    ),
  ];
}

function rejecting({ api }: Handler, errorCode: number, message: Message, report: Report): Handler {
  return {
    api,
    handle: (_, request, { apiVersion }) => {
      report(message);
      return errorResponseWith(api.key, request, apiVersion, { errorCode, errorMessage: message.en });
    },
  };
}
