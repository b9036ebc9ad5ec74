/** Runs the crashes on a thread pool, and on temporary Redis and PostgreSQL servers. */

import { spawnSync } from 'node:child_process';
import type { Attempt, LabRecorder } from '@mqlab/bench/common/measure/recording.ts';
import { howToInstall } from '@mqlab/bench/common/programs/install-advice.ts';
import { type RunningServer, startServer } from '@mqlab/bench/common/programs/start-server.ts';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { startPostgres, whyNoPostgres } from '../../kit/postgres-server.ts';
import { type CrashableServer, killServer, killWorkers, LIMITS } from './crashes.ts';
import type { Persistence, Results } from './results.ts';

const SYSTEMS: Readonly<Record<string, () => Promise<Attempt<Results>>>> = {
  node: async () => ({ versions: { node: process.versions.node }, result: await killWorkers(['pool'], 'none') }),
  redis: measureRedis,
  postgres: measurePostgres,
};

export const recorder: LabRecorder<Results> = { systems: Object.keys(SYSTEMS), measure: (name) => SYSTEMS[name]!() };

function versionOf(program: string): string | undefined {
  return /\d+(?:\.\d+)+/.exec(spawnSync(program, ['--version'], { encoding: 'utf8' }).stdout ?? '')?.[0];
}

async function measureRedis(): Promise<Attempt<Results>> {
  const redis = versionOf('redis-server');
  if (redis === undefined) return { unavailable: `redis-server is not installed (${howToInstall('redis')})` };
  if (redis.localeCompare('6.2', 'en', { numeric: true }) < 0)
    return { unavailable: `Redis ${redis} has no BLMOVE or XAUTOCLAIM. Install Redis 6.2 or later` };
  const result = await withRedis('default', ({ url }) =>
    killWorkers(['pubsub', 'brpop', 'unclaimed', 'blmove', 'stream'], url),
  );
  for (const persistence of ['default', 'everysec', 'always'] as const)
    Object.assign(
      result,
      await withRedis(persistence, (server) => killServer(['pubsub', 'blmove', 'stream'], server, persistence)),
    );
  return { versions: { redis }, result };
}

async function withRedis(
  persistence: Persistence,
  use: (server: CrashableServer) => Promise<Results>,
): Promise<Results> {
  const directory = scratchDirectory('alternatives');
  const [port] = (await freePorts(1)) as [number];
  const aof = persistence === 'default' ? [] : ['--appendonly', 'yes', '--appendfsync', persistence];
  const args = ['--bind', '127.0.0.1', '--port', String(port), '--dir', directory, ...aof];
  const start = (): Promise<RunningServer> =>
    startServer({ name: 'Redis', command: 'redis-server', args, ready: { line: /Ready to accept/ }, ...LIMITS });
  let server = await start();
  const crashAndRestart = async (): Promise<void> => {
    await server.kill();
    server = await start();
  };
  try {
    return await use({ url: `redis://127.0.0.1:${port}`, crashAndRestart });
  } finally {
    await server.kill();
    removeScratch(directory);
  }
}

async function measurePostgres(): Promise<Attempt<Results>> {
  const unavailable = whyNoPostgres();
  if (unavailable !== null) return { unavailable };
  const server = await startPostgres();
  try {
    const workers = await killWorkers(['table', 'transaction'], server.url);
    const result = { ...workers, ...(await killServer(['table'], server, 'default')) };
    return { versions: { postgres: versionOf('postgres') ?? 'unknown' }, result };
  } finally {
    await server.stop();
  }
}
