/** The TCP connections of the proxies and stubs. The simulated rig has them in memory. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Address } from '@mqlab/core/ports/network.ts';

export interface Socket extends Duplex {
  destroySoon(): void;
  resetAndDestroy(): unknown;
}

export interface Listener {
  readonly port: number;
  /** Open connections stay open. */
  close(): void;
}

export interface Network {
  connect(address: Address): Socket;
  /** Listens on loopback. The default port is a free one. */
  listen(
    onConnection: (socket: Socket) => void,
    options?: { readonly port?: number; readonly allowHalfOpen?: boolean; readonly connectionsMax?: number },
  ): Promise<Listener>;
}

export const NETWORK: Network = {
  connect: ({ host, port }) => connect({ host, port, noDelay: true, autoSelectFamily: true }),
  async listen(onConnection, { port = 0, allowHalfOpen = false, connectionsMax = Infinity } = {}) {
    const server = createServer({ noDelay: true, allowHalfOpen }, onConnection);
    server.maxConnections = connectionsMax;
    await once(server.listen(port, '127.0.0.1'), 'listening');
    return { port: (server.address() as AddressInfo).port, close: () => void server.close() };
  },
};
