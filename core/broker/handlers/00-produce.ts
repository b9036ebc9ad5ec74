import { isInternalTopic } from '../../controller/topic-name.ts';
import type { AppendResult, RecordError } from '../../log/append-result.ts';
import { ErrorCode, errorOf } from '../../protocol/errors.ts';
import { Produce } from '../../protocol/messages/00-produce.ts';
import { BATCH_HEADER_BYTES, RecordBatch } from '../../protocol/record-batch.ts';
import type { ResponseInput } from '../../protocol/schema.ts';
import type { Partition } from '../../replica/partition.ts';
import { currentLeader, missingReplicaError } from '../dispatch/current-leader.ts';
import { type Answer, handlerOf, NoResponse } from '../dispatch/handler.ts';
import type { RequestCall } from '../requests/request-call.ts';
import type { BrokerServices } from '../services.ts';
import { topicMetrics } from '../telemetry/metrics.ts';
import { type VerifiedWrites, type WriteCheck, withVerifiedWrites } from '../transactions/produce-verification.ts';

/**
 * Produce 3–13: appends one batch to each partition.
 *
 * The batch is appended synchronously from the received bytes. acks=1 responds immediately, or after the fsync if
 * flush.messages requires one. acks=−1 responds when the high watermark passes the batch, or with REQUEST_TIMED_OUT.
 * acks=0 has no response, so an error closes the connection.
 *
 * While a request waits for its replicas, the connection's next Produce request is appended, so that one follower fetch
 * carries several batches. Kafka handles one request at a time.
 *
 * Transactional batches are verified first (`transactions/produce-verification.ts`). v7 allows zstd. v10 returns the
 * current leader with NOT_LEADER_OR_FOLLOWER. v12 adds the partition to the transaction implicitly (KIP-890). v13 uses
 * topic ids.
 */
interface PartitionOutcome {
  readonly index: number;
  readonly partition: Partition | null;
  errorCode: number;
  errorMessage: string | null;
  readonly recordErrors: readonly RecordError[];
  readonly firstOffset: number;
  /** The high watermark that acks=−1 waits for. */
  readonly endOffset: number;
  readonly logAppendTimeMs: number;
  readonly logStartOffset: number;
  readonly flushed: Promise<void> | null;
  /** The leadership term in which the batch was appended. */
  readonly tenure: number;
}

interface TopicOutcome {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: PartitionOutcome[];
}

