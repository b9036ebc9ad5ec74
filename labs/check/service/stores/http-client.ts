/** The connections of a reader to a store that speaks HTTP. It follows no redirect, and uses no proxy. */
import http from 'node:http';
import https from 'node:https';
import { readUpTo } from '@mqlab/core/support/streams.ts';
import type { HttpResponse } from '../protocols/protocol.ts';
import { type Login, READ_TIMEOUT_MS } from './store.ts';

const CONNECTIONS_MAX = 8;
const BODY_BYTES_MAX = 256 * 1024 * 1024;

type Server = Pick<Login, 'host' | 'port' | 'tls'>;

interface Options {
  readonly headers?: http.OutgoingHttpHeaders | undefined;
  readonly body?: string | undefined;
  readonly timeoutMs?: number;
}

/** A request for fewer entries may succeed. */
export class TooLargeError extends Error {}

export class HttpClient {
  readonly #server: Server;
  readonly #agent: http.Agent;

  constructor(server: Server) {
    this.#server = server;
    this.#agent = new (server.tls ? https : http).Agent({
      keepAlive: true,
      maxSockets: CONNECTIONS_MAX,
      ...server.tls,
    });
  }

  /** Resolves for any status. The body is as the server sent it. */
  request(method: string, path: string, options: Options = {}): Promise<HttpResponse> {
    const { headers, body, timeoutMs = READ_TIMEOUT_MS } = options;
    const { host, port, tls } = this.#server;
    const length = body === undefined ? {} : { 'content-length': Buffer.byteLength(body) };
    const settings = { host, port, method, path, headers: { ...headers, ...length }, agent: this.#agent };
    return new Promise((resolve, reject) => {
      const request = (tls ? https : http).request(settings, (response) => resolve(whole(response)));
      const timer = setTimeout(() => request.destroy(new Error('The request timed out')), timeoutMs);
      request.on('error', reject).on('close', () => clearTimeout(timer));
      request.end(body);
    });
  }

  close(): void {
    this.#agent.destroy();
  }
}

export function basicAuthorization({ user, password = '' }: Login): http.OutgoingHttpHeaders {
  return user === undefined ? {} : { authorization: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}` };
}

async function whole(response: http.IncomingMessage): Promise<HttpResponse> {
  const tooLarge = (): Error => new TooLargeError('The response is larger than 256 MiB');
  const { content } = await readUpTo(response, BODY_BYTES_MAX, tooLarge);
  const headers = new Map(Object.entries(response.headers).map(([name, value]) => [name, String(value)]));
  return { status: response.statusCode!, headers, body: content };
}
