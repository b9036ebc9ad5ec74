import type { ProducerIdBlock } from '../controller/controller.ts';
import type { ClusterImage } from '../controller/image.ts';
import { GroupCoordinator } from '../groups/group-coordinator.ts';
import type { LogManager } from '../log/log-manager.ts';
import type { Ports } from '../ports/ports.ts';
import { ErrorCode, errorOf } from '../protocol/errors.ts';
import { AllocateProducerIds } from '../protocol/messages/67-allocate-producer-ids.ts';
import { fetcherSettingsOf } from '../replica/fetch-request.ts';
import type { BrokersView } from '../replica/leadership.ts';
import type { Partition } from '../replica/partition.ts';
import { ReplicaFetchers } from '../replica/replica-fetchers.ts';
import { ReplicaManager } from '../replica/replica-manager.ts';
import { RACK_AWARE_SELECTOR } from '../replica/replica-selector.ts';
import { NodeLinks } from '../rpc/node-links.ts';
import { ShareCoordinator } from '../shares/share-coordinator.ts';
import { SharePartitions } from '../shares/share-partitions.ts';
import { ShareSessions } from '../shares/share-sessions.ts';
import { TransactionCoordinator } from '../transactions/transaction-coordinator.ts';
import type { BrokerCalls } from './broker-calls.ts';
import { groupConfigOf, shareConfigOf, transactionConfigOf } from './config/coordinator-config.ts';
import { GroupSettings } from './config/group-settings.ts';
import type { EndPoint } from './config/listeners.ts';
import { AlterPartitionChannel } from './controller-link/alter-partition-channel.ts';
import type { BrokerLifecycle } from './controller-link/broker-lifecycle.ts';
import type { ControllerGateway } from './controller-link/controller-gateway.ts';
import { MetadataApplier } from './controller-link/metadata-applier.ts';
import { ReplicaDirectories } from './controller-link/replica-directories.ts';
import { TopicCreation } from './controller-link/topic-creation.ts';
import { ClusterTopicCreator } from './controller-link/topic-creator.ts';
import { Dispatch } from './dispatch/dispatch.ts';
import { gatedByFeature } from './dispatch/feature-gates.ts';
import type { Handler } from './dispatch/handler.ts';
import { FetchSessions } from './fetch/fetch-sessions.ts';
import { topicsView } from './groups/request-context.ts';
import { GUARDS } from './guards/all.ts';
import { guarded } from './guards/guard.ts';
import { FORWARDED_APIS, HANDLERS, UNADVERTISED_APIS } from './handlers/all.ts';
import type { MetadataNode } from './metadata-node.ts';
import { type LogView, logView } from './node-view.ts';
import { windowShape } from './quotas/quotas.ts';
import { ReplicationThrottle } from './quotas/replication-throttle.ts';
import { PARKED_MAX, Purgatory } from './requests/purgatory.ts';
import { nodeSecurity } from './security/node-security.ts';
import type { BrokerServices } from './services.ts';
import { clusterPersister } from './shares/cluster-persister.ts';
import { ClientTelemetry } from './telemetry/client-telemetry.ts';
import { ClusterMarkers } from './transactions/cluster-markers.ts';
import { LocalMarkers } from './transactions/local-markers.ts';
import { ProducerIds } from './transactions/producer-ids.ts';
import { TransactionVerifier } from './transactions/transaction-verifier.ts';

const PRODUCER_IDS_MS_MAX = 5_000;

/**
 * The broker role of a node: logs, replicas, coordinators, the purgatory, and the handlers of client requests.
 *
 * Invariant: after `apply` it matches the metadata image. After `close` nothing in it runs.
 */
interface BrokerRoleParts {
  readonly ports: Ports;
  readonly node: MetadataNode;
  readonly logManager: LogManager;
  readonly lifecycle: BrokerLifecycle;
  readonly onProblem: (message: string) => void;
  /** Whether fault rules can apply. They rely on Kafka's handling of one request at a time. */
  readonly hasFaultRules?: boolean;
  readonly adaptHandler?: (handler: Handler) => Handler;
}

export class BrokerRole {
  readonly services: BrokerServices;
  readonly dispatch: Dispatch<BrokerServices>;
  readonly replicas: ReplicaManager;
  readonly directories: ReplicaDirectories;
  private readonly applier: MetadataApplier;
  private readonly links: NodeLinks;
  private readonly fetchers: ReplicaFetchers;
  private fetchersPerBroker: number;
  private readonly changes: AlterPartitionChannel;
  private readonly logManager: LogManager;
  private viewed: { readonly partitions: readonly Partition[]; readonly views: readonly LogView[] } | null = null;

