/**
 * A consumer group with the classic protocol and eager rebalances. The coordinator assigns the partitions in turn.
 *
 * Invariant: a generation begins only when every member has joined again, or has been removed.
 */
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import type { Clock } from '../../../service/clock.ts';

export interface Lane {
  readonly topic: string;
  readonly partition: number;
}

export interface Membership {
  readonly memberId: string;
  readonly generationId: number;
}

export interface JoinRequest {
  readonly memberId: string;
  readonly topics: readonly string[];
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
}

type JoinResponse = Membership & { readonly errorCode: ErrorCode };

interface Member {
  readonly request: JoinRequest;
  /** Set while its JoinGroup request waits. */
  respond: ((response: JoinResponse) => void) | undefined;
  cancelExpiry(): void;
  assignment: Lane[];
}

export class Group {
  /** By `TOPIC-PARTITION`. */
  readonly offsets = new Map<string, number>();
  readonly #clock: Clock;
  readonly #partitionCount: (topic: string) => number;
  readonly #members = new Map<string, Member>();
  /** The ids that it has given out, and whose members have yet to join. */
  readonly #expected = new Set<string>();
  #generationId = 0;
  #lastMember = 0;
  /** Set during a rebalance. */
  #cancelTimeout: (() => void) | undefined;

  constructor(clock: Clock, partitionCount: (topic: string) => number) {
    this.#clock = clock;
    this.#partitionCount = partitionCount;
  }

  async join(request: JoinRequest): Promise<JoinResponse> {
    const memberId = request.memberId || `member-${++this.#lastMember}`;
    if (request.memberId === '') {
      this.#expected.add(memberId);
      return { errorCode: ErrorCode.MEMBER_ID_REQUIRED, memberId, generationId: -1 };
    }
    const known = this.#members.get(memberId);
    if (known === undefined && !this.#expected.delete(memberId)) return unknownMember();
    known?.cancelExpiry();
    known?.respond?.({ errorCode: ErrorCode.REBALANCE_IN_PROGRESS, memberId, generationId: -1 });
    return new Promise((respond) => {
      this.#members.set(memberId, { request, respond, cancelExpiry: () => {}, assignment: [] });
      this.#rebalance();
    });
  }

  sync(membership: Membership): { readonly errorCode: ErrorCode; readonly assignment: readonly Lane[] } {
    const errorCode = this.heartbeat(membership);
    return { errorCode, assignment: this.#members.get(membership.memberId)?.assignment ?? [] };
  }

  heartbeat(membership: Membership): ErrorCode {
    return this.admit(membership) || (this.#cancelTimeout ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE);
  }

  /** A member of the current generation may commit, also while a rebalance waits for it. */
  admit({ memberId, generationId }: Membership, isCommit = false): ErrorCode {
    const member = this.#members.get(memberId);
    // A group without members only stores offsets.
    if (generationId < 0 && this.#members.size === 0 && memberId === '' && isCommit) return ErrorCode.NONE;
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    if (generationId !== this.#generationId) return ErrorCode.ILLEGAL_GENERATION;
    if (member.respond === undefined) this.#renew(member);
    return ErrorCode.NONE;
  }

  remove(memberId: string): void {
    const member = this.#members.get(memberId);
    this.#expected.delete(memberId);
    if (member === undefined) return;
    this.#members.delete(memberId);
    member.cancelExpiry();
    member.respond?.(unknownMember());
    this.#rebalance();
  }

  #renew(member: Member): void {
    member.cancelExpiry();
    member.cancelExpiry = this.#clock.after(member.request.sessionTimeoutMs, () =>
      this.remove(member.request.memberId),
    );
  }

  #rebalance(): void {
    const members = [...this.#members.values()];
    if (members.some(({ respond }) => respond === undefined)) {
      const timeoutMs = Math.max(...members.map(({ request }) => request.rebalanceTimeoutMs));
      this.#cancelTimeout ??= this.#clock.after(timeoutMs, () => {
        for (const [id] of [...this.#members].filter(([, { respond }]) => respond === undefined)) this.remove(id);
      });
      return;
    }
    this.#cancelTimeout?.();
    this.#cancelTimeout = undefined;
    this.#generationId++;
    for (const topic of new Set(members.flatMap(({ request }) => request.topics))) {
      const readers = members.filter(({ request }) => request.topics.includes(topic));
      for (let partition = 0; partition < this.#partitionCount(topic); partition++)
        readers[partition % readers.length]!.assignment.push({ topic, partition });
    }
    for (const member of members) {
      const { memberId } = member.request;
      member.respond!({ errorCode: ErrorCode.NONE, memberId, generationId: this.#generationId });
      member.respond = undefined;
      this.#renew(member);
    }
  }
}

function unknownMember(): JoinResponse {
  return { errorCode: ErrorCode.UNKNOWN_MEMBER_ID, memberId: '', generationId: -1 };
}
