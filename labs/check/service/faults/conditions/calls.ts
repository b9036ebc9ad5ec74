/** The conditions that act on requests. */

import { type BrokerProtocol, COMMIT_APIS, isPublish, isToBroker } from '../../broker-terms.ts';
import type { Fact } from '../../phrases/faults.en.ts';
import type { Cause, RequestName } from '../../phrases/parts.ts';
import type { TransientError } from '../../protocols/protocol.ts';
import type { Action } from '../../rig/action.ts';
import type { Call, Outage } from '../../rig/conversation.ts';
import { transientErrorsOf } from '../../stores/transient-errors.ts';
import { isWork } from '../profile.ts';
import type { Condition, Stage } from './condition.ts';

export type Selector = (call: Call) => boolean;

export const isWorkOrCommit: Selector = (call) => isWork(call) || COMMIT_APIS.includes(call.channel);

export interface Failure {
  readonly action: Exclude<Action, Promise<void>>;
  readonly label: string;
  readonly cause: Cause;
}

export const CLOSED: Failure = {
  action: 'disconnect',
  label: 'connection closed',
  cause: { type: 'closed' },
};
export const RESPONSE_LOST: Failure = {
  action: 'drop-response',
  label: 'response lost',
  cause: { type: 'response-lost' },
};

/** The errors with which the server itself can respond to a call. */
export function errorsOf(
  call: Pick<
    Call,
    | 'channel'
    | 'protocol'
    | 'role'
    | 'roles'
    | 'isInTransaction'
    | 'ownErrors'
    | 'isUnacknowledged'
    | 'acks'
    | 'retriableError'
  >,
): Failure[] {
  const { retriableError: label } = call;
  if (label !== undefined) return [{ action: 'error', label, cause: { type: 'error', text: label } }];
  if (isToBroker(call)) {
    const cause = { type: 'not-stored', hasConfirms: call.acks !== 0 } as const;
    return isPublish(call.channel) ? [{ action: 'error', label: 'not stored', cause }] : [];
  }
  return transientErrorsOf(call).map(failureWith);
}

export function failureWith(error: TransientError): Failure {
  return {
    action: error,
    label: error.name,
    cause: {
      type: 'error',
      name: error.name,
      code: error.shownCode,
      text: error.text,
      isAfterWork: error.isAfterWork,
      ...(error.isSilent && { isSilent: true }),
    },
  };
}

export function transientFailureOf(call: Call): Failure {
  return errorsOf(call)[0] ?? CLOSED;
}

export function failing(hits: Selector, failureOf: (call: Call) => Failure | undefined): Condition {
  return (stage) => {
    const note = noterOf(stage);
    return stage.intercept((call) => {
      const failure = hits(call) ? failureOf(call) : undefined;
      if (failure === undefined) return 'pass';
      note(call, failure.label, { type: 'failed', request: subjectOf(call), cause: failure.cause });
      stage.noteFailure(call);
      return failure.action;
    });
  };
}

export function failingAtBroker(): Condition {
  const hits: Selector = (call) => isToBroker(call) && isWorkOrCommit(call);
  return failing(hits, (call) => errorsOf(call)[0]);
}

export function slow(hits: Selector, ms: number): Condition {
  return (stage) => {
    const note = noterOf(stage);
    return stage.intercept((call) => {
      if (!hits(call)) return 'pass';
      note(call, 'delayed', { type: 'delayed', request: subjectOf(call), ms });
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
      stage.note(call, 'delayed', { type: 'delayed', request: subjectOf(call) });
      return new Promise((resolve) => releases.push(resolve));
    });
    return () => {
      stop();
      for (const release of releases) release();
    };
  };
}

export function unavailable(channel: string, mode: Outage['mode']): Condition {
  const [isCoordinator, to] = [mode !== 'down', channel];
  return (stage) => {
    const [began, ended]: [Fact, Fact] =
      channel === stage.broker
        ? [
            { type: 'kafka-outage-began', isCoordinator },
            { type: 'kafka-outage-ended', isCoordinator },
          ]
        : [
            { type: 'outage-began', to },
            { type: 'outage-ended', to },
          ];
    stage.note(channel, 'outage', began);
    const heal = stage.cutOff(channel, mode);
    return () => {
      heal();
      stage.note(channel, 'healed', ended);
    };
  };
}

/** The story shows a fault once for each message. Its retries show their own results. */
function noterOf(stage: Stage): (call: Call, label: string, fact: Fact) => void {
  const noted = new WeakSet<object>();
  return (call, label, fact) => {
    const fresh = [...call.points.keys()].filter((message) => !noted.has(message));
    for (const message of fresh) noted.add(message);
    if (fresh.length > 0) stage.note(call, label, fact);
  };
}

function subjectOf(call: Call): RequestName {
  const [[message, point] = []] = call.points;
  return nameOfCall(call, call.points.size === 1 && !point!.includes('+') ? message!.id : undefined);
}

export function nameOfCall({ protocol, channel }: Call, id: string | undefined): RequestName {
  return isToBroker({ protocol })
    ? { type: protocol as BrokerProtocol, api: channel, id }
    : { type: 'call', to: channel, id };
}
