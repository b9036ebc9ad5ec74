/** Tells the steps of a history that concern one message. Every sentence stands for an observed event. */

import { kafkaStepOf } from '../brokers/kafka/wording.ts';
import { blockerOf } from '../judge/blocker.ts';
import { isAnonymous, isRejected } from '../judge/failed-calls.ts';
import { focused } from '../judge/focus.ts';
import {
  covers,
  type Event,
  eventsOf,
  finalReadOf,
  type History,
  type RequestEvent,
  type Slot,
  slotsOf,
} from '../judge/history.ts';
import type { Sighting } from '../judge/sightings.ts';
import { shortLogLine } from '../log-line.ts';
import type { StoryLine } from '../result.ts';
import { excerptOf } from './log-excerpt.ts';
import { outcomeOf } from './outcome.ts';

const KAFKA = 'Kafka';
const CALLER = 'Caller';
const ENDINGS = ['SIGKILL', 'exit', 'stopped', 'removed'];
const STEPS_MAX = 20;
const LAST_STEPS = 5;
/** A story follows all the messages of a wrong sum, if they are this few. */
const SUSPECTS_MAX = 3;
/** Requests without an id that are shown in a row. */
const ANONYMOUS_MAX = 3;
/** These are shown beyond that limit, because an update of a shared row can be the duplicate. */
const DECISIVE = /(^|; )(COMMIT|INSERT|UPDATE|DELETE|MERGE)\b/i;
const LOG_CHARACTERS_MAX = 240;

interface LateResponse
  extends Pick<Event, 'process' | 'atMs'>,
    Required<Pick<RequestEvent, 'to' | 'label' | 'outcome'>> {
  readonly type: 'response';
}
type Step = Event | LateResponse;

/** The second argument is not used, and is accepted for programs written against release 3f08882. */
export function storyOf(sighting: Sighting, _run?: unknown): StoryLine[] {
  const history = focused(sighting.history, sighting.id);
  const hasGroups =
    new Set(eventsOf(history, 'acknowledged').map(({ group, source }) => `${group} ${source}`)).size >
    new Set(eventsOf(history, 'acknowledged').map(({ source }) => source)).size;
  const ended = new Set<string>();
  const lines = withLateResponses(eventsAbout({ ...sighting, history })).map((event) => {
    const line = lineOf(event, idsOf(sighting), ended.has(event.process), hasGroups);
    if (event.type === 'fault' && ENDINGS.includes(event.label)) ended.add(event.process);
    return line;
  });
  const text = outcomeOf(sighting);
  const names = new Set(history.map(({ process }) => process).filter((name) => / \d+$/.test(name)));
  return [
    ...withPronouns(renumbered(shortened(collapsed(lines)), names)),
    { text, from: '', label: text, isFault: true },
  ];
}

/** An excerpt of the service's output from the moment of the fault. */
export function logOf({ history, id }: Sighting): string[] {
  const sufferer = eventsOf(history, 'fault').find(({ process }) => process !== KAFKA)?.process;
  return excerptOf(eventsOf(history, 'log'), id, sufferer);
}

export function cutLogLine(line: string): string {
  return shortLogLine(line, LOG_CHARACTERS_MAX);
}

function idsOf({ id, finding, history }: Sighting): string[] {
  if (finding.isAnonymous && finding.ids.length <= SUSPECTS_MAX)
    return [id, ...finding.ids.filter((each) => each !== id)];
  const blocker = finding.kind === 'stuck' ? blockerOf(history, id) : undefined;
  if (blocker !== undefined) return [blocker, id];
  return finding.overtakenBy === undefined ? [id] : [id, finding.overtakenBy];
}

