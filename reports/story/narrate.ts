/**
 * Turns the recorded steps of a run into sentences from the phrase table (`phrases.ts`). It narrates the runs that
 * have no written story: the counterexamples in lab reports, and the runs that a reader changes in the page.
 *
 * Steps keep their order. The decisive step is never omitted. A step that matches no phrase is shown with its label.
 */
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import type { FixedRun, StoryStep, Witness } from '../run-data.ts';
import type { QuestionText } from '../template.ts';
import { type Phrases, phrasesOf } from './phrases.ts';

/** Lanes for the external systems that processes call. */
const PLACES = ['kafka', 'redis', 'database', 'work'] as const;
type Place = (typeof PLACES)[number];

export type NarratedStep = {
  /** The index of the recorded step. */
  readonly step: number;
  readonly text: string;
  /** The lane indexes of the start and the end of the step's arrow, if there are any. */
  readonly from?: number;
  readonly to?: number;
  readonly isFault: boolean;
  readonly isDecisive: boolean;
};

export type Narration = {
  readonly lanes: readonly string[];
  readonly steps: readonly NarratedStep[];
  readonly outcome: string;
  readonly held: boolean;
  readonly replay: string;
  /** The number of steps that the reader sees before predicting the outcome. Absent if nothing is asked. */
  readonly predictAfter?: number;
  /** The display names of processes by id, and of records by value. */
  readonly people: Readonly<Record<string, string>>;
  readonly records: Readonly<Record<string, string>>;
  readonly places: Readonly<Record<Place, string>>;
};

/** The part of a counterexample or fixed run that a narration needs. */
export type Narratable =
  | (Pick<Witness, 'steps' | 'finding' | 'replay'> & {
      /** The records that the finding is about. Default: all records of the steps. */
      readonly affected?: readonly string[];
    })
  | Pick<FixedRun, 'steps' | 'prevented' | 'replay'>;

/** Names and sentences that replace the defaults, such as `c1` and `consumer A`. */
export type Cast = readonly (readonly [pattern: string, words: string])[];

/** The names of the external systems. */
export function placeNames(language: Language, cast: Cast): Record<Place, string> {
  const nameOf = (place: Place): string => cast.find(([id]) => id === place)?.[1] ?? phrasesOf(language).names[place]!;
  return Object.fromEntries(PLACES.map((place) => [place, nameOf(place)])) as Record<Place, string>;
}

/** Whether a pattern matches the whole text. A `*` matches any text. */
export function matchesPattern(pattern: string, text: string): boolean {
  return regExpOf(pattern).test(text);
}

/** Each `*` is a group. */
function regExpOf(pattern: string): RegExp {
  const source = pattern.split('*').map((part) => part.replace(/[.+?^${}()|[\]\\]/g, '\\$&'));
  return new RegExp(`^${source.join('(.*)')}$`);
}

/** The phrase for a finding's own text, with the numbers of that text. */
function specificOutcome(checker: string, detail: string, { outcomes }: Phrases): string | undefined {
  const text = `${checker}: ${detail}`;
  const found = Object.entries(outcomes).find(([pattern]) => matchesPattern(pattern, text));
  return found && text.replace(regExpOf(found[0]), found[1]);
}

export function narrateStory(story: Narratable, language: Language, cast: Cast = []): Narration | undefined {
  const { steps } = story;
  if (steps === undefined || steps.length === 0) return undefined;
  const phrases = phrasesOf(language);
  const { and, sentence } = wordsOf(language);
  const checker = 'finding' in story ? story.finding.checker : 'held';
  const own = (text: string): string | undefined => cast.find(([pattern]) => matchesPattern(pattern, text))?.[1];

  const records = [...new Set(steps.flatMap((step) => step.records ?? []))];
  const nameOf = (value: string): string =>
    own(idOf(value)) ??
    own(`record ${idOf(value)}`) ??
    defaultName(`record ${records.indexOf(value) + 1}`, records.length === 1, phrases);
  const people = [
    ...new Set(steps.flatMap(({ actor, target }) => [actor, ...(isPerson(target) ? [target] : [])])),
  ].filter((actor) => actor !== 'kit');
  const isOnly = (id: string): boolean =>
    people.filter((other) => other[0] === id[0] && !other.includes('/')).length < 2;
  const whoIs = (id: string): string =>
    own(id) ?? defaultName(id, isOnly(id), phrases, people.includes(`${id[0]}0`) ? 0 : 1);

  const places = PLACES.filter((place) => steps.some((step) => placeOf(step) === place));
  const lanes = [...people.sort(byRole), ...places];
  const seen = new Set<string>();
  const all = steps.map((step, at): NarratedStep => {
    const who = step.kind === 'fault' && isPerson(step.target) ? step.target : step.actor;
    // A record that was forwarded to another topic is not a redelivery.
    const polled = step.kind === 'poll' ? (step.records ?? []).map((value) => `${step.topic} ${value}`) : [];
    const isAgain = polled.some((delivery) => seen.has(delivery));
    for (const delivery of polled) seen.add(delivery);
    const template =
      own(labelOf(step)) ??
      own(step.label) ??
      own(kindOf(step, isAgain)) ??
      own(kindOf(step)) ??
      phrases.kinds[`${kindOf(step)} in ${checker}`] ??
      wordsFor(step, isAgain, phrases);
    const things: Readonly<Record<string, string>> = {
      who: whoIs(who),
      it: and((step.records ?? []).map(nameOf)),
      target: step.target === undefined ? '' : whoIs(step.target),
      key: step.key ?? '',
      offset: String(step.offset ?? ''),
      partition: String(step.partition ?? ''),
      label: step.label,
    };
    const words = template.replace(/\{(\w+)\}/g, (whole, name: string) => things[name] ?? whole);
    const text = words === '' ? '' : sentence(words.trim());
    const place = placeOf(step);
    const ends = [lanes.indexOf(who), place === undefined ? -1 : lanes.indexOf(place)] as const;
    // An arrow follows the record or the acknowledgement.
    const [from, to] = step.kind === 'poll' || step.kind === 'stored' ? [ends[1], ends[0]] : ends;
    return {
      step: at,
      text,
      ...(from < 0 ? {} : { from }),
      ...(to < 0 ? {} : { to }),
      isFault: step.kind === 'fault' || step.kind === 'crash',
      isDecisive: step.decisive === true,
    };
  });
  // Omit steps with an empty phrase, and repeats of the previous sentence.
  const kept = all.filter(
    ({ text, isDecisive }, at) =>
      isDecisive || (text !== '' && text !== all.slice(0, at).findLast((each) => each.text !== '')?.text),
  );
  const affected = records.filter((value) => !('affected' in story) || story.affected!.includes(value));
  const named = placeNames(language, cast);
  const held = 'finding' in story ? undefined : phrases.outcomes[`held ${story.prevented}`];
  const detail = 'finding' in story ? story.finding.detail : '';
  // One checker can report different things, so a phrase for the finding's own text comes first.
  const specific = specificOutcome(checker, detail, phrases);
  const outcome = own(checker) ?? held ?? specific ?? phrases.outcomes[checker] ?? detail;
  return {
    lanes: lanes.map((lane) => (lane in named ? named[lane as Place] : whoIs(lane))),
    steps: kept,
    outcome: sentence(outcome.replaceAll('{it}', and((affected.length > 0 ? affected : records).map(nameOf))).trim()),
    held: checker === 'held',
    replay: story.replay,
    places: named,
    people: Object.fromEntries(people.map((id) => [id, whoIs(id)])),
    records: Object.fromEntries(records.map((value) => [value, nameOf(value)])),
  };
}

