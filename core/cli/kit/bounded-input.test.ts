import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { excessOfJson, MIB, readBounded } from './bounded-input.ts';

test('a file is read up to the limit, and rejected beyond it', () => {
  const bytes = readFileSync(import.meta.filename);
  expect(readBounded(import.meta.filename, bytes.length)).toEqual(bytes);
  expect(() => readBounded(import.meta.filename, bytes.length - 1)).toThrow(/larger than the limit/);
});

test.skipIf(process.platform === 'win32')('an endless device is rejected at the limit', () => {
  expect(() => readBounded('/dev/zero', MIB)).toThrow('larger than the limit of 1 MiB');
});

test('brackets in a JSON string do not count as nesting', () => {
  expect(excessOfJson(JSON.stringify([`\\"${'['.repeat(1000)}`]))).toBeUndefined();
  expect(excessOfJson(`["\\\\",${'['.repeat(1000)}`)).toMatch(/nested/);
});
