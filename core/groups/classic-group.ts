import { ErrorCode } from '../protocol/errors.ts';
import { Reader } from '../protocol/reader.ts';
import { WireError } from '../protocol/wire-error.ts';
import type { StoredGroup } from './records.ts';

/**
 * The state of a classic consumer group. Transitions are in `classic-rebalance.ts`, and offsets in `offset-store.ts`.
 *
 * | from | to | when |
 * |---|---|---|
 * | Empty | PreparingRebalance | a member joins |
 * | PreparingRebalance | CompletingRebalance | all members have joined, or the rebalance times out |
 * | PreparingRebalance | Empty | no member is left |
 * | CompletingRebalance | Stable | the leader's assignment is stored |
 * | CompletingRebalance, Stable | PreparingRebalance | a member joins, leaves or times out |
 *
 * Invariants: a member has at most one parked join and one parked sync. The leader is a member. An instance id maps to
 * one member. Times are monotonic milliseconds, except for `stateTimestampMs`, which is stored.
 */
type GroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead';

export interface JoinResult {
  readonly errorCode: number;
  readonly generationId: number;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly leader: string;
  readonly skipAssignment: boolean;
  readonly memberId: string;
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId: string | null;
    readonly metadata: Buffer;
  }[];
}

export interface SyncResult {
  readonly errorCode: number;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly assignment: Buffer;
}

/** The callback of a parked request. It must be called exactly once. */
export type Reply<T> = (result: T) => void;

export interface GroupProtocol {
  readonly name: string;
  readonly metadata: Buffer;
}

export interface Member {
  memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  rebalanceTimeoutMs: number;
  sessionTimeoutMs: number;
  protocols: readonly GroupProtocol[];
  assignment: Buffer;
  awaitingJoin: Reply<JoinResult> | null;
  awaitingSync: Reply<SyncResult> | null;
  /** When the member's session expires, unless it sends a heartbeat or has a parked join. */
  sessionDeadline: number;
  /** The member joined without an id and cannot send heartbeats, so `sessionDeadline` bounds its parked join. */
  isNew: boolean;
}

export class ClassicGroup {
  readonly groupId: string;
  state: GroupState = 'Empty';
  /** When the group entered its state, in wall-clock ms, or −1 in old logs. Offset retention is measured from it. */
  stateTimestampMs: number;
  protocolType: string | null = null;
  protocolName: string | null = null;
  generationId = 0;
  leaderId: string | null = null;
  readonly members = new Map<string, Member>();
  /** Ids returned with MEMBER_ID_REQUIRED whose members have not rejoined yet, with their deadlines. */
  readonly pendingMembers = new Map<string, number>();
  readonly staticMembers = new Map<string, string>();
  /** Members of this generation that have not sent SyncGroup yet. */
  readonly pendingSync = new Set<string>();
  /** When the join phase ends even if members are missing; null outside of it. */
  joinDeadline: number | null = null;
  /** Set while the first rebalance of an empty group is delayed to wait for more members. */
  initialDelay: { delayMs: number; remainingMs: number; newMemberAdded: boolean } | null = null;
  /** When members that have not synced are removed. */
  syncDeadline: number | null = null;

  constructor(groupId: string, wallNow: number) {
    this.groupId = groupId;
    this.stateTimestampMs = wallNow;
  }

  transition(state: GroupState, wallNow: number): void {
    this.state = state;
    this.stateTimestampMs = wallNow;
  }

  isLeader(memberId: string): boolean {
    return this.leaderId === memberId;
  }

  canRebalance(): boolean {
    return this.state === 'Empty' || this.state === 'CompletingRebalance' || this.state === 'Stable';
  }

  hasAllMembersJoined(): boolean {
    if (this.pendingMembers.size > 0) return false;
    for (const member of this.members.values()) if (member.awaitingJoin === null) return false;
    return true;
  }

  rebalanceTimeoutMs(): number {
    let longest = 0;
    for (const member of this.members.values()) longest = Math.max(longest, member.rebalanceTimeoutMs);
    return longest;
  }

  add(member: Member, protocolType: string): void {
    if (this.members.size === 0) this.protocolType = protocolType;
    this.members.set(member.memberId, member);
    this.pendingMembers.delete(member.memberId);
    if (member.groupInstanceId !== null) this.staticMembers.set(member.groupInstanceId, member.memberId);
    this.leaderId ??= member.memberId;
  }

  remove(memberId: string): void {
    const member = this.members.get(memberId);
    this.members.delete(memberId);
    this.pendingMembers.delete(memberId);
    this.pendingSync.delete(memberId);
    if (member?.groupInstanceId && this.staticMembers.get(member.groupInstanceId) === memberId) {
      this.staticMembers.delete(member.groupInstanceId);
    }
    if (this.isLeader(memberId)) this.leaderId = this.members.keys().next().value ?? null;
  }

  /** Gives the member a new id. It keeps its assignment. As in Kafka, a SyncGroup that the old id owes stays due. */
  rename(member: Member, memberId: string): void {
    const old = member.memberId;
    this.members.delete(old);
    member.memberId = memberId;
    member.isNew = false;
    this.members.set(memberId, member);
    if (member.groupInstanceId !== null) this.staticMembers.set(member.groupInstanceId, memberId);
    if (this.isLeader(old)) this.leaderId = memberId;
  }

