import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { RECORDED_CONSTANTS } from '../kafka/recorded.ts';
import { CATALOG, DEFAULT_INSTANCE, parseCatalog } from './catalog.ts';
import { COMPRESSIONS } from './constants.ts';
import { partitionsOf } from './constraints.ts';
import { DEFAULT_POLICY, type Hardware, type Policy, type Question, scaled, type TopicLoad } from './question.ts';
import { assessCluster, sizeCluster } from './size-cluster.ts';
import { durationSeconds, parseRate, parseSize } from './units.ts';

const [DAY, MIB, AMPLE] = [86_400, 2 ** 20, 1e18];

/** Published examples ignore record and protocol overhead and expired segments. Other resources are ample. */
function question(topic: Partial<TopicLoad>, hardware: Partial<Hardware> = {}, policy: Partial<Policy> = {}): Question {
  const ample = { cores: 1e6, memoryBytes: AMPLE, diskBytes: AMPLE, partitionsMax: 1e9, dollarsPerHour: 1 };
  const load = { name: 't', bytesPerSecond: 100e6, recordBytes: 1024, peakFactor: 1, replicas: 3, diskRatio: 1 };
  const readers = { consumerGroups: 1, consumerMsPerRecord: null };
  return {
    ...DEFAULT_POLICY,
    segmentBytes: 0,
    linkEfficiency: 1,
    ...policy,
    topics: [{ ...load, ...readers, retentionSeconds: 7 * DAY, compression: 'none', ...topic }],
    hardware: { name: 'test', ...ample, diskBytesPerSecond: AMPLE, networkBytesPerSecond: AMPLE, ...hardware },
    prices: CATALOG.prices,
    constants: RECORDED_CONSTANTS,
  };
}

const sustained = (asked: Question, brokers: number): number =>
  assessCluster(asked, brokers).headroom!.factor * asked.topics[0]!.bytesPerSecond;

