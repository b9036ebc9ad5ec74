import type { Clock, Timer } from '../../ports/clock.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { Heartbeat } from '../../protocol/messages/12-heartbeat.ts';
import type { ConsumerConfig } from '../client-config.ts';
import { ClientError } from '../client-error.ts';
import type { Committer } from '../group-offsets.ts';
import type { CoordinatorLink } from './coordinator-link.ts';

/**
 * Sends the heartbeats of a classic group member, and enforces max.poll.interval.ms. `GroupCoordinator` interprets the
 * responses.
 *
 * Invariants: there is one timer and at most one request in flight. A response for an earlier membership is dropped.
 */
interface HeartbeatMember {
  readonly isMember: boolean;
  readonly isJoining: boolean;
  readonly committer: Committer;
  /** Returns the milliseconds until the next heartbeat, or null to stop. */
  onHeartbeat(code: number): number | null;
  /** Never rejects. */
  onPollTimeout(): Promise<void>;
}

export class Heartbeats {
  private readonly clock: Clock;
  private readonly config: ConsumerConfig;
  private readonly link: CoordinatorLink;
  private readonly member: HeartbeatMember;
  private timer: Timer | null = null;
  private isInFlight = false;
  private lastAnswerMs = 0;
  private lastPollMs = 0;
  private isPolling = false;
  private closed = false;

  constructor(clock: Clock, config: ConsumerConfig, link: CoordinatorLink, member: HeartbeatMember) {
    this.clock = clock;
    this.config = config;
    this.link = link;
    this.member = member;
  }

  /** Marks the start or end of a poll. max.poll.interval.ms does not run during a poll. */
  polling(isPolling: boolean): void {
    this.isPolling = isPolling;
    this.lastPollMs = this.clock.monotonic();
  }

  start(): void {
    this.lastAnswerMs = this.clock.monotonic();
    this.arm(this.config['heartbeat.interval.ms']);
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = null;
  }

  close(): void {
    this.closed = true;
    this.stop();
  }

  private arm(delayMs: number): void {
    this.stop();
    if (this.closed) return;
    this.timer = this.clock.setTimer(delayMs, () => {
      this.timer = null;
      void this.beat();
    });
  }

  /** Never rejects. */
  private async beat(): Promise<void> {
    const { member } = this;
    if (!member.isMember || this.closed || this.isInFlight) return;
    const nowMs = this.clock.monotonic();
    if (!this.isPolling && nowMs - this.lastPollMs > this.config['max.poll.interval.ms']) return member.onPollTimeout();
    if (nowMs - this.lastAnswerMs > this.config['session.timeout.ms']) this.link.forget();
    const { groupId, generation, groupInstanceId } = member.committer;
    let code: number;
    this.isInFlight = true;
    try {
      const link = await this.link.get();
      const { memberId } = member.committer;
      const response = await link.request(Heartbeat, { groupId, generationId: generation, memberId, groupInstanceId });
      code = response.errorCode;
      if (code === ErrorCode.NONE || code === ErrorCode.REBALANCE_IN_PROGRESS) {
        this.lastAnswerMs = this.clock.monotonic();
      }
    } catch (error) {
      // The coordinator lookup can fail with a non-retriable error.
      const isRefusal = error instanceof ClientError && error.code > 0 && !error.retriable;
      code = isRefusal ? error.code : ErrorCode.COORDINATOR_NOT_AVAILABLE;
    }
    this.isInFlight = false;
    if (this.closed || member.isJoining || member.committer.generation !== generation) {
      // The response is for an earlier membership. A member between JoinGroup and SyncGroup still needs heartbeats.
      if (member.isJoining && member.isMember && this.timer === null) this.arm(this.config['heartbeat.interval.ms']);
      return;
    }
    const delayMs = member.onHeartbeat(code);
    if (delayMs !== null) this.arm(delayMs);
  }
}
