import { BROKER_RESOURCE, CLIENT_METRICS_RESOURCE, GROUP_RESOURCE, TOPIC_RESOURCE } from '../../controller/image.ts';
import { CLUSTER_NAME } from '../../protocol/acl-codes.ts';
import { problemOf } from '../../protocol/error-responses.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { SaslHandshake } from '../../protocol/messages/17-sasl-handshake.ts';
import { ApiVersions } from '../../protocol/messages/18-api-versions.ts';
import { DescribeAcls } from '../../protocol/messages/29-describe-acls.ts';
import { CreateAcls } from '../../protocol/messages/30-create-acls.ts';
import { DeleteAcls } from '../../protocol/messages/31-delete-acls.ts';
import { DescribeConfigs } from '../../protocol/messages/32-describe-configs.ts';
import { AlterConfigs } from '../../protocol/messages/33-alter-configs.ts';
import { AlterReplicaLogDirs } from '../../protocol/messages/34-alter-replica-log-dirs.ts';
import { DescribeLogDirs } from '../../protocol/messages/35-describe-log-dirs.ts';
import { SaslAuthenticate } from '../../protocol/messages/36-sasl-authenticate.ts';
import { ElectLeaders } from '../../protocol/messages/43-elect-leaders.ts';
import { IncrementalAlterConfigs } from '../../protocol/messages/44-incremental-alter-configs.ts';
import { AlterPartitionReassignments } from '../../protocol/messages/45-alter-partition-reassignments.ts';
import { ListPartitionReassignments } from '../../protocol/messages/46-list-partition-reassignments.ts';
import { DescribeClientQuotas } from '../../protocol/messages/48-describe-client-quotas.ts';
import { AlterClientQuotas } from '../../protocol/messages/49-alter-client-quotas.ts';
import { DescribeUserScramCredentials } from '../../protocol/messages/50-describe-user-scram-credentials.ts';
import { AlterUserScramCredentials } from '../../protocol/messages/51-alter-user-scram-credentials.ts';
import { DescribeQuorum } from '../../protocol/messages/55-describe-quorum.ts';
import { UpdateFeatures } from '../../protocol/messages/57-update-features.ts';
import { DescribeCluster } from '../../protocol/messages/60-describe-cluster.ts';
import { UnregisterBroker } from '../../protocol/messages/64-unregister-broker.ts';
import { GetTelemetrySubscriptions } from '../../protocol/messages/71-get-telemetry-subscriptions.ts';
import { PushTelemetry } from '../../protocol/messages/72-push-telemetry.ts';
import { ListConfigResources } from '../../protocol/messages/74-list-config-resources.ts';
import { AddRaftVoter } from '../../protocol/messages/80-add-raft-voter.ts';
import { RemoveRaftVoter } from '../../protocol/messages/81-remove-raft-voter.ts';
import { BROKER_LOGGER_RESOURCE } from '../config/logger-decisions.ts';
import type { Access } from '../security/access.ts';
import { changed, clusterGuardOf, type Guard, guardOf, openGuardOf } from './guard.ts';

/** Authorization of the APIs for cluster administration, configs and ACLs. */
interface ConfigResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

type ConfigNeed = `${'DESCRIBE_CONFIGS' | 'ALTER_CONFIGS'} ${'TOPIC' | 'GROUP' | 'CLUSTER'}`;

