import { expect, test } from 'vitest';
import { BoundedMap } from './bounded-map.ts';

test('a full map evicts the entry that was set longest ago', () => {
  const map = new BoundedMap<string, number>(2).set('a', 1).set('b', 2).set('a', 3);
  map.get('b');
  expect(Object.fromEntries(map.set('c', 4))).toEqual({ a: 3, c: 4 });
});

test('as a cache, it computes a value once and evicts the least recently used', () => {
  const map = new BoundedMap<string, number>(2);
  let computed = 0;
  expect([...'abacab'].map((key) => map.cached(key, () => ++computed))).toEqual([1, 2, 1, 3, 1, 4]);
});
