/** The browser shims behave like Node's modules. */
import * as crypto from 'node:crypto';
import * as zlib from 'node:zlib';
import { fc, test as property } from '@fast-check/vitest';
import { describe, expect, test } from 'vitest';
import { isUtf8, Buffer as Own } from './buffer.ts';
import { carry, existsSync, readFileSync } from './carried-files.ts';
import { crc32 } from './crc32.ts';
import { createHash, hash } from './crypto.ts';
import * as own from './zlib.ts';

const bytes = fc.uint8Array({ maxLength: 300 });

describe('browser replacements for Node.js built-ins', () => {
  property.prop([bytes, fc.string()])(
    'Buffer encodes and decodes utf8, latin1, hex and base64 as Node.js does',
    (data, text) => {
      for (const encoding of ['utf8', 'latin1', 'hex', 'base64', 'base64url'] as const) {
        const shown = Buffer.from(data).toString(encoding);
        expect(Own.from(data).toString(encoding)).toBe(shown);
        expect([...Own.from(shown, encoding)]).toEqual([...Buffer.from(shown, encoding)]);
        const [actual, expected] = [Own.alloc(400), Buffer.alloc(400)];
        const written = (to: Buffer): number => to.write(shown, 3, to.length - 3, encoding);
        expect(written(actual as unknown as Buffer)).toBe(written(expected));
        expect([...actual]).toEqual([...expected]);
      }
      expect(Own.byteLength(text)).toBe(Buffer.byteLength(text));
      expect(isUtf8(Own.from(text))).toBe(true);
    },
  );

  property.prop([bytes, bytes])('checksums and hashes match Node.js, also when computed in parts', (a, b) => {
    expect(crc32(b, crc32(a))).toBe(zlib.crc32(Buffer.concat([a, b])));
    for (const name of ['sha1', 'sha256', 'sha512']) {
      const expected = crypto.createHash(name).update(a).update(b).digest('hex');
      expect(createHash(name).update(a).update(b).digest('hex')).toBe(expected);
      expect(hash(name, Buffer.concat([a, b]))).toBe(expected);
    }
  });

  property.prop([bytes])('compressed data is interchangeable with Node.js', (data) => {
    const of = (each: Uint8Array): number[] => [...each];
    expect(of(own.gunzipSync(zlib.gzipSync(data)))).toEqual(of(data));
    expect(of(zlib.gunzipSync(own.gzipSync(data)))).toEqual(of(data));
    expect(of(own.inflateRawSync(zlib.deflateRawSync(data)))).toEqual(of(data));
    expect(of(zlib.inflateRawSync(own.deflateRawSync(data)))).toEqual(of(data));
    expect(of(own.zstdDecompressSync(zlib.zstdCompressSync(data)))).toEqual(of(data));
    expect(of(zlib.zstdDecompressSync(own.zstdCompressSync(data)))).toEqual(of(data));
  });
});

test('decompression respects the output limit and rejects truncated input', () => {
  const bomb = zlib.gzipSync(Buffer.alloc(1 << 20));
  expect(() => own.gunzipSync(bomb, { maxOutputLength: 1000 })).toThrow('larger than 1000');
  expect(() => own.inflateRawSync(zlib.deflateRawSync(Buffer.from('a text')).subarray(0, 4))).toThrow();
});

test('the file system serves only the bundled files', () => {
  carry({ '/labs/a.json': Buffer.from('{}') });
  expect(readFileSync(new URL('file:///labs/a.json'), 'utf8')).toBe('{}');
  expect(existsSync('/labs/b.json')).toBe(false);
  expect(() => readFileSync('/labs/b.json')).toThrow('/labs/b.json is not bundled for the browser');
});
