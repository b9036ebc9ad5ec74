// One contract, for V8's own methods and for the polyfills. These are added to a realm from which the methods were deleted.
import { runInNewContext } from 'node:vm';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { complete } from './globals.ts';

const SET_METHODS = [
  'union',
  'intersection',
  'difference',
  'symmetricDifference',
  'isSubsetOf',
  'isSupersetOf',
  'isDisjointFrom',
] as const;

const older: Pick<typeof globalThis, 'Promise' | 'Map' | 'Set'> = runInNewContext(`
  delete Promise.withResolvers;
  delete Map.groupBy;
  for (const name of ${JSON.stringify(SET_METHODS)}) delete Set.prototype[name];
  ({ Promise, Map, Set })`);
complete(older);

const listed = (result: Set<unknown> | boolean): unknown => (typeof result === 'boolean' ? result : [...result]);

describe.each([
  ['built in', globalThis],
  ['polyfilled', older],
])('%s', (_, realm) => {
  test('Promise.withResolvers settles its promise once', async () => {
    const [first, second] = [realm.Promise.withResolvers<number>(), realm.Promise.withResolvers()];
    first.resolve(Promise.resolve(1));
    first.reject(new Error('too late'));
    second.reject(new Error('broken'));
    await expect(second.promise).rejects.toThrow('broken');
    expect(await first.promise).toBe(1);
    expect(first.promise).toBeInstanceOf(realm.Promise);
  });

  test('Map.groupBy accepts any iterable, passes the index, and keeps the order', () => {
    const groups = realm.Map.groupBy(new Set('abcde').values(), (_, at) => [Number.NaN, -0, 0][at % 3]);
    expect([...groups].map(([key, items]) => [key, items.join('')])).toEqual([
      [Number.NaN, 'ad'],
      [0, 'bce'],
    ]);
  });

  test.each(SET_METHODS)('%s has the result and the order of the standard, for a set or a map', (name) => {
    const values = fc.array(fc.constantFrom<unknown>(0, -0, 1, 2, 3, '1', Number.NaN, undefined), { maxLength: 6 });
    fc.assert(
      fc.property(values, values, fc.boolean(), (a, b, isMap) => {
        const other = isMap ? new Map(b.map((key) => [key, 'value'])) : new Set(b);
        const set = new realm.Set(a);
        expect(listed(set[name](other))).toEqual(listed(new Set(a)[name](new Set(b))));
        expect([...set]).toEqual([...new Set(a)]);
      }),
    );
  });

  test.each(SET_METHODS)('%s rejects an array', (name) => {
    expect(() => new realm.Set()[name]([1] as never)).toThrow();
  });

  test('no method is enumerable', () => {
    expect([realm.Promise, realm.Map, realm.Set.prototype].flatMap(Object.keys)).toEqual([]);
  });
});

test('a built-in method is not replaced', () => {
  expect(String(Set.prototype.union)).toContain('[native code]');
  expect(String(older.Set.prototype.union)).not.toContain('[native code]');
});
