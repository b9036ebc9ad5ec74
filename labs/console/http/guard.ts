/**
 * Access control for the console's HTTP server.
 *
 * Without a token, only requests for a local host name are accepted, which prevents DNS rebinding. With a token, every
 * request must present it. Cross-origin requests are rejected in both cases.
 */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { isLoopbackName } from '@mqlab/core/ports/loopback.ts';
import { crossSiteReason, firstValue } from '@mqlab/core/security/http-guard.ts';

interface GuardedRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: IncomingHttpHeaders;
}

/** `enter` means that the URL had the token. The browser gets a cookie and is redirected to a URL without the token. */
type Admission =
  | { readonly kind: 'in' }
  | { readonly kind: 'enter'; readonly cookie: string }
  | { readonly kind: 'refused'; readonly status: number; readonly text: string };

export function admit({ method, url, headers }: GuardedRequest, token: string | null): Admission {
  const host = headers.host ?? '';
  if (token === null && !isLoopbackName(host))
    return refused(403, `Host ${host}: this console accepts only localhost. Use --token to allow other host names.`);
  const isVisit = method === 'GET' && headers['sec-fetch-mode'] === 'navigate' && !url.pathname.startsWith('/api/');
  const crossSite = crossSiteReason(headers, { isProxied: token !== null, isVisit });
  if (crossSite !== null) return refused(403, crossSite);
  if (method !== 'GET' && method !== 'HEAD' && headers['content-type'] !== 'application/json')
    return refused(415, 'Content-Type must be application/json');
  return token === null ? { kind: 'in' } : byToken(url, headers, token);
}

function byToken(url: URL, headers: IncomingHttpHeaders, token: string): Admission {
  const bearer = /^Bearer (.+)$/.exec(headers.authorization ?? '')?.[1];
  const cookies = [...(headers.cookie ?? '').matchAll(/(?:^|; *)mqlab-console[\w-]*=([^;]*)/g)];
  if (isSame(bearer, token) || cookies.some(([, value]) => isSame(value, token))) return { kind: 'in' };
  // A browser shares cookies among the ports of a host, so each console needs its own name.
  const name = `mqlab-console-${digest(token).toString('hex', 0, 4)}`;
  const secure = firstValue(headers['x-forwarded-proto']) === 'https' ? '; Secure' : '';
  if (url.pathname === '/' && isSame(url.searchParams.get('token') ?? undefined, token))
    return { kind: 'enter', cookie: `${name}=${token}; HttpOnly; SameSite=Strict; Path=/${secure}` };
  return refused(
    401,
    'A token is required. Open the URL that the console printed, or send Authorization: Bearer TOKEN.',
  );
}

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();

/** Compares in constant time. */
function isSame(given: string | undefined, token: string): boolean {
  return given !== undefined && timingSafeEqual(digest(given), digest(token));
}

function refused(status: number, text: string): Admission {
  return { kind: 'refused', status, text };
}

/** Forbids external resources, inline code and framing. */
export const SAFE_HEADERS: Readonly<Record<string, string>> = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; connect-src 'self'; form-action 'none'; base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'",
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cross-origin-resource-policy': 'same-origin',
  'cross-origin-opener-policy': 'same-origin',
  'cache-control': 'no-store',
};
