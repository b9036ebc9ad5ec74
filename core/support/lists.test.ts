import { expect, test } from 'vitest';
import { firstPassing, groupBy } from './lists.ts';

test('groupBy() keeps the order of keys and items', () => {
  const groups = groupBy(
    ['b1', 'a2', 'b3'],
    (each) => each[0],
    (each) => Number(each[1]),
  );
  expect([...groups].join(' ')).toBe('b,1,3 a,2');
});

test('firstPassing() returns the first index that passes, or the length', () => {
  expect([0, 2, 3, 6].map((min) => firstPassing([1, 2, 2, 5], (each) => each >= min))).toEqual([0, 1, 3, 4]);
  expect(firstPassing([], () => true)).toBe(0);
});
