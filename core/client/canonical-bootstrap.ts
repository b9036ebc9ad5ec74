import type { Environment } from '../ports/environment.ts';
import { type Network, NetworkError } from '../ports/network.ts';

/**
 * `client.dns.lookup=resolve_canonical_bootstrap_servers_only` (KIP-235): a bootstrap server may be a DNS alias. The
 * client connects to the canonical names behind it, and verifies the certificate against those.
 */
export function canonicalBootstrap(network: Network, environment: Environment): Network {
  let attempts = 0;
  return {
    ...network,
    listen: (address, onConnection) => network.listen(address, onConnection),
    connect: async (address, timeoutMs) => {
      const names = await environment.canonicalNames(address.host).catch((error: NodeJS.ErrnoException) => {
        throw new NetworkError(error.code ?? 'ENOTFOUND', error.message);
      });
      // Each attempt tries the next name, so one broker that is down does not block the bootstrap.
      return network.connect({ ...address, host: names[attempts++ % names.length]! }, timeoutMs);
    },
  };
}
