/**
 * HTTP/1.1. A request is a head with its body. A response body is not kept beyond its start, so it can have any size.
 *
 * Invariant: the server gets no head without its body, because some servers would store an empty object. The proxy
 * therefore responds to `Expect: 100-continue` itself.
 */

import { attempt } from '@mqlab/core/support/errors.ts';
import { type ApiError, type HttpApi, httpRequestOf, type Operation } from './http-api.ts';
import { gatewayError, HTTP_ERRORS } from './http-errors.ts';
import {
  contentLength,
  type Head,
  isChunked,
  REQUEST_LINE,
  readBody,
  readChunkHead,
  readHead,
  responseBytes,
  SIGNATURE,
  STATUS_LINE,
  withBody,
  withoutExpect,
} from './http-framing.ts';
import { contentOf, describeHttp, responseText } from './http-message.ts';
import {
  FRAME_BYTES_MAX,
  type HttpResponse,
  type Protocol,
  type Replacement,
  type Request,
  type Response,
  type Session,
  type TransientError,
} from './protocol.ts';
import { type Mask, RESPONSE_CHARACTERS_MAX } from './text.ts';

const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];
const CONTINUE = Buffer.from('HTTP/1.1 100 Continue\r\n\r\n');

interface Download {
  readonly head: Head;
  readonly kept: Buffer[];
  keptBytes: number;
  /** Of the body, or of the current chunk without its line end. */
  bytesLeft: number;
  readonly isChunked: boolean;
}

export const http: Protocol = {
  name: 'http',
  speaksFirst: 'client',
  servesOneCaller: true,
  errors: HTTP_ERRORS,
  matches(bytes) {
    const start = bytes.toString('latin1', 0, 16);
    const starts = METHODS.flatMap((method) => [`${method} /`, `${method} http://`]);
    if (starts.some((each) => start.startsWith(each))) return 'yes';
    return starts.some((each) => each.startsWith(start)) ? 'maybe' : 'no';
  },
  open: (mask) => new HttpSession(mask),
};

export class HttpSession implements Session {
  readonly inTransaction = false;
  continuesAs?: 'tcp';
  /** The requests without a final response. */
  readonly #exchanges: { readonly method: string; readonly request: Request }[] = [];
  /** Set while the body of a head with `Expect` is incomplete. */
  #continue: 'due' | 'sent' | undefined;
  #download: Download | null = null;
  readonly #mask: Mask | undefined;
  readonly #api: HttpApi | undefined;
  readonly #operations = new WeakMap<Request, Operation>();
  /** The requests of which the server gets only a part. */
  readonly #partial = new WeakMap<Request, NonNullable<ReturnType<NonNullable<ApiError['partial']>>>>();

  constructor(mask?: Mask, api?: HttpApi) {
    this.#mask = mask;
    this.#api = api;
  }

  readRequest(input: Buffer): Request | null {
    const head = readHead(input, REQUEST_LINE);
    if (head === null) return null;
    const body = readBody(input, head.size, head);
    if (body === null) {
      if (/100-continue/i.test(head.headers.get('expect') ?? '')) this.#continue ??= 'due';
      return null;
    }
    const request = this.#describe(head, body.content, input.subarray(0, body.end));
    this.#exchanges.push({ method: head.line[0]!, request });
    this.#continue = undefined;
    return request;
  }

