import type { ClusterImage } from '../../controller/image.ts';
import type { Fetch } from '../../protocol/messages/01-fetch.ts';
import type { RequestOf } from '../../protocol/schema.ts';
import type { Partition } from '../../replica/partition.ts';
import { RACK_AWARE_SELECTOR, rackAwareReplica } from '../../replica/replica-selector.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { EndPoint } from '../config/listeners.ts';
import type { RequestCall } from '../requests/request-call.ts';

/**
 * The sender of a fetch: a follower, or a consumer, which since v11 may read from followers and be redirected to one in
 * its rack (KIP-392).
 */
export type FetchOrigin =
  | { readonly kind: 'follower'; readonly brokerId: number; readonly brokerEpoch: number }
  | { readonly kind: 'consumer'; readonly allowsFollower: boolean; readonly rackId: string };

const REPLICA_STATE_SINCE = 15;
const FOLLOWER_FETCH_SINCE = 11;
export const NO_PREFERRED_REPLICA = -1;

export function fetchOrigin(request: RequestOf<typeof Fetch>, apiVersion: number): FetchOrigin {
  const { replicaState } = request;
  const brokerId = apiVersion >= REPLICA_STATE_SINCE ? replicaState.replicaId : request.replicaId;
  if (brokerId >= 0) {
    const brokerEpoch = apiVersion >= REPLICA_STATE_SINCE ? replicaState.replicaEpoch : -1;
    return { kind: 'follower', brokerId, brokerEpoch };
  }
  return { kind: 'consumer', allowsFollower: apiVersion >= FOLLOWER_FETCH_SINCE, rackId: request.rackId };
}

export interface Neighbours {
  readonly config: BrokerConfig;
  readonly image: ClusterImage;
  /** A broker's address for a listener; null when it has none. */
  endPointOf(brokerId: number, listenerName: string): EndPoint | null;
}

/** The preferred read replica of a consumer, or −1. */
export function preferredReplica(
  broker: Neighbours,
  call: RequestCall,
  origin: FetchOrigin,
  partition: Partition,
  offset: number,
): number {
  if (origin.kind === 'follower' || !origin.allowsFollower || origin.rackId === '') return NO_PREFERRED_REPLICA;
  if (!partition.isLeader || broker.config.text('replica.selector.class') !== RACK_AWARE_SELECTOR) {
    return NO_PREFERRED_REPLICA;
  }
  const rackOf = (brokerId: number): string | null => {
    const registration = broker.image.brokers.get(brokerId);
    if (registration === undefined || registration.isFenced) return null;
    return broker.endPointOf(brokerId, call.listenerName) === null ? null : registration.rack;
  };
  const candidates = partition.readableReplicas(offset);
  return rackAwareReplica(origin.rackId, partition.leader, candidates, rackOf) ?? NO_PREFERRED_REPLICA;
}
