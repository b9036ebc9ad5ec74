/**
 * The ISR as the leader sees it: the committed one, and a pending change (KIP-497).
 *
 * Invariant: `maximal` (Kafka's maximal ISR) holds every replica that may be in the committed ISR: during an expansion
 * the new replica is included already, during a removal the old one still is. A high watermark over `maximal` is
 * therefore right whichever way the controller decides. At most one change is pending.
 */
export interface PendingChange {
  /** The requested ISR. */
  readonly wanted: readonly number[];
  readonly kind: 'expand' | 'shrink';
}

export class InSyncReplicas {
  private current: readonly number[];
  private change: PendingChange | null = null;

  constructor(committed: readonly number[]) {
    this.current = committed;
  }

  get committed(): readonly number[] {
    return this.current;
  }

  get maximal(): readonly number[] {
    return this.change?.kind === 'expand' ? this.change.wanted : this.current;
  }

  get pending(): PendingChange | null {
    return this.change;
  }

  expand(brokerId: number): PendingChange {
    return this.ask({ kind: 'expand', wanted: [...this.current, brokerId] });
  }

  shrink(outOfSync: readonly number[]): PendingChange {
    return this.ask({ kind: 'shrink', wanted: this.current.filter((each) => !outOfSync.includes(each)) });
  }

  private ask(change: PendingChange): PendingChange {
    if (this.change !== null) throw new Error('an ISR change is already in flight');
    this.change = change;
    return change;
  }

  /** The controller committed this ISR: the outcome of the pending change, or of a newer one. */
  commit(inSyncReplicas: readonly number[]): void {
    this.current = inSyncReplicas;
    this.change = null;
  }

  /** Drops a change that the controller definitively rejected. */
  withdraw(): void {
    this.change = null;
  }
}
