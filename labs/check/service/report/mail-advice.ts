/** The fix for a mail. No server takes a mail back or ignores a second copy, so the user has to choose a guarantee. */

import { shellWord } from '@mqlab/core/support/shell-word.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { MAIL_STUB } from '../discovery/mail/servers.ts';
import type { Cause } from '../judge/causes.ts';
import { eventsOf, finalReadOf } from '../judge/history.ts';
import { isMail, isMailRequest } from '../judge/mail.ts';
import type { Sighting } from '../judge/sightings.ts';
import { PHRASES } from '../phrases/phrases.ts';

/** Their usual fixes need a transaction or an idempotency key. */
const CAUSES: readonly Cause[] = [
  'marked-early',
  'no-deduplication',
  'redelivered',
  'repeated-call',
  'skipped-redelivery',
  'two-instances',
];

const CHOICE: Readonly<Record<Language, (atLeastOnce: string, atMostOnce: string) => string>> = {
  en: (atLeastOnce, atMostOnce) =>
    'A mail cannot be sent exactly once. Skip the messages whose id is recorded, and choose when to record it. ' +
    `Send first, then record: a failure can duplicate a mail (${atLeastOnce}). ` +
    `Or record first under a unique key, and never retry the send: a failure can lose a mail (${atMostOnce}).`,
  zh: (atLeastOnce, atMostOnce) =>
    '邮件无法保证精确一次。请跳过 id 已记录的消息，并选择记录的时机。' +
    `先发送、后记录：故障时邮件可能重复（${atLeastOnce}）。` +
    `或者先用唯一键记录、后发送，且发送失败不重试：故障时邮件可能丢失（${atMostOnce}）。`,
};

/**
 * Undefined if no mail is affected, or if `fix` does not promise exactly once. It stays for the other effects.
 */
export function mailFixOf(
  { history, findings, id }: Pick<Sighting, 'history' | 'findings' | 'id'>,
  cause: Cause,
  fix: string,
  lang: Language,
): string | undefined {
  const affected = finalReadOf(history).effects.filter(({ name }) => findings.some(({ effect }) => effect === name));
  const requests = eventsOf(history, 'request').filter(({ ids }) => ids.includes(id));
  // `--effects` may list what the user's own server has received. That is likely if the service calls nothing else.
  const sent = requests.filter((each) => isMailRequest(each) && each.to !== MAIL_STUB && !each.isError);
  const isRepeated = new Set(sent.map(({ label }) => label)).size < sent.length;
  const mails = affected.filter((each) => isMail(each) || (each.name === 'effects' && isRepeated));
  const others = affected.filter((each) => !isMail(each) && !(mails.includes(each) && requests.every(isMailRequest)));
  if (mails.length === 0 || !CAUSES.includes(cause)) return undefined;
  const flagsFor = (guarantee: string): string =>
    mails.map(({ name }) => `--expect ${shellWord(`${name}=${guarantee}`)}`).join(' ');
  const choice = CHOICE[lang](flagsFor('at-least-once'), flagsFor('at-most-once'));
  if (others.length === 0) return choice;
  return PHRASES[lang].grammar.joined([choice, lang === 'en' ? `For the other effects: ${fix}` : `其他写入：${fix}`]);
}
