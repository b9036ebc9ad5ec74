import type { EffectReading, EventData, History, MessageState } from '../history.ts';

export const message = (id: string, more: Partial<MessageState> = {}): MessageState => ({
  id,
  key: 'k',
  progress: 'done',
  isAcknowledged: true,
  places: [{ source: 'orders', lane: 'orders-0', position: Number(id.at(-1)) }],
  ...more,
});

/** An effect with the number of times that each message was applied, in the order of application. */
export function keyed(times: Record<string, number>, more: object = {}): EffectReading {
  const byId = Object.fromEntries(Object.entries(times).map(([id, each], position) => [id, { times: each, position }]));
  return { kind: 'keyed', name: 'payments', guarantee: 'exactly-once', perMessage: '+1 row', byId, ...more };
}

export function total(actual: number, amounts: Record<string, number>, more: object = {}): EffectReading {
  return { kind: 'total', name: 'balance', guarantee: 'exactly-once', perMessage: '+5', actual, amounts, ...more };
}

/** An event is that of Instance 1 unless it names a process. */
export function history(
  events: readonly (EventData & { process?: string })[],
  messages: readonly MessageState[],
  effects: readonly EffectReading[],
): History {
  return [...events, { type: 'read', messages, effects } as const].map((event, atMs) => ({
    process: 'Instance 1',
    atMs,
    ...event,
  }));
}
