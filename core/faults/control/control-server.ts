/**
 * Serves the control API over HTTP.
 *
 * Invariants:
 * - It listens only on the loopback address, and rejects requests that a web page could have sent.
 * - If it holds credentials for the cluster, it serves only the user who started it.
 * - A body is read as JSON whatever its Content-Type, so that `curl -d` works. The Origin check makes that safe.
 * - Every response is JSON. An error is `{ error, field }`.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { ClientError } from '../../client/client-error.ts';
import { isLoopbackName } from '../../ports/loopback.ts';
import { isOwnUser, OWN_USER_ONLY } from '../../ports/real/own-user.ts';
import { crossSiteReason } from '../../security/http-guard.ts';
import { messageOf } from '../../support/errors.ts';
import { readUpTo } from '../../support/streams.ts';
import { RuleError } from '../rule.ts';
import { Control } from './control.ts';
import { ControlError } from './fault-host.ts';
import { ROUTES, type Route } from './routes.ts';

const BODY_BYTES_MAX = 64 * 1024;
const CONNECTIONS_MAX = 256;
const HOST = '127.0.0.1';

export interface ControlServer {
  /** `http://127.0.0.1:PORT` */
  readonly url: string;
  close(): void;
}

/**
 * @param port The port to listen on, or 0 for a free port.
 * @param keepsAlive Whether the listener keeps the process alive.
 */
export async function serveControl(control: Control, port: number, keepsAlive = true): Promise<ControlServer> {
  const server = createServer((request, response) => {
    handle(control, request, response).catch((error: unknown) => {
      const { status, message, field } = asControlError(error);
      send(response, status, { error: message, field });
    });
  });
  server.maxConnections = CONNECTIONS_MAX;
  await once(server.listen(port, HOST), 'listening').catch((error: Error) => {
    throw new Error(`Cannot serve the control API on port ${port}: ${error.message}`);
  });
  if (!keepsAlive) server.unref();
  return {
    url: `http://${HOST}:${(server.address() as AddressInfo).port}`,
    close: () => server.close().closeAllConnections(),
  };
}

async function handle(control: Control, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { host = '' } = request.headers;
  if (!isLoopbackName(host)) throw new ControlError(403, `Host ${host}: the control API accepts only localhost`);
  const crossSite = crossSiteReason(request.headers);
  if (crossSite !== null) throw new ControlError(403, crossSite);
  if (Control.hasCredentials(control) && !(await isOwnUser(request.socket)))
    throw new ControlError(403, `The control API rejected the connection: ${OWN_USER_ONLY}`);

  const [path = '', query = ''] = request.url!.split(/\?(.*)/s);
  const candidates = ROUTES.filter((each) => matchesPath(each, path));
  const route = candidates.find(({ method }) => method === request.method);
  if (candidates.length === 0) {
    const paths = [...new Set(ROUTES.map((each) => each.path))].join(', ');
    throw new ControlError(404, `Unknown path ${path}; the paths are ${paths}`);
  }
  if (route === undefined) {
    const allowed = candidates.map(({ method }) => method).join(', ');
    response.setHeader('allow', allowed);
    throw new ControlError(405, `${request.method} is not allowed for ${path}; use ${allowed}`);
  }
  const parameters = Object.fromEntries(new URLSearchParams(query));
  checkNames('query parameter', parameters, route.query ?? []);
  const body = await readBody(request);
  if (route.body !== 'any') checkNames('field', body, route.body ?? []);
  const result = await route.run(control, { ...body, ...parameters, ...pathParameters(route, path) });
  send(response, route.status ?? 200, result);
}

function matchesPath(route: Route, path: string): boolean {
  const [expected, given] = [route.path.split('/'), path.split('/')];
  const matches = (part: string, at: number): boolean => (part.startsWith('{') ? given[at] !== '' : given[at] === part);
  return expected.length === given.length && expected.every(matches);
}

function pathParameters(route: Route, path: string): Record<string, string> {
  const given = path.split('/');
  const parameters: Record<string, string> = {};
  for (const [at, part] of route.path.split('/').entries()) {
    if (!part.startsWith('{')) continue;
    const name = part.slice(1, -1);
    try {
      parameters[name] = decodeURIComponent(given[at]!);
    } catch {
      throw new ControlError(400, `"${name}" must be percent-encoded UTF-8; got ${given[at]}`, name);
    }
  }
  return parameters;
}

function checkNames(kind: string, given: object, allowed: readonly string[]): void {
  const unknown = Object.keys(given).find((name) => !allowed.includes(name));
  if (unknown === undefined) return;
  const expected = allowed.length === 0 ? 'this route has none' : `expected ${allowed.join(' or ')}`;
  throw new ControlError(400, `Unknown ${kind} "${unknown}"; ${expected}`, unknown);
}

/** An empty body counts as `{}`. Bytes beyond the limit are discarded, so that the client can read the error. */
async function readBody(request: IncomingMessage): Promise<object> {
  const { content, bytes } = await readUpTo(request, BODY_BYTES_MAX);
  if (bytes > BODY_BYTES_MAX)
    throw new ControlError(413, `The body has ${bytes} bytes; the limit is ${BODY_BYTES_MAX}`);
  let body: unknown;
  try {
    body = JSON.parse(content.toString('utf8').trim() || '{}');
  } catch (error) {
    throw new ControlError(400, `The body is not valid JSON: ${(error as Error).message}`);
  }
  if (typeof body === 'object' && body !== null && !Array.isArray(body)) return body;
  throw new ControlError(400, 'The body must be a JSON object');
}

function asControlError(error: unknown): ControlError {
  if (error instanceof ControlError) return error;
  if (error instanceof RuleError) return new ControlError(400, error.message, error.field);
  if (error instanceof ClientError) return new ControlError(502, `The request to the cluster failed: ${error.message}`);
  return new ControlError(500, messageOf(error));
}

function send(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, {
    'content-type': 'application/json',
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
  });
  response.end(`${JSON.stringify(body)}\n`);
}
