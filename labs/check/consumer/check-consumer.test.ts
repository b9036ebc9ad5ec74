import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { checkConsumer } from './check-consumer.ts';
import type { ConsumerCheck } from './options.ts';

/** A handler that inserts an uppercase ID without deduplicating. */
function inserting(): ConsumerCheck {
  let rows: string[] = [];
  const store = { insert: async (id: string) => void rows.push(id) };
  return {
    handle: ({ value }, faultPoints) => faultPoints.instrument(store).insert(value.toUpperCase()),
    effects: () => rows,
    reset: () => (rows = []),
  };
}

const id = ({ value }: { readonly value: string }): string => value.toUpperCase();

test('checkConsumer() names a duplicate by idOf, and polls batchSize records at a time', async () => {
  const result = await checkConsumer({ ...inserting(), idOf: id, batchSize: 3 });
  expect(result.duplicated).toEqual(['ORDER-1']);
  expect(result.trace).toContain('member 1 polls order-1, order-2, order-3.\nmember 1 crashes after insert.');
});

test('checkConsumer() throws a timeout error for a handler that hangs longer than handlerTimeoutMs', async () => {
  const check = { handle: () => new Promise(() => {}), effects: () => [], handlerTimeoutMs: 5 };
  await expect(checkConsumer(check)).rejects.toThrow('the handler timed out after 5 ms on order-1');
});

/** A correct handler whose store is a set. */
function idempotent(): ConsumerCheck {
  const rows = new Set<string>();
  const store = { add: async (id: string) => void rows.add(id) };
  return {
    handle: ({ value }, { instrument }) => instrument(store).add(value),
    effects: () => rows,
    reset: () => rows.clear(),
  };
}

test.each([
  [{ batchSize: 0 }, 'batchSize: expected a positive integer, got 0'],
  [{ batchSize: 1.5 }, 'batchSize: expected a positive integer, got 1.5'],
  [{ commit: 'auto' }, "commit: expected one of after, before, got 'auto'"],
  [{ runs: Number.NaN }, 'runs: expected a positive integer, got NaN'],
  [{ runs: Number.POSITIVE_INFINITY }, 'runs: expected a positive integer'],
  [{ seed: 'a' }, 'seed: expected an integer'],
  [{ handlerTimeoutMs: -1 }, 'handlerTimeoutMs: expected a number from 1'],
  [{ records: [] }, 'records: expected at least one record'],
  [{ records: [null] }, 'records: expected at least one record'],
  [{ records: ['a', 'a'] }, 'got "a" twice'],
  [{ faults: [{ at: 0, kind: 'flood' }] }, 'faults: expected the faults of an earlier verdict'],
  [{ skipFaults: ['flood'] }, 'skipFaults: expected an array of crash, pause'],
  [{ handle: undefined }, 'exactly one of the options handle and createHandler'],
  [{ handle: undefined, createHandler: () => {} }, 'createHandler: expected it to return a function'],
  [{ effects: undefined }, 'effects: expected a function'],
  [{ effects: () => 4 }, 'effects(): expected an array of record IDs, got 4'],
  [{ effects: () => ['x'] }, 'effects() returned the unknown record "x"'],
  [{ idOf: () => undefined }, 'idOf(): expected a record ID'],
  [{ recods: [] }, 'unknown option "recods"'],
])('checkConsumer() rejects the options %o with an error that names the option', async (options, message) => {
  await expect(checkConsumer({ ...idempotent(), ...options } as ConsumerCheck)).rejects.toThrow(message);
});

test('the verdict is inconclusive, and names the runs needed, if runs is too low to try every single fault', async () => {
  const { trace, holds, verdict } = await checkConsumer({ ...idempotent(), runs: 5 });
  expect({ holds, verdict }).toEqual({ holds: false, verdict: 'inconclusive' });
  const runs = Number(/Set runs to (\d+)/.exec(trace)![1]);
  expect((await checkConsumer({ ...idempotent(), runs: runs - 1 })).verdict).toBe('inconclusive');
  expect(await checkConsumer({ ...idempotent(), runs })).toMatchObject({ verdict: 'pass', holds: true, runs });
});