function eventsAbout(sighting: Sighting): Event[] {
  const { history, kind } = sighting;
  const ids = idsOf(sighting);
  const isAbout = (some: readonly string[]): boolean => some.some((id) => ids.includes(id));
  const places = placesOf(history, ids);
  const isWork = (event: Event): boolean =>
    (event.type === 'request' || event.type === 'published') && isAbout(event.ids);
  const lastWorkAt = history.findLastIndex(isWork);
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
        const isOtherGroup = (state.fetched.has(key) && !state.hasFault) || (isPassed && at > lastWorkAt);
        if (own.length === 0 || isOtherGroup) return false;
        state.fetched.add(key);
        Object.assign(state, { anonymous: 0, handler: event.process });
        return true;
      }
      case 'request':
        if (isAbout(event.ids) && !event.isFollowing)
          return Boolean(Object.assign(state, { anonymous: 0, handler: event.process }));
        if (event.ids.length > 0 && !isAbout(event.ids)) state.handler = '';
        // The request that the fault hit may be for this message, whichever one it followed.
        if (isAnonymous(event) && event.label !== '' && !state.hasFault && history[at + 1]?.type === 'fault')
          return true;
        return (
          state.handler === event.process &&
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

/** A result gets its own step if another instance sent a request while the request was pending, because it may depend on that. */
function withLateResponses(events: readonly Event[]): Step[] {
  const steps = events.flatMap((event): Step[] => {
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

function lineOf(event: Step, ids: readonly string[], hasEnded: boolean, hasGroups: boolean): StoryLine {
  const { process: from } = event;
  const line = (text: string, label: string, to?: string): StoryLine => ({
    text,
    from,
    ...(to === undefined ? {} : { to }),
    label,
    isFault: false,
  });
  const context = { process: from, hasEnded, hasGroups };
  const own = (some: readonly string[]): string => [...new Set(some.filter((id) => ids.includes(id)))].join(' and ');
  switch (event.type) {
    case 'stored':
      return { ...line(...kafkaStepOf(event, context)), isFault: true };
    case 'delivered':
    case 'acknowledged':
    case 'resumed': {
      const records = event.records.filter(({ id }) => ids.includes(id));
      return line(...kafkaStepOf({ ...event, records }, context), KAFKA);
    }
    case 'request': {
      // In a story about two messages, a label such as "POST /events" does not say which one is meant.
      const whose =
        ids.length > 1 && !isAnonymous(event) && !event.label.includes(own(event.ids)) ? ` for ${own(event.ids)}` : '';
      const what = event.label === '' ? `a request for ${own(event.ids)}` : `"${event.label}"${whose}`;
      return line(`${from} sent ${what} to ${event.to}${resultOf(event)}.`, event.label || own(event.ids), event.to);
    }
    case 'response':
      return {
        ...line(
          `${event.to} responded to "${event.label}" of ${from} (result: ${event.outcome}).`,
          event.outcome,
          from,
        ),
        from: event.to,
      };
    case 'published':
      return line(
        `${from} sent ${own(event.ids)} to topic ${event.to}${resultOf(event)}.`,
        `Produce ${own(event.ids)}`,
        KAFKA,
      );
    case 'send':
      return line(`The caller sent ${event.id} to the service.`, event.id, event.to);
    case 'sent':
      return event.isAcknowledged
        ? { ...line(`The caller got the acknowledgement for ${event.id}.`, 'acknowledgement', CALLER), from: event.to }
        : line(`The caller got no acknowledgement for ${event.id}.`, 'no acknowledgement');
    case 'key-reused':
      return {
        ...line(
          `${from} ignored the request, because ${event.by} had used the same Idempotency-Key.`,
          'key already used',
        ),
        isFault: true,
      };
    case 'fault':
      return { ...line(event.text, event.label), isFault: true };
    default:
      throw new Error(`A story has no line for ${event.type}`);
  }
}

/** An empty outcome is a response that cannot be read, or one that has its own step. */
function resultOf({ outcome }: { readonly outcome?: string }): string {
  return outcome === undefined ? ' (no response)' : outcome && ` (result: ${outcome})`;
}

/** Retries become one line. */
function collapsed(lines: readonly StoryLine[]): StoryLine[] {
  const runs: { line: StoryLine; count: number }[] = [];
  for (const [at, line] of lines.entries()) {
    const last = runs.at(-1);
    // Two steps that alternate are merged only if both repeat. Otherwise the order would change.
    const alternates = last !== undefined && lines[at + 1]?.text === last.line.text;
    const same = runs
      .slice(alternates ? -2 : -1)
      .find((each) => each.line.text === line.text && !line.isFault && !runs.at(-1)!.line.isFault);
    if (same === undefined) runs.push({ line, count: 1 });
    else same.count++;
  }
  return runs.map(({ line, count }, at) => {
    const isContinued = runs.slice(0, at).some((each) => each.line.text === line.text);
    const times = isContinued ? `${count} more times` : count === 2 ? 'twice' : `${count} times`;
    return count === 1 ? line : { ...line, text: line.text.replace(/\.$/, `, ${times}.`) };
  });
}

/** Keeps the first steps, the last ones, and the first fault of each kind with the step before it. */
function shortened(lines: readonly StoryLine[]): readonly StoryLine[] {
  if (lines.length <= STEPS_MAX) return lines;
  const isFirstFault = (at: number): boolean =>
    lines[at]?.isFault === true && at === lines.findIndex(({ label }) => label === lines[at]!.label);
  const kept = [...lines.keys()].filter(
    (at) =>
      at < STEPS_MAX - LAST_STEPS - 1 || at >= lines.length - LAST_STEPS || isFirstFault(at) || isFirstFault(at + 1),
  );
  return kept.flatMap((at, index) => {
    const omitted = at - (kept[index - 1] ?? -1) - 1;
    if (omitted < 2) return lines.slice(at - omitted, at + 1);
    const text = `${omitted} more steps followed.`;
    return [{ text, from: '', label: text, isFault: false }, lines[at]!];
  });
}

/** The instances of a story count from 1 for each service, however many the search has started. */
function renumbered(lines: readonly StoryLine[], names: ReadonlySet<string>): StoryLine[] {
  const renamed = new Map<string, string>();
  const rename = (text: string): string =>
    text.replace(/[\w-]+ \d+\b/g, (name) => {
      if (!names.has(name)) return name;
      const service = name.replace(/\d+$/, '');
      if (!renamed.has(name))
        renamed.set(name, `${service}${[...renamed.keys()].filter((each) => each.startsWith(service)).length + 1}`);
      return renamed.get(name)!;
    });
  return lines.map(({ from, to, text, ...line }) => ({
    ...line,
    from: rename(from),
    ...(to === undefined ? {} : { to: rename(to) }),
    text: rename(text),
  }));
}

function withPronouns(lines: readonly StoryLine[]): StoryLine[] {
  const isSubject = ({ text, from }: StoryLine): boolean => text.startsWith(`${from} `);
  return lines.map((line, at) => {
    const before = lines[at - 1];
    const canShorten = before?.from === line.from && isSubject(before) && isSubject(line);
    return canShorten ? { ...line, text: `It${line.text.slice(line.from.length)}` } : line;
  });
}
