import { ControlType, endTxnMarkerOf } from '../protocol/control-record.ts';
import type { RecordBatch } from '../protocol/record-batch.ts';
import type { AbortedIndex, AbortedTransaction } from './aborted-index.ts';

/**
 * Tracks transactions while the cleaner scans a log in offset order. It identifies aborted batches, and markers that
 * are no longer needed.
 *
 * Invariant: a marker is kept as long as any batch of its transaction is, including an empty batch kept for its
 * sequence number. The cleaned segment's transaction index then lists the transaction too.
 */
interface OpenAborted {
  readonly transaction: AbortedTransaction;
  /** The scan has seen one of its batches. */
  hasBatches: boolean;
}

export class CleanedTransactions {
  /** Receives the aborted transactions whose markers are kept. Null while the offset map is being built. */
  index: AbortedIndex | null = null;
  private expected: AbortedTransaction[] = [];
  private readonly aborted = new Map<number, OpenAborted>();
  private readonly committed = new Set<number>();

  /** Adds the aborted transactions that overlap the next segment. */
  expect(transactions: readonly AbortedTransaction[]): void {
    this.expected.push(...transactions);
    this.expected.sort((a, b) => a.firstOffset - b.firstOffset);
  }

  private begin(lastOffset: number): void {
    let count = 0;
    for (const transaction of this.expected) {
      if (transaction.firstOffset > lastOffset) break;
      count++;
      if (!this.aborted.has(transaction.producerId)) {
        this.aborted.set(transaction.producerId, { transaction, hasBatches: false });
      }
    }
    if (count > 0) this.expected.splice(0, count);
  }

  /** True when the batch belongs to an aborted transaction. */
  onDataBatch(batch: RecordBatch): boolean {
    this.begin(batch.lastOffset);
    if (!batch.isTransactional) return false;
    const open = this.aborted.get(batch.producerId);
    if (open === undefined) {
      this.committed.add(batch.producerId);
      return false;
    }
    open.hasBatches = true;
    return true;
  }

  /** Returns true if no batch of the marker's transaction remains. */
  onControlBatch(batch: RecordBatch): boolean {
    this.begin(batch.lastOffset);
    if (batch.recordCount === 0) return true; // An earlier pass removed the marker record.
    const marker = endTxnMarkerOf(batch);
    if (marker === undefined) return false;
    if (marker.type === ControlType.COMMIT) return !this.committed.delete(batch.producerId);
    const open = this.aborted.get(batch.producerId);
    this.aborted.delete(batch.producerId);
    if (open === undefined || !open.hasBatches) return true;
    this.index?.append(open.transaction);
    return false;
  }
}