test('a duplicate is reported with its crash fault, and as reproduced in 3 of 3 attempts', async () => {
  const verdict = await checkConsumer({ ...inserting(), idOf: id });
  expect(verdict).toMatchObject({ faults: [{ at: 2, kind: 'crash' }], reproduced: 3, attempts: 3 });
});

test('a lost record that occurs only once still fails the check, reported as reproduced in 1 of 3 attempts', async () => {
  const check = idempotent();
  let hasSwallowed = false;
  const handle: ConsumerCheck['handle'] = (record, faultPoints) =>
    (check.handle!(record, faultPoints) as Promise<void>).catch((error) => {
      if (hasSwallowed) throw error;
      hasSwallowed = true;
    });
  const verdict = await checkConsumer({ ...check, handle });
  expect(verdict).toMatchObject({ verdict: 'fail', lost: ['order-1'], reproduced: 1, attempts: 3 });
});

test('a record that is lost only after two consecutive store errors is found', async () => {
  const check = idempotent();
  const handle: ConsumerCheck['handle'] = async (record, faultPoints) => {
    try {
      await check.handle!(record, faultPoints);
    } catch {
      await (check.handle!(record, faultPoints) as Promise<void>).catch(() => {});
    }
  };
  const { faults, lost } = await checkConsumer({ ...check, handle });
  expect(faults.map(({ kind }) => kind)).toEqual(['error', 'error']);
  expect(lost).toHaveLength(1);
});

test('without a reset() option, a correct handler still passes and one that commits first still loses records', async () => {
  expect((await checkConsumer({ ...idempotent(), reset: undefined })).verdict).toBe('pass');
  expect((await checkConsumer({ ...idempotent(), reset: undefined, commit: 'before' })).lost).toHaveLength(2);
});

test("the verdict is inconclusive if reset() leaves an earlier run's side effects in the store", async () => {
  const { verdict, trace } = await checkConsumer({ ...idempotent(), reset: () => {}, commit: 'before' });
  expect([verdict, trace]).toEqual(['inconclusive', expect.stringContaining('effects() still returns order-1')]);
});

test('the verdict is inconclusive if the handler keeps a deduplication set in memory that reset() does not clear', async () => {
  const [check, seen] = [idempotent(), new Set<string>()];
  const { verdict, trace } = await checkConsumer({
    ...check,
    handle: (record, points) => seen.has(record.value) || (seen.add(record.value) && check.handle!(record, points)),
  });
  expect([verdict, trace]).toEqual(['inconclusive', expect.stringContaining('some state outlives reset')]);
});

test('a correct handler passes if it caches its instrument()-wrapped client across consumers and runs', async () => {
  const rows = new Set<string>();
  let client: { add(id: string): Promise<unknown> } | undefined;
  const { verdict } = await checkConsumer({
    handle: ({ value }, { instrument }) =>
      (client ??= instrument({ add: async (id: string) => rows.add(id) })).add(value),
    effects: () => rows,
    reset: () => rows.clear(),
  });
  expect(verdict).toBe('pass');
});

test('instrument() returns query results unwrapped, and unwraps proxied arguments before they reach the client', async () => {
  const row = { id: 1, at: new Date(0), tags: ['a'], bytes: Buffer.from('a') };
  const session = { end() {} };
  const client = {
    read: () => row,
    session: () => session,
    owns: (options: { session: unknown }) => options.session === session,
  };
  const handle: ConsumerCheck['handle'] = (_, { instrument }) => {
    const wrapped = instrument(client);
    expect(wrapped.read()).toBe(row);
    expect(wrapped.owns({ session: wrapped.session() })).toBe(true);
  };
  expect((await checkConsumer({ handle, effects: () => [], runs: 1 })).lost).toHaveLength(4);
});

test('checkConsumer() leaves no timer running, and undoes its patch of node:sqlite', async () => {
  const timers = (): number => process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length;
  const [before, { exec }] = [timers(), DatabaseSync.prototype];
  await checkConsumer(idempotent());
  await checkConsumer({ ...inserting(), idOf: id });
  expect(timers()).toBeLessThanOrEqual(before);
  expect(DatabaseSync.prototype.exec).toBe(exec);
});
