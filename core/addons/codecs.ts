/**
 * The lz4 and snappy libraries: the addon if it loads, and WebAssembly otherwise.
 *
 * Invariant: each reads what the other wrote. The compressed bytes of lz4 can differ between the two.
 */
import { addon } from './addons.ts';
import { wasmCodec } from './wasm-utils.ts';

export interface Codec {
  compress(bytes: Buffer): Buffer;
  /** Throws for corrupt input. It allocates without limit, so the caller checks the declared sizes first. */
  decompress(bytes: Buffer): Buffer;
}

export const WASM_LZ4: Codec = {
  compress: (bytes) => wasmCodec('lz4_compress', bytes),
  decompress: (bytes) => wasmCodec('lz4_decompress', bytes),
};

export const WASM_SNAPPY: Codec = {
  compress: (bytes) => wasmCodec('snappy_compress', bytes),
  decompress: (bytes) => wasmCodec('snappy_decompress', bytes),
};

let lz4: Codec | undefined;
let snappy: Codec | undefined;

/** Reads and writes one LZ4 frame. */
export function lz4Codec(): Codec {
  lz4 ??= nativeLz4() ?? WASM_LZ4;
  return lz4;
}

/** Reads and writes one raw snappy block. */
export function snappyCodec(): Codec {
  snappy ??= nativeSnappy() ?? WASM_SNAPPY;
  return snappy;
}

function nativeLz4(): Codec | null {
  const native = addon('lz4-napi');
  return native && { compress: native.compressFrameSync, decompress: native.decompressFrameSync };
}

function nativeSnappy(): Codec | null {
  const native = addon('snappy');
  if (native === null) return null;
  return {
    compress: native.compressSync,
    decompress: (bytes) => native.uncompressSync(bytes, { asBuffer: true }) as Buffer,
  };
}
