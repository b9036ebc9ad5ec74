import { ErrorCode } from '../protocol/errors.ts';
import {
  EPOCH_EXHAUSTED,
  EPOCH_MAX,
  holdsPartition,
  isEpochExhausted,
  isPrepared,
  NO_EPOCH,
  NO_PARTITIONS,
  NO_PRODUCER_ID,
  type TopicPartition,
  type Transaction,
  withPartitions,
} from './transaction.ts';

/**
 * The state machine of a transactional id, as a pure function: (transaction, event, context) → decision. A decision
 * contains the next state, the shard stores it, and replaying the record applies it.
 *
 * Invariants:
 * - A producer id's epoch only increases, and older epochs are rejected. At most one producer per transactional id is
 *   active.
 * - PrepareCommit leads only to CompleteCommit, and PrepareAbort only to CompleteAbort.
 * - A retry after a lost response gets the same result: InitProducerId with the last epoch (KIP-360), and EndTxn with
 *   the epoch before the bump (KIP-890).
 *
 * With transaction.version 2 (KIP-890, EndTxn v5), ending a transaction bumps the epoch, so its late writes cannot join
 * the next transaction.
 */
export interface ProducerIdAndEpoch {
  readonly producerId: number;
  readonly producerEpoch: number;
}

export type TransactionEvent =
  /** InitProducerId; `expected`: the producer id and epoch that the producer has. */
  | { readonly type: 'init'; readonly timeoutMs: number; readonly expected: ProducerIdAndEpoch | null }
  | ({
      readonly type: 'add';
      readonly partitions: readonly TopicPartition[];
      readonly clientTransactionVersion: number;
    } & ProducerIdAndEpoch)
  | ({
      readonly type: 'end';
      readonly isCommit: boolean;
      readonly clientTransactionVersion: number;
    } & ProducerIdAndEpoch)
  /** Abort the transaction if its timeout has expired. */
  | { readonly type: 'timeout' }
  /** All markers are written. */
  | { readonly type: 'complete' }
  /** Remove the transactional id if it was unused for that long. */
  | { readonly type: 'expire'; readonly expirationMs: number };

export interface DecisionContext {
  /** Wall clock. */
  readonly nowMs: number;
  /** A decision for this id is being committed, or its markers are being written. */
  readonly isPending: boolean;
  /** An unused producer id, or null: `needsProducerId` requests one. */
  readonly newProducerId: number | null;
  /**
   * The cluster's transaction.version. With 2, an abort by the coordinator bumps the epoch in the same way as one by
   * the producer.
   */
  readonly transactionVersion: number;
}

export interface Answer extends ProducerIdAndEpoch {
  readonly errorCode: number;
}

type Decision =
  /** Nothing is stored. */
  | { readonly kind: 'answer'; readonly answer: Answer }
  | { readonly kind: 'needsProducerId' }
  /** Store `next` (null deletes the id), and respond once it is committed. */
  | { readonly kind: 'store'; readonly next: Transaction | null; readonly answer: Answer };

export function refused(errorCode: number): Answer {
  return { errorCode, producerId: NO_PRODUCER_ID, producerEpoch: NO_EPOCH };
}

const refuse = (errorCode: number): Decision => ({ kind: 'answer', answer: refused(errorCode) });

function answered({ producerId, producerEpoch }: ProducerIdAndEpoch): Answer {
  return { errorCode: ErrorCode.NONE, producerId, producerEpoch };
}

function store(next: Transaction, answer: Answer = answered(next)): Decision {
  return { kind: 'store', next, answer };
}

/** `transaction` undefined: the id is unknown. */
export function decide(
  transactionalId: string,
  transaction: Transaction | undefined,
  event: TransactionEvent,
  context: DecisionContext,
): Decision {
  switch (event.type) {
    case 'init':
      return transaction === undefined
        ? create(transactionalId, event.timeoutMs, context)
        : init(transaction, event, context);
    case 'add':
      return add(transaction, event, context);
    case 'end':
      return end(transaction, event, context);
    case 'timeout':
      return timeout(transaction, context);
    case 'complete':
      return complete(transaction, context.nowMs);
    case 'expire':
      return expire(transaction, event.expirationMs, context);
  }
}

