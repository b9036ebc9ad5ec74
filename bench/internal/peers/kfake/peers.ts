/** kfake, the test broker of franz-go, as one broker. Each of its storage modes is a separate peer. */
import { join } from 'node:path';
import { startServer } from '../../../common/programs/start-server.ts';
import type { Peer, PeerStart } from '../peer.ts';
import { installedKfake, type KfakeBuild, kfakeVersion } from './program.ts';

const START_MS_MAX = 60_000;
const STOP_MS_MAX = 20_000;

interface Storage {
  readonly name: string;
  readonly where: string;
  readonly durability: string;
  flags(start: PeerStart): readonly string[];
}

export const IN_MEMORY: Storage = {
  name: 'kfake',
  where: 'in memory',
  durability: 'stores records in memory only (its default), so a restart loses them; flushBeforeAck has no effect',
  flags: () => [],
};

export const ON_DISK: Storage = {
  name: 'kfake-disk',
  where: 'on disk',
  durability: 'stores records on disk (DataDir) and acknowledges from the page cache; flushBeforeAck sets SyncWrites',
  flags: ({ dataDir, flushBeforeAck }) => ['-data-dir', dataDir, ...(flushBeforeAck ? ['-fsync'] : [])],
};

export function kfakePeer({ name, where, durability, flags }: Storage, build: () => KfakeBuild = installedKfake): Peer {
  return {
    name,
    title: `kfake ${where}`,
    driver: new URL('driver.ts', import.meta.url),
    speaksKafka: true,
    settings: [
      'one broker, without replication',
      durability,
      'the mqlab client produces without idempotence, because it cannot hold kfake’s 63-bit producer ids',
      'all other settings at their defaults',
    ],
    async find() {
      const found = build();
      // Every result has the version, so it also states the storage mode.
      return 'missing' in found
        ? { isThere: false, why: found.missing }
        : { isThere: true, version: `${kfakeVersion()} (${where})` };
    },
    async start(options) {
      const found = build();
      if ('missing' in found) throw new Error(found.missing);
      const { ready, pid, startMs, stop, kill } = await startServer({
        name,
        command: join(found.directory, process.platform === 'win32' ? 'kfake.exe' : 'kfake'),
        args: flags(options),
        ready: { line: /^ready (\S+)$/ },
        startMsMax: START_MS_MAX,
        stopMsMax: STOP_MS_MAX,
      });
      return { address: ready[1]!, firstBrokerId: 0, pids: [pid], startMs, stop, kill };
    },
  };
}

export const kfake = kfakePeer(IN_MEMORY);
export const kfakeOnDisk = kfakePeer(ON_DISK);
