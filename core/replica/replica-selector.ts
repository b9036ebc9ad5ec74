/**
 * Selects a consumer's preferred read replica (KIP-392). It is the leader, unless the consumer's rack has an ISR
 * follower and not the leader. Ties are broken by highest log end offset, then latest catch-up time, then highest id.
 */
export interface ReadableReplica {
  readonly brokerId: number;
  readonly logEndOffset: number;
  readonly lastCaughtUpMs: number;
}

/** The classes that `replica.selector.class` may name. */
export const RACK_AWARE_SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';

/** Returns null for the leader. `rackOf` knows only live brokers. */
export function rackAwareReplica(
  rackId: string,
  leaderId: number,
  candidates: readonly ReadableReplica[],
  rackOf: (brokerId: number) => string | null,
): number | null {
  if (rackId === '' || rackOf(leaderId) === rackId) return null;
  const near = candidates.filter(({ brokerId }) => rackOf(brokerId) === rackId);
  const best = near.sort(
    (a, b) => b.logEndOffset - a.logEndOffset || later(b.lastCaughtUpMs, a.lastCaughtUpMs) || b.brokerId - a.brokerId,
  )[0];
  return best?.brokerId ?? null;
}

/** Works for −∞ (never) too, where a difference would be NaN. */
function later(a: number, b: number): number {
  return a === b ? 0 : a > b ? 1 : -1;
}
