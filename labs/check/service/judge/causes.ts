/** The causes that a violation can have, and the evidence from which `cause.ts` infers one. */
import type { AvoidableCause } from './avoidable.ts';
import type { Habits } from './context.ts';
import type { History } from './history.ts';
import type { Finding } from './verdict.ts';

/** The causes that only a broker with queues has. Its own `causeOf` infers them. */
export type QueueCause =
  | 'automatic-ack'
  | 'early-ack'
  | 'multiple-ack'
  | 'skipped-redelivery'
  | 'rejected'
  | 'no-dead-letter-route'
  | 'delivery-limit'
  | 'expired'
  | 'temporary-queue'
  | 'purged'
  | 'transient-queue'
  | 'transient-message'
  | 'no-confirms'
  | 'ignored-confirm'
  | 'not-mandatory'
  | 'ignored-return'
  | 'no-recovery'
  | 'stale-ack'
  | 'ignored-cancel'
  | 'never-settled'
  | 'requeue-loop'
  | 'reused-tag'
  | 'overtaken-redelivery';

export type Cause =
  | QueueCause
  | AvoidableCause
  /** The history supports none of the others. */
  | 'unknown'
  | 'weak-acks'
  | 'erased'
  | 'overwritten'
  | 'unread-error'
  | 'missing-destination'
  | 'skip-ahead'
  | 'wrong-item'
  | 'stale-check'
  | 'failed-deduplication'
  | 'failed-bad-record'
  | 'full-buffer'
  | 'unacknowledged-write'
  | 'key-reused'
  | 'dead-lettered'
  | 'failed-fallback'
  | 'failed-recovery'
  | 'failed-start'
  | 'failed-bookkeeping'
  | 'failed-schema-lookup'
  | 'unread-topic'
  | 'marked-early'
  | 'resumed-late'
  | 'offset-reset'
  | 'new-partition'
  | 'poison-batch'
  | 'gave-up'
  | 'gave-up-interrupted'
  | 'unawaited-failure'
  | 'unawaited-produce'
  | 'failed-produce'
  | 'race'
  | 'early-update'
  | 'only-together'
  | 'skipped'
  | 'unfetched'
  | 'dropped-poll'
  | 'no-offset'
  | 'skipped-on-shutdown'
  | 'commit-first'
  | 'commit-ahead'
  | 'out-of-order-commit'
  | 'rebalance-commit'
  | 'shutdown-commit'
  | 'auto-commit'
  | 'early-commit'
  | 'passed-uncommitted'
  | 'no-reconnect'
  | 'retry-conflict'
  | 'stored-unsent'
  | 'pending-row'
  | 'dual-write'
  | 'unawaited-relay'
  | 'unflushed-shutdown'
  | 'early-acknowledgement'
  | 'overlapping-sends'
  | 'late-commit'
  | 'no-deduplication'
  | 'extra-write'
  | 'producer-retry'
  | 'own-retry'
  | 'republished'
  | 'transaction-offsets'
  | 'no-transaction'
  | 'kept-buffer'
  | 'two-instances'
  | 'redelivered'
  | 'repeated-call'
  | 'stale-overwrite'
  | 'overtaken-produce'
  | 'split-key'
  | 'late-retry'
  | 'concurrent-instances'
  | 'concurrent-handler'
  | 'unordered-batch'
  | 'poison'
  | 'tombstone'
  | 'crash-loop'
  | 'orphaned-lock'
  | 'unreleased-claim'
  | 'stopped-after-rebalance'
  | 'left-paused'
  | 'left-behind'
  | 'stopped'
  | 'stopped-producer'
  | 'hung'
  | 'late-relay'
  | 'sequential'
  | 'mishandled-abort'
  | 'read-uncommitted';

/** The cause of a violation in one effect, from a run that has no story. */
export interface EffectCause {
  readonly kind: Finding['kind'];
  readonly effect: string;
  readonly cause: Cause;
}

export interface Case {
  readonly finding: Finding;
  /** The message that the story is about. */
  readonly id: string;
  readonly history: History;
  /** `kinds` has two names for a pair. */
  readonly fault: { readonly kinds: readonly string[]; readonly isAtProduce: boolean };
  readonly habits: Habits;
  /** The instance went on failing after the fault had ended, until it was restarted. */
  readonly isLasting?: boolean | undefined;
}
