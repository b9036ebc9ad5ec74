/** Keeps other web pages from using a local HTTP server. Callers also check Host, with `isLoopbackName`. */
type Headers = Readonly<Record<string, string | string[] | undefined>>;

interface CrossSiteOptions {
  /** Whether a reverse proxy may have rewritten Host. */
  readonly isProxied?: boolean;
  /** Whether the request is a navigation that a link on another site may start. */
  readonly isVisit?: boolean;
}

/** Returns why the request must be rejected, or null. Clients other than browsers send neither header, and pass. */
export function crossSiteReason(headers: Headers, options: CrossSiteOptions = {}): string | null {
  if (!isOwnOrigin(headers, options.isProxied === true)) {
    return `Origin ${headers.origin}: cross-origin requests are not allowed`;
  }
  const site = headers['sec-fetch-site'];
  const isOwnSite = site === undefined || site === 'same-origin' || site === 'none';
  return isOwnSite || options.isVisit === true ? null : 'Cross-site requests are not allowed';
}

/**
 * A reverse proxy may terminate TLS and may rewrite Host. A page cannot forge Sec-Fetch-Site, and it cannot send
 * X-Forwarded-Host to another origin without a CORS preflight, which is never approved.
 */
function isOwnOrigin(headers: Headers, isProxied: boolean): boolean {
  const { origin, host } = headers;
  if (origin === undefined || headers['sec-fetch-site'] === 'same-origin') return true;
  const forwarded = isProxied ? firstValue(headers['x-forwarded-host']) : undefined;
  return [host, forwarded].some(
    (each) => each !== undefined && (origin === `http://${each}` || origin === `https://${each}`),
  );
}

/** Each proxy in a chain appends a value. The first is what the browser used. */
export function firstValue(header: string | string[] | undefined): string | undefined {
  return header?.toString().split(',')[0]?.trim();
}
