import { ApiVersions } from '../../protocol/messages/18-api-versions.ts';
import { DescribeQuorum } from '../../protocol/messages/55-describe-quorum.ts';
import { UpdateFeatures } from '../../protocol/messages/57-update-features.ts';
import { UnregisterBroker } from '../../protocol/messages/64-unregister-broker.ts';
import { AddRaftVoter } from '../../protocol/messages/80-add-raft-voter.ts';
import { RemoveRaftVoter } from '../../protocol/messages/81-remove-raft-voter.ts';
import type { Link } from '../../rpc/link.ts';
import { SOFTWARE_VERSION } from '../../rpc/software-version.ts';
import type { AdminCalls, CallOptions } from './admin-calls.ts';

/** A voter or observer of the KRaft quorum. */
export interface QuorumReplica {
  readonly replicaId: number;
  /** A base64url UUID. */
  readonly directoryId: string;
  readonly logEndOffset: number;
  /** Milliseconds since the epoch on the leader's clock, or -1 if unknown. */
  readonly lastFetchTimestamp: number;
  readonly lastCaughtUpTimestamp: number;
}

export interface QuorumDescription {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  readonly voters: readonly QuorumReplica[];
  readonly observers: readonly QuorumReplica[];
  /** The controller endpoints. Empty if the broker does not report them. */
  readonly nodes: readonly {
    readonly nodeId: number;
    readonly listeners: readonly { readonly name: string; readonly host: string; readonly port: number }[];
  }[];
}

const METADATA_TOPIC = '__cluster_metadata';

/** @param link Default: that of any broker. */
export function describeQuorum(
  calls: AdminCalls,
  options: CallOptions,
  link: Link | null = null,
): Promise<QuorumDescription> {
  const ask = async (): Promise<QuorumDescription> => {
    const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }];
    const response = await (link
      ? calls.at(link, DescribeQuorum, { topics })
      : calls.atAny(DescribeQuorum, { topics }));
    calls.check(response.errorCode, 'quorum', response.errorMessage);
    const partition = response.topics[0]!.partitions[0]!;
    calls.check(partition.errorCode, 'quorum', partition.errorMessage);
    const replicaOf = ({ replicaDirectoryId, ...replica }: (typeof partition.currentVoters)[number]) => ({
      ...replica,
      directoryId: replicaDirectoryId,
    });
    return {
      leaderId: partition.leaderId,
      leaderEpoch: partition.leaderEpoch,
      highWatermark: partition.highWatermark,
      voters: partition.currentVoters.map(replicaOf),
      observers: partition.observers.map(replicaOf),
      nodes: response.nodes,
    };
  };
  return calls.retrying('describe quorum', ask, options.timeoutMs);
}

/** Identifies a controller on one disk. */
export interface RaftVoter {
  readonly nodeId: number;
  /** The `directory.id` in the `meta.properties` of its metadata log directory. */
  readonly directoryId: string;
}

export interface NewRaftVoter extends RaftVoter {
  /** Its controller listeners, as other nodes reach them. */
  readonly listeners: readonly { readonly name: string; readonly host: string; readonly port: number }[];
}

/** As in Kafka's client, a rejection by the leader is not retried. */
export async function addRaftVoter(calls: AdminCalls, voter: NewRaftVoter, options: CallOptions): Promise<void> {
  const { nodeId: voterId, directoryId: voterDirectoryId, listeners } = voter;
  const body = { timeoutMs: calls.config['request.timeout.ms'], voterId, voterDirectoryId, listeners };
  const send = () => calls.atController(AddRaftVoter, body);
  const { errorCode, errorMessage } = await calls.retrying('add voter', send, options.timeoutMs);
  calls.check(errorCode, `controller ${voterId}`, errorMessage);
}

export async function removeRaftVoter(calls: AdminCalls, voter: RaftVoter, options: CallOptions): Promise<void> {
  const send = () =>
    calls.atController(RemoveRaftVoter, { voterId: voter.nodeId, voterDirectoryId: voter.directoryId });
  const { errorCode, errorMessage } = await calls.retrying('remove voter', send, options.timeoutMs);
  calls.check(errorCode, `controller ${voter.nodeId}`, errorMessage);
}

export interface FeatureRange {
  readonly min: number;
  readonly max: number;
}

export interface FeatureDescription {
  /** Increases with each change. -1 if no feature is finalized. */
  readonly finalizedEpoch: number;
  readonly finalized: ReadonlyMap<string, FeatureRange>;
  readonly supported: ReadonlyMap<string, FeatureRange>;
}

/** Queries `options.brokerId`, or any broker. */
export function describeFeatures(
  calls: AdminCalls,
  options: CallOptions & { readonly brokerId?: number },
): Promise<FeatureDescription> {
  const ask = async (): Promise<FeatureDescription> => {
    const body = { clientSoftwareName: 'mqlab', clientSoftwareVersion: SOFTWARE_VERSION };
    const { brokerId } = options;
    const response = await (brokerId === undefined
      ? calls.atAny(ApiVersions, body)
      : calls.atBroker(brokerId, ApiVersions, body));
    calls.check(response.errorCode, 'features');
    const { finalizedFeaturesEpoch, finalizedFeatures, supportedFeatures } = response;
    return {
      finalizedEpoch: finalizedFeaturesEpoch,
      finalized: new Map(
        finalizedFeatures.map((each) => [each.name, { min: each.minVersionLevel, max: each.maxVersionLevel }]),
      ),
      supported: new Map(supportedFeatures.map((each) => [each.name, { min: each.minVersion, max: each.maxVersion }])),
    };
  };
  return calls.retrying('describe features', ask, options.timeoutMs);
}

const UPGRADE_TYPES = { upgrade: 1, 'safe-downgrade': 2, 'unsafe-downgrade': 3 } as const;

export interface FeatureUpdate {
  readonly name: string;
  /** The new level. 0 disables the feature. */
  readonly level: number;
  /** A downgrade must be requested explicitly. Default: `upgrade`. */
  readonly type?: keyof typeof UPGRADE_TYPES;
}

/** Applies all updates or none. */
export async function updateFeatures(
  calls: AdminCalls,
  updates: readonly FeatureUpdate[],
  options: CallOptions & { readonly validateOnly?: boolean },
): Promise<void> {
  const featureUpdates = updates.map(({ name, level, type = 'upgrade' }) => ({
    feature: name,
    maxVersionLevel: level,
    allowDowngrade: type !== 'upgrade',
    upgradeType: UPGRADE_TYPES[type],
  }));
  const validateOnly = options.validateOnly ?? false;
  const body = { timeoutMs: calls.config['request.timeout.ms'], featureUpdates, validateOnly };
  const ask = async () => {
    const response = await calls.atController(UpdateFeatures, body, { versionMin: validateOnly ? 1 : 0 });
    calls.check(response.errorCode, 'features', response.errorMessage);
    for (const each of response.results) calls.check(each.errorCode, `feature ${each.feature}`, each.errorMessage);
  };
  await calls.retrying('update features', ask, options.timeoutMs);
}

export async function unregisterBroker(calls: AdminCalls, brokerId: number, options: CallOptions): Promise<void> {
  const ask = async () => {
    const response = await calls.atController(UnregisterBroker, { brokerId });
    calls.check(response.errorCode, `broker ${brokerId}`, response.errorMessage);
  };
  await calls.retrying('unregister broker', ask, options.timeoutMs);
}
