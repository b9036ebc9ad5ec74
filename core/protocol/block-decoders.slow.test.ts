import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fc, test as property } from '@fast-check/vitest';
import { compressFrameSync } from 'lz4-napi';
import { compressSync } from 'snappy';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { decodeLz4, decodeSnappy } from './block-decoders.ts';
import { compressLz4, decompressLz4 } from './lz4-frame.ts';
import { compressSnappy, decompressSnappy } from './snappy-block.ts';
import { assembleDecoders, BINARY_MODULE } from './test/assemble-decoders.ts';

const MIB = 1024 * 1024;
/** Repeated pieces give literals, matches of any length, and matches that overlap their target. */
const content = fc
  .array(fc.tuple(fc.uint8Array({ minLength: 1, maxLength: 400, size: 'max' }), fc.nat(19), fc.nat(600)), {
    minLength: 1,
  })
  .map((pieces) =>
    Buffer.concat(pieces.flatMap(([bytes, period, run]) => [bytes, Buffer.alloc(run, bytes.subarray(0, period + 1))])),
  );

const lz4Frame = (...blocks: string[]): Buffer => {
  const sized = blocks.map((hex) => `${(hex.length / 2).toString(16).padStart(2, '0')}000000${hex}`);
  return Buffer.from(`04224d18604082${sized.join('')}00000000`, 'hex');
};

afterEach(() => void vi.unstubAllGlobals());

test('the committed WebAssembly decoder binary matches its current source (npm run wasm)', async () => {
  expect(readFileSync(BINARY_MODULE, 'utf8')).toBe(await assembleDecoders());
});

describe.each([
  ['lz4', decodeLz4, compressLz4, decompressLz4],
  ['xerial snappy', decodeSnappy, compressSnappy, decompressSnappy],
  ['raw snappy', decodeSnappy, (bytes: Buffer) => compressSync(bytes), decompressSnappy],
] as const)('the WebAssembly decoder for %s', (_name, decode, compress, library) => {
  property.prop([content, fc.integer({ min: 1, max: 100 })])('decodes what the library wrote', (piece, repeats) => {
    const data = Buffer.alloc(piece.length * repeats, piece);
    expect(decode(compress(data))?.equals(data)).toBe(true);
  });

  property.prop([content, fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 3 }), fc.nat(8)], { numRuns: 1000 })(
    'accepts damaged input only if the library does, and with the same result',
    (data, changes, cut) => {
      const whole = compress(data);
      const damaged = whole.subarray(0, Math.max(1, whole.length - Math.max(0, cut - 5)));
      for (const [at, byte] of changes) damaged[at % damaged.length] = byte;
      const decoded = decode(damaged);
      if (decoded !== null) expect(decoded.equals(library(damaged, 100 * MIB))).toBe(true);
    },
  );

  test('decodes up to 4 MiB, and returns null above that so that the library takes over', () => {
    const data = Buffer.alloc(4 * MIB + 1, 'a pattern of more than sixteen bytes');
    expect(decode(compress(data.subarray(1)))?.equals(data.subarray(1))).toBe(true);
    expect(decode(compress(data))).toBeNull();
  });
});

test('the lz4 decoder rejects a match whose offset is zero or points before the start of its block', () => {
  expect(decodeLz4(lz4Frame('1061', '106201001063'))?.toString()).toBe('abbbbbc');
  expect(decodeLz4(lz4Frame('1061', '106202001063'))).toBeNull();
  expect(decodeLz4(lz4Frame('106202001063'))).toBeNull();
  expect(decodeLz4(lz4Frame('106200001063'))).toBeNull();
});

test('the snappy decoder rejects a match whose offset is zero or points before the start of its block', () => {
  const [header, first, second] = ['82534e41505059000000000100000001', '00000003010061', '0000000505006201'];
  const framed = (distance: string): Buffer => Buffer.from(header + first + second + distance, 'hex');
  expect(decodeSnappy(framed('01'))?.toString()).toBe('abbbbb');
  expect(decodeSnappy(framed('02'))).toBeNull();
  expect(decodeSnappy(framed('00'))).toBeNull();
});

test('lz4 frames with checksums are left to the library, which verifies them', () => {
  for (const options of [{ contentChecksum: true }, { blockChecksums: true }])
    expect(decodeLz4(compressFrameSync(Buffer.from('some text'), options))).toBeNull();
});

test('lz4 and snappy still decompress when WebAssembly is unavailable', () => {
  // A new process, because the decoders are loaded once.
  const program = `
    const { decodeLz4 } = await import('./block-decoders.ts');
    const { compress, decompress } = await import('./compression.ts');
    delete globalThis.WebAssembly;
    const data = Buffer.alloc(1000, 'text');
    const isIntact = (type) => decompress(type, compress(type, data), data.length).equals(data);
    console.log(decodeLz4(compress('lz4', data)), isIntact('lz4'), isIntact('snappy'));`;
  const options = { cwd: import.meta.dirname, encoding: 'utf8', env: { ...process.env, FORCE_COLOR: '0' } } as const;
  expect(execFileSync(process.execPath, ['--input-type=module', '-e', program], options)).toBe('null true true\n');
});
