import type { Clock } from './clock.ts';
import type { Environment } from './environment.ts';
import type { Files } from './files.ts';
import type { Network } from './network.ts';
import type { Random } from './random.ts';

/** All access to the outside world. Constructors receive the ports, and no code bypasses them. */
export interface Ports {
  readonly clock: Clock;
  readonly random: Random;
  readonly files: Files;
  readonly network: Network;
  /** Absent in the simulator. */
  readonly environment?: Environment | undefined;
}
