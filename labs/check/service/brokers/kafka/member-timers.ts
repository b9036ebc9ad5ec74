/**
 * The timeouts that one instance has announced in its JoinGroup requests.
 *
 * A member of a classic group learns of a rebalance only from a heartbeat. Its interval is not on the wire, but is
 * shorter than the session timeout. Each member then has the rebalance timeout to join again.
 */
import type { Clock } from '../../clock.ts';
import type { Timer } from '../../rig/instance.ts';

/** A member that has joined this often without making progress is in a loop, and not waiting. */
const JOINS_MAX = 4;

export interface JoinRequest {
  readonly groupId: string;
  readonly memberId: string;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
}

interface Membership {
  readonly request: JoinRequest;
  /** The latest ones. */
  readonly joinsAtMs: readonly number[];
  /** When the session of a member ends that the instance has replaced without leaving the group. */
  readonly abandonedUntilMs: number;
  isJoining: boolean;
  /** When it joined or was told to, unless that rebalance is over. */
  rebalanceAtMs: number | undefined;
  heartbeatAtMs: number;
  /** When its session was last renewed. */
  renewedAtMs: number;
}

export class MemberTimers {
  readonly #clock: Clock;
  readonly #groups = new Map<string, Membership>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the function to call when the request has a response, or its connection has closed. */
  onJoin(request: JoinRequest): () => void {
    const now = this.#clock.now();
    const earlier = this.#groups.get(request.groupId);
    const isNew = earlier !== undefined && request.memberId === '';
    const membership: Membership = {
      request,
      joinsAtMs: [...(earlier?.joinsAtMs ?? []), now].slice(-JOINS_MAX),
      abandonedUntilMs: isNew ? earlier.renewedAtMs + request.sessionTimeoutMs : (earlier?.abandonedUntilMs ?? 0),
      isJoining: true,
      rebalanceAtMs: now,
      heartbeatAtMs: earlier?.heartbeatAtMs ?? 0,
      renewedAtMs: now,
    };
    this.#groups.set(request.groupId, membership);
    return () => {
      Object.assign(membership, { isJoining: false, rebalanceAtMs: undefined, renewedAtMs: this.#clock.now() });
    };
  }

  onHeartbeat(groupId: string, isRebalancing: boolean): void {
    const now = this.#clock.now();
    const membership = this.#groups.get(groupId);
    if (membership === undefined) return;
    Object.assign(membership, { heartbeatAtMs: now, renewedAtMs: now });
    if (isRebalancing) membership.rebalanceAtMs ??= now;
  }

  onLeave(groupId: string): void {
    this.#groups.delete(groupId);
  }

  since(sinceMs: number): Timer[] {
    return [...this.#groups.values()].flatMap((each): Timer[] => {
      const { request, joinsAtMs, isJoining, rebalanceAtMs, renewedAtMs } = each;
      if (joinsAtMs.filter((atMs) => atMs > sinceMs).length === JOINS_MAX) return [];
      const session = { name: 'session timeout', ms: request.sessionTimeoutMs };
      // JoinGroup v0 has no rebalance timeout.
      const ms = request.rebalanceTimeoutMs > 0 ? request.rebalanceTimeoutMs : session.ms;
      const isSilent = !isJoining && each.heartbeatAtMs < sinceMs;
      return [
        isJoining ? { ...session, endsAtMs: each.abandonedUntilMs } : [],
        isSilent ? { ...session, endsAtMs: renewedAtMs + session.ms } : [],
        rebalanceAtMs === undefined
          ? []
          : { name: 'rebalance timeout', ms, endsAtMs: rebalanceAtMs + ms, isLimit: true },
      ].flat();
    });
  }
}
