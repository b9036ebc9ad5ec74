/**
 * KEY-ORDER: if a producer's send a completed before its send b with the same key began, the first effect of a precedes
 * the first effect of b.
 *
 * Duplicates and missing effects are left to EFFECT-DUPLICATE and EFFECT-LOSS. An effect with an unknown outcome may
 * have happened at any time after its invocation, so it never causes a finding. The check is one pass in time order.
 */
import { type Check, oneCheck } from './check.ts';
import { countEffects } from './effects.ts';
import type { SendCall } from './index-history.ts';

interface Lane {
  /** Among the completed sends, the one with the latest first effect. */
  latest: SendCall | null;
  latestEffect: number;
}

export const keyOrder: Check = oneCheck('KEY-ORDER', (index, findings) => {
  const effects = countEffects(index);
  // The start and end of each send, in history order.
  const events: { readonly at: number; readonly send: SendCall; readonly ends: boolean }[] = [];
  for (const send of index.sends) {
    if (send.data.key === null || send.outcome === 'fail' || index.sendOf.get(send.data.value) !== send) continue;
    events.push({ at: send.start, send, ends: false });
    if (send.outcome === 'ok') events.push({ at: send.end!, send, ends: true });
  }
  events.sort((a, b) => a.at - b.at || Number(a.ends) - Number(b.ends));

  const lanes = new Map<string, Lane>();
  for (const { send, ends } of events) {
    const count = effects.get(send.data.value);
    const effect = count?.first ?? null;
    if (effect === null) continue;
    const id = `${send.process}\u0000${send.data.key}`;
    let lane = lanes.get(id);
    if (lane === undefined) lanes.set(id, (lane = { latest: null, latestEffect: -1 }));
    if (ends) {
      // An earlier attempt with an unknown outcome may have been the first effect, which makes the order uncertain.
      const surely = (count!.firstUnknown ?? effect) < effect ? -1 : effect;
      if (surely > lane.latestEffect) {
        lane.latestEffect = surely;
        lane.latest = send;
      }
    } else if (lane.latest !== null && lane.latestEffect > effect) {
      const before = lane.latest;
      findings.add(
        {
          operations: [before.start, before.end!, send.start, effect, lane.latestEffect],
          values: [before.data.value, send.data.value],
          places: [before, send].flatMap((call) => index.placesOf.get(call.data.value)?.[0] ?? []),
        },
        () =>
          `${send.process} sent ${before.data.value} before ${send.data.value} with key ${send.data.key}, but ${send.data.value} was processed first.`,
      );
    }
  }
});
