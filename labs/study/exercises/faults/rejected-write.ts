/** A client hides retriable errors from the service for minutes. A missing ACL reaches its code. */

import { failing } from '../../../check/service/faults/conditions/calls.ts';
import { under } from '../../../check/service/faults/conditions/condition.ts';
import { stageOf } from '../../../check/service/faults/conditions/stage.ts';
import { denialOf } from '../../../check/service/faults/denied.ts';
import type { FaultPlugin, Scene } from '../../../check/service/faults/plugin.ts';
import { DENIED } from '../../../check/service/rig/action.ts';
import type { Call } from '../../../check/service/rig/conversation.ts';
import type { Message } from '../../../check/service/rig/messages.ts';
import { WORST_CASE } from '../catalog.ts';
import { awaitRetry, endure, isCutShort } from './steps.ts';

export const rejectedWrite: FaultPlugin = {
  description: "Kafka keeps rejecting one message's Produce requests, as while an ACL is being replaced.",
  phase: 'waiting',
  points: ({ produces }) => produces.slice(0, 1),
  smallerSizes: () => [],

  inject(moment) {
    moment.track(keepRejecting(moment, moment.message!, moment.call));
    return 'denied';
  },
};

/** @param first The request that the caller rejects. */
export async function keepRejecting(scene: Scene, message: Message, first: Call): Promise<void> {
  const { conversation } = scene.rig;
  const { rejectionSeconds } = WORST_CASE;
  const stage = stageOf(scene);
  stage.note(first, DENIED, { type: 'writes-rejected', id: message.id, seconds: rejectionSeconds, error: DENIED });
  stage.noteFailure(first);
  const rejections = failing(({ channel, points }) => channel === 'Produce' && points.has(message), denialOf);
  await under({ ...stage, note: () => {} }, rejections, () => endure(scene, 1000 * rejectionSeconds));
  if (!isCutShort(scene)) conversation.noteFault('Kafka', 'healed', { type: 'errors-ended' });
  await awaitRetry(scene, message);
}
