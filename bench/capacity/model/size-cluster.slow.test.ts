import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { anyQuestion, between, question } from '../test/questions.ts';
import { CATALOG, DEFAULT_INSTANCE, parseCatalog } from './catalog.ts';
import { partitionsOf } from './demand.ts';
import { type Question, scaled } from './question.ts';
import { assessCluster, sizeCluster } from './size-cluster.ts';

const DAY = 86_400;

describe('formulas', () => {
  test('tiered storage keeps one remote copy, and the uploads use the network', () => {
    const { demand } = sizeCluster(question({ localRetentionSeconds: DAY }));
    expect([demand.retainedBytes, demand.tieredBytes]).toEqual([300e6 * DAY, 700e6 * DAY]);
    expect(demand.peak.outbound).toBe(400e6);
  });

  test('the times to rebuild a broker and to drain consumer lag are computed from the bandwidth that the normal load leaves free', () => {
    const plan = assessCluster(question({ retentionSeconds: 1000 }, { networkBytesPerSecond: 300e6 }), 3);
    expect(plan.rebuild).toEqual({ bytes: 100e9, seconds: 500, limitedBy: 'network' });
    expect(plan.drainByBrokers).toEqual({ bytes: 360e9, seconds: 600, limitedBy: 'network' });
    // 18 partitions at 10 MB/s leave 80 MB/s.
    expect(plan.drain).toEqual({ bytes: 360e9, seconds: 4500, limitedBy: 'consumers' });
    expect(assessCluster(question({}, { networkBytesPerSecond: 100e6 }), 3).rebuild!.seconds).toBeNull();
  });

  test('free replication leaves only the traffic of clients in the cross-zone cost', () => {
    const cost = (freeReplication: boolean): number =>
      sizeCluster(question({}, { freeReplication }, { zones: 3 })).cost.crossZone;
    expect(cost(true) / cost(false)).toBeCloseTo((2 / 3 + 2 / 3) / (2 / 3 + 2 + 2 / 3));
  });

  test('3,000 tiny topics get about one partition each, instead of one per broker', () => {
    const one = question({ bytesPerSecond: 1000 }, { partitionsMax: 4000 });
    const plan = sizeCluster({ ...one, topics: Array(3000).fill(one.topics[0]) });
    expect([plan.brokers, plan.partitions]).toEqual([3, 3002]);
  });

  test('a slow consumer (10 ms per record) determines the partition count and the time to drain lag', () => {
    const plan = sizeCluster(question({ bytesPerSecond: 1024 * 6000, consumerMsPerRecord: 10 }));
    expect([plan.demand.topics[0]!.consumers, plan.partitions]).toEqual([100, 102]);
    // With 100 consumers, two would have two partitions each and fall behind. So the group has 102.
    expect(plan.drain).toMatchObject({
      seconds: expect.closeTo((6000 * 3600) / (10_200 - 6000)),
      limitedBy: 'consumers',
    });
  });

  test('consumer lag that exceeds the page cache adds reads to the required disk throughput', () => {
    const asked = question({}, { memoryBytes: 6 * 2 ** 30 + 22.5e9 });
    expect(assessCluster(asked, 3).constraints[1]!.demand).toBeCloseTo((300e6 + 50e6) / 2);
  });

  test('for every load from 1 to 200 MB/s, there are enough partitions to drain an hour of lag in 1.5 hours', () => {
    for (let megabytes = 1; megabytes <= 200; megabytes++)
      expect(sizeCluster(question({ bytesPerSecond: megabytes * 1e6 })).drain!.seconds).toBeLessThan(1.501 * 3600);
  });

  test('with the disks fully utilized, the broker rebuild time and the lag drain time are null (never)', () => {
    const asked = question(
      {},
      { diskBytesPerSecond: 100e6 * (1 + 1e-9), memoryBytes: 1e9 },
      { tolerate: 0, lagSeconds: 0 },
    );
    const { rebuild, drain } = assessCluster(asked, 3);
    expect([rebuild!.seconds, drain!.seconds]).toEqual([null, null]);
  });

  test('retention.bytes limits each partition, and a compacted log is at most twice its keys', () => {
    const retained = (topic: object): number => sizeCluster(question(topic)).demand.retainedBytes;
    expect(retained({ retentionBytes: 10e9, partitions: 12 })).toBe(3 * 120e9);
    expect(retained({ retentionBytes: 10e9, partitions: 12, retentionSeconds: 60 })).toBe(3 * 6e9);
    expect(retained({ compactedBytes: 50e9, isUnlimited: true })).toBe(3 * 100e9);
    expect(retained({ compactedBytes: 50e9, isUnlimited: true, bytesPerSecond: 0 })).toBe(3 * 50e9);
    expect(assessCluster(question({ compactedBytes: 50e9 }), 3).constraints[1]!.demand).toBe((300e6 * 5) / 2);
  });
});

