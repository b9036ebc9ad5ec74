import type { Clock, Timer } from '../../ports/clock.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { type ConsumerConfig, type ConsumerConfigInput, parseConsumerConfig } from '../client-config.ts';
import { brokerError, type ClientError } from '../client-error.ts';
import { type ClientPorts, Connections } from '../connections.ts';
import { Metadata, type PartitionMetadata } from '../metadata.ts';
import { bytesDeserializer, type Deserializer } from '../producer/serializers.ts';
import type { Assignor } from './assignors/assignor.ts';
import { ASSIGNORS } from './assignors/assignors.ts';
import type { AssignorName } from './assignors/names.ts';
import type { BatchView } from './batch-view.ts';
import { type CommitCallback, Commits } from './commits.ts';
import { ConsumerHeartbeats } from './consumer-heartbeats.ts';
import { GroupCoordinator } from './coordinator.ts';
import { CoordinatorLink } from './coordinator-link.ts';
import { EpochMembership } from './epoch-membership.ts';
import { closedError, illegalState, timedOut } from './errors.ts';
import type { ConsumerRecord } from './fetched-partition.ts';
import { Fetcher } from './fetcher.ts';
import { LogOffsets } from './log-offsets.ts';
import { MemberOffsets } from './member-offsets.ts';
import type { Membership, Rebalancing } from './membership.ts';
import type { OffsetAndMetadata, OffsetAndTimestamp, PartitionOffset, TimeQuery } from './offsets.ts';
import { Positions } from './positions.ts';
import { Rebalancer } from './rebalancer.ts';
import { Reconciler } from './reconciler.ts';
import { Retries } from './retries.ts';
import { Signal } from './signal.ts';
import { SubscribedTopics } from './subscribed-topics.ts';
import { type PartitionState, type RebalanceListener, Subscription, SubscriptionPattern } from './subscription.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from './timestamps.ts';
import { placeOf, type TopicPartition } from './topic-partition.ts';

/** The second argument of the {@link Consumer} constructor. */
export interface ConsumerOptions<K, V> {
  /** Converts keys from bytes. By default, keys are Buffers. */
  readonly keyDeserializer?: Deserializer<K>;
  /** Converts values from bytes. By default, values are Buffers. */
  readonly valueDeserializer?: Deserializer<V>;
  /** Custom assignors for the classic protocol. They replace `partition.assignment.strategy`. */
  readonly assignors?: readonly Assignor[];
  /** Called when an auto commit fails with a non-retriable error. The consumer continues. */
  readonly onCommitError?: (error: ClientError) => void;
}

const CLOSE_TIMEOUT_MS = 30_000;

/** The components that exist only with a group.id. */
interface Group {
  readonly membership: Membership;
  readonly offsets: MemberOffsets;
  readonly commits: Commits;
  readonly rebalancer: Rebalancing;
}

/**
 * Reads records from a Kafka cluster, alone or as a member of a consumer group.
 *
 * Rebalance listeners, auto commits and errors all happen inside `poll`. Between polls, only heartbeats and fetches in
 * flight continue. Auto commit therefore stores the offsets of records that earlier polls returned. Maps of partitions
 * are keyed by `topic-partition`, such as `orders-0`.
 */
export class Consumer<K = Buffer, V = Buffer> {
  /** The effective settings, including defaults. */
  readonly config: ConsumerConfig;
  private readonly clock: Clock;
  private readonly connections: Connections;
  private readonly metadata: Metadata;
  private readonly subscriptions = new Subscription();
  private readonly topics: SubscribedTopics;
  private readonly signal: Signal;
  private readonly retries: Retries;
  private readonly logOffsets: LogOffsets;
  private readonly fetcher: Fetcher<K, V>;
  private readonly group: Group | null;
  private readonly positions: Positions;
  private isWokenUp = false;
  private pollInProgress: Promise<unknown> | null = null;
  private state: 'open' | 'closing' | 'closed' = 'open';
  private readonly isOpen = () => this.state === 'open';

