/**
 * Splits a byte stream into Kafka frames: an i32 size, then that many bytes.
 *
 *     chunk │ size │ frame ……… │ size │ fra        next chunk │ me …… │
 *                  └ zero-copy ┘      └─── gathered into one buffer ──┘
 *
 * Invariants:
 * - A frame within one chunk is delivered without copying.
 * - The size is checked before allocating, and memory grows only as bytes arrive. Declaring 100 MiB costs 4 KiB.
 * - No frame is delivered while the receiver is stopped. The rest of the chunk is copied and held.
 *
 * The `ownership` option says how long a frame is valid. It may change between frames.
 * - `borrowed` (servers and followers): only during `onFrame`.
 * - `leased`: until the next frame begins to arrive. It is copied into pooled memory.
 * - `owned` (clients, whose users keep views of fetched records): the receiver keeps it. It is copied into new memory.
 */
import { releaseMemory, takeMemory } from '../ports/memory-pool.ts';
import { readInt32 } from '../protocol/big-endian.ts';

const GROW_BYTES_FIRST = 4 * 1024;
const GROWTH_OWNED = 8;
const SIZE_BYTES = 4;

export type Ownership = 'borrowed' | 'leased' | 'owned';

interface FrameAssemblerOptions {
  readonly frameBytesMin: number;
  readonly frameBytesMax: number;
  readonly ownership: Ownership;
  /**
   * Offered the start of each frame that spans chunks. If it returns a function, the frame is not gathered or
   * delivered. That function receives its pieces instead, beginning with `start`. Each is valid only during the call.
   */
  readonly stream?: (start: Buffer, frameBytes: number) => FramePieces | null;
}

export type FramePieces = (piece: Buffer, isLast: boolean) => AfterFrame;

/** Whether the next frame can be delivered immediately. */
export type AfterFrame = 'continue' | 'stop';

export class FrameSizeError extends Error {
  readonly frameBytes: number;

  constructor(frameBytes: number, options: FrameAssemblerOptions) {
    super(
      isTls(frameBytes)
        ? 'the peer uses TLS on a plaintext connection; check that security.protocol matches the listener'
        : `invalid frame size of ${frameBytes} bytes; expected ${options.frameBytesMin} to ${options.frameBytesMax}`,
    );
    this.name = 'FrameSizeError';
    this.frameBytes = frameBytes;
  }
}

/** A TLS handshake or alert starts with its content type and 0x03. */
function isTls(frameBytes: number): boolean {
  const start = frameBytes >>> 16;
  return start === 0x1603 || start === 0x1503;
}

/** The unprocessed rest of a chunk after a stop. */
interface Waiting {
  readonly memory: Buffer;
  from: number;
  readonly to: number;
}

export class FrameAssembler {
  private readonly options: FrameAssemblerOptions;
  private readonly onFrame: (frame: Buffer) => AfterFrame;
  /** The frame that spans chunks: its declared size (-1 if none), its buffer and the bytes received so far. */
  private wanted = -1;
  private gathered: Buffer | null = null;
  private gatheredBytes = 0;
  /** The pooled memory of the last frame, if that was leased. */
  private leased: Buffer | null = null;
  /** Holds a size field that spans chunks. */
  private readonly sizeField = Buffer.alloc(SIZE_BYTES);
  private sizeFieldBytes = 0;
  private stopped = false;
  /** Set while a frame is streamed. `wanted` then counts its remaining bytes. */
  private pieces: FramePieces | null = null;
  /** Copies of the data that arrived while stopped. Normally empty. */
  private readonly waiting: Waiting[] = [];

  constructor(options: FrameAssemblerOptions, onFrame: (frame: Buffer) => AfterFrame) {
    this.options = options;
    this.onFrame = onFrame;
  }

  /** The bytes held for incomplete and waiting frames. */
  get heldBytes(): number {
    return this.waiting.reduce((sum, { from, to }) => sum + to - from, this.gatheredBytes + this.sizeFieldBytes);
  }

  /** Processes a chunk, which is valid only during the call. After a FrameSizeError the connection must be closed. */
  push(chunk: Buffer): void {
    const consumed = this.stopped || this.waiting.length > 0 ? 0 : this.consume(chunk);
    if (consumed < chunk.length) this.keepWaiting(chunk, consumed);
  }

  /** Holds back all data until `resume`. */
  stop(): void {
    this.stopped = true;
  }

  /** Continues after a stop. */
  resume(): void {
    this.stopped = false;
    while (!this.stopped) {
      const next = this.waiting[0];
      if (next === undefined) return;
      next.from += this.consume(next.memory.subarray(next.from, next.to));
      if (next.from < next.to) return;
      this.waiting.shift();
      releaseMemory(next.memory);
    }
  }