function create(transactionalId: string, timeoutMs: number, { nowMs, newProducerId }: DecisionContext): Decision {
  if (newProducerId === null) return { kind: 'needsProducerId' };
  return store({
    transactionalId,
    producerId: newProducerId,
    producerEpoch: 0,
    lastProducerEpoch: NO_EPOCH,
    previousProducerId: NO_PRODUCER_ID,
    nextProducerId: NO_PRODUCER_ID,
    timeoutMs,
    state: 'Empty',
    partitions: NO_PARTITIONS,
    startTimestampMs: -1,
    lastUpdateTimestampMs: nowMs,
    clientTransactionVersion: 0,
  });
}

function init(
  transaction: Transaction,
  { timeoutMs, expected }: Extract<TransactionEvent, { type: 'init' }>,
  context: DecisionContext,
): Decision {
  const { nowMs, isPending, newProducerId } = context;
  if (isPending) return refuse(ErrorCode.CONCURRENT_TRANSACTIONS);
  if (expected !== null && !isSameProducer(transaction, expected)) return refuse(ErrorCode.PRODUCER_FENCED);
  switch (transaction.state) {
    case 'PrepareCommit':
    case 'PrepareAbort':
      return refuse(ErrorCode.CONCURRENT_TRANSACTIONS);
    case 'Ongoing':
      // A producer with an older epoch must not abort the transaction of its successor.
      if (expected !== null && expected.producerEpoch !== transaction.producerEpoch) {
        return refuse(ErrorCode.PRODUCER_FENCED);
      }
      // The client retries: the same producer then gets the bumped epoch, a new one gets the next epoch.
      return abortByCoordinator(transaction, context, expected !== null);
    case 'Empty':
    case 'CompleteCommit':
    case 'CompleteAbort': {
      const isRetry =
        expected !== null &&
        expected.producerEpoch !== transaction.producerEpoch &&
        expected.producerEpoch === transaction.lastProducerEpoch;
      if (expected !== null && !isRetry && expected.producerEpoch !== transaction.producerEpoch) {
        return refuse(ErrorCode.PRODUCER_FENCED);
      }
      const idle: Transaction = {
        ...transaction,
        previousProducerId: transaction.producerId,
        nextProducerId: NO_PRODUCER_ID,
        timeoutMs,
        state: 'Empty',
        partitions: NO_PARTITIONS,
        startTimestampMs: -1,
        lastUpdateTimestampMs: nowMs,
        clientTransactionVersion: 0,
      };
      if (isRetry) return store({ ...idle, previousProducerId: transaction.previousProducerId });
      const lastProducerEpoch = expected === null ? NO_EPOCH : transaction.producerEpoch;
      if (!isEpochExhausted(transaction.producerEpoch)) {
        return store({ ...idle, producerEpoch: transaction.producerEpoch + 1, lastProducerEpoch });
      }
      if (newProducerId === null) return { kind: 'needsProducerId' };
      return store({ ...idle, producerId: newProducerId, producerEpoch: 0, lastProducerEpoch });
    }
    case 'Dead':
    case 'PrepareEpochFence':
      throw new Error(`${transaction.transactionalId} has the unexpected stored state ${transaction.state}`);
  }
}

/** Whether `expected` names the current producer id, or the previous one after its epochs were exhausted. */
function isSameProducer(transaction: Transaction, expected: ProducerIdAndEpoch): boolean {
  return (
    expected.producerId === transaction.producerId ||
    (expected.producerId === transaction.previousProducerId && isEpochExhausted(expected.producerEpoch))
  );
}

/**
 * Aborts the open transaction on the coordinator's initiative. It bumps the epoch, so that late writes are rejected.
 *
 * After a timeout or its own InitProducerId, the producer can continue: its next InitProducerId or abort returns the
 * bumped epoch, and a commit is rejected. It cannot continue if another producer has taken over the id, or before
 * transaction.version 2.
 */
function abortByCoordinator(transaction: Transaction, context: DecisionContext, isOwnProducer: boolean): Decision {
  const { nowMs, newProducerId, transactionVersion } = context;
  const { producerId, producerEpoch } = transaction;
  const canContinue = isOwnProducer && transactionVersion >= 2;
  const isExhausted = canContinue && isEpochExhausted(producerEpoch);
  if (isExhausted && newProducerId === null) return { kind: 'needsProducerId' };
  const next: Transaction = {
    ...transaction,
    producerEpoch: bumped(producerEpoch),
    lastProducerEpoch: canContinue ? producerEpoch : NO_EPOCH,
    previousProducerId: producerId,
    nextProducerId: isExhausted ? newProducerId! : NO_PRODUCER_ID,
    state: 'PrepareAbort',
    lastUpdateTimestampMs: nowMs,
    clientTransactionVersion: canContinue ? 2 : 0,
  };
  return store(next, refused(ErrorCode.CONCURRENT_TRANSACTIONS));
}

