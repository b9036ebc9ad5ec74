import { once } from 'node:events';
import { connect } from 'node:net';
import { Redis } from 'ioredis';
import { describe, expect, onTestFinished, test } from 'vitest';
import { startRedis, whyNoRedis } from '../../../../kit/test/redis-server.ts';
import { proxied } from '../../rig/test/proxied.ts';
import { transientErrorsOf } from '../transient-errors.ts';
import { protocol } from './decoder.ts';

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
  test.for(['OFF', 'SKIP'])(
    'after CLIENT REPLY %s, a write fails without a reply, as a real one does',
    async (mode) => {
      const { url, admin, id, failNext, requests } = await open();
      const socket = connect(Number(new URL(url).port), '127.0.0.1');
      onTestFinished(() => void socket.destroy());
      const send = async (...commands: string[][]): Promise<string> => {
        const lines = commands.flatMap((words) => [
          `*${words.length}`,
          ...words.flatMap((each) => [`$${each.length}`, each]),
        ]);
        socket.write(`${lines.join('\r\n')}\r\n`);
        return String(await once(socket, 'data'));
      };
      const observe = async (): Promise<string[]> => [
        await send(['CLIENT', 'REPLY', mode], ['SET', id, '1'], mode === 'OFF' ? ['client', 'reply', 'on'] : ['PING']),
        await send(['EXISTS', id]),
      ];
      failNext('oom');
      const injected = await observe();
      expect(requests()).toMatchObject([{ unacknowledged: { setting: `CLIENT REPLY ${mode}` } }, { outcome: '0' }]);
      await admin.config('SET', 'maxmemory', 1);
      expect(await observe()).toEqual(injected);
    },
  );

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

    test('in a script, at its first write', async () => {
      const { client, admin, id, port, failNext } = await open();
      const body = "redis.call('GET', KEYS[1])\nreturn redis.call('INCR', KEYS[1])";
      const sha = String(await admin.script('LOAD', body));
      await admin.function('LOAD', `#!lua name=l\nredis.register_function('f', function(KEYS) ${body} end)`);
      const calls = [
        () => client.evalsha(sha, 1, id),
        () => client.eval(body, 1, id),
        () => client.eval(`#!lua\n${body}`, 1, id),
        () => client.eval("redis.pcall('INCR', KEYS[1]) return 7", 1, id),
        () => client.evalsha('0'.repeat(40), 1, id),
        () => client.fcall('f', 1, id),
        () => client.multi().get(id).eval(body, 1, id).exec(),
        () => client.multi().eval(body, 1, id).set(id, 1).exec(),
      ];
      const injected: string[] = [];
      for (const call of calls) {
        failNext(name);
        injected.push(String(await call().catch(String)));
      }
      await (name === 'oom' ? admin.config('SET', 'maxmemory', 1) : admin.replicaof('127.0.0.1', port));
      for (const [at, call] of calls.entries()) expect(injected[at]).toBe(String(await call().catch(String)));
      expect(await client.get(id)).toBe(null);
    });
  });

  test('each command gets the errors that its flags allow, and a script those of its commands', async () => {
    const { admin } = await open();
    const errorsOf = (...args: string[]): string[] =>
      ['oom', 'read-only'].filter((name) => {
        const session = protocol.open();
        const frame = `*${args.length}\r\n${args.map((each) => `$${each.length}\r\n${each}\r\n`).join('')}`;
        const request = session.readRequest(Buffer.from(frame))!;
        const error = transientErrorsOf({ protocol: 'redis', ...request }).find((each) => each.name === name);
        return error !== undefined && session.fail!([request], error);
      });
    for (const [name, , flags] of (await admin.call('COMMAND')) as [string, number, string[]][]) {
      if (!flags.includes('write') && !flags.includes('readonly')) continue;
      const errors = flags.includes('write') ? [...(flags.includes('denyoom') ? ['oom'] : []), 'read-only'] : [];
      const inScript = errorsOf('EVAL', `return redis.call('${name}', KEYS[1])`, '1', 'k');
      expect([name, errorsOf(name, 'k', '1', 'k'), inScript]).toEqual([name, errors, errors]);
    }
    expect(errorsOf('EVAL', 'local r = redis; r.call(ARGV[1])', '0')).toEqual(['oom', 'read-only']);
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
