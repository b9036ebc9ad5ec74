/** The installed `redis-server`, for the length of one check. It writes no file, and never outlives mqlab. */
import { spawnSync } from 'node:child_process';
import { registerCleanup } from '@mqlab/bench/common/cleanup/cleanups.ts';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { Processes } from '../../../check/service/rig/real/processes.ts';

const OUTPUT_CHARACTERS_MAX = 1000;

export function isRedisInstalled(): boolean {
  return spawnSync('redis-server', ['--version']).status === 0;
}

/** @param directory Must have no `dump.rdb`, which the server would load. */
export async function startOwnRedis(directory: string): Promise<{ readonly url: string; close(): Promise<void> }> {
  const [port] = await freePorts(1);
  const cleanup = registerCleanup({ run: () => processes.close(), leftovers: () => null });
  const processes = new Processes(directory);
  const args = ['--port', String(port), '--bind', '127.0.0.1', '--save', ''];
  const server = processes.start(['redis-server', ...args], process.env);
  let output = '';
  const isReady = await new Promise<boolean>((resolve) => {
    server.once('close', () => resolve(false));
    server.stdout!.setEncoding('utf8').on('data', (text: string) => {
      if ((output + text).includes('Ready to accept connections')) resolve(true);
      output = (output + text).slice(-OUTPUT_CHARACTERS_MAX);
    });
  });
  if (isReady) return { url: `redis://127.0.0.1:${port}`, close: cleanup.run };
  await cleanup.run();
  throw new Error(`redis-server exited during startup:\n${output}`);
}