  /** Returns NONE, UNKNOWN_MEMBER_ID or FENCED_INSTANCE_ID. */
  validateMember(memberId: string, groupInstanceId: string | null): number {
    if (groupInstanceId !== null) {
      const current = this.staticMembers.get(groupInstanceId);
      if (current === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
      if (current !== memberId) return ErrorCode.FENCED_INSTANCE_ID;
    }
    return this.members.has(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
  }

  /** Whether a member could join: it must have the group's protocol type, and a protocol that all members support. */
  supportsProtocols(protocolType: string, protocols: readonly GroupProtocol[]): boolean {
    if (protocolType === '' || protocols.length === 0) return false;
    if (this.members.size === 0) return true;
    if (this.protocolType !== protocolType) return false;
    const common = this.commonProtocols();
    return protocols.some((protocol) => common.has(protocol.name));
  }

  private commonProtocols(): Set<string> {
    let common: Set<string> | undefined;
    for (const member of this.members.values()) {
      const names = new Set(member.protocols.map((protocol) => protocol.name));
      common = common === undefined ? names : new Set([...common].filter((name) => names.has(name)));
    }
    return common ?? new Set();
  }

  /**
   * Each member votes for its most preferred protocol among those that all support. A tie goes to the one voted for
   * first.
   */
  selectProtocol(): string {
    const common = this.commonProtocols();
    const votes = new Map<string, number>();
    for (const member of this.members.values()) {
      const choice = member.protocols.find((protocol) => common.has(protocol.name));
      if (choice) votes.set(choice.name, (votes.get(choice.name) ?? 0) + 1);
    }
    let winner: string | undefined;
    for (const [name, count] of votes) {
      if (winner === undefined || count > (votes.get(winner) as number)) winner = name;
    }
    if (winner === undefined) throw new Error(`group ${this.groupId} has members without a common protocol`);
    return winner;
  }

  metadataOf(member: Member, protocolName: string | null): Buffer {
    return member.protocols.find((protocol) => protocol.name === protocolName)?.metadata ?? Buffer.alloc(0);
  }

  /** The member list for the leader's JoinGroup response. */
  memberList(): JoinResult['members'] {
    return [...this.members.values()].map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      metadata: this.metadataOf(member, this.protocolName),
    }));
  }

  /** The topics that the members of a `consumer` group subscribe to, or null if unknown. */
  subscribedTopics(): Set<string> | null {
    if (this.protocolType !== 'consumer') return null;
    const topics = new Set<string>();
    try {
      for (const member of this.members.values()) {
        const metadata = this.metadataOf(member, this.protocolName ?? member.protocols[0]?.name ?? null);
        const reader = new Reader(metadata);
        reader.int16();
        const count = reader.arrayCount(2);
        for (let i = 0; i < count; i++) topics.add(reader.nullableString() ?? '');
      }
    } catch (error) {
      if (error instanceof WireError) return null;
      throw error;
    }
    return topics;
  }

  /** The stored form of the group. A member that is missing in `assignments` gets an empty assignment. */
  stored(assignments: ReadonlyMap<string, Buffer> | null = null): StoredGroup {
    return {
      protocolType: this.protocolType ?? '',
      generationId: this.generationId,
      protocolName: this.protocolName,
      leaderId: this.leaderId,
      stateTimestampMs: this.stateTimestampMs,
      members: [...this.members.values()].map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeoutMs: member.rebalanceTimeoutMs,
        sessionTimeoutMs: member.sessionTimeoutMs,
        subscription: this.metadataOf(member, this.protocolName),
        assignment: assignments === null ? member.assignment : (assignments.get(member.memberId) ?? Buffer.alloc(0)),
      })),
    };
  }

  /** Restores a stored group. Every member gets a full session timeout. */
  static restore(groupId: string, stored: StoredGroup, now: number): ClassicGroup {
    const group = new ClassicGroup(groupId, stored.stateTimestampMs);
    group.protocolType = stored.protocolType === '' ? null : stored.protocolType;
    group.protocolName = stored.protocolName;
    group.generationId = stored.generationId;
    group.state = stored.members.length === 0 ? 'Empty' : 'Stable';
    for (const member of stored.members) {
      group.members.set(member.memberId, {
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeoutMs: member.rebalanceTimeoutMs,
        sessionTimeoutMs: member.sessionTimeoutMs,
        protocols: [{ name: stored.protocolName ?? '', metadata: member.subscription }],
        assignment: member.assignment,
        awaitingJoin: null,
        awaitingSync: null,
        sessionDeadline: now + member.sessionTimeoutMs,
        isNew: false,
      });
      if (member.groupInstanceId !== null) group.staticMembers.set(member.groupInstanceId, member.memberId);
    }
    group.leaderId =
      stored.leaderId !== null && group.members.has(stored.leaderId)
        ? stored.leaderId
        : (group.members.keys().next().value ?? null);
    return group;
  }
}
