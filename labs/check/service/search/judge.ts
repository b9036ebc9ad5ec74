/** Completes the history of a run with its final read, and has `../judge/` find the violations in it. */

import { slotOf } from '../brokers/kafka/place.ts';
import { groupBy } from '../group-by.ts';
import type { EffectReading, Event, History, MessageState, Progress, ReadEvent } from '../judge/history.ts';
import { type Finding, type Promises, violationsOf } from '../judge/verdict.ts';
import type { ViolationKind } from '../result.ts';
import { nameOf, perMessageOf } from '../rig/effect-source.ts';
import { guaranteeOf } from '../rig/expectations.ts';
import type { Message } from '../rig/messages.ts';
import { appliedOf, hasEffect, isHeld, isMissing, lacksEffect } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import { wordsOf } from '../words.ts';
import type { Settled } from './settle.ts';

const BOOKKEEPING = /\b(audits?|attempts?|retry|retries|logs?)\b/;

export interface Sighting {
  readonly kind: ViolationKind;
  readonly ids: readonly string[];
  /** The message that the story is about. */
  readonly id: string;
  readonly history: History;
  /** The finding that the story is about, and those of the same kind in every effect. */
  readonly finding: Finding;
  readonly findings: readonly Finding[];
  /** The instance went on failing after the fault had ended, until it was restarted. */
  readonly isLasting?: boolean;
}

/** Whether only a sum shows it, to which several messages contributed. */
export function isAmbiguous({ finding }: Sighting): boolean {
  return finding.isAnonymous === true && finding.ids.length > 1;
}

/** Whether an effect that came late would refute it: a loss, or a sequence that lacks its final state. */
export function isAbsence({ kind, finding }: Sighting): boolean {
  return kind === 'lost' || (kind === 'reordered' && finding.overtakenBy === undefined);
}

/** Judges `messages`, which may include those of earlier runs. Returns one sighting per kind, most severe first. */
export function judge(rig: Rig, messages: readonly Message[], settled: Settled, lastId?: string): Sighting[] {
  return sightingsOf(historyOf(rig, messages, settled), promisesOf(rig), lastId);
}

export function promisesOf({ settings: { ordered, minConcurrency, sequence } }: Rig): Promises {
  return { ordered, minConcurrency, isSequence: sequence !== undefined };
}

export function sightingsOf(history: History, promises: Promises, lastId?: string): Sighting[] {
  return [...groupBy(violationsOf(history, promises), ({ kind }) => kind)].map(([kind, findings]) => {
    // An effect that names its message tells a better story.
    const rank = ({ isAnonymous, effect }: Finding): number =>
      2 * Number(BOOKKEEPING.test(wordsOf(effect ?? ''))) + Number(isAnonymous ?? false);
    const finding = findings.toSorted((a, b) => rank(a) - rank(b))[0]!;
    const { ids } = finding;
    const id = kind === 'stuck' || kind === 'reordered' ? ids[0]! : (ids.find((each) => each === lastId) ?? ids[0]!);
    return { kind, ids, id, history, finding, findings };
  });
}

/** @param events What was observed during the run. */
export function historyOf(
  rig: Rig,
  messages: readonly Message[],
  settled: Settled,
  events: History = rig.conversation.history,
  isProbe = false,
): History {
  const { stuck, idleMs } = settled;
  const at = { process: 'mqlab', atMs: rig.now() };
  const stall: Event[] =
    stuck.length === 0 ? [] : [{ type: 'stall', ids: stuck.map(({ id }) => id), idleMs, isProbe, ...at }];
  return [...events, ...stall, { ...readOf(rig, messages, settled), ...at }];
}

function readOf(rig: Rig, messages: readonly Message[], settled: Settled): ReadEvent {
  const { settings, totals, conversation } = rig;
  const { readings } = settled;
  const [skipped, stuck] = [new Set(settled.skipped), new Set(settled.stuck)];
  const progressOf = (message: Message): Progress => {
    if (skipped.has(message) || message.deadLetter !== undefined) return 'passed';
    if (stuck.has(message)) return 'open';
    if (!isMissing(message, readings, rig)) return 'done';
    if (isHeld(message, readings, rig)) return 'held';
    // A sum that is short makes all of its messages look missing. Those that are finished must still count in it.
    const isFinished = conversation.isCommitted(message) || !conversation.batch.has(message);
    if (isFinished && !lacksEffect(message, readings, rig)) return 'done';
    // An effect that may be lost is not waited for.
    return !isMissing(message, readings, rig, false) && conversation.isCommitted(message) ? 'passed' : 'open';
  };
  const counted = [...totals.open, ...[...totals.dormant].filter((each) => hasEffect(each, readings, rig))];
  const stateOf = (message: Message): MessageState => {
    const { id, key, isAcknowledged, hasFailedCall, isPoison, isAborted, deadLetter } = message;
    const places = message.places.filter(({ topic }) => conversation.offsets.inputs.has(topic)).map(slotOf);
    const state = {
      id,
      key,
      progress: progressOf(message),
      isAcknowledged,
      places,
      isCommitted: conversation.isCommitted(message),
      hasFailedCall,
      isPoison,
      isAborted,
    };
    return deadLetter === undefined ? state : { ...state, deadLetter };
  };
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
  return { type: 'read', messages: messages.map(stateOf), effects: [...byId, ...sums] };
}
