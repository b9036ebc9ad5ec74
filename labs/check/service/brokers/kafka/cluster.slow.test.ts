import { startBroker } from '@mqlab/core/testing/test-cluster.ts';
import { expect, test } from 'vitest';
import { Rig } from '../../rig/rig.ts';
import { settingsOf } from '../../setup/settings.ts';
import type { KafkaBroker } from './broker.ts';
import { Cluster } from './cluster.ts';

test.for(['the embedded broker', '--bootstrap-server'])(
  'declared topics get their partitions and configs with %s',
  async (kind, context) => {
    const broker = kind === '--bootstrap-server' ? await startBroker({}) : undefined;
    context.onTestFinished(() => broker?.stop());
    const options = {
      command: 'app',
      isolate: false,
      topic: 'orders',
      effectsTopic: 'invoices',
      bootstrapServer: broker?.bootstrapServers,
    };
    const topics = ['orders:3', 'audit', { name: 'invoices', configs: { 'cleanup.policy': 'compact' } }, 'invoices:4'];
    const rig = await Rig.open(settingsOf({ ...options, topics }));
    try {
      const { cluster } = rig.broker as KafkaBroker;
      expect(await Promise.all(['orders', 'audit', 'invoices'].map((name) => cluster.partitionCount(name)))).toEqual([
        3, 1, 4,
      ]);
      // Only a compacted topic rejects a record without a key.
      const keyless = [{ key: null as never, value: 'a', headers: undefined as never, partition: 0 }];
      expect(await cluster.produce('audit', keyless)).toEqual([0]);
      await expect(cluster.produce('invoices', keyless)).rejects.toThrow(/INVALID_RECORD|key/);
    } finally {
      await rig.close();
    }
    const invalid = settingsOf({ ...options, topics: [{ name: 'a', configs: { 'cleanup.polcy': 'compact' } }] });
    await expect(Rig.open(invalid)).rejects.toThrow(/Cannot create topics.*cleanup\.polcy/);
  },
);

test("a note names the configs that only the user's topic has", async (context) => {
  const broker = await startBroker({});
  context.onTestFinished(() => broker.stop());
  const cluster = await Cluster.open(
    settingsOf({ command: 'app', bootstrapServer: broker.bootstrapServers, topic: 'a', effectsHttp: true }),
  );
  context.onTestFinished(() => cluster.close());
  const configs = { 'retention.ms': '60000' };
  await cluster.admin.createTopics([
    { name: 'orders', partitions: 1, replicationFactor: 1, configs: { ...configs, 'cleanup.policy': 'compact' } },
  ]);
  await cluster.prepare(new Map([['missing', 1]]), [{ name: 'orders', configs }]);
  expect([...cluster.notes]).toEqual([expect.stringMatching(/topic orders .* lacks: cleanup.policy=compact\. /)]);
});
