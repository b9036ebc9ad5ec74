/**
 * Finds the brokers of this user, on this machine, that were started with the same `zookeeper.connect`.
 *
 * Each such broker locks a file `<hash of the address>.<node id>.<pid>` in a shared temporary directory. It does so
 * before it looks for others, so of two brokers that start together, at least one sees the other. Brokers with the same
 * id are not peers: they are copies of a single-broker file, as in parallel tests.
 */
import { createHash } from 'node:crypto';
import { lstatSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lockFile } from '../../ports/real/file-lock.ts';
import { attempt } from '../../support/errors.ts';

interface ZooKeeperPeer {
  readonly nodeId: number;
  readonly pid: number;
}

const OWNER_ONLY = 0o700;
const ENTRY = /^([0-9a-f]+)\.(\d+)\.(\d+)$/;

/** Registers this process until it exits. Returns a running peer, or null if there is none or that cannot be known. */
export function registerAndFindPeer(connect: string, nodeId: number): ZooKeeperPeer | null {
  const uid = process.getuid?.();
  const directory = join(tmpdir(), `mqlab-zookeeper-${uid ?? 'user'}`);
  const key = createHash('sha256').update(normalized(connect)).digest('hex').slice(0, 16);
  try {
    mkdirSync(directory, { recursive: true, mode: OWNER_ONLY });
    const stat = lstatSync(directory);
    if (!stat.isDirectory() || stat.uid !== (uid ?? stat.uid)) return null;
    const own = join(directory, `${key}.${nodeId}.${process.pid}`);
    const lock = lockFile(own);
    process.once('exit', () => {
      lock?.release();
      rmSync(own, { force: true });
    });
    for (const name of readdirSync(directory)) {
      const [, otherKey, id, pid] = ENTRY.exec(name) ?? [];
      const path = join(directory, name);
      if (pid === undefined) continue;
      if (!isAlive(Number(pid))) rmSync(path, { force: true });
      else if (otherKey === key && Number(id) !== nodeId && isLocked(path))
        return { nodeId: Number(id), pid: Number(pid) };
    }
  } catch {
    // Without a usable temporary directory, the warning that the broker runs alone remains.
  }
  return null;
}

/** The order of the servers, the default port and the spelling of the loopback address do not matter. */
function normalized(connect: string): string {
  const [servers = '', ...chroot] = connect.split('/');
  const addresses = servers
    .toLowerCase()
    .split(',')
    .map((each) =>
      each
        .trim()
        .replace(/:2181$/, '')
        .replace('127.0.0.1', 'localhost'),
    );
  return [addresses.sort().join(), ...chroot.filter((each) => each !== '')].join('/');
}

function isAlive(pid: number): boolean {
  return attempt(() => process.kill(pid, 0)) ?? false;
}

/** A pid can be reused, so only the lock shows that the process is a broker. */
function isLocked(path: string): boolean {
  const lock = lockFile(path);
  lock?.release();
  return lock === null;
}