  private keepWaiting(chunk: Buffer, from: number): void {
    const bytes = chunk.length - from;
    const memory = takeMemory(bytes);
    chunk.copy(memory, 0, from);
    this.waiting.push({ memory, from: 0, to: bytes });
  }

  /** Returns the number of bytes consumed, which is less than all only after a stop. */
  private consume(chunk: Buffer): number {
    let at = 0;
    while (at < chunk.length && !this.stopped) {
      if (this.wanted < 0) {
        at = this.readSize(chunk, at);
        if (this.wanted < 0) break;
      }
      if (this.pieces !== null) {
        at = this.stream(chunk, at, this.pieces);
      } else if (this.gatheredBytes === 0 && chunk.length - at >= this.wanted && this.options.ownership !== 'leased') {
        const frame = chunk.subarray(at, at + this.wanted);
        at += this.wanted;
        this.wanted = -1;
        this.deliver(this.options.ownership === 'owned' ? Buffer.from(frame) : frame);
      } else if (at < chunk.length) {
        if (this.gatheredBytes === 0) this.pieces = this.options.stream?.(chunk.subarray(at), this.wanted) ?? null;
        if (this.pieces === null) at = this.gather(chunk, at);
      }
    }
    return at;
  }

  private readSize(chunk: Buffer, at: number): number {
    let next = at;
    let size: number;
    if (this.sizeFieldBytes === 0 && chunk.length - at >= SIZE_BYTES) {
      size = readInt32(chunk, at);
      next += SIZE_BYTES;
    } else {
      const taken = Math.min(SIZE_BYTES - this.sizeFieldBytes, chunk.length - at);
      chunk.copy(this.sizeField, this.sizeFieldBytes, at, at + taken);
      this.sizeFieldBytes += taken;
      next += taken;
      if (this.sizeFieldBytes < SIZE_BYTES) return next;
      this.sizeFieldBytes = 0;
      size = this.sizeField.readInt32BE(0);
    }
    if (size < this.options.frameBytesMin || size > this.options.frameBytesMax) {
      throw new FrameSizeError(size, this.options);
    }
    this.wanted = size;
    if (this.leased !== null) releaseMemory(this.leased);
    this.leased = null;
    return next;
  }

  private stream(chunk: Buffer, at: number, pieces: FramePieces): number {
    const piece = chunk.subarray(at, at + this.wanted);
    this.wanted -= piece.length;
    const isLast = this.wanted === 0;
    if (isLast) {
      this.wanted = -1;
      this.pieces = null;
    }
    if (pieces(piece, isLast) === 'stop') this.stopped = true;
    return at + piece.length;
  }

  private gather(chunk: Buffer, at: number): number {
    const taken = Math.min(this.wanted - this.gatheredBytes, chunk.length - at);
    const buffer = this.grow(this.gatheredBytes + taken);
    chunk.copy(buffer, this.gatheredBytes, at, at + taken);
    this.gatheredBytes += taken;
    if (this.gatheredBytes === this.wanted) {
      const frame = buffer.subarray(0, this.wanted);
      this.gathered = null;
      this.wanted = -1;
      this.gatheredBytes = 0;
      const { ownership } = this.options;
      this.deliver(frame);
      if (ownership === 'borrowed') releaseMemory(buffer);
      else if (ownership === 'leased') this.leased = buffer;
    }
    return at + taken;
  }

  /**
   * Returns the gather buffer, grown to at least `bytes`. Owned frames grow eightfold, up to the declared size, so a
   * large fetch is copied little more than once and leaves few discarded buffers. Other frames at least double.
   */
  private grow(bytes: number): Buffer {
    const current = this.gathered;
    if (current !== null && current.length >= bytes) return current;
    const isPooled = this.options.ownership !== 'owned';
    const grown = isPooled
      ? takeMemory(Math.max(bytes, Math.min(this.wanted, 2 * (current?.length ?? 0))), this.wanted)
      : Buffer.allocUnsafeSlow(
          Math.max(bytes, Math.min(this.wanted, Math.max(bytes * GROWTH_OWNED, GROW_BYTES_FIRST))),
        );
    if (current !== null) {
      current.copy(grown, 0, 0, this.gatheredBytes);
      if (isPooled) releaseMemory(current);
    }
    this.gathered = grown;
    return grown;
  }

  private deliver(frame: Buffer): void {
    if (this.onFrame(frame) === 'stop') this.stopped = true;
  }
}
