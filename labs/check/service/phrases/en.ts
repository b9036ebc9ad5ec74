/** The English words of a violation. This table determines the type, so `zh.ts` does not compile without an entry. */

import { isQueued, type SentCommit, titleOf } from '../broker-terms.ts';
import type { ViolationKind } from '../kinds.ts';
import { FAULTS_EN } from './faults.en.ts';
import type { Phrase } from './parts.ts';

type Ids = readonly string[];
/** Undefined if there was no response. Empty if it cannot be read, or if it has its own step. */
type Outcome = string | undefined;

interface Headline {
  readonly service: string;
  readonly kind: ViolationKind;
  readonly ids: Ids;
  /** The number of further ids. */
  readonly more: number;
  readonly isAmbiguous: boolean;
  readonly isFaultless: boolean;
  readonly reproduced: number;
  readonly attempts: number;
  readonly hasWrongValue: boolean;
  readonly control: { readonly reproduced: number; readonly attempts: number } | undefined;
}

function countsOf({ reproduced, attempts, control, isFaultless }: Headline): string {
  const repeats =
    reproduced === 0
      ? 'seen once'
      : attempts === 1
        ? 'reproduced once'
        : `reproduced ${reproduced} of ${attempts} times`;
  if (control === undefined) return repeats;
  const how = isFaultless
    ? 'with one message at a time'
    : control.reproduced > 0
      ? 'after the fault had ended'
      : 'without the fault';
  return `${repeats}, ${control.reproduced} of ${control.attempts} ${how}`;
}

const VERBS: Readonly<Record<ViolationKind, string>> = {
  lost: 'lost',
  duplicated: 'duplicated',
  reordered: 'reordered',
  stuck: 'got stuck at',
  aborted: 'processed the aborted record',
  slow: 'drained a backlog too slowly, from',
};

export const all = (ids: Ids): string => ids.join(' and ');
const times = (count: number): string => (count === 2 ? 'twice' : `${count} times`);
export const resultOf = (outcome: Outcome): string =>
  outcome === undefined ? ' (no response)' : outcome && ` (result: ${outcome})`;

