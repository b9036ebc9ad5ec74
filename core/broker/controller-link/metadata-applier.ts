import { BROKER_RESOURCE, type ClusterImage, TOPIC_RESOURCE } from '../../controller/image.ts';
import type { TopicImage } from '../../controller/image-content.ts';
import { directoryIdOf } from '../../controller/partition-image.ts';
import {
  CONSUMER_OFFSETS_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
} from '../../controller/topic-name.ts';
import type { GroupCoordinator } from '../../groups/group-coordinator.ts';
import type { LogConfig } from '../../log/log-config.ts';
import type { Clock } from '../../ports/clock.ts';
import { FilesError } from '../../ports/files.ts';
import type { Partition } from '../../replica/partition.ts';
import type { ReplicaManager } from '../../replica/replica-manager.ts';
import type { ShareCoordinator } from '../../shares/share-coordinator.ts';
import type { SharePartitions } from '../../shares/share-partitions.ts';
import type { TransactionCoordinator } from '../../transactions/transaction-coordinator.ts';
import type { Settings } from '../config/settings.ts';
import { PartitionCoordinatorLog } from '../coordinator-log.ts';
import { shareStateLog } from '../share-state-log.ts';

/**
 * Applies the metadata image to this broker: replicas, leadership, log configs, and the group, transaction and share
 * coordinators.
 *
 * Invariant: after `apply`, the broker hosts exactly the replicas that the image assigns to it. It coordinates exactly
 * the internal partitions that it leads, in their current leader epochs. Unchanged topics are skipped at the cost of
 * one comparison each.
 */
interface Applied {
  readonly topic: TopicImage;
  readonly partitions: readonly unknown[];
  readonly configKey: string;
  /** The revision of the image's settings for which `configKey` was computed. */
  configRevision: number;
}

const SHORTAGE_RETRY_MS = 100;

export class MetadataApplier {
  private readonly image: ClusterImage;
  private readonly nodeId: number;
  private readonly replicas: ReplicaManager;
  private readonly groups: GroupCoordinator;
  private readonly transactions: TransactionCoordinator;
  private readonly shares: ShareCoordinator;
  private readonly sharePartitions: SharePartitions;
  private readonly settings: Settings;
  private readonly clock: Clock;
  private readonly onProblem: (message: string) => void;
  private readonly applied = new Map<string, Applied>();
  private lastConfig: { readonly configKey: string; readonly config: LogConfig } | null = null;

  constructor(parts: {
    readonly image: ClusterImage;
    readonly nodeId: number;
    readonly replicas: ReplicaManager;
    readonly groups: GroupCoordinator;
    readonly transactions: TransactionCoordinator;
    readonly shares: ShareCoordinator;
    readonly sharePartitions: SharePartitions;
    readonly settings: Settings;
    readonly clock: Clock;
    readonly onProblem: (message: string) => void;
  }) {
    this.image = parts.image;
    this.nodeId = parts.nodeId;
    this.replicas = parts.replicas;
    this.groups = parts.groups;
    this.transactions = parts.transactions;
    this.shares = parts.shares;
    this.sharePartitions = parts.sharePartitions;
    this.settings = parts.settings;
    this.clock = parts.clock;
    this.onProblem = parts.onProblem;
  }

  apply(): void {
    const isNew = ({ name, topicId }: TopicImage): boolean => this.applied.get(name)?.topic.topicId !== topicId;
    this.groups.metadataChanged([...this.image.topics.values()].some(isNew));
    for (const [name, { topic }] of this.applied) {
      if (this.image.topics.get(name)?.topicId !== topic.topicId) this.drop(name, topic.topicId);
    }
    for (const topic of this.image.topics.values()) this.applyTopic(topic);
  }

