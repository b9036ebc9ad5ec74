import { expect, test } from 'vitest';
import { type ConsumerCheck, checkConsumer } from './check-consumer.ts';

/** A handler that inserts an uppercase ID without deduplicating. */
function inserting(wrapper: 'instrument' | 'through'): ConsumerCheck {
  let rows: string[] = [];
  const store = { insert: async (id: string) => void rows.push(id) };
  return {
    handle: ({ value }, faultPoints) => faultPoints[wrapper](store).insert(value.toUpperCase()),
    effects: () => rows,
    reset: () => (rows = []),
  };
}

const id = ({ value }: { readonly value: string }): string => value.toUpperCase();

test('the deprecated options and result fields match the current ones', async () => {
  const current = await checkConsumer({ ...inserting('instrument'), idOf: id, batchSize: 3 });
  const deprecated = await checkConsumer({ ...inserting('through'), nameOf: id, batch: 3 });
  expect(current.duplicated).toEqual(['ORDER-1']);
  expect(current.trace).toContain('member 1 polls order-1, order-2, order-3.\nmember 1 crashes after insert.');
  expect(deprecated).toEqual({ ...current, doubled: current.duplicated, story: current.trace });
});

test.each(['handlerTimeoutMs', 'handlerMsMax'])('%s limits a handler that hangs', async (option) => {
  const check = { handle: () => new Promise(() => {}), effects: () => [], [option]: 5 };
  await expect(checkConsumer(check)).rejects.toThrow('the handler timed out after 5 ms on order-1');
});

test('a batch size of 0, which could never finish, is rejected', async () => {
  await expect(checkConsumer({ ...inserting('instrument'), batchSize: 0 })).rejects.toThrow('batchSize: expected');
});
