/**
 * The part of `node:zlib`'s Zstandard API that mqlab uses. It runs on libzstd as WebAssembly. Without WebAssembly it
 * uses the browser's substitute, which decodes slowly and writes uncompressed frames.
 *
 * Unlike Node.js 26, it rejects bytes after the last frame.
 */
import { contentOf, frameOf } from '@mqlab/core/ports/browser/zstd.ts';
import { compressBorrowed, decompressBorrowed, hasLibzstd } from './libzstd.ts';

export const constants = { ZSTD_c_compressionLevel: 100, ZSTD_CLEVEL_DEFAULT: 3, ZSTD_e_end: 2 } as const;

interface Options {
  readonly params?: Readonly<Record<number, number | boolean>>;
  readonly maxOutputLength?: number;
}

export function zstdCompressSync(bytes: Uint8Array, { params }: Options = {}): Buffer {
  if (!hasLibzstd()) return frameOf(bytes);
  const level = Number(params?.[constants.ZSTD_c_compressionLevel] ?? constants.ZSTD_CLEVEL_DEFAULT);
  return Buffer.from(compressBorrowed(bytes, level));
}

export function zstdDecompressSync(bytes: Uint8Array, { maxOutputLength = Infinity }: Options = {}): Buffer {
  return hasLibzstd() ? Buffer.from(decompressBorrowed(bytes, maxOutputLength)) : contentOf(bytes, { maxOutputLength });
}

/**
 * Not a stream. It has only the members through which `core/protocol/zlib-context.ts` decodes a whole batch into
 * reused memory. A new buffer for each batch would cause full garbage collections.
 */
export function createZstdDecompress(): object {
  const stream = {
    destroyed: false,
    /** The unused bytes of the output, and of the input. */
    _writeState: new Uint32Array(2),
    _handle: {
      writeSync(
        _flush: number,
        input: Buffer,
        at: number,
        bytes: number,
        output: Buffer,
        to: number,
        outputBytesMax: number,
      ) {
        try {
          const content = decompressBorrowed(input.subarray(at, at + bytes), outputBytesMax);
          output.set(content, to);
          stream._writeState[0] = outputBytesMax - content.length;
        } catch {
          stream.destroyed = true;
        }
      },
    },
    on(): void {},
    reset(): void {},
    destroy(): void {},
  };
  return stream;
}
