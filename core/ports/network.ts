import type { FileSlice } from './files.ts';
import type { TlsSettings, TlsSource } from './tls.ts';

/**
 * The network port: byte streams. `rpc/` does the framing.
 *
 * Invariant: bytes arrive in order, or the connection closes. `onClose` is called exactly once, and is the last
 * callback.
 */
export interface Network {
  /** Port 0 picks a free one. Rejects with `NetworkError` (`EADDRINUSE`, `EACCES`, `EADDRNOTAVAIL`). */
  listen(address: Address, onConnection: (connection: Connection) => void): Promise<Listener>;
  /** Like `listen` on loopback, but closes the connections of other users. Absent if the network cannot tell them. */
  readonly listenForOwnUser?: Network['listen'];
  /** Rejects with `NetworkError` (`ECONNREFUSED`, `ETIMEDOUT`, `ENOTFOUND`…). */
  connect(address: Address, timeoutMs: number): Promise<Connection>;
  /**
   * Returns this network with TLS. Absent if TLS is unsupported. Its `listen` and `connect` reject with `ETLS` if a
   * store is unreadable.
   */
  secure?(source: TlsSource): Network;
  /** Returns the reason why `secure` cannot use these settings, or null if it can. */
  readonly tlsProblem?: (settings: TlsSettings, previous?: TlsSettings) => Promise<string | null>;
  /** True for TLS, where a proxy cannot see the frames. */
  readonly isEncrypted?: boolean;
  /**
   * How long a notification may wait, so that it can be sent together with data. It is set where every message costs
   * system calls and a wakeup. Absent in the simulator.
   */
  readonly coalesceMs?: number;
}

export interface Address {
  readonly host: string;
  readonly port: number;
  /** With TLS through a proxy: the host name that the certificate must match. */
  readonly certifiedHost?: string;
}

export interface Listener {
  /** The bound address, with the actual port. */
  readonly address: Address;
  /** Stops accepting connections. Open ones stay open. */
  close(): Promise<void>;
}

/** Data to send: bytes, or a file range that bypasses JavaScript where the adapter allows. */
export type Part = Uint8Array | FileSlice;

export interface Connection {
  readonly remote: Address;
  readonly local: Address;
  /** With TLS, the subject of the peer's certificate (RFC 2253), or null if it presented none. */
  readonly certificateName?: string | null;
  /**
   * Sets the receiver. Call it once, synchronously in `onConnection` or right after `connect`. A chunk is valid only
   * during its callback, so the receiver must copy what it keeps.
   */
  start(receiver: ConnectionReceiver): void;
  /** Queues parts in order. The caller must not modify the buffers afterwards. Ignored after closing. */
  send(parts: readonly Part[]): void;
  /** Like `send`, for bytes that are valid only during the call. Only what the OS does not accept at once is copied. */
  relay?(bytes: Uint8Array): void;
  /** The queued bytes that the OS has not accepted yet. */
  readonly queuedBytes: number;
  /** Pauses `onData` after the current chunk, until `resume`. */
  pause(): void;
  resume(): void;
  /** Closes after sending the queued data. Further incoming data is dropped. */
  end(): void;
  /** Closes immediately and drops the queued data. */
  destroy(): void;
}

export interface ConnectionReceiver {
  onData(chunk: Buffer): void;
  /** Called when the send queue becomes empty. */
  onDrain?(): void;
  /** Called when the connection closes. `error` has the OS code unless the close was orderly. */
  onClose(error?: NetworkError): void;
}

/** Bytes sent, by method. The simulator counts file slices as copies. */
export interface NetworkMetrics {
  readonly bytesReceived: number;
  readonly bytesSentFromMemory: number;
  readonly bytesSentBySendfile: number;
  /** FileSlice bytes sent with read and write: after EAGAIN, for small slices, or where sendfile is unavailable. */
  readonly bytesSentByCopy: number;
}

/** Returns the TLS version of a network. Throws NetworkError if it has none, instead of falling back to plaintext. */
export function secured(network: Network, source: TlsSource): Network {
  if (network.secure === undefined) throw new NetworkError('ETLS', 'TLS is not available in the simulator');
  return network.secure(source);
}

/** Sends bytes that are valid only during the call, such as a received chunk. */
export function relay(connection: Connection, bytes: Uint8Array): void {
  if (connection.relay === undefined) connection.send([Buffer.from(bytes)]);
  else connection.relay(bytes);
}

export class NetworkError extends Error {
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.name = 'NetworkError';
    this.code = code;
  }
}