export const EN = {
  faults: FAULTS_EN,

  grammar: {
    instance: (number: number): string => `Instance ${number}`,
    caller: 'Caller',
    /** The heading of a participant's lane. */
    lane: (name: string): string => name.replace(/^the /, ''),
    /** Names that begin with an article are capitalized. Ids and variables keep their case. */
    sentence: (text: string): string => text.replace(/^the /, 'The '),
    joined: (sentences: readonly string[]): string => sentences.join(' '),
    /** @param rest A sentence without its subject. */
    withPronoun: (rest: string): string => `It${rest}`,
    /** @param isContinued An earlier step has the same sentence. */
    repeated: (sentence: string, count: number, isContinued: boolean): string =>
      sentence.replace(/\.$/, `, ${isContinued ? `${count} more times` : times(count)}.`),
    cycle: (steps: number, rounds: number): string =>
      `The last ${steps} steps were repeated ${rounds === 1 ? 'once more' : `${rounds} more times`}.`,
    omitted: (count: number): string => `${count} more steps followed.`,
    /** The label of the last step. */
    gist: (outcome: string): string => outcome,
  },

  calls: {
    /** @param ids Empty if the label is enough. */
    request: (who: string, label: string, ids: Ids, to: string, outcome: Outcome): Phrase => [
      `${who} sent "${label}"${ids.length === 0 ? '' : ` for ${all(ids)}`} to ${to}${resultOf(outcome)}.`,
      label,
    ],
    applied: (id: string, place: string): Phrase => [
      `By then, the service had already written ${id} to ${place}.`,
      `${id} is already in ${place}`,
    ],
    unreadable: (who: string, ids: Ids, to: string, outcome: Outcome): Phrase => [
      `${who} sent a request for ${all(ids)} to ${to}${resultOf(outcome)}.`,
      all(ids),
    ],
    response: (dependency: string, label: string, who: string, outcome: string): Phrase => [
      `${dependency} responded to "${label}" of ${who} (result: ${outcome}).`,
      outcome,
    ],
    send: (id: string): Phrase => [`The caller sent ${id} to the service.`, id],
    acknowledged: (id: string): Phrase => [`The caller got the acknowledgement for ${id}.`, 'acknowledgement'],
    unacknowledged: (id: string): Phrase => [`The caller got no acknowledgement for ${id}.`, 'no acknowledgement'],
    lastError: (who: string, line: string): Phrase => [`${who} logged its last error: "${line}"`, 'last error'],
    keyReused: (who: string, by: string): Phrase => [
      `${who} ignored the request, because ${by} had used the same Idempotency-Key.`,
      'key already used',
    ],
  },

  outcomes: {
    listedBy: (flag: string): string => `what ${flag} lists`,
    effects: 'the effects',
    slow: (actual: string, expected: string): string =>
      `During the backlog, at most ${actual} requests were in flight at once. ${expected} are required.`,
    aborted: (id: string, place: string): string =>
      `${id} took effect in ${place}, although its transaction was aborted.`,
    split: (id: string, other: string, place: string): string =>
      `${id === other ? `The messages of ${id}` : `${id} and ${other}`} have the same key, but their records are in different partitions of ${place}. A consumer can read them out of order.`,
    overtaken: (id: string, by: string): string =>
      `${by} took effect before ${id}, which was sent first with the same key.`,
    sumOfLast: (place: string, actual: string, expected: string, count: number, kind: ViolationKind): string =>
      `${place} changed by ${actual}. The last ${count} messages should change it by ${expected}. A sum does not show which of them was ${kind}.`,
    sumOfThese: (place: string, actual: string, expected: string, count: number, kind: ViolationKind): string =>
      `${place} changed by ${actual}. These ${count} messages should change it by ${expected}. A sum does not show which of them was ${kind}.`,
    sumOfOne: (place: string, actual: string, expected: string, id: string): string =>
      `${place} changed by ${actual}, but ${id} should change it by ${expected}.`,
    value: (id: string, place: string, actual: string, expected: string): string =>
      `For ${id}, ${place} ended as ${actual}. It should be ${expected}.`,
    amount: (id: string, place: string, actual: string, expected: string): string =>
      `For ${id}, ${place} has ${actual}. It should have ${expected}.`,
    repeated: (id: string, count: number, place: string | undefined): string =>
      `${id} took effect ${times(count)}${place === undefined ? '' : ` in ${place}`}.`,
    identical: (id: string, count: number, place: string): string => `${id} had ${count} identical writes to ${place}.`,
    processedAgain: (id: string): string => `${id} was processed again.`,
    belowCommit: (id: string, offset: number, partition: string): string =>
      `${id} was processed again, although the group had committed offset ${offset} of ${partition}.`,
    deadLetter: (id: string, topic: string): string =>
      `${id} is in the dead-letter ${titleOf(topic)}, and had no effect.`,
    notKept: (id: string): string => `${id} is not in the dead-letter topic with its key and value.`,
    notKeptInQueue: (id: string): string => `${id} is not in the dead-letter queue with its body unchanged.`,
    partial: (id: string, present: string, absent: string): string => `${id} is in ${present}, but not in ${absent}.`,
    missing: (id: string, place: string): string => `${id} never appeared in ${place}.`,
    overwritten: (id: string, place: string): string => `${id} was in ${place} until that request overwrote it.`,
    crashLoop: (id: string, exits: number): string => `The service exited ${exits} times and never got past ${id}.`,
    allDeadLetters: (seconds: number, topic: string): string =>
      `For ${seconds} s after the fault, every new message${!isQueued(topic) ? ' of the partition' : ''} went to ${topic}.`,
    unsettled: (id: string, seconds: number): string => `${id} was still unacknowledged after ${seconds} s.`,
    leftBehind: (id: string, seconds: number): string =>
      `The service processed later messages, but had not finished ${id} after ${seconds} s.`,
    stall: (id: string, seconds: number, isAfterFault: boolean): string =>
      `The service made no progress on ${id}${isAfterFault ? ', which was sent after the fault had ended,' : ''} for ${seconds} s.`,
  },

  /** They follow a cause or a fix. */
  remarks: {
    avoidableCount: (count: number): string =>
      `${count} ${count === 1 ? 'message was' : 'messages were'} processed more than once, and no failure explains it.`,
    avoidable: 'No failure explains this duplicate, so at-least-once still gives the warning avoidable-duplicate.',
    strayCommits: (lane: string, group: string, sent: readonly SentCommit[]): string => {
      const each = sent.map(
        (to) => `${to.lane}${to.group === group ? '' : ` in the group ${to.group}`}${to.error ? ` (${to.error})` : ''}`,
      );
      return `It reads ${lane} in the group ${group}, and its commits were for ${each.join(', ')}.`;
    },
    writesWith: (to: string, setting: string): string => `It writes to ${to} with ${setting}.`,
    useSetting: (setting: string): string => `Use ${setting}.`,
    onlyIn: (effects: readonly string[]): string => `In this run, that affected only ${effects.join(', ')}.`,
    bookkeeping: (effect: string, flag: string): string => `If ${effect} only records attempts, add ${flag}.`,
    outbox: (broker: string): string =>
      `A send to ${broker} cannot be part of that step, so use an outbox, or publish also when the id is already recorded. Delete or mark an outbox row only after ${broker} acknowledges it.`,
    callFirst: 'A call to another service cannot be rolled back, so commit the id only after it has succeeded.',
    sequence: "The messages of a sequence share their entity's id, so deduplicate on an event id or a version.",
    oldestFirst: 'Also check that --effects lists the oldest effect first.',
  },

  headline(given: Headline): string {
    const { service, kind, ids, more, isAmbiguous, hasWrongValue, isFaultless } = given;
    return [
      `${service} ${hasWrongValue ? 'stored a wrong value for' : VERBS[kind]} ${isAmbiguous ? 'at least one of ' : ''}${ids.join(', ')}`,
      more > 0 ? ` and ${more} more` : '',
      isFaultless ? ' without any fault' : '',
      ` (${countsOf(given)})`,
    ].join('');
  },

  headings: {
    story: 'What happened',
    cause: 'Likely cause',
    fix: 'Fix',
    log: 'Log',
    study: 'Study',
    replay: 'Replay',
    studyAt: (url: string, command: string): string => `${url} (after ${command})`,
    logCaption: "The service's output at that time:",
    replayCaption: 'To run this fault again:',
    background: (title: string): string => `Background: ${title}`,
    /** This and `trap` are Markdown. */
    modelAnswer: 'The study guide (`mqlab report serve`) gives this model answer:',
    trap: '**Common mistake.** ',
  },
};

export type Phrases = typeof EN;
