/** One suite for the Zstandard of `node:zlib` and for its substitute. */
import { createHash } from 'node:crypto';
import zlib from 'node:zlib';
import { fc, test as property } from '@fast-check/vitest';
import { ZlibContext } from '@mqlab/core/protocol/zlib-context.ts';
import { describe, expect, test } from 'vitest';
import * as substitute from './substitute.ts';

const MIB = 1024 * 1024;
const SEEDED = { seed: 8878, numRuns: 40 };
const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
const TEXT = Buffer.from(Array.from({ length: 5000 }, (_, at) => `order ${at * 7919}`).join());
const content = fc
  .array(fc.tuple(fc.uint8Array({ minLength: 1, maxLength: 200 }), fc.nat(50_000)), { maxLength: 6 })
  .map((runs) => Buffer.concat(runs.map(([bytes, length]) => Buffer.alloc(length, bytes))));

/** Like Kafka's Java producer: no content size, and an empty last block. */
function streamed(data: Buffer): Buffer {
  return Buffer.concat([zlib.zstdCompressSync(data, { finishFlush: zlib.constants.ZSTD_e_flush }), hex('010000')]);
}

describe.each<[string, typeof zlib | typeof substitute]>([
  ['node:zlib', zlib],
  ['the substitute', substitute],
])('zstd of %s', (_name, zstd) => {
  const compress = (data: Buffer, level = 3): Buffer =>
    zstd.zstdCompressSync(data, { params: { [zstd.constants.ZSTD_c_compressionLevel]: level } });
  const decompress = (frame: Buffer, maxOutputLength = 64 * MIB): Buffer =>
    zstd.zstdDecompressSync(frame, { maxOutputLength });
  const expectBothRead = (data: Buffer): void => {
    const frame = compress(data);
    for (const reader of [zlib, substitute]) expect(reader.zstdDecompressSync(frame).equals(data)).toBe(true);
  };

  test('decodes raw and RLE blocks, a series of frames, and a skippable frame', () => {
    const [raw, rle] = ['28b52ffd 2002 110000 6162', '28b52ffd 2005 2b0000 63'];
    expect(decompress(hex(raw)).toString()).toBe('ab');
    expect(decompress(hex(`502a4d18 02000000 aabb ${raw} ${rle}`)).toString()).toBe('abccccc');
  });

  property.prop([content], SEEDED)('writes what both implementations read', expectBothRead);

  test('writes empty, incompressible and large data that both implementations read', () => {
    const noise = createHash('shake128', { outputLength: 300_000 }).digest();
    for (const data of [Buffer.alloc(0), noise, Buffer.alloc(17 * MIB, 'large'), TEXT]) expectBothRead(data);
  });

  test('compresses, applies the level, and writes the same bytes for the same input', () => {
    const fast = compress(TEXT, 1);
    expect(fast.length).toBeLessThan(TEXT.length / 2);
    expect(compress(TEXT, 12).length).not.toBe(fast.length);
    expect(compress(TEXT, 1).equals(fast)).toBe(true);
  });

  test('accepts content of exactly maxOutputLength, and rejects one byte more', () => {
    for (const frame of [compress(TEXT), streamed(TEXT), streamed(Buffer.alloc(5 * MIB))]) {
      const { length } = zlib.zstdDecompressSync(frame);
      expect(decompress(frame, length).length).toBe(length);
      expect(() => decompress(frame, length - 1)).toThrow(expect.objectContaining({ code: 'ERR_BUFFER_TOO_LARGE' }));
    }
  });

  test('rejects a bomb of 16 GiB, and a frame that declares 4 GiB', () => {
    const bomb = Buffer.concat([hex('28b52ffd 0058'), Buffer.alloc(4 << 17, hex('020010 00')), hex('010000')]);
    expect(() => decompress(bomb, MIB)).toThrow(RangeError);
    expect(() => decompress(hex('28b52ffd a0ffffffff 090000 61'), MIB)).toThrow();
  });

  test('rejects empty input, a truncated frame and a wrong checksum', () => {
    const frame = zlib.zstdCompressSync(TEXT, { params: { [zlib.constants.ZSTD_c_checksumFlag]: 1 } });
    expect(decompress(frame).equals(TEXT)).toBe(true);
    for (const length of [0, 4, 8, 100, frame.length - 1])
      expect(() => decompress(frame.subarray(0, length))).toThrow();
    frame[frame.length - 1]! ^= 1;
    expect(() => decompress(frame)).toThrow();
  });

  property.prop([fc.nat(), fc.nat(255)], { ...SEEDED, numRuns: 100 })(
    'rejects a damaged frame or stays within the limit, and then decodes an intact one',
    (at, byte) => {
      const data = TEXT.subarray(0, 2000);
      const damaged = streamed(data);
      damaged[at % damaged.length] = byte;
      let length = 0;
      try {
        length = decompress(damaged, 4000).length;
      } catch (error) {
        expect((error as Error).name).not.toBe('RuntimeError');
      }
      expect(length).toBeLessThanOrEqual(4000);
      expect(decompress(streamed(data)).equals(data)).toBe(true);
    },
  );

  test('a later call does not overwrite a result', () => {
    const first = decompress(compress(TEXT));
    decompress(compress(Buffer.alloc(TEXT.length)));
    expect(first.equals(TEXT)).toBe(true);
  });

  test('ZlibContext decodes into reused memory, and returns null for corrupt or large input', () => {
    const codec = { createStream: zstd.createZstdDecompress, compress, finish: zstd.constants.ZSTD_e_end };
    const context = new ZlibContext(codec);
    const first = context.decode(streamed(TEXT));
    expect(first?.equals(TEXT)).toBe(true);
    expect(context.decode(streamed(TEXT).fill(0xff, 6))).toBeNull();
    expect(context.decode(streamed(Buffer.alloc(5 * MIB)))).toBeNull();
    expect(context.decode(compress(TEXT))?.buffer).toBe(first?.buffer);
  });
});
