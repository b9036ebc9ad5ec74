/**
 * A cluster node whose disk is full or broken. Other brokers take over within seconds, every record is accepted, and
 * the node rejoins once it has space.
 */
import { expect, test } from 'vitest';
import { Admin } from '../../client/admin/admin.ts';
import { Producer } from '../../client/producer/producer.ts';
import type { DiskOperation } from '../../ports/sim/disk.ts';
import { withCluster } from '../../sim-cluster/test-cluster.ts';

const PARTITIONS = 6;
/** Far below broker.session.timeout.ms, so failover does not depend on session expiry. */
const FAILOVER_MS_MAX = 5_000;
const SEPARATE_METADATA_DIR = { 'log.dirs': '/data', 'metadata.log.dir': '/meta' };

interface Case {
  readonly what: string;
  readonly settings: Readonly<Record<string, string>>;
  /** Paths on which nothing more can be written. */
  readonly isAffected: (path: string) => boolean;
  readonly code?: string;
  readonly exits: boolean;
}

const CASES: readonly Case[] = [
  { what: 'the whole disk is full', settings: {}, isAffected: () => true, exits: true },
  {
    what: 'the disk of the partition logs is full',
    settings: SEPARATE_METADATA_DIR,
    isAffected: (path) => path.startsWith('/data'),
    exits: true,
  },
  {
    what: 'the disk of the partition logs fails',
    settings: SEPARATE_METADATA_DIR,
    isAffected: (path) => path.startsWith('/data'),
    code: 'EIO',
    exits: true,
  },
  {
    what: 'the disk of the metadata is full',
    settings: SEPARATE_METADATA_DIR,
    isAffected: (path) => path.startsWith('/meta'),
    exits: true,
  },
  {
    what: 'one of three log dirs is full',
    settings: { 'log.dirs': '/a,/b,/c', 'metadata.log.dir': '/meta' },
    isAffected: (path) => path.startsWith('/b'),
    exits: false,
  },
];

const isWrite = ({ kind }: DiskOperation): boolean => kind === 'append' || kind === 'writeAt';

test.each(CASES.flatMap((each) => [true, false].map((isController) => ({ ...each, isController }))))(
  'sends succeed within 5 s and the node later rejoins the ISR when $what (on the active controller: $isController)',
  async ({ settings, isAffected, code = 'ENOSPC', exits, isController }) => {
    await withCluster(3, settings, async (cluster) => {
      const bootstrap = { 'bootstrap.servers': cluster.bootstrap };
      const admin = new Admin(cluster.ports, bootstrap);
      const configs = { 'min.insync.replicas': '2' };
      await admin.createTopics([{ name: 't', partitions: PARTITIONS, replicationFactor: 3, configs }]);
      const producer = new Producer(cluster.ports, bootstrap);
      const sendAll = (value: string) =>
        Promise.all(
          Array.from({ length: PARTITIONS }, (_, partition) => producer.send({ topic: 't', partition, value })),
        );
      await sendAll('before');
      const active = cluster.controller;
      const hit = isController ? active : cluster.ids.find((id) => id !== active)!;
      const { disk } = cluster.node(hit).process;
      disk.intercept = (operation) => (isWrite(operation) && isAffected(operation.path) ? { error: code } : undefined);
      for (let i = 0; i < 3; i++) {
        const beganMs = cluster.world.timeMs;
        await sendAll(`while ${i}`);
        expect(cluster.world.timeMs - beganMs, cluster.lastLines()).toBeLessThan(FAILOVER_MS_MAX);
      }
      await cluster.wait(5_000);
      expect(cluster.node(hit).process.alive, cluster.lastLines()).toBe(!exits);
      if (exits) expect(cluster.logged.join('\n')).toMatch(new RegExp(`${hit}: fatal error on this node: .*${code}`));
      disk.intercept = null;
      if (!exits) await cluster.stop(hit);
      await cluster.start(hit);
      await cluster.until(async () => {
        const [topic] = await admin.describeTopics(['t']);
        return topic!.partitions.every(({ isr }) => isr.length === 3);
      });
      await sendAll('after');
      await producer.close();
      await admin.close();
    });
  },
);

test.each([1, 3])(
  'in a cluster of %i, a broker with a full disk completes its shutdown, and has all records after the restart',
  async (brokers) => {
    await withCluster(brokers, {}, async (cluster) => {
      const servers = { 'bootstrap.servers': cluster.bootstrap };
      const admin = new Admin(cluster.ports, servers);
      await admin.createTopics([{ name: 't', partitions: 1, replicationFactor: brokers }]);
      const producer = new Producer(cluster.ports, servers);
      await producer.send({ topic: 't', value: 'a' });
      cluster.fillDisk(1);
      await cluster.stop(1);
      expect(cluster.lastLines()).toMatch(
        /1: failed to close the metadata log cleanly; it will be recovered on the next start: .*ENOSPC/,
      );
      cluster.freeDisk(1);
      await cluster.start(1);
      await producer.send({ topic: 't', value: 'b' });
      expect((await admin.listOffsets([{ topic: 't', partition: 0, timestamp: -1 }])).get('t-0')).toMatchObject({
        offset: 2,
      });
      await producer.close();
      await admin.close();
    });
  },
);

test('a broker that starts without free file descriptors completes its startup once they become available', async () => {
  await withCluster(2, {}, async (cluster) => {
    cluster.kill(1);
    cluster.node(1).process.restart();
    cluster.limitHandles(1, 0);
    const started = cluster.start(1);
    await cluster.wait(20);
    cluster.limitHandles(1, null);
    await started;
  });
});
