/**
 * What happens a second time once a user has followed the fix for a cause, on any broker and in any framework.
 *
 * Invariant: a cause that is not listed repeats all the work, so a new fix cannot lack its caution by accident.
 */
import type { Cause } from '../judge/causes.ts';

/** These fixes repeat no committed write, only what leaves the service, such as a publish or a call. */
const SENDS: readonly Cause[] = [
  'stored-unsent',
  'pending-row',
  'unawaited-relay',
  'late-commit',
  'dual-write',
  'race',
  'early-update',
  'full-buffer',
];

const NOTHING: readonly Cause[] = [
  ...(['unknown', 'erased', 'overwritten', 'key-reused', 'overlapping-sends', 'late-relay', 'weak-acks'] as const),
  ...(['offset-reset', 'new-partition', 'unfetched', 'unflushed-shutdown', 'failed-bookkeeping'] as const),
  ...(['no-dead-letter-route', 'delivery-limit', 'expired', 'purged', 'transient-queue', 'transient-message'] as const),
  ...(['poison', 'poison-batch', 'tombstone', 'requeue-loop', 'crash-loop', 'mishandled-abort'] as const),
  ...(['read-uncommitted', 'sequential', 'stale-overwrite', 'unordered-batch', 'split-key'] as const),
  ...(['overtaken-produce', 'overtaken-redelivery', 'concurrent-instances', 'concurrent-handler'] as const),
  // These remove a repeat, or make it harmless.
  ...(['no-deduplication', 'redelivered', 'repeated-call', 'two-instances', 'repeated-work', 'kept-buffer'] as const),
  ...(['producer-retry', 'own-retry', 'republished', 'no-transaction', 'transaction-offsets', 'off-by-one'] as const),
  ...(['below-commit', 'repeated-after-commit', 'needless-redelivery', 'uncommitted-on-shutdown'] as const),
  ...(['never-commits', 'stray-commits', 'stale-checkpoint', 'poll-interval', 'stale-check'] as const),
  ...(['extra-write', 'only-together'] as const),
];

export function repeatedByFixOf(cause: Cause): 'work' | 'sends' | 'nothing' {
  return NOTHING.includes(cause) ? 'nothing' : SENDS.includes(cause) ? 'sends' : 'work';
}
