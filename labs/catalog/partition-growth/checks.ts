/**
 * Checks KEY-ORDER across producers.
 *
 * If send a completed before send b of the same key started, a must take effect first. Each effect happens at most once
 * here.
 */
import { type Check, oneCheck } from '../../kit/checkers/check.ts';
import { countEffects } from '../../kit/checkers/effects.ts';
import type { SendCall } from '../../kit/checkers/index-history.ts';

export const orderOfAll: Check = oneCheck('KEY-ORDER', (index, findings) => {
  const effects = countEffects(index);
  /** Per key, the completed send with the latest effect. */
  const latest = new Map<string, { readonly send: SendCall; readonly effect: number }>();
  for (const send of index.sends) {
    const { key, value } = send.data;
    const effect = effects.get(value)?.first ?? null;
    if (key === null || send.outcome !== 'ok' || effect === null) continue;
    const before = latest.get(key);
    // Sends are awaited, so they complete in start order.
    if (before !== undefined && before.send.end! < send.start && before.effect > effect) {
      const one = before.send;
      findings.add(
        {
          operations: [one.start, one.end!, send.start, effect, before.effect],
          values: [one.data.value, value],
          places: [one, send].flatMap((call) => index.placesOf.get(call.data.value)?.[0] ?? []),
        },
        () =>
          `${send.process} sent ${value} after ${one.process} had sent ${one.data.value}, both with key ${key}, but ${value} was processed first.`,
      );
    }
    if (before === undefined || effect > before.effect) latest.set(key, { send, effect });
  }
});
