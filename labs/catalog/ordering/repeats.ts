/**
 * Two lab-specific checks that use the kit's violation names.
 *
 * `repeatsOnly` (EFFECT-DUPLICATE) allows a duplicate only if a crash or rebalance redelivered the record before its
 * offset was committed.
 *
 * `stateOrder` (KEY-ORDER) includes duplicates: an older record must not take effect after a newer one with the same
 * key.
 */
import { type Check, oneCheck } from '../../kit/checkers/check.ts';
import type { CompleteCall, HistoryIndex } from '../../kit/checkers/index-history.ts';

/** Successful calls, in completion order. */
function ended(index: HistoryIndex): CompleteCall[] {
  return index.calls.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.end! - b.end!);
}

interface Delivered {
  /** Deliveries of the uncommitted record that followed a change of owner. */
  count: number;
  changes: number;
  readonly effects: number[];
}

export const repeatsOnly: Check = oneCheck('EFFECT-DUPLICATE', (index, findings) => {
  const seen = new Map<string, Delivered>();
  let committed = 0;
  let changes = 0;
  for (const { data, end } of ended(index)) {
    if (data.type === 'assign') changes++;
    else if (data.type === 'commit') committed = Math.max(committed, data.offset);
    else if (data.type === 'poll') {
      for (const { value, offset } of data.records) {
        const known = seen.get(value);
        if (known === undefined) seen.set(value, { count: 1, changes, effects: [] });
        else if (changes > known.changes && offset >= committed) {
          known.count++;
          known.changes = changes;
        }
      }
    } else if (data.type === 'effect') {
      const known = seen.get(data.value);
      if (known === undefined) continue;
      known.effects.push(end!);
      if (known.effects.length <= known.count) continue;
      findings.add(
        { operations: known.effects.slice(-2), values: [data.value] },
        () => `${data.value} was processed ${known.effects.length} times, but needed only ${known.count} deliveries.`,
      );
    }
  }
});

export const stateOrder: Check = oneCheck('KEY-ORDER', (index, findings) => {
  const newest = new Map<string, { readonly value: string; readonly offset: number; readonly operation: number }>();
  for (const { data, end, process } of ended(index)) {
    if (data.type !== 'effect' || data.key === null) continue;
    const place = index.placesOf.get(data.value)?.[0];
    if (place === undefined) continue;
    const before = newest.get(data.key);
    if (before === undefined || place.offset >= before.offset) {
      newest.set(data.key, { value: data.value, offset: place.offset, operation: end! });
      continue;
    }
    findings.add(
      { operations: [before.operation, end!], values: [before.value, data.value], places: [place] },
      () => `${process} reverted the state of ${data.key} from ${before.value} to ${data.value}.`,
    );
  }
});
