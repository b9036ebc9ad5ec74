/**
 * Exports the monitor's data to Prometheus. The names and labels are those of `kafka_exporter` (danielqsj) and
 * `kafka-lag-exporter` (seglo), so that their dashboards work. Other metrics start with `mqlab_`.
 *
 * Invariant: what the last poll could not read has no sample, and neither has a total that includes it.
 */

import type { Metric, MetricLabels } from '@mqlab/core/broker/telemetry/prometheus-text.ts';
import { totalOf } from '@mqlab/core/client/admin/lag.ts';
import { largest } from '@mqlab/core/support/lists.ts';
import type { ClusterMonitor } from '../kit/monitor/cluster-monitor.ts';
import type { PartitionProgress } from '../kit/monitor/group-progress.ts';
import { liveBrokers } from '../kit/monitor/warnings.ts';

type Values = [MetricLabels, number | null][];

export function consoleMetrics(monitor: ClusterMonitor): Metric[] {
  return [...clusterMetrics(monitor), ...groupMetrics(monitor)];
}

function clusterMetrics(monitor: ClusterMonitor): Metric[] {
  const { facts } = monitor;
  const brokers = liveBrokers(facts);
  const cluster_name = facts.cluster?.clusterId ?? '';
  const [counts, leaders, replicas, inSync, under, preferred]: Values[] = [[], [], [], [], [], []];
  const [ends, starts, latest, earliest]: Values[] = [[], [], [], []];
  for (const { name: topic, partitions } of facts.isStale ? [] : facts.topics.values()) {
    counts!.push([{ topic }, partitions.length]);
    for (const { index, leader, replicas: all, isr } of partitions) {
      const labels = { topic, partition: index };
      // Without a quorum, the metadata still names brokers that are dead.
      const live = isr.filter((id) => !facts.unreachable.has(id));
      const current = facts.unreachable.has(leader) ? null : leader;
      leaders!.push([labels, current]);
      replicas!.push([labels, all.length]);
      inSync!.push([labels, live.length]);
      under!.push([labels, Number(live.length < all.length)]);
      preferred!.push([labels, Number(current === all[0])]);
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
    gauge('kafka_brokers', 'The number of brokers that respond and are not fenced.', [
      [{}, facts.at === 0 && !facts.isStale ? null : brokers.length],
    ]),
    gauge('mqlab_console_up', '1 if the last poll reached the cluster.', [
      [{}, Number(facts.at > 0 && !facts.isStale)],
    ]),
    gauge('mqlab_console_data_age_seconds', 'The time since a poll last reached the cluster.', [
      [{}, facts.at === 0 ? null : (monitor.now() - facts.at) / 1000],
    ]),
    gauge(
      'kafka_broker_info',
      'The id and address of a broker.',
      brokers.map(({ nodeId, host, port }) => [{ id: nodeId, address: `${host}:${port}` }, 1]),
    ),
    gauge('kafka_topic_partitions', 'The number of partitions of a topic.', counts ?? []),
    ofPartitions('current_offset', 'The end offset of a partition.', ends),
    ofPartitions('oldest_offset', 'The log start offset of a partition.', starts),
    ofPartitions('leader', 'The id of the leader, or -1 if there is none.', leaders),
    ofPartitions('leader_is_preferred', '1 if the preferred replica is the leader.', preferred),
    ofPartitions('replicas', 'Replicas.', replicas),
    ofPartitions('in_sync_replica', 'The size of the ISR.', inSync),
    ofPartitions('under_replicated_partition', '1 if the partition is under-replicated.', under),
    gauge('kafka_partition_latest_offset', 'The end offset of a partition.', latest ?? []),
    gauge('kafka_partition_earliest_offset', 'The log start offset of a partition.', earliest ?? []),
    gauge(
      'mqlab_console_warnings',
      'The number of console warnings by kind.',
      monitor.warnings().map(({ kind, count }) => [{ kind }, count]),
    ),
  ];
}

function groupMetrics(monitor: ClusterMonitor): Metric[] {
  const { facts } = monitor;
  const cluster_name = facts.cluster?.clusterId ?? '';
  const [offsets, offsetSums, lags, lagSums, members, drains]: Values[] = [[], [], [], [], [], []];
  const [unknown, uncommitted, lagAges]: Values[] = [[], [], []];
  const [offsetsOfMembers, lagsOfMembers, ages, maxLags, maxAges, sums, topicSums]: Values[] = [
    [],
    [],
    [],
    [],
    [],
    [],
    [],
  ];
  for (const { group, partitions, lag, drainSeconds } of monitor.groups()) {
    const memberOf = new Map(facts.groups.get(group)!.members.map((member) => [member.memberId, member]));
    members!.push([{ consumergroup: group }, facts.staleGroups.has(group) ? null : memberOf.size]);
    const whole = { cluster_name, group };
    for (const each of partitions) {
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
      ages!.push([labels, timeLagOf(each)]);
    }
    for (const [topic, own] of Map.groupBy(partitions, (each) => each.topic)) {
      const sum = totalOf(own.map((each) => each.lag));
      offsetSums!.push([
        { consumergroup: group, topic },
        totalOf(own.map((each) => (each.commit === 'none' ? 0 : each.position))),
      ]);
      lagSums!.push([{ consumergroup: group, topic }, sum]);
      topicSums!.push([{ ...whole, topic }, sum]);
    }
    const most = (numbers: readonly (number | null)[]): number | null =>
      totalOf(numbers) === null ? null : largest(numbers, (each) => each!);
    maxLags!.push([whole, most(partitions.map((each) => each.lag))]);
    maxAges!.push([whole, most(partitions.map(timeLagOf))]);
    sums!.push([whole, lag]);
    drains!.push([whole, drainSeconds]);
    unknown!.push([whole, Number(lag === null)]);
    uncommitted!.push([whole, lag === null ? null : partitions.filter((each) => each.isUpperBound).length]);
    const last = monitor.lastLags.get(group);
    lagAges!.push([whole, last === undefined ? null : (monitor.now() - last.at) / 1000]);
  }
  const ofGroups = (name: string, help: string, values: Values | undefined) =>
    gauge(`kafka_consumergroup_${name}`, help, values ?? []);
  return [
    ofGroups('current_offset', 'The committed offset of a group.', offsets),
    ofGroups('current_offset_sum', 'The sum of the committed offsets of a group in a topic.', offsetSums),
    ofGroups('lag', 'The lag of a group in a partition, in records.', lags),
    ofGroups('lag_sum', 'The total lag of a group in a topic.', lagSums),
    ofGroups('members', 'The number of members of a group.', members),
    ofGroups('group_offset', 'The committed offset of a group.', offsetsOfMembers),
    ofGroups('group_lag', 'The lag of a group in a partition, in records.', lagsOfMembers),
    ofGroups('group_lag_seconds', 'The age of the oldest unconsumed record.', ages),
    ofGroups('group_max_lag', 'The highest lag of a group in any partition.', maxLags),
    ofGroups('group_max_lag_seconds', 'The highest time lag of a group in any partition.', maxAges),
    ofGroups('group_sum_lag', 'The total lag of a group.', sums),
    ofGroups('group_topic_sum_lag', 'The total lag of a group in a topic.', topicSums),
    gauge(
      'mqlab_consumergroup_drain_seconds',
      'The estimated time until the lag is zero, at the current rates.',
      drains ?? [],
    ),
    gauge(
      'mqlab_consumergroup_lag_unknown',
      '1 if the total lag of a group is unknown, and so has no sample.',
      unknown ?? [],
    ),
    gauge(
      'mqlab_consumergroup_lag_age_seconds',
      'The time since the total lag of a group was last known.',
      lagAges ?? [],
    ),
    gauge(
      'mqlab_consumergroup_uncommitted_partitions',
      'The partitions without a valid commit, whose records all count as lag.',
      uncommitted ?? [],
    ),
  ];
}

function timeLagOf({ lag, ageMs, isOlder }: PartitionProgress): number | null {
  return lag === 0 ? 0 : ageMs === null || isOlder ? null : ageMs / 1000;
}

function gauge(name: string, help: string, values: Values): Metric {
  return {
    name,
    type: 'gauge',
    help,
    values: values.filter((each): each is [MetricLabels, number] => each[1] !== null),
  };
}