describe('published examples', () => {
  test('100 MB/s for 7 days on 16 TB disks', () => {
    const plan = sizeCluster(question({}, { diskBytes: 16e12 }));
    expect(plan.demand.retainedBytes / 0.7 / 1e12).toBeCloseTo(259.2);
    expect([plan.brokers, plan.bottleneck]).toEqual([17, 'disk-size']);
    expect(sizeCluster(question({}, { diskBytes: 16e12 }, { zones: 3 })).brokers).toBe(18);
  });

  test.each([
    [250e6, 1250e6, 2, 'disk-throughput'],
    [1000e6, 625e6, 4, 'network'],
  ])('AWS right-sizing: min(disk × N / r, network × N / (g + r − 1)) with %d, %d, g=%d', (disk, network, g, name) => {
    const hardware = { diskBytesPerSecond: disk, networkBytesPerSecond: network };
    const asked = question({ consumerGroups: g }, hardware, { tolerate: 0, targetUtilization: 1 });
    expect(sustained(asked, 6) / Math.min((disk * 6) / 3, (network * 6) / (g + 2))).toBeCloseTo(1, 6);
    expect(assessCluster(asked, 6).bottleneck).toBe(name);
  });

  test('the MSK sizing script differs by its reserves for rebalancing, lag and replication', () => {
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

  test('kafka-sizing: 36,288 GB, and one broker fewer, because that tool never plans fewer than replicas + 1', () => {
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

describe('formulas', () => {
  test('tiered storage keeps one remote copy, and the uploads use the network', () => {
    const { demand } = sizeCluster(question({ localRetentionSeconds: DAY }));
    expect([demand.retainedBytes, demand.tieredBytes]).toEqual([300e6 * DAY, 700e6 * DAY]);
    expect(demand.peak.outbound).toBe(400e6);
  });

  test('a rebuild and a drain use the bandwidth that the load leaves', () => {
    const plan = assessCluster(question({ retentionSeconds: 1000 }, { networkBytesPerSecond: 300e6 }), 3);
    expect(plan.rebuild).toEqual({ bytes: 100e9, seconds: 500, limitedBy: 'network' });
    expect(plan.drainByBrokers).toEqual({ bytes: 360e9, seconds: 600, limitedBy: 'network' });
    // 12 partitions at 10 MB/s leave 20 MB/s.
    expect(plan.drain).toEqual({ bytes: 360e9, seconds: 18_000, limitedBy: 'consumers' });
    expect(assessCluster(question({}, { networkBytesPerSecond: 100e6 }), 3).rebuild!.seconds).toBeNull();
  });

  test('free replication leaves only the traffic of clients in the cross-zone cost', () => {
    const cost = (freeReplication: boolean): number =>
      sizeCluster(question({}, { freeReplication }, { zones: 3 })).cost.crossZone;
    expect(cost(true) / cost(false)).toBeCloseTo((2 / 3 + 2 / 3) / (2 / 3 + 2 + 2 / 3));
  });

  test('thousands of small topics are not each spread over all brokers', () => {
    const one = question({ bytesPerSecond: 1000 }, { partitionsMax: 4000 });
    const plan = sizeCluster({ ...one, topics: Array(3000).fill(one.topics[0]) });
    expect([plan.brokers, plan.partitions]).toEqual([3, 3002]);
  });

  test('slow consumers set the partitions and the drain time', () => {
    const plan = sizeCluster(question({ bytesPerSecond: 1024 * 6000, consumerMsPerRecord: 10 }));
    expect([plan.demand.topics[0]!.consumers, plan.partitions]).toEqual([100, 102]);
    expect(plan.drain).toMatchObject({ seconds: 5400, limitedBy: 'consumers' });
  });

  test('lag beyond the page cache is read from disk', () => {
    const asked = question({}, { memoryBytes: 6 * 2 ** 30 + 22.5e9 });
    expect(assessCluster(asked, 3).constraints[1]!.demand).toBeCloseTo((300e6 + 50e6) / 2);
  });

  test('CPU is the sum of produce, replication and fetch', () => {
    const { produce, replication, fetch } = RECORDED_CONSTANTS.tls;
    const plan = sizeCluster(question({ bytesPerSecond: 1e9, consumerGroups: 4 }, { cores: 1 }, { tls: true }));
    expect(plan.demand.peak.cores).toBeCloseTo(produce.median + 2 * replication.median + 4 * fetch.median);
    expect(plan.bottleneck).toBe('cpu');
  });
});

describe('properties', () => {
  const between = (min: number, max: number) => fc.integer({ min, max });
  const topics = fc.record({
    name: fc.constant('t'),
    bytesPerSecond: between(30, 95).map((tenths) => 10 ** (tenths / 10)),
    recordBytes: between(10, 100_000),
    peakFactor: between(1, 20),
    replicas: between(1, 5),
    retentionSeconds: between(60, 30 * DAY),
    localRetentionSeconds: fc.option(between(60, DAY), { nil: undefined }),
    consumerGroups: between(0, 10),
    consumerMsPerRecord: fc.option(between(1, 50)),
    compression: fc.constantFrom(...COMPRESSIONS),
  });
  const questions: fc.Arbitrary<Question> = fc
    .record({
      topics: fc.array(topics, { minLength: 1, maxLength: 3 }),
      hardware: fc.constantFrom(...CATALOG.instances.values()),
      zones: between(1, 4),
      tolerate: fc.constantFrom(0, 1, 2, 'zone' as const),
      tls: fc.boolean(),
      targetUtilization: between(10, 100).map((percent) => percent / 100),
    })
    .filter(({ zones, tolerate }) => zones > 1 || tolerate !== 'zone')
    .map((each) => ({ ...question({}), ...DEFAULT_POLICY, ...each }));
  const options = { seed: 34, numRuns: 300 };
  const allHold = (asked: Question, brokers: number): boolean =>
    assessCluster(asked, brokers).constraints.every(({ holds }) => holds);

  test('the plan satisfies every constraint, and one step smaller does not', () => {
    const property = fc.property(questions, (asked) => {
      const { brokers } = sizeCluster(asked);
      expect(brokers % asked.zones).toBe(0);
      expect(allHold(asked, brokers)).toBe(true);
      if (brokers > asked.zones) expect(allHold(asked, brokers - asked.zones)).toBe(false);
    });
    fc.assert(property, options);
  });

  test('a partition fills at most a tenth of a disk, and every broker leads an equal share of each large topic', () => {
    const property = fc.property(questions, (asked) => {
      const { brokers, demand, partitions } = sizeCluster(asked);
      expect(partitions).toBeGreaterThanOrEqual(brokers);
      for (const each of demand.topics) {
        const count = partitionsOf(each, brokers);
        expect(each.localBytes / count).toBeLessThanOrEqual(asked.hardware.diskBytes * 0.100001);
        if (each.localBytes * each.topic.replicas >= demand.retainedBytes * 0.05) expect(count % brokers).toBe(0);
      }
    });
    fc.assert(property, options);
  });

  test('a drain is never faster than the brokers allow', () => {
    const property = fc.property(questions, (asked) => {
      const { drain, drainByBrokers } = sizeCluster(asked);
      expect(drain?.seconds ?? Infinity).toBeGreaterThanOrEqual(drainByBrokers?.seconds ?? Infinity);
    });
    fc.assert(property, options);
  });

  test('more load never needs fewer brokers', () => {
    const property = fc.property(questions, between(100, 500), (asked, percent) => {
      expect(sizeCluster(scaled(asked, percent / 100)).brokers).toBeGreaterThanOrEqual(sizeCluster(asked).brokers);
    });
    fc.assert(property, options);
  });

  test('the headroom is the load at which the plan needs another broker', () => {
    const property = fc.property(questions, (asked) => {
      const { brokers, headroom } = sizeCluster(asked);
      expect(sizeCluster(scaled(asked, headroom!.factor)).brokers).toBe(brokers);
      expect(sizeCluster(scaled(asked, headroom!.factor * 1.001)).brokers).toBeGreaterThan(brokers);
    });
    fc.assert(property, options);
  });
});

describe('units and the catalog', () => {
  test.each([
    ['100MB/s', 100e6],
    ['100 MiB/s', 100 * MIB],
    ['10Gbit/s', 1.25e9],
    ['10gbps', 1.25e9],
    ['1,000MB/s', 1e9],
    ['8.64TB/day', 100e6],
  ])('%s is a rate', (text, value) => expect(parseRate('--ingress', text)).toBeCloseTo(value));

  test.each(['100M', '100', '-5MB/s', '0MB/s', '100Mb/s', '100MB', '1e99MB/s', ''])('"%s" is not a rate', (text) => {
    expect(() => parseRate('--ingress', text)).toThrow(/^--ingress .*such as 100MB\/s/);
  });

  test('M is not a unit of time, but other spellings of minutes and other capitals are', () => {
    expect(() => durationSeconds('--retention', '1M')).toThrow(/^--retention 1M: .*1min.*30d/);
    const seconds = ['1m', '1 MIN', '1H', '1D', '1W'].map((text) => durationSeconds('--retention', text));
    expect(seconds).toEqual([60, 60, 3600, DAY, 7 * DAY]);
  });

  test('a size needs a unit', () => {
    expect([parseSize('--disk-size', '16tb'), parseSize('--memory', '1.5 GiB')]).toEqual([16e12, 1.5 * 2 ** 30]);
    expect(() => parseSize('--disk-size', '16T')).toThrow(/^--disk-size 16T: .*such as 16TB/);
  });

  test("a user's file adds instances, and an error names the field", () => {
    const rack = { cores: 24, memory: '128GiB', diskSize: '24TB', diskThroughput: '1GB/s', network: '25Gbit/s' };
    const { instances } = parseCatalog('f', { instances: { rack } }, CATALOG);
    expect([instances.get('rack')!.diskBytes, instances.has(DEFAULT_INSTANCE)]).toEqual([24e12, true]);
    expect(() => parseCatalog('f', { instances: { rack: { ...rack, ram: 1 } } })).toThrow('field instances.rack.ram');
    expect(() => parseCatalog('f', { instances: { rack: { ...rack, network: '25G' } } })).toThrow('rack: network 25G');
  });
});
