/**
 * The English sentences that several faults share. An entry defines a `Fact`: its key is the `type`, and its first
 * parameter has the other fields. `faults.zh.ts` does not compile without the same entry.
 */
import { titleOf } from '../broker-terms.ts';
import type { Cast, Cause, NamedError, Phrase, RequestName, When } from './parts.ts';

export const ERRORS = {
  deadlock: 'a deadlock',
  'internal-error': 'an internal error',
  'item-rejected': 'a rejected item',
  'insert-timeout': 'a timeout',
  loading: 'a loading error',
  'lock-wait-timeout': 'a lock wait timeout',
  'no-bucket': 'a "no such bucket" error',
  'no-index': 'a "no such index" error',
  'no-table': 'a "no such table" error',
  'not-primary': 'a "not primary" error',
  oom: 'an out-of-memory error',
  'read-only': 'a read-only error',
  'serialization-failure': 'a serialization failure',
  'slow-down': 'a rate limit error',
  'statement-timeout': 'a statement timeout',
  'too-many-parts': 'a "too many parts" error',
  'write-conflict': 'a write conflict',
};

/** The name and the words of a server's error. */
export function namedError(
  name: keyof typeof ERRORS,
  shownCode?: string,
): { name: string; text: string; shownCode: string | undefined } {
  return { name, shownCode, text: shownCode === undefined ? ERRORS[name] : `${ERRORS[name]} (${shownCode})` };
}

function named(request: RequestName, { name }: Cast): string {
  const whose = 'id' in request && request.id !== undefined ? ` for ${request.id}` : '';
  switch (request.type) {
    case 'kafka':
      return `the ${request.api} request${whose}`;
    case 'amqp':
      return `the ${request.api}${whose}`;
    case 'call':
      return `the request to ${name(request.to)}${whose}`;
    case 'statement':
      return `the request "${request.label}" to ${name(request.to)}`;
    case 'next':
      return `the next ${request.api} request`;
    case 'next-fetch':
      return `the next fetch from ${request.partition}`;
  }
}

function timed(when: When | undefined, cast: Cast): string {
  switch (when?.type) {
    case undefined:
      return '';
    case 'pending':
    case 'failing':
      return ` while ${named(when.request, cast)} was ${when.isStill ? 'still ' : ''}${when.type}`;
    case 'before-arrival':
      return ` before ${named(when.request, cast)} arrived`;
    case 'before-response':
      return ` before the response to ${named(when.request, cast)}`;
    case 'before-sending':
      return ` before ${named(when.request, cast)} went out`;
    case 'after-delivery':
      return ` ${when.ms} ms after the delivery`;
    case 'before-delayed':
      return ' before the request arrived';
    case 'before-commit':
      return ` before its next ${cast.hasQueues ? 'acknowledgement' : 'commit'}`;
    case 'idle':
      return ' while it was idle';
    case 'stopped-on-error':
      return ', because it had stopped on the error';
  }
}

/** A predicate for the request, and a label. */
function failure(cause: Cause, c: Cast): Phrase {
  switch (cause.type) {
    case 'closed':
      return ['failed, because the connection closed', 'connection closed'];
    case 'response-lost':
      return ['was processed, but the response was lost', 'response lost'];
    case 'not-stored':
      return cause.hasConfirms ? ['got a basic.nack', 'basic.nack'] : [`was dropped by ${c.broker}`, 'not stored'];
    case 'status':
      return [`got HTTP ${cause.status}`, `HTTP ${cause.status}`];
    case 'error':
      if (cause.isSilent) return [`failed with ${cause.text}, which the server did not report`, labelOf(cause)];
      return [`${cause.isAfterWork ? 'was processed, but ' : ''}failed with ${cause.text}`, labelOf(cause)];
  }
}

function labelOf({ name, text }: NamedError): string {
  return name ?? text;
}

function failed(subject: string, cause: Cause, end: string, c: Cast): Phrase {
  const [predicate, label] = failure(cause, c);
  return [`${subject} ${predicate}${end}`, label];
}

export type PartsEn = ReturnType<typeof partsEn>;

/** What the sentence of a kind is built from. */
export function partsEn(cast: Cast) {
  return {
    ...cast,
    failed: (subject: string, cause: Cause, end: string) => failed(subject, cause, end, cast),
    named: (of: RequestName) => named(of, cast),
    timed: (when?: When) => timed(when, cast),
  };
}

type None = Record<never, never>;
type Timed = { when?: When | undefined };
type About = { request: RequestName };
type Failed = About & { cause: Cause };
type To = { to: string };
type Seconds = { seconds: number };

