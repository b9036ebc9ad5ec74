import { Producer } from '@mqlab/core';
import { expect, test } from 'vitest';
import { BROKER_ADDRESS, withBroker, withCluster } from '../../sim-cluster/broker-testing.ts';

const broker = (seed: number): Promise<string> =>
  withBroker(
    {},
    async ({ ports, connect, restart }) => {
      (await connect({ clientId: 'released' })).close();
      const producer = new Producer(ports, { 'bootstrap.servers': `${BROKER_ADDRESS.host}:${BROKER_ADDRESS.port}` });
      await producer.send({ topic: 'orders', value: Buffer.from('first') });
      await restart();
      expect((await producer.send({ topic: 'orders', value: Buffer.from('second') })).offset).toBe(1);
      await producer.close();
    },
    seed,
  );

const cluster = (seed: number): Promise<string> =>
  withCluster(
    3,
    { 'default.replication.factor': '3' },
    async ({ ports, ids, bootstrap, kill, stop, start }) => {
      const producer = new Producer(ports, { 'bootstrap.servers': bootstrap() });
      await producer.send({ topic: 'orders', value: Buffer.from('first') });
      kill(ids[0]!);
      await start(ids[0]!);
      await stop(ids[1]!);
      expect((await producer.send({ topic: 'orders', value: Buffer.from('second') })).offset).toBe(1);
      await producer.close();
    },
    seed,
  );

test.each(Object.entries({ broker, cluster }))(
  'a test written for the simulated %s of release b5f3c82 still runs deterministically',
  async (_, run) => {
    const hash = await run(7);
    expect(await run(7)).toBe(hash);
    expect(await run(8)).not.toBe(hash);
  },
);

test('the deprecated withCluster() does not restart killed nodes when the test body ends', async () => {
  let lines: readonly string[] = [];
  let linesAtEnd = 0;
  await withCluster(3, {}, async ({ ids, kill, logged }) => {
    for (const id of ids) kill(id);
    lines = logged;
    linesAtEnd = logged.length;
  });
  expect(lines.slice(linesAtEnd)).toEqual([]);
});
