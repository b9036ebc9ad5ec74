/** `node:zlib` with a substitute for Zstandard, which is missing before Node 22.15. */
import zlib from 'node:zlib';
import * as substitute from './zstd/substitute.ts';

export const {
  brotliDecompressSync,
  crc32,
  createGunzip,
  deflateRawSync,
  gunzipSync,
  gzipSync,
  inflateRawSync,
  unzipSync,
} = zlib;

export const constants = { ...substitute.constants, ...zlib.constants };
export const { createZstdDecompress, zstdCompressSync, zstdDecompressSync } =
  typeof zlib.zstdCompressSync === 'function' ? zlib : substitute;
