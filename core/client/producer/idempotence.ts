import type { ProducerBatch } from './producer-batch.ts';

/**
 * Tracks the sequence numbers of an idempotent producer (KIP-98, KIP-360), with one object per partition. No I/O.
 *
 *     acked │ in flight, by sequence        │ not numbered yet
 *     ──────┼───────────┬─────────┬─────────┼──────────────────
 *           │ 40…44     │ 45…49   │ 50…59   │ next = 60
 *           └ lastAcked = 39
 *
 * Invariants:
 * - `inFlight` holds at most five numbered, incomplete batches, in sequence order and without gaps.
 * - The first batch of an epoch is the only one in flight until it is acknowledged. (The Java client keeps sending, and
 *   can lose its first batch in a leader change.)
 * - A batch keeps its sequence across retries. It is renumbered only if an earlier batch definitely failed, or on an
 *   epoch bump. The epoch is never bumped while a batch of the partition is on the wire.
 * - After a numbered batch fails with an unknown outcome, no new batch is numbered until the rest complete. Then either
 *   the sequence proves intact, or the epoch is bumped.
 */
export interface ProducerIdentity {
  readonly producerId: number;
  readonly epoch: number;
}

const IN_FLIGHT_MAX = 5;
const SEQUENCE_MODULUS = 0x8000_0000;
const EPOCH_MAX = 0x7fff;

export class PartitionSequences {
  private identity: ProducerIdentity = { producerId: -1, epoch: -1 };
  private next = 0;
  private lastAcked = -1;
  private unresolved = false;
  private inFlight: ProducerBatch[] = [];
  /** Set when sequences must restart under a new epoch. */
  needsRestart = false;

  get hasBatchOnWire(): boolean {
    return this.inFlight.some((batch) => batch.isOnWire);
  }

  /** Whether the first batch of the queue can be sent now. */
  mayDrain(batch: ProducerBatch, current: ProducerIdentity): boolean {
    if (this.needsRestart) return false;
    // Only the oldest batch is retried. This preserves order if the leader has lost earlier batches.
    if (batch.hasSequence) return this.inFlight[0] === batch;
    if (this.unresolved || this.inFlight.length >= IN_FLIGHT_MAX) return false;
    // A leader accepts any sequence from an unknown producer. If it accepted the second batch, it would reject the
    // first forever.
    if (this.lastAcked < 0 && this.inFlight.length > 0) return false;
    // A partition never has batches of two epochs in flight.
    return this.inFlight.length === 0 || this.isCurrent(current);
  }

  /** Assigns a sequence to a batch before its first send. */
  onDrain(batch: ProducerBatch, current: ProducerIdentity): void {
    if (batch.hasSequence) return;
    if (!this.isCurrent(current)) this.begin(current);
    batch.setSequence(current.producerId, current.epoch, this.next);
    this.next = (this.next + batch.recordCount) % SEQUENCE_MODULUS;
    this.inFlight.push(batch);
  }

  onAcked(batch: ProducerBatch): void {
    this.remove(batch);
    if (!this.belongs(batch)) return;
    this.lastAcked = (batch.baseSequence + batch.recordCount - 1) % SEQUENCE_MODULUS;
    this.resolve();
  }

  /** The batch was definitely not appended, so later batches are renumbered to close the gap. */
  onFailedCertainly(batch: ProducerBatch): void {
    const index = this.inFlight.indexOf(batch);
    this.remove(batch);
    if (index < 0 || !this.belongs(batch)) return;
    let sequence = batch.baseSequence;
    for (const later of this.inFlight.slice(index)) {
      later.setSequence(later.producerId, later.producerEpoch, sequence);
      sequence = (sequence + later.recordCount) % SEQUENCE_MODULUS;
    }
    this.next = sequence;
    this.resolve();
  }

  /** The batch failed, but may have been appended. */
  onFailedUnknown(batch: ProducerBatch): void {
    this.remove(batch);
    if (!this.belongs(batch)) return;
    this.unresolved = true;
    this.resolve();
  }

  onSplit(batch: ProducerBatch, halves: readonly ProducerBatch[]): void {
    const index = this.inFlight.indexOf(batch);
    if (index >= 0) this.inFlight.splice(index, 1, ...halves);
  }

  /**
   * Handles OUT_OF_ORDER_SEQUENCE_NUMBER and UNKNOWN_PRODUCER_ID. The batch is always retried, sometimes under a new
   * epoch.
   */
  onOutOfOrder(batch: ProducerBatch): void {
    if (!this.belongs(batch)) return;
    const isNext = batch.baseSequence === (this.lastAcked + 1) % SEQUENCE_MODULUS;
    // The batch was rejected only because an earlier one is being retried, or because it has since been renumbered.
    if (!this.unresolved && (batch.sequenceWasReset || !isNext)) {
      batch.sequenceWasReset = false;
      return;
    }
    this.needsRestart = true;
  }

  /** Restarts sequences at 0 under the new identity, and renumbers the incomplete batches. None may be on the wire. */
  restart(identity: ProducerIdentity): void {
    this.begin(identity);
    for (const batch of this.inFlight) {
      batch.setSequence(identity.producerId, identity.epoch, this.next);
      batch.sequenceWasReset = false;
      this.next = (this.next + batch.recordCount) % SEQUENCE_MODULUS;
    }
  }

  private begin(identity: ProducerIdentity): void {
    this.identity = identity;
    this.next = 0;
    this.lastAcked = -1;
    this.unresolved = false;
    this.needsRestart = false;
  }

  private isCurrent(identity: ProducerIdentity): boolean {
    return this.identity.producerId === identity.producerId && this.identity.epoch === identity.epoch;
  }

  private belongs(batch: ProducerBatch): boolean {
    return batch.producerId === this.identity.producerId && batch.producerEpoch === this.identity.epoch;
  }

  private remove(batch: ProducerBatch): void {
    const index = this.inFlight.indexOf(batch);
    if (index >= 0) this.inFlight.splice(index, 1);
  }

  private resolve(): void {
    if (!this.unresolved || this.inFlight.length > 0) return;
    this.unresolved = false;
    if ((this.lastAcked + 1) % SEQUENCE_MODULUS !== this.next) this.needsRestart = true;
  }
}

/** Returns the identity with the next epoch, or null if the epochs are exhausted and a new producer ID is needed. */
export function nextEpoch(identity: ProducerIdentity): ProducerIdentity | null {
  return identity.epoch >= EPOCH_MAX ? null : { producerId: identity.producerId, epoch: identity.epoch + 1 };
}
