/** Operations on lists that may be too long to spread into arguments. */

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