  /**
   * @param ports The clock, random source and network, normally `realPorts()`.
   * @param config Kafka consumer settings. `bootstrap.servers` is required.
   * @param options Deserializers, assignors and an auto commit error handler.
   * @throws ConfigError if a setting is unknown or invalid.
   */
  constructor(ports: ClientPorts, config: ConsumerConfigInput, options: ConsumerOptions<K, V> = {}) {
    this.clock = ports.clock;
    this.config = parseConsumerConfig(config, ports.environment);
    this.connections = new Connections(ports, this.config);
    this.metadata = new Metadata(ports, this.config, this.connections, this.config['allow.auto.create.topics']);
    this.topics = new SubscribedTopics(this.metadata, this.subscriptions, this.config['exclude.internal.topics']);
    this.signal = new Signal(ports.clock);
    this.retries = new Retries(ports, this.config, this.signal);
    this.logOffsets = new LogOffsets(
      this.connections,
      this.metadata,
      this.config['isolation.level'] === 'read_committed' ? 1 : 0,
      this.retries,
      this.config['default.api.timeout.ms'],
    );
    this.fetcher = new Fetcher(
      ports,
      this.config,
      this.connections,
      this.metadata,
      this.subscriptions,
      {
        key: options.keyDeserializer ?? (bytesDeserializer as unknown as Deserializer<K>),
        value: options.valueDeserializer ?? (bytesDeserializer as unknown as Deserializer<V>),
      },
      () => this.signal.ring(),
    );
    this.group = this.config['group.id'] === null ? null : this.groupOf(this.config['group.id'], ports, options);
    const { config: parsed, subscriptions: subscription, logOffsets, signal } = this;
    this.positions = new Positions(ports, parsed, subscription, logOffsets, this.group?.offsets ?? null, signal);
    this.metadata.onUpdate(() => {
      this.signal.ring();
      this.group?.rebalancer.onMetadata();
    });
  }

  private groupOf(groupId: string, ports: ClientPorts, options: ConsumerOptions<K, V>): Group {
    const { config, connections, subscriptions: subscription } = this;
    const link = new CoordinatorLink(connections, groupId);
    const onCommitError = options.onCommitError ?? (() => {});
    const commitsOf = (offsets: MemberOffsets) =>
      new Commits(ports.clock, config, offsets, subscription, this.retries, onCommitError);
    return config['group.protocol'] === 'consumer'
      ? this.brokerAssigned(link, ports, commitsOf)
      : this.classic(link, ports, commitsOf, options.assignors);
  }

  /** The group leader assigns partitions (group.protocol=classic). */
  private classic(
    link: CoordinatorLink,
    ports: ClientPorts,
    commitsOf: (offsets: MemberOffsets) => Commits,
    given: readonly Assignor[] | undefined,
  ): Group {
    const { config, subscriptions: subscription, topics, signal } = this;
    const names = config['partition.assignment.strategy'] as readonly AssignorName[];
    const assignors = given ?? names.map((name) => ASSIGNORS[name]);
    const membership = new GroupCoordinator(ports, config, link, assignors, {
      topics: () => topics.names(),
      owned: () => this.assignment(),
      partitionCounts: (wanted) => topics.partitionCounts(wanted),
      onChange: () => signal.ring(),
    });
    const offsets = new MemberOffsets(link, membership);
    const commits = commitsOf(offsets);
    const rebalancer = new Rebalancer(membership, assignors, subscription, topics, commits, signal);
    return { membership, offsets, commits, rebalancer };
  }

  /** The coordinator assigns partitions (group.protocol=consumer, KIP-848). */
  private brokerAssigned(
    link: CoordinatorLink,
    ports: ClientPorts,
    commitsOf: (offsets: MemberOffsets) => Commits,
  ): Group {
    const { config, subscriptions: subscription, topics, signal, metadata, connections } = this;
    const heartbeats = new ConsumerHeartbeats(link.groupId, config, {
      topics: () => topics.names(),
      regex: () => (subscription.mode.kind === 'broker-pattern' ? subscription.mode.pattern : null),
      owned: () => rebalancer.owned,
    });
    const membership = new EpochMembership(ports, config, link, heartbeats, () => signal.ring());
    const offsets = new MemberOffsets(link, membership);
    const commits = commitsOf(offsets);
    const rebalancer: Reconciler = new Reconciler(membership, subscription, topics, metadata, connections, commits);
    return { membership, offsets, commits, rebalancer };
  }

