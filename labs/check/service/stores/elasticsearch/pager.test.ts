import { expect, test } from 'vitest';
import { TooLargeError } from '../http-client.ts';
import { Pager } from './pager.ts';

const ITEMS = Array.from({ length: 150 }, (_, at) => at);
const upTo = (limit: number) => async (page: readonly number[]) => {
  if (page.length > limit) throw new TooLargeError('Too large');
  return [...page];
};

test.for([1, 7, 100])('each document is read once if a response can have only %i', async (limit) => {
  expect(await new Pager().map(ITEMS, upTo(limit))).toEqual(ITEMS);
});

test('a single document that is too large is an error', async () => {
  await expect(new Pager().map(ITEMS, upTo(0))).rejects.toThrow('Too large');
});

test('a page of large documents has about 8 MiB', async () => {
  const sizes: number[] = [];
  await new Pager().map(ITEMS, async (page) => {
    sizes.push(page.length);
    return page.map(() => 'x'.repeat(128 * 1024));
  });
  expect(sizes).toEqual([32, 64, 54]);
});
