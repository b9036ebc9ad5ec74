import { type Clock, sleep } from '../../ports/clock.ts';
import { ErrorCode, errorOf } from '../../protocol/errors.ts';
import { InitProducerId } from '../../protocol/messages/22-init-producer-id.ts';
import { AddPartitionsToTxn } from '../../protocol/messages/24-add-partitions-to-txn.ts';
import { AddOffsetsToTxn } from '../../protocol/messages/25-add-offsets-to-txn.ts';
import { EndTxn } from '../../protocol/messages/26-end-txn.ts';
import { TxnOffsetCommit } from '../../protocol/messages/28-txn-offset-commit.ts';
import { backoffMs } from '../../rpc/backoff.ts';
import type { Link } from '../../rpc/link.ts';
import type { ProducerConfig } from '../client-config.ts';
import { brokerError, ClientError, connectionError } from '../client-error.ts';
import type { ClientPorts, Connections } from '../connections.ts';
import type { PartitionOffset } from '../consumer/offsets.ts';
import { groupByTopic, partitionKey } from '../consumer/topic-partition.ts';
import { findGroupCoordinator, findTransactionCoordinator } from '../find-coordinator.ts';
import type { Committer } from '../group-offsets.ts';
import type { ProducerIdentity } from './idempotence.ts';

/**
 * The producer's transaction state machine (KIP-98, KIP-890).
 *
 *     new ──init──→ ready ──begin──→ open ──commit, abort──→ ending ──→ ready
 *                                     └─ abortable error ─→ open with a `problem`: only abort is allowed
 *     fenced or fatal error ─→ fatal: nothing is allowed
 *
 * With transaction.version 2, a write adds its partition implicitly, and every commit or abort bumps the epoch.
 * Otherwise AddPartitionsToTxn comes first, and InitProducerId bumps the epoch after an abort that left a sequence gap.
 *
 * Every call retries for max.block.ms. After TIMEOUT the outcome is unknown, and the same call can be repeated.
 */
type TransactionErrorKind = 'abort' | 'fatal';

/**
 * An error in a transaction. If `disposition` is `abort`, call `abortTransaction` and continue. If it is `fatal`, close
 * the producer and create a new one.
 */
export class TransactionError extends ClientError {
  readonly disposition: TransactionErrorKind;

  constructor(disposition: TransactionErrorKind, error: ClientError) {
    super(error.kind, error.message, { code: error.code, outcome: error.outcome, cause: error });
    this.name = 'TransactionError';
    this.disposition = disposition;
  }
}

const FATAL: ReadonlySet<number> = new Set([
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
]);

/** Error codes that trigger a new coordinator lookup. */
const MOVED: ReadonlySet<number> = new Set([ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_NOT_AVAILABLE]);

/** CONCURRENT_TRANSACTIONS usually means that the previous transaction's markers are being written, so retry soon. */
const CONCURRENT_BACKOFF_MS = 20;
const TRANSACTION_VERSION_2 = 2;
const CHANNEL = 'transaction';

type State = 'new' | 'ready' | 'open' | 'ending' | 'fatal';

export class Transactions {
  readonly transactionalId: string;
  identity: ProducerIdentity | null = null;
  /** The abortable or fatal error, if any. */
  problem: TransactionError | null = null;
  /** While true, unsent batches are failed instead of sent. */
  isAborting = false;
  private readonly ports: ClientPorts;
  private readonly clock: Clock;
  private readonly config: ProducerConfig;
  private readonly connections: Connections;
  /** Wakes the sender when partitions are added, or the identity or error changes. */
  private readonly onChange: () => void;
  /** The highest transaction.version that this producer uses. */
  private readonly versionMax: number;
  private state: State = 'new';
  private version2 = false;
  private coordinator: Link | null = null;
  private readonly entered = new Set<string>();
  private readonly wanted = new Map<string, { readonly topic: string; readonly partition: number }>();
  private isEntering = false;
  /** Whether the coordinator may have an open transaction for this producer. */
  private isBegun = false;
  /** Whether a numbered batch failed, leaving a sequence gap in this epoch. */
  private lostNumbers = false;
  private endingIn: 'commit' | 'abort' | null = null;
  private closed = false;

