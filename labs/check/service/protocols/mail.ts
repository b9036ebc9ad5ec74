/** Reads a mail as its recipient would: without MIME's encodings and boundaries, and without the date of the attempt. */
import { createHash } from 'node:crypto';
import type { Attachment } from 'postal-mime';
import { searchable } from './http-message.ts';
import type { Request } from './protocol.ts';
import { isPrintable, labelOf, type Mask } from './text.ts';

/** Their numbers could be taken for ids. */
const TECHNICAL_HEADER = /^(date|mime-version|content-.*|dkim-signature|received|x-mailer|x-priority)$/;

/** Never rejects. A mail that cannot be parsed is searched as it is. */
export async function describeMail(
  content: Buffer,
  recipients: readonly string[],
  mask?: Mask,
): Promise<Pick<Request, 'text' | 'readings' | 'label' | 'mail'>> {
  // A script may send a bare text, which the parser would take for headers.
  const hasHeaders = /^[!-9;-~]+:/.test(content.toString('latin1', 0, 100));
  const parsed = hasHeaders
    ? await import('postal-mime').then((library) => library.default.parse(content)).catch(() => undefined)
    : undefined;
  const mail = [`MAIL to ${recipients.join(', ')}`, parsed?.subject].filter(Boolean).join(': ');
  const parts = parsed ? [parsed.text, parsed.html, ...parsed.attachments.map(textOf)] : [content.toString()];
  const headers = (parsed?.headers ?? []).filter(({ key }) => !TECHNICAL_HEADER.test(key));
  const fields = new Map(headers.map(({ key, value }) => [key, Buffer.from(value).toString('latin1')]));
  return { ...searchable([mail, ...parts].filter(Boolean).join('\n'), fields), label: labelOf(mail, mask), mail };
}

/** The digest tells binary attachments apart. */
function textOf({ filename, content }: Attachment): string {
  const bytes = Buffer.from(content as ArrayBuffer);
  const text = isPrintable(bytes)
    ? bytes
    : createHash('sha1')
        .update(bytes)
        .digest('base64')
        .replace(/[^a-z]/g, '');
  return `${filename ?? ''}\n${text}`;
}
