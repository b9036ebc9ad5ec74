/**
 * Polyfills for language features newer than Node 20, installed only in the package's own processes. The client and the
 * test API run in users' processes and do not need them.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';

type AnySet = ReadonlySet<unknown>;
/** What the methods of a set accept, such as a map. */
interface SetLike {
  readonly size: number;
  has(value: unknown): boolean;
  keys(): Iterator<unknown>;
}

function keysOf(other: SetLike): unknown[] {
  return [...{ [Symbol.iterator]: () => other.keys() }];
}

function withResolvers<T>(this: PromiseConstructor): PromiseWithResolvers<T> {
  let resolve!: (value: T | PromiseLike<T>) => void;
  let reject!: (reason?: unknown) => void;
  const promise = new this<T>((...both) => {
    [resolve, reject] = both;
  });
  return { promise, resolve, reject };
}

const SET_METHODS: Readonly<Record<string, (a: AnySet, b: SetLike) => unknown>> = {
  union: (a, b) => new Set([...a, ...keysOf(b)]),
  // The result has the order of the smaller set.
  intersection: (a, b) =>
    new Set(a.size <= b.size ? [...a].filter((each) => b.has(each)) : keysOf(b).filter((each) => a.has(each))),
  difference: (a, b) => new Set([...a].filter((each) => !b.has(each))),
  symmetricDifference: (a, b) =>
    new Set([...[...a].filter((each) => !b.has(each)), ...keysOf(b).filter((each) => !a.has(each))]),
  isSubsetOf: (a, b) => [...a].every((each) => b.has(each)),
  isSupersetOf: (a, b) => keysOf(b).every((each) => a.has(each)),
  isDisjointFrom: (a, b) => ![...a].some((each) => b.has(each)),
};

/** Adds what the classes lack. */
export function complete(classes: Readonly<Record<'Promise' | 'Map' | 'Set', { readonly prototype: object }>>): void {
  define(classes.Promise, 'withResolvers', withResolvers);
  define(classes.Map, 'groupBy', groupBy);
  for (const [name, method] of Object.entries(SET_METHODS)) {
    define(classes.Set.prototype, name, function (this: AnySet, other: SetLike) {
      if (typeof other?.size !== 'number') throw new TypeError(`The argument of ${name} must be set-like`);
      return method(this, other);
    });
  }
}

function define(owner: object, name: string, value: unknown): void {
  if (!(name in owner)) Object.defineProperty(owner, name, { value, writable: true, configurable: true });
}

complete(globalThis);
