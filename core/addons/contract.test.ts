/** One suite for each addon and its fallback. */
import { createHash } from 'node:crypto';
import { fc, test as property } from '@fast-check/vitest';
import { describe, expect, test } from 'vitest';
import { addon, missingAddons } from './addons.ts';
import { type Codec, lz4Codec, snappyCodec, WASM_LZ4, WASM_SNAPPY } from './codecs.ts';
import { crc32c, tableCrc32c } from './crc32c.ts';
import { wasmCrc32c } from './wasm-utils.ts';

const SEEDED = { seed: 3720, numRuns: 40 };
const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
const noise = (bytes: number): Buffer => createHash('shake128', { outputLength: bytes }).digest();

/** Literals and matches, in a view that does not start at the beginning of its memory. */
const content = fc
  .array(fc.tuple(fc.uint8Array({ minLength: 1, maxLength: 60 }), fc.nat(20_000)), { maxLength: 8 })
  .map((runs) => Buffer.concat([hex('00'), ...runs.map(([bytes, length]) => Buffer.alloc(length, bytes))]).subarray(1));

test('all addons load in a checkout, and are preferred to their fallbacks', () => {
  expect(missingAddons()).toEqual([]);
  expect(crc32c).toBe(addon('@node-rs/crc32')!.crc32c);
  expect(lz4Codec()).not.toBe(WASM_LZ4);
  expect(snappyCodec()).not.toBe(WASM_SNAPPY);
});

describe.each([
  ['the addon', crc32c],
  ['WebAssembly', wasmCrc32c],
  ['JavaScript', tableCrc32c()],
])('CRC-32C in %s', (_name, checksum) => {
  test('matches the check value and the vectors of RFC 3720', () => {
    expect(checksum(Buffer.alloc(0))).toBe(0);
    expect(checksum(Buffer.from('123456789'))).toBe(0xe3069283);
    expect(checksum(Buffer.alloc(32))).toBe(0x8a9136aa);
    expect(checksum(Buffer.alloc(32, 0xff))).toBe(0x62a8ab43);
    expect(checksum(Uint8Array.from({ length: 32 }, (_, at) => at))).toBe(0x46dd794e);
  });

  property.prop([content], SEEDED)('equals that of the addon for any data', (data) => {
    expect(checksum(data)).toBe(crc32c(data));
  });
});

interface Format {
  readonly name: string;
  readonly native: Codec;
  readonly fallback: Codec;
  /** Encodings of `abbbbbc`, written from the format's specification. */
  readonly vector: string;
  /** The same, with a match that starts before the output. */
  readonly corrupt: string;
}

const FORMATS: readonly Format[] = [
  {
    name: 'lz4',
    native: lz4Codec(),
    fallback: WASM_LZ4,
    vector: '04224d18 604082 07000000 20 6162 0100 10 63 00000000',
    corrupt: '04224d18 604082 07000000 20 6162 0900 10 63 00000000',
  },
  {
    name: 'snappy',
    native: snappyCodec(),
    fallback: WASM_SNAPPY,
    vector: '07 04 6162 01 01 00 63',
    corrupt: '07 04 6162 01 09 00 63',
  },
];

describe.each(FORMATS)('$name', ({ native, fallback, vector, corrupt }) => {
  describe.each([
    ['the addon', native],
    ['the fallback', fallback],
  ])('%s', (_name, codec) => {
    const expectBothRead = (data: Buffer): void => {
      const stored = codec.compress(data);
      for (const reader of [native, fallback]) expect(reader.decompress(stored).equals(data)).toBe(true);
    };

    test('decodes a known vector, also after it has rejected corrupt input', () => {
      expect(() => codec.decompress(hex(corrupt))).toThrow();
      expect(codec.decompress(hex(vector)).toString()).toBe('abbbbbc');
    });

    property.prop([content], SEEDED)('writes what both implementations read', expectBothRead);

    test('writes empty, incompressible and large data that both implementations read', () => {
      for (const data of [Buffer.alloc(0), noise(300_000), Buffer.alloc(5 << 20, 'large'), noise(1)])
        expectBothRead(data);
    });

    test('compresses repeated data, and a later call does not overwrite the result', () => {
      const stored = codec.compress(Buffer.alloc(10_000, 'first'));
      codec.compress(Buffer.alloc(10_000, 'second'));
      expect(stored.length).toBeLessThan(1000);
      expect(codec.decompress(stored).equals(Buffer.alloc(10_000, 'first'))).toBe(true);
    });
  });

  property.prop([content, fc.nat(), fc.nat(255)], { ...SEEDED, numRuns: 100 })(
    'the fallback accepts damaged input only if the addon does, and with the same result',
    (data, at, byte) => {
      const damaged = native.compress(data);
      damaged[at % damaged.length] = byte;
      expect(outcomeOf(fallback, damaged)).toBe(outcomeOf(native, damaged));
    },
  );
});

test('the lz4 fallback verifies block and content checksums', () => {
  for (const options of [{ contentChecksum: true }, { blockChecksums: true }]) {
    const frame = addon('lz4-napi')!.compressFrameSync(noise(100), options);
    expect(WASM_LZ4.decompress(frame).equals(noise(100))).toBe(true);
    frame[50]! ^= 1;
    expect(() => WASM_LZ4.decompress(frame)).toThrow('corrupt input');
  }
});

function outcomeOf(codec: Codec, stored: Buffer): string {
  try {
    return codec.decompress(stored).toString('latin1');
  } catch {
    return 'rejected';
  }
}
