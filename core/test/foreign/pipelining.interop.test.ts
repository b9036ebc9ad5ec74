// librdkafka on three brokers, whose leader is killed while it holds several Produce requests of one connection.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ListOffsets } from '../../protocol/messages/02-list-offsets.ts';
import { KillableCluster } from '../failover/cluster.ts';
import { differentReplicas } from '../failover/folders.ts';
import { eventually, owned, skipped } from './harness.ts';
import { pythonMissing, runPython } from './python.ts';

const TOPICS = ['idempotent', 'transactional'];
/** Each request has one record, and one more offset may belong to a transaction marker. */
const OUTSTANDING_MIN = 3;
const [CONSUMER, FOLLOWER] = [-1, 0];
const missing = pythonMissing('confluent_kafka');

describe.skipIf(!owned || (missing !== undefined && skipped('pipelining', missing)))(
  'pipelined Produce requests',
  () => {
    test('no record is lost, duplicated or reordered by a leader change or a quota', async () => {
      const cluster = await KillableCluster.start(3, {
        'broker.session.timeout.ms': '3000',
        'broker.heartbeat.interval.ms': '300',
        'offsets.topic.num.partitions': '1',
        'transaction.state.log.num.partitions': '1',
      });
      onTestFinished(() => cluster.stopAll().finally(() => cluster.remove()));
      const { admin } = cluster;
      const configs = { 'min.insync.replicas': '2' };
      await admin.createTopics(TOPICS.map((name) => ({ name, assignments: [[1, 2, 3]], configs })));

      const endOf = async (leader: number, name: string, replicaId: number) => {
        const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: -1 }] }];
        const response = await admin.calls.atBroker(leader, ListOffsets, { replicaId, topics });
        return response.topics[0]!.partitions[0]!.offset;
      };
      /** Resolves when the ISR is full and records are being acknowledged. */
      const healthyLeaderOf = async (name: string) =>
        eventually(
          `${name} is replicated and written`,
          async () => {
            const { leader, isr } = (await admin.describeTopics([name]))[0]!.partitions[0]!;
            if (isr.length < 3) return false;
            const before = await endOf(leader, name, CONSUMER).catch(() => -1);
            await sleep(200);
            return before > 0 && (await endOf(leader, name, CONSUMER).catch(() => -1)) > before && leader;
          },
          40_000,
        );
      const killLeaderOf = (name: string) =>
        eventually(
          `several requests for ${name} are outstanding`,
          async () => {
            const leader = await healthyLeaderOf(name);
            const isKilled = await cluster.whilePaused((leader % 3) + 1, async () => {
              await sleep(300);
              const unacknowledged = (await endOf(leader, name, FOLLOWER)) - (await endOf(leader, name, CONSUMER));
              if (unacknowledged >= OUTSTANDING_MIN) await cluster.kill(leader);
              return unacknowledged >= OUTSTANDING_MIN;
            });
            if (isKilled) await cluster.restart(leader);
            return isKilled;
          },
          60_000,
        );

      const stopFile = join(cluster.directory, 'stop');
      const results = runPython('pipelined_producers.py', cluster.bootstrap, stopFile);
      try {
        for (const name of TOPICS) await killLeaderOf(name);
        for (const producer_byte_rate of [2000, null]) {
          await admin.alterClientQuotas([{ type: 'client-id', name: null }], { producer_byte_rate });
          await sleep(1000);
        }
        for (const name of TOPICS) await healthyLeaderOf(name);
      } finally {
        writeFileSync(stopFile, '');
        await Promise.allSettled([results]);
      }
      expect((await results).map(({ error }) => error)).toEqual([null, null]);
      const logDirs = cluster.ids.map((id) => cluster.logDir(id));
      expect(TOPICS.flatMap((name) => differentReplicas(logDirs, name, 1))).toEqual([]);
    });
  },
);