  /**
   * Replaces the subscription. The next poll joins the group.
   *
   * @param topics Topic names, or a pattern that must match the whole name. A pattern also matches future topics.
   * @param listener Called inside `poll` when partitions are assigned, revoked or lost.
   * @throws ClientError ILLEGAL_STATE without a `group.id`, or after `assign`.
   */
  subscribe(topics: readonly string[] | RegExp | SubscriptionPattern, listener: RebalanceListener = {}): void {
    this.checkOpen();
    const { membership } = this.grouped();
    if (topics instanceof SubscriptionPattern && this.config['group.protocol'] !== 'consumer')
      throw illegalState('a SubscriptionPattern requires group.protocol=consumer; use a RegExp instead');
    if (this.subscriptions.mode.kind === 'manual')
      throw illegalState('cannot subscribe after assign(); call unsubscribe() first');
    this.subscriptions.listener = listener;
    this.metadata.forgetErrors();
    if (topics instanceof RegExp) {
      this.subscriptions.mode = { kind: 'pattern', pattern: topics };
      this.metadata.wantOnly('all');
    } else if (topics instanceof SubscriptionPattern) {
      this.subscriptions.mode = { kind: 'broker-pattern', pattern: topics.pattern };
      this.metadata.wantOnly([]);
    } else {
      if (topics.some((topic) => topic === '')) throw illegalState('a topic name must not be empty');
      this.subscriptions.mode = { kind: 'topics', topics: new Set(topics) };
      this.metadata.wantOnly(topics);
    }
    membership.requestRejoin();
    this.signal.ring();
  }

  /**
   * Replaces the assignment manually, without group membership.
   *
   * @param partitions The partitions to consume.
   * @throws ClientError ILLEGAL_STATE after `subscribe`.
   */
  assign(partitions: readonly TopicPartition[]): void {
    this.checkOpen();
    if (this.subscriptions.isAutomatic) throw illegalState('cannot assign after subscribe(); call unsubscribe() first');
    this.subscriptions.mode = { kind: 'manual' };
    this.metadata.forgetErrors();
    this.subscriptions.assign(partitions);
    this.metadata.wantOnly(partitions.map((each) => each.topic));
    this.signal.ring();
  }

  /** Clears the subscription or manual assignment, and leaves the group. */
  async unsubscribe(): Promise<void> {
    this.checkOpen();
    const { mode } = this.subscriptions;
    if (this.subscriptions.isAutomatic) await this.group?.rebalancer.giveUpOwned();
    this.subscriptions.assign([]);
    this.subscriptions.mode = { kind: 'none' };
    if (mode.kind !== 'manual') await this.group?.rebalancer.leave('the consumer unsubscribed from all topics');
  }

  /** @returns The partitions that are currently assigned. */
  assignment(): readonly TopicPartition[] {
    return this.subscriptions.assigned.map(placeOf);
  }

  /** @returns The subscribed topics, sorted. For a RegExp, these are the topics that currently match. */
  subscription(): readonly string[] {
    return this.topics.names();
  }

  /**
   * @returns The membership of the last assignment, even if since lost, for `producer.sendOffsetsToTransaction`.
   * @throws ClientError ILLEGAL_STATE without a `group.id`.
   */
  groupMetadata(): { groupId: string; generation: number; memberId: string; groupInstanceId: string | null } {
    return this.grouped().membership.groupMetadata;
  }

  /**
   * Fetches records. A group member must poll again within `max.poll.interval.ms`, or it loses its partitions.
   *
   * Connection errors are retried and not thrown. See {@link Consumer.lastConnectionError}.
   *
   * @param timeoutMs How long to wait if no records are available.
   * @returns Up to `max.poll.records` records, or none after the timeout or `wakeup`.
   * @throws ClientError for a non-retriable error, such as failed authentication or authorization.
   */
  poll(timeoutMs: number): Promise<ConsumerRecord<K, V>[]> {
    return this.polled(timeoutMs, () => this.fetcher.collect());
  }

