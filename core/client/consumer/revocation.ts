import type { PartitionState, Subscription } from './subscription.ts';
import { placeOf } from './topic-partition.ts';

/** Calls the listener, then unassigns the partitions. No records are returned from them in between. */
export async function revokePartitions(subscription: Subscription, states: readonly PartitionState[]): Promise<void> {
  for (const state of states) state.isRevoking = true;
  try {
    await subscription.listener.onPartitionsRevoked?.(states.map(placeOf));
  } finally {
    const gone = new Set(states);
    subscription.assign(subscription.assigned.filter((state) => !gone.has(state)));
  }
}

/** Unassigns all partitions, which may already belong to other members. */
export async function losePartitions(subscription: Subscription): Promise<void> {
  const partitions = subscription.assigned.map(placeOf);
  subscription.assign([]);
  if (partitions.length === 0) return;
  const { listener } = subscription;
  if (listener.onPartitionsLost !== undefined) await listener.onPartitionsLost(partitions);
  else await listener.onPartitionsRevoked?.(partitions);
}
