/**
 * Detects the protocol of a connection from its first bytes, and feeds its decoder whole frames.
 *
 * Invariants:
 * - Nothing throws. Malformed input, or input beyond a bound, makes the connection opaque for good.
 * - The requests that are returned, followed by the pending bytes, equal the client's input.
 */

import { ByteQueue } from '../protocols/byte-queue.ts';
import { HttpSession, http } from '../protocols/http.ts';
import type { HttpApi } from '../protocols/http-api.ts';
import { OpaqueSession, tcp } from '../protocols/opaque.ts';
import type { HttpResponse } from '../protocols/protocol.ts';
import {
  checkedSize,
  type Protocol,
  type ProtocolName,
  type Request,
  type Response,
  type ServerSettings,
  type Session,
  type TransientError,
} from '../protocols/protocol.ts';
import type { Mask } from '../protocols/text.ts';
import { PROTOCOLS, protocolNamed } from './list.ts';

/** Bounds of the requests that wait for a response. */
const OUTSTANDING_MAX = 50_000;
const OUTSTANDING_BYTES_MAX = 64 * 1024 * 1024;

/** Decodes one connection. */
export class Decoder {
  protocol: ProtocolName = 'tcp';
  #session: Session | null = null;
  readonly #client = new ByteQueue();
  readonly #server = new ByteQueue();
  readonly #outstanding = new Set<Request>();
  #outstandingBytes = 0;
  /** After an injected error, the client gets only whole frames, because any of them may be replaced. */
  #replaces = false;
  /** How much of the server's incomplete frame the client already has. */
  #passedBytes = 0;
  readonly #mask: Mask | undefined;
  readonly #api: HttpApi | undefined;
  readonly #settings: ServerSettings;

  constructor(mask?: Mask, api?: HttpApi, settings: ServerSettings = new Map()) {
    this.#settings = settings;
    this.#api = api && { ...api, operationOf: (request) => api.operationOf(request, mask, settings) };
    this.#mask = mask;
  }

  /** See `Protocol`. */
  get servesOneCaller(): boolean {
    return protocolNamed(this.protocol)?.servesOneCaller === true;
  }

  get hasKeys(): boolean {
    return protocolNamed(this.protocol)?.hasKeys === true;
  }

  /** Has an open transaction, as of the last response (Redis: after a MULTI request). */
  get inTransaction(): boolean {
    return this.#session?.inTransaction ?? false;
  }

  /** See `Session`. */
  get mayNeedEncryption(): boolean {
    return this.#session?.mayNeedEncryption === true;
  }

  /** The size of the client's incomplete request. */
  get pendingBytes(): number {
    return this.#client.bytes.length;
  }