  constructor({ ports, node, logManager, lifecycle, onProblem, hasFaultRules = false, adaptHandler }: BrokerRoleParts) {
    const { clock, random } = ports;
    const { image, gateway } = node;
    const { nodeId, config, settings, metrics } = node.services;
    const brokerEpoch = (): number => lifecycle.brokerEpoch;
    this.logManager = logManager;
    const endPointOf = (brokerId: number, listenerName: string): EndPoint | null =>
      image.brokers.get(brokerId)?.endPoints.find((each) => each.name === listenerName) ?? null;
    const { interBrokerListener } = config;
    const toBrokers = nodeSecurity(ports, settings, 'brokers');
    this.links = new NodeLinks(toBrokers.ports, {
      login: toBrokers.login,
      clientId: `broker-${nodeId}`,
      addressOf: (brokerId) => endPointOf(brokerId, interBrokerListener),
      requestTimeoutMs: config.number('replica.socket.timeout.ms'),
    });
    const { links } = this;
    this.changes = new AlterPartitionChannel({ clock, gateway, nodeId, brokerEpoch });
    const shape = windowShape(config, 'replication.quota.window');
    const fetched = new ReplicationThrottle('follower', image, settings, shape);
    const fetchers = new ReplicaFetchers({
      clock,
      nodeId,
      brokerEpoch,
      send: (brokerId, api, body, options) => links.send(brokerId, api, body, options),
      settings: fetcherSettingsOf((name) => config.number(name)),
      throttle: {
        waitMs: ({ topic, partition }) => fetched.waitMs(topic, partition, clock.monotonic()),
        record: ({ topic, partition }, bytes) => fetched.record(topic, partition, bytes, clock.monotonic()),
      },
      fetchersPerBroker: () => settings.number('num.replica.fetchers'),
      onProblem,
    });
    this.fetchers = fetchers;
    this.fetchersPerBroker = settings.number('num.replica.fetchers');
    const replicas = new ReplicaManager(
      nodeId,
      {
        open: (topic, partition, topicId, logConfig, directoryId) =>
          logManager.getOrCreate(topic, partition, topicId, logConfig, directoryId),
        remove: (log) => logManager.delete(log.topic, log.partition),
      },
      {
        clock,
        fetchers,
        brokers: brokersView(image),
        changer: this.changes,
        brokerEpoch,
        lagTimeMaxMs: () => config.number('replica.lag.time.max.ms'),
        onProblem,
      },
    );
    this.replicas = replicas;
    const calls: BrokerCalls = { send: (brokerId, api, body, options) => links.send(brokerId, api, body, options) };
    const shares = new ShareCoordinator({
      clock,
      config: shareConfigOf(config, image),
      partitionExists: (topicId, partition) => image.topicById(topicId)?.partitions[partition] !== undefined,
      onProblem,
    });
    const sharePartitions = new SharePartitions();
    const topicCreation = new TopicCreation(
      image,
      new ClusterTopicCreator({ ...node, until: (condition, ms) => node.until(condition, ms) }),
      config,
      onProblem,
    );
    const timeoutMs = config.number('request.timeout.ms');
    const sharePersister = clusterPersister({
      nodeId,
      image,
      coordinator: shares,
      calls,
      clock,
      timeoutMs,
      ensureTopic: () => topicCreation.ensureShareStateTopic(),
    });
    const { groupConfig } = new GroupSettings(image, settings);
    const groups = new GroupCoordinator({
      clock,
      random,
      config: groupConfigOf(config, image),
      topics: topicsView(image),
      configOf: groupConfig,
      shareStates: sharePersister,
      onProblem,
    });
    const producerIds = new ProducerIds(() => nextProducerIds(gateway, nodeId, brokerEpoch()), clock);
    const markers = new LocalMarkers({ image, replicas, groups, clock, timeoutMs });
    const transactions = new TransactionCoordinator({
      clock,
      config: transactionConfigOf(config, image),
      markers: new ClusterMarkers({ local: markers, image, nodeId, calls, timeoutMs }),
      takeProducerId: () => producerIds.take(),
      onProblem,
    });
    const transactionVerifier = new TransactionVerifier({
      nodeId,
      image,
      transactions,
      calls,
      clock,
      timeoutMs,
      retryBackoffMs: config.number('add.partitions.to.txn.retry.backoff.ms'),
      retryMsMax: Math.min(config.number('add.partitions.to.txn.retry.backoff.max.ms'), timeoutMs),
    });
    // The simulator does not coalesce, so that replay tokens keep their histories.
    const coalesces = (ports.network.coalesceMs ?? 0) > 0;
    this.services = {
      ...node.services,
      replicas,
      logManager,
      sentToFollowers: new ReplicationThrottle('leader', image, settings, shape),
      groups,
      groupConfig,
      transactions,
      markers,
      transactionVerifier,
      calls,
      shares,
      sharePersister,
      sharePartitions,
      shareSessions: new ShareSessions(() => config.number('group.share.max.share.sessions')),
      purgatory: new Purgatory(clock, PARKED_MAX, coalesces),
      telemetry: new ClientTelemetry(image, clock, random, config.number('telemetry.max.bytes')),
      fetchSessions: new FetchSessions(clock, random, config.number('max.incremental.fetch.session.cache.slots')),
      // Consumers that are sent to a follower see records only when it has the high watermark.
      watermarkDelayMs:
        config.text('replica.selector.class') === RACK_AWARE_SELECTOR ? 0 : (ports.network.coalesceMs ?? 0),
      pipelinesProduce: coalesces && !hasFaultRules,
      producerIds,
      topicCreation,
      metrics,
      apis: HANDLERS.filter(({ api }) => !UNADVERTISED_APIS.has(api.key)).map(({ api }) => api),
      endPointOf,
    };
    this.applier = new MetadataApplier({
      image,
      nodeId,
      replicas,
      groups,
      transactions,
      shares,
      sharePartitions,
      settings,
      clock,
      onProblem,
    });
    this.directories = new ReplicaDirectories({
      image,
      nodeId,
      gateway,
      brokerEpoch,
      replicas,
      logManager,
      onDirectoryFailed: () => lifecycle.heartbeatSoon(),
      onProblem,
    });
    this.dispatch = new Dispatch(
      this.services,
      guarded(adaptHandler ? HANDLERS.map(adaptHandler) : HANDLERS, GUARDS, node.services.authorizer).map(
        gatedByFeature,
      ),
      FORWARDED_APIS,
    );
  }

