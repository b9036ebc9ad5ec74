import { describe, expect, test } from 'vitest';
import { PROVIDERS } from '../providers/providers.ts';
import { withVolume } from '../providers/volume.ts';
import { question } from '../test/questions.ts';
import { DEFAULT_POLICY, type Hardware, type Policy, type Question, type TopicLoad } from './question.ts';
import { assessCluster, sizeCluster } from './size-cluster.ts';

const [DAY, MIB] = [86_400, 2 ** 20];

const sustained = (asked: Question, brokers: number): number =>
  assessCluster(asked, brokers).headroom!.factor * asked.topics[0]!.bytesPerSecond;

/** An instance type of the catalog, with every constraint and overhead of a real plan. */
function on(provider: string, name: string, topic: Partial<TopicLoad>, policy: Partial<Policy>): Question {
  const { topics, constants } = question({ diskRatio: undefined, retentionSeconds: 600, ...topic });
  const { instances, prices } = PROVIDERS.get(provider)!;
  return { ...DEFAULT_POLICY, zones: 3, ...policy, topics, hardware: instances.get(name)!, prices, constants };
}

const errorOf = (predicted: number, published: number): number => Math.round((predicted / published - 1) * 100);

describe('published benchmarks', () => {
  /** A benchmark runs at full speed with all brokers up, large batches, and consumers that keep up. */
  const FULL_SPEED = { tolerate: 0, targetUtilization: 1, lagSeconds: 0 };

  test.each([
    ['Confluent', 'i3en.2xlarge', 605e6, 7],
    ['Vanlightly', 'i3en.6xlarge', 1900e6, 4],
  ])(
    'the model is within a few percent of %s’s benchmark, where 3 × %s are disk-bound at %d B/s',
    (_, name, published, error) => {
      const asked = on('ec2', name, { batchBytes: MIB, lingerMs: 10, producers: 4 }, FULL_SPEED);
      expect(errorOf(sustained(asked, 3), published)).toBe(error);
      expect(assessCluster(asked, 3).bottleneck).toBe('disk-throughput');
    },
  );

  test.each([
    ['kafka.m5.large', 56e6, 20],
    ['kafka.m5.xlarge', 96e6, 17],
    ['kafka.m5.2xlarge', 192e6, 17],
  ])(
    "the model predicts up to 20 percent more than AWS's test framework measured for 3 × %s with two groups: %d B/s",
    (name, published, error) => {
      const asked = on('msk', name, { consumerGroups: 2, producers: 6, batchBytes: 262_114, lingerMs: 5 }, FULL_SPEED);
      expect(errorOf(sustained(asked, 3), published)).toBe(error);
    },
  );

  test('LinkedIn: 2,024,032 records of 100 bytes per second exceed what three 1 Gbit/s links can replicate', () => {
    const [published, link] = [2_024_032 * 100, 1e9 / 8];
    const load = { recordBytes: 100, diskRatio: undefined, consumerGroups: 0, producers: 3 };
    const policy = { ...FULL_SPEED, linkEfficiency: DEFAULT_POLICY.linkEfficiency };
    const asked = question(load, { cores: 6, networkBytesPerSecond: link }, policy);
    expect(errorOf(sustained(asked, 3), published)).toBe(-49);
    expect([assessCluster(asked, 3).bottleneck, published > link]).toEqual(['network', true]);
  });
});

describe("CPU in vendors' sizing advice", () => {
  const TLS = { tls: true, targetUtilization: 1 };

  // https://cloud.google.com/managed-service-for-apache-kafka/docs/plan-cluster-size, for batches of 10 KB or more.
  test.each([
    [50e6, 3, -55],
    [1000e6, 15, -56],
  ])(
    'at %d B/s, the model needs about half the cores of Google’s rule of 20 MB/s of writes per vCPU',
    (bytesPerSecond, brokers, error) => {
      const asked = question({ bytesPerSecond, diskRatio: undefined }, {}, { ...TLS, tolerate: 0 });
      const { demand } = assessCluster(asked, brokers).constraints.find(({ name }) => name === 'cpu')!;
      expect(errorOf(demand * brokers, (3 * bytesPerSecond) / 20e6 + (3 * bytesPerSecond) / 80e6)).toBe(error);
    },
  );

  test.each([
    ['express.m7g.large', {}, -15],
    ['express.m7g.large', { batchBytes: 131_072, lingerMs: 25 }, 27],
    ['express.m7g.2xlarge', {}, -14],
    ['express.m7g.2xlarge', { batchBytes: 131_072, lingerMs: 25 }, 27],
  ])(
    'the CPU-bound ingress of 3 × %s with the batching %j differs from AWS’s rating by %d percent',
    (name, batching, error) => {
      const { cores, rated } = PROVIDERS.get('msk-express')!.instances.get(name)!;
      const load = { ...batching, consumerGroups: 2, diskRatio: undefined };
      const asked = question(load, { cores }, { ...TLS, zones: 3, tolerate: 'zone' });
      expect(errorOf(sustained(asked, 3) / 3, rated!.ingress)).toBe(error);
    },
  );
});

