/**
 * The checker's `hang` and `lasting-error` end when the service seems to have decided. This one lasts for as long as the
 * ticket says, however often the service retries.
 */
import { CLOSED, type Failure, failing, type Selector } from '../../../check/service/faults/conditions/calls.ts';
import { type Condition, under } from '../../../check/service/faults/conditions/condition.ts';
import { stageOf } from '../../../check/service/faults/conditions/stage.ts';
import type { FaultPlugin } from '../../../check/service/faults/plugin.ts';
import { note, requestName, withTraffic } from '../../../check/service/faults/steps.ts';
import type { HttpError } from '../../../check/service/protocols/http-errors.ts';
import { WORK } from '../../../check/service/protocols/protocol.ts';
import type { Call } from '../../../check/service/rig/conversation.ts';
import { WORST_CASE } from '../catalog.ts';
import { attemptsOf, awaitRetry, endure, isCutShort } from './steps.ts';

/** Later attempts fail only after a delay, which bounds the history of a service that retries without a pause. */
const FAST_ATTEMPTS_MAX = 200;
const ATTEMPT_MS = 50;
/** None of these requests is processed. */
const STATUSES = [504, 502, 503, 500];

export const failingCall: FaultPlugin = {
  description: "One message's call hangs, and then its calls keep failing.",
  phase: 'waiting',
  points: ({ calls }) => calls.slice(0, 1),
  smallerSizes: () => [],

  inject: (moment) => async (release) => {
    const { rig, call, message } = moment;
    if (message === null) return moment.skip('The calls do not contain the id of their message.');
    const { hangSeconds, errorSeconds } = WORST_CASE;
    const isAttempt = attemptsOf(call, message);
    // One sentence stands for all attempts.
    const stage = { ...stageOf(moment), note: () => {} };
    await withTraffic(moment, async () => {
      stageOf(moment).note(call, 'delayed', { type: 'no-response', request: requestName(moment) });
      await under(stage, hanging(isAttempt, call), () => endure(moment, 1000 * hangSeconds));
      release();
      if (isCutShort(moment)) return;
      note(moment, 'errors', { type: 'hang-then-errors', id: message.id, hangSeconds, seconds: errorSeconds });
      // A service may retry only some kinds of error.
      for (const failures of [STATUSES.map(statusOf), [CLOSED]])
        await under(stage, errors(isAttempt, failures), () => endure(moment, (1000 * errorSeconds) / 2));
      if (!isCutShort(moment)) rig.conversation.noteFault(call.channel, 'healed', { type: 'errors-ended' });
    });
    await awaitRetry(moment, message);
  },
};

/** The calls never arrive. Their connections close when the condition is healed. */
function hanging(hits: Selector, first: Call): Condition {
  return (stage) => {
    const held = new Map<Call, () => void>([[first, () => {}]]);
    const stop = stage.intercept((call) => (hits(call) ? new Promise((release) => held.set(call, release)) : 'pass'));
    return () => {
      stop();
      for (const [call, release] of held) {
        stage.noteFailure(call);
        call.abort!();
        release();
      }
    };
  };
}

function statusOf(status: number): Failure {
  const action: HttpError = { name: `http-${status}`, text: `HTTP ${status}`, status, roles: WORK };
  return { action, label: action.text, cause: { type: 'status', status } };
}

/** The attempts get the failures in turn, and then the last one. */
function errors(hits: Selector, failures: readonly Failure[]): Condition {
  return (stage) => {
    let count = 0;
    const isFast: Selector = (call) => hits(call) && ++count <= FAST_ATTEMPTS_MAX;
    const stopFast = failing(isFast, () => failures[count - 1] ?? failures.at(-1))(stage);
    const stopSlow = stage.intercept((call) => {
      if (!hits(call)) return 'pass';
      stage.noteFailure(call);
      return stage.delay(ATTEMPT_MS).then(() => call.abort!());
    });
    return () => {
      stopFast();
      stopSlow();
    };
  };
}
