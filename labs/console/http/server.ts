/**
 * The console's HTTP server.
 *
 * Every request passes `admit` first. Data from the cluster is sent as JSON or plain text, never as markup.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { addressText } from '@mqlab/core/ports/address.ts';
import { messageOf } from '@mqlab/core/support/errors.ts';
import { readUpTo } from '@mqlab/core/support/streams.ts';
import type { PageFile } from '../page-files.ts';
import { admit, SAFE_HEADERS } from './guard.ts';

export interface HttpResponse {
  readonly status?: number;
  readonly type?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Anything other than a string or a Buffer is sent as JSON. */
  readonly body: unknown;
}

/** Returns undefined for an unknown path. */
export type Route = (url: URL, method: string, body: unknown) => Promise<HttpResponse> | HttpResponse | undefined;

interface ServerOptions {
  readonly host: string;
  readonly port: number;
  readonly token: string | null;
  readonly files: ReadonlyMap<string, PageFile>;
  readonly route: Route;
  /** Maps an error to an HTTP status. */
  readonly statusOf: (error: unknown) => number;
}

export interface ConsoleServer {
  readonly url: string;
  close(): Promise<void>;
}

const BODY_BYTES_MAX = 1 << 20;

/** Rejects if the port is in use. */
export async function serve(options: ServerOptions): Promise<ConsoleServer> {
  const server = createServer((request, response) => {
    answer(request, options).then(
      (found) => send(request, response, found),
      (error: unknown) => {
        const text = messageOf(error);
        send(request, response, { status: options.statusOf(error), body: { error: text } });
      },
    );
  });
  const port = await listening(server, options);
  return {
    url: `http://${addressText({ host: options.host, port })}/`,
    close: () =>
      new Promise((done) => {
        server.close(() => done());
        server.closeAllConnections();
      }),
  };
}

function listening(server: Server, { host, port }: ServerOptions): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, host, () => {
      const address = server.address();
      resolve(typeof address === 'object' && address !== null ? address.port : port);
    });
  });
}

async function answer(request: IncomingMessage, { token, files, route }: ServerOptions): Promise<HttpResponse> {
  const method = request.method ?? 'GET';
  const path = request.url ?? '/';
  if (!URL.canParse(path, 'http://console')) return { status: 400, body: { error: 'Invalid URL' } };
  const url = new URL(path, 'http://console');
  const admission = admit({ method, url, headers: request.headers }, token);
  if (admission.kind === 'refused') return { status: admission.status, body: { error: admission.text } };
  if (admission.kind === 'enter')
    return { status: 303, headers: { location: '/', 'set-cookie': admission.cookie }, body: '' };
  const file = files.get(url.pathname);
  const isRead = method === 'GET' || method === 'HEAD';
  if (file !== undefined && isRead) return file;
  if (!isRead && method !== 'POST') return { status: 405, body: { error: 'Only GET, HEAD and POST are allowed' } };
  const found = route(url, isRead ? 'GET' : 'POST', isRead ? undefined : await bodyOf(request));
  return (await found) ?? { status: 404, body: { error: `Not found: ${url.pathname}` } };
}

async function bodyOf(request: IncomingMessage): Promise<unknown> {
  const tooLarge = (): Error => new SyntaxError(`The request body exceeds ${BODY_BYTES_MAX} bytes`);
  const { content } = await readUpTo(request, BODY_BYTES_MAX, tooLarge);
  return JSON.parse(content.toString('utf8'));
}

function send(
  request: IncomingMessage,
  response: ServerResponse,
  { status = 200, type, headers, body }: HttpResponse,
): void {
  const isReady = typeof body === 'string' || Buffer.isBuffer(body);
  const bytes = isReady ? Buffer.from(body) : Buffer.from(JSON.stringify(body));
  response.writeHead(status, {
    ...SAFE_HEADERS,
    'content-type': type ?? (isReady ? 'text/plain; charset=utf-8' : 'application/json; charset=utf-8'),
    'content-length': bytes.length,
    ...headers,
  });
  response.end(request.method === 'HEAD' ? undefined : bytes);
}
