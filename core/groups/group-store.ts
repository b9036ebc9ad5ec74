import type { Clock, Timer } from '../ports/clock.ts';
import { ErrorCode } from '../protocol/errors.ts';
import type { Append } from './coordinator-log.ts';
import type { CoordinatorRecord } from './records.ts';

/**
 * Stores the record-based groups of one kind (consumer or share) in a shard, with their timers and metadata versions.
 *
 * Invariant: a group changes as soon as its records are appended, so the next request builds on them. No response is
 * sent before they are committed. A rejected append changes nothing. An accepted one is lost only with leadership,
 * which also discards the shard.
 */
interface StorableGroup<R> {
  readonly groupId: string;
  replay(record: R, wallNowMs: number): void;
}

interface GroupStoreParts<R> {
  readonly clock: Clock;
  append(records: readonly CoordinatorRecord[]): Append;
  encode(record: R): CoordinatorRecord;
  /** The group's next deadline in monotonic ms, or Infinity. */
  nextDeadline(groupId: string): number;
  /** Handles expired deadlines. If it returns an error code, it is retried shortly. */
  tick(groupId: string): number;
}

/**
 * An empty group of another kind whose id is reused. Its tombstones precede the new group's records in the same batch.
 */
export interface ReplacedGroup {
  readonly records: readonly CoordinatorRecord[];
  /** Called once the records are appended. */
  taken(): void;
}

const STORE_RETRY_MS = 500;

export class GroupStore<G extends StorableGroup<R>, R> {
  readonly all = new Map<string, G>();
  private readonly parts: GroupStoreParts<R>;
  private readonly timers = new Map<string, { readonly at: number; readonly timer: Timer }>();
  /** The metadata version that each group last checked. */
  private readonly looked = new Map<string, number>();
  /** When to retry a tick whose records could not be stored. */
  private readonly retries = new Map<string, number>();
  metadataVersion = 1;
  isClosed = false;

  constructor(parts: GroupStoreParts<R>) {
    this.parts = parts;
  }

  close(): void {
    this.isClosed = true;
    for (const { timer } of this.timers.values()) timer.cancel();
    this.timers.clear();
  }

  metadataChanged(): void {
    this.metadataVersion++;
  }

  isMetadataStale(groupId: string): boolean {
    return this.looked.get(groupId) !== this.metadataVersion;
  }

  hasLooked(groupId: string): void {
    this.looked.set(groupId, this.metadataVersion);
  }

  /** False if the group was deleted, or its shard closed, during an await. */
  isCurrent(group: G): boolean {
    return !this.isClosed && this.all.get(group.groupId) === group;
  }

  /**
   * Appends and replays a group's records, creating the group if it is new. With no records, it waits for the shard's
   * pending appends, on which the response may depend.
   */
  store(group: G, records: readonly R[], replaced: ReplacedGroup | null = null): Append {
    const append = this.parts.append([...(replaced?.records ?? []), ...records.map((each) => this.parts.encode(each))]);
    if (append.refused !== ErrorCode.NONE) return append;
    replaced?.taken();
    if (records.length === 0) return append;
    this.all.set(group.groupId, group);
    const nowMs = this.parts.clock.now();
    for (const record of records) group.replay(record, nowMs);
    return append;
  }

  /** Appends the group's tombstones and removes it from memory. */
  remove(group: G, records: readonly CoordinatorRecord[]): Append {
    const append = this.parts.append(records);
    if (append.refused === ErrorCode.NONE) this.forget(group.groupId);
    return append;
  }

  forget(groupId: string): void {
    this.all.delete(groupId);
    this.looked.delete(groupId);
    this.retries.delete(groupId);
    this.timers.get(groupId)?.timer.cancel();
    this.timers.delete(groupId);
  }

  /** Sets the group's timer to its next deadline. */
  arm(groupId: string): void {
    const armed = this.timers.get(groupId);
    const next = Math.max(this.parts.nextDeadline(groupId), this.retries.get(groupId) ?? 0);
    // An early timer just rechecks. Heartbeats postpone deadlines constantly, and do not reset the timer.
    if (this.isClosed || (armed !== undefined && armed.at <= next)) return;
    armed?.timer.cancel();
    this.timers.delete(groupId);
    if (next === Number.POSITIVE_INFINITY) return;
    const timer = this.parts.clock.setTimer(Math.max(0, next - this.parts.clock.monotonic()), () => {
      this.timers.delete(groupId);
      this.tick(groupId);
    });
    this.timers.set(groupId, { at: next, timer });
  }

  private tick(groupId: string): void {
    this.retries.delete(groupId);
    if (this.isClosed || !this.all.has(groupId)) return;
    const errorCode = this.parts.tick(groupId);
    if (!this.all.has(groupId)) return;
    if (errorCode !== ErrorCode.NONE) this.retries.set(groupId, this.parts.clock.monotonic() + STORE_RETRY_MS);
    this.arm(groupId);
  }
}