describe('properties', () => {
  const options = { seed: 34, numRuns: 300 };
  const allHold = (asked: Question, brokers: number): boolean =>
    assessCluster(asked, brokers).constraints.every(({ holds }) => holds);

  test('the recommended broker count satisfies every constraint, and one broker fewer per zone does not', () => {
    const property = fc.property(anyQuestion, (asked) => {
      const { brokers } = sizeCluster(asked);
      expect(brokers % asked.zones).toBe(0);
      expect(allHold(asked, brokers)).toBe(true);
      if (brokers > asked.zones) expect(allHold(asked, brokers - asked.zones)).toBe(false);
    });
    fc.assert(property, options);
  });

  test('a partition fills at most a tenth of a disk, and every broker leads an equal share of each large topic', () => {
    const property = fc.property(anyQuestion, (asked) => {
      const { brokers, demand, partitions } = sizeCluster(asked);
      expect(partitions).toBeGreaterThanOrEqual(brokers);
      for (const each of demand.topics) {
        const count = partitionsOf(each, brokers);
        expect(each.localBytes / count).toBeLessThanOrEqual(asked.hardware.diskBytes * 0.100001);
        if (each.localBytes * each.topic.replicas < demand.retainedBytes * 0.05) continue;
        // Only the brokers' partition limit prevents rounding up, and only if the spread stays nearly even.
        expect(Math.ceil(count / brokers) / (count / brokers)).toBeLessThanOrEqual(each.isUnrounded ? 1.25 : 1);
      }
    });
    fc.assert(property, options);
  });

  test('the lag drain time is never shorter than the brokers’ spare bandwidth allows', () => {
    const property = fc.property(anyQuestion, (asked) => {
      const { drain, drainByBrokers } = sizeCluster(asked);
      expect(drain?.seconds ?? Infinity).toBeGreaterThanOrEqual(drainByBrokers?.seconds ?? Infinity);
    });
    fc.assert(property, options);
  });

  test('more load never needs fewer brokers', () => {
    const property = fc.property(anyQuestion, between(100, 500), (asked, percent) => {
      expect(sizeCluster(scaled(asked, percent / 100)).brokers).toBeGreaterThanOrEqual(sizeCluster(asked).brokers);
    });
    fc.assert(property, options);
  });

  test('scaling the load by the reported headroom keeps the broker count, and 0.1 % more raises it', () => {
    const property = fc.property(anyQuestion, (asked) => {
      const { brokers, headroom } = sizeCluster(asked);
      expect(sizeCluster(scaled(asked, headroom!.factor)).brokers).toBe(brokers);
      expect(sizeCluster(scaled(asked, headroom!.factor * 1.001)).brokers).toBeGreaterThan(brokers);
    });
    fc.assert(property, options);
  });
});

describe('the instance type catalog', () => {
  test("parseCatalog() adds a user's instance types to the built-in ones, and names an unknown or invalid field", () => {
    const rack = { cores: 24, memory: '128GiB', diskSize: '24TB', diskThroughput: '1GB/s', network: '25Gbit/s' };
    const { instances } = parseCatalog('f', { instances: { rack } }, CATALOG);
    expect([instances.get('rack')!.diskBytes, instances.has(DEFAULT_INSTANCE)]).toEqual([24e12, true]);
    expect(() => parseCatalog('f', { instances: { rack: { ...rack, ram: 1 } } })).toThrow('field instances.rack.ram');
    expect(() => parseCatalog('f', { instances: { rack: { ...rack, network: '25' } } })).toThrow('rack: network 25:');
  });
});
