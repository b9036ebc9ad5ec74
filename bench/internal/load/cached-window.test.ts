import { expect, test } from 'vitest';
import { cachedWindow } from './cached-window.ts';

test.each([
  { about: 'a run that reads 2 % of its bytes from disk is accepted', reads: [20], repeats: 0 },
  { about: 'a run that reads more than 2 % from disk is repeated', reads: [21, 0], repeats: 1 },
  { about: 'the third run is accepted, however much it reads', reads: [500, 600, 700, 0], repeats: 2 },
])('cachedWindow() repeats a measurement that missed the page cache: $about', async ({ reads, repeats }) => {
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

test('cachedWindow() accepts the first measurement if disk reads cannot be observed', async () => {
  const found = await cachedWindow({ bytes: 1_000, cache: () => {}, deviceBytes: () => null }, async () => 'first');
  expect(found).toEqual({ result: 'first', deviceBytes: null, repeats: 0 });
});
