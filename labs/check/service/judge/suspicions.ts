/**
 * The rules that are watched in every run. A broken rule is only a suspicion: the service may keep its messages or its
 * position elsewhere. The search injects the fault that would turn it into damage, and only the damage is a violation.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { type CallEvent, destinationOf, isAnonymous, isCall, shapeOf } from './failed-calls.ts';
import { type Event, eventsOf, finalReadOf, type History } from './history.ts';

export interface Suspicion {
  readonly rule: 'early-acknowledgement' | 'unsaved-position' | 'overlap' | 'unkeyed-output';
  readonly id: string;
  readonly process: string;
  /** The call that broke the rule, if one did. */
  readonly call?: CallEvent;
}

/** Returns the first suspicion for each rule and destination. */
export function suspicionsOf(history: History): Suspicion[] {
  const early = new EarlyAcknowledgements();
  const all = [
    ...history.flatMap((event) => early.observe(event)),
    ...unsavedPositions(history),
    ...overlaps(history),
    ...unkeyedOutputs(history),
  ];
  return [...groupBy(all, ({ rule, call }) => `${rule} ${call && destinationOf(call)}`).values()].map(
    ([first]) => first!,
  );
}

interface Handling {
  /** Its deliveries that are not acknowledged, such as one from a retry topic. */
  readonly open: Set<string>;
  /** For each step of its work: the call that succeeded, or else the latest. */
  readonly calls: Map<string, CallEvent>;
  acknowledgedBy: string | null;
}

/** Finds an instance that still works on a message which it has acknowledged. It takes one event at a time. */
export class EarlyAcknowledgements {
  readonly #messages = new Map<string, Handling>();

  observe(event: Event): Suspicion[] {
    if (isCall(event)) return isAnonymous(event) ? [] : event.ids.flatMap((id) => this.#onCall(id, event));
    if (event.type === 'sent' && event.isAcknowledged) return this.#onAcknowledged(event.id, event.to, event.atMs);
    if (event.type !== 'delivered' && event.type !== 'acknowledged') return [];
    return event.records.flatMap(({ id, position }) => {
      const handling = this.#handlingOf(id);
      handling.open[event.type === 'delivered' ? 'add' : 'delete'](`${event.lane} ${position}`);
      handling.acknowledgedBy = null;
      return handling.open.size === 0 ? this.#onAcknowledged(id, event.process, event.atMs) : [];
    });
  }

  #onCall(id: string, call: CallEvent): Suspicion[] {
    const { calls, acknowledgedBy } = this.#handlingOf(id);
    const step = `${destinationOf(call)} ${call.type === 'request' ? shapeOf(call.label) : ''}`;
    const earlier = calls.get(step);
    if (earlier?.outcome !== undefined && !earlier.isError && !isPending(earlier, call.atMs)) return [];
    calls.set(step, call);
    return acknowledgedBy === call.process ? [{ rule: 'early-acknowledgement', id, process: call.process, call }] : [];
  }

  #onAcknowledged(id: string, process: string, atMs: number): Suspicion[] {
    const handling = this.#handlingOf(id);
    handling.acknowledgedBy = process;
    return [...handling.calls.values()]
      .filter((call) => call.process === process && isPending(call, atMs))
      .map((call) => ({ rule: 'early-acknowledgement', id, process, call }));
  }

  #handlingOf(id: string): Handling {
    if (!this.#messages.has(id)) this.#messages.set(id, { open: new Set(), calls: new Map(), acknowledgedBy: null });
    return this.#messages.get(id)!;
  }
}

function isPending(call: CallEvent, atMs: number): boolean {
  const closedAtMs = call.type === 'request' ? call.closedAtMs : undefined;
  return Math.min(call.respondedAtMs ?? Infinity, closedAtMs ?? Infinity) > atMs;
}

/** An instance stopped cleanly, and nothing acknowledged a message that it had been given. */
function unsavedPositions(history: History): Suspicion[] {
  const stopped = eventsOf(history, 'fault').flatMap(({ label, process }) => (label === 'stopped' ? process : []));
  const acknowledged = new Set(eventsOf(history, 'acknowledged').flatMap(({ records }) => records.map(({ id }) => id)));
  return eventsOf(history, 'delivered')
    .filter(({ process }) => stopped.includes(process))
    .flatMap(({ records, process }) => records.map(({ id }): Suspicion => ({ rule: 'unsaved-position', id, process })))
    .filter(({ id }) => !acknowledged.has(id));
}

/** A request for one message began while that for another of the same lane was pending. */
function overlaps(history: History): Suspicion[] {
  const lanes = new Map<string, string>();
  const latest = new Map<string, CallEvent>();
  return history.flatMap((event): Suspicion[] => {
    if (event.type === 'delivered') for (const { id } of event.records) lanes.set(id, event.lane);
    if (event.type !== 'request' || isAnonymous(event) || !lanes.has(event.ids[0]!)) return [];
    const key = `${event.process} ${lanes.get(event.ids[0]!)}`;
    const call = latest.get(key);
    latest.set(key, event);
    const isOverlap = call !== undefined && isPending(call, event.atMs) && !event.ids.includes(call.ids[0]!);
    return isOverlap ? [{ rule: 'overlap', id: call.ids[0]!, process: call.process, call }] : [];
  });
}

/** Two messages of one key have outputs without a key, with different keys, or in different lanes. */
function unkeyedOutputs(history: History): Suspicion[] {
  const { messages, effects } = finalReadOf(history);
  return effects.flatMap((effect) => {
    if (effect.kind !== 'keyed') return [];
    const published = messages.filter(({ id }) => effect.byId[id]?.key !== undefined);
    return [...groupBy(published, ({ key }) => key).values()].flatMap(([first, ...others]): Suspicion[] => {
      const { key, lane } = effect.byId[first!.id]!;
      const stray = others.find(
        ({ id }) => key === '' || effect.byId[id]!.key !== key || effect.byId[id]!.lane !== lane,
      );
      return stray === undefined ? [] : [{ rule: 'unkeyed-output', id: stray.id, process: '' }];
    });
  });
}
