import { constants, gunzipSync, gzipSync, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { messageOf } from '../support/errors.ts';
import { decodeLz4, decodeSnappy } from './block-decoders.ts';
import { compressLz4, decompressLz4 } from './lz4-frame.ts';
import { compressSnappy, decompressSnappy } from './snappy-block.ts';
import { WireError } from './wire-error.ts';
import { GZIP, ZlibContext, ZSTD } from './zlib-context.ts';

/**
 * The five compression codecs, in the framings that Kafka clients use: one gzip member, xerial snappy, one LZ4 frame,
 * and one zstd frame.
 *
 * Common input is decompressed into 4 MiB of reused memory. New buffers for each batch cause full garbage collections,
 * which cost more than the decompression. Rare framings, larger content and all corrupt input go to the codec's
 * library, so every rejection comes from there.
 *
 * Invariant: `decompress` never returns more than `bytesMax`, and allocates little more before it fails (one extra 4
 * MiB block for lz4). Corrupt input throws WireError. The same input and level always give the same output.
 */
export type CompressionType = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';

const CHUNK_BYTES = 64 * 1024;
const gzip = new ZlibContext(GZIP);
const zstd = new ZlibContext(ZSTD);
const REUSING_DECODERS: Readonly<Record<CompressionType, (input: Buffer) => Buffer | null>> = {
  none: () => null,
  gzip: (input) => gzip.decode(input),
  snappy: decodeSnappy,
  lz4: decodeLz4,
  zstd: (input) => zstd.decode(input),
};

/** `level` applies to gzip (1 to 9, default −1) and zstd (up to 22, default 3). The other codecs have one level. */
export function compress(type: CompressionType, bytes: Uint8Array, level?: number): Buffer {
  switch (type) {
    case 'none':
      return asBuffer(bytes);
    case 'gzip':
      return gzipSync(bytes, { level: level ?? -1, chunkSize: CHUNK_BYTES });
    case 'snappy':
      return compressSnappy(asBuffer(bytes));
    case 'lz4':
      return compressLz4(asBuffer(bytes));
    case 'zstd':
      return zstdCompressSync(bytes, {
        chunkSize: CHUNK_BYTES,
        params: { [constants.ZSTD_c_compressionLevel]: level ?? constants.ZSTD_CLEVEL_DEFAULT },
      });
  }
}

/** Throws WireError if `bytes` are corrupt or expand beyond `bytesMax`. For `none`, returns the same memory. */
export function decompress(type: CompressionType, bytes: Uint8Array, bytesMax: number): Buffer {
  const content = inReusedMemory(type, bytes, bytesMax);
  return content === null ? withLibrary(type, bytes, bytesMax) : Buffer.from(content);
}

/** Like `decompress`, but without allocating. The result is valid only until the next decompression. */
export function decompressBorrowed(type: CompressionType, bytes: Uint8Array, bytesMax: number): Buffer {
  return inReusedMemory(type, bytes, bytesMax) ?? withLibrary(type, bytes, bytesMax);
}

function inReusedMemory(type: CompressionType, bytes: Uint8Array, bytesMax: number): Buffer | null {
  const content = REUSING_DECODERS[type](asBuffer(bytes));
  return content !== null && content.length <= bytesMax ? content : null;
}

function withLibrary(type: CompressionType, bytes: Uint8Array, bytesMax: number): Buffer {
  switch (type) {
    case 'none':
      if (bytes.length > bytesMax) throw new WireError(`${bytes.length} bytes, at most ${bytesMax} allowed`);
      return asBuffer(bytes);
    case 'gzip':
      return guarded(type, () => gunzipSync(bytes, { maxOutputLength: atLeastOne(bytesMax), chunkSize: CHUNK_BYTES }));
    case 'snappy':
      return guarded(type, () => decompressSnappy(asBuffer(bytes), bytesMax));
    case 'lz4':
      return guarded(type, () => decompressLz4(asBuffer(bytes), bytesMax));
    case 'zstd':
      return guarded(type, () =>
        zstdDecompressSync(bytes, { maxOutputLength: atLeastOne(bytesMax), chunkSize: CHUNK_BYTES }),
      );
  }
}

/** zlib rejects a limit of 0, and one extra byte is harmless. */
function atLeastOne(bytesMax: number): number {
  return Math.max(1, bytesMax);
}

function guarded(type: CompressionType, run: () => Buffer): Buffer {
  try {
    return run();
  } catch (error) {
    if (error instanceof WireError) throw error;
    throw new WireError(`${type}: ${messageOf(error)}`);
  }
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
