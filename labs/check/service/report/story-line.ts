/** Words one step of a story. */

import { escapeRegExp } from '@mqlab/core/support/regexp.ts';
import { BROKERS, brokerNamed } from '../brokers/list.ts';
import { SENTENCES } from '../faults/list.ts';
import { isAnonymous } from '../judge/failed-calls.ts';
import type { BrokerEvent, Event, PublishedEvent, RequestEvent } from '../judge/history.ts';
import type { Phrase } from '../phrases/parts.ts';
import { phraseOf } from '../phrases/phrases.ts';
import type { StoryLine } from '../result.ts';
import { castOf } from '../rig/broker-facts.ts';
import { CALLER, type Voice } from './voice.ts';

interface LateResponse
  extends Pick<Event, 'process' | 'atMs'>,
    Required<Pick<RequestEvent, 'to' | 'label' | 'outcome'>> {
  readonly type: 'response';
}
interface UnseenWrite extends Pick<Event, 'process' | 'atMs'> {
  readonly type: 'applied';
  readonly id: string;
  readonly effect: string;
}
export type StoryEvent = Event | LateResponse | UnseenWrite;

export interface Step {
  readonly event: StoryEvent;
  /** The messages that the story follows. */
  readonly ids: readonly string[];
  /** Its process had ended before it. */
  readonly hasEnded: boolean;
  /** Several groups read one topic. */
  readonly hasGroups: boolean;
  readonly broker: string;
}

export interface Line extends StoryLine {
  /** It is in English, although the story is not. */
  readonly isForeign?: boolean;
  /** Where a diagram draws it, if that does not start at its subject, `from`. */
  readonly lanes?: Pick<StoryLine, 'from' | 'to'>;
}

export function mentions(text: string, id: string): boolean {
  return patternOf(id).test(text);
}

function patternOf(id: string): RegExp {
  return new RegExp(`(?<![\\da-z])${escapeRegExp(id)}(?![\\da-z])`, 'gi');
}

export function lineOf({ event, ids, hasEnded, hasGroups, broker }: Step, voice: Voice): Line {
  const { phrases } = voice;
  const { calls } = phrases;
  const who = voice.name(event.process);
  const line = ([text, label]: Phrase, to?: string, from = who): Line => ({
    text,
    from,
    ...(to === undefined ? {} : { to }),
    label,
    isFault: false,
  });
  const fault = (phrase: Phrase): Line => ({ ...line(phrase), isFault: true });
  const listed = brokerNamed(broker);
  const { hasQueues } = castOf(listed);
  // A broker that is not in the list may have the events of any.
  const stepOf = (each: BrokerEvent | PublishedEvent): Phrase =>
    [listed, ...BROKERS].map((one) => one.stepOf(each, { who, hasEnded, hasGroups }, voice.lang)).find(Boolean)!;
  const own = (some: readonly string[]): string[] => [...new Set(some.filter((id) => ids.includes(id)))];
  switch (event.type) {
    case 'stored':
      return fault(stepOf(event));
    case 'delivered':
    case 'acknowledged':
    case 'moved':
    case 'resumed': {
      const records = event.records.filter(({ id }) => ids.includes(id));
      const step = line(stepOf({ ...event, records }), event.process === broker ? undefined : broker);
      if (!hasQueues) return step;
      // A queue pushes its deliveries, and an automatic acknowledgement is not a frame.
      if (event.type === 'delivered') return { ...step, lanes: { from: broker, to: who } };
      return event.type === 'acknowledged' && event.by === 'auto' ? { ...step, lanes: { from: broker } } : step;
    }
    case 'request': {
      const { outcome } = event;
      const others = isAnonymous(event) ? [] : event.ids.filter((id) => !ids.includes(id));
      // The label of a batch may show only its other messages.
      const isOfOthers = own(event.ids).length > 0 && !ids.some((id) => mentions(event.label, id));
      const label = isOfOthers
        ? others
            .filter((id) => event.label.includes(id))
            .reduce((text, id) => text.replace(patternOf(id), '…'), event.label)
        : event.label;
      const [to, messages] = [voice.name(event.to), own(event.ids)];
      if (label === '') return line(calls.unreadable(who, messages, to, outcome), to);
      // In a story about two messages, a label such as "POST /events" does not say which one is meant.
      const isUnclear =
        (ids.length > 1 || label !== event.label) && !isAnonymous(event) && !messages.every((id) => label.includes(id));
      return line(calls.request(who, label, isUnclear ? messages : [], to, outcome), to);
    }
    case 'response': {
      const dependency = voice.name(event.to);
      return line(calls.response(dependency, event.label, who, event.outcome), who, dependency);
    }
    case 'published':
      return line(stepOf({ ...event, ids: own(event.ids) }), broker);
    case 'send':
      return line(calls.send(event.id), voice.name(event.to));
    case 'sent':
      return event.isAcknowledged
        ? line(calls.acknowledged(event.id), voice.name(CALLER), voice.name(event.to))
        : line(calls.unacknowledged(event.id));
    case 'applied':
      return line(calls.applied(event.id, voice.given(event.effect) ?? event.effect), undefined, '');
    case 'key-reused':
      return fault(calls.keyReused(who, event.by));
    case 'fault': {
      const cast = { who, broker, hasQueues, name: (each: string) => voice.name(each) };
      const phrase = event.fact && phraseOf(event.fact, cast, voice.lang, SENTENCES);
      return phrase
        ? fault(phrase)
        : { ...fault([voice.renumbered(event.text), event.label]), isForeign: voice.lang !== 'en' };
    }
    default:
      throw new Error(`A story has no line for ${event.type}`);
  }
}
