import type { Append, LedLog } from '../groups/coordinator-log.ts';
import type { Shard } from '../groups/coordinator-shards.ts';
import type { CoordinatorRecord } from '../groups/records.ts';
import type { Clock } from '../ports/clock.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { decodeShareRecord, encodeShareRecord, type ShareKey, type ShareRecord } from './records.ts';
import {
  type Decision,
  type DecisionContext,
  replay,
  type ShareState,
  type StateRequest,
  snapshotOf,
} from './share-state.ts';

/**
 * The share partitions of one `__share_group_state` partition. It holds their state and executes the decisions of
 * `share-state.ts`.
 *
 * Invariants:
 * - State changes only by replaying committed records, and a response is sent only after its record is committed.
 * - A share partition has at most one pending decision. Later ones wait in order, even after the caller has timed out.
 *
 * `prune` deletes the log below the oldest snapshot that is still needed.
 */
export interface ShareStateLog extends LedLog {
  /** The offset of the next record. */
  readonly endOffset: number;
  /** Appends the records as one batch. */
  append(records: readonly CoordinatorRecord[]): Append;
  /** The committed records, oldest first. */
  readAll(visit: (key: Buffer, value: Buffer | null, offset: number) => void): void;
  /** Allows the records below the offset to be deleted. */
  forgetBefore(offset: number): void;
}

interface ShareShardParts {
  readonly log: ShareStateLog;
  readonly clock: Clock;
  readonly updatesPerSnapshot: number;
  /** Whether the metadata has the partition. */
  readonly partitionExists: (topicId: string, partition: number) => boolean;
}

interface Entry {
  readonly key: ShareKey;
  state: ShareState | undefined;
  /** The offset of the snapshot on which the state is built. */
  snapshotOffset: number;
  /** Resolves when the earlier requests are done. */
  last: Promise<void>;
  waiting: number;
}

/** The most queued requests per share partition. */
const WAITING_MAX = 1000;

export class ShareShard implements Shard {
  private readonly parts: ShareShardParts;
  private readonly entries = new Map<string, Entry>();
  private prunedTo = 0;
  private closed = false;

  constructor(parts: ShareShardParts) {
    this.parts = parts;
  }

  /** Builds the state from the log. */
  load(): void {
    this.parts.log.readAll((key, value, offset) => {
      const record = decodeShareRecord(key, value);
      if (record !== null) this.replay(record, offset);
    });
  }

  /** Rejects all further requests. */
  close(): void {
    this.closed = true;
  }

  stateOf(key: ShareKey): ShareState | undefined {
    return this.entries.get(textOf(key))?.state;
  }

  /** Decides, stores the record, and returns the result. `failed` builds the result if the record was not stored. */
  async submit<A>(key: ShareKey, request: StateRequest<A>, failed: (errorCode: number) => A): Promise<A> {
    const entry = this.entryOf(key);
    if (entry.waiting >= WAITING_MAX) return failed(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    const before = entry.last;
    let done = (): void => {};
    entry.last = new Promise((resolve) => {
      done = () => {
        entry.waiting--;
        resolve();
        this.forgetIdle(entry);
      };
    });
    entry.waiting++;
    await before;
    const decided = this.decide(entry, request);
    if (typeof decided === 'number') {
      done();
      return failed(decided);
    }
    const { record, answer } = decided;
    if (record === null) {
      done();
      return answer;
    }
    const append = this.store(record);
    void append.committed.then(done);
    const errorCode = await append.answer;
    return errorCode === ErrorCode.NONE ? answer : failed(errorCode);
  }

  private decide<A>(entry: Entry, request: StateRequest<A>): Decision<A> | number {
    if (this.closed || this.parts.log.problem !== ErrorCode.NONE) return ErrorCode.NOT_COORDINATOR;
    return request(entry.state, this.context(entry.key));
  }

  private context(key: ShareKey): DecisionContext {
    const { clock, partitionExists, updatesPerSnapshot } = this.parts;
    return {
      key,
      nowMs: clock.now(),
      partitionExists: partitionExists(key.topicId, key.partition),
      updatesPerSnapshot,
    };
  }

  private store(record: ShareRecord): Append {
    const { log } = this.parts;
    const offset = log.endOffset;
    const append = log.append([encodeShareRecord(record)]);
    void append.committed.then((errorCode) => {
      if (errorCode === ErrorCode.NONE && !this.closed) this.replay(record, offset);
    });
    return append;
  }

  private replay(record: ShareRecord, offset: number): void {
    const entry = this.entryOf(record.key);
    entry.state = replay(entry.state, record);
    if (record.kind !== 'update') entry.snapshotOffset = offset;
    this.forgetIdle(entry);
  }

  private entryOf(key: ShareKey): Entry {
    const text = textOf(key);
    let entry = this.entries.get(text);
    if (entry === undefined) {
      entry = { key, state: undefined, snapshotOffset: 0, last: Promise.resolve(), waiting: 0 };
      this.entries.set(text, entry);
    }
    return entry;
  }

  private forgetIdle(entry: Entry): void {
    if (entry.state === undefined && entry.waiting === 0) this.entries.delete(textOf(entry.key));
  }

  /** Deletes the share partitions of a deleted topic. */
  async topicDeleted(topicId: string): Promise<void> {
    const gone = [...this.entries.values()].filter(({ key, state }) => key.topicId === topicId && state !== undefined);
    await Promise.all(
      gone.map(({ key }) =>
        this.submit(
          key,
          (state) => ({ record: state === undefined ? null : { kind: 'tombstone', key }, answer: undefined }),
          () => undefined,
        ),
      ),
    );
  }

  /**
   * Takes new snapshots of share partitions that have been idle for `ageMs`, so that they do not block pruning. Does
   * nothing if all are idle.
   */
  async snapshotCold(ageMs: number): Promise<void> {
    const all = [...this.entries.values()].flatMap(({ key, state }) => (state === undefined ? [] : [{ key, state }]));
    if (all.every(({ state }) => state.createTimestamp !== state.writeTimestamp)) return;
    const nowMs = this.parts.clock.now();
    for (const { key, state } of all) {
      if (nowMs - state.writeTimestamp < ageMs) continue;
      await this.submit(
        key,
        (now) => {
          if (now === undefined) return { record: null, answer: undefined };
          // Keep the creation time. It distinguishes a cold snapshot from one caused by a write.
          const snapshot = { ...snapshotOf(now, nowMs), createTimestamp: now.createTimestamp };
          return { record: { kind: 'snapshot', key, snapshot }, answer: undefined };
        },
        () => undefined,
      );
    }
  }

  /** Deletes the log records that no state depends on. */
  prune(): void {
    let needed = Number.POSITIVE_INFINITY;
    for (const entry of this.entries.values()) {
      if (entry.waiting > 0 && entry.state === undefined) return;
      if (entry.state !== undefined) needed = Math.min(needed, entry.snapshotOffset);
    }
    if (needed === Number.POSITIVE_INFINITY || needed <= this.prunedTo) return;
    this.prunedTo = needed;
    this.parts.log.forgetBefore(needed);
  }
}

export function textOf({ groupId, topicId, partition }: ShareKey): string {
  return `${groupId}:${topicId}:${partition}`;
}
