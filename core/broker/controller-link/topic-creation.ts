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
import { votersOf } from '../config/quorum-config.ts';

const SEGMENT_BYTES_MIN = TOPIC_CONFIGS.get('segment.bytes')!.min!;

/** Creates topics through the active controller. */
export interface TopicCreator {
  /** Resolves with a result for each topic, in order. Rejects when the controller cannot be reached, or its log fails. */
  createTopics(
    topics: readonly TopicToCreate[],
    defaults: TopicDefaults,
    options: { readonly validateOnly: boolean; readonly mutations?: MutationGate },
  ): Promise<readonly CreatedTopic[]>;
}

/**
 * Automatic creation of topics: those that a client uses first, and the internal ones.
 *
 * An internal topic is created only with the replication factor of its setting: otherwise a cluster that is starting would keep all offsets on its first broker for
 * good. Only a single node (no controller.quorum.voters) reduces Kafka's defaults to one replica.
 * Invariant: at most one creation of a topic is pending here; later callers wait for it.
 */
export class TopicCreation {
  private readonly image: ClusterImage;
  private readonly creator: TopicCreator;
  private readonly config: BrokerConfig;
  /** Internal topics with a pending creation. */
  private readonly underWay = new Map<string, Promise<boolean>>();
  private readonly onProblem: (message: string) => void;
  /** The last logged reason why an internal topic could not be created: clients retry often, and the same reason is logged once. */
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

  /** Creates missing topics, with a result for each; without results when the controller cannot be reached, as clients retry. Never rejects. */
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

  /** True: the topic exists in the metadata of this broker. It may have been created already and not be known here yet. */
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

  /** True: __consumer_offsets exists. */
  ensureOffsetsTopic(): Promise<boolean> {
    return this.ensure(CONSUMER_OFFSETS_TOPIC);
  }

  /** True: __transaction_state exists. */
  ensureTransactionTopic(): Promise<boolean> {
    return this.ensure(TRANSACTION_STATE_TOPIC);
  }

  /** True: __share_group_state exists. */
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

  /** The value of the setting, but at most the number of replicas. */
  private inSyncMin(setting: string, replicationFactor: number): string {
    const inSyncMin = this.config.number(setting);
    return String(this.isAlone ? Math.min(inSyncMin, replicationFactor) : inSyncMin);
  }

  private get isAlone(): boolean {
    return votersOf(this.config).length === 0;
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
