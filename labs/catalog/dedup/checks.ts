/** This lab's own checker. */
import { type Check, oneCheck } from '../../kit/checkers/check.ts';
import type { SendCall } from '../../kit/checkers/index-history.ts';

/**
 * KEY-ORDER for a store with one value per key: the final value must be the last one sent. A resend keeps the position
 * of its first send.
 */
export const lastWriter: Check = oneCheck('KEY-ORDER', (index, findings) => {
  const reading = index.calls.findLast((call) => call.data.type === 'effects-read' && call.outcome === 'ok');
  if (reading?.data.type !== 'effects-read') {
    findings.add({ operations: [], certain: false }, () => 'The store was not read at the end.');
    return;
  }
  const standing = new Set(reading.data.counts.filter(([, count]) => count > 0).map(([value]) => value));
  const last = new Map<string, SendCall>();
  for (const send of index.sends) {
    const { key, value } = send.data;
    if (key !== null && send.outcome === 'ok' && index.sendOf.get(value) === send) last.set(key, send);
  }
  for (const [key, send] of last) {
    const { value } = send.data;
    if (standing.has(value)) continue;
    const stale = index.sends.find((other) => other.data.key === key && standing.has(other.data.value));
    const writes = index.calls
      .filter(({ data, outcome }) => data.type === 'effect' && data.key === key && outcome === 'ok')
      .map(({ end }) => end!);
    findings.add(
      {
        operations: [send.start, ...writes, reading.end!],
        values: [value, ...(stale === undefined ? [] : [stale.data.value])],
        places: index.placesOf.get(value) ?? [],
      },
      () =>
        stale === undefined
          ? `${key} has no value, although ${value} was sent last.`
          : `${key} ends with ${stale.data.value}, although ${value} was sent after it.`,
    );
  }
});
