import { FindCoordinator } from '../protocol/messages/10-find-coordinator.ts';
import type { BrokerAddress, Connections } from './connections.ts';

const GROUP_KEY_TYPE = 0;
const TRANSACTION_KEY_TYPE = 1;

interface FoundCoordinator {
  readonly errorCode: number;
  readonly broker: BrokerAddress;
  readonly detail: string | null;
}

/** Returns a group's coordinator or an error code, after one attempt at any broker. Rejects with RpcError. */
export function findGroupCoordinator(connections: Connections, groupId: string): Promise<FoundCoordinator> {
  return find(connections, GROUP_KEY_TYPE, groupId);
}

/** Like `findGroupCoordinator`, for a transactional ID. */
export function findTransactionCoordinator(connections: Connections, id: string): Promise<FoundCoordinator> {
  return find(connections, TRANSACTION_KEY_TYPE, id);
}

export type CoordinatorKind = 'group' | 'transaction';

const MANY_KEYS_VERSION = 4;

/** Looks up many coordinators, in one request if the broker supports it (KIP-699). Rejects with RpcError. */
export async function findCoordinators(
  connections: Connections,
  kind: CoordinatorKind,
  ids: readonly string[],
): Promise<ReadonlyMap<string, FoundCoordinator>> {
  const keyType = kind === 'group' ? GROUP_KEY_TYPE : TRANSACTION_KEY_TYPE;
  const connection = ids.length === 1 ? null : await connections.any().connect();
  if (connection === null || (connection.versionOf(FindCoordinator) ?? 0) < MANY_KEYS_VERSION) {
    const found = new Map<string, FoundCoordinator>();
    for (const id of ids) found.set(id, await find(connections, keyType, id));
    return found;
  }
  const response = await connection.send(FindCoordinator, { key: '', keyType, coordinatorKeys: ids });
  return new Map(
    response.coordinators.map(({ key, nodeId, host, port, errorCode, errorMessage }) => [
      key,
      { errorCode, broker: { nodeId, host, port }, detail: errorMessage },
    ]),
  );
}

async function find(connections: Connections, keyType: number, key: string): Promise<FoundCoordinator> {
  const response = await connections.any().request(FindCoordinator, { key, keyType, coordinatorKeys: [key] });
  const found = response.coordinators[0] ?? response;
  const { nodeId, host, port, errorCode, errorMessage } = found;
  return { errorCode, broker: { nodeId, host, port }, detail: errorMessage };
}
