/** Records what the rig knows as the `read` events of a history. It decides nothing. */

import type { Search } from '../faults/profile.ts';
import type { ServiceState, Wait } from '../judge/context.ts';
import type { EffectReading, MessageState, Read } from '../judge/history.ts';
import { afterRead } from '../judge/ledger.ts';
import type { Message } from '../rig/messages.ts';
import { slotOf } from '../rig/place.ts';
import { appliedOf, hasEffect, isInRetryTopic, isRescheduled, lacksEffect, type Readings } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import { expectedOf } from './accounting.ts';

export function idsOf(messages: Iterable<{ readonly id: string }>): string[] {
  return [...messages].map(({ id }) => id);
}

/** Updates the ledger with a read, and returns that read. */
export function record(
  search: Search,
  messages: readonly Message[],
  readings: Readings,
  wait: Wait,
  atMs?: number,
): Read {
  const read = readOf(search.rig, messages, readings, wait, atMs);
  search.profile.ledger = afterRead(search.profile.ledger, read);
  return read;
}

/** @param atMs When the readings began. */
export function readOf(
  rig: Rig,
  messages: readonly Message[],
  readings: Readings,
  wait?: Wait,
  atMs = rig.now(),
): Read {
  const { totals } = rig;
  const counted = [...totals.open, ...[...totals.dormant].filter((each) => hasEffect(each, readings, rig))];
  const effectsIn = (part: Readings): EffectReading[] => [
    ...[...part].map(([source, reading]): EffectReading => {
      const present = messages.filter((message) => reading.has(message) || rig.outcomes.of(message) !== undefined);
      return {
        kind: source.isValue ? 'value' : 'keyed',
        ...expectedOf(source, rig),
        byId: Object.fromEntries(present.map((message) => [message.id, appliedOf(message, source, reading, rig)])),
      };
    }),
    ...[...(part.growth ?? [])].map(
      ([total, actual]): EffectReading => ({
        kind: 'total',
        ...expectedOf(total, rig),
        actual,
        error: total.error?.(),
        amounts: Object.fromEntries(counted.map((message) => [message.id, totals.amountOf(total, message)])),
      }),
    ),
  ];
  const others = wait?.kind === 'batch' || wait?.kind === 'probes' ? undefined : readings.setAside;
  const setAside = others === undefined ? [] : effectsIn(others);
  const states = messages.map((each) => stateOf(each, readings, rig, others));
  const effects = { effects: effectsIn(readings), ...(setAside.length > 0 && { setAside }) };
  return { type: 'read', process: 'mqlab', atMs, messages: states, ...effects, service: serviceOf(rig), wait };
}

function stateOf(message: Message, readings: Readings, rig: Rig, setAside?: Readings): MessageState {
  const { conversation } = rig;
  const { consumption } = conversation;
  const { id, key, seenAtMs, isAcknowledged, hasFailedCall, isPoison, isAborted, deadLetter } = message;
  const inputs = message.places.filter(({ topic }) => consumption.inputs.has(topic));
  const mayBeMissing =
    readings.shortfall?.withHeld || [readings, setAside].some((each) => each && lacksEffect(message, each, rig));
  return {
    ...{ id, key, lane: message.partition, seenAtMs, isAcknowledged, hasFailedCall, isPoison, isAborted },
    places: inputs.map(slotOf),
    isEarlier: !conversation.batch.has(message),
    needsCommit: consumption.duePlaces(message).length > 0,
    isCommitted: conversation.isCommitted(message),
    isInputCommitted: inputs.every((place) => consumption.isPast(place)),
    isForwarded: message.forwardedTo.size > 0,
    isInBroker: message.places.length > 0,
    isInRetryTopic: isInRetryTopic(message, rig),
    ...(isRescheduled(message, rig) && { isRescheduled: true }),
    ...(mayBeMissing && { writes: [...message.writes] }),
    ...(deadLetter !== undefined && { deadLetter }),
  };
}

function serviceOf({ settings, conversation, routine, running, healedAtMs }: Rig): ServiceState {
  const { traits, commitAtMs } = conversation;
  return {
    isProducer: settings.send !== undefined,
    isSequence: settings.sequence !== undefined,
    hasFetched: traits.fetchedTopics.size > 0,
    hasCommitted: commitAtMs !== null || traits.apis.has('OffsetCommit'),
    routine,
    healedAtMs,
    polled: [...traits.polledDependencies],
    tracksOutput: traits.tracksOutput,
    readyAtMs: Math.max(0, ...running.map(({ readyAtMs }) => readyAtMs ?? 0)),
  };
}
