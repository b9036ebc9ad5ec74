/**
 * What a rig needs of the operating system. `real/` and `../../test/simulation/` implement it, and
 * `machine.isolated.slow.test.ts` is their contract. The broker is not part of it: the settings carry its definition.
 */
import type { Random } from '@mqlab/core/ports/random.ts';
import type { Clock } from '../clock.ts';
import type { Watched } from '../discovery/connections.ts';
import type { Isolation } from '../isolation/isolation.ts';
import type { Network } from '../network.ts';
import type { Login, Store } from '../stores/store.ts';
import type { Child, Processes } from './child.ts';
import type { Addresses } from './environment.ts';
import type { Instance } from './instance.ts';
import type { Settings } from './setup.ts';

/** The instances of a rig, to which a hard-coded port leads. */
export interface PortUsers {
  readonly settings: Settings;
  readonly running: readonly Instance[];
  readonly commandAddresses: Addresses;
  readonly commandsRunning: number;
  /** Absent until it has started. */
  readonly broker?: { readonly hasCredentials?: boolean };
}

export interface Machine {
  readonly network: Network;
  readonly random: Random;
  /** What every process inherits. */
  readonly env: NodeJS.ProcessEnv;
  /** Returns the settings with which a check may run here. @throws CheckSetupError */
  admit(settings: Settings): Promise<Settings>;
  /** Returns the machine of one rig, which has `isolation` if the settings ask for it. @throws CheckSetupError */
  isolate?(settings: Settings): Promise<Machine>;
  /** The rig closes it. */
  readonly isolation?: Isolation;
  /** The clock of one rig. */
  startClock(): Clock & { stop(): void };
  /** The load average per core. */
  load(): number;
  openProcesses(cwd: string): Processes;
  /** For `{port}`. */
  freePort(): Promise<number>;
  /** For `{dir}`. */
  newDirectory(): Promise<Directory>;
  /** Serves `--port` and `--dependency-port`, and tells how to stop each. @throws CheckSetupError */
  serveFixedPorts(rig: PortUsers, onClose: (close: () => void) => void): Promise<void>;
  /** Default: the reader of that kind of server. */
  readonly openStore?: (login: Login) => Promise<Store>;
  /** Absent if a process cannot bypass its proxies. Returns undefined if the process has not started. */
  readonly connectionsOf?: (child: Child) => Watched | undefined;
  mayHoldFileLock(child: Child, file: string): boolean;
}

interface Directory {
  readonly path: string;
  write(name: string, content: string | Buffer): Promise<void>;
  remove(): Promise<void>;
}
