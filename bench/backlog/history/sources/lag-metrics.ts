/** The metrics of the lag exporters. Both `--prometheus` and saved scrapes use this table. */
import type { Readings } from '../readings.ts';

export interface Metrics {
  /** Per partition, or per queue. Without a lag, it is the log end offset minus the committed offset. */
  readonly lag?: string;
  readonly committed?: string;
  readonly end?: string;
  readonly start?: string;
  /** Sums of the lag. They replace the partitions if an exporter has none, and otherwise show missing ones. */
  readonly topicLag?: string;
  readonly groupLag?: string;
  readonly members?: string;
  readonly partitions?: string;
  readonly groupStatus?: string;
  readonly partitionStatus?: string;
  /** Zero if the exporter cannot reach its cluster. */
  readonly up?: string;
  /** Its labels name the cluster. */
  readonly identity?: string;
  readonly ready?: string;
  readonly unacknowledged?: string;
}

export interface Exporter {
  readonly name: string;
  readonly system?: Readings['system'];
  readonly labels: { readonly group?: string; readonly topic: string; readonly partition?: string };
  readonly metrics: Metrics;
  /** It serves the offsets of its last poll, and does not read them for each scrape. */
  readonly polls?: boolean;
  /** Each broker reports its own partitions, so a group's offsets come from several targets. */
  readonly isPerBroker?: boolean;
  /** The value of a status metric that stands for OK. */
  readonly ok?: number;
}

/** From OK upward. */
export const BURROW_STATUSES = ['OK', 'WARN', 'ERR', 'STOP', 'STALL', 'REWIND'];
export const MEMBER_LABELS = ['member_host', 'consumer_id', 'client_id', 'owner'];

const prefixed = (prefix: string, names: Metrics): Metrics =>
  Object.fromEntries(Object.entries(names).map(([role, name]) => [role, prefix + name]));

const rabbitMq = (prefix: string): Exporter => ({
  name: 'RabbitMQ',
  system: 'rabbitmq',
  labels: { topic: 'queue' },
  metrics: {
    ...prefixed(prefix, {
      lag: 'messages',
      ready: 'messages_ready',
      unacknowledged: 'messages_unacked',
      members: 'consumers',
    }),
    identity: 'rabbitmq_identity_info',
  },
});

/** If several have the group, the first is read. */
export const EXPORTERS: readonly Exporter[] = [
  {
    name: 'kafka_exporter',
    labels: { group: 'consumergroup', topic: 'topic', partition: 'partition' },
    metrics: prefixed('kafka_', {
      lag: 'consumergroup_lag',
      committed: 'consumergroup_current_offset',
      end: 'topic_partition_current_offset',
      start: 'topic_partition_oldest_offset',
      topicLag: 'consumergroup_lag_sum',
      members: 'consumergroup_members',
      partitions: 'topic_partitions',
    }),
  },
  {
    name: 'kafka-lag-exporter',
    labels: { group: 'group', topic: 'topic', partition: 'partition' },
    polls: true,
    metrics: prefixed('kafka_', {
      lag: 'consumergroup_group_lag',
      committed: 'consumergroup_group_offset',
      end: 'partition_latest_offset',
      start: 'partition_earliest_offset',
      topicLag: 'consumergroup_group_topic_sum_lag',
      groupLag: 'consumergroup_group_sum_lag',
    }),
  },
  {
    name: 'KMinion',
    labels: { group: 'group_id', topic: 'topic_name', partition: 'partition_id' },
    metrics: prefixed('kminion_', {
      lag: 'kafka_consumer_group_topic_partition_lag',
      end: 'kafka_topic_partition_high_water_mark',
      start: 'kafka_topic_partition_low_water_mark',
      topicLag: 'kafka_consumer_group_topic_lag',
      members: 'kafka_consumer_group_members',
      up: 'exporter_up',
      identity: 'kafka_cluster_info',
    }),
  },
  {
    name: 'Burrow',
    labels: { group: 'consumer_group', topic: 'topic', partition: 'partition' },
    polls: true,
    ok: 1,
    metrics: prefixed('burrow_kafka_', {
      lag: 'consumer_partition_lag',
      committed: 'consumer_current_offset',
      end: 'topic_partition_offset',
      groupLag: 'consumer_lag_total',
      groupStatus: 'consumer_status',
      partitionStatus: 'topic_partition_status',
    }),
  },
  {
    name: 'burrow_exporter',
    labels: { group: 'group', topic: 'topic', partition: 'partition' },
    polls: true,
    ok: 2,
    metrics: prefixed('kafka_burrow_', {
      lag: 'partition_lag',
      committed: 'partition_current_offset',
      end: 'topic_partition_offset',
      groupLag: 'total_lag',
      groupStatus: 'status',
      partitionStatus: 'partition_status',
    }),
  },
  {
    name: 'Redpanda',
    labels: { group: 'redpanda_group', topic: 'redpanda_topic', partition: 'redpanda_partition' },
    isPerBroker: true,
    metrics: prefixed('redpanda_kafka_', {
      committed: 'consumer_group_committed_offset',
      end: 'max_offset',
      groupLag: 'consumer_group_lag_sum',
      members: 'consumer_group_consumers',
      partitions: 'partitions',
    }),
  },
  {
    name: 'Redpanda',
    labels: { group: 'group', topic: 'topic', partition: 'partition' },
    isPerBroker: true,
    metrics: prefixed('vectorized_', {
      committed: 'kafka_group_offset',
      end: 'cluster_partition_high_watermark',
      start: 'cluster_partition_start_offset',
    }),
  },
  rabbitMq('rabbitmq_queue_'),
  rabbitMq('rabbitmq_detailed_queue_'),
];

/** The metrics that can give the lag, from the most detailed. */
const LEVELS = ['lag', 'committed', 'topicLag', 'groupLag', 'ready'] as const;
export type Level = (typeof LEVELS)[number];

export const levelsOf = ({ metrics }: Exporter): Level[] => LEVELS.filter((level) => level in metrics);

export const METRIC_NAMES: ReadonlySet<string> = new Set(EXPORTERS.flatMap(({ metrics }) => Object.values(metrics)));

export const EXPORTER_NAMES = [...new Set(EXPORTERS.map(({ name }) => name))].join(', ');
