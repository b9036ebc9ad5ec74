import { Fetch } from '../../protocol/messages/01-fetch.ts';
import { Vote } from '../../protocol/messages/52-vote.ts';
import { BeginQuorumEpoch } from '../../protocol/messages/53-begin-quorum-epoch.ts';
import { EndQuorumEpoch } from '../../protocol/messages/54-end-quorum-epoch.ts';
import { AlterPartition } from '../../protocol/messages/56-alter-partition.ts';
import { Envelope } from '../../protocol/messages/58-envelope.ts';
import { FetchSnapshot } from '../../protocol/messages/59-fetch-snapshot.ts';
import { DescribeCluster } from '../../protocol/messages/60-describe-cluster.ts';
import { BrokerRegistration } from '../../protocol/messages/62-broker-registration.ts';
import { BrokerHeartbeat } from '../../protocol/messages/63-broker-heartbeat.ts';
import { AllocateProducerIds } from '../../protocol/messages/67-allocate-producer-ids.ts';
import { ControllerRegistration } from '../../protocol/messages/70-controller-registration.ts';
import { AssignReplicasToDirs } from '../../protocol/messages/73-assign-replicas-to-dirs.ts';
import { UpdateRaftVoter } from '../../protocol/messages/82-update-raft-voter.ts';
import { clusterGuardOf, type Guard } from './guard.ts';

/** Authorization of controller-only APIs, and of APIs that need a different operation on a controller. */
export const CONTROLLER_ONLY_GUARDS: readonly Guard[] = [
  clusterGuardOf(Fetch, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(Vote, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(BeginQuorumEpoch, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(EndQuorumEpoch, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(AlterPartition, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(Envelope, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(FetchSnapshot, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(BrokerRegistration, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(BrokerHeartbeat, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(AllocateProducerIds, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(ControllerRegistration, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(AssignReplicasToDirs, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(UpdateRaftVoter, 'CLUSTER_ACTION CLUSTER'),
  clusterGuardOf(DescribeCluster, 'ALTER CLUSTER'),
];