/** Returns NONE if this is the id's current producer. */
function producerError(transaction: Transaction | undefined, { producerId, producerEpoch }: ProducerIdAndEpoch) {
  if (transaction === undefined || transaction.producerId !== producerId) return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
  return transaction.producerEpoch === producerEpoch ? ErrorCode.NONE : ErrorCode.PRODUCER_FENCED;
}

function add(
  transaction: Transaction | undefined,
  event: Extract<TransactionEvent, { type: 'add' }>,
  { nowMs, isPending }: DecisionContext,
): Decision {
  // Checked first: the producer may use its next producer id already, before the end that assigns it is complete.
  if (isPending || (transaction !== undefined && isPrepared(transaction))) {
    return refuse(ErrorCode.CONCURRENT_TRANSACTIONS);
  }
  const problem = producerError(transaction, event);
  if (transaction === undefined || problem !== ErrorCode.NONE) return refuse(problem);
  const isOngoing = transaction.state === 'Ongoing';
  if (isOngoing && event.partitions.every(({ topic, partition }) => holdsPartition(transaction, topic, partition))) {
    return { kind: 'answer', answer: answered(transaction) };
  }
  return store({
    ...transaction,
    previousProducerId: transaction.producerId,
    state: 'Ongoing',
    partitions: withPartitions(isOngoing ? transaction.partitions : NO_PARTITIONS, event.partitions),
    startTimestampMs: isOngoing ? transaction.startTimestampMs : nowMs,
    lastUpdateTimestampMs: nowMs,
    clientTransactionVersion: event.clientTransactionVersion,
  });
}

/** Verifies a transactional write (KIP-890). Returns NONE if all partitions are in the producer's open transaction. */
export function verify(
  transaction: Transaction | undefined,
  producer: ProducerIdAndEpoch,
  partitions: readonly TopicPartition[],
): number {
  const problem = producerError(transaction, producer);
  if (transaction === undefined || problem !== ErrorCode.NONE) return problem;
  if (isPrepared(transaction)) return ErrorCode.CONCURRENT_TRANSACTIONS;
  if (transaction.state !== 'Ongoing') return ErrorCode.TRANSACTION_ABORTABLE;
  const hasAll = partitions.every(({ topic, partition }) => holdsPartition(transaction, topic, partition));
  return hasAll ? ErrorCode.NONE : ErrorCode.TRANSACTION_ABORTABLE;
}

type EndEvent = Extract<TransactionEvent, { type: 'end' }>;