  constructor(
    ports: ClientPorts,
    config: ProducerConfig,
    transactionalId: string,
    connections: Connections,
    onChange: () => void,
    versionMax: number = TRANSACTION_VERSION_2,
  ) {
    this.versionMax = versionMax;
    this.ports = ports;
    this.clock = ports.clock;
    this.config = config;
    this.transactionalId = transactionalId;
    this.connections = connections;
    this.onChange = onChange;
  }

  close(): void {
    this.closed = true;
  }

  /**
   * The highest usable Produce version. From v12 a write adds its partition implicitly, which needs transaction.version
   * 2.
   */
  get produceVersionMax(): number {
    return this.version2 ? 0x7fff : 11;
  }

  /** Throws if no record can be sent in the current state. */
  checkSend(): void {
    if (this.problem !== null) throw this.problem;
    if (this.state !== 'open') throw this.illegal('send', 'no transaction is open');
  }

  /** Initializes the producer ID and fences any earlier producer with this transactional ID. */
  async init(): Promise<void> {
    if (this.state !== 'new') throw this.illegal('initTransactions', `the transaction state is ${this.state}`);
    await this.initProducerId(null);
    this.state = 'ready';
    this.onChange();
  }

  begin(): void {
    if (this.problem !== null) throw this.problem;
    if (this.state !== 'ready') throw this.illegal('beginTransaction', `the transaction state is ${this.state}`);
    this.state = 'open';
    this.isBegun = false;
    this.entered.clear();
  }

  /** Whether the partition is in the transaction. If not, starts adding it, and calls `onChange` when done. */
  mayWrite(topic: string, partition: number): boolean {
    if (this.version2) {
      this.isBegun = true;
      return true;
    }
    const key = partitionKey(topic, partition);
    if (this.entered.has(key)) return true;
    if (!this.wanted.has(key)) this.wanted.set(key, { topic, partition });
    void this.enterWanted();
    return false;
  }

  /** Called when a batch fails. `wasNumbered` means that it leaves a sequence gap. */
  onFailed(error: ClientError, wasNumbered = false): void {
    if (this.state !== 'open' && this.state !== 'ending') return;
    if (wasNumbered) this.lostNumbers = true;
    if (!this.isAborting) this.fail(error);
  }

  /** Adds a consumer group's offsets to the transaction. */
  async sendOffsets(offsets: readonly PartitionOffset[], group: Committer): Promise<void> {
    this.checkSend();
    if (offsets.length === 0) return;
    this.isBegun = true;
    if (!this.version2) {
      await this.ask('AddOffsetsToTxn', async (link) => {
        const body = { ...this.who(), groupId: group.groupId };
        return (await link.request(AddOffsetsToTxn, body, { versionMax: 3 })).errorCode;
      });
    }
    const topics = [...groupByTopic(offsets)].map(([name, partitions]) => ({
      name,
      partitions: partitions.map((each) => ({
        partitionIndex: each.partition,
        committedOffset: each.offset,
        committedLeaderEpoch: each.leaderEpoch ?? -1,
        committedMetadata: each.metadata ?? '',
      })),
    }));
    const body = {
      ...this.who(),
      groupId: group.groupId,
      generationId: group.generation,
      memberId: group.memberId,
      groupInstanceId: group.groupInstanceId,
      topics,
    };
    await this.attempts('TxnOffsetCommit', async () => {
      const found = await findGroupCoordinator(this.connections, group.groupId);
      if (found.errorCode !== ErrorCode.NONE) return found.errorCode;
      const link = this.connections.linkTo(found.broker, CHANNEL);
      const response = await link.request(TxnOffsetCommit, body, { versionMax: this.version2 ? 5 : 3 });
      for (const topic of response.topics) {
        for (const { errorCode } of topic.partitions) if (errorCode !== ErrorCode.NONE) return errorCode;
      }
      return ErrorCode.NONE;
    });
  }

