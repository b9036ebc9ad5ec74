import type { RecordBatch } from '../protocol/record-batch.ts';

/**
 * The state of one producer id in a log: its epoch, its last five batches and its open transaction.
 *
 * An idempotent producer has at most five requests in flight, so any retry matches one of the last five batches.
 */
const BATCHES_MAX = 5;
const SEQUENCE_MAX = 0x7fff_ffff;
export const NO_PRODUCER_EPOCH = -1;
export const PRODUCER_EPOCH_MAX = 0x7fff;

export interface ProducerBatch {
  readonly baseSequence: number;
  readonly lastSequence: number;
  readonly lastOffset: number;
  /** The last offset minus the first offset. */
  readonly offsetDelta: number;
  readonly timestamp: number;
}

/** The persisted fields of an entry. */
export type ClosedProducer = Pick<
  ProducerEntry,
  'producerId' | 'producerEpoch' | 'batches' | 'coordinatorEpoch' | 'currentTxnFirstOffset' | 'lastTimestamp'
>;

export class ProducerEntry {
  readonly producerId: number;
  producerEpoch: number;
  /** Oldest first. */
  readonly batches: ProducerBatch[] = [];
  coordinatorEpoch = -1;
  /** Null if no transaction is open. */
  currentTxnFirstOffset: number | null = null;
  lastTimestamp = -1;

  constructor(producerId: number, producerEpoch: number) {
    this.producerId = producerId;
    this.producerEpoch = producerEpoch;
  }

  static from(closed: ClosedProducer): ProducerEntry {
    const entry = new ProducerEntry(closed.producerId, closed.producerEpoch);
    entry.batches.push(...closed.batches);
    entry.coordinatorEpoch = closed.coordinatorEpoch;
    entry.currentTxnFirstOffset = closed.currentTxnFirstOffset;
    entry.lastTimestamp = closed.lastTimestamp;
    return entry;
  }

  get lastSequence(): number {
    return this.batches.at(-1)?.lastSequence ?? -1;
  }

  get lastOffset(): number {
    return this.batches.at(-1)?.lastOffset ?? -1;
  }

  /** Finds a duplicate of `batch` among the last five. */
  findDuplicate(batch: RecordBatch): ProducerBatch | null {
    if (batch.producerEpoch !== this.producerEpoch) return null;
    const baseSequence = batch.baseSequence;
    const lastSequence = batch.lastSequence;
    for (const known of this.batches) {
      if (known.baseSequence === baseSequence && known.lastSequence === lastSequence) return known;
    }
    return null;
  }

  /** A new epoch clears the batches of the old one. */
  setEpoch(producerEpoch: number): void {
    if (producerEpoch === this.producerEpoch) return;
    this.producerEpoch = producerEpoch;
    this.batches.length = 0;
  }

  addBatch(batch: ProducerBatch): void {
    if (this.batches.length === BATCHES_MAX) this.batches.shift();
    this.batches.push(batch);
    this.lastTimestamp = batch.timestamp;
  }
}

/** Whether `next` follows `last`. Sequences wrap from 2^31−1 to 0. */
export function isInSequence(last: number, next: number): boolean {
  return next === last + 1 || (next === 0 && last === SEQUENCE_MAX);
}
