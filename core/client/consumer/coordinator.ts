import type { Clock, Timer } from '../../ports/clock.ts';
import { ErrorCode, errorOf } from '../../protocol/errors.ts';
import { JoinGroup } from '../../protocol/messages/11-join-group.ts';
import { LeaveGroup } from '../../protocol/messages/13-leave-group.ts';
import { SyncGroup } from '../../protocol/messages/14-sync-group.ts';
import type { ResponseOf } from '../../protocol/schema.ts';
import { backoffMs } from '../../rpc/backoff.ts';
import type { Link } from '../../rpc/link.ts';
import type { ConsumerConfig } from '../client-config.ts';
import { brokerError, ClientError, connectionError } from '../client-error.ts';
import type { ClientPorts } from '../connections.ts';
import type { Committer } from '../group-offsets.ts';
import type { Assignor, GroupMember } from './assignors/assignor.ts';
import { decodeAssignment, decodeSubscription, encodeAssignment, encodeSubscription } from './consumer-protocol.ts';
import type { CoordinatorLink } from './coordinator-link.ts';
import { Heartbeats } from './heartbeats.ts';
import type { Membership } from './membership.ts';
import type { TopicPartition } from './topic-partition.ts';

/**
 * The member side of the classic group protocol: JoinGroup, SyncGroup, LeaveGroup, and heartbeat and commit errors.
 *
 *     unjoined ── JoinGroup ──→ (leader assigns) ── SyncGroup ──→ stable ── rebalance, new subscription ──→ rejoin
 *         ↑                                                        │
 *         └──── lost: illegal generation, unknown member, session or poll timeout
 *
 * Invariants:
 * - At most one join is in progress. Heartbeats are sent only between a JoinGroup response and the next JoinGroup.
 * - Listeners are never called here. The rebalancer calls them inside poll, based on `join` and `isLost`.
 * - Network errors never escape. They cause a backoff and, where it helps, a new coordinator lookup.
 */
const NO_GENERATION = -1;
const PROTOCOL_TYPE = 'consumer';
/** Added to the rebalance timeout to get the JoinGroup request timeout. */
const JOIN_EXTRA_MS = 5_000;

/** The consumer state that the join needs. */
interface GroupView {
  /** The current subscription. */
  topics(): readonly string[];
  owned(): readonly TopicPartition[];
  /** Returns the partition counts of existing topics, fetching metadata if needed. */
  partitionCounts(topics: readonly string[]): Promise<ReadonlyMap<string, number>>;
  /** Wakes up poll after a state change. */
  onChange(): void;
}

export interface Joined {
  readonly generation: number;
  readonly assignor: Assignor;
  readonly partitions: readonly TopicPartition[];
}

type JoinStep =
  { readonly kind: 'joined'; readonly joined: Joined } | { readonly kind: 'again'; readonly delayMs: number };

export class GroupCoordinator implements Membership {
  readonly groupId: string;
  private readonly clock: Clock;
  private readonly ports: ClientPorts;
  private readonly config: ConsumerConfig;
  private readonly link: CoordinatorLink;
  private readonly assignors: readonly Assignor[];
  private readonly view: GroupView;
  private readonly heartbeats: Heartbeats;
  private member = '';
  private generationId = NO_GENERATION;
  /** The membership under which the current records were fetched. It is kept after a loss, until the next join. */
  private joinedAs: Committer | null = null;
  private joining = false;
  private failures = 0;
  private closed = false;
  /** Whether the next poll must join or rejoin the group. */
  rejoinNeeded = true;
  /** Whether the member was removed since the last join. Its partitions are then lost, not revoked. */
  isLost = false;
  /** A non-retriable error for the next poll to throw. */
  fatal: ClientError | null = null;
  /** On the group leader, the partition counts that the assignment was based on. Null on other members. */
  leaderSnapshot: ReadonlyMap<string, number> | null = null;
  /** The previous assignment. Sticky assignors report it even after it was revoked. */
  private lastAssigned: Pick<Joined, 'partitions' | 'generation'> = { partitions: [], generation: NO_GENERATION };
  private pauseTimer: Timer | null = null;
  private endPause: (() => void) | null = null;

