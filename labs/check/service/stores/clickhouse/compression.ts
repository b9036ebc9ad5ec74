/** ClickHouse's own compressed frames, and the LZ4 frames that its HTTP clients send as a content encoding. */
import { decompress } from '@mqlab/core/protocol/compression.ts';
import { checkedSize, FRAME_BYTES_MAX } from '../../protocols/protocol.ts';
import { encode, Input, int32 } from './bytes.ts';

const METHOD = { none: 0x02, lz4: 0x82, zstd: 0x90 };
const CHECKSUM_BYTES = 16;
const HEADER_BYTES = 9;
/** Starts an LZ4 frame with blocks of up to 4 MiB. ClickHouse sends a bare block, and the codec reads frames. */
const LZ4_FRAME_HEADER = Buffer.from('04224d18607073', 'hex');

/**
 * The content of one compressed frame. The checksum is left to the receiver.
 *
 *     16 bytes checksum │ u8 method │ u32 size, from the method on │ u32 size of the content │ data
 */
export function readCompressed(input: Input): Buffer {
  const header = input.take(CHECKSUM_BYTES + HEADER_BYTES).subarray(CHECKSUM_BYTES);
  const method = header[0]!;
  if (!Object.values(METHOD).includes(method)) throw new RangeError(`Unknown compression method ${method}`);
  const size = checkedSize(header.readUInt32LE(5));
  const data = input.take(header.readUInt32LE(1) - HEADER_BYTES);
  if (method === METHOD.none) return data;
  if (method === METHOD.zstd) return decompress('zstd', data, size);
  return decompress('lz4', encode(LZ4_FRAME_HEADER, int32(data.length), data, int32(0)), FRAME_BYTES_MAX);
}

/** The content of one standard LZ4 frame, whose layout is in `core/protocol/lz4-frame.ts`. */
export function readLz4Frame(input: Input): Buffer {
  const parts = [input.take(LZ4_FRAME_HEADER.length)];
  const take = (length: number): Buffer => parts[parts.push(input.take(length)) - 1]!;
  const flags = parts[0]![4]!;
  const [sizeBytes, blockChecksumBytes, checksumBytes] = [flags & 0x08, (flags & 0x10) / 4, flags & 0x04];
  take(sizeBytes);
  for (let word = take(4).readUInt32LE(); word !== 0; word = take(4).readUInt32LE())
    take((word & 0x7fff_ffff) + blockChecksumBytes);
  take(checksumBytes);
  return decompress('lz4', Buffer.concat(parts), FRAME_BYTES_MAX);
}

export function decompressAll(frames: Buffer, read: (input: Input) => Buffer): Buffer {
  const parts: Buffer[] = [];
  let size = 0;
  for (const input = new Input(frames); input.remaining > 0;) {
    parts.push(read(input));
    size = checkedSize(size + parts.at(-1)!.length);
  }
  return Buffer.concat(parts);
}
