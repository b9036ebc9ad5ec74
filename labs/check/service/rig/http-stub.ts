/**
 * The downstream service at `{http}`. It speaks HTTP/1.1 and cleartext HTTP/2, and accepts every request unless a stub
 * says otherwise. Like a payment API, it ignores a repeated `Idempotency-Key`.
 */
import { createServer as createHttp1, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createHttp2, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import { brotliDecompressSync, inflateRawSync, unzipSync, zstdDecompressSync } from 'node:zlib';
import { escapeRegExp } from '@mqlab/core/support/regexp.ts';
import { readUpTo } from '@mqlab/core/support/streams.ts';
import { CLOCK, type Clock } from '../clock.ts';
import { NETWORK, type Network, type Socket } from '../network.ts';
import type { StubOptions } from '../options.ts';
import { searchable, textInCharset } from '../protocols/http-message.ts';
import { readingsOf } from '../protocols/http-readings.ts';
import { CollectedEffects, type EffectSource } from './effect-source.ts';
import { effectTextOf } from './http-effect.ts';
import type { Message, Messages } from './messages.ts';
import { fieldsOf, fill } from './templates.ts';

const BODY_BYTES_MAX = 16 * 1024 * 1024;
const KEYS_MAX = 200_000;
/** The flag and the length that precede a gRPC message. */
const GRPC_PREFIX_BYTES = 5;
const HTTP2_START = 'PRI ';

type Request = IncomingMessage | Http2ServerRequest;
type Response = ServerResponse | Http2ServerResponse;

interface StubParts {
  readonly stubs?: Readonly<Record<string, StubOptions>> | undefined;
  /** Default: the real ones. */
  readonly network?: Network;
  readonly clock?: Clock;
  /** Gets the first bytes of each connection. */
  isStray?(socket: Socket, bytes: Buffer): boolean;
  decode?(bytes: Buffer): string;
  /** Called for each request that changes something. `route` is its method and its path without ids. */
  onCall?(route: string, text: string, key?: string): void;
  /** A request was ignored, because `earlier` had used its key. */
  onKeyReused?(messages: readonly Message[], earlier: Message): void;
}

export interface HttpStub extends EffectSource {
  readonly port: number;
  /** The most requests that were in flight at once. The caller may reset it. */
  peak: number;
  /** The requests that it ignored because of their `Idempotency-Key`. */
  repeatedKeys: number;
  /** Why a body could not be decoded, if one could not. */
  problem: string | null;
}

export async function httpEffects(messages: Messages, parts: StubParts = {}): Promise<HttpStub> {
  const effects = new CollectedEffects('--effects-http', 'http', 'request');
  const routes = Object.entries(parts.stubs ?? {}).map(([route, stub]) => ({ pattern: routePattern(route), stub }));
  const keys = new Map<string, Message>();
  let inFlight = 0;

  const record = (request: Request, text: string): void => {
    const key = request.headers['idempotency-key'] ?? request.headers['x-idempotency-key'];
    const scopedKey = `${request.url} ${key}`;
    const [found, earlier] = [messages.in(text), key === undefined ? undefined : keys.get(scopedKey)];
    if (earlier !== undefined) {
      stub.repeatedKeys++;
      return void (found.includes(earlier) || parts.onKeyReused?.(found, earlier));
    }
    if (key !== undefined && found.length > 0 && keys.size < KEYS_MAX) keys.set(scopedKey, found[0]!);
    effects.add({ text });
    if (!isRead(request))
      parts.onCall?.(`${request.method} ${pathWithoutIds(request.url!, messages)}`, text, key && scopedKey);
  };

  const serve = async (request: Request, response: Response): Promise<void> => {
    const isGrpc = request.headers['content-type']?.startsWith('application/grpc') === true;
    const raw = await bodyOf(request);
    let body = '';
    try {
      const bytes = decompressed(raw, request, isGrpc);
      body =
        isGrpc || /proto|avro|octet/.test(request.headers['content-type'] ?? '')
          ? (parts.decode ?? String)(bytes)
          : textInCharset(bytes, request.headers['content-type']);
    } catch (error) {
      stub.problem = `A request to {http} has a body that cannot be decompressed: ${(error as Error).message}.`;
    }
    const url = new URL(request.url!, 'http://stub');
    const matches = routes.map(({ pattern }) => pattern.exec(`${request.method} ${url.pathname}`));
    const at = matches.findIndex((match) => match !== null);
    const { status = 200, body: template = {}, headers = {}, delay = 0 } = routes[at]?.stub ?? {};
    const content = `${request.method} ${request.url} ${body}`;
    const fields = new Map(Object.entries(request.headers).map(([name, value]) => [name, String(value)]));
    const effect = effectTextOf(searchable(content, fields), messages);
    // An id in a header of a lookup only traces it.
    const recorded = isRead(request) ? effectTextOf(searchable(content, new Map()), messages) : effect;
    // A lookup that a stub serves is not an effect.
    if (status < 400 && !(at >= 0 && isRead(request))) record(request, recorded);
    stub.peak = Math.max(stub.peak, ++inFlight);
    if (delay > 0) await (parts.clock ?? CLOCK).sleep(delay);
    inFlight--;
    if (isGrpc) {
      (response as ServerResponse)
        .writeHead(200, { 'content-type': 'application/grpc' })
        .addTrailers({ 'grpc-status': '0' });
      return void response.end(Buffer.alloc(GRPC_PREFIX_BYTES));
    }
    const values = {
      id: messages.in(effect)[0]?.id,
      ...Object.fromEntries(url.searchParams),
      ...fieldsOf(body),
      ...matches[at]?.groups,
    };
    const text = fill(typeof template === 'string' ? template : JSON.stringify(template), values);
    response.setHeader('content-type', 'application/json');
    for (const [name, value] of Object.entries(headers)) response.setHeader(name, fill(value, values));
    (response as ServerResponse).writeHead(status, { 'content-length': Buffer.byteLength(text) }).end(text);
  };

  const listener = await listen(
    parts,
    (request, response) => void serve(request, response).catch(() => response.destroy()),
  );
  const { flag, name, unit } = effects;
  const stub: HttpStub = {
    flag,
    name,
    unit,
    ...listener,
    peak: 0,
    repeatedKeys: 0,
    problem: null,
    read: () => effects.read(),
  };
  return stub;
}

/** `POST /users/{user}/charges`. Without a method it matches any, and `*` matches any rest. */
function routePattern(route: string): RegExp {
  const [, method = '[A-Z]+', path] = /^(?:([A-Za-z]+) +)?(.*)$/s.exec(route.trim())!;
  const pattern = escapeRegExp(path!)
    .replace(/\\\{([A-Za-z_]\w*)\\\}/g, '(?<$1>[^/]+)')
    .replaceAll('\\*', '.*');
  return new RegExp(`^${method.toUpperCase()} ${pattern}/?$`);
}

function pathWithoutIds(url: string, messages: Messages): string {
  return messages
    .generalize(url.split('?')[0]!)
    .replace(/[^/]+/g, (segment) =>
      readingsOf(segment).some((reading) => messages.in(reading).length > 0) ? '{id}' : segment,
    );
}

function isRead({ method }: Request): boolean {
  return method === 'GET' || method === 'HEAD';
}

/** Tells the two versions of HTTP apart by the first bytes of a connection. */
async function listen(
  { network = NETWORK, isStray }: StubParts,
  serve: (request: Request, response: Response) => void,
): Promise<Pick<HttpStub, 'port' | 'close'>> {
  // An idle connection that closes is a fault, and faults are injected only on purpose.
  const http1 = createHttp1({ keepAliveTimeout: 0 }, serve);
  const http2 = createHttp2(serve).on('sessionError', () => {});
  const sockets = new Set<Socket>();
  const onConnection = (socket: Socket): void => {
    sockets.add(socket.on('error', () => {}).once('close', () => sockets.delete(socket)));
    const route = (): void => {
      const start = socket.read(Math.max(HTTP2_START.length, socket.readableLength)) as Buffer | null;
      if (start === null) return;
      if (isStray?.(socket, start)) return void socket.destroy();
      socket.off('readable', route).off('end', socket.destroy).unshift(start);
      (start.toString('latin1', 0, HTTP2_START.length) === HTTP2_START ? http2 : http1).emit('connection', socket);
    };
    socket.on('readable', route).on('end', socket.destroy);
  };
  const server = await network.listen(onConnection, { allowHalfOpen: true });
  const close = async (): Promise<void> => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { port: server.port, close };
}

async function bodyOf(request: Request): Promise<Buffer> {
  const { content } = await readUpTo(request, BODY_BYTES_MAX);
  return content;
}

function decompressed(body: Buffer, { headers }: Request, isGrpc: boolean): Buffer {
  const encoding = String(
    isGrpc ? body[0] === 1 && headers['grpc-encoding'] : headers['content-encoding'],
  ).toLowerCase();
  const bytes = isGrpc ? body.subarray(GRPC_PREFIX_BYTES) : body;
  const options = { maxOutputLength: BODY_BYTES_MAX };
  if (encoding === 'br') return brotliDecompressSync(bytes, options);
  if (encoding === 'zstd') return zstdDecompressSync(bytes, options);
  if (!/gzip|deflate/.test(encoding)) return bytes;
  // Some clients send `deflate` without the zlib header.
  return encoding === 'deflate' && (bytes[0]! & 0x0f) !== 8
    ? inflateRawSync(bytes, options)
    : unzipSync(bytes, options);
}
