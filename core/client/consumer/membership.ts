import type { Committer } from '../group-offsets.ts';

/** Group membership, independent of the group protocol. */
export interface Membership {
  readonly isMember: boolean;
  /** While true, offsets cannot be committed. Only the classic protocol has this state. */
  readonly isJoining: boolean;
  /** Whether the member was removed from the group. Its partitions are then lost, not revoked. */
  readonly isLost: boolean;
  readonly committer: Committer;
  /** The membership under which records were returned. It is kept after a loss, until the next join. */
  readonly groupMetadata: Committer;
  /** The member to name in OffsetFetch (KIP-848), or null if the protocol needs none. */
  readonly reader: Committer | null;
  /** Marks the start or end of a poll. max.poll.interval.ms does not run during a poll. */
  polling(isPolling: boolean): void;
  /** Called when the subscription changes. */
  requestRejoin(): void;
  /** Called when a commit fails with an error about the membership. */
  onCommitRefused(code: number, committer: Committer): void;
  close(): void;
}

/** Applies assignment changes to the consumer, inside poll, unsubscribe and close. */
export interface Rebalancing {
  /**
   * Advances the rebalance as far as possible without waiting for the network. `isOpen` is checked again after each
   * listener call. Rejects with a non-retriable membership error or a listener's exception.
   */
  advance(isOpen: () => boolean): Promise<void>;
  /** Called after a metadata update. */
  onMetadata(): void;
  /** Revokes all partitions, on unsubscribe or close. */
  giveUpOwned(): Promise<void>;
  /** Leaves the group. Never rejects. */
  leave(reason: string): Promise<void>;
}
