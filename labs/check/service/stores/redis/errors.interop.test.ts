import { Redis } from 'ioredis';
import { describe, expect, onTestFinished, test } from 'vitest';
import { startRedis, whyNoRedis } from '../../../../kit/test/redis-server.ts';
import { proxied } from '../../rig/test/proxied.ts';

async function open() {
  const server = await startRedis();
  const rig = await proxied(server.url);
  const [client, admin] = [new Redis(rig.url), new Redis(server.url)];
  onTestFinished(() => {
    client.disconnect();
    admin.disconnect();
    return server.stop();
  });
  await client.ping();
  return { ...rig, client, admin, port: server.port };
}

describe.skipIf(whyNoRedis() !== null)('Redis', () => {
  describe.for(['oom', 'read-only'])('an injected %s error equals the real one', (name) => {
    test.for(['a pipeline', 'a transaction', 'EXEC'])('in %s', async (where) => {
      const { client, admin, id, port, failNext, message, requests } = await open();
      const send = (): Promise<unknown> => {
        if (where === 'EXEC') return client.call('EXEC');
        return (where === 'a pipeline' ? client.pipeline() : client.multi())
          .get(id)
          .set(id, 1)
          .exists(id)
          .incr(id)
          .exec();
      };
      const observe = async (prepare: () => unknown): Promise<unknown[]> => {
        if (where === 'EXEC') await client.call('MULTI').then(() => client.set(id, 1));
        await prepare();
        const result = await send().catch((error) => [error, error.previousErrors]);
        return [String(result), requests().at(-1)!.outcome, await client.get(id)];
      };
      const cause = () => (name === 'oom' ? admin.config('SET', 'maxmemory', 1) : admin.replicaof('127.0.0.1', port));
      expect(await observe(() => failNext(name))).toEqual(await observe(cause));
      expect(message.writes).toEqual([]);
    });
  });

  test('LOADING also rejects a read, 30 times', async () => {
    const { client, id, failNext } = await open();
    for (let attempt = 0; attempt < 30; attempt++) {
      failNext('loading');
      await expect(client.get(id)).rejects.toThrow('LOADING Redis is loading the dataset in memory');
    }
    expect(await client.incr(id)).toBe(1);
  });
});