  takeInterim(): Buffer | undefined {
    if (this.#continue !== 'due' || this.#exchanges.length > 0) return undefined;
    this.#continue = 'sent';
    return CONTINUE;
  }

  #describe({ line, headers }: Head, content: Buffer, bytes: Buffer): Request {
    const [method, target] = line as [string, string];
    const plain = { ...describeHttp(method, target, headers, content, this.#mask), bytes, expectsResponse: true };
    // The server rejects a malformed body, and the connection continues.
    const operation = attempt(() => this.#api?.operationOf(httpRequestOf(line, headers, content), this.#mask));
    if (operation === undefined) return plain;
    const { errors = [], outcomeOf, ...meaning } = operation;
    const request = {
      ...plain,
      accesses: [],
      ...meaning,
      ownErrors: errors.map(({ response, partial, ...error }) => error),
    };
    this.#operations.set(request, operation);
    return request;
  }

  /** Only a partial failure needs the server. The proxy sends any other error itself. */
  fail([request, ...others]: readonly Request[], error: TransientError): boolean {
    const head = attempt(() => readHead(request!.bytes, REQUEST_LINE));
    if (!head || others.length > 0 || SIGNATURE.test(head.headers.get('authorization') ?? '')) return false;
    const partial = this.#errorOf(request!, error)?.partial?.();
    if (partial !== undefined) this.#partial.set(request!, partial);
    return partial !== undefined;
  }

  rejectionOf(request: Request, error: TransientError): HttpResponse | undefined {
    const status = HTTP_ERRORS.find(({ name }) => name === error.name)?.status;
    return status === undefined ? this.#errorOf(request, error)?.response() : gatewayError(status);
  }

  #errorOf(request: Request, { name }: TransientError): ApiError | undefined {
    return this.#operations.get(request)?.errors?.find((each) => each.name === name);
  }

  toServer(request: Request): Buffer {
    const partial = this.#partial.get(request);
    return withoutExpect(partial === undefined ? request.bytes : withBody(request.bytes, partial.body));
  }

  replace(bytes: Buffer): Replacement | null {
    const partial = this.#partial.get(this.#awaited!);
    const whole = partial && readWhole(bytes);
    return whole
      ? { size: whole.size, frame: responseBytes(partial.complete(responseOf(whole.head, whole.body))) }
      : null;
  }

  /** The request whose response comes next. */
  get #awaited(): Request | undefined {
    return this.#exchanges[0]?.request;
  }

  readResponse(bytes: Buffer, respond: (response: Response) => void): number {
    if (this.#download !== null) return this.#readDownload(this.#download, bytes, respond);
    if (this.#partial.has(this.#awaited!)) {
      const whole = readWhole(bytes);
      if (whole !== null) this.#finish({ head: whole.head, kept: [whole.body] }, respond);
      return whole?.size ?? 0;
    }
    const head = readHead(bytes, STATUS_LINE);
    if (head === null) return 0;
    const status = Number(head.line[0]);
    const exchange = this.#exchanges[0];
    if (status < 200 && status !== 101) return head.size;
    const isEmpty = exchange?.method === 'HEAD' || [101, 204, 304].includes(status);
    const endsWithClose = !isEmpty && !isChunked(head) && !head.headers.has('content-length');
    if (status === 101) this.continuesAs = 'tcp';
    const bytesLeft = endsWithClose ? Number.POSITIVE_INFINITY : isChunked(head) ? 0 : contentLength(head);
    this.#download = { head, kept: [], keptBytes: 0, bytesLeft, isChunked: isChunked(head) };
    if (isEmpty || this.continuesAs || (bytesLeft === 0 && !isChunked(head))) this.#finish(this.#download, respond);
    return head.size;
  }

  end(respond: (response: Response) => void): void {
    if (this.#download !== null) this.#finish(this.#download, respond);
  }

  #readDownload(download: Download, bytes: Buffer, respond: (response: Response) => void): number {
    if (download.bytesLeft === 0) {
      const chunk = readChunkHead(bytes, 0);
      if (chunk === null) return 0;
      download.bytesLeft = chunk.size;
      if (chunk.size === 0) this.#finish(download, respond);
      return chunk.end;
    }
    const size = Math.min(download.bytesLeft, bytes.length);
    const keptMax = this.#api === undefined ? RESPONSE_CHARACTERS_MAX + 1 : FRAME_BYTES_MAX;
    const kept = bytes.subarray(0, Math.min(size, keptMax - download.keptBytes));
    if (kept.length > 0) download.kept.push(Buffer.from(kept));
    download.keptBytes += kept.length;
    download.bytesLeft -= size;
    if (download.bytesLeft === 0 && !download.isChunked) this.#finish(download, respond);
    return size;
  }

  #finish({ head, kept }: Pick<Download, 'head' | 'kept'>, respond: (response: Response) => void): void {
    this.#download = null;
    const body = Buffer.concat(kept);
    const text = responseText(body, head.headers);
    const outcome = head.line[0]!;
    const request = this.#exchanges.shift()?.request;
    if (request === undefined) return;
    const own = attempt(() => this.#operations.get(request)?.outcomeOf?.(responseOf(head, body)));
    respond({ request, text, outcome, isError: Number(outcome) >= 400, ...own });
  }
}

function readWhole(bytes: Buffer): { head: Head; body: Buffer; size: number } | null {
  const head = readHead(bytes, STATUS_LINE);
  const body = head && readBody(bytes, head.size, head);
  return head && body && { head, body: body.content, size: body.end };
}

function responseOf({ line, headers }: Head, body: Buffer): HttpResponse {
  return { status: Number(line[0]), headers, body: contentOf(body, headers) };
}