/** The name of a process (`c1`, `c1/w2`, `node 2`) or of a record (`record 3`) that the cast does not rename. */
function defaultName(id: string, isOnly: boolean, { names }: Phrases, firstNumber = 1): string {
  const [, kind = id, number = ''] = /\/(w)(\d+)$/.exec(id) ?? /^([a-z]+)[ -]?(\d+)/.exec(id) ?? [];
  // `broker` is the only broker, and `broker-2` is one of several.
  if (kind === 'broker' && number !== '') return names.node!.replace('{number}', number);
  const name = (isOnly ? names[`only ${kind}`] : undefined) ?? (Object.hasOwn(names, kind) ? names[kind]! : id);
  return name.replace('{number}', number).replace('{letter}', 'ABCDEFGH'[Number(number) - firstNumber] ?? number);
}

/** The id of the record `v0 DTW→LAS 1750 mi` is `v0`. */
function idOf(value: string): string {
  return value.split(' ', 1)[0] ?? value;
}

function labelOf({ label, answer }: StoryStep): string {
  return answer === undefined ? label : `${label}: ${answer}`;
}

function kindOf(step: StoryStep, isAgain = false): string {
  const kind = step.kind === 'fault' ? (step.label.split(' ', 1)[0] ?? 'fault') : step.kind;
  if (isAgain) return `${kind}: again`;
  return step.outcome === 'ok' ? kind : `${kind}: ${step.outcome}`;
}

function wordsFor(step: StoryStep, isAgain: boolean, phrases: Phrases): string {
  const text = labelOf(step);
  const fitting = phrases.labels.find(([pattern]) => pattern.test(text));
  if (fitting !== undefined) return text.replace(fitting[0], fitting[1]);
  return (
    (isAgain ? phrases.kinds[kindOf(step, true)] : undefined) ??
    phrases.kinds[kindOf(step)] ??
    phrases.kinds[kindOf(step).split(':', 1)[0]!] ??
    '{who}: {label}'
  );
}

/** Whether the id is an application process or a node, such as `c1`, `c1/w2` or `node 2`. */
function isPerson(id: string | undefined): id is string {
  return id !== undefined && /^([a-z]\d+(\/\w+)?|node \d+)$/.test(id);
}

function placeOf({ kind, label }: StoryStep): Place | undefined {
  switch (kind) {
    case 'send':
    case 'stored':
    case 'poll':
    case 'commit':
    case 'transaction':
    case 'seek':
      return 'kafka';
    case 'effect':
      return 'work';
    case 'store':
      if (/^(GET|SET|RPUSH|DEL|DECR|EVAL|SMEMBERS|SREM) /.test(label)) return 'redis';
      return /^(BEGIN|COMMIT|ROLLBACK|SELECT|INSERT|UPDATE|DELETE|insert|move|position|where was I)\b/.test(label)
        ? 'database'
        : undefined;
    default:
      return undefined;
  }
}

/** Orders producers first, then consumers, then brokers. */
function byRole(a: string, b: string): number {
  const role = (id: string): number => (id.startsWith('p') ? 0 : /^(node|broker)/.test(id) ? 2 : 1);
  return role(a) - role(b) || (a < b ? -1 : a > b ? 1 : 0);
}

/** @deprecated Use `castIn` with the question's story. */
export const castOf = (text: QuestionText): Cast => text.cast ?? [];

/** @deprecated Use `narrateStory`. */
export const tellStory = narrateStory;
