import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { constants, createZstdCompress } from 'node:zlib';
import { expect, test } from 'vitest';
import { contentOf, withSmallWindow } from './zstd.ts';

const WINDOW_AT = 5;
const windowBytesOf = (frame: Uint8Array): number => 2 ** (10 + (frame[WINDOW_AT]! >> 3));

/** Like Kafka's Java producer: no content size, a window of 2 MiB, and an empty last block. */
async function streamed(content: Buffer): Promise<Buffer> {
  const stream = createZstdCompress({ params: { [constants.ZSTD_c_windowLog]: 21 } });
  stream.write(content);
  stream.flush(() => stream.end());
  return buffer(stream);
}

test.each([
  [16_000, 128],
  [200_000, 256],
  [600_000, 1024],
  [3_000_000, 2048],
])('a streamed frame of %i bytes is decoded with a window of %i KiB', async (length, kibibytes) => {
  // The second half repeats the first, so the matches reach far back.
  const half = createHash('shake128', { outputLength: length / 2 }).digest();
  const content = Buffer.concat([half, half]);
  const frame = await streamed(content);
  expect(windowBytesOf(withSmallWindow(frame))).toBe(kibibytes * 1024);
  expect(contentOf(frame).equals(content)).toBe(true);
  expect(windowBytesOf(frame)).toBe(2048 * 1024);
  expect(() => contentOf(frame.subarray(0, -4))).toThrow();
});
