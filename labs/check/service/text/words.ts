/** `ordersDLQ`, `DLQOrders` and `orders.dlq2` all have the word `dlq`. Returns the words in lower case, with spaces. */
export function wordsOf(name: string): string {
  return (name.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+/g) ?? []).join(' ').toLowerCase();
}

export function counted(count: number, unit: string): string {
  return `${count} ${count === 1 ? unit : `${unit.replace(/(?<=r)y$/, 'ie')}s`}`;
}

/** Such as `order-1 and 5 more`. */
export function firstOf(names: readonly string[]): string {
  return `${names[0]}${names.length > 1 ? ` and ${names.length - 1} more` : ''}`;
}
