/** Tells mail from other effects, also in a saved history. */

export const MAIL_UNIT = 'mail';
const MAILS = new RegExp(`^[^=]+ ${MAIL_UNIT}s?$`);

export function isMail({ perMessage }: { readonly perMessage: string }): boolean {
  return MAILS.test(perMessage);
}
