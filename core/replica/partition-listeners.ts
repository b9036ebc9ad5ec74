/**
 * Listeners for changes of a partition. They may subscribe and unsubscribe while they are notified.
 *
 * Invariant: listeners for appends are notified of changes as well, so a follower's parked fetch needs one subscription
 * only.
 */
export class PartitionListeners {
  private readonly changes = new Set<() => void>();
  private readonly appends = new Set<() => void>();

  /** Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void {
    this.changes.add(listener);
    return () => this.changes.delete(listener);
  }

  onAppend(listener: () => void): () => void {
    const stop = this.onChange(listener);
    this.appends.add(listener);
    return () => {
      stop();
      this.appends.delete(listener);
    };
  }

  changed(): void {
    if (this.changes.size === 0) return;
    for (const listener of [...this.changes]) listener();
  }

  appended(): void {
    if (this.appends.size === 0) return;
    for (const listener of [...this.appends]) listener();
  }

  clear(): void {
    this.changes.clear();
    this.appends.clear();
  }
}
