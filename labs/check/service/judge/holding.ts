/**
 * Decides whether a message without an effect may still be held, so that it is late and not lost.
 *
 * A wrong "yes" costs only time. A wrong "no" can fail a correct service, so weak evidence is enough.
 */

import { wordsOf } from '../text/words.ts';
import type { Routine, Write } from './context.ts';
import { covers, type History, type Slot, slotsOf } from './history.ts';

export type { Routine, Write };

export const NO_ROUTINE: Routine = routineOf([], null, false);

interface Evidence {
  readonly writes: readonly Write[];
  /** It is uncommitted in a topic that the service reads only after a failure. */
  readonly isInRetryTopic: boolean;
  /** Some of its effects exist. */
  readonly isPartlyApplied: boolean;
  /** The dependencies that the service reads while it has no message. */
  readonly polled: ReadonlySet<string>;
  /** The service has made a write that may record what it has sent. */
  readonly tracksOutput: boolean;
  readonly isSequence?: boolean;
}

/** @param outputAtMs When the service last sent the message to Kafka or over HTTP, or null. */
export function routineOf(writes: readonly Write[], outputAtMs: number | null, isDeferred: boolean): Routine {
  const rewrites = writes.filter((write, at) =>
    writes
      .slice(0, at)
      .some(
        ({ channel, shape, targets }) =>
          channel === write.channel && shape !== write.shape && targets.some((each) => write.targets.includes(each)),
      ),
  );
  const last = rewrites.at(-1);
  const isClosing = last !== undefined && (last.isDelete || (outputAtMs !== null && last.atMs > outputAtMs));
  return {
    shapes: [...new Set(writes.map(({ shape }) => shape))],
    writeCount: writes.length,
    isTwoPhase: last !== undefined,
    isDeferred,
    endsInOutput: outputAtMs !== null && writes.every(({ atMs }) => atMs < outputAtMs),
    closing: isClosing ? last.shape : null,
  };
}

/** With several services or steps: whether a service works on a message when every record of it that was fetched is committed. */
export function worksAfterCommit(history: History, id: string): boolean {
  let uncommitted: Slot[] | undefined;
  return history.some((event) => {
    if (event.type === 'delivered') {
      const own = slotsOf(event, [id]);
      if (own.length > 0) uncommitted = [...(uncommitted ?? []), ...own];
    }
    if (event.type === 'acknowledged') uncommitted = uncommitted?.filter((place) => !covers(event, place));
    const isWork = event.type === 'published' || (event.type === 'request' && !event.isFollowing);
    return isWork && event.ids.includes(id) && uncommitted?.length === 0;
  });
}

/** Whether the service has taken a lock for the message that expires. The next instance then has to wait for it. */
export function hasLease(writes: readonly Write[]): boolean {
  return writes.some(
    ({ shape, isLease }) =>
      isLease || /\b(P?EXPIRE|P?SETEX)\b/i.test(shape) || /\b(lease[ds]?|until|expires)\b/.test(wordsOf(shape)),
  );
}

export function mayBeHeld(evidence: Evidence, routine: Routine): boolean {
  const { writes, isInRetryTopic, isPartlyApplied, polled, tracksOutput, isSequence } = evidence;
  if (isInRetryTopic) return true;
  // A database that is not proxied can be an outbox too.
  if (writes.length === 0) return isPartlyApplied && routine.isDeferred;
  // A write that is not routine may have put the message aside for a retry.
  if (writes.some(({ shape }) => !routine.shapes.includes(shape))) return true;
  if (writes.at(-1)!.shape === routine.closing) return false;
  // The steps of a sequence write one row again and again. More writes than usual mean that steps were repeated.
  const isRepeated = isSequence === true && writes.length > routine.writeCount && !hasLease(writes);
  if ((routine.isTwoPhase && !isRepeated) || writes.some(({ channel }) => polled.has(channel))) return true;
  // A relay has to record what it has sent. Without such a write, only the producer's buffer deferred the output.
  return routine.isDeferred && (tracksOutput || !routine.endsInOutput);
}
