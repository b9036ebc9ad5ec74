import type { ServiceState } from '../context.ts';
import type { EffectReading, EventData, History, MessageState } from '../history.ts';
import { NO_ROUTINE } from '../holding.ts';

export const SERVICE: ServiceState = {
  ...{ isProducer: false, isSequence: false, hasFetched: true, hasCommitted: true, tracksOutput: false },
  ...{ routine: NO_ROUTINE, polled: [], readyAtMs: 0 },
};

/** What is observed of a message that has this progress if it lacks an effect. */
const OBSERVED = {
  passed: { isInputCommitted: true },
  held: { isInRetryTopic: true },
  open: {},
  done: { isEarlier: true },
};

export const message = (
  id: string,
  { progress = 'done', ...more }: Partial<MessageState & { progress: keyof typeof OBSERVED }> = {},
): MessageState => ({
  id,
  key: 'k',
  lane: 0,
  seenAtMs: 0,
  ...OBSERVED[progress],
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

/** A read that shows 20 s without progress on a message. */
export function stallAt(id: string): EventData {
  const wait = { kind: 'probes', ids: [id], beganAtMs: -20_000, stuckMs: 19_000 } as const;
  return { type: 'read', messages: [message(id)], effects: [keyed({})], service: SERVICE, wait };
}

/** An event is that of Instance 1 unless it names a process. */
export function history(
  events: readonly (EventData & { process?: string })[],
  messages: readonly MessageState[],
  effects: readonly EffectReading[],
): History {
  const limits = { graceMs: 0, lateMs: 0 };
  const hasWaited = events.some(({ type }) => type === 'read');
  const wait = hasWaited
    ? undefined
    : ({ kind: 'final', ids: messages.map(({ id }) => id), beganAtMs: 0, limits } as const);
  return [...events, { type: 'read', messages, effects, service: SERVICE, wait } as const].map((event, atMs) => ({
    process: 'Instance 1',
    atMs,
    ...event,
  }));
}
