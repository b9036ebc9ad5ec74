/** If one message ends the consumer, the others still show what a message does. The judge then finds the stall. */
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import type { Sample } from './sampler.ts';
import { isHandled } from './traffic.ts';

/** The batches with only the messages that the service finished. Undefined unless it finished some, and left others. */
export function beforeStall(rig: Rig, batches: readonly Sample[]): Sample[] | undefined {
  const { conversation } = rig;
  const isStarted = (each: Message): boolean => isHandled(each, rig);
  const messages = batches.flatMap(({ subjects }) => subjects);
  // Without a commit, nothing shows that the last message has had all of its effects.
  const hasCommitted = messages.some((each) => conversation.isCommitted(each));
  const isFinished = (each: Message): boolean =>
    each.deadLetter === undefined && (hasCommitted ? conversation.isCommitted(each) : isStarted(each));
  if (conversation.consumption.inputs.size === 0 || messages.every(isStarted) || !messages.some(isFinished))
    return undefined;
  const kept = batches
    .map((batch) => ({ ...batch, subjects: batch.subjects.filter(isFinished) }))
    .filter(({ subjects }) => subjects.length > 0);
  const first = kept[0]!;
  // Learning needs a batch after the first.
  return kept.length > 1 ? kept : [{ ...first, after: first.before, subjects: [] }, first];
}
