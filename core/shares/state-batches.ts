import type { StateBatch } from './persister.ts';

/**
 * Merges old and new state batches into the state of each offset.
 *
 * Invariant: the result is ascending, does not overlap, starts at or after the start offset, and merges equal
 * neighbors. Where batches overlap, the higher delivery count wins, then the later state (available < acknowledged <
 * archived). A delayed write therefore cannot undo a newer one.
 */
export function combineStateBatches(
  before: readonly StateBatch[],
  added: readonly StateBatch[],
  startOffset: number,
): readonly StateBatch[] {
  const batches = [...before, ...added]
    .filter((each) => each.lastOffset >= startOffset)
    .map((each) => (each.firstOffset >= startOffset ? each : { ...each, firstOffset: startOffset }))
    .sort((a, b) => a.firstOffset - b.firstOffset);
  const result: StateBatch[] = [];
  /** The batches that start at or before the position. */
  let open: StateBatch[] = [];
  let next = 0;
  let position = batches[0]?.firstOffset ?? 0;
  while (open.length > 0 || next < batches.length) {
    if (open.length === 0) position = batches[next]!.firstOffset;
    while (next < batches.length && batches[next]!.firstOffset <= position) open.push(batches[next++]!);
    const winner = open.reduce((best, each) => (isAhead(each, best) ? each : best));
    let lastOffset = winner.lastOffset;
    // The winner applies until it ends or a stronger batch starts.
    for (let i = next; i < batches.length && batches[i]!.firstOffset <= lastOffset; i++) {
      if (isAhead(batches[i]!, winner)) lastOffset = batches[i]!.firstOffset - 1;
    }
    add(result, { ...winner, firstOffset: position, lastOffset });
    position = lastOffset + 1;
    while (next < batches.length && batches[next]!.firstOffset <= position) open.push(batches[next++]!);
    open = open.filter((each) => each.lastOffset >= position);
  }
  return result;
}

function isAhead(a: StateBatch, b: StateBatch): boolean {
  if (a.deliveryCount !== b.deliveryCount) return a.deliveryCount > b.deliveryCount;
  return a.deliveryState > b.deliveryState;
}

/** Appends a batch, merging it with the last one if possible. */
function add(batches: StateBatch[], batch: StateBatch): void {
  const last = batches.at(-1);
  const continues =
    last !== undefined &&
    last.lastOffset + 1 === batch.firstOffset &&
    last.deliveryState === batch.deliveryState &&
    last.deliveryCount === batch.deliveryCount;
  if (continues) batches[batches.length - 1] = { ...last, lastOffset: batch.lastOffset };
  else batches.push(batch);
}
