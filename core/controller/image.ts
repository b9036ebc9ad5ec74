import { Acls } from './acls.ts';
import { ClientQuotas } from './client-quotas.ts';
import { DelegationTokens } from './delegation-tokens.ts';
import type { ImageContent, TopicImage } from './image-content.ts';
import { imageRecords } from './image-records.ts';
import { changedPartitionImage, newPartitionImage, type PartitionImage, withoutElr } from './partition-image.ts';
import type { MetadataRecord, NewMetadataRecord } from './records/metadata-record.ts';
import {
  type BrokerRegistration,
  type ControllerRegistration,
  changedBroker,
  registeredBroker,
  registeredController,
} from './registration.ts';
import { ScramCredentials } from './scram-credentials.ts';

/**
 * The metadata image: brokers, controllers, topics, partitions, configs, features, producer ids, quotas, SCRAM
 * credentials and ACLs.
 *
 * Invariant: only `replay` changes it, and the result depends only on the image and the record. All nodes that replay
 * the same records therefore have the same image.
 */

export type ResourceType = 2 | 4 | 16 | 32;
export const TOPIC_RESOURCE = 2;
export const BROKER_RESOURCE = 4;
export const CLIENT_METRICS_RESOURCE = 16;
export const GROUP_RESOURCE = 32;

interface MutableTopic extends TopicImage {
  readonly partitions: PartitionImage[];
}

const NO_CONFIGS: ReadonlyMap<string, string> = new Map();

export class ClusterImage implements ImageContent {
  readonly clientQuotas = new ClientQuotas();
  readonly scramCredentials = new ScramCredentials();
  readonly accessRules = new Acls();
  readonly delegationTokens = new DelegationTokens();
  private readonly brokersById = new Map<number, BrokerRegistration>();
  private readonly controllersById = new Map<number, ControllerRegistration>();
  private readonly topicsById = new Map<string, MutableTopic>();
  private readonly topicsByName = new Map<string, MutableTopic>();
  private readonly configs = new Map<string, Map<string, string>>();
  private readonly featureLevels = new Map<string, number>();
  private producerIdEnd = 0;
  private metricsChanges = 0;
  private configChanges = 0;

  get brokers(): ReadonlyMap<number, BrokerRegistration> {
    return this.brokersById;
  }

  get controllers(): ReadonlyMap<number, ControllerRegistration> {
    return this.controllersById;
  }

  get topics(): ReadonlyMap<string, TopicImage> {
    return this.topicsByName;
  }

  get features(): ReadonlyMap<string, number> {
    return this.featureLevels;
  }

  get nextProducerId(): number {
    return this.producerIdEnd;
  }

  topicById(topicId: string): TopicImage | undefined {
    return this.topicsById.get(topicId);
  }

  /** Whether the broker is unfenced and not in controlled shutdown, so that it can become leader or join an ISR. */
  isActive(brokerId: number): boolean {
    const broker = this.brokersById.get(brokerId);
    return broker !== undefined && !broker.isFenced && !broker.isInControlledShutdown;
  }

  /** The unfenced brokers in ascending order of id. */
  liveBrokers(): BrokerRegistration[] {
    return [...this.brokersById.values()].filter((broker) => !broker.isFenced).sort((a, b) => a.brokerId - b.brokerId);
  }

  /** The config overrides of a resource. The broker name '' holds the cluster-wide defaults. */
  configsOf(resourceType: ResourceType, resourceName: string): ReadonlyMap<string, string> {
    if (this.configs.size === 0) return NO_CONFIGS;
    return this.configs.get(configKey(resourceType, resourceName)) ?? NO_CONFIGS;
  }

  /** Increases when any config may have changed. */
  get configRevision(): number {
    return this.configChanges;
  }

  /** Increases when a client metrics subscription changes. */
  get clientMetricsRevision(): number {
    return this.metricsChanges;
  }

  *allConfigs(): ReturnType<ImageContent['allConfigs']> {
    for (const [key, configs] of this.configs) {
      const colon = key.indexOf(':');
      yield { resourceType: Number(key.slice(0, colon)), resourceName: key.slice(colon + 1), configs };
    }
  }

