import type { ClusterImage } from '../../controller/image.ts';
import { TRANSACTION_STATE_TOPIC } from '../../controller/topic-name.ts';
import { type Clock, sleep } from '../../ports/clock.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { AddPartitionsToTxn } from '../../protocol/messages/24-add-partitions-to-txn.ts';
import { RpcError } from '../../rpc/rpc-error.ts';
import { groupBy } from '../../support/lists.ts';
import type { TopicPartition } from '../../transactions/transaction.ts';
import type { TransactionCoordinator } from '../../transactions/transaction-coordinator.ts';
import { BrokerBatches, type BrokerCalls } from '../broker-calls.ts';
import { beginVerification, type Write, type WritePermission, type Writer } from './write-permission.ts';

/**
 * Checks with the transaction coordinator whether partitions may be written to (KIP-890), like Kafka's
 * AddPartitionsToTxnManager.
 *
 * Older producers add each partition themselves, and the broker verifies that. For newer ones (Produce v12,
 * TxnOffsetCommit v5), the broker adds the partition on the first write. A remote coordinator is queried with batched
 * AddPartitionsToTxn v4+ requests.
 *
 * Invariant: a new verification begins before each request to the coordinator, including retries. Retries wait for the
 * producer's previous transaction to end, and that end invalidates earlier verifications.
 */
interface TransactionVerifierParts {
  readonly nodeId: number;
  readonly image: ClusterImage;
  readonly transactions: TransactionCoordinator;
  readonly calls: BrokerCalls;
  readonly clock: Clock;
  /** request.timeout.ms */
  readonly timeoutMs: number;
  /** add.partitions.to.txn.retry.backoff.ms and …max.ms: while the end of the previous transaction is pending. */
  readonly retryBackoffMs: number;
  readonly retryMsMax: number;
}

interface Item {
  readonly writer: Writer;
  readonly partitions: readonly TopicPartition[];
  readonly settle: (errorCodes: readonly number[]) => void;
}

const TRANSACTION_VERSION_OF_IMPLICIT_ADD = 2;
/** The first version for brokers. */
const MANY_SINCE = 4;
const TRANSACTIONS_MAX = 500;
const WAITING_MAX = 10_000;
const CHANNEL = 'transactions';

export class TransactionVerifier {
  private readonly parts: TransactionVerifierParts;
  private readonly batches: BrokerBatches<Item>;

  constructor(parts: TransactionVerifierParts) {
    this.parts = parts;
    this.batches = new BrokerBatches({
      keyOf: ({ writer }) => writer.transactionalId,
      send: (brokerId, items) => this.send(brokerId, items),
      itemsMax: TRANSACTIONS_MAX,
      waitingMax: WAITING_MAX,
    });
  }

  /** −1: the transactional id has no coordinator at the moment. */
  private coordinatorOf(transactionalId: string): number {
    const index = this.parts.transactions.partitionOf(transactionalId);
    return this.parts.image.topics.get(TRANSACTION_STATE_TOPIC)?.partitions[index]?.leader ?? -1;
  }

  /** Returns null if another broker must be queried, or the partition must be added first. */
  verifyNow(writer: Writer, write: Write): WritePermission | null {
    const { transactions, nodeId, clock } = this.parts;
    const { transactionalId, producer, addsImplicitly } = writer;
    const { producers } = write.partition.log;
    if (transactionalId === '') return { errorCode: ErrorCode.INVALID_REQUEST, pending: null };
    if (producers.isFenced(producer.producerId, producer.producerEpoch)) {
      return { errorCode: ErrorCode.INVALID_PRODUCER_EPOCH, pending: null };
    }
    if (this.coordinatorOf(transactionalId) !== nodeId) return null;
    const errorCode = transactions.verify(transactionalId, producer, [write.partition]);
    if (errorCode !== ErrorCode.NONE && addsImplicitly) return null;
    return { errorCode, pending: beginVerification(write, writer, clock.now()) };
  }

  /**
   * Verifies the partitions, or adds them. Retries for a while when the previous transaction of the id is still ending.
   */
  async verify(writer: Writer, writes: readonly Write[]): Promise<readonly WritePermission[]> {
    const { clock, retryBackoffMs, retryMsMax } = this.parts;
    const partitions = writes.map(({ partition }) => partition);
    const deadlineMs = clock.monotonic() + retryMsMax;
    for (;;) {
      const pending = writes.map((write) => beginVerification(write, writer, clock.now()));
      const errorCodes = await this.ask(writer, partitions);
      const mustRetry = writer.addsImplicitly && errorCodes.includes(ErrorCode.CONCURRENT_TRANSACTIONS);
      if (!mustRetry || clock.monotonic() >= deadlineMs) {
        return pending.map((each, i) => ({ errorCode: errorCodes[i]!, pending: each }));
      }
      await sleep(clock, retryBackoffMs);
    }
  }