  constructor(
    ports: ClientPorts,
    config: ConsumerConfig,
    link: CoordinatorLink,
    assignors: readonly Assignor[],
    view: GroupView,
  ) {
    this.ports = ports;
    this.clock = ports.clock;
    this.config = config;
    this.link = link;
    this.heartbeats = new Heartbeats(ports.clock, config, link, this);
    this.assignors = assignors;
    this.view = view;
    this.groupId = link.groupId;
  }

  readonly reader = null;

  get isMember(): boolean {
    return this.generationId !== NO_GENERATION;
  }

  /** Whether a rebalance is in progress. */
  get isJoining(): boolean {
    return this.joining;
  }

  get committer(): Committer {
    const { groupId } = this;
    return {
      groupId,
      memberId: this.member,
      generation: this.generationId,
      groupInstanceId: this.config['group.instance.id'],
    };
  }

  /**
   * The membership under which records were returned. It is kept after a loss, so that a transactional commit with it
   * is fenced. An empty membership would be accepted (KIP-447).
   */
  get groupMetadata(): Committer {
    return this.joinedAs ?? this.committer;
  }

  /** Marks the start or end of a poll. max.poll.interval.ms does not run during a poll. */
  polling(isPolling: boolean): void {
    this.heartbeats.polling(isPolling);
  }

  requestRejoin(): void {
    if (this.rejoinNeeded) return;
    this.rejoinNeeded = true;
    this.view.onChange();
  }

  /**
   * Makes one join attempt. Resolves to the assignment, or to null after a backoff if it must be retried. Never
   * rejects: see `fatal`.
   */
  async join(): Promise<Joined | null> {
    this.joining = true;
    this.rejoinNeeded = false;
    this.heartbeats.stop();
    let step: JoinStep;
    try {
      step = await this.joinOnce();
    } catch (error) {
      const failure = error instanceof ClientError ? error : connectionError(error, `group ${this.groupId}`);
      if (failure.retriable) {
        this.link.forget();
        step = { kind: 'again', delayMs: this.backoff() };
      } else {
        this.fatal = failure;
        step = { kind: 'again', delayMs: 0 };
      }
    }
    if (step.kind === 'again') {
      this.rejoinNeeded = true;
      if (step.delayMs > 0 && !this.closed) await this.pause(step.delayMs);
      this.joining = false;
      return null;
    }
    this.joining = false;
    this.failures = 0;
    this.lastAssigned = step.joined;
    return step.joined;
  }

  private async joinOnce(): Promise<JoinStep> {
    const link = await this.link.get();
    const topics = this.view.topics();
    const owned = this.view.owned();
    const rebalanceTimeoutMs = this.config['max.poll.interval.ms'];
    const response = await link.request(
      JoinGroup,
      {
        groupId: this.groupId,
        sessionTimeoutMs: this.config['session.timeout.ms'],
        rebalanceTimeoutMs,
        memberId: this.member,
        groupInstanceId: this.config['group.instance.id'],
        protocolType: PROTOCOL_TYPE,
        protocols: this.assignors.map((assignor) => ({
          name: assignor.name,
          metadata: encodeSubscription({
            topics,
            userData: assignor.userData?.(this.lastAssigned.partitions, this.lastAssigned.generation) ?? null,
            ownedPartitions: owned,
            generation: this.generationId,
            rackId: this.config['client.rack'] === '' ? null : this.config['client.rack'],
          }),
        })),
        reason: '',
      },
      { timeoutMs: Math.max(this.config['request.timeout.ms'], rebalanceTimeoutMs + JOIN_EXTRA_MS) },
    );
    if (this.closed) return { kind: 'again', delayMs: 0 };
    if (response.errorCode !== ErrorCode.NONE) return this.onJoinError(response.errorCode, response.memberId);
    this.member = response.memberId;
    this.generationId = response.generationId;
    this.heartbeats.start();
    const assignor = this.assignors.find((each) => each.name === response.protocolName);
    if (assignor === undefined)
      throw new ClientError(
        'INCONSISTENT_GROUP_PROTOCOL',
        `the group selected the unknown assignor ${response.protocolName}`,
      );
    const isLeader = response.leader === response.memberId;
    const assignments = isLeader && !response.skipAssignment ? await this.assign(assignor, response) : [];
    if (!isLeader) this.leaderSnapshot = null;
    return this.sync(link, assignor, assignments);
  }

