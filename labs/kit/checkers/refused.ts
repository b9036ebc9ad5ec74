/**
 * REFUSED: a send, an offset commit in a transaction, or the end of a transaction failed. Use it for runs without
 * crashes, fencing or timeouts, in which a correct client never gets an error.
 */
import { type Check, oneCheck } from './check.ts';

export const refused: Check = oneCheck('REFUSED', (index, findings) => {
  for (const { data, start, end, outcome, process } of index.calls) {
    if (outcome === 'ok' || end === null || end === start) continue;
    const what =
      data.type === 'send'
        ? `the send of ${data.value}`
        : data.type === 'transaction'
          ? `the ${data.action} of ${data.transaction}`
          : data.type === 'store'
            ? data.text
            : null;
    if (what === null) continue;
    const { error = 'no reason' } = index.history.operations[end]!;
    findings.add(
      { operations: [start, end], values: data.type === 'send' ? [data.value] : [] },
      () => `${process}: ${what} failed with ${error}.`,
    );
  }
});
