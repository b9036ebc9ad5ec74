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
  readonly keyDeserializer?: Deserializer<K>;
  readonly valueDeserializer?: Deserializer<V>;
  /** Custom assignors for the classic protocol. They replace `partition.assignment.strategy`. */
  readonly assignors?: readonly Assignor[];
  /** Called when an auto commit fails with a non-retriable error. The consumer continues. */
  readonly onCommitError?: (error: ClientError) => void;
}

export type { CommitCallback } from './commits.ts';

const CLOSE_TIMEOUT_MS = 30_000;

/** The components that exist only with a group.id. */
interface Group {
  readonly membership: Membership;
  readonly offsets: MemberOffsets;
  readonly commits: Commits;
  readonly rebalancer: Rebalancing;
}

export class Consumer<K = Buffer, V = Buffer> {
  readonly config: ConsumerConfig;
  private readonly clock: Clock;
  private readonly connections: Connections;
  private readonly metadata: Metadata;
  private readonly subscription = new Subscription();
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

  /** Throws ConfigError. */
  constructor(ports: ClientPorts, config: ConsumerConfigInput, options: ConsumerOptions<K, V> = {}) {
    this.clock = ports.clock;
    this.config = parseConsumerConfig(config, ports.environment);
    this.connections = new Connections(ports, this.config);
    this.metadata = new Metadata(ports, this.config, this.connections, this.config['allow.auto.create.topics']);
    this.topics = new SubscribedTopics(this.metadata, this.subscription, this.config['exclude.internal.topics']);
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
      this.subscription,
      {
        key: options.keyDeserializer ?? (bytesDeserializer as unknown as Deserializer<K>),
        value: options.valueDeserializer ?? (bytesDeserializer as unknown as Deserializer<V>),
      },
      () => this.signal.ring(),
    );
    this.group = this.config['group.id'] === null ? null : this.groupOf(this.config['group.id'], ports, options);
    const { config: parsed, subscription, logOffsets, signal } = this;
    this.positions = new Positions(ports, parsed, subscription, logOffsets, this.group?.offsets ?? null, signal);
    this.metadata.onUpdate(() => {
      this.signal.ring();
      this.group?.rebalancer.onMetadata();
    });
  }

  private groupOf(groupId: string, ports: ClientPorts, options: ConsumerOptions<K, V>): Group {
    const { config, connections, subscription } = this;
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
    const { config, subscription, topics, signal } = this;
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
    const { config, subscription, topics, signal, metadata, connections } = this;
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
   * Joins the group for these topics, or for those whose whole name the pattern matches, now and later. A SubscriptionPattern is matched by the broker
   * (group.protocol=consumer).
   */
  subscribe(topics: readonly string[] | RegExp | SubscriptionPattern, listener: RebalanceListener = {}): void {
    this.checkOpen();
    const { membership } = this.grouped();
    if (topics instanceof SubscriptionPattern && this.config['group.protocol'] !== 'consumer')
      throw illegalState('a SubscriptionPattern requires group.protocol=consumer; use a RegExp instead');
    if (this.subscription.mode.kind === 'manual')
      throw illegalState('cannot subscribe after assign(); call unsubscribe() first');
    this.subscription.listener = listener;
    this.metadata.forgetErrors();
    if (topics instanceof RegExp) {
      this.subscription.mode = { kind: 'pattern', pattern: topics };
      this.metadata.wantOnly('all');
    } else if (topics instanceof SubscriptionPattern) {
      this.subscription.mode = { kind: 'broker-pattern', pattern: topics.pattern };
      this.metadata.wantOnly([]);
    } else {
      if (topics.some((topic) => topic === '')) throw illegalState('a topic name must not be empty');
      this.subscription.mode = { kind: 'topics', topics: new Set(topics) };
      this.metadata.wantOnly(topics);
    }
    membership.requestRejoin();
    this.signal.ring();
  }

  /** Takes partitions without a group. Replaces what was assigned before. */
  assign(partitions: readonly TopicPartition[]): void {
    this.checkOpen();
    if (this.subscription.isAutomatic) throw illegalState('cannot assign after subscribe(); call unsubscribe() first');
    this.subscription.mode = { kind: 'manual' };
    this.metadata.forgetErrors();
    this.subscription.assign(partitions);
    this.metadata.wantOnly(partitions.map((each) => each.topic));
    this.signal.ring();
  }

  /** Gives up subscription or assignment, and leaves the group. */
  async unsubscribe(): Promise<void> {
    this.checkOpen();
    const { mode } = this.subscription;
    if (this.subscription.isAutomatic) await this.group?.rebalancer.giveUpOwned();
    this.subscription.assign([]);
    this.subscription.mode = { kind: 'none' };
    if (mode.kind !== 'manual') await this.group?.rebalancer.leave('the consumer unsubscribed from all topics');
  }

  assignment(): readonly TopicPartition[] {
    return this.subscription.assigned.map(placeOf);
  }

  /** The topics subscribed to. */
  subscriptionTopics(): readonly string[] {
    return this.topics.names();
  }

  /** For commits that a transactional producer makes in this member's name, and for people: the membership of the last assignment, also when it has been lost since. */
  groupMetadata(): { groupId: string; generation: number; memberId: string; groupInstanceId: string | null } {
    return this.grouped().membership.groupMetadata;
  }

  /**
   * Records, at most max.poll.records, as soon as there are any; an empty list after `timeoutMs`, or after `wakeup`.
   * Must come again within max.poll.interval.ms, or the member loses its partitions. Rejects with ClientError.
   */
  poll(timeoutMs: number): Promise<ConsumerRecord<K, V>[]> {
    return this.polled(timeoutMs, () => this.fetcher.collect());
  }

  /**
   * The same without an object a record: views of batches, as many as begin within max.poll.records. Keys and values are bytes there: no deserializer is called.
   * The position is behind all of them; who stops within a batch seeks.
   */
  pollBatches(timeoutMs: number): Promise<BatchView[]> {
    return this.polled(timeoutMs, () => this.fetcher.collectBatches());
  }

  private async polled<T>(timeoutMs: number, collect: () => T[]): Promise<T[]> {
    this.checkOpen();
    if (this.pollInProgress !== null) throw illegalState('another poll is already in progress');
    if (this.subscription.mode.kind === 'none') throw illegalState('call subscribe() or assign() before poll()');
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

  /** Ends the poll that is under way, or the next one, early and empty. */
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
      if (group !== null && this.subscription.isAutomatic) await group.rebalancer.advance(this.isOpen);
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
    const refused = this.metadata.takeRefusedTopics().filter((name) => this.subscription.names(name));
    const name = refused[0];
    if (name === undefined) return;
    throw brokerError(this.metadata.errorOf(name), `topic ${refused.map((each) => JSON.stringify(each)).join(', ')}`);
  }

  /** Why the cluster has not answered lately; null when it did. Poll goes on trying. */
  get connectionProblem(): ClientError | null {
    return this.metadata.lastError;
  }

  // ── positions ──

  /** Sets the next offset to be read. */
  seek(partition: TopicPartition, offset: number): void {
    if (!(Number.isSafeInteger(offset) && offset >= 0))
      throw illegalState(`invalid offset ${offset}; expected a non-negative integer`);
    this.stateOf(partition).seek(offset);
    this.signal.ring();
  }

  /** Without arguments: all assigned partitions. The offset is looked up by the next poll. */
  seekToBeginning(partitions: readonly TopicPartition[] = this.assignment()): void {
    for (const each of partitions) this.stateOf(each).requestReset('earliest');
    this.signal.ring();
  }

  seekToEnd(partitions: readonly TopicPartition[] = this.assignment()): void {
    for (const each of partitions) this.stateOf(each).requestReset('latest');
    this.signal.ring();
  }

  /** The offset of the next record that poll returns; found out first when it is not known. */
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

  /** Returns nothing from these partitions until `resume`; a rebalance forgets it. */
  pause(partitions: readonly TopicPartition[]): void {
    for (const each of partitions) this.stateOf(each).isPaused = true;
  }

  resume(partitions: readonly TopicPartition[]): void {
    for (const each of partitions) this.stateOf(each).isPaused = false;
    this.signal.ring();
  }

  paused(): readonly TopicPartition[] {
    return this.subscription.assigned.filter((state) => state.isPaused).map(placeOf);
  }

  /** Records between the position and the end of the log, as of the last fetch; null when unknown. */
  currentLag(partition: TopicPartition): number | null {
    const { position, highWatermark } = this.stateOf(partition);
    return position === null || highWatermark < 0 ? null : Math.max(0, highWatermark - position);
  }

  private stateOf({ topic, partition }: TopicPartition): PartitionState {
    const state = this.subscription.get(topic, partition);
    if (state === undefined) throw illegalState(`${topic}-${partition} is not assigned to this consumer`);
    return state;
  }

  // ── log offsets ──

  /** For each partition the first offset at or after its time; null where there is none. */
  async offsetsForTimes(
    queries: readonly TimeQuery[],
    timeoutMs?: number,
  ): Promise<ReadonlyMap<string, OffsetAndTimestamp | null>> {
    this.checkOpen();
    return this.logOffsets.forTimes(queries, timeoutMs);
  }

  async beginningOffsets(
    partitions: readonly TopicPartition[],
    timeoutMs?: number,
  ): Promise<ReadonlyMap<string, number>> {
    this.checkOpen();
    return this.logOffsets.at(partitions, EARLIEST_TIMESTAMP, timeoutMs);
  }

  /** With read_committed: the last stable offsets. */
  async endOffsets(partitions: readonly TopicPartition[], timeoutMs?: number): Promise<ReadonlyMap<string, number>> {
    this.checkOpen();
    return this.logOffsets.at(partitions, LATEST_TIMESTAMP, timeoutMs);
  }

  /** The partitions of a topic. Rejects with ClientError: at once where the cluster refuses the topic, else when it does not exist in time. */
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

  /** The committed offsets of the group, those that there are. */
  async committed(
    partitions: readonly TopicPartition[],
    timeoutMs = this.config['default.api.timeout.ms'],
  ): Promise<ReadonlyMap<string, Required<OffsetAndMetadata>>> {
    return this.grouped().commits.committed(partitions, timeoutMs);
  }

  /** Commits, retrying until it is certain. Without offsets: the positions of all assigned partitions. */
  async commitSync(
    offsets?: readonly PartitionOffset[],
    timeoutMs = this.config['default.api.timeout.ms'],
  ): Promise<void> {
    const { commits } = this.grouped();
    this.checkOpen('closing');
    return commits.commitSync(offsets, timeoutMs);
  }

  /** Commits once, without a retry: a later commit may have overtaken it. The callback is called once, with an error or null. */
  commitAsync(offsets?: readonly PartitionOffset[] | null, callback?: CommitCallback): void {
    const { commits } = this.grouped();
    this.checkOpen();
    commits.commitAsync(offsets ?? undefined, callback);
  }


  /** Commits (auto commit), gives up the partitions, leaves the group, and ends all connections. Never rejects; idempotent. */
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
    if (!this.subscription.isAutomatic) return;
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
