/** The conditions that act on requests. */

import { RETRIABLE_ERRORS } from '../../brokers/kafka/faults.ts';
import { transientErrorsOf } from '../../protocols/transient-errors.ts';
import { type Action, type Call, KAFKA, type Outage } from '../../rig/conversation.ts';
import type { Condition, Stage } from './condition.ts';

export type Selector = (call: Call) => boolean;

export interface Failure {
  readonly action: Exclude<Action, Promise<void>>;
  readonly label: string;
  /** Completes "The request …". */
  readonly text: string;
}

export const CLOSED: Failure = {
  action: 'disconnect',
  label: 'connection closed',
  text: 'failed, because the connection closed',
};
export const RESPONSE_LOST: Failure = {
  action: 'drop-response',
  label: 'response lost',
  text: 'was processed, but the response was lost',
};

/** The errors with which the server itself can respond to a call. */
export function errorsOf(call: Pick<Call, 'channel' | 'protocol' | 'role' | 'isInTransaction'>): Failure[] {
  if (call.protocol === 'kafka') {
    const label = RETRIABLE_ERRORS[call.channel === 'Produce' ? 'Produce' : 'commit'];
    return [{ action: 'error', label, text: `failed with ${label}` }];
  }
  return transientErrorsOf(call).map((error) => ({
    action: error,
    label: error.name,
    text: `${error.isAfterWork ? 'was processed, but ' : ''}failed with ${error.text}`,
  }));
}

export function failing(hits: Selector, failureOf: (call: Call) => Failure | undefined): Condition {
  return (stage) => {
    const note = noterOf(stage);
    return stage.intercept((call) => {
      const failure = hits(call) ? failureOf(call) : undefined;
      if (failure === undefined) return 'pass';
      note(call, failure.label, failure.text);
      stage.noteFailure(call);
      return failure.action;
    });
  };
}

export function slow(hits: Selector, ms: number): Condition {
  return (stage) => {
    const note = noterOf(stage);
    return stage.intercept((call) => {
      if (!hits(call)) return 'pass';
      note(call, 'delayed', `was delayed by ${ms} ms`);
      return stage.delay(ms);
    });
  };
}

/** The same, for a delay that the story need not show for each call. */
export function quietlySlow(hits: Selector, ms: number): Condition {
  return (stage) => slow(hits, ms)({ ...stage, note: () => {} });
}

/** The calls wait until the condition is healed, and then arrive. */
export function held(hits: Selector): Condition {
  return (stage) => {
    const releases: (() => void)[] = [];
    const stop = stage.intercept((call) => {
      if (!hits(call)) return 'pass';
      stage.note(call, 'delayed', `${subjectOf(call)} was delayed.`);
      return new Promise((resolve) => releases.push(resolve));
    });
    return () => {
      stop();
      for (const release of releases) release();
    };
  };
}

export function unavailable(channel: string, mode: Outage['mode']): Condition {
  const name = channel !== KAFKA ? channel : mode === 'down' ? 'the broker' : 'the coordinator';
  return (stage) => {
    const unseen = channel === KAFKA ? '' : ' It refused connections, so attempts during it are not shown.';
    stage.note(channel, 'outage', `An outage of ${name} began.${unseen}`);
    const heal = stage.cutOff(channel, mode);
    return () => {
      heal();
      stage.note(channel, 'healed', `The outage of ${name} ended.`);
    };
  };
}

/** The story shows a fault once for each message. Its retries show their own results. */
function noterOf(stage: Stage): (call: Call, label: string, predicate: string) => void {
  const noted = new WeakSet<object>();
  return (call, label, predicate) => {
    const fresh = [...call.points.keys()].filter((message) => !noted.has(message));
    for (const message of fresh) noted.add(message);
    if (fresh.length > 0) stage.note(call, label, `${subjectOf(call)} ${predicate}.`);
  };
}

function subjectOf({ protocol, channel, points }: Call): string {
  const request = protocol === 'kafka' ? `The ${channel} request` : `The request to ${channel}`;
  const [[message, point] = []] = points;
  return points.size === 1 && !point!.includes('+') ? `${request} for ${message!.id}` : request;
}
