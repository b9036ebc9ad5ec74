/**
 * A variant of `lasting-error`: a table, index, alias or bucket is missing for a while. Many services take that error
 * for a bad message, although they retry every other. Only the proxy says so, and the store keeps its data.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import type { Cause, RequestName } from '../phrases/parts.ts';
import { sentence } from '../phrases/sentence.ts';
import type { Call } from '../rig/conversation.ts';
import { changesSchema, missingErrorOf } from '../stores/transient-errors.ts';
import { REACTION_MS, SHORT_HOLD_MS } from '../timing.ts';
import { type Failure, failing, failureWith } from './conditions/calls.ts';
import { under } from './conditions/condition.ts';
import { stageOf } from './conditions/stage.ts';
import type { Moment } from './plugin.ts';
import type { ObservedPoint } from './profile.ts';
import { hold, isAcceptedOnlyUnder, note, requestName } from './steps.ts';
import { allowStoredDeadLetters } from './stored-dead-letters.ts';
import { mainWriteOf } from './writes.ts';

export const NO_DESTINATION = 'no-destination';
const ATTEMPTS_MAX = 5;
const WRITES_MAX = 3;

export const DESTINATION_MISSING = sentence('destination-missing', {
  en: ({ request, cause }: { request: RequestName; cause: Cause }, c) =>
    c.failed(c.named(request), cause, '. The destination was missing for a moment.'),
  zh: ({ request, cause }, c) => c.failed(c.named(request), cause, '，写入目标只是暂时不存在。'),
});

/** The main write comes first. One outside a transaction may have its own error handling. */
function writesOf({ profile, call }: Moment): ObservedPoint[] {
  const all = profile.points.filter(
    (each) => each.channel === call.channel && each.service === call.instance.service && missingErrorOf(each),
  );
  if (all.length === 0) return [];
  const writes = [mainWriteOf(all), ...all.filter(({ isInTransaction }) => !isInTransaction)];
  return [...groupBy(writes, ({ shape }) => shape).values()].map(([first]) => first!).slice(0, WRITES_MAX);
}

export function proposeMissing(moment: Moment): void {
  if (moment.profile.isQuick) return;
  const { owed, ...fault } = moment.fault;
  const hasOptionalWrite = isAcceptedOnlyUnder(moment, ['dependency-error', 'server-error']);
  for (const { point, isAtEnd } of writesOf(moment))
    if (point === fault.point || !hasOptionalWrite)
      moment.propose({ ...fault, point, isAtEnd, variant: NO_DESTINATION, needsPass: true });
}

/** Fails every write to the destination of this call. Another one, such as a table of dead letters, still exists. */
export function withoutDestination(moment: Moment): Failure['action'] {
  const { rig, feed, fault, batch, message, call: first } = moment;
  const error = missingErrorOf(first);
  if (error === undefined) {
    moment.skip('The request at this point cannot get this error.');
    return 'pass';
  }
  const failure = failureWith(error);
  // One sentence stands for all attempts.
  const stage = { ...stageOf(moment), note: () => {} };
  note(moment, failure.label, DESTINATION_MISSING({ request: requestName(moment), cause: failure.cause }));
  stage.noteFailure(first);
  allowStoredDeadLetters(moment, first);

  let [attempts, isBack] = [1, false];
  const hits = (call: Call): boolean => {
    if (call.channel !== first.channel) return false;
    // The service may create the destination itself.
    isBack ||= changesSchema(call);
    if (isBack || !missingErrorOf(call) || !call.targets!.every((each) => first.targets!.includes(each))) return false;
    if (message === null || call.points.has(message)) isBack = ++attempts >= ATTEMPTS_MAX;
    return true;
  };
  const isOver = (): boolean =>
    isBack || (!rig.routine.isDeferred && batch.every((each) => feed.source.isDeclaredDone(each)));
  const isMain = writesOf(moment).findIndex(({ point }) => point === fault.point) <= 0;
  const play = async (): Promise<void> => {
    const errors = failing(hits, () => failure);
    await under(stage, errors, () => hold(moment, isOver, isMain ? REACTION_MS : SHORT_HOLD_MS));
    rig.conversation.noteFault(first.channel, 'healed', { type: 'errors-ended' });
  };
  moment.track(play());
  return failure.action;
}