function end(transaction: Transaction | undefined, event: EndEvent, context: DecisionContext): Decision {
  if (transaction === undefined) return refuse(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  return event.clientTransactionVersion >= 2
    ? endWithEpochBump(transaction, event, context)
    : endWithoutEpochBump(transaction, event, context);
}

/** Before version 2 the epoch stays the same, and retries are recognized by the state alone. */
function endWithoutEpochBump(transaction: Transaction, event: EndEvent, context: DecisionContext): Decision {
  const problem = producerError(transaction, event);
  if (problem !== ErrorCode.NONE) return refuse(problem);
  if (context.isPending || isPrepared(transaction)) return refuse(ErrorCode.CONCURRENT_TRANSACTIONS);
  if (transaction.state === 'Ongoing') return prepare(transaction, event, context, transaction.startTimestampMs);
  return isSameOutcome(transaction, event)
    ? { kind: 'answer', answer: answered(transaction) }
    : refuse(ErrorCode.INVALID_TXN_STATE);
}

/**
 * Version 2: the epoch distinguishes a retry from the end of the next transaction. While an end is pending that is not
 * possible yet: the producer, which may have its next epoch or producer id already, has to retry.
 */
function endWithEpochBump(transaction: Transaction, event: EndEvent, context: DecisionContext): Decision {
  if (context.isPending || isPrepared(transaction)) return refuse(ErrorCode.CONCURRENT_TRANSACTIONS);
  const isComplete = transaction.state === 'CompleteCommit' || transaction.state === 'CompleteAbort';
  if (isComplete && isRetryAfterBump(transaction, event)) {
    return isSameOutcome(transaction, event)
      ? { kind: 'answer', answer: answered(transaction) }
      : refuse(ErrorCode.INVALID_TXN_STATE);
  }
  const problem = producerError(transaction, event);
  if (problem !== ErrorCode.NONE) return refuse(problem);
  return transaction.state === 'Ongoing'
    ? prepare(transaction, event, context, transaction.startTimestampMs)
    : endWithoutPartitions(transaction, event, context);
}

/** The request has the epoch before the bump, or the last epoch of the previous producer id. */
function isRetryAfterBump(transaction: Transaction, { producerId, producerEpoch }: EndEvent): boolean {
  if (transaction.clientTransactionVersion < 2) return false;
  if (transaction.producerId === producerId) return transaction.producerEpoch === producerEpoch + 1;
  return (
    transaction.previousProducerId === producerId &&
    producerEpoch === EPOCH_EXHAUSTED &&
    transaction.producerEpoch === 0
  );
}

function isSameOutcome({ state }: Transaction, { isCommit }: EndEvent): boolean {
  return state === (isCommit ? 'CompleteCommit' : 'CompleteAbort');
}

/** A version 2 client may abort before its first write has arrived. Its epoch is still bumped. */
function endWithoutPartitions(transaction: Transaction, event: EndEvent, context: DecisionContext): Decision {
  if (event.isCommit) return refuse(ErrorCode.INVALID_TXN_STATE);
  return prepare(transaction, event, context, context.nowMs);
}

function prepare(
  transaction: Transaction,
  event: EndEvent,
  { nowMs, newProducerId }: DecisionContext,
  startTimestampMs: number,
): Decision {
  const prepared: Transaction = {
    ...transaction,
    previousProducerId: transaction.producerId,
    state: event.isCommit ? 'PrepareCommit' : 'PrepareAbort',
    startTimestampMs,
    lastUpdateTimestampMs: nowMs,
    clientTransactionVersion: event.clientTransactionVersion,
  };
  if (event.clientTransactionVersion < 2) return store(prepared);
  const next: Transaction = {
    ...prepared,
    producerEpoch: bumped(transaction.producerEpoch),
    lastProducerEpoch: transaction.producerEpoch,
  };
  if (!isEpochExhausted(transaction.producerEpoch)) return store(next);
  if (newProducerId === null) return { kind: 'needsProducerId' };
  return store({ ...next, nextProducerId: newProducerId }, answered({ producerId: newProducerId, producerEpoch: 0 }));
}

/** The largest epoch stays. It is never assigned here, but a log written by another broker can have it. */
function bumped(producerEpoch: number): number {
  return Math.min(producerEpoch + 1, EPOCH_MAX);
}

export function isTimedOut(transaction: Transaction, nowMs: number): boolean {
  return transaction.state === 'Ongoing' && transaction.startTimestampMs + transaction.timeoutMs < nowMs;
}

function timeout(transaction: Transaction | undefined, context: DecisionContext): Decision {
  if (transaction === undefined || !isTimedOut(transaction, context.nowMs)) return refuse(ErrorCode.NONE);
  if (context.isPending) return refuse(ErrorCode.CONCURRENT_TRANSACTIONS);
  return abortByCoordinator(transaction, context, true);
}

function complete(transaction: Transaction | undefined, nowMs: number): Decision {
  if (transaction === undefined || !isPrepared(transaction)) {
    throw new Error(`${transaction?.transactionalId} is ${transaction?.state}: there is nothing to complete`);
  }
  const hasNewProducerId = transaction.nextProducerId !== NO_PRODUCER_ID;
  return store({
    ...transaction,
    producerId: hasNewProducerId ? transaction.nextProducerId : transaction.producerId,
    producerEpoch: hasNewProducerId ? 0 : transaction.producerEpoch,
    previousProducerId: transaction.producerId,
    nextProducerId: NO_PRODUCER_ID,
    state: transaction.state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
    partitions: NO_PARTITIONS,
    lastUpdateTimestampMs: nowMs,
  });
}

function expire(
  transaction: Transaction | undefined,
  expirationMs: number,
  { nowMs, isPending }: DecisionContext,
): Decision {
  const isIdle =
    transaction !== undefined &&
    !isPending &&
    (transaction.state === 'Empty' || transaction.state === 'CompleteCommit' || transaction.state === 'CompleteAbort');
  if (!isIdle || transaction.lastUpdateTimestampMs + expirationMs > nowMs) return refuse(ErrorCode.NONE);
  return { kind: 'store', next: null, answer: answered(transaction) };
}
