/**
 * The only module that uses the private handle of a node:net socket. Each use has a fallback:
 *
 * - A reusable receive buffer for accepted sockets, with or without TLS. Fallback: ordinary 'data' events.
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
  useUserBuffer?(buffer: Buffer): void;
}

let receiveBuffer: Buffer | undefined;

/** Receives a chunk that is valid only during the call. Returning false stops reading. */
type OnRead = (chunk: Buffer) => boolean;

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
    readByEvents(accepted, onRead);
    return accepted;
  }
  const options = { handle, allowHalfOpen: true, manualStart: true, onread: onReadOption(onRead) };
  const socket = new net.Socket(options as unknown as net.SocketConstructorOpts);
  // Detach the handle from the original socket, which must neither read from it nor close it.
  holder._handle = null;
  return socket;
}

/**
 * Makes an accepted TLS socket read into the shared buffer, instead of allocating a buffer for each TLS record. Node
 * accepts `onread` only for outgoing TLS sockets, so this sets the two fields that the option would set.
 */
export function readAcceptedTls(socket: net.Socket, onRead: OnRead): void {
  const handle = (socket as unknown as { _handle: Handle | null })._handle;
  const fields = socket as unknown as Record<symbol, unknown>;
  const unsetField = (name: string): symbol | undefined =>
    Object.getOwnPropertySymbols(socket).find((symbol) => symbol.description === name && fields[symbol] === null);
  const [bufferField, callbackField] = [unsetField('kBuffer'), unsetField('kBufferCb')];
  const isKnown = bufferField !== undefined && callbackField !== undefined && handle?.useUserBuffer !== undefined;
  // Data that is already in the stream would be overtaken.
  if (!isKnown || socket.readableLength > 0) {
    readByEvents(socket, onRead);
    return;
  }
  const { buffer, callback } = onReadOption(onRead);
  fields[bufferField] = buffer;
  fields[callbackField] = callback;
  handle.useUserBuffer!(buffer as Buffer);
}

function readByEvents(socket: net.Socket, onRead: OnRead): void {
  socket.on('data', (chunk: Buffer) => {
    if (!onRead(chunk)) socket.pause();
  });
  socket.pause();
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
