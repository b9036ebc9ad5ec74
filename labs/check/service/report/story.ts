/** Tells the steps of a history that concern one message. Every sentence stands for an observed event. */

import { blockerOf } from '../judge/blocker.ts';
import { isAnonymous, isCall, isRejected } from '../judge/failed-calls.ts';
import { focused } from '../judge/focus.ts';
import {
  brokerIn,
  covers,
  type Event,
  eventsOf,
  finalReadOf,
  type History,
  type Slot,
  slotsOf,
} from '../judge/history.ts';
import type { Sighting } from '../judge/sightings.ts';
import type { StoryLine } from '../result.ts';
import { shortLogLine } from '../text/log-line.ts';
import { withCauses } from './cause-steps.ts';
import { condensed } from './condense.ts';
import { lastErrorOf } from './last-error.ts';
import { excerptOf } from './log-excerpt.ts';
import { CRASH_LOOP_EXITS, outcomeOf } from './outcome.ts';
import type { StoryEvent } from './story-line.ts';
import { type Telling, Voice } from './voice.ts';

const ENDINGS = ['SIGKILL', 'exit', 'stopped', 'removed'];
/** A story follows all the messages of a wrong sum, if they are this few. */
const SUSPECTS_MAX = 3;
/** Requests without an id that are shown in a row. */
const ANONYMOUS_MAX = 3;
/** These are shown beyond that limit, because an update of a shared row can be the duplicate. */
const DECISIVE = /(^|; )(COMMIT|INSERT|UPDATE|DELETE|MERGE|PUT|PutObject)\b/i;
const LOG_CHARACTERS_MAX = 240;

export function storyOf(sighting: Sighting, telling: Telling = {}): StoryLine[] {
  return storyEndingWith(sighting, telling, (voice) => outcomeOf(sighting, voice));
}

export function storyEndingWith(sighting: Sighting, telling: Telling, outcome: (voice: Voice) => string): StoryLine[] {
  const history = focused(sighting.history, sighting.id);
  const hasGroups =
    new Set(eventsOf(history, 'acknowledged').map(({ group, source }) => `${group} ${source}`)).size >
    new Set(eventsOf(history, 'acknowledged').map(({ source }) => source)).size;
  const [ids, broker] = [idsOf(sighting), brokerIn(history)];
  const ended = new Set<string>();
  const steps = withCauses(withLateResponses(eventsAbout({ ...sighting, history })), sighting).map((event) => {
    const hasEnded = ended.has(event.process);
    if (event.type === 'fault' && ENDINGS.includes(event.label)) ended.add(event.process);
    return { event, ids, hasEnded, hasGroups, broker };
  });
  const voice = new Voice(telling, new Set(history.map(({ process }) => process).filter((name) => / \d+$/.test(name))));
  const { grammar } = voice.phrases;
  const text = grammar.sentence(outcome(voice));
  return [
    ...condensed(steps, voice),
    ...lastErrorLines(sighting, voice),
    { text, from: '', label: grammar.gist(text), isFault: true },
  ];
}

function lastErrorLines({ kind, history, id }: Sighting, voice: Voice): StoryLine[] {
  if (kind !== 'stuck') return [];
  const endings = eventsOf(history, 'fault').filter(({ label }) => ENDINGS.includes(label));
  const stopped = endings.filter(({ label }) => label !== 'exit');
  const isCrashLoop = endings.length - stopped.length >= CRASH_LOOP_EXITS;
  const error = lastErrorOf(history, id, new Set((isCrashLoop ? stopped : endings).map(({ process }) => process)));
  if (error === undefined) return [];
  const from = voice.name(error.process);
  const [text, label] = voice.phrases.calls.lastError(from, cutLogLine(error.line.trim()));
  return [{ text, from, label, isFault: false }];
}

/** An excerpt of the service's output from the moment of the fault. */
export function logOf({ history, id }: Sighting): string[] {
  const broker = brokerIn(history);
  const sufferer = eventsOf(history, 'fault').find(({ process }) => process !== broker)?.process;
  const faultAt = history.findIndex(({ type }) => type === 'fault');
  return excerptOf(faultAt < 0 ? [] : eventsOf(history.slice(faultAt), 'log'), id, sufferer);
}

export function cutLogLine(line: string): string {
  return shortLogLine(line, LOG_CHARACTERS_MAX);
}

/** The messages that a story follows. */
export function idsOf({ id, finding, history }: Sighting): string[] {
  if (finding.isAnonymous && finding.ids.length <= SUSPECTS_MAX)
    return [id, ...finding.ids.filter((each) => each !== id)];
  const blocker = finding.kind === 'stuck' ? blockerOf(history, id) : undefined;
  if (blocker !== undefined) return [blocker, id];
  const other = finding.overtakenBy ?? (finding.kind === 'lost' ? rivalOf(history, id) : undefined);
  return other === undefined ? [id] : [id, other];
}

/** In a race without a fault: the message whose work began just before this one's, or else the first. */
function rivalOf(history: History, id: string): string | undefined {
  const scenario = eventsOf(history, 'scenario').at(-1);
  if (scenario?.fault.name !== 'none' || !scenario.habits.hasReference) return undefined;
  const started = [...new Set(eventsOf(history, 'request').flatMap(({ ids }) => ids))];
  return started[started.indexOf(id) - 1] ?? started.find((each) => each !== id);
}