describe("AWS's sizing advice", () => {
  function provisioned(consumerGroups: number, name: string): Question {
    const asked = on('msk', name, { consumerGroups, batchBytes: 262_144 }, { tolerate: 'zone', lagSeconds: 0 });
    const { hardware } = asked;
    const volume = PROVIDERS.get('msk')!.volume!;
    return { ...asked, hardware: withVolume(hardware, volume, hardware.diskBytes, hardware.diskBytesPerSecondMax) };
  }

  test('the model’s ingress limit for kafka.m7g.16xlarge is 10 % below the 154 MB/s that AWS recommends', () => {
    expect(errorOf(sustained(provisioned(1, 'kafka.m7g.16xlarge'), 3) / 3, 154e6)).toBe(-10);
  });

  test.each([
    ['kafka.m7g.16xlarge', 1, -14],
    ['kafka.m7g.4xlarge', 2, -14],
    ['kafka.m5.4xlarge', 1, -14],
    ['kafka.m5.4xlarge', 3, -27],
  ])(
    'the model’s ingress limit is 14 to 27 percent below that of msk_sizing.py for %s with %d consumer groups',
    (name, groups, error) => {
      const asked = provisioned(groups, name);
      const { diskBytesPerSecond: disk, networkBytesPerSecond: network } = asked.hardware;
      expect(errorOf(sustained(asked, 3) / 3, Math.min(disk / 6.5, network / (5.7 + 1.5 * groups)))).toBe(error);
    },
  );

  test('100 MiB/s with five consumer groups needs six express.m7g.2xlarge brokers', () => {
    const load = { bytesPerSecond: 100 * MIB, consumerGroups: 5 };
    expect(sizeCluster(on('msk-express', 'express.m7g.2xlarge', load, { targetUtilization: 0.75 })).brokers).toBe(6);
  });
});

describe('published sizing examples', () => {
  test('100 MB/s for 7 days on 16 TB disks needs 17 brokers, or 18 in three zones', () => {
    const plan = sizeCluster(question({}, { diskBytes: 16e12 }));
    expect(plan.demand.retainedBytes / 0.7 / 1e12).toBeCloseTo(259.2);
    expect([plan.brokers, plan.bottleneck]).toEqual([17, 'disk-size']);
    expect(sizeCluster(question({}, { diskBytes: 16e12 }, { zones: 3 })).brokers).toBe(18);
  });

  test.each([
    [250e6, 1250e6, 2, 'disk-throughput'],
    [1000e6, 625e6, 4, 'network'],
  ])(
    'the maximum ingress matches AWS’s right-sizing formula for disk %d B/s, network %d B/s and %d consumer groups',
    (disk, network, g, name) => {
      const hardware = { diskBytesPerSecond: disk, networkBytesPerSecond: network };
      const asked = question({ consumerGroups: g }, hardware, { tolerate: 0, targetUtilization: 1 });
      expect(sustained(asked, 6) / Math.min((disk * 6) / 3, (network * 6) / (g + 2))).toBeCloseTo(1, 6);
      expect(assessCluster(asked, 6).bottleneck).toBe(name);
    },
  );

  test('disk and network load per unit of ingress match the MSK sizing script once its reserves for rebalancing and lag are added', () => {
    const policy = { zones: 3, tolerate: 'zone', targetUtilization: 1 } as const;
    const perIngress = (hardware: Partial<Hardware>): number =>
      1e9 / (sustained(question({ consumerGroups: 2 }, hardware, policy), 3) / 3);
    // Disk: the script counts 1.5 for leaders, 1.5 for followers, 0.5 for lag and 3 for rebalancing. This model counts
    // 3 for followers, because it assumes that all replicas move to the surviving brokers.
    expect(perIngress({ diskBytesPerSecond: 1e9 }) - 3 + 1.5 + 0.5 + 3).toBeCloseTo(6.5);
    // Network: the script counts 2.2 for replication where this model counts 3, and the same reserves.
    expect(perIngress({ networkBytesPerSecond: 1e9 }) - 3 + 2.2 + 0.5 + 3).toBeCloseTo(5.7 + 1.5 * 2);
  });

  test('Redpanda: 75 MB/s for 3 days is 3 nodes with about 20 TB each, on full disks', () => {
    const load = { bytesPerSecond: 75e6, retentionSeconds: 3 * DAY };
    const plan = sizeCluster(question(load, { diskBytes: 20e12 }, { diskFill: 1 }));
    expect([plan.brokers, plan.constraints[0]!.demand]).toEqual([3, 19.44e12]);
    expect(sizeCluster(question(load, { diskBytes: 20e12 })).brokers).toBe(5);
  });

  test('Redpanda: 1,000 MB/s with tiered storage, two failures and 25 Gbit/s is 5 nodes', () => {
    const load = { bytesPerSecond: 1000e6, consumerGroups: 2, retentionSeconds: DAY, localRetentionSeconds: 3600 };
    const plan = sizeCluster(question(load, { networkBytesPerSecond: 25e9 / 8 }, { tolerate: 2 }));
    expect([plan.brokers, plan.bottleneck]).toEqual([5, 'network']);
  });

  test('the kafka-sizing tool’s example gives the same 36,288 GB, and 3 brokers instead of its minimum of 4', () => {
    const load = { bytesPerSecond: 1000 * 20_000, recordBytes: 20_000, consumerGroups: 3 };
    const link = { networkBytesPerSecond: 1e9 / 8 };
    const plan = sizeCluster(question(load, link));
    expect(plan.demand.retainedBytes).toBe(36_288e9);
    // 100 MB/s leave the cluster, which fills 40 % of two links.
    expect([plan.brokers, plan.constraints[2]!.utilization]).toEqual([3, 0.4]);
    expect(sizeCluster(question(load, link, { tolerate: 2 })).brokers).toBe(4);
  });

  test.each([
    [true, 14_000],
    [false, 24_000],
  ])('AutoMQ: cross-zone traffic with follower fetching %s costs about $%d', (fetchFromFollower, dollars) => {
    const asked = question({ bytesPerSecond: 100 * MIB, consumerGroups: 3 }, {}, { zones: 3, fetchFromFollower });
    expect(Math.abs(sizeCluster(asked).cost.crossZone / dollars - 1)).toBeLessThan(0.03);
  });
});
