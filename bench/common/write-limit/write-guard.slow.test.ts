import { createHash } from 'node:crypto';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { AdminCalls } from '@mqlab/core/client/admin/admin-calls.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { type SimTestCluster, withCluster } from '@mqlab/core/sim-cluster/test-cluster.ts';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { admission, isOpen } from './budget.ts';
import { type ClusterSpace, limitOf, type WriteLimit } from './limit.ts';
import { WriteGuard } from './write-guard.ts';

const DISK_BYTES = 50e6;
const TOPIC = 'load';
const noise = (seed: number, outputLength: number): Buffer =>
  createHash('shake256', { outputLength }).update(String(seed)).digest();

interface Scene {
  readonly cluster: SimTestCluster;
  readonly admin: Admin;
  readonly guard: WriteGuard;
  readonly servers: { readonly 'bootstrap.servers': string };
}

function withGuard(choose: (space: ClusterSpace) => WriteLimit, use: (scene: Scene) => Promise<void>, settings = {}) {
  const run = async (cluster: SimTestCluster): Promise<void> => {
    const servers = { 'bootstrap.servers': cluster.bootstrap };
    const admin = new Admin(cluster.ports, servers);
    const guard = await WriteGuard.open(new AdminCalls(cluster.ports, servers), choose);
    try {
      await use({ cluster, admin, guard, servers });
    } finally {
      await Promise.all([guard.close(), admin.close()]);
    }
  };
  return withCluster(3, settings, run, { diskBytes: DISK_BYTES });
}

/** Returns the size of the topic in each directory, in the order of the limit's disks. */
async function heldBytes({ admin, guard, cluster }: Scene): Promise<number[]> {
  const byBroker = await admin.describeLogDirs([...cluster.ids], { topics: [TOPIC] });
  return guard.budget.limit.disks.map(({ disk }) => {
    const { replicas } = byBroker.get(String(disk.broker))!.find(({ path }) => path === disk.path)!;
    return replicas.reduce((total, { sizeBytes }) => total + sizeBytes, 0);
  });
}

const loads = fc.record({
  recordBytes: fc.constantFrom(1, 30, 400, 5000),
  randomShare: fc.constantFrom(0, 0.3, 1),
  /** No keys, a hot key, or many. */
  keys: fc.constantFrom(0, 1, 1000),
  partitions: fc.integer({ min: 1, max: 7 }),
  replicas: fc.integer({ min: 1, max: 3 }),
  codec: fc.constantFrom('none', 'gzip', 'snappy', 'lz4', 'zstd'),
  brokerCodec: fc.constantFrom('producer', 'producer', 'uncompressed', 'snappy'),
  batchBytes: fc.constantFrom(1, 2000),
  /** Without idempotence, a retry after a lost connection is stored twice. */
  isIdempotent: fc.boolean(),
  directories: fc.constantFrom('/a', '/a,/b'),
  totalBytes: fc.integer({ min: 20_000, max: 60_000 }),
  diskBytes: fc.array(fc.integer({ min: 8000, max: 40_000 }), { minLength: 6, maxLength: 6 }),
});

