/// <reference path="./hpack.d.ts" />
/**
 * Cleartext HTTP/2 with prior knowledge, as gRPC uses it.
 *
 * A request is one frame, because flow control and streaming let a client wait after any frame. The frame that
 * completes the body, or a gRPC message, has the role of the call. The end of the response completes those frames.
 */
import hpack from 'hpack.js';
import { describeHttp, headersOf, responseText } from './http-message.ts';
import { Upload } from './http2-upload.ts';
import {
  checkedSize,
  matchPrefix,
  type Protocol,
  type Request,
  type Response,
  type Session,
  sessionRequest,
} from './protocol.ts';
import { type Mask, RESPONSE_CHARACTERS_MAX } from './text.ts';

const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
const HEADER_BYTES = 9;
const TYPE = { data: 0, headers: 1, reset: 3, pushPromise: 5, continuation: 9 } as const;
const FLAG = { endStream: 0x01, endHeaders: 0x04, padded: 0x08, priority: 0x20 } as const;
/** A decoder whose table is larger than the encoder's still resolves every index. */
const TABLE_BYTES_MAX = 1024 * 1024;
const STREAMS_MAX = 10_000;

interface Frame {
  readonly type: number;
  readonly streamId: number;
  readonly endsStream: boolean;
  /** Without padding. For HEADERS, with the CONTINUATION frames. */
  readonly payload: Buffer;
  readonly size: number;
}

interface Stream {
  readonly headers: Map<string, string>;
  readonly requests: Request[];
  readonly upload: Upload;
  readonly responseHeaders: Map<string, string>;
  readonly responseParts: Buffer[];
  responseBytes: number;
}

export const http2: Protocol = {
  name: 'http2',
  speaksFirst: 'client',
  matches: (bytes) => matchPrefix(bytes, PREFACE),
  open: (mask) => new Http2Session(mask),
};

class Http2Session implements Session {
  readonly inTransaction = false;
  #hasPreface = false;
  readonly #streams = new Map<number, Stream>();
  readonly #requestHeaders = headerDecoder();
  readonly #responseHeaders = headerDecoder();
  /** Streams that the client has reset. The server does not respond to them. */
  readonly #cancelled: Stream[] = [];
  readonly #mask: Mask | undefined;

  constructor(mask?: Mask) {
    this.#mask = mask;
  }

