import type { MutationGate } from '../../controller/decision.ts';
import type { ClusterImage } from '../../controller/image.ts';
import type { CreatedTopic, TopicDefaults, TopicToCreate } from '../../controller/topic-decisions.ts';
import {
  CONSUMER_OFFSETS_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
} from '../../controller/topic-name.ts';
import { TOPIC_CONFIGS } from '../../log/log-config.ts';
import { ErrorCode, errorOf } from '../../protocol/errors.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import { isStandalone, namesOnlyItself } from '../config/quorum-config.ts';

const SEGMENT_BYTES_MIN = TOPIC_CONFIGS.get('segment.bytes')!.min!;

/** Creates topics through the active controller. */
export interface TopicCreator {
  /**
   * Resolves with a result for each topic, in order. Rejects when the controller cannot be reached, or its log fails.
   */
  createTopics(
    topics: readonly TopicToCreate[],
    defaults: TopicDefaults,
    options: { readonly validateOnly: boolean; readonly mutations?: MutationGate },
  ): Promise<readonly CreatedTopic[]>;
}

/**
 * Creates topics automatically: internal topics, and topics that a client references first.
 *
 * An internal topic is only created with its configured replication factor. Otherwise a starting cluster would
 * permanently keep all offsets on its first broker. Only a standalone broker lowers Kafka's defaults to one replica.
 *
 * Invariant: at most one creation per topic is pending. Later callers wait for it.
 */
export class TopicCreation {
  private readonly image: ClusterImage;
  private readonly creator: TopicCreator;
  private readonly config: BrokerConfig;
  /** Internal topics with a pending creation. */
  private readonly underWay = new Map<string, Promise<boolean>>();
  private readonly onProblem: (message: string) => void;
  /** The last logged failure of each internal topic. Clients retry often, so each reason is logged once. */
  private readonly told = new Map<string, string>();

  constructor(
    image: ClusterImage,
    creator: TopicCreator,
    config: BrokerConfig,
    onProblem: (message: string) => void = () => {},
  ) {
    this.image = image;
    this.creator = creator;
    this.config = config;
    this.onProblem = onProblem;
  }

  /** Whether the request that causes a creation may see the topic. In Kafka, only a later request does. */
  get revealsAtOnce(): boolean {
    return this.config.boolean('mqlab.auto.create.topics.wait');
  }

  /**
   * Creates missing topics and returns a result for each. Never rejects: if the controller is unreachable, the map is
   * empty and clients retry.
   */
  async createMissing(names: readonly string[], mutations?: MutationGate): Promise<ReadonlyMap<string, CreatedTopic>> {
    const missing = names.filter((name) => !this.image.topics.has(name));
    if (missing.length === 0) return new Map();
    const topics = missing.map((name) => this.topicToCreate(name));
    const defaults = {
      partitionCount: this.config.number('num.partitions'),
      replicationFactor: this.config.number('default.replication.factor'),
    };
    try {
      const options = { validateOnly: false, ...(mutations && { mutations }) };
      const created = await this.creator.createTopics(topics, defaults, options);
      return new Map(created.map((each) => [each.name, each]));
    } catch {
      return new Map();
    }
  }

  /**
   * Resolves with true if the topic is in this broker's metadata. False may mean that it exists but has not propagated
   * yet.
   */
  private async ensure(name: string): Promise<boolean> {
    if (this.image.topics.has(name)) return true;
    let making = this.underWay.get(name);
    if (making === undefined) {
      making = this.createMissing([name]).then((created) => {
        this.tell(name, created.get(name));
        return this.image.topics.has(name);
      });
      this.underWay.set(name, making);
      void making.then(() => this.underWay.delete(name));
    }
    return making;
  }

  private tell(name: string, created: CreatedTopic | undefined): void {
    const isMade = created === undefined || created.errorCode === ErrorCode.NONE || this.image.topics.has(name);
    const problem = isMade ? '' : (created.errorMessage ?? errorOf(created.errorCode).message);
    if (problem === (this.told.get(name) ?? '')) return;
    this.told.set(name, problem);
    if (problem !== '') this.onProblem(`failed to create topic ${name}: ${problem}`);
  }

