/**
 * The mail server at `{smtp}`. It accepts any login, sender and recipient. The proxy in front of it records the mails.
 *
 * Invariant: it keeps nothing, and opens no connection.
 */
import type { Listener, Network, Socket } from '../network.ts';
import { ByteQueue } from '../protocols/byte-queue.ts';
import { FRAME_BYTES_MAX } from '../protocols/protocol.ts';
import { frameSizeOf, isDecodable, verbOf } from '../protocols/smtp.ts';

const CONNECTIONS_MAX = 1000;
const OK = '250 2.0.0 OK';
const AUTHENTICATED = '235 2.7.0 Authenticated';
const OUT_OF_SEQUENCE = '503 5.5.1 Bad sequence of commands';
const EXTENSIONS = ['PIPELINING', '8BITMIME', 'SMTPUTF8', 'AUTH PLAIN LOGIN XOAUTH2'];
const CHALLENGES: Readonly<Record<string, readonly string[]>> = {
  LOGIN: ['Username:', 'Password:'],
  'CRAM-MD5': ['<stub@localhost>'],
};

/**
 * @param onProblem Gets the reason why the check cannot see a mail.
 * @param isTrusted The service accepts the stub's certificate.
 */
export async function openMailStub(
  network: Network,
  onProblem: (text: string) => void,
  isTrusted = false,
): Promise<Listener> {
  const sockets = new Set<Socket>();
  const serve = (socket: Socket): void => {
    const [received, dialog] = [new ByteQueue(), new Dialog()];
    sockets.add(socket.on('error', () => {}).once('close', () => sockets.delete(socket)));
    socket.on('drain', () => socket.resume()).write('220 localhost ESMTP mqlab\r\n');
    socket.on('data', (chunk: Buffer) => {
      received.append(chunk);
      if (received.bytes.length > FRAME_BYTES_MAX) {
        onProblem(`A mail to {smtp} has more than ${FRAME_BYTES_MAX >> 20} MB. Use smaller attachments for the check.`);
        socket.destroy();
      }
      while (socket.writable) {
        const size = frameSizeOf(received.bytes, dialog.stage === 'data');
        if (size === 0) return;
        const reply = dialog.replyTo(received.bytes.subarray(0, size), isTrusted);
        received.consume(size);
        if (!socket.write(`${reply}\r\n`)) socket.pause();
        if (dialog.stage === 'closed') socket.end();
      }
    });
  };
  const listener = await network.listen(serve, { connectionsMax: CONNECTIONS_MAX });
  const close = (): void => {
    listener.close();
    for (const socket of sockets) socket.destroy();
  };
  return { port: listener.port, close };
}

class Dialog {
  stage: 'new' | 'idle' | 'sender' | 'recipient' | 'data' | 'closed' = 'new';
  /** The remaining replies of a login. */
  #login: string[] = [];

  replyTo(frame: Buffer, isTrusted: boolean): string {
    if (this.stage === 'data') return this.#enter('idle');
    if (this.#login.length > 0) return this.#login.shift()!;
    const line = frame.toString('latin1').trim();
    const verb = verbOf(line);
    // The proxy would not see the mails that follow.
    if (!isDecodable(verb, this.stage === 'new')) return this.#enter('closed', OUT_OF_SEQUENCE);
    switch (verb) {
      case 'EHLO':
        return this.#enter('idle', helloTo(line, isTrusted));
      case 'HELO':
      case 'RSET':
        return this.#enter('idle');
      case 'AUTH':
        return this.#beginLogin(line);
      case 'MAIL':
        return this.#enter('sender');
      case 'RCPT':
        return this.stage === 'sender' || this.stage === 'recipient' ? this.#enter('recipient') : OUT_OF_SEQUENCE;
      case 'DATA':
        return this.stage === 'recipient' ? this.#enter('data', '354 End with <CRLF>.<CRLF>') : OUT_OF_SEQUENCE;
      case 'NOOP':
        return OK;
      case 'QUIT':
        return this.#enter('closed', '221 2.0.0 Bye');
      default:
        return '502 5.5.1 Not implemented';
    }
  }

  #beginLogin(line: string): string {
    const [, mechanism = '', initial] = line.split(' ');
    const challenges = (CHALLENGES[mechanism.toUpperCase()] ?? ['']).slice(initial === undefined ? 0 : 1);
    this.#login = [...challenges.map((each) => `334 ${btoa(each)}`), AUTHENTICATED];
    return this.#login.shift()!;
  }

  #enter(stage: Dialog['stage'], reply = OK): string {
    this.stage = stage;
    return reply;
  }
}

/**
 * Most clients take an offer of STARTTLS, and then reject the certificate. Python's smtplib, which writes its commands
 * in lower case, starts TLS only if its caller insists, and fails without the offer.
 */
function helloTo(line: string, isTrusted: boolean): string {
  const lines = ['localhost', ...(isTrusted || line.startsWith('ehlo') ? ['STARTTLS'] : []), ...EXTENSIONS];
  return lines.map((each, at) => `250${at < lines.length - 1 ? '-' : ' '}${each}`).join('\r\n');
}
