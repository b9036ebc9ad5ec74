import type { Partition } from '../replica/partition.ts';
import type { BrokerServices, NodeServices } from './services.ts';
import type { BrokerMetrics, TopicMetrics } from './telemetry/metrics.ts';
import type { Metric, MetricLabels } from './telemetry/prometheus-text.ts';

/**
 * The metrics of a node. Names follow the example rules of the Prometheus JMX exporter, so Kafka dashboards work.
 * Metrics that Kafka does not have start with `mqlab_`.
 *
 * Invariant: collecting has no side effects, except that it drops the counters of deleted topics.
 */
interface MetricsSource {
  readonly metrics: BrokerMetrics;
  readonly node: NodeServices;
  /** Null on a controller-only node. */
  readonly broker: BrokerServices | null;
}

type Value = readonly [MetricLabels, number];

export function brokerMetrics({ metrics, node, broker }: MetricsSource): Metric[] {
  const requests = [...metrics.requests].map(([request, count]): Value => [{ request }, count]);
  return [
    ...(broker === null ? [] : [...topicCounts(broker), ...replicaGauges(broker), ...logGauges(broker)]),
    ...controllerGauges(node),
    counter('kafka_network_requestmetrics_requests_total', 'Number of requests, by API.', requests),
    gauge(
      'mqlab_event_loop_busy_ratio',
      'Fraction of the last ten seconds in which the event loop was busy. At 1 the broker is saturated.',
      metrics.eventLoopBusy,
    ),
    gauge('mqlab_connections', 'Number of open connections.', metrics.connectionsAccepted - metrics.connectionsClosed),
    counter('mqlab_connections_total', 'Number of connections accepted since startup.', metrics.connectionsAccepted),
    counter('mqlab_requests_refused_total', 'Number of frames rejected as invalid requests.', metrics.requestsRefused),
    counter(
      'mqlab_logins_failed_total',
      'Number of failed SASL authentications and TLS handshakes.',
      metrics.loginsFailed,
    ),
  ];
}

/** Counters per topic, plus an unlabeled total as in Kafka. */
function topicCounts({ metrics, image }: BrokerServices): Metric[] {
  for (const topic of metrics.topics.keys()) if (!image.topics.has(topic)) metrics.topics.delete(topic);
  const each = (count: keyof TopicMetrics): Value[] =>
    [...metrics.topics].map(([topic, own]) => [{ topic }, own[count]]);
  const named = (name: string, help: string, all: number, count: keyof TopicMetrics): Metric =>
    counter(`kafka_server_brokertopicmetrics_${name}_total`, help, [[{}, all], ...each(count)]);
  return [
    named('messagesin', 'Number of records produced by clients.', metrics.recordsProduced, 'records'),
    named('bytesin', 'Bytes produced by clients.', metrics.bytesProduced, 'bytesProduced'),
    named('bytesout', 'Bytes fetched by clients.', metrics.bytesFetched, 'bytesFetched'),
  ];
}

function replicaGauges({ replicas }: BrokerServices): Metric[] {
  const named = (name: string, help: string, value: number): Metric =>
    gauge(`kafka_server_replicamanager_${name}`, help, value);
  return [
    named('partitioncount', 'Number of partitions with a replica on this broker.', replicas.all().length),
    named('leadercount', 'Number of partitions that this broker leads.', replicas.leaderCount),
    named(
      'underreplicatedpartitions',
      'Number of led partitions whose ISR is smaller than the replica set.',
      replicas.underReplicatedCount,
    ),
    named(
      'underminisrpartitioncount',
      'Number of led partitions whose ISR is smaller than min.insync.replicas.',
      replicas.underMinInSyncCount,
    ),
    named('offlinereplicacount', 'Number of replicas in an offline log directory.', replicas.offlineCount),
  ];
}

function logGauges({ replicas }: BrokerServices): Metric[] {
  const named = (name: string, help: string, amountOf: (partition: Partition) => number): Metric => {
    const values = replicas
      .all()
      .map((each): Value => [{ topic: each.log.topic, partition: each.log.partition }, amountOf(each)]);
    return gauge(`kafka_log_log_${name}`, help, values);
  };
  return [
    named('size', 'Size of the log in bytes.', ({ log }) => log.size),
    named('logstartoffset', 'Offset of the first record in the log.', ({ log }) => log.logStartOffset),
    named('logendoffset', 'Offset of the next record to be appended.', ({ log }) => log.logEndOffset),
    named('numlogsegments', 'Number of segments in the log.', ({ log }) => log.segments.length),
  ];
}

/** Only the active controller reports cluster-wide metrics. Other nodes report that they are not active. */
function controllerGauges({ image, controller }: NodeServices): Metric[] {
  const named = (name: string, help: string, value: number): Metric =>
    gauge(`kafka_controller_kafkacontroller_${name}`, help, value);
  const active = named(
    'activecontrollercount',
    '1 if this node is the active controller, otherwise 0.',
    Number(controller.isActive),
  );
  if (!controller.isActive) return [active];
  const partitions = [...image.topics.values()].flatMap((topic) => topic.partitions);
  const live = image.liveBrokers().length;
  return [
    active,
    named('activebrokercount', 'Number of unfenced brokers.', live),
    named('fencedbrokercount', 'Number of fenced brokers.', image.brokers.size - live),
    named('globaltopiccount', 'Topics.', image.topics.size),
    named('globalpartitioncount', 'Partitions.', partitions.length),
    named(
      'offlinepartitionscount',
      'Number of partitions without a leader.',
      partitions.filter(({ leader }) => leader < 0).length,
    ),
  ];
}

function counter(name: string, help: string, values: number | readonly Value[]): Metric {
  return { name, type: 'counter', help, values: typeof values === 'number' ? [[{}, values]] : values };
}

function gauge(name: string, help: string, values: number | readonly Value[]): Metric {
  return { ...counter(name, help, values), type: 'gauge' };
}
