import type { Clock, Timer } from '../../ports/clock.ts';
import { ErrorCode, errorOf } from '../../protocol/errors.ts';
import { backoffMs } from '../../rpc/backoff.ts';
import type { Link } from '../../rpc/link.ts';
import type { ConsumerConfig } from '../client-config.ts';
import { brokerError, type ClientError, connectionError } from '../client-error.ts';
import type { ClientPorts } from '../connections.ts';
import type { Committer } from '../group-offsets.ts';
import type { CoordinatorLink } from './coordinator-link.ts';
import type { Membership } from './membership.ts';

/**
 * Membership in a group whose coordinator assigns partitions: consumer groups (KIP-848) and share groups (KIP-932). All
 * state travels in heartbeats, and the member epoch fences stale members.
 *
 *     start ─ epoch 0, full state ─→ member ─ changes only, each interval or on change ─→ … ─ epoch -1 ─→ left
 *                                      └─ fenced or unknown ─→ all partitions lost; the next poll rejoins
 *
 * Invariants: at most one heartbeat is in flight. A response for an earlier membership is ignored. After a failure, the
 * full state is sent again.
 *
 * Other classes apply the assignment. They read `target` inside poll and call `tell` afterwards.
 */
export interface AssignedTopic {
  readonly topicId: string;
  readonly partitions: readonly number[];
}

export interface HeartbeatResponse {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly memberEpoch: number;
  readonly heartbeatIntervalMs: number;
  /** Null if unchanged. */
  readonly assignment: { readonly topicPartitions: readonly AssignedTopic[] } | null;
}

export interface HeartbeatProtocol {
  /** Sends a heartbeat. With `isWhole`, it includes unchanged fields too. Rejects with RpcError. */
  beat(link: Link, memberId: string, epoch: number, isWhole: boolean): Promise<HeartbeatResponse>;
  /** The epoch to leave with: -1, or -2 for a static member that will return. */
  readonly leaveEpoch: number;
}

const JOINING = 0;

export class EpochMembership implements Membership {
  readonly groupId: string;
  readonly isJoining = false;
  isLost = false;
  /** A non-retriable error for the next poll to throw. */
  fatal: ClientError | null = null;
  /** The latest assignment, or null before the first. */
  target: readonly AssignedTopic[] | null = null;
  private readonly ports: ClientPorts;
  private readonly clock: Clock;
  private readonly config: ConsumerConfig;
  private readonly link: CoordinatorLink;
  private readonly protocol: HeartbeatProtocol;
  private readonly onChange: () => void;
  private readonly memberId: string;
  private epoch = JOINING;
  private joinedAs: Committer | null = null;
  private isActive = false;
  /** Counts memberships, so that responses for an earlier one are dropped. */
  private life = 0;
  private isWhole = true;
  private isInFlight = false;
  private hasNews = false;
  private failures = 0;
  private timer: Timer | null = null;
  private isPolling = false;
  private lastPollMs = 0;
  private closed = false;

  constructor(
    ports: ClientPorts,
    config: ConsumerConfig,
    link: CoordinatorLink,
    protocol: HeartbeatProtocol,
    onChange: () => void,
  ) {
    this.ports = ports;
    this.clock = ports.clock;
    this.config = config;
    this.link = link;
    this.protocol = protocol;
    this.onChange = onChange;
    this.groupId = link.groupId;
    this.memberId = ports.random.uuid().toString('base64url');
  }

  get isMember(): boolean {
    return this.isActive && this.epoch > JOINING;
  }

  get committer(): Committer {
    const { groupId, memberId, epoch } = this;
    return { groupId, memberId, generation: epoch, groupInstanceId: this.config['group.instance.id'] };
  }

  get reader(): Committer | null {
    return this.isMember ? this.committer : null;
  }

  get groupMetadata(): Committer {
    return this.isMember || this.joinedAs === null ? this.committer : this.joinedAs;
  }

  polling(isPolling: boolean): void {
    this.isPolling = isPolling;
    this.lastPollMs = this.clock.monotonic();
  }

  /** Joins the group, unless already joining or joined. */
  start(): void {
    if (this.isActive || this.closed) return;
    this.isActive = true;
    this.epoch = JOINING;
    this.isWhole = true;
    this.tell();
  }

  requestRejoin(): void {
    if (this.isActive) this.tell();
  }

  /** Sends a heartbeat now, or as soon as the one in flight completes. */
  tell(): void {
    if (!this.isActive) return;
    if (this.isInFlight) this.hasNews = true;
    else this.schedule(0);
  }

