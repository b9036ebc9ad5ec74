/** The acknowledgement types of ShareFetch and ShareAcknowledge (KIP-932). */
const TYPE_IDS = {
  /** There is no record at this offset. */
  gap: 0,
  /** The record was processed. */
  accept: 1,
  /** Redeliver the record to any member. */
  release: 2,
  /** Never redeliver the record. */
  reject: 3,
  /** Extend the acquisition lock (KIP-1222). The next poll returns the record again. */
  renew: 4,
} as const;

/** How a share consumer acknowledges a record: `accept`, `release`, `reject` or `renew`. */
export type AcknowledgeType = Exclude<keyof typeof TYPE_IDS, 'gap'>;
export type OffsetAcknowledgement = keyof typeof TYPE_IDS;

export interface AcknowledgementBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly acknowledgeTypes: readonly number[];
}

/** Merges consecutive offsets with the same type into one batch. */
export function batchesOf(acks: ReadonlyMap<number, OffsetAcknowledgement>): AcknowledgementBatch[] {
  const batches: { firstOffset: number; lastOffset: number; acknowledgeTypes: number[] }[] = [];
  for (const [offset, ack] of [...acks].sort(([a], [b]) => a - b)) {
    const last = batches.at(-1);
    const id = TYPE_IDS[ack];
    if (last !== undefined && last.lastOffset === offset - 1 && last.acknowledgeTypes[0] === id)
      last.lastOffset = offset;
    else batches.push({ firstOffset: offset, lastOffset: offset, acknowledgeTypes: [id] });
  }
  return batches;
}
