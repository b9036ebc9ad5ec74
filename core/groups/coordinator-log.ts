import { ErrorCode } from '../protocol/errors.ts';
import type { CoordinatorRecord } from './records.ts';

/**
 * A coordinator's view of an internal topic partition, valid for one leader epoch.
 *
 * Invariants:
 * - An append is either rejected immediately with no effect, or accepted. An accepted append fails only if leadership
 *   is lost, and then so do all later ones. The coordinator can therefore build on uncommitted state.
 * - An append from one leader epoch is never acknowledged in another.
 */
export interface CoordinatorLog extends LedLog {
  /** Appends the records as one batch. With no records, it waits for the earlier appends. */
  append(records: readonly CoordinatorRecord[], transaction?: TransactionalProducer): Append;
  /** The committed records, oldest first. `producerId` is null for those outside a transaction. */
  readAll(
    visit: (key: Buffer, value: Buffer | null, producerId: number | null) => void,
    onMarker?: (producerId: number, isCommit: boolean) => void,
  ): void;
}

/** The methods that all coordinator logs share. */
export interface LedLog {
  /** NONE as long as this broker leads the partition in the epoch that the log was opened in, else NOT_COORDINATOR. */
  readonly problem: number;
  /**
   * Calls back once everything that was in the log when it was opened is committed, possibly immediately. Never calls
   * back after leadership is lost.
   */
  whenCommitted(then: () => void): void;
  /** Rejects further appends, and fails pending ones with NOT_COORDINATOR. */
  close(): void;
}

/** The producer in whose transaction the records are written. */
export interface TransactionalProducer {
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface Append {
  /** NONE if the append was accepted. Otherwise an error code, with which both promises also resolve. */
  readonly refused: number;
  /**
   * NONE once the records are committed, or NOT_COORDINATOR when the leadership ended first. Resolves in the order of
   * the appends. Never rejects.
   */
  readonly committed: Promise<number>;
  /**
   * Like `committed`, but resolves with COORDINATOR_NOT_AVAILABLE on timeout, when the outcome is unknown. Never
   * resolves with NONE before `committed`.
   */
  readonly answer: Promise<number>;
}

export function refusedAppend(errorCode: number): Append {
  const answer = Promise.resolve(errorCode);
  return { refused: errorCode, committed: answer, answer };
}

const COMMITTED = Promise.resolve(ErrorCode.NONE);
export const COMMITTED_AT_ONCE: Append = { refused: ErrorCode.NONE, committed: COMMITTED, answer: COMMITTED };
