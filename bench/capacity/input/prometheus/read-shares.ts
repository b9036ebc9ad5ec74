/** Reads each broker's share of the load in the last complete window, because leaders and replicas move over time. */

import { sum } from '@mqlab/core/support/lists.ts';
import { namedLike } from '../../../common/prometheus/reader.ts';
import type { BrokerShares } from '../../model/balance/shares.ts';
import { ALL_TOPICS, findMeter, type Meter, PER_TOPIC, rateOf, TOPIC_METRICS } from './meters.ts';
import type { BrokerMetrics } from './read-cpu.ts';

const NAMING_LABELS = ['pod', 'instance'];

/** Returns no brokers if no single label tells them apart. */
export async function readShares(metrics: BrokerMetrics): Promise<BrokerShares[]> {
  const { reader, window, coverage, targets, bytesIn, bytesOut } = metrics;
  const { distinct, replicaLabels } = targets;
  const label = [...NAMING_LABELS, ...Object.keys(distinct[0] ?? {})].find(
    (name) =>
      !replicaLabels.includes(name) && new Set(distinct.flatMap((each) => each[name] ?? [])).size === distinct.length,
  );
  if (label === undefined) return [];
  const byBroker = async (series: string | undefined): Promise<Map<string, number>> => {
    if (series === undefined) return new Map();
    const totals = `sum by (${label}) (max by (${label}, topic, partition) (${series}))`;
    const samples = await reader.query(totals, coverage.completeTimes.at(-1));
    return new Map(samples.flatMap(({ labels, value }) => (label in labels ? [[labels[label]!, value] as const] : [])));
  };
  const rates = (meter: Meter | undefined, scope: string): string | undefined =>
    meter && rateOf(reader, meter, scope, window.seconds);
  const gauge = (type: string, name: string, scope = ''): string =>
    `${reader.series(namedLike(`${type}_${name}(_value)?`), scope)} or ` +
    reader.series(namedLike(`${type}_value`), `name=~"(?i)${name}"`, scope);

  const replicated = rates(
    await findMeter(reader, TOPIC_METRICS, 'ReplicationBytesIn', ALL_TOPICS, bytesIn),
    ALL_TOPICS,
  );
  const ingress = await byBroker(rates(bytesIn, PER_TOPIC));
  const reads = await byBroker(rates(bytesOut, PER_TOPIC));
  // A KRaft controller has idle meters and the metadata log, but no replica manager.
  const replication = await byBroker(replicated && `${replicated} > 0`);
  const logBytes = await byBroker(gauge('kafka_log(_log)?', 'size', 'topic!~"|__cluster_metadata"'));
  const replicas = await byBroker(gauge('kafka_server_replicamanager', 'partitioncount'));
  const brokers = new Set([ingress, replication, logBytes, replicas].flatMap((each) => [...each.keys()]));
  return [...brokers].sort().map((broker) => {
    const share = (values: ReadonlyMap<string, number>): number | undefined => {
      const total = sum([...values.values()], (each) => each);
      return total > 0 ? (values.get(broker) ?? 0) / total : undefined;
    };
    return {
      broker,
      ingress: share(ingress),
      reads: share(reads),
      replication: share(replication),
      logBytes: share(logBytes),
      replicas: share(replicas),
    };
  });
}