  private schedule(delayMs: number): void {
    this.timer?.cancel();
    this.timer = null;
    if (this.closed || !this.isActive) return;
    this.timer = this.clock.setTimer(delayMs, () => {
      this.timer = null;
      void this.beat();
    });
  }

  /** Never rejects. */
  private async beat(): Promise<void> {
    if (this.isInFlight || this.closed || !this.isActive) return;
    const silentMs = this.clock.monotonic() - this.lastPollMs;
    if (!this.isPolling && silentMs > this.config['max.poll.interval.ms']) return this.onPollTimeout();
    const { life, isWhole } = this;
    this.isInFlight = true;
    this.hasNews = false;
    let delayMs: number;
    try {
      const link = await this.link.get();
      const answer = await this.protocol.beat(link, this.memberId, this.epoch, isWhole);
      this.isInFlight = false;
      if (life !== this.life) return this.schedule(0);
      delayMs = this.onAnswer(answer);
    } catch (error) {
      this.isInFlight = false;
      if (life !== this.life) return this.schedule(0);
      delayMs = this.onFailure(connectionError(error, this.name));
    }
    this.schedule(this.hasNews ? 0 : delayMs);
  }

  private get name(): string {
    return `group ${JSON.stringify(this.groupId)}`;
  }

  /** Returns the milliseconds until the next heartbeat. */
  private onAnswer(answer: HeartbeatResponse): number {
    const { errorCode, memberEpoch, heartbeatIntervalMs, assignment } = answer;
    if (errorCode !== ErrorCode.NONE) return this.onRefusal(errorCode, answer.errorMessage);
    this.failures = 0;
    this.isWhole = false;
    this.epoch = memberEpoch;
    this.joinedAs = this.committer;
    if (assignment !== null) {
      this.target = assignment.topicPartitions;
      this.onChange();
    }
    return heartbeatIntervalMs;
  }

  private onRefusal(code: number, detail: string | null): number {
    this.isWhole = true;
    switch (code) {
      case ErrorCode.NOT_COORDINATOR:
      case ErrorCode.COORDINATOR_NOT_AVAILABLE:
        this.link.forget();
        return this.backoff();
      case ErrorCode.FENCED_MEMBER_EPOCH:
      case ErrorCode.UNKNOWN_MEMBER_ID:
        this.lose();
        return 0;
      case ErrorCode.TOPIC_AUTHORIZATION_FAILED:
        this.fatal = brokerError(code, this.name, 'failed', detail);
        this.onChange();
        return this.backoff();
      default:
        if (errorOf(code).retriable) return this.backoff();
        return this.end(brokerError(code, this.name, 'failed', detail));
    }
  }

  private onFailure(error: ClientError): number {
    this.isWhole = true;
    if (!error.retriable && error.kind !== 'UNKNOWN') return this.end(error);
    this.link.forget();
    return this.backoff();
  }

  private backoff(): number {
    const { 'retry.backoff.ms': base, 'retry.backoff.max.ms': max } = this.config;
    return backoffMs(this.ports.random, base, max, ++this.failures);
  }

  /** Records a non-retriable error for the application. */
  private end(error: ClientError): number {
    this.fatal = error;
    this.lose();
    return 0;
  }

  /** Marks the membership as lost. The next poll rejoins. */
  private lose(): void {
    if (this.epoch > JOINING) this.isLost = true;
    this.stop();
    this.onChange();
  }

  private stop(): void {
    this.life++;
    this.isActive = false;
    this.epoch = JOINING;
    this.target = null;
    this.timer?.cancel();
    this.timer = null;
  }

  /** Leaves the group after max.poll.interval.ms. */
  private onPollTimeout(): Promise<void> {
    const leaving = this.sayGoodbye();
    this.lose();
    return leaving;
  }

  onCommitRefused(code: number, committer: Committer): void {
    if (committer.generation !== this.epoch || !this.isMember) return;
    if (code === ErrorCode.UNKNOWN_MEMBER_ID || code === ErrorCode.FENCED_MEMBER_EPOCH) this.lose();
  }

  /** Never rejects. */
  async leave(): Promise<void> {
    const leaving = this.sayGoodbye();
    this.stop();
    this.isLost = false;
    this.joinedAs = null;
    await leaving;
  }

  private async sayGoodbye(): Promise<void> {
    const link = this.link.known(false);
    if (!this.isActive || link === null || (this.epoch === JOINING && !this.isInFlight)) return;
    try {
      await this.protocol.beat(link, this.memberId, this.protocol.leaveEpoch, false);
    } catch {
      // The session timeout will remove the member.
    }
  }

  close(): void {
    this.closed = true;
    this.stop();
  }
}
