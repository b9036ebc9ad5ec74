/**
 * Keeps a node from silently running alone when its settings were written for a cluster.
 *
 * A node without a controller quorum is standalone. With `zookeeper.connect`, Kafka 3 would have found other brokers, so
 * settings that need several brokers are an error, and any other file gets a warning. Without it, they get a warning.
 * Only static settings count. `cli/broker/zookeeper-peers.ts` finds the brokers that share a ZooKeeper address.
 */
import { DEFINITIONS } from '../../config/broker-config-lookup.ts';
import { bootstrapServersOf, controllerEndPointsOf, isStandalone, votersOf } from './quorum-config.ts';
import type { ConfigValues } from './values.ts';

const REPLICA_COUNT = /\.(?:replication\.factor|min\.isr|insync\.replicas)$/;

/** Whether the settings name another node. A controller that is named alone may still be joined by brokers. */
export function hasPeers(config: ConfigValues): boolean {
  if (isStandalone(config)) return false;
  const otherVoters = votersOf(config).filter(({ nodeId }) => nodeId !== config.nodeId);
  return otherVoters.length + bootstrapServersOf(config, { withoutItself: true }).length > 0;
}

/** The `zookeeper.connect` of a standalone node. Null if there is none, or if the node has a controller quorum. */
export function ignoredZooKeeperOf(config: ConfigValues): string | null {
  return (isStandalone(config) && config.given.get('zookeeper.connect')?.trim()) || null;
}

/** The error for a ZooKeeper-era node that belongs to a cluster. `evidence` says how that is known. */
export function zooKeeperClusterError(config: ConfigValues, evidence: string): string {
  const id = config.nodeId;
  return [
    `zookeeper.connect describes a cluster, because ${evidence}. mqlab does not use ZooKeeper, so this broker would run alone.`,
    'For a cluster on this machine, run: mqlab cluster --brokers 3',
    'To keep your configuration, replace zookeeper.connect on every broker with the KRaft settings:',
    '  process.roles=broker,controller',
    `  controller.quorum.voters=${id}@HOST:PORT,ID@HOST:PORT,…  (every broker.id, with a new port)`,
    '  controller.listener.names=CONTROLLER',
    "  listeners=…,CONTROLLER://HOST:PORT  (add this broker's new port)",
    'To run this broker alone, remove zookeeper.connect.',
  ].join('\n');
}

export function checkStandalone(config: ConfigValues, errors: string[], warnings: string[]): void {
  if (!isStandalone(config)) return;
  const replicated = [...config.given.keys()]
    .filter((name) => DEFINITIONS.has(name) && REPLICA_COUNT.test(name) && config.number(name) > 1)
    .map((name) => `${name}=${config.text(name)}`);
  const needs = `${replicated.join(', ')} ${replicated.length > 1 ? 'need' : 'needs'} several brokers`;
  const alone = `broker ${config.nodeId} RUNS ALONE, as a cluster of one node`;
  const remedy = 'To form a cluster, set controller.quorum.voters or use mqlab cluster';
  if (ignoredZooKeeperOf(config) !== null) {
    if (replicated.length > 0) errors.push(zooKeeperClusterError(config, needs));
    else warnings.push(`${alone}: mqlab does not use ZooKeeper, so it finds no other broker there. ${remedy}`);
  } else if (replicated.length > 0) warnings.push(`${alone}, but ${needs}. ${remedy}`);
  else if (controllerEndPointsOf(config).length > 0) warnings.push(`${alone}: it has no controller quorum. ${remedy}`);
  else if (bootstrapServersOf(config).length > 0) {
    warnings.push(`${alone}: without a controller listener, it ignores controller.quorum.bootstrap.servers`);
  }
}
