import { expect, test } from 'vitest';
import { cachedWindow } from './cached-window.ts';

test.each([
  { about: 'a window that reads little from the device counts', reads: [20], repeats: 0 },
  { about: 'one that reads more is run again', reads: [21, 0], repeats: 1 },
  { about: 'the third counts, whatever it reads', reads: [500, 600, 700, 0], repeats: 2 },
])('$about', async ({ reads, repeats }) => {
  let total = 5_000;
  let cached = 0;
  let windows = 0;
  const found = await cachedWindow({ bytes: 1_000, cache: () => cached++, deviceBytes: () => total }, async () => {
    expect(cached).toBe(windows + 1);
    total += reads[windows]!;
    return windows++;
  });
  expect(found).toEqual({ result: repeats, deviceBytes: reads[repeats], repeats });
});

test('where the device cannot be seen, the first window counts', async () => {
  const found = await cachedWindow({ bytes: 1_000, cache: () => {}, deviceBytes: () => null }, async () => 'first');
  expect(found).toEqual({ result: 'first', deviceBytes: null, repeats: 0 });
});
