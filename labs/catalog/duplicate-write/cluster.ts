/**
 * The cluster for leader failures: three brokers, and a dedicated controller that no fault hits.
 *
 * Short session timeouts speed up the failover without changing the order of events.
 */
import type { Target } from '../../kit/targets/target.ts';

export const BROKERS = 3;
export const CONTROLLERS = 1;
export const CLUSTER_SETTINGS: Readonly<Record<string, string>> = {
  'broker.session.timeout.ms': '1000',
  'broker.heartbeat.interval.ms': '250',
  'replica.fetch.wait.max.ms': '100',
  'replica.fetch.backoff.ms': '100',
  'auto.leader.rebalance.enable': 'false',
};
/** The replicas and settings of the topic. */
export const SHAPE = { replicas: BROKERS, configs: { 'min.insync.replicas': '2' } } as const;

/** The name of the only broker in histories and charts, or the prefix of each broker's name. */
export const BROKER = 'broker';

export function brokerName({ nodes }: Target, id: number | null): string {
  return nodes.length === 1 ? BROKER : `${BROKER}-${id ?? '?'}`;
}
