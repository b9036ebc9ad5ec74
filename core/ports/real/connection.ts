/**
 * A connection over a node:net or node:tls socket.
 *
 * Invariant: `onClose` is called exactly once, and is the last callback. A peer that has half-closed still receives the
 * queued data. Data that arrives after `end()` is dropped. A paused receiver gets no data, and the peer's orderly
 * close waits for `resume`.
 *
 * A receiver that pauses within `onData` usually waits for a response to be ready, and its peer sends nothing until then.
 * Stopping and restarting the socket costs system calls, so it is stopped only if more data arrives.
 */
import type net from 'node:net';
import { addressText } from '../address.ts';
import { FilesError } from '../files.ts';
import type { Address, Connection, ConnectionReceiver, Part } from '../network.ts';
import { NetworkError } from '../network.ts';
import { HeldBytes } from './held-bytes.ts';
import { type SendCounters, SendQueue } from './send-queue.ts';
import type { SendfileCall } from './sendfile.ts';

/** How long to wait for the peer to close, after everything was sent. */
const END_WAIT_MS_MAX = 1000;

export interface Counters extends SendCounters {
  bytesReceived: number;
}

export class RealConnection implements Connection {
  remote: Address = { host: '', port: 0 };
  local: Address = { host: '', port: 0 };
  /** Set with TLS. Called on demand, because it loads a parser that most clients never need. */
  readCertificateName: (() => string | null) | undefined;
  readonly #counters: Counters;
  readonly #sendfile: SendfileCall | null;
  readonly #held = new HeldBytes();
  #socket!: net.Socket;
  #queue!: SendQueue;
  #receiver: ConnectionReceiver | null = null;
  #state: 'open' | 'ending' | 'ended' | 'closed' = 'open';
  #paused = false;
  #isSocketReading = false;
  #isPlain = true;
  #peerEnded = false;
  #delivering = false;
  #error: NetworkError | undefined;
  #endTimer: NodeJS.Timeout | undefined;

  constructor(counters: Counters, sendfile: SendfileCall | null) {
    this.#counters = counters;
    this.#sendfile = sendfile;
  }

