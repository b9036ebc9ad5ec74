/**
 * SMTP (RFC 5321). The content that follows DATA is the only request that does work. It carries the envelope's recipients.
 *
 * Invariant: no text of a command or a reply is kept, apart from recipients and reply codes. AUTH has credentials.
 */
import { describeMail } from './mail.ts';
import { type Protocol, type Request, type Response, type Session, sessionRequest, WRITES } from './protocol.ts';
import type { Mask } from './text.ts';

const END_OF_DATA = '\r\n.\r\n';
const RECIPIENTS_MAX = 1000;
/** FTP greets with the same code. */
const OPENING = /^(EHLO|HELO|MAIL|NOOP|RSET|QUIT)$/;

export const smtp: Protocol = {
  name: 'smtp',
  speaksFirst: 'server',
  servesOneCaller: true,
  dropsIncomplete: true,
  // After DATA, only a closed connection keeps a server from accepting the mail. 421 is the error that closes it.
  errors: [{ name: 'smtp-421', text: 'SMTP 421', roles: WRITES, lastResponse: '421 4.3.2 Try again later\r\n' }],
  matches(bytes) {
    const start = bytes.toString('latin1', 0, 4);
    if (/^220[ \r-]/.test(start)) return 'yes';
    return '220'.startsWith(start) ? 'maybe' : 'no';
  },
  open: (mask) => new SmtpSession(mask),
};

/** The size of the line or the mail at the start of `bytes`, with its terminator. It is 0 if that is incomplete. */
export function frameSizeOf(bytes: Buffer, isMail: boolean): number {
  if (!isMail) return bytes.indexOf('\n') + 1;
  if (bytes.toString('latin1', 0, 3) === '.\r\n') return 3;
  const at = bytes.indexOf(END_OF_DATA);
  return at < 0 ? 0 : at + END_OF_DATA.length;
}

export function verbOf(line: string): string {
  return /^\S*/.exec(line)![0].toUpperCase();
}

export function isDecodable(verb: string, isFirst: boolean): boolean {
  return isFirst ? OPENING.test(verb) : verb !== 'BDAT';
}

class SmtpSession implements Session {
  readonly inTransaction = false;
  continuesAs?: 'tls';
  readonly #mask: Mask | undefined;
  readonly #outstanding: { readonly request: Request; readonly verb?: string }[] = [];
  /** The recipients of each mail that has not been parsed. */
  readonly #unparsed = new Map<Request, readonly string[]>();
  #recipients: string[] = [];
  #expects: 'opening' | 'command' | 'credentials' | 'mail' = 'opening';

  constructor(mask: Mask | undefined) {
    this.#mask = mask;
  }

  readRequest(bytes: Buffer): Request | null {
    const size = frameSizeOf(bytes, this.#expects === 'mail');
    if (size === 0) return null;
    const frame = bytes.subarray(0, size);
    return this.#expects === 'mail' ? this.#readMail(frame) : this.#readCommand(frame);
  }

  describe(requests: readonly Request[]): Promise<unknown> | undefined {
    const request = requests.find((each) => this.#unparsed.has(each));
    if (request === undefined) return undefined;
    const recipients = this.#unparsed.get(request)!;
    this.#unparsed.delete(request);
    const unstuffed = request.bytes.toString('latin1', 0, request.bytes.length - 3).replace(/(^|\n)\./g, '$1');
    return describeMail(Buffer.from(unstuffed, 'latin1'), recipients, this.#mask).then((description) =>
      Object.assign(request, description),
    );
  }

  readResponse(bytes: Buffer, respond: (response: Response) => void): number {
    const size = frameSizeOf(bytes, false);
    if (size === 0) return 0;
    const [, code, continues] = /^([2-5]\d\d)(-?)/.exec(bytes.toString('latin1', 0, 4)) ?? [];
    if (code === undefined) throw new RangeError('Expected a reply code');
    // The greeting and the notice of a timeout have no request.
    const { request, verb } = (continues ? undefined : this.#outstanding.shift()) ?? {};
    if (request === undefined) return size;
    if (code === '334') this.#expects = 'credentials';
    if (verb === 'DATA' && code !== '354') this.#expects = 'command';
    if (verb === 'STARTTLS' && code === '220') this.continuesAs = 'tls';
    respond({ request, text: '', outcome: code, isError: Number(code) >= 400 });
    return size;
  }

  #readCommand(frame: Buffer): Request {
    const line = frame.toString();
    const verb = this.#expects === 'credentials' ? '' : verbOf(line);
    if (!isDecodable(verb, this.#expects === 'opening')) throw new RangeError('Unsupported command');
    this.#expects = verb === 'DATA' ? 'mail' : 'command';
    if (verb === 'MAIL') this.#recipients = [];
    if (verb === 'RCPT' && this.#recipients.length < RECIPIENTS_MAX)
      this.#recipients.push(/:\s*<?([^>\r\n]{0,256})/.exec(line)?.[1] ?? '');
    const request = sessionRequest(frame, '');
    this.#outstanding.push({ request, verb });
    return request;
  }

  #readMail(frame: Buffer): Request {
    const request: Request = { ...sessionRequest(frame, 'MAIL'), role: 'write' };
    this.#expects = 'command';
    this.#unparsed.set(request, this.#recipients);
    this.#outstanding.push({ request });
    return request;
  }
}
