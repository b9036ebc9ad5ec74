import { lz4Codec } from '../addons/codecs.ts';
import { WireError } from './wire-error.ts';

/**
 * One LZ4 frame, as Kafka has used it since message format v1 (KIP-57).
 *
 *     u32 LE   magic 0x184D2204
 *     u8 FLG   7–6 version = 1, 5 independent blocks, 4 block checksums, 3 content size, 2 content checksum,
 *              0 dictionary
 *     u8 BD    6–4 largest block: 4 = 64 KiB, 5 = 256 KiB, 6 = 1 MiB, 7 = 4 MiB
 *     [u64 content size] [u32 dictionary] u8 header checksum
 *     blocks:  u32 LE length (top bit: not compressed), data, [u32 checksum]
 *     u32      0: end mark, [u32 content checksum]
 *
 * The library allocates without limit and accepts a frame with no end mark, so the frame is validated first. All blocks
 * must be inside it, and the end mark must be present. The blocks' maximum expansion (255 times, up to the block size)
 * must be within the limit, except for the slack of the last block.
 */
const MAGIC = 0x184d2204;
const EXPANSION_MAX = 255;

export function compressLz4(bytes: Buffer): Buffer {
  return lz4Codec().compress(bytes);
}

/** Throws WireError, or the library's error for a corrupt block. */
export function decompressLz4(bytes: Buffer, bytesMax: number): Buffer {
  checkFrame(bytes, bytesMax);
  const content = lz4Codec().decompress(bytes);
  if (content.length > bytesMax) throw new WireError(`lz4: ${content.length} bytes, at most ${bytesMax} allowed`);
  return content;
}

function checkFrame(bytes: Buffer, bytesMax: number): void {
  if (bytes.length < 7 || bytes.readUInt32LE(0) !== MAGIC) throw new WireError('lz4: invalid frame header');
  const flags = bytes[4]!;
  if (flags >> 6 !== 1) throw new WireError(`lz4: unsupported frame version ${flags >> 6}`);
  const checksumBytes = flags & 0x10 ? 4 : 0;
  const trailerBytes = flags & 0x04 ? 4 : 0;
  const sizeCode = (bytes[5]! >> 4) & 7;
  if (sizeCode < 4) throw new WireError(`lz4: invalid block size code ${sizeCode}`);
  const blockBytesMax = 1 << (8 + 2 * sizeCode);
  let at = 7 + (flags & 0x08 ? 8 : 0) + (flags & 0x01 ? 4 : 0);
  let contentBytesMax = 0;
  for (;;) {
    if (bytes.length - at < 4) throw new WireError('lz4: frame has no end mark');
    const word = bytes.readUInt32LE(at);
    at += 4;
    if (word === 0) break;
    const length = word & 0x7fff_ffff;
    if (length > blockBytesMax || length + checksumBytes > bytes.length - at)
      throw new WireError(`lz4: invalid block size ${length}`);
    const isPlain = word >>> 31 === 1;
    contentBytesMax += isPlain ? length : Math.min(blockBytesMax, length * EXPANSION_MAX);
    if (contentBytesMax - blockBytesMax > bytesMax) throw new WireError(`lz4: more than ${bytesMax} bytes`);
    at += length + checksumBytes;
  }
  if (bytes.length - at !== trailerBytes)
    throw new WireError(`lz4: ${bytes.length - at} unexpected bytes after the end mark`);
}
