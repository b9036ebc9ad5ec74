/**
 * The checker's `nack` and `unroutable` hit one publish, so a service that retries a few times and then claims success
 * would pass. These hit every publish of one order for as long as the ticket says.
 */
import { PUBLISH, RABBITMQ } from '../../../check/service/broker-terms.ts';
import { type Condition, under } from '../../../check/service/faults/conditions/condition.ts';
import { stageOf } from '../../../check/service/faults/conditions/stage.ts';
import type { FaultPlugin, Moment } from '../../../check/service/faults/plugin.ts';
import { nack, unroutable } from '../../../check/service/faults/publishing.ts';
import { eventsOf } from '../../../check/service/judge/history.ts';
import { WORST_CASE } from '../catalog.ts';
import { awaitRetry, endure, isCutShort } from './steps.ts';

export const notStored = lasting(nack, 'error', 'RabbitMQ keeps failing to store one message.');
export const noBinding = lasting(unroutable, 'unroutable', 'One message keeps matching no binding.');

function lasting(once: FaultPlugin, action: 'error' | 'unroutable', description: string): FaultPlugin {
  return {
    description,
    phase: 'restart',
    points: ({ produces }) => produces.slice(0, 1),
    smallerSizes: () => [],

    inject(moment) {
      const { acks, isMandatory } = moment.call;
      // A service that is not told of the failure has no reason to retry.
      if (action === 'error' ? acks !== 0 : isMandatory) moment.track(keepFailing(moment, action));
      return once.inject!(moment);
    },
  };
}

async function keepFailing(moment: Moment, action: 'error' | 'unroutable'): Promise<void> {
  const { conversation } = moment.rig;
  const message = moment.message!;
  const failures: Condition = (stage) =>
    stage.intercept((call) => {
      if (call === moment.call || call.channel !== PUBLISH || !call.points.has(message)) return 'pass';
      stage.noteFailure(call);
      return action;
    });
  // An order whose caller got an error cannot be lost.
  const isRefused = (): boolean =>
    eventsOf(conversation.history, 'sent').some(({ id, isAcknowledged }) => id === message.id && !isAcknowledged);
  stageOf(moment).noteFailure(moment.call);
  await under(stageOf(moment), failures, () => endure(moment, 1000 * WORST_CASE.rejectionSeconds, isRefused));
  if (isRefused() || isCutShort(moment)) return;
  conversation.noteFault(RABBITMQ, 'healed', { type: 'errors-ended' });
  await awaitRetry(moment, message);
}
