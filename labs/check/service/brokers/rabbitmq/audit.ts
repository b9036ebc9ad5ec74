/** Compares the model of the queues with the lengths of the real queues, which is all that AMQP tells without taking a message. */

import type { Conversation } from '../../rig/conversation.ts';
import { RETRY_MS, SHORT_HOLD_MS, TIMER_MS } from '../../timing.ts';
import type { Copy } from './queues.ts';
import type { VirtualHost } from './virtual-host.ts';

/** Records the messages that have left a queue without a frame, and refuses a dead-letter route that is not real. */
export async function audit(host: VirtualHost, conversation: Conversation): Promise<void> {
  const { queues, topology } = host;
  const { fetchedTopics } = conversation.traits;
  for (const destination of fetchedTopics) {
    for (const { copy, missedMs, isGone } of await missingIn(destination, host, conversation)) {
      // A delivery may still be on its way to the proxy, or a requeued message on its way to the queue.
      const reason = queues.reasonFor(copy);
      if (missedMs > (isGone || reason ? RETRY_MS : TIMER_MS))
        queues.remove([copy], isGone ? 'deleted' : (reason ?? 'removed'));
    }
  }
  for (const destination of queues.outputs.keys()) {
    if (queues.roleOf(destination) !== 'dead-letter' || fetchedTopics.has(destination)) continue;
    const [first] = await missingIn(destination, host, conversation);
    if (first === undefined || first.missedMs < TIMER_MS / 2 || queues.reasonFor(first.copy) !== undefined) continue;
    // The server's policies do not apply in a check, so the user's word stands.
    if (queues.hasAssumedPolicy) continue;
    const why = topology.queues.has(first.copy.queue) ? 'its declarations say' : '--dead-letter-queue says';
    host.rejection ??= `has dead letters that did not reach the ${destination}, although ${why} that they do. Check the policies and bindings of that queue`;
  }
}

/** The ready copies of a queue that RabbitMQ reports as empty, with the time for which it has done so. */
async function missingIn(
  destination: string,
  { queues, admin }: VirtualHost,
  conversation: Conversation,
): Promise<{ copy: Copy; missedMs: number; isGone: boolean }[]> {
  const beganMs = conversation.now();
  const isOverdue = (copy: Copy): boolean =>
    copy.isReady && !queues.isPast(copy) && beganMs - copy.readyAtMs > SHORT_HOLD_MS;
  const overdue = queues.copiesIn(destination).filter(isOverdue);
  if (overdue.length === 0) return [];
  const state = await admin.stateOf(overdue[0]!.queue).catch(() => 'locked' as const);
  if (state === 'locked') return [];
  const isEmpty = state === 'missing' || state.messageCount === 0;
  return overdue.filter(isOverdue).flatMap((copy) => {
    copy.missedAtMs = isEmpty ? (copy.missedAtMs ?? conversation.now()) : undefined;
    return isEmpty ? { copy, missedMs: beganMs - copy.missedAtMs!, isGone: state === 'missing' } : [];
  });
}
