/**
 * NONMONOTONIC-SEND: of two sends by one producer to one partition, the later one has the lower offset.
 * SEND-SKIP: another producer's record is between the two. This is legal, because Kafka does not isolate writers. The
 * INT- variants are the same within one transaction.
 *
 * Only acknowledged sends with a known offset count. A resend of the same value by the application is not a reordering.
 */
import { partitionName } from '../history/history.ts';
import { familyCheck } from './check.ts';
import { countBelow, type SendCall } from './index-history.ts';

const NAMES = ['NONMONOTONIC-SEND', 'INT-NONMONOTONIC-SEND', 'SEND-SKIP', 'INT-SEND-SKIP'] as const;

export const sendOrder = familyCheck(NAMES, (index, findings) => {
  const last = new Map<string, SendCall>();
  for (const send of index.sends) {
    const { topic, partition, offset, value } = send.data;
    if (send.outcome !== 'ok' || partition === undefined || offset === undefined) continue;
    if (index.sendOf.get(value) !== send) continue;
    const name = partitionName(topic, partition);
    const lane = `${send.process} ${name}`;
    const before = last.get(lane);
    if (before === undefined) {
      last.set(lane, send);
      continue;
    }
    const beforeOffset = before.data.offset!;
    const within = before.data.transaction !== undefined && before.data.transaction === send.data.transaction;
    const parts = {
      operations: [before.start, before.end!, send.start, send.end!],
      values: [before.data.value, value],
      places: [
        { topic, partition, offset: beforeOffset },
        { topic, partition, offset },
      ],
    };
    if (offset < beforeOffset) {
      // Keep the highest offset as the reference, because every later send below it is also out of order.
      findings[within ? 'INT-NONMONOTONIC-SEND' : 'NONMONOTONIC-SEND'].add(
        parts,
        () =>
          `${send.process} sent ${before.data.value} before ${value}, but their offsets in ${name} are ${beforeOffset} and ${offset}.`,
      );
      continue;
    }
    last.set(lane, send);
    const offsets = index.partitions.get(name)!.offsets;
    const between = countBelow(offsets, offset) - countBelow(offsets, beforeOffset + 1);
    if (between > 0) {
      findings[within ? 'INT-SEND-SKIP' : 'SEND-SKIP'].add(
        { ...parts, legal: true },
        () =>
          `In ${name}, ${between} records of other producers are between ${before.data.value} and ${value} of ${send.process}.`,
      );
    }
  }
});
