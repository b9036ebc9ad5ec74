/**
 * The only module that uses the private handle of a node:net socket. Each use has a fallback:
 *
 * - A reusable receive buffer. Fallback: ordinary 'data' events.
 * - The descriptor for sendfile. Fallback: copying.
 * - The exact count of unsent bytes. Fallback: the stream's count.
 * - The peer of a failed TLS handshake. Fallback: no address in the log.
 *
 * One buffer serves all connections of a thread, because each read callback runs before the next read starts.
 */
import net from 'node:net';

/** The size of the receive buffer, and so of the largest chunk. */
export const RECEIVE_BYTES_MAX = 1 << 20;

interface Handle {
  readonly fd?: number;
  readonly writeQueueSize?: number;
}

let receiveBuffer: Buffer | undefined;

/** Receives a chunk that is valid only during the call. Returning false stops reading. */
export type OnRead = (chunk: Buffer) => boolean;

/** The option of node:net that reads into the shared buffer. */
export function onReadOption(onRead: OnRead): net.OnReadOpts {
  receiveBuffer ??= Buffer.allocUnsafeSlow(RECEIVE_BYTES_MAX);
  const buffer = receiveBuffer;
  return { buffer, callback: (length) => onRead(buffer.subarray(0, length)) };
}

/**
 * Converts a socket accepted with `pauseOnConnect` to one that reads into the shared buffer. It starts reading on
 * `resume()`.
 */
export function adoptAccepted(accepted: net.Socket, onRead: OnRead): net.Socket {
  const holder = accepted as unknown as { _handle: Handle | null };
  const handle = holder._handle;
  if (handle === null || typeof handle !== 'object' || typeof handle.fd !== 'number') {
    accepted.on('data', (chunk: Buffer) => {
      if (!onRead(chunk)) accepted.pause();
    });
    accepted.pause();
    return accepted;
  }
  const options = { handle, allowHalfOpen: true, manualStart: true, onread: onReadOption(onRead) };
  const socket = new net.Socket(options as unknown as net.SocketConstructorOpts);
  // Detach the handle from the original socket, which must neither read from it nor close it.
  holder._handle = null;
  return socket;
}

/** The descriptor of a connected socket, or -1. */
export function descriptorOf(socket: net.Socket): number {
  return (socket as unknown as { _handle: Handle | null })._handle?.fd ?? -1;
}

/** Returns the written bytes that the OS has not accepted yet. */
export function unsentBytes(socket: net.Socket): number {
  if (socket.writableLength === 0) return 0;
  const queued = (socket as unknown as { _handle: Handle | null })._handle?.writeQueueSize;
  return queued === undefined ? socket.writableLength : Math.min(queued, socket.writableLength);
}

/** Returns the TCP socket under a server's TLS socket, or undefined. */
export function encryptedSocketOf(socket: net.Socket): net.Socket | undefined {
  return (socket as unknown as { _parent?: net.Socket })._parent;
}