  private onJoinError(code: number, memberId: string): JoinStep {
    switch (code) {
      case ErrorCode.MEMBER_ID_REQUIRED:
        this.member = memberId;
        return { kind: 'again', delayMs: 0 };
      case ErrorCode.UNKNOWN_MEMBER_ID:
        this.lose(true);
        return { kind: 'again', delayMs: 0 };
      case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      case ErrorCode.NOT_COORDINATOR:
        this.link.forget();
        return { kind: 'again', delayMs: this.backoff() };
      case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
      case ErrorCode.REBALANCE_IN_PROGRESS:
        return { kind: 'again', delayMs: this.backoff() };
      default:
        if (errorOf(code).retriable) return { kind: 'again', delayMs: this.backoff() };
        if (code === ErrorCode.FENCED_INSTANCE_ID) this.lose(true);
        throw brokerError(code, `joining group ${JSON.stringify(this.groupId)}`);
    }
  }

  /** Computes the assignment, on the group leader. */
  private async assign(assignor: Assignor, response: ResponseOf<typeof JoinGroup>) {
    const members: GroupMember[] = response.members.map(({ memberId, groupInstanceId, metadata }) => {
      const { topics, ownedPartitions, generation, userData } = decodeSubscription(metadata);
      return { memberId, groupInstanceId, topics, ownedPartitions, generation, userData };
    });
    const counts = await this.view.partitionCounts([...new Set(members.flatMap((member) => member.topics))]);
    this.leaderSnapshot = counts;
    const assignment = assignor.assign(counts, members);
    return [...assignment].map(([memberId, partitions]) => ({ memberId, assignment: encodeAssignment(partitions) }));
  }

  private async sync(
    link: Link,
    assignor: Assignor,
    assignments: readonly { memberId: string; assignment: Buffer }[],
  ): Promise<JoinStep> {
    const generation = this.generationId;
    const timeoutMs = Math.max(this.config['request.timeout.ms'], this.config['max.poll.interval.ms'] + JOIN_EXTRA_MS);
    const response = await link.request(
      SyncGroup,
      {
        groupId: this.groupId,
        generationId: generation,
        memberId: this.member,
        groupInstanceId: this.config['group.instance.id'],
        protocolType: PROTOCOL_TYPE,
        protocolName: assignor.name,
        assignments,
      },
      { timeoutMs },
    );
    if (this.closed) return { kind: 'again', delayMs: 0 };
    switch (response.errorCode) {
      case ErrorCode.NONE:
        this.joinedAs = this.committer;
        return { kind: 'joined', joined: { generation, assignor, partitions: decodeAssignment(response.assignment) } };
      case ErrorCode.REBALANCE_IN_PROGRESS:
        return { kind: 'again', delayMs: 0 };
      case ErrorCode.UNKNOWN_MEMBER_ID:
        this.lose(true);
        return { kind: 'again', delayMs: 0 };
      case ErrorCode.ILLEGAL_GENERATION:
        this.lose(false);
        return { kind: 'again', delayMs: 0 };
      case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      case ErrorCode.NOT_COORDINATOR:
        this.link.forget();
        return { kind: 'again', delayMs: this.backoff() };
      default:
        if (errorOf(response.errorCode).retriable) return { kind: 'again', delayMs: this.backoff() };
        throw brokerError(response.errorCode, `group ${JSON.stringify(this.groupId)}`);
    }
  }