test('producers that never stop leave every disk and the total within the limit, whatever they send', async () => {
  const property = fc.asyncProperty(loads, async (load) => {
    const choose = (space: ClusterSpace): WriteLimit => ({
      total: { bytes: load.totalBytes, source: 'total' },
      disks: limitOf(space).disks.map((each, at) => ({ ...each, bytes: load.diskBytes[at]! })),
    });
    const write = async (scene: Scene): Promise<void> => {
      const { cluster, admin, guard, servers } = scene;
      const configs = { 'compression.type': load.brokerCodec };
      await admin.createTopics([
        { name: TOPIC, partitions: load.partitions, replicationFactor: load.replicas, configs },
      ]);
      const budget = await guard.place([TOPIC]);
      const placed = budget.placement.get(TOPIC)!;
      expect(placed.mayBeRecompressed).toBe(load.brokerCodec !== 'producer');
      expect(placed.partitions.map(({ disks }) => disks.length)).toEqual(Array(load.partitions).fill(load.replicas));
      const config = {
        'batch.size': load.batchBytes,
        'compression.type': load.codec,
        'enable.idempotence': load.isIdempotent,
      };
      const producers = [1, 2].map(
        () => new Producer(cluster.ports, { ...servers, ...config }, { admitBatch: admission(budget) }),
      );
      const errors = new Set<string>();
      for (let sent = 0; errors.size === 0;) {
        for (let end = sent + 40; sent < end; sent++) {
          const value = Buffer.alloc(load.recordBytes);
          noise(sent, Math.ceil(load.recordBytes * load.randomShare)).copy(value);
          const key = load.keys === 0 ? null : `key-${sent % load.keys}`;
          producers[sent % 2]!.send({ topic: TOPIC, key, value }, (error) => void (error && errors.add(error.kind)));
        }
        await Promise.all(producers.map((each) => each.flush()));
      }
      await Promise.all(producers.map((each) => each.close()));
      expect([...errors]).toEqual(['POLICY_VIOLATION']);
      expect(guard.stopReason).toMatch(/^it reached its limit of /);
      const held = await heldBytes(scene);
      expect(held).toHaveLength(3 * load.directories.split(',').length);
      for (const [at, bytes] of held.entries()) expect(bytes).toBeLessThanOrEqual(load.diskBytes[at]!);
      const total = held.reduce((a, b) => a + b);
      expect(total).toBeGreaterThan(0);
      expect(total).toBeLessThanOrEqual(load.totalBytes);
      const largest = [...(await guard.logSizes())!.values()];
      expect(largest.reduce((a, b) => a + b) * load.replicas).toBe(total);
    };
    await withGuard(choose, write, { 'log.dirs': load.directories });
  });
  await fc.assert(property, { numRuns: 25 });
});

test('a retry is charged again, because the broker may store it twice', () =>
  withGuard(
    (space) => limitOf(space, { bytes: 15_000, source: '--max-bytes' }),
    async (scene) => {
      const { cluster, admin, guard, servers } = scene;
      await admin.createTopics([{ name: TOPIC, assignments: [[1, 2]] }]);
      const config = { ...servers, 'enable.idempotence': false, 'request.timeout.ms': 500 };
      const producer = new Producer(cluster.ports, config, { admitBatch: admission(await guard.place([TOPIC])) });
      await producer.send({ topic: TOPIC, value: '' });
      // The leader appends each attempt, and times out while it waits for this follower.
      cluster.kill(2);
      await expect(producer.send({ topic: TOPIC, value: noise(1, 3000) })).rejects.toMatchObject({
        kind: 'POLICY_VIOLATION',
        outcome: 'unknown',
      });
      await producer.close();
      await cluster.recover();
      const held = (await heldBytes(scene)).reduce((a, b) => a + b);
      expect(held).toBeGreaterThan(4 * 3000);
      expect(held).toBeLessThanOrEqual(15_000);
    },
  ));

test("another client that fills a disk stops the run, and the run's budget admits no other topic", () =>
  withGuard(
    (space) => {
      const limit = limitOf(space);
      return { ...limit, disks: limit.disks.map((each) => ({ ...each, usableBytesMin: each.disk.usableBytes - 5e5 })) };
    },
    async ({ cluster, admin, guard, servers }) => {
      await admin.createTopics([{ name: 'other', assignments: [[2]] }]);
      expect(admission(guard.budget)({ topic: 'other', partition: 0, bytes: 1, uncompressedBytes: 1 })).toBe(false);
      await guard.checkFreeSpace();
      expect(guard.stopReason).toBeNull();
      const producer = new Producer(cluster.ports, servers);
      await producer.send({ topic: 'other', value: Buffer.alloc(9e5) });
      await producer.close();
      await guard.checkFreeSpace();
      expect(isOpen(guard.budget)).toBe(false);
      expect(() => guard.checkRunning()).toThrow(/because the free space of \S+ on broker 2 fell from/);
    },
  ));
