import { scanHeaders } from './batch-scan.ts';
import { isInSequence, type ProducerEntry } from './producer-entry.ts';
import type { ProducerState } from './producer-state.ts';
import type { Segment } from './segment.ts';

/**
 * Restores each producer's earlier batches from the log after a snapshot is loaded. Kafka's snapshot format keeps only
 * the last batch. A retry of one of the four before it would be rejected as out of order, get a new sequence from the
 * client, and be written twice.
 *
 * Invariant: only batches that are in the log, have the entry's epoch and form an unbroken sequence are added. Only the
 * end of one segment is scanned, and only for recently active producers, whose requests may still be in flight.
 */
const BATCHES_BEFORE = 4;
/** Allows for interleaved records of other producers. */
const OFFSETS_PER_BATCH_MIN = 100;
const OFFSETS_MAX = 20_000;
/** How long clients may retry: delivery.timeout.ms plus a margin. */
const RECENT_MS = 10 * 60_000;

export function restoreTails(producers: ProducerState, segments: readonly Segment[]): void {
  const { endOffset } = producers;
  const segment = segments.findLast(({ baseOffset }) => baseOffset < endOffset);
  const wanted = recentEntries(producers.entries.values());
  if (segment === undefined || wanted.size === 0) return;
  let from = endOffset;
  for (const { batches } of wanted.values()) {
    const last = batches[0]!;
    from = Math.min(from, last.lastOffset - BATCHES_BEFORE * 2 * Math.max(last.offsetDelta + 1, OFFSETS_PER_BATCH_MIN));
  }
  const first = segment.findBatch(Math.max(segment.baseOffset, from, endOffset - OFFSETS_MAX));
  if (first === null) return;
  const found = new Map<number, ProducerEntry['batches']>();
  scanHeaders(segment.file, first.position, segment.size, (batch) => {
    if (batch.baseOffset >= endOffset) return false;
    const entry = batch.hasProducerId && !batch.isControl ? wanted.get(batch.producerId) : undefined;
    if (entry === undefined || batch.producerEpoch !== entry.producerEpoch) return true;
    if (batch.lastOffset >= entry.batches[0]!.lastOffset) return true;
    const known = found.get(entry.producerId) ?? [];
    found.set(entry.producerId, known);
    known.push({
      baseSequence: batch.baseSequence,
      lastSequence: batch.lastSequence,
      lastOffset: batch.lastOffset,
      offsetDelta: batch.lastOffset - batch.baseOffset,
      timestamp: batch.maxTimestamp,
    });
    if (known.length > BATCHES_BEFORE) known.shift();
    return true;
  });
  for (const [producerId, before] of found) prepend(wanted.get(producerId)!, before);
}

function recentEntries(entries: Iterable<ProducerEntry>): ReadonlyMap<number, ProducerEntry> {
  const all = [...entries].filter(({ batches }) => batches.length === 1);
  const newestMs = all.reduce((newest, { lastTimestamp }) => Math.max(newest, lastTimestamp), 0);
  const recent = all.filter(({ lastTimestamp }) => lastTimestamp >= newestMs - RECENT_MS);
  return new Map(recent.map((entry) => [entry.producerId, entry]));
}

/** Prepends the batches that lead up to the known batch without a sequence gap. */
function prepend({ batches }: ProducerEntry, before: ProducerEntry['batches']): void {
  for (const batch of before.reverse()) {
    if (!isInSequence(batch.lastSequence, batches[0]!.baseSequence)) return;
    batches.unshift(batch);
  }
}
