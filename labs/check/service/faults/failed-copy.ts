/**
 * The end of `lasting-error`: a message that the service has dead-lettered is sent again. It may be processed, skipped
 * or dead-lettered again, but must not block the others.
 *
 * Invariant: a message that was dropped gets no copy, because the effects of that copy would hide its loss.
 */
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { Message } from '../rig/messages.ts';
import { PROBE_INTERVAL_MS, TIMER_MS } from '../timing.ts';
import { duplicate } from './duplicate.ts';
import type { Moment } from './plugin.ts';
import { isAcceptedOnlyUnder, noteAtBroker } from './steps.ts';

export const FAILED_COPY = sentence('failed-copy', {
  en: ({ id }: { id: string }) => [`${id} had been dead-lettered, and was sent again.`, 'copy'],
  zh: ({ id }) => [t`${id}已经进入死信，随后又来了一条重复消息。`, '重复消息'],
});

export async function sendFailedAgain(moment: Moment): Promise<void> {
  const { rig, feed, batch, message } = moment;
  const { faults, ordered, steps } = rig.settings;
  // A copy could rightly take effect after later messages of its key.
  if (!feed.source.isLog || ordered || steps.length > 1) return;
  const promisesNothing = duplicate.whyLeftOut!(moment) !== null || isAcceptedOnlyUnder(moment, ['duplicate']);
  if (!faults.selected.includes('duplicate') || promisesNothing) return;
  const hit = (message === null ? batch : [message]).filter(({ hasFailedCall }) => hasFailedCall);
  const failed = await deadLetterAmong(moment, hit);
  if (failed === undefined) return;
  noteAtBroker(moment, 'copies', FAILED_COPY({ id: failed.id }));
  moment.give([failed]);
}

/** One that is on its way counts only when the broker has it, or even when the original is committed. */
async function deadLetterAmong({ rig }: Moment, messages: readonly Message[]): Promise<Message | undefined> {
  const isSent = ({ forwardedTo }: Message): boolean => [...forwardedTo].some((topic) => rig.deadLetters.has(topic));
  for (const endMs = rig.now() + TIMER_MS; ; await rig.wait(PROBE_INTERVAL_MS)) {
    await rig.broker.refresh?.();
    await rig.readDeadLetters();
    const found = messages.find(({ deadLetter }) => deadLetter !== undefined);
    if (found !== undefined || !messages.some(isSent) || rig.now() > endMs) return found;
  }
}
