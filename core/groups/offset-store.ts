import { ErrorCode } from '../protocol/errors.ts';
import type { ClassicGroup } from './classic-group.ts';
import type { CommittedOffset } from './records.ts';

/**
 * The committed offsets of one coordinator partition. Only replayed records change them.
 *
 * Transactional offsets are pending, by producer id, until the commit marker (KIP-98). A pending offset is dropped if a
 * later non-transactional commit superseded it, or a later tombstone deleted it. Log order decides, and `order` records
 * it at append time.
 *
 * Offsets expire `retentionMs` after their group became empty (KIP-211). They expire `retentionMs` after their commit
 * if the group never had members, or no longer subscribes to the topic.
 */
interface Stored {
  readonly value: CommittedOffset;
  readonly order: number;
}

interface PendingOffset {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
  readonly value: CommittedOffset;
  readonly order: number;
}

/** An offset or tombstone that is in the log, and is applied once the log has committed it. */
interface AppendedOffset extends Omit<PendingOffset, 'value'> {
  readonly value: CommittedOffset | null;
}

export class OffsetStore {
  private readonly groups = new Map<string, Map<string, Map<number, Stored>>>();
  private readonly pending = new Map<number, PendingOffset[]>();
  private readonly inFlight = new Set<readonly AppendedOffset[]>();
  private order = 0;

  /** The log order of a record that was just appended and will be applied when it is committed. */
  nextOrder(): number {
    return this.order++;
  }

  /** Notes records that were just appended. Returns the function that applies them. */
  appended(groupId: string, records: readonly Omit<AppendedOffset, 'groupId' | 'order'>[]): () => void {
    const batch = records.map(({ topic, partition, value }) => ({
      groupId,
      topic,
      partition,
      value,
      order: this.nextOrder(),
    }));
    this.inFlight.add(batch);
    return () => {
      this.inFlight.delete(batch);
      for (const { topic, partition, value, order } of batch) this.apply(groupId, topic, partition, value, order);
    };
  }

  apply(
    groupId: string,
    topic: string,
    partition: number,
    value: CommittedOffset | null,
    order: number = this.order++,
  ): void {
    const present = this.groups.get(groupId)?.get(topic)?.get(partition);
    if (present === undefined || present.order < order) this.set(groupId, topic, partition, value, order);
    if (value !== null) return;
    this.dropPending(groupId, (each) => each.topic === topic && each.partition === partition && each.order < order);
  }

  private set(groupId: string, topic: string, partition: number, value: CommittedOffset | null, order: number): void {
    if (value === null) {
      const topics = this.groups.get(groupId);
      const partitions = topics?.get(topic);
      partitions?.delete(partition);
      if (partitions?.size === 0) topics?.delete(topic);
      if (topics?.size === 0) this.groups.delete(groupId);
      return;
    }
    let topics = this.groups.get(groupId);
    if (topics === undefined) this.groups.set(groupId, (topics = new Map()));
    let partitions = topics.get(topic);
    if (partitions === undefined) topics.set(topic, (partitions = new Map()));
    partitions.set(partition, { value, order });
  }

  get(groupId: string, topic: string, partition: number): CommittedOffset | undefined {
    return this.groups.get(groupId)?.get(topic)?.get(partition)?.value;
  }

  has(groupId: string): boolean {
    return this.groups.has(groupId);
  }

  /** Adds an offset of an open transaction. Returns it, so that it can be removed if the append fails. */
  addPending(producerId: number, offset: Omit<PendingOffset, 'order'>): PendingOffset {
    const pending = { ...offset, order: this.order++ };
    const all = this.pending.get(producerId);
    if (all === undefined) this.pending.set(producerId, [pending]);
    else all.push(pending);
    return pending;
  }

  removePending(producerId: number, gone: readonly PendingOffset[]): void {
    const kept = (this.pending.get(producerId) ?? []).filter((each) => !gone.includes(each));
    if (kept.length === 0) this.pending.delete(producerId);
    else this.pending.set(producerId, kept);
  }

  /** Commits or aborts the producer's pending offsets. Returns the groups whose offsets were committed. */
  endTransaction(producerId: number, isCommit: boolean): ReadonlySet<string> {
    const all = this.pending.get(producerId) ?? [];
    this.pending.delete(producerId);
    if (!isCommit) return new Set();
    for (const { groupId, topic, partition, value, order } of all) this.apply(groupId, topic, partition, value, order);
    return new Set(all.map((each) => each.groupId));
  }

