import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import pg from 'pg';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { startPostgres, whyNoPostgres } from '../../../kit/postgres-server.ts';
import { type RedisServer, startRedis, whyNoRedis } from '../../../kit/test/redis-server.ts';
import { checkService } from '../check-service.ts';
import type { ServiceCheck } from '../options.ts';
import { guarded } from '../stores/test/guarded.ts';
import { directoryFor } from '../test/checks.ts';

const POP = "return(redis.call('lpop',KEYS[1]..':list'))";
/** The proxy never sees the source of these. */
const [CACHED_POP, CACHED_PUSH] = [`${POP}--`, "return(redis.call('rpush',KEYS[1],ARGV[1]))"];
const sha = (source: string): string => createHash('sha1').update(source).digest('hex');
const WAIT = { timeout: 60_000 };

/** Runs commands that are separated by semicolons, and returns the last reply. */
async function run(client: Redis, commands: string): Promise<unknown> {
  let reply: unknown;
  for (const [name, ...args] of commands.split('; ').map((each) => each.split(' ')))
    reply = await client.call(name!, args);
  return reply;
}

describe.skipIf(whyNoRedis() !== null)('Redis', () => {
  let server: RedisServer;
  let admin: Redis;
  beforeAll(async () => {
    server = await startRedis();
    admin = new Redis(server.url);
    await run(admin, `SCRIPT LOAD ${CACHED_POP}; SCRIPT LOAD ${CACHED_PUSH}; CONFIG SET requirepass hunter2`);
  });
  afterAll(() => {
    admin.disconnect();
    return server.stop();
  });
  beforeEach(async () => {
    await run(admin, 'FLUSHALL; SELECT 3; RPUSH q:other a; SELECT 0; RPUSH q:list a b; ZADD q:due 5 a; SADD q:set a');
    await run(admin, 'XADD q:stream * task a; XGROUP CREATE q:stream g 0; XGROUP CREATE q:stream done $');
    await run(admin, 'XGROUP CREATE q:stream pending 0; XREADGROUP GROUP pending c STREAMS q:stream >');
  });
  const writes = async () => /rdb_changes_since_last_save:\d+/.exec(await admin.info('persistence'))![0];

  async function open(options: ServiceCheck = {}) {
    const rig = await guarded(server.url.replace('//', '//:hunter2@'), options);
    const client = new Redis(rig.url, { retryStrategy: () => null }).on('error', () => {});
    onTestFinished(() => client.disconnect());
    return { ...rig, client, tasks: rig.data.tasks };
  }

  async function expectRefusal({ client, guards }: Awaited<ReturnType<typeof open>>, commands: string): Promise<void> {
    const before = await writes();
    await expect(run(client, commands)).rejects.toThrow('Connection is closed');
    expect(guards.refusal).toMatch(/^The service uses DB as a task queue, and q:\w+ has entries/);
    expect(await writes()).toBe(before);
  }

  test.for([
    'BRPOP empty q:list 0',
    'MULTI; lpop q:list; EXEC',
    'BLMOVE q:list mine LEFT RIGHT 1',
    'BLMPOP 1 2 empty q:list LEFT',
    'LTRIM q:list 10 -1',
    'SELECT 3; RPOP q:other',
    'BZPOPMIN q:due 1',
    'ZRANGEBYSCORE q:due -inf 1800000000000',
    'XREADGROUP GROUP g c BLOCK 10 STREAMS q:stream >',
    'XAUTOCLAIM q:stream pending d 0 0',
    `EVAL ${POP} 1 q`,
    "EVAL return(redis.call('rpop','q:list')) 0",
    `EVALSHA ${sha(CACHED_POP)} 1 q`,
  ])('%s takes no waiting task, before or after the service is up', async (commands) => {
    await expectRefusal(await open(), commands);
    const rig = await open();
    rig.tasks.begin();
    await expectRefusal(rig, commands);
  });

  test.for(['SPOP q:set', 'LINDEX q:list 0; LREM q:list 1 a'])('%s without a message is rejected', async (commands) =>
    expectRefusal(await open(), commands),
  );

  test.for([
    ['-scan', `EVAL ${POP} 1 q`],
    ['-dbsize', `EVAL ${POP} 1 q`],
    ['-scan', `EVALSHA ${sha(CACHED_POP)} 1 q`],
    ['-type', 'RPOP q:list'],
    ['resetkeys ~other', 'RPOP q:list'],
    ['off', `EVAL ${POP} 1 q`],
  ])('with the reader ACL %s, %s takes no waiting task', async ([rules, commands]) => {
    await run(admin, `ACL SETUSER reader reset on >pw ~* +@all ${rules}`);
    const rig = await open({ readers: { DB: server.url.replace('//', '//reader:pw@') } });
    await run(rig.client, 'PING');
    rig.tasks.begin();
    await expect(run(rig.client, commands!)).rejects.toThrow('Connection is closed');
    expect(rig.guards.refusal).toMatch(/^Cannot guard DB.*NOPERM|as a task queue/);
    expect(await admin.llen('q:list')).toBe(2);
  });

  test('a script is forwarded if mqlab can read the server by then', async () => {
    await run(admin, 'ACL SETUSER reader reset on >pw ~* +@all -dbsize');
    const { client } = await open({ readers: { DB: server.url.replace('//', '//reader:pw@') } });
    await run(admin, 'ACL SETUSER reader +dbsize');
    expect(await run(client, `EVAL ${POP} 1 empty`)).toBeNull();
  });

  test.for(['', 'redis://'])('%sHOST:PORT is guarded if only the service has the password', async (scheme) => {
    const rig = await open({ effects: 'true', dependencies: { DB: `${scheme}127.0.0.1:${server.port}` } });
    expect(await run(rig.client, 'RPOP empty')).toBeNull();
    await expectRefusal(rig, 'RPOP q:list');
  });

  test.for([
    'RPUSH mine a; BRPOP mine 1',
    'RPUSH q:list ID; LTRIM q:list -100 -1',
    'ZREVRANGE q:due 0 9; ZINCRBY q:due 1 a; ZREMRANGEBYSCORE q:due 0 1800000000',
    'XADD q:stream * order ID; XREADGROUP GROUP done c STREAMS q:stream >',
    `EVALSHA ${sha(CACHED_PUSH)} 1 q:list ID`,
    "SET q 1 NX PX 9000; EVAL return(redis.call('del',KEYS[1])) 1 q",
  ])('%s is forwarded beside waiting tasks', async (commands) => {
    const { client, id } = await open();
    expect(await run(client, commands.replace('ID', id))).toBeTruthy();
  });

  test.for(['the command', '.env', 'two variables'])(
    'a Redis in %s is guarded with listed effects',
    async (where, context) => {
      const cwd = directoryFor(context);
      if (where === '.env') writeFileSync(join(cwd, '.env'), `JOBS=${server.url}`);
      const env = where === 'two variables' ? { REDIS_HOST: '127.0.0.1', REDIS_PORT: `${server.port}` } : undefined;
      const address = env ? '-h "$REDIS_HOST" -p "$REDIS_PORT"' : `-u ${where === '.env' ? '"$JOBS"' : server.url}`;
      const command = `redis-cli ${address} -a hunter2 brpop q:list 0`;
      await expect(
        checkService({ cwd, command, env, topic: 'orders', effects: 'true', isolate: false }),
      ).rejects.toThrow('as a task queue');
      expect(await admin.llen('q:list')).toBe(2);
    },
  );

  test('a service that is up may pop from a list that --seed names', async () => {
    const { client, tasks } = await open({ seed: 'redis-cli rpush q:list c' });
    tasks.begin();
    expect(await run(client, 'LPOP q:list')).toBe('a');
  });

  test('a worker at an empty queue gets its timeout, and not a task that arrives later', async () => {
    const rig = await open();
    expect(await run(rig.client, 'BRPOP q:new 0.05')).toBeNull();
    expect(await admin.client('LIST')).toContain('cmd=blpop');
    await run(admin, 'RPUSH q:new a');
    await expectRefusal(rig, 'BRPOP q:new 0.05');
  });

  test('a blocking pop reaches Redis when the service is up', async () => {
    const { client, tasks, id } = await open();
    const popped = run(client, 'BRPOP mine 0');
    await expect.poll(() => tasks.explanation, WAIT).toContain('asks DB for tasks');
    expect(await run(admin, `RPUSH mine ${id}; LLEN mine`)).toBe(1);
    tasks.begin();
    expect(await popped).toEqual(['mine', id]);
  });
});

test.skipIf(whyNoPostgres() !== null)('rows are claimed only by a service that connects to the broker', async () => {
  const server = await startPostgres();
  onTestFinished(() => server.stop());
  const query = async (url: string, sql: string): Promise<unknown> => {
    const client = new pg.Client(url).on('error', () => {});
    await client.connect();
    return (await client.query(sql).finally(() => client.end())).rowCount;
  };
  await query(server.url, 'CREATE TABLE jobs (id int PRIMARY KEY); INSERT INTO jobs VALUES (1)');
  for (const connects of [false, true]) {
    const { url, data, conversation, finish } = await guarded(server.url);
    const claimed = query(url, 'DELETE FROM jobs WHERE id IN (SELECT id FROM jobs FOR UPDATE SKIP LOCKED)').catch(
      () => 0,
    );
    await expect.poll(() => data.tasks.explanation, WAIT).toContain('asks DB for tasks');
    if (connects) conversation.traits.apis.add('Metadata');
    else await finish();
    expect(await claimed).toBe(Number(connects));
  }
});
