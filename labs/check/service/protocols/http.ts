/**
 * HTTP/1.1. A request is a head with its body. With `Expect: 100-continue` the head is a request of its own, because
 * the client waits. A response body is not kept beyond its start, so it can have any size.
 */
import { HTTP_ERRORS } from './http-errors.ts';
import { describeHttp, type Headers, headersOf, responseText } from './http-message.ts';
import { checkedSize, type Protocol, type Request, type Response, type Session, sessionRequest } from './protocol.ts';
import { type Mask, RESPONSE_CHARACTERS_MAX } from './text.ts';

const HEAD_BYTES_MAX = 64 * 1024;
const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];
const REQUEST_LINE = /^([A-Z]+) (\S+) HTTP\/1\.[01]$/;
const STATUS_LINE = /^HTTP\/1\.[01] (\d{3})/;

interface Head {
  /** The groups of the first line. */
  readonly line: readonly string[];
  readonly headers: Headers;
  readonly size: number;
}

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

/** Replaces the Host header, for a server that routes by it. Bytes that do not start with a head stay as they are. */
export function withHost(request: Buffer, host: string): Buffer {
  const end = request.indexOf('\r\n\r\n');
  const head = request.toString('latin1', 0, Math.max(0, end));
  if (!REQUEST_LINE.test(head.split('\r\n', 1)[0]!)) return request;
  const replaced = head.replace(/(\r\nhost:)[^\r]*/i, (_, name) => `${name} ${host}`);
  return Buffer.concat([Buffer.from(replaced, 'latin1'), request.subarray(end)]);
}

class HttpSession implements Session {
  readonly inTransaction = false;
  continuesAs?: 'tcp';
  /** Each has the requests that one final response completes. */
  readonly #exchanges: { readonly method: string; readonly requests: Request[] }[] = [];
  /** A head with `Expect` whose body has not arrived. */
  #announced: Head | null = null;
  #download: Download | null = null;
  readonly #mask: Mask | undefined;

  constructor(mask?: Mask) {
    this.#mask = mask;
  }

  readRequest(input: Buffer): Request | null {
    const head = this.#announced ?? readHead(input, REQUEST_LINE);
    if (head === null) return null;
    const [method, target] = head.line as [string, string];
    const hasBody = isChunked(head) || contentLength(head) > 0;
    if (this.#announced === null && hasBody && /100-continue/i.test(head.headers.get('expect') ?? '')) {
      this.#announced = head;
      const request = sessionRequest(input.subarray(0, head.size), 'Expect: 100-continue');
      this.#exchanges.push({ method, requests: [request] });
      return request;
    }
    const body = readBody(input, this.#announced === null ? head.size : 0, head);
    if (body === null) return null;
    const description = describeHttp(method, target, head.headers, body.content, this.#mask);
    const request = { ...description, bytes: input.subarray(0, body.end), expectsResponse: true };
    if (this.#announced === null) this.#exchanges.push({ method, requests: [request] });
    else this.#exchanges.at(-1)!.requests.push(request);
    this.#announced = null;
    return request;
  }

  readResponse(bytes: Buffer, respond: (response: Response) => void): number {
    if (this.#download !== null) return this.#readDownload(this.#download, bytes, respond);
    const head = readHead(bytes, STATUS_LINE);
    if (head === null) return 0;
    const status = Number(head.line[0]);
    const exchange = this.#exchanges[0];
    if (status < 200 && status !== 101) {
      const isAwaited = status === 100 && exchange?.requests[0]?.role === 'session';
      if (isAwaited) respond({ request: exchange.requests.shift()!, text: '', outcome: '100', isError: false });
      return head.size;
    }
    const isEmpty = exchange?.method === 'HEAD' || [101, 204, 304].includes(status);
    const endsWithClose = !isEmpty && !isChunked(head) && !head.headers.has('content-length');
    // After an early response, the client may or may not send the body that it announced.
    const isEarly = this.#announced !== null && this.#exchanges.length === 1;
    if (status === 101 || isEarly) this.continuesAs = 'tcp';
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
    const kept = bytes.subarray(0, Math.min(size, RESPONSE_CHARACTERS_MAX + 1 - download.keptBytes));
    if (kept.length > 0) download.kept.push(Buffer.from(kept));
    download.keptBytes += kept.length;
    download.bytesLeft -= size;
    if (download.bytesLeft === 0 && !download.isChunked) this.#finish(download, respond);
    return size;
  }

  #finish({ head, kept }: Download, respond: (response: Response) => void): void {
    this.#download = null;
    const text = responseText(Buffer.concat(kept), head.headers);
    const outcome = head.line[0]!;
    for (const request of this.#exchanges.shift()?.requests ?? []) {
      respond({ request, text, outcome, isError: Number(outcome) >= 400 });
    }
  }
}

function readHead(bytes: Buffer, firstLine: RegExp): Head | null {
  const start = bytes.subarray(0, HEAD_BYTES_MAX);
  const end = start.indexOf('\r\n\r\n');
  const [first, ...lines] = start.toString('latin1', 0, end === -1 ? undefined : end).split('\r\n');
  const line = firstLine.exec(first!)?.slice(1);
  if (end === -1 && start.length < HEAD_BYTES_MAX && (lines.length === 0 || line !== undefined)) return null;
  if (end === -1 || line === undefined) throw new Error('Malformed head');
  const fields = lines.map((each): [string, string] => {
    const colon = each.indexOf(':');
    return [each.slice(0, colon).toLowerCase(), each.slice(colon + 1).trim()];
  });
  return { line, headers: headersOf(fields), size: end + 4 };
}

function isChunked({ headers }: Head): boolean {
  return /chunked/i.test(headers.get('transfer-encoding') ?? '');
}

function contentLength({ headers }: Head): number {
  const text = headers.get('content-length') ?? '0';
  if (!/^\d{1,15}$/.test(text)) throw new Error('Malformed Content-Length');
  return Number(text);
}

function readBody(bytes: Buffer, start: number, head: Head): { content: Buffer; end: number } | null {
  if (!isChunked(head)) {
    const end = start + checkedSize(contentLength(head));
    return end > bytes.length ? null : { content: bytes.subarray(start, end), end };
  }
  const chunks: Buffer[] = [];
  for (let at = start; ; ) {
    const chunk = readChunkHead(bytes, at);
    if (chunk === null) return null;
    if (chunk.size === 0) return { content: Buffer.concat(chunks), end: chunk.end };
    at = chunk.end + checkedSize(chunk.size);
    chunks.push(bytes.subarray(chunk.end, at));
  }
}

/** Reads the line end of the previous chunk and the size of the next. The last chunk includes the trailers. */
function readChunkHead(bytes: Buffer, at: number): { size: number; end: number } | null {
  const lineEnd = bytes.indexOf('\r\n', at + 1);
  if (lineEnd === -1) return null;
  const digits = /^(?:\r\n)?([\da-f]{1,12})(?:[; ].*)?$/i.exec(bytes.toString('latin1', at, lineEnd))?.[1];
  if (digits === undefined) throw new Error('Malformed chunk size');
  const size = Number.parseInt(digits, 16);
  if (size > 0) return { size, end: lineEnd + 2 };
  const end = bytes.indexOf('\r\n\r\n', lineEnd);
  return end === -1 ? null : { size, end: end + 4 };
}
