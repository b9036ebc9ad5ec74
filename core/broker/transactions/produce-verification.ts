import type { ClusterImage } from '../../controller/image.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import type { Produce } from '../../protocol/messages/00-produce.ts';
import { BATCH_HEADER_BYTES, RecordBatch } from '../../protocol/record-batch.ts';
import type { RequestOf } from '../../protocol/schema.ts';
import type { Partition } from '../../replica/partition.ts';
import type { ReplicaManager } from '../../replica/replica-manager.ts';
import type { ProducerIdAndEpoch } from '../../transactions/transitions.ts';
import type { Settings } from '../config/settings.ts';
import type { RequestCall } from '../requests/request-call.ts';
import { type TransactionVerifier, type WriteAbilities, writeErrorOf } from './transaction-verifier.ts';
import { isInTransaction, permissionError, type Write, type WritePermission } from './write-permission.ts';

/**
 * Verifies the transactional batches of a Produce request before they are appended.
 *
 * Verification is usually synchronous: the transaction is already open in the log, or this broker is its coordinator.
 * Otherwise the batches are copied while the coordinator is queried, and are appended only if the transaction has not
 * ended since. With transaction.partition.verification.enable=false, requests before v12 are not verified, as before
 * KIP-890.
 */
const ABORTABLE_SINCE = 11;
const IMPLICIT_SINCE = 12;

type ProduceRequest = RequestOf<typeof Produce>;

/** Returns NONE, or the error for a transactional batch to that partition. */
export type WriteCheck = (topic: string, partition: number) => number;

const NOT_IN_TRANSACTION: WriteCheck = () => ErrorCode.INVALID_TXN_STATE;
const MANY_PRODUCERS: WriteCheck = () => ErrorCode.INVALID_PRODUCER_ID_MAPPING;
const UNVERIFIED: WriteCheck = () => ErrorCode.NONE;

interface Broker {
  readonly settings: Settings;
  readonly image: ClusterImage;
  readonly replicas: ReplicaManager;
  readonly transactionVerifier: TransactionVerifier;
}

interface Writes {
  readonly producer: ProducerIdAndEpoch;
  /** Only the writes to partitions that this broker leads. */
  readonly writes: readonly Write[];
}

export interface VerifiedWrites {
  readonly checkWrite: WriteCheck;
  /** Holds copies of the batches if the coordinator was queried, because the frame's memory has been reused by then. */
  readonly request: ProduceRequest;
}

/** `append` must append before its first await, because a permission is valid only in the current tick. */
export function withVerifiedWrites<A>(
  broker: Broker,
  request: ProduceRequest,
  call: RequestCall,
  append: (verified: VerifiedWrites) => A | Promise<A>,
): A | Promise<A> {
  const { transactionalId } = request;
  if (transactionalId === null) return append({ checkWrite: NOT_IN_TRANSACTION, request });
  const found = writesOf(broker, request, call);
  if (found === null) return append({ checkWrite: NOT_IN_TRANSACTION, request });
  if (found === 'many producers') return append({ checkWrite: MANY_PRODUCERS, request });
  const { producer, writes } = found;
  const addsImplicitly = call.apiVersion >= IMPLICIT_SINCE;
  const abilities = { addsImplicitly, knowsAbortable: call.apiVersion >= ABORTABLE_SINCE };
  if (!addsImplicitly && !broker.settings.boolean('transaction.partition.verification.enable')) {
    return append({ checkWrite: UNVERIFIED, request });
  }
  const writer = { transactionalId, producer, addsImplicitly };
  const permissions = new Map<Partition, WritePermission>();
  const toVerify: Write[] = [];
  for (const write of writes) {
    if (isInTransaction(write.partition, producer)) continue;
    const permission = broker.transactionVerifier.verifyNow(writer, write);
    if (permission === null) toVerify.push(write);
    else permissions.set(write.partition, permission);
  }
  const checkWrite = checkOf(broker, producer, permissions, abilities);
  if (toVerify.length === 0) return append({ checkWrite, request });
  const kept = withCopies(request);
  return broker.transactionVerifier.verify(writer, toVerify).then((given) => {
    toVerify.forEach(({ partition }, i) => {
      permissions.set(partition, given[i]!);
    });
    return append({ checkWrite, request: kept });
  });
}

function checkOf(
  broker: Broker,
  producer: ProducerIdAndEpoch,
  permissions: ReadonlyMap<Partition, WritePermission>,
  abilities: WriteAbilities,
): WriteCheck {
  return (topic, index) => {
    const partition = broker.replicas.partition(topic, index);
    if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const problem = partition.check(-1);
    if (problem !== ErrorCode.NONE) return problem;
    if (isInTransaction(partition, producer)) return ErrorCode.NONE;
    const permission = permissions.get(partition);
    // Another broker was the leader when the request arrived.
    return permission === undefined
      ? ErrorCode.NOT_LEADER_OR_FOLLOWER
      : writeErrorOf(permissionError(permission, partition, producer), abilities);
  };
}

/** The transactional writes to partitions that this broker leads, or null if there are none. */
function writesOf(broker: Broker, request: ProduceRequest, call: RequestCall): Writes | 'many producers' | null {
  let producer: ProducerIdAndEpoch | null = null;
  const writes: Write[] = [];
  for (const { name, topicId, partitionData } of request.topicData) {
    const topic = call.apiVersion >= 13 ? broker.image.topicById(topicId)?.name : name;
    for (const { index, records } of partitionData) {
      if (records === null || records.length < BATCH_HEADER_BYTES) continue;
      const batch = new RecordBatch(records);
      if (!batch.isTransactional) continue;
      const { producerId, producerEpoch, baseSequence } = batch;
      if (producer === null) producer = { producerId, producerEpoch };
      else if (producer.producerId !== producerId || producer.producerEpoch !== producerEpoch) return 'many producers';
      const partition = topic === undefined ? undefined : broker.replicas.partition(topic, index);
      if (partition?.check(-1) === ErrorCode.NONE) writes.push({ partition, baseSequence });
    }
  }
  return producer === null ? null : { producer, writes };
}

function withCopies(request: ProduceRequest): ProduceRequest {
  return {
    ...request,
    topicData: request.topicData.map((topic) => ({
      ...topic,
      partitionData: topic.partitionData.map((each) => ({
        ...each,
        records: each.records === null ? null : Buffer.from(each.records),
      })),
    })),
  };
}
