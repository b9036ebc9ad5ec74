/** The machine on which mqlab runs. */

import { writeFile } from 'node:fs/promises';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import { realRandom } from '@mqlab/core/ports/real/random.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { CLOCK, withoutStarvation } from '../../clock.ts';
import { Connections } from '../../discovery/connections.ts';
import { ListedConnections, Listings } from '../../discovery/listed-connections.ts';
import { NETWORK } from '../../network.ts';
import { FILE_STORE } from '../../stores/list.ts';
import type { Machine } from '../machine.ts';
import { serveFixedPorts } from './fixed-ports.ts';
import { passGate } from './gate.ts';
import { isolated } from './isolated-machine.ts';
import { descendantsOf, Processes } from './processes.ts';
import { checkReachable } from './sockets.ts';

const listings = new Listings();

export const REAL_MACHINE: Machine = {
  network: NETWORK,
  random: realRandom(),
  env: process.env,
  async admit(given) {
    const settings = await passGate(given);
    await Promise.all(settings.dependencies.map(checkReachable));
    return settings;
  },
  isolate(settings) {
    return isolated(this, settings);
  },
  startClock: () => withoutStarvation(CLOCK),
  load: () => loadavg()[0]! / availableParallelism(),
  openProcesses: (cwd) => new Processes(cwd),
  freePort: async () => (await freePorts(1))[0]!,
  async newDirectory() {
    const path = scratchDirectory('instance');
    const remove = async (): Promise<void> => removeScratch(path);
    return { path, write: (name, text) => writeFile(join(path, name), text), remove };
  },
  serveFixedPorts,
  connectionsOf({ pid }) {
    if (pid === undefined) return undefined;
    return platformHas('proc') ? new Connections(pid) : new ListedConnections(pid, listings);
  },
  mayHoldFileLock: ({ pid }, file) => pid !== undefined && FILE_STORE.mayHoldLock([pid, ...descendantsOf(pid)], file),
};
