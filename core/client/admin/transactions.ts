import { InitProducerId } from '../../protocol/messages/22-init-producer-id.ts';
import { WriteTxnMarkers } from '../../protocol/messages/27-write-txn-markers.ts';
import { DescribeProducers } from '../../protocol/messages/61-describe-producers.ts';
import { DescribeTransactions } from '../../protocol/messages/65-describe-transactions.ts';
import { ListTransactions } from '../../protocol/messages/66-list-transactions.ts';
import type { TopicPartition } from '../consumer/topic-partition.ts';
import type { AdminCalls } from './admin-calls.ts';

/** A transactional ID and its state on the coordinator (KIP-664). */
export interface TransactionListing {
  readonly coordinator: number;
  readonly transactionalId: string;
  readonly producerId: number;
  readonly state: string;
}

export interface TransactionDescription extends TransactionListing {
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  /** -1 if no transaction is open. */
  readonly startTimeMs: number;
  readonly partitions: readonly TopicPartition[];
}

export interface ActiveProducer {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly lastSequence: number;
  readonly lastTimestamp: number;
  /** -1 if no coordinator has written a marker for this producer. */
  readonly coordinatorEpoch: number;
  /** -1 if the producer has no open transaction in this partition. */
  readonly transactionStartOffset: number;
}

export type ProducerToAbort = Pick<ActiveProducer, 'producerId' | 'producerEpoch' | 'coordinatorEpoch'>;

export interface TransactionFilter {
  /** Lists only transactions that have been open for longer than this. */
  readonly longerThanMs?: number;
  /** An RE2 pattern that must match the whole transactional ID. */
  readonly pattern?: string;
}

export async function listTransactions(
  calls: AdminCalls,
  filter: TransactionFilter = {},
): Promise<readonly TransactionListing[]> {
  const { brokers } = await calls.retrying('describe cluster', () => calls.describeCluster());
  // An older version would drop the filter and list every transaction.
  const versionMin = filter.pattern !== undefined ? 2 : (filter.longerThanMs ?? -1) >= 0 ? 1 : 0;
  const listed: TransactionListing[] = [];
  for (const { nodeId } of brokers) {
    const found = await calls.retrying('list transactions', async () => {
      const response = await calls.atBroker(
        nodeId,
        ListTransactions,
        {
          stateFilters: [],
          producerIdFilters: [],
          durationFilter: filter.longerThanMs ?? -1,
          transactionalIdPattern: filter.pattern ?? null,
        },
        { versionMin },
      );
      calls.check(response.errorCode, `transactions of broker ${nodeId}`);
      return response.transactionStates;
    });
    for (const { transactionalId, producerId, transactionState } of found)
      listed.push({ coordinator: nodeId, transactionalId, producerId, state: transactionState });
  }
  return listed.sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1));
}

export async function describeTransaction(calls: AdminCalls, transactionalId: string): Promise<TransactionDescription> {
  let described: TransactionDescription | null = null;
  await calls.atCoordinator('transaction', transactionalId, async (link, coordinator) => {
    const response = await calls.at(link, DescribeTransactions, { transactionalIds: [transactionalId] });
    for (const each of response.transactionStates) {
      calls.check(each.errorCode, `transactional id ${transactionalId}`);
      described = {
        coordinator,
        transactionalId,
        producerId: each.producerId,
        producerEpoch: each.producerEpoch,
        state: each.transactionState,
        timeoutMs: each.transactionTimeoutMs,
        startTimeMs: each.transactionStartTimeMs,
        partitions: each.topics.flatMap(({ topic, partitions }) =>
          partitions.map((partition) => ({ topic, partition })),
        ),
      };
    }
  });
  return described!;
}

/** Queries the given broker, normally the partition leader. */
export function describeProducers(
  calls: AdminCalls,
  { topic, partition }: TopicPartition,
  leader: number,
): Promise<readonly ActiveProducer[]> {
  return calls.retrying('describe producers', async () => {
    const response = await calls.atBroker(leader, DescribeProducers, {
      topics: [{ name: topic, partitionIndexes: [partition] }],
    });
    const found = response.topics[0]!.partitions[0]!;
    calls.check(found.errorCode, `partition ${topic}-${partition}`, found.errorMessage);
    return found.activeProducers.map(({ currentTxnStartOffset, ...producer }) => ({
      ...producer,
      transactionStartOffset: currentTxnStartOffset,
    }));
  });
}

/** Writes the abort marker of a hanging transaction. */
export async function abortTransaction(
  calls: AdminCalls,
  { topic, partition }: TopicPartition,
  leader: number,
  producer: ProducerToAbort,
): Promise<void> {
  await calls.retrying('abort transaction', async () => {
    const response = await calls.atBroker(leader, WriteTxnMarkers, {
      markers: [
        {
          producerId: producer.producerId,
          producerEpoch: producer.producerEpoch,
          transactionResult: false,
          topics: [{ name: topic, partitionIndexes: [partition] }],
          // The epoch is -1 if no marker was ever written. Kafka's own tool sends 0 in that case.
          coordinatorEpoch: Math.max(0, producer.coordinatorEpoch),
          transactionVersion: 0,
        },
      ],
    });
    for (const marker of response.markers)
      for (const each of marker.topics)
        for (const { partitionIndex, errorCode } of each.partitions)
          calls.check(errorCode, `partition ${each.name}-${partitionIndex}`);
  });
}

/** Bumps the producer epoch of a transactional ID, which aborts its open transaction and fences its producer. */
export function fenceProducer(calls: AdminCalls, transactionalId: string): Promise<void> {
  return calls.atCoordinator('transaction', transactionalId, async (link) => {
    const response = await calls.at(link, InitProducerId, {
      transactionalId,
      transactionTimeoutMs: calls.config['request.timeout.ms'],
      producerId: -1,
      producerEpoch: -1,
    });
    calls.check(response.errorCode, `transactional id ${transactionalId}`);
  });
}