  private backoff(): number {
    const { 'retry.backoff.ms': base, 'retry.backoff.max.ms': max } = this.config;
    return backoffMs(this.ports.random, base, max, ++this.failures);
  }

  private pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.endPause = resolve;
      this.pauseTimer = this.clock.setTimer(delayMs, resolve);
    });
  }

  /**
   * Handles a heartbeat response. Returns the milliseconds until the next heartbeat, or null if the membership ended.
   */
  onHeartbeat(code: number): number | null {
    switch (code) {
      case ErrorCode.NONE:
        return this.config['heartbeat.interval.ms'];
      case ErrorCode.REBALANCE_IN_PROGRESS:
        this.requestRejoin();
        return this.config['heartbeat.interval.ms'];
      case ErrorCode.ILLEGAL_GENERATION:
        return this.end(false);
      case ErrorCode.UNKNOWN_MEMBER_ID:
        return this.end(true);
      case ErrorCode.FENCED_INSTANCE_ID:
        this.fatal = brokerError(code, `group ${JSON.stringify(this.groupId)}`);
        return this.end(true);
      case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      case ErrorCode.NOT_COORDINATOR:
        this.link.forget();
        return this.config['retry.backoff.ms'];
      default:
        if (errorOf(code).retriable || code === ErrorCode.UNKNOWN_SERVER_ERROR) return this.config['retry.backoff.ms'];
        this.fatal = brokerError(code, `group ${JSON.stringify(this.groupId)}`);
        return this.end(false);
    }
  }

  /** Leaves the group after max.poll.interval.ms. A static member remains until its session expires. */
  onPollTimeout(): Promise<void> {
    const leaving = this.leave('consumer poll timeout has expired.');
    this.end(true);
    return leaving;
  }

  /** Handles a rejected commit. A commit from an earlier membership is ignored. */
  onCommitRefused(code: number, committer: Committer): void {
    if (committer.generation !== this.generationId || committer.memberId !== this.member) return;
    if (code === ErrorCode.REBALANCE_IN_PROGRESS) return this.requestRejoin();
    if (committer.generation !== NO_GENERATION && !this.joining) this.end(code === ErrorCode.UNKNOWN_MEMBER_ID);
  }

  /** Ends the membership outside a join, and wakes up poll. */
  private end(forgetsMember: boolean): null {
    this.lose(forgetsMember);
    this.view.onChange();
    return null;
  }

  /** Marks the membership as lost. */
  private lose(forgetsMember: boolean): void {
    if (this.isMember) this.isLost = true;
    this.generationId = NO_GENERATION;
    if (forgetsMember) this.member = '';
    this.rejoinNeeded = true;
    this.heartbeats.stop();
  }

  /** Sends LeaveGroup, unless the member is static. Never rejects. */
  async leave(reason: string): Promise<void> {
    const { member } = this;
    if (member === '' || this.config['group.instance.id'] !== null) return;
    const link = this.link.known(this.joining);
    if (link === null) return;
    try {
      const members = [{ memberId: member, groupInstanceId: null, reason }];
      await link.request(LeaveGroup, { groupId: this.groupId, memberId: member, members });
    } catch {
      // The session timeout will remove the member.
    }
  }

  /** Leaves after an unsubscribe, without marking partitions as lost. */
  async leaveForGood(reason: string): Promise<void> {
    const leaving = this.leave(reason);
    this.heartbeats.stop();
    this.generationId = NO_GENERATION;
    this.member = '';
    this.joinedAs = null;
    this.isLost = false;
    this.rejoinNeeded = true;
    this.leaderSnapshot = null;
    await leaving;
  }

  close(): void {
    this.closed = true;
    this.heartbeats.close();
    this.pauseTimer?.cancel();
    this.endPause?.();
  }
}
