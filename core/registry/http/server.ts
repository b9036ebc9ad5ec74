/**
 * Serves a store over HTTP.
 *
 * Invariants:
 * - It listens only on the loopback address, and rejects requests that a web page could have sent.
 * - Every error is `{ error_code, message }`, as in Confluent's API.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { isLoopbackName } from '../../ports/loopback.ts';
import { crossSiteReason } from '../../security/http-guard.ts';
import { readUpTo } from '../../support/streams.ts';
import { BODY_BYTES_MAX, CONNECTIONS_MAX } from '../limits.ts';
import { RegistryError } from '../registry-error.ts';
import type { SchemaStore } from '../store.ts';
import { APICURIO_V2_ROUTES, APICURIO_V3_ROUTES } from './apicurio.ts';
import { CONFLUENT_ROUTES } from './confluent.ts';
import { type Routes, SchemaText } from './route.ts';

const CONFLUENT_TYPE = 'application/vnd.schemaregistry.v1+json';

/** By path prefix. Apicurio Registry serves Confluent's API under `/apis/ccompat`. */
const APIS: readonly (readonly [RegExp, Routes])[] = [
  [/^\/apis\/registry\/v3/, APICURIO_V3_ROUTES],
  [/^\/apis\/registry\/v2/, APICURIO_V2_ROUTES],
  [/^(\/apis\/ccompat\/v\d+)?/, CONFLUENT_ROUTES],
];

/** @param port The port to listen on, or 0 for a free port. */
export async function serveRegistry(store: SchemaStore, port: number): Promise<Server> {
  const server = createServer(async (request, response) => {
    const [status, result] = await handle(store, request).then(
      (result) => [200, result] as const,
      (error) => errorResponse(error),
    );
    const wantsConfluent = request.headers.accept?.includes(CONFLUENT_TYPE) === true;
    const body = result instanceof SchemaText ? result.text : JSON.stringify(result);
    response.writeHead(status, {
      'content-type': wantsConfluent ? CONFLUENT_TYPE : 'application/json',
      'content-length': Buffer.byteLength(body),
      'x-content-type-options': 'nosniff',
    });
    response.end(body);
  });
  server.maxConnections = CONNECTIONS_MAX;
  // Node's default of 5 s would close a pooled connection just as a client reuses it.
  server.keepAliveTimeout = 120_000;
  await once(server.listen(port, '127.0.0.1'), 'listening').catch((error: Error) => {
    throw new Error(`Cannot serve the Schema Registry on port ${port}: ${error.message}`);
  });
  return server;
}

async function handle(store: SchemaStore, request: IncomingMessage): Promise<unknown> {
  const { headers, method } = request;
  const reason = isLoopbackName(headers.host ?? '')
    ? crossSiteReason(headers)
    : `Host ${headers.host}: the Schema Registry accepts only localhost`;
  if (reason !== null) throw new RegistryError('forbidden', reason);

  const [rawPath = '', query = ''] = request.url!.split(/\?(.*)/s);
  // A base URL with a trailing slash gives a double slash.
  const path = rawPath.replace(/\/+/g, '/');
  const [prefix, routes] = APIS.find(([pattern]) => pattern.test(path))!;
  const segments = segmentsOf(path.replace(prefix, ''));
  const matching = Object.entries(routes).flatMap(([route, handler]) => {
    const [verb, pattern] = route.split(' ') as [string, string];
    const expected = segmentsOf(pattern);
    const isMatch = expected.length === segments.length && expected.every((s, at) => s === '*' || s === segments[at]);
    return isMatch ? [{ verb, handler, parts: segments.filter((_, at) => expected[at] === '*') }] : [];
  });
  const route = matching.find(({ verb }) => verb === method);
  if (route === undefined) {
    const message = `mqlab's Schema Registry does not implement ${method} ${path}.`;
    if (matching.length === 0) throw new RegistryError('unknownRoute', message);
    throw new RegistryError('methodNotAllowed', `${message} Use ${matching.map(({ verb }) => verb).join(' or ')}.`);
  }
  const body = await readBody(request);
  return route.handler({ store, headers, body, query: new URLSearchParams(query) }, ...route.parts.map(decodeSegment));
}

function segmentsOf(path: string): string[] {
  return path.split('/').filter((segment) => segment !== '');
}

function decodeSegment(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    throw new RegistryError('badRequest', `The path segment ${segment} is not percent-encoded UTF-8.`);
  }
}

/** Bytes beyond the limit are discarded, so that the client can read the error. */
async function readBody(request: IncomingMessage): Promise<string> {
  const { content, bytes } = await readUpTo(request, BODY_BYTES_MAX);
  if (bytes <= BODY_BYTES_MAX) return content.toString('utf8');
  throw new RegistryError('bodyTooLarge', `The body has ${bytes} bytes. The limit is ${BODY_BYTES_MAX}.`);
}

function errorResponse(error: Error): readonly [number, object] {
  const { status, code } = error instanceof RegistryError ? error : { status: 500, code: 500 };
  // Apicurio's clients show `title` and `detail`.
  return [status, { error_code: code, message: error.message, title: error.message, status }];
}
