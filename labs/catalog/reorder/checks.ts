/**
 * Checks whether reordering leaves a key with a stale last value.
 *
 * It uses the final read, and only keys whose sends were all acknowledged.
 */
import { type Check, oneCheck } from '../../kit/checkers/check.ts';
import type { SendCall } from '../../kit/checkers/index-history.ts';

/** KEY-ORDER on the log: a key's last stored record must be the last one sent. */
export const lastValue: Check = oneCheck('KEY-ORDER', (index, findings) => {
  const sent = new Map<string, SendCall>();
  const unsure = new Set<string>();
  for (const send of index.sends) {
    const { topic, key } = send.data;
    if (key === null) continue;
    const id = `${topic} ${key}`;
    if (send.outcome !== 'ok') unsure.add(id);
    sent.set(id, send);
  }
  for (const call of index.calls) {
    if (call.data.type !== 'final-read') continue;
    const { topic, partition, records } = call.data;
    const last = new Map<string, { readonly value: string; readonly offset: number }>();
    for (const { key, value, offset } of records) if (key !== null) last.set(key, { value, offset });
    for (const [key, { value, offset }] of last) {
      const id = `${topic} ${key}`;
      const send = sent.get(id);
      if (send === undefined || unsure.has(id) || send.data.value === value) continue;
      const old = index.sendOf.get(value);
      findings.add(
        {
          operations: [...(old === undefined ? [] : [old.start, old.end!]), send.start, send.end!, call.start],
          values: [value, send.data.value],
          places: [{ topic, partition, offset }],
        },
        () => `${send.data.value} was the last value sent for key ${key}, but the log ends with ${value}.`,
      );
    }
  }
});
