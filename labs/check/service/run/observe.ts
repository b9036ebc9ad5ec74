/** Records what the rig knows as the `read` events of a history. It decides nothing. */

import type { ServiceState, Wait } from '../judge/context.ts';
import type { EffectReading, MessageState, Read } from '../judge/history.ts';
import { nameOf, perMessageOf } from '../rig/effect-source.ts';
import { guaranteeOf } from '../rig/expectations.ts';
import type { Message } from '../rig/messages.ts';
import { slotOf } from '../rig/place.ts';
import { appliedOf, hasEffect, isInRetryTopic, lacksEffect, type Readings } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';

export function idsOf(messages: Iterable<{ readonly id: string }>): string[] {
  return [...messages].map(({ id }) => id);
}

/** @param atMs When the readings began. */
export function readOf(
  rig: Rig,
  messages: readonly Message[],
  readings: Readings,
  wait?: Wait,
  atMs = rig.now(),
): Read {
  const { settings, totals } = rig;
  const counted = [...totals.open, ...[...totals.dormant].filter((each) => hasEffect(each, readings, rig))];
  const byId = [...readings].map(([source, reading]): EffectReading => {
    const present = messages.filter((message) => reading.has(message));
    return {
      kind: source.isValue ? 'value' : 'keyed',
      name: nameOf(source),
      guarantee: guaranteeOf(nameOf(source), settings, source.allowsDuplicates),
      perMessage: perMessageOf(source),
      byId: Object.fromEntries(present.map((message) => [message.id, appliedOf(message, source, reading, rig)])),
    };
  });
  const sums = [...(readings.growth ?? [])].map(
    ([total, actual]): EffectReading => ({
      kind: 'total',
      name: total.name,
      guarantee: guaranteeOf(total.name, settings, total.allowsDuplicates),
      perMessage: total.perMessage,
      actual,
      error: total.error?.(),
      amounts: Object.fromEntries(counted.map((message) => [message.id, total.amountOf(message)])),
    }),
  );
  const states = messages.map((each) => stateOf(each, readings, rig));
  const effects = [...byId, ...sums];
  return { type: 'read', process: 'mqlab', atMs, messages: states, effects, service: serviceOf(rig), wait };
}

function stateOf(message: Message, readings: Readings, rig: Rig): MessageState {
  const { conversation } = rig;
  const { ledger } = conversation;
  const {
    id,
    key,
    partition: lane,
    seenAtMs,
    isAcknowledged,
    hasFailedCall,
    isPoison,
    isAborted,
    deadLetter,
  } = message;
  const inputs = message.places.filter(({ topic }) => ledger.inputs.has(topic));
  const mayBeMissing = readings.shortfall?.withHeld || lacksEffect(message, readings, rig);
  return {
    ...{ id, key, lane, seenAtMs, isAcknowledged, hasFailedCall, isPoison, isAborted },
    places: inputs.map(slotOf),
    isEarlier: !conversation.batch.has(message),
    needsCommit: ledger.duePlaces(message).length > 0,
    isCommitted: conversation.isCommitted(message),
    isInputCommitted: inputs.every((place) => ledger.isPast(place)),
    isForwarded: message.forwardedTo.size > 0,
    isInBroker: message.places.length > 0,
    isInRetryTopic: isInRetryTopic(message, rig),
    ...(mayBeMissing && { writes: [...message.writes] }),
    ...(deadLetter !== undefined && { deadLetter }),
  };
}

function serviceOf({ settings, conversation: { traits, commitAtMs }, routine, running }: Rig): ServiceState {
  return {
    isProducer: settings.send !== undefined,
    isSequence: settings.sequence !== undefined,
    hasFetched: traits.fetchedTopics.size > 0,
    hasCommitted: commitAtMs !== null || traits.apis.has('OffsetCommit'),
    routine,
    polled: [...traits.polledDependencies],
    tracksOutput: traits.tracksOutput,
    readyAtMs: Math.max(0, ...running.map(({ readyAtMs }) => readyAtMs ?? 0)),
  };
}
