/** Operations on lists. A list may be too long to spread into arguments. */

export function sum(numbers: readonly number[]): number;
export function sum<Item>(items: readonly Item[], of: (item: Item) => number): number;
export function sum(items: readonly unknown[], of: (item: unknown) => number = Number): number {
  return items.reduce<number>((total, item) => total + of(item), 0);
}

/** Zero for an empty list. */
export function largest<T>(items: readonly T[], of: (item: T) => number): number {
  return items.reduce((most, item) => Math.max(most, of(item)), 0);
}

/** The first item with the largest value. The list must not be empty. */
export function maxBy<T>(items: readonly T[], of: (item: T) => number): T {
  const values = items.map(of);
  return items[values.reduce((best, value, at) => (value > values[best]! ? at : best), 0)]!;
}

/** Whether the lists have identical items in the same order. */
export function isSameList<T>(a: readonly T[], b: readonly T[]): boolean {
  return a.length === b.length && a.every((each, at) => each === b[at]);
}

/**
 * `Map.groupBy`, which Node.js 20 lacks. The client, the test API and `checkService` run in the user's process, where
 * they may not add it. With `pick`, the groups hold what it returns.
 */
export function groupBy<T, Key, Value = T>(
  items: Iterable<T>,
  keyOf: (item: T, at: number) => Key,
  pick: (item: T) => Value = (item) => item as unknown as Value,
): Map<Key, NoInfer<Value>[]> {
  const groups = new Map<Key, Value[]>();
  let at = 0;
  for (const item of items) {
    const key = keyOf(item, at++);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [pick(item)]);
    else group.push(pick(item));
  }
  return groups;
}

/** Binary search. Returns the index of the first item that passes, or the length. All items after it must pass too. */
export function firstPassing<T>(items: readonly T[], passes: (item: T) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (passes(items[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
}
