/** What the console's API and metrics show when offsets are missing, reset or unreadable. The cluster is simulated. */
import { prometheusText } from '@mqlab/core/broker/telemetry/prometheus-text.ts';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { type SimTestCluster, withCluster } from '@mqlab/core/sim-cluster/test-cluster.ts';
import { expect, test } from 'vitest';
import { ClusterMonitor, MONITOR_SETTINGS } from '../kit/monitor/cluster-monitor.ts';
import { consoleMetrics } from './console-metrics.ts';
import { groupView, overviewOf, topicRows } from './make-views.ts';

const SETTINGS = {
  'offsets.topic.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
};
const ACLS = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
};

function benchOf(cluster: SimTestCluster) {
  const { ports } = cluster;
  const servers = { 'bootstrap.servers': cluster.nodes.map(({ host, port }) => `${host}:${port}`).join() };
  const admin = new Admin(ports, servers);
  const now = (): number => ports.clock.now();
  const monitor = new ClusterMonitor(new Admin(ports, { ...servers, ...MONITOR_SETTINGS }), { intervalMs: 1_000, now });
  return {
    cluster,
    servers,
    admin,
    monitor,
    create: () => admin.createTopics([{ name: 'orders', partitions: 2, replicationFactor: 1 }]),
    async produce(partition: number, count: number): Promise<void> {
      const producer = new Producer(ports, servers);
      await Promise.all(
        Array.from({ length: count }, () => producer.send({ topic: 'orders', partition, value: null })),
      );
      await producer.close();
    },
    commit: (partition: number, offset: number) =>
      admin.alterConsumerGroupOffsets('billing', [{ topic: 'orders', partition, offset }]),
    async poll(times = 1, group = 'billing') {
      for (let done = 0; done < times; done++) await cluster.wait(1_000).then(() => monitor.round());
      return groupView(monitor, group)!;
    },
    /** The values of a metric. */
    metric: (name: string): number[] =>
      [...prometheusText(consoleMetrics(monitor)).matchAll(new RegExp(`^${name}(?:\\{.*\\})? (.+)`, 'gm'))].map(
        ([, value]) => Number(value),
      ),
    warnings: (): string[] => monitor.warnings().map(({ kind }) => kind),
  };
}

/** Each of the two partitions has 100 records. */
function onCluster(brokers: number, use: (bench: ReturnType<typeof benchOf>) => Promise<void>): () => Promise<void> {
  return async () => {
    await withCluster(brokers, brokers === 1 ? { ...SETTINGS, ...ACLS } : SETTINGS, async (cluster) => {
      const bench = benchOf(cluster);
      await bench.create();
      for (const partition of [0, 1]) await bench.produce(partition, 100);
      await use(bench);
    });
  };
}

test(
  'the records of a partition without a commit count as an upper bound, also if the group has no members',
  onCluster(1, async ({ commit, poll, metric }) => {
    await commit(0, 100);
    const group = await poll(8);
    expect(group).toMatchObject({ lag: 100, knownLag: 0, isUpperBound: true, trend: 'unread' });
    expect(group.rows[1]).toMatchObject({ position: null, commit: 'none', lag: 100 });
    expect(metric('kafka_consumergroup_lag_sum')).toEqual([100]);
    expect(metric('kafka_consumergroup_current_offset')).toEqual([100]);
    expect(metric('mqlab_consumergroup_uncommitted_partitions')).toEqual([1]);
  }),
);

test(
  'a member without a commit is stalled only if new records arrive, because it may have started at the end',
  onCluster(1, async ({ cluster, servers, poll, produce }) => {
    const consumer = new Consumer(cluster.ports, { ...servers, 'group.id': 'billing', 'enable.auto.commit': false });
    consumer.subscribe(['orders']);
    while (consumer.assignment().length === 0) await consumer.poll(50);
    expect(await poll(8)).toMatchObject({ lag: 200, isUpperBound: true, trend: 'unknown' });
    await produce(1, 5);
    expect(await poll(8)).toMatchObject({ lag: 205, trend: 'stuck' });
    await consumer.close();
  }),
);

test(
  'a commit below the log start offset excludes the deleted records, and one beyond the end is not "no lag"',
  onCluster(1, async ({ admin, commit, poll }) => {
    await Promise.all([commit(0, 10), commit(1, 5_000)]);
    await admin.deleteRecords([{ topic: 'orders', partition: 0, beforeOffset: 40 }]);
    expect((await poll()).rows).toMatchObject([
      { commit: 'deleted', lag: 60, missed: 30, isUpperBound: false },
      { commit: 'beyond-end', lag: 100, missed: 0, isUpperBound: true },
    ]);
  }),
);

test.for([
  ['backward', 0],
  ['forward', 4_000],
] as const)('a reset %s does not change the consume rate', ([, to]) =>
  onCluster(1, async ({ commit, poll, produce }) => {
    await Promise.all([produce(0, 5_000), commit(1, 100)]);
    const rates: (number | null)[] = [];
    for (let second = 0; second < 20; second++) {
      await commit(0, second < 10 ? 500 + 10 * second : to + 10 * second);
      const { consumed, rows } = await poll();
      rates.push(consumed, rows[0]!.consumed);
    }
    expect(new Set(rates.flatMap((rate) => (rate === null ? [] : Math.round(rate))))).toEqual(new Set([10]));
  })(),
);