  /**
   * Deletes the logs of partitions that were reassigned while this broker was down. Marks logs of unknown topics as
   * stray.
   */
  removeStrayLogs(onLog: (message: string) => void): void {
    const { image, nodeId } = this.services;
    for (const log of [...this.logManager.logs()]) {
      const topicId = this.logManager.topicId(log.topic, log.partition);
      const topic = image.topics.get(log.topic);
      const partition = topicId === null || topicId === topic?.topicId ? topic?.partitions[log.partition] : undefined;
      if (partition === undefined) this.logManager.setAside(log);
      else if (!partition.replicas.includes(nodeId)) {
        onLog(`${log.directory}: the partition was reassigned to other brokers; deleting it`);
        this.logManager.delete(log.topic, log.partition);
      }
    }
  }

  /** Applies the metadata image. */
  apply(): void {
    this.applier.apply();
    this.directories.assign();
    const fetchersPerBroker = this.services.settings.number('num.replica.fetchers');
    if (fetchersPerBroker === this.fetchersPerBroker) return;
    this.fetchersPerBroker = fetchersPerBroker;
    this.fetchers.resize();
  }

  /** Returns the same array until a partition is added or removed. */
  views(): readonly LogView[] {
    const partitions = this.replicas.all();
    if (this.viewed?.partitions !== partitions) this.viewed = { partitions, views: partitions.map(logView) };
    return this.viewed.views;
  }

  /** Stops coordinators and fetchers, and completes parked requests. */
  stop(): void {
    const { groups, transactions, sharePartitions, shares, purgatory } = this.services;
    this.replicas.close();
    this.changes.close();
    groups.close();
    transactions.close();
    sharePartitions.close();
    shares.close();
    purgatory.close();
    this.links.close();
  }
}

async function nextProducerIds(
  gateway: ControllerGateway,
  brokerId: number,
  brokerEpoch: number,
): Promise<ProducerIdBlock> {
  const answer = await gateway.askUntil(AllocateProducerIds, { brokerId, brokerEpoch }, PRODUCER_IDS_MS_MAX);
  if (answer.errorCode !== ErrorCode.NONE) throw new Error(errorOf(answer.errorCode).name);
  return { first: answer.producerIdStart, count: answer.producerIdLen };
}

function brokersView(image: ClusterImage): BrokersView {
  return {
    liveEpochOf: (brokerId) => {
      const broker = image.brokers.get(brokerId);
      return broker === undefined || broker.isFenced ? null : broker.brokerEpoch;
    },
    isEligible: (brokerId, brokerEpoch) => {
      const broker = image.brokers.get(brokerId);
      return (
        broker !== undefined && image.isActive(brokerId) && (brokerEpoch < 0 || broker.brokerEpoch === brokerEpoch)
      );
    },
  };
}
