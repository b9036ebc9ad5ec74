import { expect, test } from 'vitest';
import { collectionOf } from './collection.ts';
import { storedOffsetsIn } from './stored-offsets.ts';
import { newLens } from './test/lens.ts';

test('storedOffsetsIn() finds the Kafka offsets stored in database rows, and ignores amounts and partition numbers', () => {
  const tables = {
    positions: [{ topic: 'orders', part: 2, last: 41 }],
    payments: [{ order_id: 'order-1', amount: 500, kafka_offset: 17 }],
    accounts: [{ name: 'revenue', balance: 9000 }],
  };
  const collections = Object.entries(tables).map(([name, rows]) => collectionOf(name, rows, newLens()));
  expect(storedOffsetsIn({ collections })).toEqual([41, 17]);
});
