/** A temporary PostgreSQL server for a test, on a free loopback port. */

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { howToInstall } from '@mqlab/bench/common/programs/install-advice.ts';
import { killOnExit } from '@mqlab/bench/common/programs/kill-on-exit.ts';
import { findProgram } from '@mqlab/bench/common/programs/start.ts';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import pg from 'pg';

export interface PostgresServer {
  readonly url: string;
  /** Sends SIGKILL to all of the server's processes, and starts it again on the same data and port. */
  crashAndRestart(): Promise<void>;
  stop(): Promise<void>;
}

const START_MS_MAX = 60_000;
const LOOK_MS = 50;

/** PostgreSQL refuses to run as root, so use its own user. */
function ownUser(): { readonly uid: number; readonly gid: number } | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const id = (flag: string): number =>
    Number(execFileSync('id', [flag, 'postgres'], { stdio: ['ignore', 'pipe', 'ignore'] }));
  return { uid: id('-u'), gid: id('-g') };
}

/** The reason why no server can be started, or null. */
export function whyNoPostgres(): string | null {
  for (const program of ['initdb', 'postgres']) {
    if (findProgram(program) === undefined)
      return `${program} is not on the PATH. Install PostgreSQL (${howToInstall('postgresql')}), and add its bin directory to the PATH. Debian has it in /usr/lib/postgresql`;
  }
  try {
    ownUser();
    return null;
  } catch {
    return 'there is no user postgres, and root may not run it';
  }
}

export async function startPostgres(): Promise<PostgresServer> {
  const user = ownUser();
  const directory = scratchDirectory('postgres');
  if (user !== undefined) {
    chownSync(directory, user.uid, user.gid);
    chmodSync(dirname(directory), 0o711);
  }
  const data = join(directory, 'data');
  const as = { cwd: directory, stdio: 'ignore', ...user } as const;
  execFileSync('initdb', ['-D', data, '-U', 'lab', '--auth=trust', '--no-sync', '-E', 'UTF8', '--locale=C'], as);
  const [port] = (await freePorts(1)) as [number];
  const settings = ['listen_addresses=127.0.0.1', 'unix_socket_directories=', 'fsync=off'].flatMap((one) => [
    '-c',
    one,
  ]);
  const launch = (): ChildProcess => killOnExit(spawn('postgres', ['-D', data, '-p', String(port), ...settings], as));
  let server = launch();
  const url = `postgres://lab@127.0.0.1:${port}/postgres`;
  const signal = async (name: NodeJS.Signals): Promise<void> => {
    if (server.kill(name)) await once(server, 'exit');
  };
  const stop = async (): Promise<void> => {
    await signal('SIGQUIT');
    removeScratch(directory);
  };
  const untilReady = async (isRestart: boolean): Promise<void> => {
    const began = performance.now();
    for (;;) {
      try {
        return void (await childPids(url));
      } catch (error) {
        // A restart fails while a killed process is still attached to the shared memory.
        if (isRestart && server.exitCode !== null) server = launch();
        if (server.exitCode !== null || performance.now() - began > START_MS_MAX) {
          await stop();
          throw error;
        }
        await new Promise((go) => setTimeout(go, LOOK_MS));
      }
    }
  };
  const crashAndRestart = async (): Promise<void> => {
    const children = await childPids(url);
    const exited = signal('SIGKILL');
    for (const pid of children) {
      try {
        process.kill(pid, 'SIGKILL');
      } catch {
        // It has already exited.
      }
    }
    await exited;
    server = launch();
    await untilReady(true);
  };
  await untilReady(false);
  return { url, crashAndRestart, stop };
}

/** The server's background processes, and the backends of other connections. */
async function childPids(url: string): Promise<number[]> {
  const client = new pg.Client({ connectionString: url });
  client.on('error', () => {});
  await client.connect();
  try {
    const { rows } = await client.query<{ pid: number }>(
      'SELECT pid FROM pg_stat_activity WHERE pid <> pg_backend_pid()',
    );
    return rows.map(({ pid }) => pid);
  } finally {
    await client.end();
  }
}
