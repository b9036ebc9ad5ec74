/** The real adapters of all ports. */
import type { Ports } from '../ports.ts';
import { realClock } from './clock.ts';
import { realEnvironment } from './environment.ts';
import { realFiles } from './files.ts';
import { type RealNetwork, type RealNetworkOptions, realNetwork } from './network.ts';
import { realRandom } from './random.ts';

export interface RealPorts extends Ports {
  readonly network: RealNetwork;
}

/**
 * Creates the ports of the current process. The clients of the `mqlab` package call this automatically.
 *
 * @param options Options of the network adapter.
 * @returns The real clock, random source, file system, network and environment.
 */
export function realPorts(options: RealNetworkOptions = {}): RealPorts {
  return {
    clock: realClock(),
    random: realRandom(),
    files: realFiles(),
    network: realNetwork(options),
    environment: realEnvironment(),
  };
}