  readRequest(input: Buffer): Request | null {
    if (!this.#hasPreface) {
      this.#hasPreface = true;
      return sessionRequest(input.subarray(0, PREFACE.length), 'connect', false);
    }
    const frame = readFrame(input);
    if (frame === null) return null;
    const bytes = input.subarray(0, frame.size);
    const stream = frame.type === TYPE.headers ? this.#open(frame) : this.#streams.get(frame.streamId);
    const control = sessionRequest(bytes, 'HTTP/2 frame', false);
    if (stream !== undefined && frame.type === TYPE.reset) {
      this.#streams.delete(frame.streamId);
      if (stream.requests.length > 0) this.#cancelled.push(stream);
    }
    if (stream === undefined || frame.type > TYPE.headers) return control;
    const body = stream.upload.add(frame.type === TYPE.data ? frame.payload : Buffer.alloc(0), frame.endsStream);
    return body === null ? control : addRequest(stream, body, bytes, this.#mask);
  }

  #open({ streamId, payload }: Frame): Stream {
    const headers = headersOf(this.#requestHeaders(payload));
    if (this.#streams.size >= STREAMS_MAX) throw new Error('Too many open streams');
    if (!this.#streams.has(streamId)) {
      const response = { responseHeaders: new Map(), responseParts: [], responseBytes: 0 };
      this.#streams.set(streamId, { headers, requests: [], upload: new Upload(headers), ...response });
    }
    return this.#streams.get(streamId)!;
  }

  readResponse(bytes: Buffer, respond: (response: Response) => void): number {
    const frame = readFrame(bytes);
    if (frame === null) return 0;
    if (frame.type === TYPE.pushPromise) throw new Error('Server push is not decoded');
    for (const cancelled of this.#cancelled.splice(0)) finish(cancelled, true, respond);
    const fields = frame.type === TYPE.headers ? this.#responseHeaders(frame.payload) : [];
    const stream = this.#streams.get(frame.streamId);
    if (stream === undefined) return frame.size;
    for (const [name, value] of fields) stream.responseHeaders.set(name, value);
    if (frame.type === TYPE.data && stream.responseBytes <= RESPONSE_CHARACTERS_MAX) {
      stream.responseParts.push(frame.payload);
      stream.responseBytes += frame.payload.length;
    }
    if (frame.endsStream || frame.type === TYPE.reset) {
      this.#streams.delete(frame.streamId);
      finish(stream, frame.type === TYPE.reset, respond);
    }
    return frame.size;
  }

  end(respond: (response: Response) => void): void {
    for (const stream of [...this.#cancelled.splice(0), ...this.#streams.values()]) {
      if (hasOutcome(stream)) finish(stream, false, respond);
    }
    this.#streams.clear();
  }
}

function addRequest({ headers, requests }: Stream, body: Buffer, bytes: Buffer, mask?: Mask): Request {
  // An id in the metadata of a gRPC stream counts once.
  const own = requests.length === 0 ? headers : new Map();
  const description = describeHttp(headers.get(':method') ?? '', headers.get(':path') ?? '', own, body, mask);
  requests.push({ ...description, bytes, expectsResponse: true });
  return requests.at(-1)!;
}

/** The status says what the server did, whether or not the body follows. gRPC sends its own status last. */
function hasOutcome({ responseHeaders: headers }: Stream): boolean {
  return headers.get('content-type')?.startsWith('application/grpc')
    ? headers.has('grpc-status')
    : Number(headers.get(':status')) >= 200;
}

function finish(stream: Stream, isReset: boolean, respond: (response: Response) => void): void {
  const status = Number(stream.responseHeaders.get(':status'));
  const grpcStatus = Number(stream.responseHeaders.get('grpc-status') ?? 0);
  const isAborted = isReset && !hasOutcome(stream);
  const outcome = isAborted ? 'RST_STREAM' : grpcStatus === 0 ? String(status) : `gRPC status ${grpcStatus}`;
  const isError = isAborted || grpcStatus !== 0 || status >= 400;
  // A server may respond before the client has ended its request.
  const unfinished = stream.upload.add(Buffer.alloc(0), true);
  if (unfinished !== null) addRequest(stream, unfinished, Buffer.alloc(0));
  const text = responseText(Buffer.concat(stream.responseParts), stream.responseHeaders);
  for (const request of stream.requests) respond({ request, text, outcome, isError });
}

function headerDecoder(): (block: Buffer) => [string, string][] {
  const decompressor = hpack.decompressor.create({ table: { maxSize: TABLE_BYTES_MAX } });
  let failure: Error | undefined;
  decompressor.on('error', (error) => (failure = error));
  return (block) => {
    decompressor.write(block);
    decompressor.execute();
    if (failure !== undefined) throw failure;
    const fields: [string, string][] = [];
    for (let field = decompressor.read(); field !== null; field = decompressor.read()) {
      fields.push([field.name, field.value]);
    }
    return fields;
  };
}

function readFrame(bytes: Buffer): Frame | null {
  const parts: Buffer[] = [];
  for (let at = 0; at + HEADER_BYTES <= bytes.length;) {
    const end = at + HEADER_BYTES + checkedSize(bytes.readUIntBE(at, 3));
    if (end > bytes.length) break;
    const [type, flags] = [bytes[at + 3]!, bytes[at + 4]!];
    if (at > 0 && type !== TYPE.continuation) throw new Error('Expected a CONTINUATION frame');
    let payload = bytes.subarray(at + HEADER_BYTES, end);
    if (type <= TYPE.headers && flags & FLAG.padded) payload = payload.subarray(1, payload.length - payload[0]!);
    parts.push(type === TYPE.headers && flags & FLAG.priority ? payload.subarray(5) : payload);
    at = end;
    if (bytes[3] === TYPE.headers && (flags & FLAG.endHeaders) === 0) continue;
    return {
      type: bytes[3]!,
      streamId: bytes.readUInt32BE(5) & 0x7fffffff,
      endsStream: bytes[3]! <= TYPE.headers && (bytes[4]! & FLAG.endStream) !== 0,
      payload: Buffer.concat(parts),
      size: end,
    };
  }
  return null;
}
