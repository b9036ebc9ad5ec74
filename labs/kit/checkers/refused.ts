/**
 * REFUSED: a send, offsets for a transaction, or its end had no success, although nothing stood in their way. For runs in which nobody dies, nobody is fenced and nobody's time is over: there a
 * client that is right must never hear no.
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
