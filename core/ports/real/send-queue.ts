/**
 * The ordered send queue of one connection: buffers and file ranges.
 *
 * Invariants:
 * - At most one stream write is pending, and send and sendfile are called only when none is. Otherwise their bytes
 *   would overtake that write.
 * - When the socket is full, the next 64 KiB go through the stream, and its callback resumes sendfile. Spinning on
 *   EAGAIN would cost two thirds of the throughput.
 * - The socket is corked only within `pump`, so that the bytes after a slice share its last packet. A separate packet
 *   would wake the peer a second time.
 * - A slice's descriptor is held from `push` until its last byte is sent or the connection closes.
 */
import type net from 'node:net';
import { FileSlice } from '../files.ts';
import { releaseMemory, takeMemory } from '../memory-pool.ts';
import type { Part } from '../network.ts';
import { RealFile, readAll } from './files.ts';
import { descriptorOf, unsentBytes } from './handle.ts';
import { posix } from './posix.ts';
import type { SendfileCall } from './sendfile.ts';

/** Smaller slices are copied into the surrounding write, which is cheaper than a separate call. */
const SENDFILE_BYTES_MIN = 32 * 1024;
/** The size of the stream write that waits for a full socket. */
const TAIL_BYTES = 64 * 1024;
/** The chunk size for copying a large slice without sendfile, and for TLS. A multiple of the largest TLS record. */
const COPY_BYTES = 256 * 1024;
/** A connection yields to the others after sending this much with sendfile. */
const TURN_BYTES_MAX = 4 * 1024 * 1024;
/** Buffers up to this total are concatenated. Larger totals use a vectored write. */
const JOIN_BYTES_MAX = 32 * 1024;
/** Shared scratch space. It is filled and sent within one call. */
const joinMemory = Buffer.allocUnsafeSlow(JOIN_BYTES_MAX);
/** The maximum size of one vectored write. */
const GATHER_BYTES_MAX = 1024 * 1024;
const GATHER_COUNT_MAX = 256;

/** Bytes sent, shared by the connections of a network. */
export interface SendCounters {
  bytesSentFromMemory: number;
  bytesSentBySendfile: number;
  bytesSentByCopy: number;
}

interface PendingSlice {
  readonly slice: FileSlice;
  /** Null for a file of another adapter. */
  readonly file: RealFile | null;
  position: number;
  remaining: number;
  copied: boolean;
}

type Item = Uint8Array | PendingSlice;

interface SendQueueOwner {
  /** Called when the queue becomes empty. */
  onEmpty(): void;
  onFailure(code: string): void;
}

export class SendQueue {
  readonly #socket: net.Socket;
  readonly #owner: SendQueueOwner;
  readonly #counters: SendCounters;
  readonly #sendfile: SendfileCall | null;
  /** True without TLS, when bytes can bypass the stream. */
  readonly #isPlain: boolean;
  #items: Item[] = [];
  #head = 0;
  #bytes = 0;
  #writing = false;
  #turnPending = false;
  #waited = false;
  #closed = false;
  #isCorked = false;

  constructor(
    socket: net.Socket,
    owner: SendQueueOwner,
    counters: SendCounters,
    sendfile: SendfileCall | null,
    isPlain = true,
  ) {
    this.#isPlain = isPlain;
    this.#socket = socket;
    this.#owner = owner;
    this.#counters = counters;
    this.#sendfile = sendfile;
  }