  /**
   * Like {@link Consumer.poll}, but without an object per record and without deserializers. The position moves past all
   * returned batches, so `seek` back if you stop early.
   *
   * @param timeoutMs How long to wait if no records are available.
   * @returns The batches that start within `max.poll.records`.
   */
  pollBatches(timeoutMs: number): Promise<BatchView[]> {
    return this.polled(timeoutMs, () => this.fetcher.collectBatches());
  }

  private async polled<T>(timeoutMs: number, collect: () => T[]): Promise<T[]> {
    this.checkOpen();
    if (this.pollInProgress !== null) throw illegalState('another poll is already in progress');
    if (this.subscriptions.mode.kind === 'none') throw illegalState('call subscribe() or assign() before poll()');
    this.group?.membership.polling(true);
    const polling = this.pollUntil(this.clock.monotonic() + timeoutMs, collect);
    this.pollInProgress = polling.then(ignore, ignore);
    try {
      return await polling;
    } finally {
      this.pollInProgress = null;
      this.isWokenUp = false;
      this.group?.membership.polling(false);
    }
  }

  /** Makes the current poll, or else the next one, return without waiting. Unlike in Java, that poll does not throw. */
  wakeup(): void {
    this.isWokenUp = true;
    this.signal.ring();
  }

  private async pollUntil<T>(deadlineMs: number, collect: () => T[]): Promise<T[]> {
    const { group, positions, fetcher, signal } = this;
    for (;;) {
      signal.clear();
      this.metadata.refreshIfOld();
      this.checkTopics();
      if (group !== null && this.subscriptions.isAutomatic) await group.rebalancer.advance(this.isOpen);
      if (this.state !== 'open') return [];
      group?.commits.autoCommit();
      positions.update();
      const records = collect();
      const againMs = fetcher.sendFetches();
      if (records.length > 0) return records;
      const leftMs = deadlineMs - this.clock.monotonic();
      if (leftMs <= 0 || this.isWokenUp) return [];
      const commitMs = group?.commits.autoCommitWaitMs() ?? Number.POSITIVE_INFINITY;
      await signal.wait(Math.min(leftMs, againMs, positions.waitMs(), commitMs));
      if (this.state !== 'open') return [];
    }
  }

  /** Throws a non-retriable topic error once. The next poll continues with the other topics. */
  private checkTopics(): void {
    if (this.metadata.refusal !== null) throw this.metadata.refusal;
    const refused = this.metadata.takeRefusedTopics().filter((name) => this.subscriptions.names(name));
    const name = refused[0];
    if (name === undefined) return;
    throw brokerError(this.metadata.errorOf(name), `topic ${refused.map((each) => JSON.stringify(each)).join(', ')}`);
  }

  /** The sum of the delays that brokers have imposed on fetches because of a quota. */
  get throttleTimeMs(): number {
    return this.fetcher.throttleTimeMs;
  }

  /** The error of the last metadata request, or null if it succeeded. Check it when polls stay empty. */
  get lastConnectionError(): ClientError | null {
    return this.metadata.lastError;
  }

  // ── positions ──

  /**
   * Sets the position of a partition.
   *
   * @param partition An assigned partition.
   * @param offset The offset of the next record to return.
   * @throws ClientError ILLEGAL_STATE if the partition is not assigned or the offset is invalid.
   */
  seek(partition: TopicPartition, offset: number): void {
    if (!(Number.isSafeInteger(offset) && offset >= 0))
      throw illegalState(`invalid offset ${offset}; expected a non-negative integer`);
    this.stateOf(partition).seek(offset);
    this.signal.ring();
  }

  /**
   * Seeks to the log start offset, which the next poll looks up.
   *
   * @param partitions Default: all assigned partitions.
   */
  seekToBeginning(partitions: readonly TopicPartition[] = this.assignment()): void {
    for (const each of partitions) this.stateOf(each).requestReset('earliest');
    this.signal.ring();
  }

  /**
   * Seeks to the end of the log, which the next poll looks up.
   *
   * @param partitions Default: all assigned partitions.
   */
  seekToEnd(partitions: readonly TopicPartition[] = this.assignment()): void {
    for (const each of partitions) this.stateOf(each).requestReset('latest');
    this.signal.ring();
  }

