import { expect, test } from 'vitest';
import { type Books, breachOf, type Click } from './audit.ts';
import { type Entry, storyOf } from './story.ts';
import { SALE_WORDS } from './words.ts';

/** @param rows One letter per order, which is its buyer. */
function booksOf(total: number, stock: string | null, rows: string, told: Record<string, Click['told']>): Books {
  const clicks = Object.entries(told).map(([buyer, told]) => ({
    id: `order-${buyer}`,
    buyer,
    told,
    isPublished: rows.includes(buyer),
  }));
  return { total, stock, clicks, orders: [...rows].map((buyer) => ({ id: `order-${buyer}`, buyer })) };
}

test.each([
  ['a sale that sells out', booksOf(1, '0', 'a', { a: 'yes', b: 'sold out' }), undefined],
  ['an open result with an order', booksOf(1, '0', 'a', { a: 'open' }), undefined],
  ['a refusal while a unit was reserved', booksOf(1, '1', '', { a: 'open', b: 'sold out' }), undefined],
  ['more orders than units', booksOf(1, '-1', 'ab', { a: 'yes', b: 'yes' }), 'oversold'],
  ['two orders of one buyer', booksOf(2, '0', 'aa', { a: 'yes' }), 'ordered-twice'],
  ['an order after "sold out"', booksOf(1, '0', 'b', { a: 'open', b: 'sold out' }), 'unwanted-order'],
  ['a refusal with stock left', booksOf(2, '1', 'a', { a: 'yes', b: 'sold out' }), 'refused'],
  ['a yes whose unit was returned', booksOf(1, '1', '', { a: 'yes' }), 'no-order'],
  ['a reservation without an order', booksOf(1, '0', '', { a: 'open' }), 'stranded'],
  ['a unit that was sold and returned', booksOf(1, '1', 'a', { a: 'open' }), 'wrong-stock'],
  ['a negative stock', booksOf(1, '-1', 'a', { a: 'yes', b: 'sold out' }), 'wrong-stock'],
  ['a deleted stock', booksOf(1, null, 'a', { a: 'yes' }), 'wrong-stock'],
  [
    'an order that bypassed Kafka',
    { ...booksOf(1, '0', '', { a: 'yes' }), orders: [{ id: 'order-a', buyer: 'a' }] },
    'unpublished',
  ],
])('the audit judges %s', (_, books, kind) => {
  expect(breachOf(books)?.kind).toBe(kind);
});

test.each([
  ['en', 'order-a never reached Kafka.', 'Instance 1 sent "DECR stock:item-1" to Redis. (2 times)'],
  ['zh', 'order-a 始终没有到达 Kafka。', '实例 1 向 Redis 发送“DECR stock:item-1”。（共 2 次）'],
] as const)('a story in %s says how far the order got, and counts retries', (lang, whereabouts, step) => {
  const books = booksOf(1, '0', '', { a: 'open' });
  const call: Entry = {
    type: 'request',
    process: 'Instance 1',
    atMs: 0,
    to: '',
    label: 'DECR own:stock:item-1',
    ids: [],
  };
  const evidence = { item: 'item-1', prefix: 'own:', entries: [call, call], books, breach: breachOf(books)! };
  const { headline, story } = storyOf(evidence, SALE_WORDS[lang]);
  expect(headline).toContain(whereabouts);
  expect(story.slice(1, -1)).toEqual([step]);
});
