import {
  AclOperation,
  type AclOperationName,
  AclPermission,
  CLUSTER_NAME,
  PatternType,
  type ResourceName,
  ResourceType,
} from '../../../protocol/acl-codes.ts';
import { CreateAcls } from '../../../protocol/messages/30-create-acls.ts';
import { RpcClient } from '../../../rpc/rpc-client.ts';
import { BROKER_ADDRESS, type SimTestCluster, withBroker } from '../../../sim-cluster/test-cluster.ts';

/**
 * A test broker with an authorizer, an unrestricted administrator, and a client without permissions. Both are
 * ANONYMOUS, and are distinguished by host.
 */
export interface Rule {
  readonly may?: AclOperationName;
  readonly mayNot?: AclOperationName;
  readonly on: ResourceName;
  readonly name?: string;
  readonly prefix?: string;
  readonly principal?: string;
  readonly host?: string;
}

export interface GuardedBroker extends SimTestCluster {
  readonly admin: RpcClient;
  readonly client: RpcClient;
  /** Creates ACLs, by default for the client. */
  readonly allow: (...rules: readonly Rule[]) => Promise<void>;
}

export const AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const TYPES: readonly ResourceName[] = ['CLUSTER', 'TOPIC', 'GROUP', 'TRANSACTIONAL_ID', 'DELEGATION_TOKEN', 'USER'];

export function creationOf({ may, mayNot, on, name, prefix, principal, host }: Rule) {
  return {
    resourceType: ResourceType[on],
    resourceName: prefix ?? name ?? (on === 'CLUSTER' ? CLUSTER_NAME : '*'),
    resourcePatternType: prefix === undefined ? PatternType.LITERAL : PatternType.PREFIXED,
    principal: principal ?? 'User:ANONYMOUS',
    host: host ?? 'client',
    operation: AclOperation[may ?? mayNot ?? 'ALL'],
    permissionType: mayNot === undefined ? AclPermission.ALLOW : AclPermission.DENY,
  };
}

export async function withGuardedBroker(
  settings: Readonly<Record<string, string>>,
  use: (broker: GuardedBroker) => Promise<void>,
): Promise<void> {
  // Allow everything while there are no ACLs, so that the first ones can be created.
  const open = { 'authorizer.class.name': AUTHORIZER, 'allow.everyone.if.no.acl.found': 'true', ...settings };
  await withBroker(open, async (cluster) => {
    const admin = await new Promise<RpcClient>((resolve, reject) => {
      cluster.world.process('admin').spawn((ports) => RpcClient.connect(ports, BROKER_ADDRESS).then(resolve, reject));
    });
    const client = await cluster.connect();
    const allow = async (...rules: readonly Rule[]): Promise<void> => {
      const { results } = await admin.send(CreateAcls, { creations: rules.map(creationOf) });
      const failed = results.find(({ errorCode }) => errorCode !== 0);
      if (failed !== undefined) throw new Error(`${failed.errorCode}: ${failed.errorMessage}`);
    };
    await allow(...TYPES.map((on): Rule => ({ may: 'ALL', on, host: 'admin' })));
    await use(Object.assign(cluster, { admin, client, allow }));
    admin.close();
    client.close();
  });
}
