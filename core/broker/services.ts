import type { Controller } from '../controller/controller.ts';
import type { ClusterImage } from '../controller/image.ts';
import type { GroupConfigLookup } from '../groups/group-config.ts';
import type { GroupCoordinator } from '../groups/group-coordinator.ts';
import type { LogManager } from '../log/log-manager.ts';
import type { Clock } from '../ports/clock.ts';
import type { TlsSettings } from '../ports/tls.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import type { ReplicaManager } from '../replica/replica-manager.ts';
import type { AnyApi } from '../rpc/request-codec.ts';
import type { Reply } from '../rpc/server-connection.ts';
import type { SharePersister } from '../shares/persister.ts';
import type { ShareCoordinator } from '../shares/share-coordinator.ts';
import type { SharePartitions } from '../shares/share-partitions.ts';
import type { ShareSessions } from '../shares/share-sessions.ts';
import type { TransactionCoordinator } from '../transactions/transaction-coordinator.ts';
import type { BrokerCalls } from './broker-calls.ts';
import type { Caller } from './caller.ts';
import type { BrokerConfig } from './config/broker-config.ts';
import type { EndPoint } from './config/listeners.ts';
import type { Settings } from './config/settings.ts';
import type { ControllerGateway } from './controller-link/controller-gateway.ts';
import type { TopicCreation } from './controller-link/topic-creation.ts';
import type { VoterChanges } from './controller-link/voter-changes.ts';
import type { FetchSessions } from './fetch/fetch-sessions.ts';
import type { Quotas } from './quotas/quotas.ts';
import type { ReplicationThrottle } from './quotas/replication-throttle.ts';
import type { Purgatory } from './requests/purgatory.ts';
import type { Authorizer } from './security/authorizer.ts';
import type { ClientInformation } from './telemetry/client-information.ts';
import type { ClientTelemetry } from './telemetry/client-telemetry.ts';
import type { BrokerMetrics } from './telemetry/metrics.ts';
import type { LocalMarkers } from './transactions/local-markers.ts';
import type { ProducerIds } from './transactions/producer-ids.ts';
import type { TransactionVerifier } from './transactions/transaction-verifier.ts';

/** The services available to handlers on every node. Created by `Broker`. */
export interface NodeServices {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly clock: Clock;
  readonly config: BrokerConfig;
  readonly settings: Settings;
  readonly image: ClusterImage;
  /** This node's controller, which is active only while the node leads the quorum. */
  readonly controller: Controller;
  readonly quorum: MetadataQuorum;
  /** Sends requests to the active controller, on this node or another. */
  readonly gateway: ControllerGateway;
  readonly voterChanges: VoterChanges;
  /** The voters and the leader, each with the listener on which controllers connect. */
  readonly controllers: () => readonly (EndPoint & { readonly nodeId: number })[];
  /** Handles a request from an Envelope with this node's controller. */
  readonly handleForwarded: (frame: Buffer, from: Caller) => Promise<Reply>;
  /** Null if authorizer.class.name is empty, which allows everything. */
  readonly authorizer: Authorizer | null;
  readonly quotas: Quotas;
  readonly clientInformation: ClientInformation;
  readonly metrics: BrokerMetrics;
  /** Validates keystores and truststores. Null if TLS is not available. */
  readonly tlsProblem: ((settings: TlsSettings, previous?: TlsSettings) => Promise<string | null>) | null;
  /** Messages for the operator. */
  readonly onLog: (message: string) => void;
  /** The APIs with a handler, for ApiVersions. */
  readonly apis: readonly AnyApi[];
}

/** The services available to handlers on a broker. */
export interface BrokerServices extends NodeServices {
  readonly replicas: ReplicaManager;
  readonly logManager: LogManager;
  /** leader.replication.throttled.rate */
  readonly sentToFollowers: ReplicationThrottle;
  readonly groups: GroupCoordinator;
  /** A group's current settings. */
  readonly groupConfig: GroupConfigLookup;
  readonly transactions: TransactionCoordinator;
  readonly markers: LocalMarkers;
  /** Verifies transactional writes with the coordinators of their transactional ids. */
  readonly transactionVerifier: TransactionVerifier;
  /** Requests to other brokers. */
  readonly calls: BrokerCalls;
  /** The share coordinator of this broker (APIs 83–87). */
  readonly shares: ShareCoordinator;
  /** Reads and writes the state of share partitions, on whichever broker it is. */
  readonly sharePersister: SharePersister;
  /** The share partitions that this broker leads. */
  readonly sharePartitions: SharePartitions;
  readonly shareSessions: ShareSessions;
  readonly purgatory: Purgatory;
  readonly telemetry: ClientTelemetry;
  readonly fetchSessions: FetchSessions;
  /** How long a follower's fetch waits for records, once it could return a new high watermark. */
  readonly watermarkDelayMs: number;
  /** Whether a connection's next Produce request may be appended while the previous one waits for its replicas. */
  readonly pipelinesProduce: boolean;
  readonly producerIds: ProducerIds;
  readonly topicCreation: TopicCreation;
  /** A broker's advertised address for a listener; null when it has no such listener. */
  endPointOf(brokerId: number, listenerName: string): EndPoint | null;
}
