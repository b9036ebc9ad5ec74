/**
 * The state of a transactional id: its producer id and epoch, the state of its transaction, and the partitions in it.
 *
 *     Empty ──→ Ongoing ──→ PrepareCommit ──→ CompleteCommit ──→ Ongoing, Empty …
 *                  └──────→ PrepareAbort ───→ CompleteAbort ───→ Ongoing, Empty …
 *
 * Once a Prepare… record is committed the outcome is decided, and markers are written to each partition until all have
 * succeeded. Immutable: a change creates a new object, which replaces this one when its record is committed.
 *
 * Dead and PrepareEpochFence are transient states of Kafka that are never stored. They are listed because the format
 * has numbers for them.
 */
export const TRANSACTION_STATES = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
] as const;

/** Records store its index in TRANSACTION_STATES. */
export type TransactionState = (typeof TRANSACTION_STATES)[number];

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export interface Transaction {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  /**
   * The epoch before the producer itself requested the current one (KIP-360); −1 if the bump had another reason. Not
   * stored.
   */
  readonly lastProducerEpoch: number;
  /** The producer id before the last change; −1 = none. */
  readonly previousProducerId: number;
  /** The producer id after this transaction, when the epochs of the current one are exhausted; −1: none. */
  readonly nextProducerId: number;
  readonly timeoutMs: number;
  readonly state: TransactionState;
  /** topic → partitions */
  readonly partitions: ReadonlyMap<string, ReadonlySet<number>>;
  /** Wall clock; −1: no transaction since the last InitProducerId. */
  readonly startTimestampMs: number;
  readonly lastUpdateTimestampMs: number;
  /** 2: the end of each transaction bumps the epoch (KIP-890). */
  readonly clientTransactionVersion: number;
}

export const NO_PRODUCER_ID = -1;
export const NO_EPOCH = -1;
export const NO_PARTITIONS: ReadonlyMap<string, ReadonlySet<number>> = new Map();
/** The largest epoch is reserved, so that a producer with this one can still be fenced. */
export const EPOCH_EXHAUSTED = 0x7ffe;
export const EPOCH_MAX = 0x7fff;

export function isEpochExhausted(epoch: number): boolean {
  return epoch >= EPOCH_EXHAUSTED;
}

export function isPrepared(transaction: Transaction): boolean {
  return transaction.state === 'PrepareCommit' || transaction.state === 'PrepareAbort';
}

export function holdsPartition(transaction: Transaction, topic: string, partition: number): boolean {
  return transaction.partitions.get(topic)?.has(partition) === true;
}

export function* partitionsOf(transaction: Transaction): Generator<TopicPartition> {
  for (const [topic, partitions] of transaction.partitions) {
    for (const partition of partitions) yield { topic, partition };
  }
}

export function withPartitions(
  known: ReadonlyMap<string, ReadonlySet<number>>,
  added: readonly TopicPartition[],
): ReadonlyMap<string, ReadonlySet<number>> {
  const all = new Map<string, Set<number>>();
  for (const [topic, partitions] of known) all.set(topic, new Set(partitions));
  for (const { topic, partition } of added) {
    const partitions = all.get(topic);
    if (partitions === undefined) all.set(topic, new Set([partition]));
    else partitions.add(partition);
  }
  return all;
}
