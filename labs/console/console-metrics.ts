/**
 * What the console has seen, for Prometheus, by the names and labels of the usual exporters, so that their dashboards work: `kafka_exporter` (danielqsj) and `kafka-lag-exporter` (seglo). What neither has
 * begins with `mqlab_`.
 */
import type { Metric, MetricLabels } from '@mqlab/core/broker/telemetry/prometheus-text.ts';
import { disksOf, groupsOf } from './make-views.ts';
import type { ClusterWatch } from './watch/cluster-watch.ts';
import { warningsOf } from './watch/warnings.ts';

type Values = [MetricLabels, number][];

export function consoleMetrics(watch: ClusterWatch): Metric[] {
  return [...clusterMetrics(watch), ...groupMetrics(watch)];
}

function clusterMetrics(watch: ClusterWatch): Metric[] {
  const { facts } = watch;
  const brokers = (facts.cluster?.brokers ?? []).filter(({ isFenced }) => !isFenced);
  const cluster_name = facts.cluster?.clusterId ?? '';
  const [counts, leaders, replicas, inSync, under, preferred]: Values[] = [[], [], [], [], [], []];
  const [ends, starts, latest, earliest]: Values[] = [[], [], [], []];
  for (const { name: topic, partitions } of facts.topics.values()) {
    counts!.push([{ topic }, partitions.length]);
    for (const { index, leader, replicas: all, isr } of partitions) {
      const labels = { topic, partition: index };
      leaders!.push([labels, leader]);
      replicas!.push([labels, all.length]);
      inSync!.push([labels, isr.length]);
      under!.push([labels, Number(isr.length < all.length)]);
      preferred!.push([labels, Number(leader === all[0])]);
      const [start, end] = [facts.starts.get(`${topic}-${index}`), facts.ends.get(`${topic}-${index}`)];
      if (end !== undefined) {
        ends!.push([labels, end]);
        latest!.push([{ cluster_name, ...labels }, end]);
      }
      if (start !== undefined) {
        starts!.push([labels, start]);
        earliest!.push([{ cluster_name, ...labels }, start]);
      }
    }
  }
  const ofPartitions = (name: string, help: string, values: Values | undefined) =>
    gauge(`kafka_topic_partition_${name}`, help, values ?? []);
  return [
    gauge('kafka_brokers', 'Brokers in service.', [[{}, brokers.length]]),
    gauge(
      'kafka_broker_info',
      'A broker and its address.',
      brokers.map(({ nodeId, host, port }) => [{ id: nodeId, address: `${host}:${port}` }, 1]),
    ),
    gauge('kafka_topic_partitions', 'Partitions of a topic.', counts ?? []),
    ofPartitions('current_offset', 'Behind the newest record.', ends),
    ofPartitions('oldest_offset', 'Of the oldest record.', starts),
    ofPartitions('leader', 'The id of the leader; -1: none.', leaders),
    ofPartitions('leader_is_preferred', '1: the first replica leads.', preferred),
    ofPartitions('replicas', 'Replicas.', replicas),
    ofPartitions('in_sync_replica', 'Replicas in sync.', inSync),
    ofPartitions('under_replicated_partition', '1: a replica is not in sync.', under),
    gauge('kafka_partition_latest_offset', 'Behind the newest record.', latest ?? []),
    gauge('kafka_partition_earliest_offset', 'Of the oldest record.', earliest ?? []),
    gauge(
      'mqlab_console_warnings',
      'What the console warns of, by kind.',
      warningsOf(facts, groupsOf(watch), disksOf(watch)).map(({ kind, count }) => [{ kind }, count]),
    ),
  ];
}

function groupMetrics(watch: ClusterWatch): Metric[] {
  const { facts } = watch;
  const cluster_name = facts.cluster?.clusterId ?? '';
  const [offsets, offsetSums, lags, lagSums, members, drains]: Values[] = [[], [], [], [], [], []];
  const [offsetsOfMembers, lagsOfMembers, ages, maxLags, maxAges, sums, topicSums]: Values[] = [
    [],
    [],
    [],
    [],
    [],
    [],
    [],
  ];
  for (const { group, partitions, lag, drainSeconds } of groupsOf(watch)) {
    const memberOf = new Map(facts.groups.get(group)!.members.map((member) => [member.memberId, member]));
    members!.push([{ consumergroup: group }, memberOf.size]);
    const whole = { cluster_name, group };
    for (const each of partitions) {
      if (each.position === null || each.lag === null) continue;
      const place = { topic: each.topic, partition: each.partition };
      const member = memberOf.get(each.owner ?? '');
      const labels = {
        ...whole,
        ...place,
        member_host: member?.host ?? '',
        consumer_id: member?.memberId ?? '',
        client_id: member?.clientId ?? '',
      };
      offsets!.push([{ consumergroup: group, ...place }, each.position]);
      lags!.push([{ consumergroup: group, ...place }, each.lag]);
      offsetsOfMembers!.push([labels, each.position]);
      lagsOfMembers!.push([labels, each.lag]);
      ages!.push([labels, (each.ageMs ?? 0) / 1000]);
    }
    for (const [topic, own] of Map.groupBy(partitions, (each) => each.topic)) {
      const sum = own.reduce((all, each) => all + (each.lag ?? 0), 0);
      offsetSums!.push([{ consumergroup: group, topic }, own.reduce((all, each) => all + (each.position ?? 0), 0)]);
      lagSums!.push([{ consumergroup: group, topic }, sum]);
      topicSums!.push([{ ...whole, topic }, sum]);
    }
    const most = (numbers: readonly (number | null)[]): number =>
      numbers.reduce<number>((max, each) => Math.max(max, each ?? 0), 0);
    maxLags!.push([whole, most(partitions.map((each) => each.lag))]);
    maxAges!.push([whole, most(partitions.map(({ ageMs }) => ageMs)) / 1000]);
    sums!.push([whole, lag]);
    if (drainSeconds !== null) drains!.push([whole, drainSeconds]);
  }
  const ofGroups = (name: string, help: string, values: Values | undefined) =>
    gauge(`kafka_consumergroup_${name}`, help, values ?? []);
  return [
    ofGroups('current_offset', 'What a group has committed.', offsets),
    ofGroups('current_offset_sum', 'The sum of the committed offsets of a group in a topic.', offsetSums),
    ofGroups('lag', 'Records that wait for a group.', lags),
    ofGroups('lag_sum', 'Records of a topic that wait for a group.', lagSums),
    ofGroups('members', 'Members of a group.', members),
    ofGroups('group_offset', 'What a group has committed.', offsetsOfMembers),
    ofGroups('group_lag', 'Records that wait for a group.', lagsOfMembers),
    ofGroups('group_lag_seconds', 'How long the oldest of them has waited, as far as the console watched.', ages),
    ofGroups('group_max_lag', 'Records that wait in the worst partition.', maxLags),
    ofGroups('group_max_lag_seconds', 'How long the oldest record has waited.', maxAges),
    ofGroups('group_sum_lag', 'Records that wait in all partitions.', sums),
    ofGroups('group_topic_sum_lag', 'Records of a topic that wait.', topicSums),
    gauge('mqlab_consumergroup_drain_seconds', 'Until nothing waits, if all goes on like this.', drains ?? []),
  ];
}

function gauge(name: string, help: string, values: Metric['values']): Metric {
  return { name, type: 'gauge', help, values };
}