function eventsAbout(sighting: Sighting): Event[] {
  const { history, kind } = sighting;
  const ids = idsOf(sighting);
  const isAbout = (some: readonly string[]): boolean => some.some((id) => ids.includes(id));
  const places = placesOf(history, ids);
  const isWork = (event: Event): boolean =>
    (event.type === 'request' || event.type === 'published') && isAbout(event.ids);
  const lastWorkAt = history.findLastIndex(isWork);
  const foreign = preludesOfOthers(sighting, ids);
  const state = {
    hasFault: false,
    anonymous: 0,
    handler: '',
    passed: new Set<string>(),
    fetched: new Set<string>(),
  };
  return history.filter((event, at) => {
    switch (event.type) {
      case 'stored':
        return (
          (slotsOf(event, ids).length > 0 || kind === 'stuck' || sighting.finding.isAnonymous) && event.isCopy === true
        );
      case 'delivered': {
        const own = event.records.filter(({ id }) => ids.includes(id));
        const key = `${event.process} ${event.source} ${own.map(({ position }) => position)}`;
        const isPassed = own.every(({ position }) =>
          [...state.passed].some((each) => each.endsWith(` ${event.lane}@${position}`)),
        );
        // Another group of the service fetches the message too.
        const isOtherGroup =
          event.isRedelivered === undefined &&
          event.committed === undefined &&
          ((state.fetched.has(key) && !state.hasFault) || (isPassed && at > lastWorkAt));
        if (own.length === 0 || isOtherGroup) return false;
        state.fetched.add(key);
        Object.assign(state, { anonymous: 0, handler: event.process });
        return true;
      }
      case 'request':
        if (isAbout(event.overwrites ?? [])) return true;
        if (isAbout(event.ids) && !event.isFollowing)
          return Boolean(Object.assign(state, { anonymous: 0, handler: event.process }));
        // One that follows no other has an id, although that may be of an earlier run.
        if ((event.ids.length > 0 || !event.isFollowing) && !isAbout(event.ids)) state.handler = '';
        // The request that the fault hit may be for this message, whichever one it followed.
        if (isAnonymous(event) && event.label !== '' && !state.hasFault && history[at + 1]?.type === 'fault')
          return true;
        return (
          state.handler === event.process &&
          !foreign.has(event) &&
          event.label !== '' &&
          (++state.anonymous <= ANONYMOUS_MAX || DECISIVE.test(event.label) || isRejected(event))
        );
      case 'acknowledged': {
        const passed = places
          .filter((place) => covers(event, place))
          .map(({ lane, position }) => `${event.group} ${lane}@${position}`);
        const isNew = passed.some((each) => !state.passed.has(each));
        for (const each of passed) state.passed.add(each);
        if (isNew) state.handler = '';
        return isNew;
      }
      case 'moved':
        return slotsOf(event, ids).length > 0;
      case 'resumed':
        return (
          (state.hasFault || kind === 'lost') &&
          places.some((place) => place.lane === event.lane && (state.hasFault || covers(event, place)))
        );
      case 'fault':
        state.hasFault = true;
        return event.label !== 'removed' || kind === 'stuck' || at < lastWorkAt;
      case 'send':
      case 'sent':
        return ids.includes(event.id);
      case 'published':
      case 'key-reused':
        return isAbout(event.ids);
      default:
        return false;
    }
  });
}

/** The requests without an id that lead to the work for an earlier message, while the story's messages still wait. */
function preludesOfOthers({ history, finding }: Sighting, ids: readonly string[]): Set<Event> {
  const foreign = new Set<Event>();
  const delivered = eventsOf(history, 'delivered').flatMap(({ records }) => records.map(({ id }) => id));
  const earlier = new Set(
    delivered.slice(
      0,
      delivered.findIndex((id) => ids.includes(id)),
    ),
  );
  let prelude: Event[] = [];
  for (const call of finding.isAnonymous ? [] : history.filter(isCall)) {
    if (isAnonymous(call)) {
      if (!isRejected(call)) prelude.push(call);
      continue;
    }
    if (call.ids.some((id) => ids.includes(id))) break;
    if (call.ids.some((id) => earlier.has(id)))
      for (const each of prelude) if (each.process === call.process) foreign.add(each);
    prelude = prelude.filter(({ process }) => process !== call.process);
  }
  return foreign;
}

/** A result gets its own step if another instance sent a request while the request was pending, because it may depend on that. */
function withLateResponses(events: readonly Event[]): StoryEvent[] {
  const steps = events.flatMap((event): StoryEvent[] => {
    if (event.type !== 'request' || !event.outcome) return [event];
    const { process, atMs, to, label, outcome, respondedAtMs = atMs } = event;
    const isBetween = (other: Event): boolean =>
      other.type === 'request' && other.process !== process && other.atMs > atMs && other.atMs < respondedAtMs;
    if (!events.some(isBetween)) return [event];
    return [
      { ...event, outcome: '' },
      { type: 'response', process, atMs: respondedAtMs, to, label, outcome },
    ];
  });
  return steps.sort((a, b) => a.atMs - b.atMs);
}

function placesOf(history: History, ids: readonly string[]): Slot[] {
  const own = finalReadOf(history).messages.filter(({ id }) => ids.includes(id));
  const fetched = eventsOf(history, 'delivered').flatMap((each) => slotsOf(each, ids));
  return [...own.flatMap(({ places }) => places), ...fetched];
}