  /** Resolves with true if `__consumer_offsets` exists. */
  ensureOffsetsTopic(): Promise<boolean> {
    return this.ensure(CONSUMER_OFFSETS_TOPIC);
  }

  /** Resolves with true if `__transaction_state` exists. */
  ensureTransactionTopic(): Promise<boolean> {
    return this.ensure(TRANSACTION_STATE_TOPIC);
  }

  /** Resolves with true if `__share_group_state` exists. */
  ensureShareStateTopic(): Promise<boolean> {
    return this.ensure(SHARE_GROUP_STATE_TOPIC);
  }

  private topicToCreate(name: string): TopicToCreate {
    switch (name) {
      case CONSUMER_OFFSETS_TOPIC:
        return this.offsetsTopic();
      case TRANSACTION_STATE_TOPIC:
        return this.transactionTopic();
      case SHARE_GROUP_STATE_TOPIC:
        return this.shareStateTopic();
      default:
        return ordinaryTopic(name);
    }
  }

  private replicationFactor(setting: string): number {
    const isDefaultOfOne = this.isAlone && !this.config.given.has(setting);
    return isDefaultOfOne ? 1 : this.config.number(setting);
  }

  /** The configured value. A standalone broker caps it at the replication factor. */
  private inSyncMin(setting: string, replicationFactor: number): string {
    const inSyncMin = this.config.number(setting);
    return String(this.isAlone ? Math.min(inSyncMin, replicationFactor) : inSyncMin);
  }

  /** A node that is its own only bootstrap server counts as standalone until another broker registers. */
  private get isAlone(): boolean {
    return isStandalone(this.config) || (namesOnlyItself(this.config) && this.image.brokers.size <= 1);
  }

  /** Not compacted: the coordinator deletes records that its snapshots replace. */
  private shareStateTopic(): TopicToCreate {
    const setting = (name: string): number => this.config.number(`share.coordinator.state.topic.${name}`);
    const replicationFactor = this.replicationFactor('share.coordinator.state.topic.replication.factor');
    return {
      name: SHARE_GROUP_STATE_TOPIC,
      partitionCount: setting('num.partitions'),
      replicationFactor,
      assignments: [],
      configs: [
        { name: 'compression.type', value: 'uncompressed' },
        { name: 'cleanup.policy', value: 'delete' },
        { name: 'retention.ms', value: '-1' },
        {
          name: 'min.insync.replicas',
          value: this.inSyncMin('share.coordinator.state.topic.min.isr', replicationFactor),
        },
        { name: 'segment.bytes', value: String(Math.max(SEGMENT_BYTES_MIN, setting('segment.bytes'))) },
      ],
    };
  }

  private transactionTopic(): TopicToCreate {
    const replicationFactor = this.replicationFactor('transaction.state.log.replication.factor');
    const segmentBytes = Math.max(SEGMENT_BYTES_MIN, this.config.number('transaction.state.log.segment.bytes'));
    return {
      name: TRANSACTION_STATE_TOPIC,
      partitionCount: this.config.number('transaction.state.log.num.partitions'),
      replicationFactor,
      assignments: [],
      configs: [
        { name: 'compression.type', value: 'uncompressed' },
        { name: 'cleanup.policy', value: 'compact' },
        { name: 'min.insync.replicas', value: this.inSyncMin('transaction.state.log.min.isr', replicationFactor) },
        { name: 'segment.bytes', value: String(segmentBytes) },
        { name: 'unclean.leader.election.enable', value: 'false' },
      ],
    };
  }

  private offsetsTopic(): TopicToCreate {
    return {
      name: CONSUMER_OFFSETS_TOPIC,
      partitionCount: this.config.number('offsets.topic.num.partitions'),
      replicationFactor: this.replicationFactor('offsets.topic.replication.factor'),
      assignments: [],
      configs: [
        { name: 'compression.type', value: 'producer' },
        { name: 'cleanup.policy', value: 'compact' },
        {
          name: 'segment.bytes',
          value: String(Math.max(SEGMENT_BYTES_MIN, this.config.number('offsets.topic.segment.bytes'))),
        },
      ],
    };
  }
}

function ordinaryTopic(name: string): TopicToCreate {
  return { name, partitionCount: -1, replicationFactor: -1, assignments: [], configs: [] };
}
