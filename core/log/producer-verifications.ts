import type { RecordBatch } from '../protocol/record-batch.ts';

/**
 * Tracks transactional writes that are being verified with the coordinator (KIP-890). If the transaction ends while the
 * request is in flight, the write would land after its marker and cause a hanging transaction.
 *
 * Invariant: a verification is valid as long as `of` returns it. It ends with the producer's first transactional batch,
 * after which the log tracks the transaction, or with the producer's next marker. In transaction version 2, a marker
 * whose epoch is not above the write's belongs to an earlier transaction and ends nothing.
 *
 * A verification stays after a failure. The batch will be retried, and no later batch may overtake it.
 */
export interface Verification {
  readonly producerId: number;
  /** The producer uses transaction version 2. */
  readonly raisesEpoch: boolean;
  readonly beganAtMs: number;
  producerEpoch: number;
  /** The lowest sequence of the batches that requested verification in this epoch. */
  lowestSequence: number;
}

/** The producer and batch to verify. `baseSequence` is −1 for offset commits. */
interface WriteToVerify {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly raisesEpoch: boolean;
}

export class ProducerVerifications {
  private readonly all = new Map<number, Verification>();

  /**
   * Call this before each request to the coordinator. Returns the producer's current verification, or starts a new one.
   */
  begin({ producerId, producerEpoch, baseSequence, raisesEpoch }: WriteToVerify, nowMs: number): Verification {
    const known = this.all.get(producerId);
    if (known === undefined || known.raisesEpoch !== raisesEpoch) {
      const begun = { producerId, raisesEpoch, beganAtMs: nowMs, producerEpoch, lowestSequence: baseSequence };
      this.all.set(producerId, begun);
      return begun;
    }
    if (producerEpoch > known.producerEpoch) {
      known.producerEpoch = producerEpoch;
      known.lowestSequence = baseSequence;
    } else if (producerEpoch === known.producerEpoch && baseSequence < known.lowestSequence) {
      known.lowestSequence = baseSequence;
    }
    return known;
  }

  of(producerId: number): Verification | undefined {
    return this.all.get(producerId);
  }

  /** Called for every appended batch, on leaders and followers. */
  noteWritten(batch: RecordBatch): void {
    if (this.all.size === 0 || !batch.isTransactional) return;
    const known = this.all.get(batch.producerId);
    if (known === undefined) return;
    const isOfEarlierEnd = batch.isControl && known.raisesEpoch && batch.producerEpoch <= known.producerEpoch;
    if (!isOfEarlierEnd) this.all.delete(batch.producerId);
  }

  removeExpired(nowMs: number, expirationMs: number): void {
    for (const { producerId, beganAtMs } of this.all.values()) {
      if (nowMs - beganAtMs >= expirationMs) this.all.delete(producerId);
    }
  }
}
