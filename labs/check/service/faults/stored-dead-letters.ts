/** If only one destination fails, a service can put the message aside in another, such as a table of failures. */

import type { Write } from '../judge/context.ts';
import { shapeOf } from '../judge/failed-calls.ts';
import type { Call } from '../rig/conversation.ts';
import type { Scene } from './plugin.ts';

/** After a message's call has failed, a write that no message causes otherwise is its dead letter. */
export function allowStoredDeadLetters({ rig, feed, batch }: Scene, failed: Call): void {
  // In a sum alone, a dead letter that is processed later would look like a duplicate.
  if (rig.sources.length === 0) return;
  const namesOf = ({ targets }: Write): string[] => targets.map((each) => rig.conversation.messages.generalize(each));
  // The shape of a bulk request does not show its index.
  const stepOf = (write: Write): string =>
    shapeOf(`${write.channel} ${write.shape} ${write.channel === failed.channel ? namesOf(write) : ''}`);
  // What the service also writes after other failures is a retry table, which must still lead to the effects.
  const usual = new Set(
    feed.sent.flatMap((each) => (each.isStoredAside || each.isPoison ? [] : each.writes.map(stepOf))),
  );
  for (const message of batch) {
    message.onStored = (write) => {
      const isAttempt = write.targets.some((each) => failed.targets?.includes(each));
      if (!message.hasFailedCall || write.isDelete || isAttempt || usual.has(stepOf(write))) return;
      message.deadLetter ??= write.channel;
      message.isStoredAside = true;
      for (const name of namesOf(write)) rig.accounts.deadLetters.add(name);
    };
  }
}