  /** Returns the complete requests, and keeps an incomplete rest. */
  fromClient(chunk: Buffer): Request[] {
    const requests: Request[] = [];
    this.#client.append(chunk);
    this.#drain('client', this.#client, (session, bytes) => {
      if (this.#outstanding.size > OUTSTANDING_MAX || this.#outstandingBytes > OUTSTANDING_BYTES_MAX) {
        throw new RangeError('Too many outstanding requests');
      }
      const request = session.readRequest(bytes);
      if (request === null) return 0;
      if (session.database !== undefined) Object.assign(request, { database: session.database });
      requests.push(request);
      if (request.expectsResponse && !(session instanceof OpaqueSession)) {
        this.#outstanding.add(request);
        this.#outstandingBytes += request.bytes.length;
      }
      return request.bytes.length;
    });
    return requests;
  }

  /** See `Session`. */
  takeInterim(): Buffer | undefined {
    return this.#session?.takeInterim?.();
  }

  /** See `Session`. */
  describe(requests: readonly Request[]): Promise<unknown> | undefined {
    return this.#session?.describe?.(requests);
  }

  /** Gives up on the rest: returns it as an opaque request. The connection is opaque from then on. */
  flush(): Request[] {
    if (this.pendingBytes === 0 || protocolNamed(this.protocol)?.dropsIncomplete) return [];
    this.#becomeOpaque('tcp');
    return this.fromClient(Buffer.alloc(0));
  }

  /** Makes requests fail that are about to be forwarded. Returns false if that is not sound: close the connection then. */
  fail(requests: readonly Request[], error: TransientError): boolean {
    if (!this.#session?.fail?.(requests, error)) return false;
    if (!this.#replaces) this.#passedBytes = this.#server.bytes.length;
    this.#replaces = true;
    return true;
  }

  /** The response for an error that the proxy sends itself. */
  rejectionOf(request: Request, error: TransientError): HttpResponse | undefined {
    return this.#session?.rejectionOf?.(request, error);
  }

  /** What the server gets for a request. Call it once for each, in order. */
  toServer(request: Request): Buffer {
    return this.#session?.toServer?.(request) ?? request.bytes;
  }

  /** What the client waits for before it continues, if `toServer` has left its request out. */
  interimResponseTo(request: Request): Buffer | undefined {
    return this.#session?.interimResponseTo?.(request);
  }

  /**
   * A decoded request gets one response. On an opaque connection a chunk responds to all outstanding requests, or to
   * the last request again.
   *
   * @param toClient Receives the bytes for the client. They differ from the server's only after `fail`.
   */
  fromServer(chunk: Buffer, toClient?: (bytes: Buffer) => void): Response[] {
    const frames: Buffer[] = [];
    const responses: Response[] = [];
    const respond = (response: Response): void => {
      responses.push(response);
      if (this.#outstanding.delete(response.request)) this.#outstandingBytes -= response.request.bytes.length;
    };
    this.#server.append(chunk);
    this.#drain('server', this.#server, (session, bytes) => {
      const before = responses.length;
      const replacement = this.#replaces ? session.replace?.(bytes) : null;
      if (replacement?.frame === null) return replacement.size;
      const shown = replacement?.frame ?? bytes;
      const size = session.readResponse(shown, respond);
      if (responses.length > before && !session.inTransaction)
        responses.push({ endsTransaction: true, ...responses.pop()! });
      if (this.#replaces) frames.push(shown.subarray(this.#passedBytes, size));
      this.#passedBytes = Math.max(0, this.#passedBytes - size);
      return replacement?.size ?? size;
    });
    toClient?.(this.#replaces ? Buffer.concat(frames) : chunk);
    return responses;
  }

  /** Whether the response to a decoded request is still incomplete. */
  awaits(request: Request): boolean {
    return this.#outstanding.has(request);
  }

  /** Call it when the server's connection has closed. Returns the unfinished responses whose outcome is known. */
  end(): Response[] {
    const responses: Response[] = [];
    this.#session?.end?.((response) => responses.push(response));
    return responses;
  }

  /** `read` returns the size of the frame that it consumed, or 0. */
  #drain(side: Protocol['speaksFirst'], queue: ByteQueue, read: (session: Session, bytes: Buffer) => number): void {
    while (queue.bytes.length > 0) {
      const session = this.#session ?? this.#detect(side, queue.bytes);
      if (session === null) return;
      try {
        const size = read(session, queue.bytes);
        queue.consume(size);
        if (session.continuesAs !== undefined) this.#becomeOpaque(session.continuesAs);
        else if (size === 0) return void checkedSize(queue.bytes.length);
      } catch {
        this.#becomeOpaque('tcp');
      }
    }
  }

  #detect(side: Protocol['speaksFirst'], bytes: Buffer): Session | null {
    // An HTTP/2 server may send its SETTINGS frame before the client's preface has arrived.
    if (side === 'server' && bytes.length < 1024 && !bytes[0] && !bytes[1] && (bytes[3] ?? 4) === 4) return null;
    const candidates = PROTOCOLS.filter(({ speaksFirst }) => speaksFirst === side);
    const found = candidates.find((each) => each.matches(bytes) === 'yes');
    if (found === undefined && candidates.some((each) => each.matches(bytes) === 'maybe')) return null;
    this.protocol = (found ?? tcp).name;
    this.#session =
      found === http ? new HttpSession(this.#mask, this.#api) : (found ?? tcp).open(this.#mask, this.#settings);
    return this.#session;
  }

  #becomeOpaque(name: 'tls' | 'tcp'): void {
    if (this.#session instanceof OpaqueSession) return;
    this.protocol = name;
    this.#session = new OpaqueSession(name, [...this.#outstanding]);
    this.#outstanding.clear();
    this.#outstandingBytes = 0;
  }
}