  /** Throws if the transaction cannot end this way. Call `end` once no batch is in flight. */
  beginEnd(outcome: 'commit' | 'abort'): void {
    if (this.state === 'fatal') throw this.problem!;
    const name = `${outcome}Transaction`;
    if (this.state === 'ending' && this.endingIn !== outcome)
      throw this.illegal(name, `the ${this.endingIn} is still in progress`);
    if (this.state !== 'open' && this.state !== 'ending')
      throw this.illegal(name, `the transaction state is ${this.state}`);
    if (outcome === 'commit' && this.problem !== null) throw this.problem;
    if (outcome === 'abort') this.isAborting = true;
  }

  async end(outcome: 'commit' | 'abort'): Promise<void> {
    if (outcome === 'commit' && this.problem !== null) throw this.problem;
    this.state = 'ending';
    this.endingIn = outcome;
    this.wanted.clear();
    if (this.isBegun) {
      let raised: ProducerIdentity | null = null;
      const committed = outcome === 'commit';
      await this.ask('EndTxn', async (link) => {
        const response = await link.request(
          EndTxn,
          { ...this.who(), committed },
          { versionMax: this.version2 ? 5 : 3 },
        );
        if (this.version2) raised = { producerId: response.producerId, epoch: response.producerEpoch };
        return response.errorCode;
      });
      if (raised !== null) this.identity = raised;
    }
    if (this.lostNumbers && !this.version2) await this.initProducerId(this.identity);
    this.problem = null;
    this.lostNumbers = false;
    this.isAborting = false;
    this.endingIn = null;
    this.state = 'ready';
    this.onChange();
  }

  private async initProducerId(expected: ProducerIdentity | null): Promise<void> {
    const body = {
      transactionalId: this.transactionalId,
      transactionTimeoutMs: this.config['transaction.timeout.ms'],
      producerId: expected?.producerId ?? -1,
      producerEpoch: expected?.epoch ?? -1,
    };
    await this.ask('InitProducerId', async (link) => {
      const connection = await link.connect();
      this.version2 =
        this.versionMax >= TRANSACTION_VERSION_2 &&
        (connection.finalizedFeatures.get('transaction.version') ?? 0) >= TRANSACTION_VERSION_2 &&
        (connection.versionOf(EndTxn) ?? 0) >= 5;
      const response = await link.request(InitProducerId, body);
      if (response.errorCode === ErrorCode.NONE) {
        this.identity = { producerId: response.producerId, epoch: response.producerEpoch };
      }
      return response.errorCode;
    });
  }

  /**
   * Adds the pending partitions, one request at a time. Never rejects: a failure becomes the transaction's `problem`.
   */
  private async enterWanted(): Promise<void> {
    if (this.isEntering || this.identity === null) return;
    this.isEntering = true;
    try {
      while (this.wanted.size > 0 && this.state === 'open' && this.problem === null && !this.isAborting) {
        const batch = [...this.wanted];
        this.isBegun = true;
        const topics = [...groupByTopic(batch.map(([, each]) => each))].map(([name, partitions]) => ({
          name,
          partitions: partitions.map((each) => each.partition),
        }));
        await this.ask('AddPartitionsToTxn', async (link) => {
          const response = await link.request(
            AddPartitionsToTxn,
            {
              v3AndBelowTransactionalId: this.transactionalId,
              v3AndBelowProducerId: this.identity!.producerId,
              v3AndBelowProducerEpoch: this.identity!.epoch,
              v3AndBelowTopics: topics,
            },
            { versionMax: 3 },
          );
          const codes = response.resultsByTopicV3AndBelow.flatMap((topic) =>
            topic.resultsByPartition.map((each) => each.partitionErrorCode),
          );
          // OPERATION_NOT_ATTEMPTED only means that another partition failed.
          const telling = codes.filter((code) => code !== 0 && code !== ErrorCode.OPERATION_NOT_ATTEMPTED);
          return telling[0] ?? codes.find((code) => code !== 0) ?? ErrorCode.NONE;
        });
        for (const [key] of batch) {
          this.wanted.delete(key);
          this.entered.add(key);
        }
        this.onChange();
      }
    } catch (error) {
      this.onFailed(error instanceof ClientError ? error : connectionError(error, 'AddPartitionsToTxn'));
    } finally {
      this.isEntering = false;
      this.onChange();
    }
  }

