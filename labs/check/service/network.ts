/** The TCP connections of the proxies and stubs. The simulated rig has them in memory. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket as TcpSocket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Address } from '@mqlab/core/ports/network.ts';
import { forOwnUser } from '@mqlab/core/ports/real/own-user.ts';

export interface Socket extends Duplex {
  destroySoon(): void;
  resetAndDestroy(): unknown;
}

export interface Listener {
  readonly port: number;
  /** Open connections stay open. */
  close(): void;
}

interface ListenOptions extends Partial<Address> {
  readonly allowHalfOpen?: boolean;
  readonly pauseOnConnect?: boolean;
  readonly connectionsMax?: number;
}

export interface Network {
  connect(address: Address): Socket;
  /** The default address is a free port of 127.0.0.1. */
  listen(onConnection: (socket: Socket) => void, options?: ListenOptions): Promise<Listener>;
}

/** Makes a server listen in one network namespace. */
export type Site = (server: Server, address: Address) => Promise<unknown>;

const PORT_ATTEMPTS_MAX = 20;
/** The connections that were accepted in a namespace of the check, which no other user can enter. */
const fromNamespace = new WeakSet<Socket>();

export const HERE: Site = (server, { host, port }) => once(server.listen(port, host), 'listening');
export const NETWORK: Network = networkOn(HERE);

/** Each listener has the same port at all sites. */
export function networkOn(...sites: readonly Site[]): Network {
  return {
    connect: ({ host, port }) => connect({ host, port, noDelay: true, autoSelectFamily: true }),
    async listen(onConnection, { host = '127.0.0.1', port: wanted = 0, connectionsMax = Infinity, ...options } = {}) {
      for (let attempt = 1; ; attempt++) {
        const servers = sites.map(() => createServer({ noDelay: true, ...options }, onConnection));
        const close = (): void => {
          for (const server of servers) server.close();
        };
        try {
          let port = wanted;
          for (const [at, server] of servers.entries()) {
            server.maxConnections = connectionsMax;
            if (sites[at] !== HERE) server.prependListener('connection', (socket) => fromNamespace.add(socket));
            await sites[at]!(server, { host, port });
            // A failed accept must not end the process.
            port = (server.on('error', () => {}).address() as AddressInfo).port;
          }
          return { port, close };
        } catch (error) {
          close();
          // A port that is free at the first site may be in use at another.
          const isTaken = (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
          if (wanted !== 0 || !isTaken || attempt === PORT_ATTEMPTS_MAX) throw error;
        }
      }
    },
  };
}

/** The same network, whose listeners serve only the user who runs the check while they lead to credentials. */
export function ownUserOnly(network: Network, hasCredentials: () => boolean = () => true): Network {
  return {
    connect: (address) => network.connect(address),
    async listen(onConnection, options) {
      let isClosed = false;
      const guarded = forOwnUser((socket) => (isClosed ? void socket.destroy() : onConnection(socket)));
      const accept = (socket: Socket): void =>
        hasCredentials() && !fromNamespace.has(socket) ? guarded(socket as TcpSocket) : onConnection(socket);
      const listener = await network.listen(accept, options);
      const close = (): void => {
        isClosed = true;
        listener.close();
      };
      return { port: listener.port, close };
    },
  };
}

/** Copies the bytes in both directions. Each socket is in `open` until it closes. */
export function splice(client: Socket, server: Socket, open: Set<Socket>): void {
  for (const [from, to] of [[client, server] as const, [server, client] as const]) {
    open.add(from.on('error', () => to.destroy()).on('close', () => open.delete(from)));
    from.pipe(to);
  }
}
