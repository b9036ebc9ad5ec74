/** Tells mail from other effects, also in a saved history. */
import type { RequestEvent } from './history.ts';

export const MAIL_UNIT = 'mail';
const MAILS = new RegExp(`^[^=]+ ${MAIL_UNIT}s?$`);

export function isMail({ perMessage }: { readonly perMessage: string }): boolean {
  return MAILS.test(perMessage);
}

export function isMailRequest({ label }: Pick<RequestEvent, 'label'>): boolean {
  return label.startsWith('MAIL to ');
}