  private who() {
    const { producerId, epoch } = this.identity!;
    return { transactionalId: this.transactionalId, producerId, producerEpoch: epoch };
  }

  private fail(error: ClientError): TransactionError {
    const isFatal = FATAL.has(error.code) || error.kind === 'UNSUPPORTED_VERSION';
    const failure =
      error instanceof TransactionError ? error : new TransactionError(isFatal ? 'fatal' : 'abort', error);
    if (this.problem === null || failure.disposition === 'fatal') this.problem = failure;
    if (isFatal) this.state = 'fatal';
    this.onChange();
    return failure;
  }

  /**
   * Retries a coordinator request until it succeeds or definitely fails. Rejects with TransactionError or a TIMEOUT
   * ClientError.
   */
  private ask(name: string, request: (link: Link) => Promise<number>): Promise<void> {
    return this.attempts(name, async () => {
      if (this.coordinator === null) {
        const found = await findTransactionCoordinator(this.connections, this.transactionalId);
        if (found.errorCode !== ErrorCode.NONE) return found.errorCode;
        this.coordinator = this.connections.linkTo(found.broker, CHANNEL);
      }
      try {
        const code = await request(this.coordinator);
        if (MOVED.has(code)) this.coordinator = null;
        return code;
      } catch (error) {
        this.coordinator = null;
        throw error;
      }
    });
  }

  private async attempts(name: string, request: () => Promise<number>): Promise<void> {
    const deadlineMs = this.clock.monotonic() + this.config['max.block.ms'];
    const context = `${name} of ${this.transactionalId}`;
    for (let failures = 1; ; failures++) {
      let failure: ClientError;
      try {
        const code = await request();
        if (code === ErrorCode.NONE) return;
        failure = brokerError(code, context);
      } catch (error) {
        failure = connectionError(error, context);
      }
      if (this.closed) throw new ClientError('CLOSED', 'the producer was closed', { outcome: 'unknown' });
      const isAgain = failure.code < 0 ? failure.retriable : errorOf(failure.code).retriable;
      if (!isAgain) throw this.state === 'new' ? this.refusal(failure) : this.fail(failure);
      const { 'retry.backoff.ms': base, 'retry.backoff.max.ms': max } = this.config;
      const isConcurrent = failure.code === ErrorCode.CONCURRENT_TRANSACTIONS;
      const waitMs = isConcurrent ? CONCURRENT_BACKOFF_MS : backoffMs(this.ports.random, base, max, failures);
      if (this.clock.monotonic() + waitMs >= deadlineMs) {
        const message = `${context}: timed out after max.block.ms (${this.config['max.block.ms']}); last error: ${failure.message}`;
        throw new ClientError('TIMEOUT', message, { outcome: 'unknown', retriable: true, cause: failure });
      }
      await sleep(this.clock, waitMs);
    }
  }

  private refusal(failure: ClientError): TransactionError {
    return new TransactionError('fatal', failure);
  }

  private illegal(call: string, why: string): ClientError {
    return new ClientError('ILLEGAL_STATE', `${call} of ${this.transactionalId}: ${why}`);
  }
}
