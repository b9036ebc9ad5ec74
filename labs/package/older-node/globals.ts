/**
 * Polyfills for language features newer than Node 20, installed only in the package's own processes. The client and the
 * test API run in users' processes and do not need them.
 */
type AnySet = ReadonlySet<unknown>;

function define(owner: object, name: string, value: unknown): void {
  if (!(name in owner)) Object.defineProperty(owner, name, { value, writable: true, configurable: true });
}

define(Promise, 'withResolvers', <T>() => {
  let resolve!: (value: T | PromiseLike<T>) => void;
  let reject!: (reason?: unknown) => void;
  const promise = new Promise<T>((...both) => {
    [resolve, reject] = both;
  });
  return { promise, resolve, reject };
});

define(Map, 'groupBy', <T, K>(items: Iterable<T>, keyOf: (item: T, at: number) => K) => {
  const groups = new Map<K, T[]>();
  let at = 0;
  for (const item of items) {
    const key = keyOf(item, at++);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
});

const SET_METHODS: Readonly<Record<string, (a: AnySet, b: AnySet) => unknown>> = {
  union: (a, b) => new Set([...a, ...b]),
  intersection: (a, b) => new Set([...a].filter((each) => b.has(each))),
  difference: (a, b) => new Set([...a].filter((each) => !b.has(each))),
  symmetricDifference: (a, b) =>
    new Set([...[...a].filter((each) => !b.has(each)), ...[...b].filter((each) => !a.has(each))]),
  isSubsetOf: (a, b) => [...a].every((each) => b.has(each)),
  isSupersetOf: (a, b) => [...b].every((each) => a.has(each)),
  isDisjointFrom: (a, b) => ![...a].some((each) => b.has(each)),
};
for (const [name, method] of Object.entries(SET_METHODS)) {
  define(Set.prototype, name, function (this: AnySet, other: AnySet) {
    return method(this, other);
  });
}
