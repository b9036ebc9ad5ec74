/**
 * The real network: TCP by node:net, received into one static buffer, sent by gathered writes and sendfile.
 *
 * Invariant: `onClose` comes exactly once, and nothing after it, whatever the peer does and whenever. A peer that has ended its side still
 * gets what was queued for it; then the connection closes. What arrives after `end()` is dropped.
 * When descriptors run out files come first, connections to other nodes second, those that clients open last (`spare-handles.ts`).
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
/** The longest delay that the runtime's timers take. */
export const TIMEOUT_MS_MAX = 2 ** 31 - 1;

export interface RealNetworkOptions {
  /** `off` copies every FileSlice. Default: `auto`, or what the environment's MQLAB_SENDFILE says. */
  readonly sendfile?: 'auto' | 'off';
}

export interface RealNetwork extends Network {
  readonly metrics: NetworkMetrics;
}

export function realNetwork(options: RealNetworkOptions = {}): RealNetwork {
  const mode = options.sendfile ?? (process.env.MQLAB_SENDFILE === 'off' ? 'off' : 'auto');
  const sendfile = mode === 'off' ? null : sendfileCall();
  const counters: Counters = { bytesReceived: 0, bytesSentFromMemory: 0, bytesSentBySendfile: 0, bytesSentByCopy: 0 };
  return {
    metrics: counters,
    listen: (address, onConnection) => listen(address, onConnection, counters, sendfile),
    connect: (address, timeoutMs) => connect(address, timeoutMs, counters, sendfile),
    secure: (source) => securedNetwork(counters, source),
    tlsProblem: async (settings, previous) => (await import('./tls/contexts.ts')).settingsProblem(settings, previous),
  };
}

/** TLS is loaded by who uses it. */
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
): Promise<Listener> {
  return new Promise((resolve, reject) => {
    const server = net.createServer({ pauseOnConnect: true, noDelay: true, allowHalfOpen: true });
    server.on('connection', (accepted) => {
      // Files have lent their reserve of descriptors: this connection's goes there, and its client tries again.
      if (!refillSpares()) {
        accepted.destroy();
        refillSpares();
        return;
      }
      const connection = new RealConnection(counters, sendfile);
      connection.attach(adoptAccepted(accepted, connection.onRead));
      onConnection(connection);
    });
    server.once('error', (error) => reject(toNetworkError(error)));
    const onListening = (): void => {
      server.removeAllListeners('error');
      // A failed accept (too many open files) costs that client its connection, not the listener its life.
      server.on('error', () => {});
      const port = (server.address() as net.AddressInfo).port;
      resolve({
        address: { host: address.host, port },
        close: () =>
          new Promise((closed) => {
            // The server's own callback waits for connections that stay open by contract.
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

/** An address in numbers needs no resolver, whose code takes 8 ms of a broker's start. null: it is a name, or an older runtime, which has no such sockets. */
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
        reject(new NetworkError('ETIMEDOUT', `connect ${addressText(address)}: no answer in ${timeoutMs} ms`));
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