  /** `explain` translates the errors of a TLS socket. */
  attach(socket: net.Socket, explain?: (error: Error) => NetworkError): void {
    this.#socket = socket;
    this.#isPlain = explain === undefined;
    this.remote = { host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 };
    this.local = { host: socket.localAddress ?? '', port: socket.localPort ?? 0 };
    const owner = { onEmpty: this.#onEmpty, onFailure: this.#onFailure };
    this.#queue = new SendQueue(socket, owner, this.#counters, this.#sendfile, this.#isPlain);
    socket.setNoDelay(true);
    socket.setKeepAlive(true);
    socket.on('error', (error) => {
      this.#error ??= (explain ?? toNetworkError)(error);
      // Node leaves a TLS socket open after a fatal alert or a record that fails authentication.
      socket.destroy();
    });
    socket.on('end', this.#onPeerEnd);
    socket.on('close', this.#onSocketClose);
  }

  get certificateName(): string | null | undefined {
    return this.readCertificateName?.();
  }

  get queuedBytes(): number {
    return this.#queue.bytes;
  }

  start(receiver: ConnectionReceiver): void {
    if (this.#receiver !== null) throw new Error('the connection already has a receiver');
    this.#receiver = receiver;
    if (this.#state === 'closed') {
      setImmediate(() => receiver.onClose(this.#error));
      return;
    }
    if (!this.#paused) this.resume();
  }

  send(parts: readonly Part[]): void {
    if (this.#state !== 'open') return;
    try {
      this.#queue.push(parts);
    } catch (error) {
      if (!(error instanceof FilesError)) throw error;
      this.#onFailure(error.code);
      return;
    }
    // The responses to all frames of one chunk are sent together, after the chunk.
    if (this.#delivering) this.#queue.markWaited();
    else this.#queue.pump();
  }

  relay(bytes: Uint8Array): void {
    if (this.#state !== 'open') return;
    const sent = this.#queue.trySend(bytes);
    if (sent < bytes.byteLength) this.send([Buffer.from(bytes.subarray(sent))]);
  }

  pause(): void {
    this.#paused = true;
    if (this.#state === 'closed' || this.#delivering) return;
    this.#isSocketReading = false;
    this.#socket.pause();
  }

  resume(): void {
    this.#paused = false;
    if (this.#state === 'closed' || this.#receiver === null) return;
    // The receiver does not expect a callback from within this call.
    if (!this.#held.isEmpty || this.#peerEnded) queueMicrotask(this.#catchUp);
    else this.#readOn();
  }

  #readOn(): void {
    if (this.#isSocketReading) return;
    this.#isSocketReading = true;
    this.#socket.resume();
  }

  end(): void {
    if (this.#state !== 'open') return;
    this.#state = 'ending';
    if (this.#queue.isEmpty) {
      this.#finish();
    } else {
      this.#queue.markWaited();
      this.#queue.pump();
    }
    // A paused socket would never see the peer close.
    if (this.#receiver !== null) this.#socket.resume();
  }

  destroy(): void {
    if (this.#state === 'closed') return;
    this.#state = 'ended';
    this.#queue.close();
    if (this.#isPlain || this.#socket.writableLength > 0) this.#socket.destroy();
    else {
      // TLS must send close_notify first, or the peer treats the close as a truncation attack.
      this.#socket.end();
      setImmediate(() => this.#socket.destroy());
    }
  }

  onRead = (chunk: Buffer): boolean => {
    this.#counters.bytesReceived += chunk.byteLength;
    if (this.#state !== 'open') return true;
    if (!this.#isReceiving || !this.#held.isEmpty) {
      this.#held.append(chunk);
      this.#isSocketReading = false;
      return false;
    }
    this.#deliver(chunk);
    return true;
  };

  get #isReceiving(): boolean {
    return this.#receiver !== null && !this.#paused;
  }

  #deliver = (chunk: Buffer): void => {
    this.#delivering = true;
    try {
      this.#receiver!.onData(chunk);
    } finally {
      this.#delivering = false;
      this.#queue.pump();
    }
  };

  /** Delivers what arrived during a pause, then reads on. */
  #catchUp = (): void => {
    if (this.#state !== 'open' || !this.#isReceiving) return;
    this.#held.drain(this.#deliver);
    if (this.#paused) return;
    if (this.#peerEnded) this.end();
    else this.#readOn();
  };

  #onPeerEnd = (): void => {
    this.#peerEnded = true;
    if (this.#state === 'ended') this.#socket.destroy();
    else this.#catchUp();
  };

  #onEmpty = (): void => {
    if (this.#state === 'open') this.#receiver?.onDrain?.();
    else if (this.#state === 'ending') this.#finish();
  };

  #onFailure = (code: string): void => {
    this.#error ??= new NetworkError(code, `send to ${addressText(this.remote)}: ${code}`);
    this.destroy();
  };

  /** Called once the OS has accepted all data. */
  #finish(): void {
    this.#state = 'ended';
    if (this.#peerEnded) {
      // Close immediately. A client that has already reconnected may attribute a late close to its new connection.
      // KafkaJS does, and resends records that were written.
      this.#socket.destroy();
      return;
    }
    this.#socket.end();
    this.#endTimer = setTimeout(() => this.#socket.destroy(), END_WAIT_MS_MAX);
  }

  #onSocketClose = (): void => {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    clearTimeout(this.#endTimer);
    this.#queue.close();
    this.#receiver?.onClose(this.#error);
  };
}

export function toNetworkError(error: Error): NetworkError {
  const code = (error as NodeJS.ErrnoException).code ?? 'EIO';
  return new NetworkError(code, error.message === '' ? code : error.message);
}
