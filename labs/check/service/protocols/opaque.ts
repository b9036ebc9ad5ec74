/** Connections that cannot be decoded: TLS, and any other protocol over TCP. Each chunk after a TLS handshake is a request. */
import { matchPrefix, type Protocol, type Request, type Response, type Session, sessionRequest } from './protocol.ts';

const TLS_HANDSHAKE = Buffer.from([0x16, 0x03]);

export const tls: Protocol = {
  name: 'tls',
  speaksFirst: 'client',
  matches: (bytes) => matchPrefix(bytes, TLS_HANDSHAKE),
  open: () => new OpaqueSession('tls', []),
};

export const tcp: Protocol = {
  name: 'tcp',
  speaksFirst: 'client',
  matches: () => 'yes',
  open: () => new OpaqueSession('tcp', []),
};

const RECORD = { changeCipherSpec: 20, handshake: 22, data: 23, headerBytes: 5 };

/**
 * The client's records up to its Finished message. They are not requests: how many there are depends on timing, and a
 * failure there is a failed connect. Finished is the handshake record after ChangeCipherSpec, or in TLS 1.3 the first
 * one that looks like data.
 */
class Handshake {
  #hasChangedCipher = false;
  #isOver = false;
  #restBytes = 0;

  /** How many of the first bytes belong to it. */
  sizeIn(bytes: Buffer): number {
    if (this.#restBytes === 0 && !this.#isOver) {
      const type = bytes.length < RECORD.headerBytes ? undefined : bytes[0];
      const isPlain = type === RECORD.changeCipherSpec || (type === RECORD.handshake && !this.#hasChangedCipher);
      if (isPlain || type === RECORD.handshake || type === RECORD.data)
        this.#restBytes = RECORD.headerBytes + bytes.readUInt16BE(3);
      this.#hasChangedCipher ||= type === RECORD.changeCipherSpec;
      this.#isOver = !isPlain;
    }
    const size = Math.min(this.#restBytes, bytes.length);
    this.#restBytes -= size;
    return size;
  }
}

export class OpaqueSession implements Session {
  readonly inTransaction = false;
  readonly #isEncrypted: boolean;
  #outstanding: Request[];
  #last: Request | undefined;
  readonly #handshake = new Handshake();

  /** @param outstanding Requests that were decoded before the connection became opaque, and have no response yet. */
  constructor(name: 'tls' | 'tcp', outstanding: readonly Request[]) {
    this.#isEncrypted = name === 'tls';
    this.#outstanding = [...outstanding];
  }

  readRequest(bytes: Buffer): Request {
    const size = this.#isEncrypted ? this.#handshake.sizeIn(bytes) : 0;
    if (size > 0) return sessionRequest(bytes.subarray(0, size), '', false);
    const text = this.#textOf(bytes);
    this.#last = { bytes, text, label: '', shape: '', role: 'unknown', targets: [], expectsResponse: true };
    // A client may send without end and never get a response, as with StatsD or syslog.
    if (this.#outstanding.push(this.#last) > 256) this.#outstanding.shift();
    return this.#last;
  }

  readResponse(bytes: Buffer, respond: (response: Response) => void): number {
    const requests = this.#outstanding.length > 0 || !this.#last ? this.#outstanding.splice(0) : [this.#last];
    for (const request of requests) {
      respond({ request, text: request === requests.at(-1) ? this.#textOf(bytes) : '', outcome: '', isError: false });
    }
    return bytes.length;
  }

  /** SQL Server sends text as UTF-16. */
  #textOf(bytes: Buffer): string {
    if (this.#isEncrypted) return '';
    return bytes.toString().replace(/(?:[ -~]\0){4,}/g, (wide) => `${wide.replaceAll('\0', '')}\n`);
  }
}
