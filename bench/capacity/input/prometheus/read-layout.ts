/** Reads partitions, replicas and groups from kafka_exporter, or else from the JMX exporter's metrics per partition. */

import { named, namedLike, type Reader } from '../../../common/prometheus/reader.ts';
import { PER_TOPIC } from './meters.ts';

/** Each map is by topic. */
interface Layout {
  readonly partitions: ReadonlyMap<string, number>;
  readonly replicas: ReadonlyMap<string, number>;
  readonly groups: ReadonlyMap<string, number>;
  /** The topics that have partitions now. */
  readonly existing: ReadonlySet<string>;
}

/** Turns matchers into an instant vector. */
type Select = (...matchers: string[]) => string;

const REPLICAS = [
  [named('kafka_topic_partition_replicas')],
  [namedLike('kafka_cluster_partition_replicascount(_value)?')],
  [namedLike('kafka_cluster_partition_value'), 'name="ReplicasCount"'],
];

const replicasOf = (select: Select): string =>
  REPLICAS.map((matchers) => `max by (topic, partition) (${select(...matchers)})`).join(' or ');

const partitionsOf = (select: Select): string =>
  `max by (topic) (${select(named('kafka_topic_partitions'))}) or count by (topic) (${replicasOf(select)})`;

export async function readLayout(cluster: Reader): Promise<Layout> {
  const reader = cluster.where(PER_TOPIC);
  const offsets = reader.last(named('kafka_consumergroup_current_offset'));
  return {
    existing: new Set((await reader.byTopic(partitionsOf((...matchers) => reader.series(...matchers)))).keys()),
    partitions: await reader.byTopic(partitionsOf((...matchers) => reader.last(...matchers))),
    replicas: await reader.byTopic(`max by (topic) (${replicasOf((...matchers) => reader.last(...matchers))})`),
    groups: await reader.byTopic(`count by (topic) (count by (topic, consumergroup) (${offsets}))`),
  };
}