export const FAULTS_EN = {
  // Instances.
  killed: ({ when, isSpare }: Timed & { isSpare?: boolean }, c: Cast): Phrase => [
    `${c.who} was killed (SIGKILL)${timed(when, c)}.`,
    isSpare ? 'removed' : 'SIGKILL',
  ],
  'killed-acknowledged': ({ id, to, isTopic }: To & { id: string; isTopic: boolean }, c: Cast): Phrase => [
    `${c.who} was killed (SIGKILL). ${c.hasQueues ? 'The queue no longer had' : 'It had acknowledged'} ${id}, whose request to ${isTopic ? titleOf(to) : c.name(to)} had not arrived.`,
    'SIGKILL',
  ],
  'killed-overdue': ({ seconds }: Seconds, c: Cast): Phrase => [
    `${c.who} was killed, because it had not exited after ${seconds} s.`,
    'SIGKILL',
  ],
  replaced: (_: None, c: Cast): Phrase => [`${c.who} had been replaced, and was stopped.`, 'SIGKILL'],
  signaled: ({ signal, when }: Timed & { signal: string }, c: Cast): Phrase => [
    `${c.who} got ${signal}${timed(when, c)}.`,
    signal,
  ],
  /** `isClean` means that it ran its own shutdown, and was not just ended by the signal. */
  stopped: (_: { isClean?: boolean }, c: Cast): Phrase => [`${c.who} exited.`, 'stopped'],
  exited: ({ code, signal }: { code: number | null; signal: string | null }, c: Cast): Phrase => [
    signal === null ? `${c.who} exited with code ${code}.` : `${c.who} was ended by ${signal}.`,
    'exit',
  ],
  rebalanced: (_: None, _c: Cast): Phrase => ['The group began to rebalance.', 'rebalance'],
  'killed-between-writes': ({ id }: { id: string }, c: Cast): Phrase => [
    `${c.who} was killed (SIGKILL) between two of its database writes for ${id}.`,
    'SIGKILL',
  ],
  'gave-up': ({ to }: To, c: Cast): Phrase => [
    `${c.who} closed its connection to ${c.name(to)} without a response.`,
    'gives up',
  ],

  // Requests that fail.
  failed: ({ request, cause }: Failed, c: Cast): Phrase => failed(named(request, c), cause, '.', c),
  'kept-failing': ({ request, cause }: Failed, c: Cast): Phrase =>
    failed(named(request, c), cause, ', and kept failing.', c),
  'hang-then-errors': (
    { id, hangSeconds, seconds }: Seconds & { id: string; hangSeconds: number },
    _c: Cast,
  ): Phrase => [
    `After ${hangSeconds} s the connection closed, and every call for ${id} then failed for ${seconds} s.`,
    'errors',
  ],
  'writes-rejected': ({ id, seconds, error }: Seconds & { id: string; error: string }, c: Cast): Phrase => [
    `${c.broker} rejected every write of ${id} for ${seconds} s, with ${error}.`,
    'writes rejected',
  ],
  'errors-ended': (_: None, _c: Cast): Phrase => ['The errors ended.', 'healed'],
  'closed-instead': ({ to }: To, c: Cast): Phrase => [
    `That error cannot be injected into this request, so the connection to ${c.name(to)} closed instead.`,
    'connection closed',
  ],

  // Requests that are slow.
  delayed: ({ request, ms }: About & { ms?: number }, c: Cast): Phrase => [
    `${named(request, c)} was delayed${ms === undefined ? '' : ` by ${ms} ms`}.`,
    'delayed',
  ],
  'all-delayed': ({ request }: About, c: Cast): Phrase => [
    `${named(request, c)} was delayed, and so were those after it.`,
    'delayed',
  ],
  arrived: ({ after }: { after?: string | undefined }, _c: Cast): Phrase => [
    `The delayed request arrived${after === undefined ? '' : ` after ${after} had taken effect`}.`,
    'arrives',
  ],
  'all-arrived': (_: None, _c: Cast): Phrase => ['The delayed requests arrived.', 'arrives'],
  'no-response': ({ request }: About, c: Cast): Phrase => [`There was no response to ${named(request, c)}.`, 'delayed'],
  'slow-calls': ({ ms, size }: { ms: number; size: number }, _c: Cast): Phrase => [
    `Every call took ${ms} ms longer, during a backlog of ${size} messages.`,
    'slow calls',
  ],

  // Outages.
  'outage-began': ({ to }: To, c: Cast): Phrase => [
    `An outage of ${c.name(to)} began. It refused connections, so attempts during it are not shown.`,
    'outage',
  ],
  'outage-ended': ({ to }: To, c: Cast): Phrase => [`The outage of ${c.name(to)} ended.`, 'healed'],
  'kafka-outage-began': ({ isCoordinator }: { isCoordinator: boolean }, _c: Cast): Phrase => [
    `An outage of the ${isCoordinator ? 'coordinator' : 'broker'} began.`,
    'outage',
  ],
  'kafka-outage-ended': ({ isCoordinator }: { isCoordinator: boolean }, _c: Cast): Phrase => [
    `The outage of the ${isCoordinator ? 'coordinator' : 'broker'} ended.`,
    'healed',
  ],

  // RabbitMQ.
  'connection-forced': ({ when }: Timed, c: Cast): Phrase => [
    `${c.broker} closed the connection of ${c.who}${timed(when, c)}.`,
    'connection closed',
  ],
  'channel-closed': ({ text, when }: Timed & { text: string }, c: Cast): Phrase => [
    `${c.broker} closed a channel of ${c.who} (${text})${timed(when, c)}.`,
    'channel closed',
  ],
  'confirms-delayed': ({ ids }: { ids: readonly string[] }, c: Cast): Phrase => [
    `${c.broker} delayed its confirms, so these publishes were pending together: ${ids.join(', ')}.`,
    'slow confirms',
  ],
  unroutable: ({ request, isMandatory }: About & { isMandatory: boolean }, c: Cast): Phrase => [
    `No queue was bound for ${named(request, c)}, so ${c.broker} ${isMandatory ? 'returned' : 'dropped'} the message.`,
    'unroutable',
  ],

  // Topics and their records.
  'bad-record': ({ id, isTombstone }: { id: string; isTombstone: boolean }, c: Cast): Phrase =>
    isTombstone
      ? [`The record ${id} had no value.`, 'tombstone']
      : [`The ${c.hasQueues ? 'message' : 'record'} ${id} was not JSON.`, 'poison'],
  'new-group': (_: None, _c: Cast): Phrase => [
    'The group had no committed offset, as at its first start.',
    'new group',
  ],
};

export type FaultPhrases = typeof FAULTS_EN;

/** What a fault did, in no language. */
export type Fact = {
  [K in keyof FaultPhrases]: Readonly<{ type: K } & Parameters<FaultPhrases[K]>[0]>;
}[keyof FaultPhrases];
