import { constants, createGunzip, createZstdDecompress, gzipSync, zstdCompressSync } from 'node:zlib';

/**
 * Decompresses gzip and zstd into reused memory, with one context for all batches. Node's synchronous functions
 * create a stream, a context and output buffers for each call.
 *
 * This is the only module that uses the private handle of a node:zlib stream. It makes the same call as those
 * functions. A sample is decompressed first. If that fails, as in a browser, all input is left to them.
 *
 * Invariant: no input affects the next. The context is reset before each use, and replaced after a failure.
 */
interface ZlibCodec {
  /** Undefined if the runtime has no stream for the codec. */
  readonly createStream: (() => object) | undefined;
  readonly compress: (bytes: Buffer) => Buffer;
  /** The flush mode that marks the end of the input. */
  readonly finish: number;
}

export const GZIP: ZlibCodec = { createStream: createGunzip, compress: gzipSync, finish: constants.Z_FINISH };
export const ZSTD: ZlibCodec = {
  createStream: createZstdDecompress,
  compress: zstdCompressSync,
  finish: constants.ZSTD_e_end,
};

interface Stream {
  readonly _handle: {
    writeSync(flush: number, input: Buffer, at: number, bytes: number, output: Buffer, to: number, room: number): void;
  };
  /** After a write: the unused bytes of the output, and of the input. */
  readonly _writeState: Uint32Array;
  /** An error destroys the stream during the write. */
  readonly destroyed: boolean;
  on(event: 'error', listener: () => void): void;
  reset(): void;
  destroy(): void;
}

const SAMPLE = 'A sample, a sample, a sample';
const OUTPUT_BYTES = 4 * 1024 * 1024;

/** Shared by all contexts, and allocated on first use. Only the pages that were written count as resident memory. */
let output: Buffer | undefined;

export class ZlibContext {
  private readonly codec: ZlibCodec;
  private stream: Stream | null = null;
  private isSupported: boolean | undefined;

  constructor(codec: ZlibCodec) {
    this.codec = codec;
  }

  /**
   * The result is valid until the next call of any context. Null leaves the input to Node's function: it is corrupt,
   * too large or has trailing bytes.
   */
  decode(input: Buffer): Buffer | null {
    this.isSupported ??= this.decodesSample();
    return this.isSupported ? this.write(input) : null;
  }

  private decodesSample(): boolean {
    try {
      const sample = this.codec.compress(Buffer.from(SAMPLE));
      const decodes = (): boolean => this.write(sample)?.toString() === SAMPLE;
      return decodes() && decodes() && this.write(Buffer.from(sample).fill(0xff, 1)) === null;
    } catch {
      return false;
    }
  }

  private write(input: Buffer): Buffer | null {
    this.stream ??= this.open();
    output ??= Buffer.allocUnsafeSlow(OUTPUT_BYTES);
    const { stream } = this;
    stream.reset();
    stream._handle.writeSync(this.codec.finish, input, 0, input.length, output, 0, OUTPUT_BYTES);
    const outputLeft = stream._writeState[0]!;
    const inputLeft = stream._writeState[1]!;
    if (!stream.destroyed && outputLeft > 0 && inputLeft === 0) return output.subarray(0, OUTPUT_BYTES - outputLeft);
    stream.destroy();
    this.stream = null;
    return null;
  }

  private open(): Stream {
    const stream = this.codec.createStream!() as Stream;
    stream.on('error', () => {}); // Node's function reports the error when it gets the same input.
    return stream;
  }
}
