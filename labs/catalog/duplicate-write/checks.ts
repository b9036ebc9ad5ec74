/**
 * Checks for duplicates as a read_committed consumer sees them, and that every outbox record is in the log. Otherwise a
 * relay that sends nothing would pass.
 */
import { type Check, oneCheck } from '../../kit/checkers/check.ts';
import type { Place } from '../../kit/checkers/finding.ts';
import { placeText } from '../../kit/checkers/index-history.ts';

/** The suffix of the history entries that list the outbox. */
export const IN_OUTBOX = 'was in the outbox';
/** The prefix of the history entries that list the stored batches. */
export const KEEPS = 'keeps';

export const complete: Check = oneCheck('LOST-WRITE', (index, findings) => {
  for (const { data, start, end } of index.calls) {
    if (data.type !== 'store' || !data.text.endsWith(IN_OUTBOX) || data.value === undefined) continue;
    const { value } = data;
    if (index.readOf.has(value)) continue;
    findings.add(
      { operations: [end ?? start], values: [value] },
      () => `${value} was in the outbox but is missing from the log at the end.`,
    );
  }
});

/**
 * One value at two offsets in the final read. The kit's DUPLICATE would also count acknowledged sends of aborted
 * transactions.
 */
export const readTwice: Check = oneCheck('DUPLICATE', (index, findings) => {
  const places = new Map<string, { readonly at: Place[]; readonly reads: number[] }>();
  for (const { data, end, start } of index.calls) {
    if (data.type !== 'final-read') continue;
    for (const { value, topic, partition, offset } of data.records) {
      let known = places.get(value);
      if (known === undefined) places.set(value, (known = { at: [], reads: [] }));
      known.at.push({ topic, partition, offset });
      known.reads.push(end ?? start);
    }
  }
  for (const [value, { at, reads }] of places) {
    if (at.length < 2) continue;
    const sends = index.sends.filter(({ data }) => data.value === value).map(({ start }) => start);
    findings.add(
      { operations: [...sends, ...reads], values: [value], places: at },
      () => `${value} is stored at ${at.map(placeText).join(' and at ')}.`,
    );
  }
});

/** The same check, with the stored batches as evidence. Their headers explain the duplicate. */
export function withHeaders(check: Check): Check {
  return {
    names: check.names,
    apply: (history) =>
      check.apply(history).map((result) => ({
        ...result,
        findings: result.findings.map((finding) => {
          const kept = history.operations.filter(
            ({ data }) =>
              data.type === 'store' &&
              data.text.startsWith(KEEPS) &&
              data.value !== undefined &&
              finding.values.includes(data.value),
          );
          return kept.length === 0 ? finding : { ...finding, operations: kept.map(({ index }) => index) };
        }),
      })),
  };
}