  private applyTopic(topic: TopicImage): void {
    const before = this.applied.get(topic.name);
    const { configRevision } = this.image;
    const configKey = before?.configRevision === configRevision ? before.configKey : this.configKeyOf(topic.name);
    if (before !== undefined) before.configRevision = configRevision;
    const isSame =
      before !== undefined &&
      before.partitions.length === topic.partitions.length &&
      topic.partitions.every((partition, i) => partition === before.partitions[i]);
    if (isSame && before.configKey === configKey) return;
    const config = this.logConfigOf(topic.name, configKey);
    this.applied.set(topic.name, { topic, partitions: [...topic.partitions], configKey, configRevision });
    if (before !== undefined && before.configKey !== configKey) this.replicas.reconfigure(topic.name, config);
    if (isSame) return;
    try {
      const replicas = topic.partitions.map((each) => ({
        partition: each.partition,
        leader: each.leader,
        leaderEpoch: each.leaderEpoch,
        inSyncReplicas: each.inSyncReplicas,
        partitionEpoch: each.partitionEpoch,
        replicas: each.replicas,
        addingReplicas: each.addingReplicas,
        removingReplicas: each.removingReplicas,
        directoryId: directoryIdOf(each, this.nodeId),
      }));
      this.replicas.hold(topic.name, topic.topicId, replicas, config);
      this.coordinate(topic);
    } catch (error) {
      if (!(error instanceof FilesError)) throw error;
      if (error.isPassing) return this.applyLater(topic.name);
      this.onProblem(`cannot host topic ${topic.name}: ${error.message}`);
    }
  }

  /** Retries after a temporary shortage of file descriptors. */
  private applyLater(name: string): void {
    this.applied.delete(name);
    this.clock.setTimer(SHORTAGE_RETRY_MS, () => {
      const topic = this.image.topics.get(name);
      if (topic !== undefined) this.applyTopic(topic);
    });
  }

  /** Cached for topics without overrides, which is the common case. */
  private logConfigOf(topic: string, configKey: string): LogConfig {
    if (this.lastConfig?.configKey !== configKey) {
      this.lastConfig = { configKey, config: this.settings.logConfigOf(topic) };
    }
    return this.lastConfig.config;
  }

  /**
   * Starts the coordinator for partitions that this broker leads in a new epoch, and stops it for those that it no
   * longer leads.
   */
  private coordinate(topic: TopicImage): void {
    const coordinator = this.coordinatorOf(topic.name);
    for (const { partition: index } of topic.partitions) {
      const partition = this.replicas.partition(topic.name, index);
      // Without its log the coordinator would treat every group or transaction as new.
      const isLed = partition?.isLeader === true && partition.log.offline === null;
      this.sharePartitions.leadershipChanged(topic.topicId, index, isLed ? partition.leaderEpoch : null);
      if (isLed) coordinator?.elected(partition);
      else coordinator?.resigned(index);
    }
  }

  private coordinatorOf(topic: string): {
    elected(partition: Partition): void;
    resigned(partition: number): void;
  } | null {
    const { groups, transactions, shares, clock, settings } = this;
    switch (topic) {
      case CONSUMER_OFFSETS_TOPIC:
        return {
          elected: (led) =>
            groups.elected(led.partition, led.leaderEpoch, () => {
              return new PartitionCoordinatorLog(led, clock, settings.number('offsets.commit.timeout.ms'));
            }),
          resigned: (partition) => groups.resigned(partition),
        };
      case TRANSACTION_STATE_TOPIC:
        return {
          elected: (led) =>
            transactions.elected(led.partition, led.leaderEpoch, () => {
              return new PartitionCoordinatorLog(led, clock, settings.number('request.timeout.ms'));
            }),
          resigned: (partition) => transactions.resigned(partition),
        };
      case SHARE_GROUP_STATE_TOPIC:
        return {
          elected: (led) =>
            shares.elected(led.partition, led.leaderEpoch, () => {
              return shareStateLog(led, clock, settings.number('share.coordinator.write.timeout.ms'));
            }),
          resigned: (partition) => shares.resigned(partition),
        };
      default:
        return null;
    }
  }

  private drop(name: string, topicId: string): void {
    this.applied.delete(name);
    const coordinator = this.coordinatorOf(name);
    for (const { partition } of this.replicas.partitionsOf(name)) coordinator?.resigned(partition);
    this.replicas.drop(name);
    this.sharePartitions.topicDeleted(topicId);
    void this.shares.topicDeleted(topicId);
    this.groups.topicDeleted(name, topicId).catch((error: unknown) => {
      this.onProblem(`failed to delete the committed offsets of ${name}: ${String(error)}`);
    });
  }

  /** Identifies the effective settings of a topic. */
  private configKeyOf(topic: string): string {
    return (
      textOf(this.image.configsOf(BROKER_RESOURCE, String(this.nodeId))) +
      textOf(this.image.configsOf(BROKER_RESOURCE, '')) +
      textOf(this.image.configsOf(TOPIC_RESOURCE, topic))
    );
  }
}

function textOf(configs: ReadonlyMap<string, string>): string {
  if (configs.size === 0) return '|';
  return `|${JSON.stringify([...configs])}`;
}