export const CLUSTER_GUARDS: readonly Guard[] = [
  openGuardOf(ApiVersions),
  openGuardOf(SaslHandshake),
  openGuardOf(SaslAuthenticate),
  openGuardOf(GetTelemetrySubscriptions),
  openGuardOf(PushTelemetry),
  clusterGuardOf(DescribeAcls, 'DESCRIBE CLUSTER'),
  clusterGuardOf(CreateAcls, 'ALTER CLUSTER'),
  clusterGuardOf(DeleteAcls, 'ALTER CLUSTER'),
  clusterGuardOf(AlterReplicaLogDirs, 'ALTER CLUSTER'),
  clusterGuardOf(DescribeLogDirs, 'DESCRIBE CLUSTER'),
  clusterGuardOf(ElectLeaders, 'ALTER CLUSTER'),
  clusterGuardOf(AlterPartitionReassignments, 'ALTER CLUSTER'),
  clusterGuardOf(ListPartitionReassignments, 'DESCRIBE CLUSTER'),
  clusterGuardOf(DescribeClientQuotas, 'DESCRIBE_CONFIGS CLUSTER'),
  clusterGuardOf(AlterClientQuotas, 'ALTER_CONFIGS CLUSTER'),
  clusterGuardOf(DescribeUserScramCredentials, 'DESCRIBE CLUSTER'),
  clusterGuardOf(AlterUserScramCredentials, 'ALTER CLUSTER'),
  clusterGuardOf(DescribeQuorum, 'DESCRIBE CLUSTER'),
  clusterGuardOf(UpdateFeatures, 'ALTER CLUSTER'),
  clusterGuardOf(UnregisterBroker, 'ALTER CLUSTER'),
  clusterGuardOf(AddRaftVoter, 'ALTER CLUSTER'),
  clusterGuardOf(RemoveRaftVoter, 'ALTER CLUSTER'),
  clusterGuardOf(ListConfigResources, 'DESCRIBE_CONFIGS CLUSTER'),

  guardOf(
    DescribeCluster,
    ['DESCRIBE CLUSTER'],
    (access, request, next) => {
      if (!request.includeClusterAuthorizedOperations) return next(request);
      return changed(next(request), (answer) => {
        if (answer.errorCode !== ErrorCode.NONE) return answer;
        const isSeen = access.mayOnCluster('DESCRIBE CLUSTER');
        return { ...answer, clusterAuthorizedOperations: isSeen ? access.operationsOn('CLUSTER', CLUSTER_NAME) : 0 };
      });
    },
    'only to get the authorized operations',
  ),

  guardOf(
    DescribeConfigs,
    ['DESCRIBE_CONFIGS TOPIC', 'DESCRIBE_CONFIGS GROUP', 'DESCRIBE_CONFIGS CLUSTER'],
    (access, request, next) => {
      const refused = request.resources.filter((each) => !mayOnResource(access, 'DESCRIBE_CONFIGS', each));
      const resources = request.resources.filter((each) => !refused.includes(each));
      return changed(next({ ...request, resources }), ({ results, ...rest }) => ({
        ...rest,
        results: [...results, ...refused.map(refusedResource)],
      }));
    },
    'on the described resource',
  ),

  ...[AlterConfigs, IncrementalAlterConfigs].map((api) =>
    guardOf(
      api as typeof IncrementalAlterConfigs,
      ['ALTER_CONFIGS TOPIC', 'ALTER_CONFIGS GROUP', 'ALTER_CONFIGS CLUSTER'],
      (access, request, next) => {
        const refused = request.resources.filter((each) => !mayOnResource(access, 'ALTER_CONFIGS', each));
        const resources = request.resources.filter((each) => !refused.includes(each));
        return changed(next({ ...request, resources }), ({ responses, ...rest }) => ({
          ...rest,
          responses: [...responses, ...refused.map(refusedResource)],
        }));
      },
      'on the altered resource',
    ),
  ),
];

/** Broker, logger and client metrics configs belong to the cluster resource. The handler rejects unknown types. */
function typeOf({ resourceType }: ConfigResource): 'TOPIC' | 'GROUP' | 'CLUSTER' | null {
  switch (resourceType) {
    case TOPIC_RESOURCE:
      return 'TOPIC';
    case GROUP_RESOURCE:
      return 'GROUP';
    case BROKER_RESOURCE:
    case BROKER_LOGGER_RESOURCE:
    case CLIENT_METRICS_RESOURCE:
      return 'CLUSTER';
    default:
      return null;
  }
}

function mayOnResource<N extends ConfigNeed>(
  access: Access<N>,
  operation: 'DESCRIBE_CONFIGS' | 'ALTER_CONFIGS',
  resource: ConfigResource,
): boolean {
  const type = typeOf(resource);
  if (type === null) return true;
  return access.may(`${operation} ${type}` as N, type === 'CLUSTER' ? CLUSTER_NAME : resource.resourceName);
}

function refusedResource(resource: ConfigResource) {
  const { resourceType, resourceName } = resource;
  const type = typeOf(resource)!;
  return { resourceType, resourceName, ...problemOf(ErrorCode[`${type}_AUTHORIZATION_FAILED`]) };
}