const ZSTD_SINCE = 7;
const TOPIC_IDS_SINCE = 13;
/** Errors with which Kafka returns no log start offset. */
const WITHOUT_LOG_START: ReadonlySet<number> = new Set([
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

export const produceHandler = handlerOf(Produce, (broker, request, call) =>
  withVerifiedWrites(broker, request, call, (verified) => appendAll(broker, verified, call)),
);

function appendAll(
  broker: BrokerServices,
  { request, checkWrite }: VerifiedWrites,
  call: RequestCall,
): Answer<typeof Produce> | Promise<Answer<typeof Produce>> {
  const { acks } = request;
  const acksAreValid = acks === 0 || acks === 1 || acks === -1;
  const outcomes: PartitionOutcome[] = [];
  const topics = request.topicData.map((topic): TopicOutcome => {
    const name = call.apiVersion >= TOPIC_IDS_SINCE ? broker.image.topicById(topic.topicId)?.name : topic.name;
    return {
      name: name ?? topic.name,
      topicId: topic.topicId,
      partitions: topic.partitionData.map(({ index, records }) => {
        let outcome: PartitionOutcome;
        if (!acksAreValid) outcome = failure(index, ErrorCode.INVALID_REQUIRED_ACKS);
        else if (name === undefined) outcome = failure(index, ErrorCode.UNKNOWN_TOPIC_ID);
        else outcome = appendOne(broker, call, checkWrite, name, index, records, acks);
        outcomes.push(outcome);
        return outcome;
      }),
    };
  });
  if (acks === 0) {
    call.throttle.exempt();
    chargeBytes(broker, call);
    const failed = outcomes.find((each) => each.errorCode !== ErrorCode.NONE);
    return new NoResponse(failed === undefined ? null : `produce with acks=0 failed: ${failed.errorMessage}`);
  }
  const flushes = outcomes.filter((each) => each.flushed !== null);
  const isDone = () => acks === 1 || outcomes.every(isCommitted);
  if (flushes.length === 0 && isDone()) {
    if (acks === -1) for (const outcome of outcomes) settle(outcome);
    return response(broker, topics, call);
  }
  const { produce, request: requestTime } = broker.quotas;
  // A throttle starts with the response, and must hold back the next request.
  if (broker.pipelinesProduce && flushes.length === 0 && !produce.isEnabled && !requestTime.isEnabled) {
    call.connection.pipeline?.(isProduceFrame);
  }
  return afterwards();

  async function afterwards(): Promise<ResponseInput<typeof Produce>> {
    for (const outcome of flushes) {
      try {
        await outcome.flushed;
      } catch {
        outcome.errorCode = ErrorCode.KAFKA_STORAGE_ERROR;
      }
    }
    if (!isDone()) {
      const waiting = outcomes.filter((each) => !isCommitted(each)).map((each) => each.partition!);
      await broker.purgatory.park({
        partitions: waiting,
        timeoutMs: Math.max(0, request.timeoutMs),
        connection: call.connection,
        isSatisfied: isDone,
      });
    }
    if (acks === -1) for (const outcome of outcomes) settle(outcome);
    return response(broker, topics, call);
  }
}

export function isProduceFrame(frame: Buffer): boolean {
  return frame.readInt16BE(0) === Produce.key;
}

function appendOne(
  broker: BrokerServices,
  call: RequestCall,
  checkWrite: WriteCheck,
  topic: string,
  index: number,
  records: Buffer | null,
  acks: number,
): PartitionOutcome {
  const partition = broker.replicas.partition(topic, index);
  const absence = partition === undefined ? missingReplicaError(broker.image, topic, index) : ErrorCode.NONE;
  if (absence === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return failure(index, absence);
  if (isInternalTopic(topic)) {
    return failure(index, ErrorCode.INVALID_TOPIC_EXCEPTION, `Clients may not write to the internal topic ${topic}.`);
  }
  if (records === null) return failure(index, ErrorCode.INVALID_RECORD, 'Exactly one record batch is expected.');
  if (partition === undefined) return failure(index, absence);
  if (records.length >= BATCH_HEADER_BYTES) {
    const batch = new RecordBatch(records);
    if (batch.compression === 'zstd' && call.apiVersion < ZSTD_SINCE) {
      return failure(index, ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, 'zstd requires Produce v7 or later.');
    }
    if (batch.isTransactional) {
      const refused = checkWrite(topic, index);
      if (refused !== ErrorCode.NONE) return failure(index, refused);
    }
  }
  const { result, flushed, tenure } = partition.append(records, acks, 'client');
  if (result.kind === 'rejected') return refusedAppend(index, partition, result);
  broker.metrics.bytesProduced += records.length;
  broker.metrics.batchesProduced++;
  const count = result.lastOffset - result.firstOffset + 1;
  broker.metrics.recordsProduced += count;
  const counts = topicMetrics(broker.metrics, topic);
  counts.records += count;
  counts.bytesProduced += records.length;
  return {
    index,
    partition,
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    recordErrors: [],
    firstOffset: result.firstOffset,
    endOffset: result.lastOffset + 1,
    logAppendTimeMs: result.logAppendTimeMs,
    logStartOffset: partition.log.logStartOffset,
    flushed,
    tenure,
  };
}

function refusedAppend(
  index: number,
  partition: Partition,
  result: Extract<AppendResult, { kind: 'rejected' }>,
): PartitionOutcome {
  const failed = failure(index, result.errorCode, result.message === '' ? null : result.message);
  const isOfLog =
    !WITHOUT_LOG_START.has(result.errorCode) &&
    (result.errorCode !== ErrorCode.INVALID_RECORD || result.recordErrors.length > 0);
  const logStartOffset = isOfLog ? partition.log.logStartOffset : -1;
  return { ...failed, partition, recordErrors: result.recordErrors, logStartOffset };
}

function failure(index: number, errorCode: number, errorMessage: string | null = null): PartitionOutcome {
  return {
    index,
    partition: null,
    errorCode,
    errorMessage: errorMessage ?? errorOf(errorCode).message,
    recordErrors: [],
    firstOffset: -1,
    endOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset: -1,
    flushed: null,
    tenure: -1,
  };
}

/** Whether the write is committed or has failed. */
function isCommitted(outcome: PartitionOutcome): boolean {
  if (outcome.errorCode !== ErrorCode.NONE || outcome.partition === null) return true;
  return outcome.partition.commitState(outcome.tenure, outcome.endOffset) !== null;
}

/** Sets the final outcome after the wait. */
function settle(outcome: PartitionOutcome): void {
  const { partition } = outcome;
  if (outcome.errorCode !== ErrorCode.NONE || partition === null) return;
  outcome.errorCode = partition.commitState(outcome.tenure, outcome.endOffset) ?? ErrorCode.REQUEST_TIMED_OUT;
}

function response(
  broker: BrokerServices,
  topics: readonly TopicOutcome[],
  call: RequestCall,
): ResponseInput<typeof Produce> {
  chargeBytes(broker, call);
  let newLeaders: Set<number> | null = null;
  return {
    responses: topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitionResponses: partitions.map((outcome) => {
        const isOk = outcome.errorCode === ErrorCode.NONE;
        const leader =
          outcome.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER
            ? currentLeader(broker, name, outcome.index)
            : undefined;
        if (leader !== undefined) (newLeaders ??= new Set()).add(leader.leaderId);
        return {
          index: outcome.index,
          errorCode: outcome.errorCode,
          baseOffset: isOk ? outcome.firstOffset : -1,
          logAppendTimeMs: isOk ? outcome.logAppendTimeMs : -1,
          logStartOffset: outcome.logStartOffset,
          recordErrors: outcome.recordErrors.map(({ batchIndex, message }) => ({
            batchIndex,
            batchIndexErrorMessage: message,
          })),
          errorMessage: isOk ? null : outcome.errorMessage,
          currentLeader: leader,
        };
      }),
    })),
    nodeEndpoints: newLeaders === null ? undefined : nodeEndpoints(broker, call, newLeaders),
  };
}

/** The records are in the log already, so the client is throttled after the response. */
function chargeBytes(broker: BrokerServices, call: RequestCall): void {
  const { produce } = broker.quotas;
  if (!produce.isEnabled) return;
  call.throttle.atLeast(produce.record(call.throttle.holder, call.frameBytes, broker.clock.monotonic()));
}

/** The addresses of the leaders named in a response. */
export function nodeEndpoints(broker: BrokerServices, call: RequestCall, leaders: ReadonlySet<number>) {
  const found: { nodeId: number; host: string; port: number; rack: string | null }[] = [];
  for (const nodeId of leaders) {
    const endPoint = broker.endPointOf(nodeId, call.listenerName);
    if (endPoint === null) continue;
    const rack = broker.image.brokers.get(nodeId)?.rack ?? null;
    found.push({ nodeId, host: endPoint.host, port: endPoint.port, rack });
  }
  return found;
}
