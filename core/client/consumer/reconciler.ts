import { Metadata as MetadataApi } from '../../protocol/messages/03-metadata.ts';
import type { Connections } from '../connections.ts';
import type { Metadata } from '../metadata.ts';
import type { Commits } from './commits.ts';
import type { AssignedTopic, EpochMembership } from './epoch-membership.ts';
import type { Rebalancing } from './membership.ts';
import { losePartitions, revokePartitions } from './revocation.ts';
import type { SubscribedTopics } from './subscribed-topics.ts';
import type { Subscription } from './subscription.ts';
import { keyOf, type TopicPartition } from './topic-partition.ts';

/**
 * Reconciles the consumer with its target assignment (KIP-848). It commits and revokes removed partitions, adds new
 * ones, and acknowledges them in the next heartbeat. Other partitions are consumed throughout.
 *
 * Invariants: listeners are called only here, inside poll, unsubscribe or close. A heartbeat reports only partitions
 * that the application currently has. An unknown topic ID is resolved without blocking other topics.
 */
const TOPIC_IDS_VERSION = 12;

export class Reconciler implements Rebalancing {
  private readonly membership: EpochMembership;
  private readonly subscription: Subscription;
  private readonly topics: SubscribedTopics;
  private readonly metadata: Metadata;
  private readonly connections: Connections;
  private readonly commits: Commits;
  /** The assignment that heartbeats report. */
  private current: readonly AssignedTopic[] = [];
  private topicsSeen = '';
  private isNaming = false;

  constructor(
    membership: EpochMembership,
    subscription: Subscription,
    topics: SubscribedTopics,
    metadata: Metadata,
    connections: Connections,
    commits: Commits,
  ) {
    this.membership = membership;
    this.subscription = subscription;
    this.topics = topics;
    this.metadata = metadata;
    this.connections = connections;
    this.commits = commits;
  }

  get owned(): readonly AssignedTopic[] {
    return this.current;
  }

  async advance(isOpen: () => boolean): Promise<void> {
    const { membership } = this;
    if (membership.isLost) await this.loseOwned();
    if (membership.fatal !== null) {
      const { fatal } = membership;
      membership.fatal = null;
      throw fatal;
    }
    if (!isOpen() || !this.topics.areKnown) return;
    membership.start();
    const { target } = membership;
    if (target !== null) await this.follow(target);
  }

  private async follow(target: readonly AssignedTopic[]): Promise<void> {
    const known = target.filter(({ topicId }) => this.metadata.topicNameOf(topicId) !== undefined);
    if (known.length < target.length) void this.findNames(target);
    if (JSON.stringify(known) === JSON.stringify(this.current)) return;
    const wanted = known.flatMap(({ topicId, partitions }) => {
      const topic = this.metadata.topicNameOf(topicId)!;
      return partitions.map((partition): TopicPartition => ({ topic, partition }));
    });
    const next = new Set(wanted.map(keyOf));
    const { subscription } = this;
    const revoked = subscription.assigned.filter((state) => !next.has(state.key));
    if (revoked.length > 0) {
      await this.commits.autoCommitSync();
      await revokePartitions(subscription, revoked);
      if (this.membership.target === null) return;
    }
    const before = new Set(subscription.assigned.map((state) => state.key));
    const added = wanted.filter((each) => !before.has(keyOf(each)));
    this.commits.restartInterval();
    subscription.assign(wanted);
    this.current = known;
    this.membership.tell();
    await subscription.listener.onPartitionsAssigned?.(added);
  }

  /** Resolves the IDs of topics that were just created or matched by a broker-side pattern. Never rejects. */
  private async findNames(target: readonly AssignedTopic[]): Promise<void> {
    const { metadata } = this;
    if (this.subscription.mode.kind !== 'broker-pattern') return metadata.requestUpdate();
    if (this.isNaming) return;
    this.isNaming = true;
    try {
      const topics = target.map(({ topicId }) => ({ topicId, name: null }));
      const body = { topics, allowAutoTopicCreation: false };
      const response = await this.connections.any().request(MetadataApi, body, { versionMin: TOPIC_IDS_VERSION });
      metadata.wantOnly(
        response.topics.flatMap(({ name, errorCode }) => (errorCode === 0 && name !== null ? [name] : [])),
      );
    } catch {
      metadata.requestUpdate();
    }
    this.isNaming = false;
  }

  /** Created and deleted topics change what a client-side pattern matches. */
  onMetadata(): void {
    const names = this.topics.names().join();
    if (names === this.topicsSeen) return;
    this.topicsSeen = names;
    this.membership.requestRejoin();
  }

  async giveUpOwned(): Promise<void> {
    if (this.membership.isLost) return this.loseOwned();
    if (this.subscription.assigned.length > 0) await revokePartitions(this.subscription, this.subscription.assigned);
  }

  async leave(): Promise<void> {
    this.current = [];
    await this.membership.leave();
  }

  private loseOwned(): Promise<void> {
    this.membership.isLost = false;
    this.current = [];
    return losePartitions(this.subscription);
  }
}