test(
  'a topic that is created again does not inherit the rate or the offsets of the old one',
  onCluster(1, async ({ admin, monitor, create, commit, poll, produce }) => {
    await Promise.all([commit(0, 100), commit(1, 100)]);
    await admin.deleteRecords([{ topic: 'orders', partition: 0, beforeOffset: 90 }]);
    await poll(5);
    await admin.deleteTopics(['orders']);
    await create();
    await produce(0, 1_000);
    await commit(0, 1);
    expect((await poll()).rows[0]).toMatchObject({ lag: 999, missed: 0, produced: null, consumed: null });
    expect(topicRows(monitor).find(({ name }) => name === 'orders')).toMatchObject({ perSecond: null });
  }),
);

test(
  'the time lag of a record that is older than the console comes from its timestamp',
  onCluster(1, async ({ cluster, commit, poll, metric }) => {
    await Promise.all([commit(0, 100), commit(1, 1)]);
    await cluster.wait(600_000);
    await poll();
    expect(metric('kafka_consumergroup_group_max_lag_seconds')[0]).toBeCloseTo(601, -1);
  }),
);

test(
  'the lag of a share group comes from its coordinator, and counts a partition that it has not started',
  onCluster(1, async ({ admin, poll }) => {
    await admin.alterShareGroupOffsets('workers', [{ topic: 'orders', partition: 0, offset: 70 }]);
    expect(await poll(1, 'workers')).toMatchObject({ lag: 130, knownLag: 30, isUpperBound: true });
  }),
);

test.for([
  ['GROUP', 'billing'],
  ['TOPIC', 'orders'],
] as const)('the lag is unknown without the DESCRIBE permission on the %s', ([resourceType, resourceName]) =>
  onCluster(1, async ({ admin, commit, poll, metric }) => {
    await Promise.all([commit(0, 100), commit(1, 90)]);
    await poll();
    const denied = { principal: 'User:*', host: '*', operation: 'ALL', permission: 'DENY' } as const;
    await admin.createAcls([{ resourceType, resourceName, patternType: 'LITERAL', ...denied }]);
    expect(await poll(2)).toMatchObject({ lag: null, trend: 'unknown', lastLag: { lag: 10 } });
    expect(metric('kafka_consumergroup_\\w*lag\\w*')).toEqual([]);
  })(),
);

test(
  'a partition without a leader has an unknown lag, and so has its group',
  onCluster(3, async ({ cluster, admin, commit, poll, metric, warnings }) => {
    await Promise.all([commit(0, 90), commit(1, 90)]);
    const { coordinator } = await poll();
    const lost = (await admin.describeTopics(['orders']))[0]!.partitions.find(({ leader }) => leader !== coordinator)!;
    cluster.kill(lost.leader);
    for (const polls of [1, 20]) {
      const group = await poll(polls);
      expect(group).toMatchObject({ lag: null, knownLag: 10, drainSeconds: null, lastLag: { lag: 20 } });
      expect(group.rows[lost.index]).toMatchObject({ lag: null, end: null, position: 90, trend: 'unknown' });
      expect([metric('kafka_consumergroup_lag'), metric('kafka_consumergroup_lag_sum')]).toEqual([[10], []]);
      expect(metric('mqlab_consumergroup_lag_unknown')).toEqual([1]);
    }
    expect(warnings()).toEqual(expect.arrayContaining(['no-leader', 'broker-gone', 'lag-unknown']));
  }),
);

test.for(['kill', 'pause'] as const)('after a %s of two of three nodes, only the third is up', (fault) =>
  onCluster(3, async ({ cluster, monitor, commit, poll, metric, warnings }) => {
    await commit(0, 100);
    await poll();
    for (const id of cluster.ids.slice(1)) cluster[fault](id);
    await poll(6);
    for (let polls = 0; polls < 20; polls++) {
      expect((await poll()).lag).toBeNull();
      expect(overviewOf(monitor).brokers.map(({ state }) => state)).toEqual(['up', 'unreachable', 'unreachable']);
      expect([overviewOf(monitor).activeController, metric('kafka_brokers')]).toEqual([null, [1]]);
      expect(warnings()).toEqual(expect.arrayContaining(['broker-gone', 'no-controller']));
    }
  })(),
);

test.for(['kill', 'pause'] as const)('after a %s of the only broker, nothing is current until it is back', (fault) =>
  onCluster(1, async ({ cluster, monitor, commit, poll, metric }) => {
    await Promise.all([commit(0, 100), commit(1, 100)]);
    expect(await poll()).toMatchObject({ lag: 0, trend: 'none' });
    cluster[fault]();
    const group = await poll(3);
    expect(group).toMatchObject({ lag: null, trend: 'unknown', lastLag: { lag: 0, ageSeconds: group.staleSeconds } });
    expect(group.staleSeconds).toBeGreaterThanOrEqual(3);
    expect(topicRows(monitor)[0]).toMatchObject({ state: 'unknown', lag: null, staleSeconds: group.staleSeconds });
    expect(metric('mqlab_console_data_age_seconds')).toEqual([group.staleSeconds]);
    expect([metric('mqlab_console_up'), metric('kafka_brokers')]).toEqual([[0], [0]]);
    expect(metric('kafka_(?:consumergroup|topic|partition)_\\w+')).toEqual([]);
    await cluster.heal();
    expect(await poll(15)).toMatchObject({ lag: 0, trend: 'none' });
  })(),
);