  /**
   * Returns the position of a partition, looking it up if needed.
   *
   * @param partition An assigned partition.
   * @param timeoutMs The time limit. Default: `default.api.timeout.ms`.
   * @returns The offset of the next record that poll will return.
   */
  async position(partition: TopicPartition, timeoutMs = this.config['default.api.timeout.ms']): Promise<number> {
    const state = this.stateOf(partition);
    const deadlineMs = this.clock.monotonic() + timeoutMs;
    while (state.position === null) {
      this.positions.update();
      const leftMs = deadlineMs - this.clock.monotonic();
      if (leftMs <= 0) throw timedOut(`position of ${state.key}`);
      await this.signal.wait(Math.min(leftMs, this.positions.waitMs()), true);
      this.checkOpen();
    }
    return state.position;
  }

  /**
   * Stops returning records from partitions until `resume`, or until they are revoked.
   *
   * @param partitions Assigned partitions.
   */
  pause(partitions: readonly TopicPartition[]): void {
    for (const each of partitions) this.stateOf(each).isPaused = true;
  }

  /**
   * Resumes paused partitions.
   *
   * @param partitions Assigned partitions.
   */
  resume(partitions: readonly TopicPartition[]): void {
    for (const each of partitions) this.stateOf(each).isPaused = false;
    this.signal.ring();
  }

  /** @returns The paused partitions. */
  paused(): readonly TopicPartition[] {
    return this.subscriptions.assigned.filter((state) => state.isPaused).map(placeOf);
  }

  /**
   * @param partition An assigned partition.
   * @returns The high watermark of the last fetch minus the position, or null if either is unknown.
   */
  currentLag(partition: TopicPartition): number | null {
    const { position, highWatermark } = this.stateOf(partition);
    return position === null || highWatermark < 0 ? null : Math.max(0, highWatermark - position);
  }

  private stateOf({ topic, partition }: TopicPartition): PartitionState {
    const state = this.subscriptions.get(topic, partition);
    if (state === undefined) throw illegalState(`${topic}-${partition} is not assigned to this consumer`);
    return state;
  }

  // ── log offsets ──

  /**
   * Looks up the first offset at or after a time.
   *
   * @param queries Partitions, each with a timestamp in milliseconds since the epoch.
   * @param timeoutMs The time limit. Default: `default.api.timeout.ms`.
   * @returns The offsets by `topic-partition`, or null if there is no such record.
   */
  async offsetsForTimes(
    queries: readonly TimeQuery[],
    timeoutMs?: number,
  ): Promise<ReadonlyMap<string, OffsetAndTimestamp | null>> {
    this.checkOpen();
    return this.logOffsets.forTimes(queries, timeoutMs);
  }

  /**
   * @param partitions The partitions, which need not be assigned.
   * @param timeoutMs The time limit. Default: `default.api.timeout.ms`.
   * @returns The log start offsets by `topic-partition`.
   */
  async beginningOffsets(
    partitions: readonly TopicPartition[],
    timeoutMs?: number,
  ): Promise<ReadonlyMap<string, number>> {
    this.checkOpen();
    return this.logOffsets.at(partitions, EARLIEST_TIMESTAMP, timeoutMs);
  }

  /**
   * @param partitions The partitions, which need not be assigned.
   * @param timeoutMs The time limit. Default: `default.api.timeout.ms`.
   * @returns The high watermarks by `topic-partition`, or the last stable offsets with `read_committed`.
   */
  async endOffsets(partitions: readonly TopicPartition[], timeoutMs?: number): Promise<ReadonlyMap<string, number>> {
    this.checkOpen();
    return this.logOffsets.at(partitions, LATEST_TIMESTAMP, timeoutMs);
  }

