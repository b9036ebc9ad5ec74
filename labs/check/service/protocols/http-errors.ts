/** The transient errors of HTTP/1.1. The proxy sends them itself, as a gateway does. */
import { httpResponse } from './http-api.ts';
import { type HttpResponse, type ListedError, type Request, WORK } from './protocol.ts';

export interface HttpError extends ListedError {
  readonly status: number;
}

export const HTTP_ERRORS: readonly HttpError[] = [
  { name: 'http-500', text: 'HTTP 500', status: 500, roles: WORK },
  { name: 'http-429', text: 'HTTP 429', status: 429, roles: WORK },
  { name: 'http-504', text: 'HTTP 504', status: 504, roles: WORK, isAfterWork: true },
];

export function gatewayError(status: number): HttpResponse {
  return httpResponse(status, '', status === 429 ? { 'retry-after': '1' } : {});
}

export function isKeptAlive({ bytes }: Request): boolean {
  const head = bytes.toString('latin1', 0, Math.max(0, bytes.indexOf('\r\n\r\n')));
  return /^[A-Z]+ \S+ HTTP\/1\.1(\r|$)/.test(head) && !/^connection:.*\bclose\b/im.test(head);
}
