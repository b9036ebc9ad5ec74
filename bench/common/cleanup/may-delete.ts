/** Finds out whether topics can be deleted, before any is written to. */

import type { AdminCalls } from '@mqlab/core/client/admin/admin-calls.ts';
import { AclOperation } from '@mqlab/core/protocol/acl-codes.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { Metadata } from '@mqlab/core/protocol/messages/03-metadata.ts';
import { DescribeCluster } from '@mqlab/core/protocol/messages/60-describe-cluster.ts';
import { deleteTopics } from './remove-resources.ts';

/**
 * @param name A topic that does not exist. ACLs treat it like the run's topics, because it has their random prefix.
 * @param create Creates that topic. It is called only if the authorized operations leave it open.
 * @throws ClientError if the cluster refuses.
 */
export async function proveDeletion(calls: AdminCalls, name: string, create: () => Promise<void>): Promise<void> {
  // This finds delete.topic.enable=false. It does not test the Delete ACL, which Kafka checks only if the topic exists.
  await deleteTopics(calls, [name], () => {});
  const request = { topics: [{ name }], allowAutoTopicCreation: false, includeTopicAuthorizedOperations: true };
  const describe = () => calls.at(calls.connections.any(), Metadata, request, { versionMin: 4 });
  const operations = (await calls.retrying('describe topics', describe)).topics[0]?.topicAuthorizedOperations ?? 0;
  if (has(operations, 'DELETE')) return;
  if (has(operations, 'DESCRIBE') && !(await mayHaveAllOnCluster(calls)))
    calls.check(ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'delete topics', 'these credentials lack the Delete ACL');
  await create();
  await deleteTopics(calls, [name], () => {});
}

function has(operations: number, operation: keyof typeof AclOperation): boolean {
  return (operations & (1 << AclOperation[operation])) !== 0;
}

/** All on the cluster permits deleting any topic. Brokers do not report it, but clients rarely get ClusterAction alone. */
async function mayHaveAllOnCluster(calls: AdminCalls): Promise<boolean> {
  const response = await calls.atAny(DescribeCluster, { includeClusterAuthorizedOperations: true }).catch(() => null);
  return has(response?.clusterAuthorizedOperations ?? 0, 'CLUSTER_ACTION');
}