  /**
   * @param topic The topic name.
   * @param timeoutMs The time limit. Default: `default.api.timeout.ms`.
   * @returns The leader, replicas and ISR of each partition.
   * @throws ClientError TIMEOUT if the topic does not appear in time, or its non-retriable error.
   */
  async partitionsFor(
    topic: string,
    timeoutMs = this.config['default.api.timeout.ms'],
  ): Promise<readonly PartitionMetadata[]> {
    this.checkOpen();
    this.metadata.want(topic);
    await this.retries.run(`topic ${topic}`, timeoutMs, async () => {
      if (this.metadata.topic(topic) !== undefined) return;
      if (this.metadata.errorOf(topic) === 0) await this.metadata.nextUpdate();
      if (this.metadata.topic(topic) !== undefined) return;
      if (this.metadata.refusal !== null) throw this.metadata.refusal;
      const code = this.metadata.errorOf(topic);
      throw brokerError(code === 0 ? ErrorCode.LEADER_NOT_AVAILABLE : code, `topic ${topic}`);
    });
    return this.metadata.topic(topic)!.partitions;
  }

  // ── commits ──

  /**
   * @param partitions The partitions, which need not be assigned.
   * @param timeoutMs The time limit. Default: `default.api.timeout.ms`.
   * @returns The group's committed offsets by `topic-partition`. Partitions without one are omitted.
   */
  async committed(
    partitions: readonly TopicPartition[],
    timeoutMs = this.config['default.api.timeout.ms'],
  ): Promise<ReadonlyMap<string, Required<OffsetAndMetadata>>> {
    return this.grouped().commits.committed(partitions, timeoutMs);
  }

  /**
   * Commits offsets, retrying retriable errors.
   *
   * @param offsets The next offset to consume in each partition. Default: the current positions.
   * @param timeoutMs The time limit. Default: `default.api.timeout.ms`.
   * @throws ClientError COMMIT_FAILED if the consumer was removed from the group, or REBALANCE_IN_PROGRESS.
   */
  async commitSync(
    offsets?: readonly PartitionOffset[],
    timeoutMs = this.config['default.api.timeout.ms'],
  ): Promise<void> {
    const { commits } = this.grouped();
    this.checkOpen('closing');
    return commits.commitSync(offsets, timeoutMs);
  }

  /**
   * Commits offsets in the background. It does not retry, because a retry could overwrite a later commit.
   *
   * @param offsets The next offset to consume in each partition. Default: the current positions.
   * @param callback Called once, with the error or null.
   */
  commitAsync(offsets?: readonly PartitionOffset[] | null, callback?: CommitCallback): void {
    const { commits } = this.grouped();
    this.checkOpen();
    commits.commitAsync(offsets ?? undefined, callback);
  }

  /**
   * Commits if auto commit is enabled, leaves the group and closes all connections. It never rejects and can be called
   * twice.
   *
   * @param options `timeoutMs` limits the commit and the leave. Default: 30 seconds.
   */
  async close(options: { timeoutMs?: number } = {}): Promise<void> {
    if (this.state !== 'open') return;
    this.state = 'closing';
    const deadlineMs = this.clock.monotonic() + (options.timeoutMs ?? CLOSE_TIMEOUT_MS);
    this.signal.ring();
    await this.pollInProgress;
    await this.within(this.goodbye(deadlineMs), deadlineMs - this.clock.monotonic());
    this.state = 'closed';
    this.group?.membership.close();
    this.metadata.close();
    this.connections.close();
    this.signal.close();
  }

  private async goodbye(deadlineMs: number): Promise<void> {
    const { group } = this;
    if (group === null) return;
    if (!group.membership.isLost) await group.commits.autoCommitSync(deadlineMs - this.clock.monotonic());
    await group.commits.settled;
    if (!this.subscriptions.isAutomatic) return;
    await group.rebalancer.giveUpOwned().catch(ignore);
    await group.rebalancer.leave('the consumer is being closed');
  }

  private async within(task: Promise<void>, timeoutMs: number): Promise<void> {
    let timer: Timer | undefined;
    const timeout = new Promise<void>((resolve) => {
      timer = this.clock.setTimer(Math.max(0, timeoutMs), resolve);
    });
    await Promise.race([task.catch(ignore), timeout]);
    timer?.cancel();
  }

  private grouped(): Group {
    if (this.group === null) throw illegalState('this call requires a group.id');
    return this.group;
  }

  private checkOpen(also?: 'closing'): void {
    if (this.state !== 'open' && this.state !== also) throw closedError();
  }
}

function ignore(): void {}
