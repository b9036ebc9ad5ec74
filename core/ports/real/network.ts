/**
 * The real network port, based on node:net. It receives into one shared buffer, and sends with vectored writes and
 * sendfile.
 *
 * When descriptors run out, files have priority, then connections to other nodes, then client connections
 * (`spare-handles.ts`).
 */
import net from 'node:net';
import { addressText } from '../address.ts';
import type { Address, Connection, Listener, Network, NetworkMetrics } from '../network.ts';
import { NetworkError } from '../network.ts';
import type { TlsSource } from '../tls.ts';
import { type Counters, RealConnection, toNetworkError } from './connection.ts';
import { adoptAccepted, onReadOption } from './handle.ts';
import { type SendfileCall, sendfileCall } from './sendfile.ts';
import { giveSpare, refillSpares } from './spare-handles.ts';

export const ACCEPT_BACKLOG = 1024;
/** The maximum delay of `setTimeout`. */
export const TIMEOUT_MS_MAX = 2 ** 31 - 1;
/** A busy producer's next batch for a broker usually arrives within this time, also if it writes to several brokers. */
const COALESCE_MS = 25;

export interface RealNetworkOptions {
  /** `off` copies every FileSlice. Default: MQLAB_SENDFILE, or `auto`. */
  readonly sendfile?: 'auto' | 'off';
}

export interface RealNetwork extends Network {
  readonly metrics: NetworkMetrics;
}

export function realNetwork(options: RealNetworkOptions = {}): RealNetwork {
  const mode = options.sendfile ?? (process.env.MQLAB_SENDFILE === 'off' ? 'off' : 'auto');
  const sendfile = mode === 'off' ? null : sendfileCall();
  const counters = newCounters();
  return {
    metrics: counters,
    coalesceMs: COALESCE_MS,
    listen: (address, onConnection) => listen(address, onConnection, counters, sendfile),
    listenForOwnUser: async (address, onConnection) =>
      listen(address, onConnection, counters, sendfile, (await import('./own-user.ts')).forOwnUser),
    connect: (address, timeoutMs) => connect(address, timeoutMs, counters, sendfile),
    secure: (source) => securedNetwork(counters, source),
    tlsProblem: async (settings, previous) => (await import('./tls/contexts.ts')).settingsProblem(settings, previous),
  };
}

/** Takes over a socket that a server has accepted with `pauseOnConnect` and `allowHalfOpen`. */
export function connectionOf(accepted: net.Socket): Connection {
  return adopt(accepted, newCounters(), null);
}

function adopt(accepted: net.Socket, counters: Counters, sendfile: SendfileCall | null): Connection {
  const connection = new RealConnection(counters, sendfile);
  connection.attach(adoptAccepted(accepted, connection.onRead));
  return connection;
}

function newCounters(): Counters {
  return { bytesReceived: 0, bytesSentFromMemory: 0, bytesSentBySendfile: 0, bytesSentByCopy: 0 };
}

/** Loads TLS on first use. */
function securedNetwork(counters: Counters, source: TlsSource): Network {
  const loaded = Promise.all([import('./tls/network.ts'), import('node:tls')]).then(
    ([{ TlsNetwork }, tls]) => new TlsNetwork(tls, counters, source),
  );
  return {
    isEncrypted: true,
    listen: async (address, onConnection) => (await loaded).listen(address, onConnection),
    connect: async (address, timeoutMs) => (await loaded).connect(address, timeoutMs),
  };
}

function listen(
  address: Address,
  onConnection: (connection: Connection) => void,
  counters: Counters,
  sendfile: SendfileCall | null,
  guard = (accept: (socket: net.Socket) => void) => accept,
): Promise<Listener> {
  const accept = guard((socket) => onConnection(adopt(socket, counters, sendfile)));
  return new Promise((resolve, reject) => {
    const server = net.createServer({ pauseOnConnect: true, noDelay: true, allowHalfOpen: true });
    server.on('connection', (accepted) => {
      // The descriptor reserve is depleted. Close this connection to refill it, and let the client retry.
      if (!refillSpares()) {
        accepted.destroy();
        refillSpares();
        return;
      }
      accept(accepted);
    });
    server.once('error', (error) => reject(toNetworkError(error)));
    const onListening = (): void => {
      server.removeAllListeners('error');
      // A failed accept (too many open files) must not crash the listener.
      server.on('error', () => {});
      const port = (server.address() as net.AddressInfo).port;
      resolve({
        address: { host: address.host, port },
        close: () =>
          new Promise((closed) => {
            // The close callback would wait for connections that must stay open.
            server.close();
            setImmediate(closed);
          }),
      });
    };
    try {
      const bound = boundTo(address);
      if (bound === null) server.listen({ ...address, backlog: ACCEPT_BACKLOG }, onListening);
      else server.listen(bound, ACCEPT_BACKLOG, onListening);
    } catch (error) {
      reject(toNetworkError(error as Error));
    }
  });
}

/**
 * Binds a numeric address without loading the resolver, which adds 8 ms to a broker's start. Returns null for a host
 * name, or if Node lacks BoundSocket.
 */
function boundTo({ host, port }: Address): net.BoundSocket | null {
  return net.BoundSocket === undefined || net.isIP(host) === 0 ? null : new net.BoundSocket({ host, port });
}

function connect(
  address: Address,
  timeoutMs: number,
  counters: Counters,
  sendfile: SendfileCall | null,
): Promise<Connection> {
  return new Promise((resolve, reject) => {
    const connection = new RealConnection(counters, sendfile);
    const socket = net.connect({
      host: address.host,
      port: address.port,
      noDelay: true,
      allowHalfOpen: true,
      onread: onReadOption(connection.onRead),
    });
    socket.pause();
    const timer = setTimeout(
      () => {
        socket.destroy();
        reject(new NetworkError('ETIMEDOUT', `connect ${addressText(address)}: timed out after ${timeoutMs} ms`));
      },
      Math.min(timeoutMs, TIMEOUT_MS_MAX),
    );
    const onError = (error: Error) => {
      clearTimeout(timer);
      if ((error as NodeJS.ErrnoException).code === 'EMFILE' && giveSpare()) {
        connect(address, timeoutMs, counters, sendfile).then(resolve, reject);
        return;
      }
      reject(toNetworkError(error));
    };
    socket.once('error', onError);
    socket.once('connect', () => {
      clearTimeout(timer);
      socket.off('error', onError);
      connection.attach(socket);
      resolve(connection);
    });
  });
}