  /** Whether an open transaction holds a newer offset of the partition. */
  isPending(groupId: string, topic: string, partition: number): boolean {
    for (const all of this.pending.values()) {
      for (const each of all) {
        if (each.partition === partition && each.topic === topic && each.groupId === groupId) return true;
      }
    }
    return false;
  }

  hasPending(groupId: string): boolean {
    for (const all of this.pending.values()) if (all.some((each) => each.groupId === groupId)) return true;
    return false;
  }

  /** Drops the pending offsets of a group: all, or those that `matches` selects. */
  dropPending(groupId: string, matches: (offset: PendingOffset) => boolean = () => true): void {
    for (const [producerId, all] of this.pending) {
      this.removePending(
        producerId,
        all.filter((each) => each.groupId === groupId && matches(each)),
      );
    }
  }

  groupIds(): IterableIterator<string> {
    return this.groups.keys();
  }

  /** The offsets that are in the log but not visible: those of open transactions, and those being replicated. */
  *upcoming(): Generator<AppendedOffset> {
    for (const offsets of [...this.pending.values(), ...this.inFlight]) {
      for (const each of offsets) if (each.value !== null) yield each;
    }
  }

  /** The partitions that need a tombstone when a group's offsets are deleted: with a visible or an upcoming offset. */
  partitionsOf(groupId: string): { readonly topic: string; readonly partition: number }[] {
    const offsets = [...this.offsetsOf(groupId), ...[...this.upcoming()].filter((each) => each.groupId === groupId)];
    return [
      ...new Map(offsets.map(({ topic, partition }) => [`${topic}-${partition}`, { topic, partition }])).values(),
    ];
  }

  *offsetsOf(
    groupId: string,
  ): Generator<{ readonly topic: string; readonly partition: number; readonly value: CommittedOffset }> {
    for (const [topic, partitions] of this.groups.get(groupId) ?? []) {
      for (const [partition, { value }] of partitions) yield { topic, partition, value };
    }
  }

  /** The expired offsets of a group. `group` is undefined if it only commits offsets. */
  *expired(
    groupId: string,
    group: ClassicGroup | undefined,
    wallNow: number,
    retentionMs: number,
  ): Generator<{ readonly topic: string; readonly partition: number }> {
    const hadMembers = group !== undefined && group.protocolType !== null;
    if (hadMembers && group.state !== 'Empty' && group.state !== 'Stable') return;
    const subscribed = hadMembers && group.state === 'Stable' ? group.subscribedTopics() : new Set<string>();
    if (subscribed === null) return;
    const renewed = [...this.upcoming()].filter((each) => each.groupId === groupId);
    for (const { topic, partition, value } of this.offsetsOf(groupId)) {
      if (subscribed.has(topic) || renewed.some((each) => each.topic === topic && each.partition === partition))
        continue;
      const isEmptied = hadMembers && group.state === 'Empty' && group.stateTimestampMs >= 0;
      const from = isEmptied ? group.stateTimestampMs : value.commitTimestampMs;
      const until = value.expireTimestampMs ?? from + retentionMs;
      if (until <= wallNow) yield { topic, partition };
    }
  }
}

/** Validates a commit, and returns NONE or an error. `generationId` is −1 for a client that is not a member. */
export function validateCommit(
  group: ClassicGroup,
  memberId: string,
  groupInstanceId: string | null,
  generationId: number,
): number {
  if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  if (generationId < 0 && group.state === 'Empty') return ErrorCode.NONE;
  if (generationId < 0 && memberId === '' && groupInstanceId === null) return ErrorCode.UNKNOWN_MEMBER_ID;
  const invalid = group.validateMember(memberId, groupInstanceId);
  if (invalid !== ErrorCode.NONE) return invalid;
  if (generationId !== group.generationId) return ErrorCode.ILLEGAL_GENERATION;
  // The member has its generation but not yet its assignment: it cannot have consumed in it.
  return group.state === 'CompletingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
}

/** Validates a transactional commit (KIP-447). A producer that sends no member id is accepted in any group state. */
export function validateTransactionalCommit(
  group: ClassicGroup,
  memberId: string,
  groupInstanceId: string | null,
  generationId: number,
): number {
  if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  if (generationId < 0 && (group.state === 'Empty' || (memberId === '' && groupInstanceId === null)))
    return ErrorCode.NONE;
  const invalid = group.validateMember(memberId, groupInstanceId);
  if (invalid !== ErrorCode.NONE) return invalid;
  return generationId === group.generationId ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION;
}
