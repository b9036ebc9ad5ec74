/**
 * Decides whether a message without an effect may still be held, so that it is late and not lost.
 *
 * A wrong "yes" costs only time. A wrong "no" can fail a correct service, so weak evidence is enough.
 */

import { wordsOf } from '../text/words.ts';
import type { Routine, Write } from './context.ts';
import { isAnonymous, isCall, serviceOf, stepOf } from './failed-calls.ts';
import { covers, type History, type Slot, slotsOf } from './history.ts';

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

/** Splits the steps for some messages by whether their service had an uncommitted delivery of the message each time. */
export function stepsIn(history: History, ids: readonly string[]): Record<'inline' | 'deferred', string[]> {
  const [all, deferred] = [new Set<string>(), new Set<string>()];
  for (const id of ids) {
    const uncommitted = new Map<string, Slot[]>();
    for (const event of history) {
      const service = serviceOf(event);
      const own = uncommitted.get(service) ?? [];
      if (event.type === 'delivered') uncommitted.set(service, [...own, ...slotsOf(event, [id])]);
      if (event.type === 'acknowledged')
        uncommitted.set(
          service,
          own.filter((slot) => !covers(event, slot)),
        );
      if (isCall(event) && !isAnonymous(event) && event.ids.includes(id))
        (own.length > 0 ? all : deferred).add(stepOf(event));
    }
  }
  return { inline: [...all].filter((step) => !deferred.has(step)), deferred: [...deferred] };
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
