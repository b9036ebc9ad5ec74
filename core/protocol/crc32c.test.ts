import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { crc32c as libraryCrc } from '@node-rs/crc32';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { crc32c } from './crc32c.ts';
import { xorLoop } from './xor-loop.ts';

const KIB = 1024;
const noise = createHash('shake128', { outputLength: 400 * KIB }).digest();

test('the check value of CRC-32C', () => {
  expect(crc32c(Buffer.from('123456789'))).toBe(0xe306_9283);
});

test('this engine takes the loop, so what follows is folded', () => {
  const { memory, run } = xorLoop([16, 32], 64)!;
  memory.fill(1, 0, 16).fill(2, 16, 32).fill(4, 32, 64);
  run(32, 64, 32);
  expect([memory[32], memory[47], memory[48], memory[63], memory[64]]).toEqual([7, 7, 1, 1, 0]);
});

test('every length around where folding begins and where pieces end', () => {
  for (const edge of [24, 96, 120, 192])
    for (let length = edge * KIB - 17; length <= edge * KIB + 17; length++) {
      const bytes = noise.subarray(0, length);
      expect(crc32c(bytes), `${length} bytes`).toBe(libraryCrc(bytes));
    }
});

test('any range has the library’s checksum, whatever was summed before, and stays as it was', () => {
  const before = Buffer.from(noise);
  const range = fc.property(fc.nat(1000), fc.nat(noise.length), (from, length) => {
    const bytes = noise.subarray(from, from + length);
    expect(crc32c(bytes)).toBe(libraryCrc(bytes));
  });
  fc.assert(range, { seed: 1, numRuns: 500 });
  expect(noise.equals(before)).toBe(true);
  for (const byte of [0, 0xff]) expect(crc32c(Buffer.alloc(50_001, byte))).toBe(libraryCrc(Buffer.alloc(50_001, byte)));
});

test('an engine without WebAssembly gives the same', () => {
  const program = `
    const { crc32c } = await import(${JSON.stringify(new URL('crc32c.ts', import.meta.url))});
    delete globalThis.WebAssembly;
    process.stdout.write(String(crc32c(Buffer.alloc(100_000, 7))));`;
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' });
  expect(Number(stdout)).toBe(libraryCrc(Buffer.alloc(100_000, 7)));
});