  /** The bytes that the OS has not accepted yet. */
  get bytes(): number {
    if (this.#closed) return 0;
    return this.#bytes + (this.#isPlain ? unsentBytes(this.#socket) : this.#socket.writableLength);
  }

  get isEmpty(): boolean {
    return this.#bytes === 0 && !this.#writing;
  }

  push(parts: readonly Part[]): void {
    for (const part of parts) {
      const length = part instanceof FileSlice ? part.length : part.byteLength;
      if (length === 0) continue;
      this.#items.push(part instanceof FileSlice ? holdSlice(part) : part);
      this.#bytes += length;
    }
  }

  /** Sends without queuing, unless something is queued already. Returns the bytes that the OS accepted. */
  trySend(bytes: Uint8Array): number {
    const sent = this.isEmpty && !this.#closed ? this.#sendNow(bytes) : 0;
    this.#counters.bytesSentFromMemory += sent;
    return sent;
  }

  /** Sends as much as the OS accepts now, and continues automatically when it accepts more. */
  pump(): void {
    if (this.#closed || this.#writing || this.#turnPending) return;
    const isDone = this.#sendTurn();
    if (this.#isCorked) this.#cork(false);
    if (!isDone) return;
    this.#items = [];
    this.#head = 0;
    if (!this.#waited) return;
    this.#waited = false;
    this.#owner.onEmpty();
  }

  /** Returns true if everything was sent. */
  #sendTurn(): boolean {
    let turnBytes = 0;
    while (this.#head < this.#items.length) {
      const item = this.#items[this.#head]!;
      let blocked: boolean;
      if (!this.#isPlain) {
        blocked = this.#writePacked(item);
      } else if (isSlice(item) && item.remaining >= SENDFILE_BYTES_MIN) {
        const before = this.#bytes;
        blocked = this.#sendSlice(item, TURN_BYTES_MAX - turnBytes);
        turnBytes += before - this.#bytes;
      } else {
        blocked = this.#writeGathered();
      }
      if (this.#closed) return false;
      if (blocked) {
        this.#waited = true;
        return false;
      }
      if (turnBytes >= TURN_BYTES_MAX && this.#head < this.#items.length) {
        this.#giveWay();
        return false;
      }
    }
    return true;
  }

  #cork(isCorked: boolean): void {
    this.#isCorked = isCorked;
    const fd = descriptorOf(this.#socket);
    if (fd >= 0) posix()?.cork?.(fd, isCorked);
  }

  /** Records that data was queued without `pump`, so that `onEmpty` will be called. */
  markWaited(): void {
    this.#waited = true;
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    for (let index = this.#head; index < this.#items.length; index += 1) {
      const item = this.#items[index]!;
      if (isSlice(item)) releaseSlice(item);
    }
    this.#items = [];
    this.#head = 0;
    this.#bytes = 0;
  }

  #giveWay(): void {
    this.#waited = true;
    this.#turnPending = true;
    setImmediate(() => {
      this.#turnPending = false;
      this.pump();
    });
  }

  /** Returns true if it must wait for a callback. */
  #sendSlice(item: PendingSlice, bytesMax: number): boolean {
    const fd = item.file?.fd ?? -1;
    const socketFd = this.#sendfile === null || item.copied || fd < 0 ? -1 : descriptorOf(this.#socket);
    if (socketFd < 0 || this.#sendfile === null) return this.#copySlice(item, COPY_BYTES);
    if (!this.#isCorked && this.#head + 1 < this.#items.length) this.#cork(true);
    const result = this.#sendfile(socketFd, fd, item.position, Math.min(item.remaining, bytesMax));
    switch (result.kind) {
      case 'sent':
        this.#counters.bytesSentBySendfile += result.bytes;
        this.#advance(item, result.bytes);
        return false;
      case 'full':
        return this.#copySlice(item, TAIL_BYTES);
      case 'unsupported':
        item.copied = true;
        return this.#copySlice(item, COPY_BYTES);
      case 'failed':
        this.#owner.onFailure(result.code);
        return true;
      default:
        throw new Error(`unknown sendfile result ${result satisfies never}`);
    }
  }

  #copySlice(item: PendingSlice, bytesMax: number): boolean {
    return this.#writeCopy(Math.min(item.remaining, bytesMax));
  }

  /**
   * With TLS, parts are packed into writes of one size. A separate write for a response header would cost a TLS record,
   * a system call and a wakeup of the peer. For a vectored write, Node would allocate a buffer and concatenate.
   */
  #writePacked(item: Item): boolean {
    if (isSlice(item) || item.byteLength < this.#bytes) return this.#writeCopy(Math.min(this.#bytes, COPY_BYTES));
    this.#passMemory(item);
    return this.#write(item, null);
  }

  /** Writes the next `bytes` of the queue from a pooled buffer. */
  #writeCopy(bytes: number): boolean {
    const memory = takeMemory(bytes);
    const copy = memory.subarray(0, bytes);
    return !this.#fill(copy) || this.#write(copy, memory);
  }

  /** Moves the next bytes of the queue into `target`. Returns false if a file cannot be read. */
  #fill(target: Buffer): boolean {
    for (let at = 0; at < target.length;) {
      const item = this.#items[this.#head]!;
      const length = Math.min(isSlice(item) ? item.remaining : item.byteLength, target.length - at);
      if (isSlice(item)) {
        if (!this.#read(item, target.subarray(at, at + length))) return false;
        this.#counters.bytesSentByCopy += length;
        this.#advance(item, length);
      } else if (length === item.byteLength) {
        target.set(item, at);
        this.#passMemory(item);
      } else {
        target.set(item.subarray(0, length), at);
        this.#items[this.#head] = item.subarray(length);
        this.#bytes -= length;
        this.#counters.bytesSentFromMemory += length;
      }
      at += length;
    }
    return true;
  }

  /** Writes everything before the next large slice in one call. */
  #writeGathered(): boolean {
    let bytes = 0;
    let end = this.#head;
    while (end < this.#items.length && end - this.#head < GATHER_COUNT_MAX && bytes < GATHER_BYTES_MAX) {
      const item = this.#items[end]!;
      if (isSlice(item) && item.remaining >= SENDFILE_BYTES_MIN) break;
      bytes += isSlice(item) ? item.remaining : item.byteLength;
      end += 1;
    }
    if (end - this.#head === 1) {
      const only = this.#items[this.#head]!;
      if (!isSlice(only)) {
        this.#passMemory(only);
        return this.#write(only, null);
      }
    }
    return bytes <= JOIN_BYTES_MAX ? this.#writeJoined(bytes) : this.#writeEach(end);
  }

  /** Concatenates into the shared scratch buffer. The OS usually accepts it all, and any remainder is copied. */
  #writeJoined(bytes: number): boolean {
    const joined = joinMemory.subarray(0, bytes);
    if (!this.#fill(joined)) return true;
    const sent = this.#sendNow(joined);
    return sent < bytes && this.#stream(Buffer.from(joined.subarray(sent)), null);
  }

  #writeEach(end: number): boolean {
    const socket = this.#socket;
    socket.cork();
    let last: Uint8Array | null = null;
    while (this.#head < end) {
      const item = this.#items[this.#head]!;
      let bytes: Uint8Array;
      if (isSlice(item)) {
        bytes = Buffer.allocUnsafe(item.remaining);
        if (!this.#read(item, bytes)) return true;
        this.#counters.bytesSentByCopy += bytes.byteLength;
        this.#advance(item, bytes.byteLength);
      } else {
        bytes = item;
        this.#passMemory(item);
      }
      if (last !== null) socket.write(last);
      last = bytes;
    }
    return this.#write(last!, null);
  }

  /** Returns false if the OS accepted everything, so the caller can continue. Any remainder waits in the stream. */
  #write(whole: Uint8Array, pooled: Buffer | null): boolean {
    const sent = this.#sendNow(whole);
    if (sent < whole.byteLength) return this.#stream(sent > 0 ? whole.subarray(sent) : whole, pooled);
    if (pooled !== null) releaseMemory(pooled);
    return false;
  }

