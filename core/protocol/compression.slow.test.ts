import { gzipSync, zstdCompressSync } from 'node:zlib';
import { fc, test as property } from '@fast-check/vitest';
import { compressFrameSync } from 'lz4-napi';
import { compressSync } from 'snappy';
import { describe, expect, test } from 'vitest';
import { type CompressionType, compress, decompress, decompressBorrowed } from './compression.ts';
import { CODECS } from './record-batch.ts';
import { WireError } from './wire-error.ts';

const MIB = 1024 * 1024;

describe.each(CODECS.map((type) => [type]))('the %s codec', (type) => {
  property.prop([fc.uint8Array({ maxLength: 2000 }), fc.nat(200)])('round-trips any data', (bytes, repeats) => {
    const data = Buffer.concat(Array.from({ length: repeats }, () => bytes));
    const stored = compress(type, data);
    expect(Buffer.compare(decompress(type, stored, data.length), data)).toBe(0);
    expect(Buffer.compare(compress(type, data), stored)).toBe(0);
    if (data.length > 1) expect(() => decompress(type, stored, data.length - 1)).toThrow(WireError);
  });

  property.prop([fc.uint8Array({ maxLength: 100 })])('decodes or rejects arbitrary bytes', (bytes) => {
    tryDecompress(type, Buffer.from(bytes));
  });

  property.prop([fc.uint8Array({ minLength: 50, maxLength: 300 }), fc.nat(), fc.nat(255), fc.nat()])(
    'decodes or rejects corrupt input, and rejects truncated input',
    (data, at, byte, cut) => {
      const stored = Buffer.from(compress(type, data));
      if (type !== 'none' && type !== 'snappy') {
        expect(() => decompress(type, stored.subarray(0, cut % stored.length), MIB)).toThrow(WireError);
      }
      stored[at % stored.length] = byte;
      tryDecompress(type, stored);
    },
  );
});

function tryDecompress(type: CompressionType, bytes: Buffer): void {
  try {
    expect(decompress(type, bytes, MIB).length).toBeLessThanOrEqual(MIB);
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
  }
}

describe.each(CODECS.filter((type) => type !== 'none'))('memory use of %s', (type) => {
  const [first, second] = [Buffer.alloc(100_000, 'first'), Buffer.alloc(100_000, 'second')];

  test('decompressBorrowed() reuses one buffer between calls, and does not overwrite a result of decompress()', () => {
    const owned = decompress(type, compress(type, first), MIB);
    const borrowed = decompressBorrowed(type, compress(type, first), MIB);
    expect(decompressBorrowed(type, compress(type, second), MIB).buffer).toBe(borrowed.buffer);
    expect(owned.equals(first)).toBe(true);
    expect(() => decompressBorrowed(type, compress(type, first), first.length - 1)).toThrow(WireError);
  });

  test('decompressBorrowed() decompresses 5 MiB, which exceeds its reusable buffer', () => {
    const large = Buffer.alloc(5 * MIB, 'large');
    expect(decompressBorrowed(type, compress(type, large), large.length).equals(large)).toBe(true);
  });
});

test('compression levels change the size but not the contents', () => {
  const data = Buffer.from(Array.from({ length: 20_000 }, (_, i) => `record ${i * 7919}`).join(','));
  for (const [type, low, high] of [['gzip', 1, 9] as const, ['zstd', 1, 12] as const]) {
    const fast = compress(type, data, low);
    const small = compress(type, data, high);
    expect(small.length).not.toBe(fast.length);
    expect(Buffer.compare(decompress(type, small, data.length), decompress(type, fast, data.length))).toBe(0);
  }
});

describe('decompression bombs', () => {
  const zeros = Buffer.alloc(64 * MIB);
  const bombs: readonly (readonly [CompressionType, Buffer])[] = [
    ['gzip', gzipSync(zeros)],
    ['zstd', zstdCompressSync(zeros)],
    ['lz4', compressFrameSync(zeros)],
    ['snappy', compressSync(zeros)],
    ['snappy', compress('snappy', zeros)],
  ];
  test.each(bombs)('%s is rejected without being decompressed', (type, bomb) => {
    const before = process.memoryUsage().rss;
    expect(() => decompress(type, bomb, MIB)).toThrow(WireError);
    expect(process.memoryUsage().rss - before).toBeLessThan(32 * MIB);
  });

  test('a snappy block with an impossible uncompressed length is rejected', () => {
    expect(() => decompress('snappy', Buffer.from('ffffffff0f00', 'hex'), 2 ** 40)).toThrow(WireError);
    expect(() => decompress('snappy', Buffer.from('80808004', 'hex'), 2 ** 40)).toThrow(WireError);
  });
});

describe('frame formats', () => {
  const data = Buffer.from('snappy '.repeat(20_000));

  test('snappy is written with xerial framing in 32 KiB blocks, and is also read without framing', () => {
    const framed = compress('snappy', data);
    expect(framed.subarray(0, 16).toString('hex')).toBe('82534e4150505900' + '00000001' + '00000001');
    let blocks = 0;
    for (let at = 16; at < framed.length; at += 4 + framed.readInt32BE(at)) blocks += 1;
    expect(blocks).toBe(Math.ceil(data.length / 32768));
    expect(Buffer.compare(decompress('snappy', compressSync(data), data.length), data)).toBe(0);
  });

  test('a snappy frame whose block extends past its end is rejected', () => {
    const framed = compress('snappy', data);
    expect(() => decompress('snappy', framed.subarray(0, framed.length - 1), data.length)).toThrow(WireError);
    expect(() => decompress('snappy', Buffer.concat([framed, Buffer.from([0, 0])]), data.length)).toThrow(WireError);
  });

  test('lz4 is one frame of independent blocks; trailing bytes and a missing end are rejected', () => {
    const frame = compress('lz4', data);
    expect(frame.readUInt32LE(0)).toBe(0x184d2204);
    expect(frame[4]! & 0x20).toBe(0x20);
    expect(() => decompress('lz4', frame.subarray(0, frame.length - 4), data.length)).toThrow(WireError);
    expect(() => decompress('lz4', Buffer.concat([frame, frame]), MIB)).toThrow(WireError);
    const withChecksums = compressFrameSync(data, { contentChecksum: true, blockChecksums: true });
    expect(Buffer.compare(decompress('lz4', withChecksums, data.length), data)).toBe(0);
  });
});
