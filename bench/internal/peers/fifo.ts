/** A FIFO queue with amortized constant-time operations. */
export class Fifo<T> {
  private items: T[] = [];
  /** The index of the first item. */
  private next = 0;

  get count(): number {
    return this.items.length - this.next;
  }

  push(item: T): void {
    this.items.push(item);
  }

  /** The queue must not be empty. */
  shift(): T {
    const item = this.items[this.next++]!;
    // Compact when half of the array is consumed, so each item is moved at most once on average.
    if (this.next * 2 >= this.items.length) {
      this.items = this.items.slice(this.next);
      this.next = 0;
    }
    return item;
  }
}