  /** NONE or a Kafka error code for each. */
  private ask(writer: Writer, partitions: readonly TopicPartition[]): Promise<readonly number[]> {
    const all = (errorCode: number): readonly number[] => partitions.map(() => errorCode);
    const coordinator = this.coordinatorOf(writer.transactionalId);
    if (coordinator < 0) return Promise.resolve(all(ErrorCode.COORDINATOR_NOT_AVAILABLE));
    if (coordinator === this.parts.nodeId) return this.askHere(writer, partitions);
    return new Promise((settle) => {
      if (!this.batches.add(coordinator, { writer, partitions, settle }))
        settle(all(ErrorCode.COORDINATOR_NOT_AVAILABLE));
    });
  }

  private async askHere(
    { transactionalId, producer, addsImplicitly }: Writer,
    partitions: readonly TopicPartition[],
  ): Promise<readonly number[]> {
    const { transactions } = this.parts;
    if (!addsImplicitly) return partitions.map((each) => transactions.verify(transactionalId, producer, [each]));
    const version = TRANSACTION_VERSION_OF_IMPLICIT_ADD;
    const errorCode = await transactions.addPartitions(transactionalId, producer, partitions, version);
    return partitions.map(() => errorCode);
  }

  private async send(brokerId: number, items: readonly Item[]): Promise<void> {
    const { calls, timeoutMs } = this.parts;
    const answers = new Map<string, Map<string, number>>();
    let failure: number = ErrorCode.NETWORK_EXCEPTION;
    try {
      const { errorCode, resultsByTransaction } = await calls.send(
        brokerId,
        AddPartitionsToTxn,
        { transactions: items.map(requestOf) },
        { timeoutMs, channel: CHANNEL },
      );
      // This broker is not authorized, which the client cannot fix.
      failure = errorCode === ErrorCode.NONE ? ErrorCode.UNKNOWN_SERVER_ERROR : ErrorCode.INVALID_TXN_STATE;
      for (const { transactionalId, topicResults } of resultsByTransaction) {
        const codes = new Map<string, number>();
        for (const { name, resultsByPartition } of topicResults) {
          for (const each of resultsByPartition) codes.set(`${each.partitionIndex} ${name}`, each.partitionErrorCode);
        }
        answers.set(transactionalId, codes);
      }
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
    }
    for (const { writer, partitions, settle } of items) {
      const codes = answers.get(writer.transactionalId);
      settle(partitions.map(({ topic, partition }) => codes?.get(`${partition} ${topic}`) ?? failure));
    }
  }
}

function requestOf({ writer: { transactionalId, producer, addsImplicitly }, partitions }: Item) {
  const byTopic = groupBy(
    partitions,
    ({ topic }) => topic,
    ({ partition }) => partition,
  );
  const topics = [...byTopic].map(([name, indexes]) => ({ name, partitions: indexes }));
  return { transactionalId, ...producer, verifyOnly: !addsImplicitly, topics };
}

/** The transaction version that a request version implies. Only brokers send v4+, for implicit adds. */
export function versionOfAdd(apiVersion: number): number {
  return apiVersion >= MANY_SINCE ? TRANSACTION_VERSION_OF_IMPLICIT_ADD : 0;
}

export interface WriteAbilities {
  /** The broker adds partitions for this client, and the client retries CONCURRENT_TRANSACTIONS. */
  readonly addsImplicitly: boolean;
  /** The client supports TRANSACTION_ABORTABLE. */
  readonly knowsAbortable: boolean;
}

/** Translates a coordinator's error into one that the client's version has. */
export function writeErrorOf(errorCode: number, { addsImplicitly, knowsAbortable }: WriteAbilities): number {
  switch (errorCode) {
    case ErrorCode.PRODUCER_FENCED:
      return ErrorCode.INVALID_PRODUCER_EPOCH;
    case ErrorCode.TRANSACTION_ABORTABLE:
      return knowsAbortable ? ErrorCode.TRANSACTION_ABORTABLE : ErrorCode.INVALID_TXN_STATE;
    case ErrorCode.CONCURRENT_TRANSACTIONS:
      return addsImplicitly ? errorCode : ErrorCode.NOT_ENOUGH_REPLICAS;
    // A retriable error that does not make the client refresh its metadata.
    case ErrorCode.NETWORK_EXCEPTION:
    case ErrorCode.NOT_COORDINATOR:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
      return ErrorCode.NOT_ENOUGH_REPLICAS;
    default:
      return errorCode;
  }
}
