/** What a store that speaks HTTP implements. `http.ts` does the framing, and the API gives requests their meaning. */
import { contentOf, type Headers } from './http-message.ts';
import type { HttpResponse, Request, Response, ServerSettings, TransientError } from './protocol.ts';
import type { Mask } from './text.ts';

export interface HttpRequest {
  readonly method: string;
  /** As sent, so percent-encoded. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: Headers;
  /** Without its transfer encoding and its content encoding. */
  readonly body: Buffer;
}

export interface ApiError extends TransientError {
  /** What the client gets. The server gets the request only if the error `isAfterWork`. */
  response(): HttpResponse;
  /**
   * For an error that fails a part of a request: the body that the server gets, and the response that completes the
   * server's. A request that cannot be rewritten, such as a signed one, gets `response`.
   */
  partial?(): { readonly body: Buffer; complete(actual: HttpResponse): HttpResponse } | undefined;
}

/** One request to a store. What it leaves out is as for any HTTP request. */
export interface Operation
  extends Pick<Request, 'role' | 'unacknowledged' | 'caveat'>,
    Partial<Pick<Request, 'text' | 'label' | 'shape' | 'targets' | 'accesses' | 'database' | 'location'>> {
  /** The first is used for a call that keeps failing. Those of any HTTP server follow them. */
  readonly errors?: readonly ApiError[];
  /** Corrects what the status alone says. */
  outcomeOf?(response: HttpResponse): Partial<Pick<Response, 'outcome' | 'isError' | 'accesses' | 'text'>>;
}

export interface HttpApi {
  /** Whether this is the store's response to `GET /` without credentials. */
  isOwn(response: HttpResponse): boolean;
  /** Undefined if the request is not for the store. It is then judged as a request to any HTTP server. */
  operationOf(request: HttpRequest, mask?: Mask, settings?: ServerSettings): Operation | undefined;
}

/** @param content The body without its transfer encoding. */
export function httpRequestOf([method, target]: readonly string[], headers: Headers, content: Buffer): HttpRequest {
  const [, path = '', query] = /^(?:\w+:\/\/[^/]*)?([^?]*)(.*)/.exec(target!)!;
  return { method: method!, path, query: new URLSearchParams(query), headers, body: contentOf(content, headers) };
}

/** @param headers By lower-case name. */
export function httpResponse(status: number, body = '', headers: Readonly<Record<string, string>> = {}): HttpResponse {
  return { status, headers: new Map(Object.entries(headers)), body: Buffer.from(body) };
}