  /** The names of the resources of a type that have config overrides. */
  configuredNames(resourceType: ResourceType): string[] {
    const prefix = configKey(resourceType, '');
    return [...this.configs.keys()].filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));
  }

  replay(record: MetadataRecord): void {
    switch (record.kind) {
      case 'registerBroker':
        this.brokersById.set(record.brokerId, registeredBroker(record));
        return;
      case 'brokerRegistrationChange': {
        this.brokersById.set(record.brokerId, changedBroker(this.broker(record.brokerId), record));
        return;
      }
      case 'fenceBroker':
      case 'unfenceBroker':
        this.brokersById.set(record.id, { ...this.broker(record.id), isFenced: record.kind === 'fenceBroker' });
        return;
      case 'registerController':
        this.controllersById.set(record.controllerId, registeredController(record));
        return;
      case 'unregisterBroker':
        this.brokersById.delete(record.brokerId);
        return;
      case 'topic': {
        const topic: MutableTopic = { name: record.name, topicId: record.topicId, partitions: [] };
        this.topicsById.set(record.topicId, topic);
        this.topicsByName.set(record.name, topic);
        return;
      }
      case 'partition':
        this.topic(record.topicId).partitions[record.partitionId] = newPartitionImage(record);
        return;
      case 'partitionChange': {
        const { partitions } = this.topic(record.topicId);
        const before = partitions[record.partitionId];
        if (before === undefined) throw new Error(`PartitionChangeRecord for unknown partition ${record.partitionId}`);
        partitions[record.partitionId] = changedPartitionImage(before, record);
        return;
      }
      case 'clearElr':
        for (const { name, partitions } of this.topicsByName.values()) {
          if (record.topicName !== '' && record.topicName !== name) continue;
          for (const [at, partition] of partitions.entries()) partitions[at] = withoutElr(partition);
        }
        return;
      case 'config': {
        this.configChanges++;
        const key = configKey(record.resourceType as ResourceType, record.resourceName);
        const configs = this.configs.get(key) ?? new Map<string, string>();
        if (record.resourceType === CLIENT_METRICS_RESOURCE) this.metricsChanges++;
        if (record.value === null) configs.delete(record.name);
        else configs.set(record.name, record.value);
        if (configs.size === 0) this.configs.delete(key);
        else this.configs.set(key, configs);
        return;
      }
      case 'removeTopic': {
        const topic = this.topic(record.topicId);
        this.topicsById.delete(record.topicId);
        // The name may have been reused by a topic with a different id.
        if (this.topicsByName.get(topic.name) === topic) this.topicsByName.delete(topic.name);
        this.configChanges++;
        this.configs.delete(configKey(TOPIC_RESOURCE, topic.name));
        return;
      }
      case 'featureLevel':
        if (record.featureLevel === 0) this.featureLevels.delete(record.name);
        else this.featureLevels.set(record.name, record.featureLevel);
        return;
      case 'producerIds':
        this.producerIdEnd = record.nextProducerId;
        return;
      case 'clientQuota':
        this.clientQuotas.replay(record);
        return;
      case 'userScramCredential':
        this.scramCredentials.replay(record);
        return;
      case 'removeUserScramCredential':
        this.scramCredentials.remove(record.name, record.mechanism);
        return;
      case 'accessControlEntry':
        this.accessRules.add(record.id, record);
        return;
      case 'removeAccessControlEntry':
        this.accessRules.remove(record.id);
        return;
      case 'delegationToken':
        this.delegationTokens.replay(record);
        return;
      case 'removeDelegationToken':
        this.delegationTokens.remove(record.tokenId);
        return;
      case 'noOp':
        return;
      default:
        record satisfies never;
    }
  }

  /** Clears the image. */
  reset(): void {
    this.brokersById.clear();
    this.controllersById.clear();
    this.topicsById.clear();
    this.topicsByName.clear();
    this.configs.clear();
    this.configChanges++;
    this.featureLevels.clear();
    this.producerIdEnd = 0;
    this.metricsChanges++;
    this.clientQuotas.reset();
    this.scramCredentials.reset();
    this.accessRules.reset();
    this.delegationTokens.reset();
  }

  /** The records of a snapshot. Replaying them into an empty image gives an equal image. */
  toRecords(): Iterable<NewMetadataRecord> {
    return imageRecords(this);
  }

  private broker(brokerId: number): BrokerRegistration {
    const broker = this.brokersById.get(brokerId);
    if (broker === undefined) throw new Error(`metadata record for unknown broker ${brokerId}`);
    return broker;
  }

  private topic(topicId: string): MutableTopic {
    const topic = this.topicsById.get(topicId);
    if (topic === undefined) throw new Error(`metadata record for unknown topic ${topicId}`);
    return topic;
  }
}

function configKey(resourceType: ResourceType, resourceName: string): string {
  return `${resourceType}:${resourceName}`;
}
