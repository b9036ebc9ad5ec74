import type { Assignor } from './assignors/assignor.ts';
import type { Commits } from './commits.ts';
import type { GroupCoordinator, Joined } from './coordinator.ts';
import type { Rebalancing } from './membership.ts';
import { losePartitions, revokePartitions } from './revocation.ts';
import type { Signal } from './signal.ts';
import type { SubscribedTopics } from './subscribed-topics.ts';
import type { Subscription } from './subscription.ts';
import { keyOf } from './topic-partition.ts';

/**
 * Runs the consumer's part of a classic rebalance and calls the rebalance listener. `GroupCoordinator` performs the
 * join.
 *
 *     eager:        commit, revoke all ─→ join ─→ assign all
 *     cooperative:  commit             ─→ join ─→ revoke moved, assign new ─→ rejoin if anything was revoked
 *
 * Invariants: listeners are called only here, inside poll, unsubscribe or close. A cooperative member keeps consuming
 * its retained partitions, so only the commit waits for the network.
 */
export class Rebalancer implements Rebalancing {
  private readonly coordinator: GroupCoordinator;
  private readonly subscription: Subscription;
  private readonly topics: SubscribedTopics;
  private readonly commits: Commits;
  private readonly signal: Signal;
  private readonly isCooperative: boolean;
  /** Whether the commit and revocation for this join have run. The join itself continues in the background. */
  private isPrepared = false;
  /** The result of the last join, until poll has handled it. */
  private joinDone: { readonly joined: Joined | null } | null = null;
  /** The subscribed topics as of the last assignment. */
  private topicsSeen = '';

  constructor(
    coordinator: GroupCoordinator,
    assignors: readonly Assignor[],
    subscription: Subscription,
    topics: SubscribedTopics,
    commits: Commits,
    signal: Signal,
  ) {
    this.coordinator = coordinator;
    this.subscription = subscription;
    this.topics = topics;
    this.commits = commits;
    this.signal = signal;
    this.isCooperative = assignors.every((assignor) => assignor.rebalanceProtocols.includes('cooperative'));
  }

  async advance(isOpen: () => boolean): Promise<void> {
    const { coordinator } = this;
    for (;;) {
      if (coordinator.isLost) await this.loseOwned();
      if (coordinator.fatal !== null) {
        const { fatal } = coordinator;
        coordinator.fatal = null;
        throw fatal;
      }
      if (this.joinDone !== null) {
        const { joined } = this.joinDone;
        this.joinDone = null;
        if (joined !== null) {
          this.isPrepared = false;
          await this.completeJoin(joined);
        }
        continue;
      }
      if (!coordinator.rejoinNeeded || coordinator.isJoining) return;
      if (!this.topics.areKnown) return;
      if (!this.isPrepared) {
        await this.prepareJoin();
        this.isPrepared = true;
        if (!isOpen()) return;
      }
      void coordinator.join().then((joined) => {
        this.joinDone = { joined };
        this.signal.ring();
      });
      return;
    }
  }

  /** Triggers a rebalance for new partitions, or new topics that match the pattern. */
  onMetadata(): void {
    const { coordinator } = this;
    if (!this.subscription.isAutomatic || !coordinator.isMember || coordinator.isJoining) return;
    const isPattern = this.subscription.mode.kind === 'pattern';
    if (isPattern && this.topics.names().join() !== this.topicsSeen) coordinator.requestRejoin();
    const counts = coordinator.leaderSnapshot;
    if (counts !== null && this.topics.differsFrom(counts)) coordinator.requestRejoin();
  }

  /** Revokes all partitions, on unsubscribe or close. */
  async giveUpOwned(): Promise<void> {
    if (this.coordinator.isLost) return this.loseOwned();
    if (this.subscription.assigned.length > 0) await revokePartitions(this.subscription, this.subscription.assigned);
  }

  /** Leaves the group and discards any prepared join. */
  leave(reason: string): Promise<void> {
    this.isPrepared = false;
    return this.coordinator.leaveForGood(reason);
  }

  /** Before JoinGroup: commits, and revokes the partitions that the protocol requires. */
  private async prepareJoin(): Promise<void> {
    const owned = this.subscription.assigned;
    if (owned.length === 0) return;
    const topics = new Set(this.topics.names());
    const revoked = this.isCooperative ? owned.filter((state) => !topics.has(state.topic)) : owned;
    if (this.coordinator.isMember) await this.commits.autoCommitSync();
    if (revoked.length > 0) await revokePartitions(this.subscription, revoked);
  }

  /** After SyncGroup: applies the assignment. */
  private async completeJoin(joined: Joined): Promise<void> {
    const mayHave = this.subscription.mode.kind === 'topics' ? this.subscription.mode.topics : null;
    const assigned = joined.partitions.filter((each) => mayHave === null || mayHave.has(each.topic));
    // The leader also watches the topics of other members.
    this.topics.want(this.coordinator.leaderSnapshot?.keys() ?? []);
    this.topicsSeen = this.topics.names().join();
    const next = new Set(assigned.map(keyOf));
    const owned = this.subscription.assigned;
    const before = new Set(owned.map((state) => state.key));
    const revoked = owned.filter((state) => !next.has(state.key));
    const added = assigned.filter((each) => !before.has(keyOf(each)));
    this.commits.restartInterval();
    if (this.isCooperative && revoked.length > 0) {
      await revokePartitions(this.subscription, revoked);
      // The new owners receive the revoked partitions in a second rebalance.
      this.coordinator.requestRejoin();
    }
    this.subscription.assign(assigned);
    await this.subscription.listener.onPartitionsAssigned?.(this.isCooperative ? added : assigned);
    // Metadata updates during the join were not handled.
    this.onMetadata();
  }

  private loseOwned(): Promise<void> {
    this.coordinator.isLost = false;
    this.isPrepared = false;
    return losePartitions(this.subscription);
  }
}
