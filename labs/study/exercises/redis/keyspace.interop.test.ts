import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { skipped } from '../../../../core/test/foreign/harness.ts';
import { EXERCISES } from '../catalog.ts';
import { SALE_WORDS } from '../sale/words.ts';
import { createWorkspace } from '../workspace.ts';
import { openKeyspace } from './keyspace.ts';
import { isRedisInstalled, startOwnRedis } from './server.ts';

const CLI = join(import.meta.dirname, '../../../../core/cli/mqlab.js');
const TITLE = "a learner's Redis is left as it was";
const MS_MAX = 240_000;

describe.skipIf(!isRedisInstalled() && skipped(TITLE, SALE_WORDS.en.noServer))(TITLE, { timeout: MS_MAX }, () => {
  let directory: string;
  let server: Awaited<ReturnType<typeof startOwnRedis>>;
  let owner: Redis;
  let url: string;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'mqlab-keyspace-'));
    server = await startOwnRedis(directory);
    url = `${server.url}/3`;
    owner = new Redis(url);
    await owner.mset('stock:item-1', 'mine', 'mqlab-other:1', 'mine');
    await owner.call('ACL', 'SETUSER', 'app', 'on', '>p@ss', '~*', '+@all', '-acl');
  }, MS_MAX);

  afterEach(async () => {
    expect(await owner.mget('stock:item-1', 'mqlab-other:1')).toEqual(['mine', 'mine']);
    expect((await owner.info('keyspace')).match(/db\d+:keys=\d+,expires=\d+/g)).toEqual(['db3:keys=2,expires=0']);
    expect(await owner.call('ACL', 'USERS')).toEqual(['app', 'default']);
  });

  afterAll(async () => {
    owner.disconnect();
    await server.close();
    rmSync(directory, { recursive: true });
  });

  test('after a service has forgotten its prefix, flushed, or used its usual password', async () => {
    const keyspace = await openKeyspace(url);
    const service = new Redis(`${keyspace.url}/1`);
    const own = `${keyspace.prefix}buyers`;
    await service.eval("redis.call('SADD', KEYS[1], 'a')", 1, own);
    expect(await owner.smembers(own)).toEqual(['a']);
    for (const [command, ...args] of [
      ['AUTH', 'app', 'p@ss'],
      ['HELLO', '2', 'auth', 'app', 'p@ss'],
      ['RESET'],
      ['SET', 'stock:item-1', '100'],
      ['DEL', 'mqlab-other:1'],
      ['RENAME', own, 'stock:item-1'],
      ['MOVE', own, '0'],
      ['EVAL', "redis.call('DEL', 'stock:' .. ARGV[1])", '0', 'item-1'],
      ['EVAL', "redis.call('SELECT', 0) redis.call('SET', KEYS[1], 1)", '1', own],
      ['PUBLISH', 'orders', 'a'],
      ['SCRIPT', 'FLUSH'],
      ['FLUSHDB'],
      ['FLUSHALL'],
    ])
      await expect(service.call(command!, ...args), command).rejects.toThrow(
        /NOPERM|NO-PASSWORD|can't (access|run)|ACL/,
      );
    service.disconnect();
    await keyspace.close();
  });

  test('if the account cannot create a user', async () => {
    await expect(openKeyspace(url.replace('//', '//app:p%40ss@'))).rejects.toThrow('NOPERM');
  });

  test('if new keys could evict others', async () => {
    await owner.config('SET', 'maxmemory', '1gb');
    await owner.config('SET', 'maxmemory-policy', 'allkeys-lru');
    await expect(openKeyspace(url)).rejects.toThrow('could evict');
    await owner.config('SET', 'maxmemory', '0');
  });

  test('after Ctrl-C during a check', async () => {
    const exercise = EXERCISES.find(({ hasRedis }) => hasRedis)!;
    createWorkspace({ directory, exercise, language: 'node', lang: 'en', hints: 0 });
    const service = `const { port } = new URL(process.env.REDIS_URL);
      const socket = net.connect(port, '127.0.0.1');
      setInterval(() => {
        const key = process.env.REDIS_PREFIX + 'written:' + Date.now();
        socket.write(['*2', '$4', 'INCR', '$' + key.length, key, ''].join('\\r\\n'));
      }, 10)`;
    const args = ['exercise', 'check', directory, '--jobs=1', `--redis=${url}`, '--', process.execPath, '-e', service];
    const check = spawn(process.execPath, [CLI, ...args], { stdio: 'ignore' });
    onTestFinished(() => void check.kill('SIGKILL'));
    await expect.poll(() => owner.keys('*:written:*'), { timeout: MS_MAX / 2 }).not.toEqual([]);
    check.kill('SIGINT');
    await once(check, 'exit');
  });
});