  /** The stream holds `bytes` until the OS accepts them. */
  #stream(bytes: Uint8Array, pooled: Buffer | null): boolean {
    const socket = this.#socket;
    let waited = false;
    socket.write(bytes, (error) => {
      if (pooled !== null) releaseMemory(pooled);
      if (!waited) return;
      this.#writing = false;
      if (error === undefined || error === null) this.pump();
    });
    while (socket.writableCorked > 0) socket.uncork();
    if (this.#closed || socket.destroyed) return true;
    if (socket.writableLength === 0) return false;
    waited = true;
    this.#writing = true;
    return true;
  }

  /**
   * Bypasses the stream, which costs as much as the system call for a small response. On an error, the stream write
   * fails too and reports it.
   */
  #sendNow(bytes: Uint8Array): number {
    if (!this.#isPlain) return 0;
    const send = posix()?.send;
    const socket = this.#socket;
    if (send === undefined || send === null || socket.writableLength > 0 || socket.writableCorked > 0) return 0;
    const fd = descriptorOf(socket);
    return fd < 0 ? 0 : Math.max(0, send(fd, bytes, this.#isSliceNext()));
  }

  /** Whether a slice follows, so that a response header can share a packet with it. */
  #isSliceNext(): boolean {
    const next = this.#items[this.#head];
    return next !== undefined && isSlice(next) && this.#sendfile !== null;
  }

  #read(item: PendingSlice, target: Uint8Array): boolean {
    try {
      const fd = item.file?.fd ?? -1;
      const read = fd >= 0 ? readAll(fd, target, item.position) : item.slice.file.readInto(target, item.position);
      if (read === target.byteLength) return true;
      this.#owner.onFailure('EIO');
    } catch (error) {
      this.#owner.onFailure((error as NodeJS.ErrnoException).code ?? 'EIO');
    }
    return false;
  }

  #passMemory(bytes: Uint8Array): void {
    this.#head += 1;
    this.#bytes -= bytes.byteLength;
    this.#counters.bytesSentFromMemory += bytes.byteLength;
  }

  #advance(item: PendingSlice, bytes: number): void {
    item.position += bytes;
    item.remaining -= bytes;
    this.#bytes -= bytes;
    if (item.remaining > 0) return;
    releaseSlice(item);
    this.#head += 1;
  }
}

function isSlice(item: Item): item is PendingSlice {
  return !(item instanceof Uint8Array);
}

function holdSlice(slice: FileSlice): PendingSlice {
  // A file of another adapter is read through its own interface.
  const file = slice.file instanceof RealFile ? slice.file : null;
  file?.retain();
  return { slice, file, position: slice.position, remaining: slice.length, copied: false };
}

function releaseSlice(item: PendingSlice): void {
  item.file?.release();
}
