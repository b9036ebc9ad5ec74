/**
 * HTTP requests to the OAuth token and JWKS endpoints, through the environment port.
 *
 * Invariant: a request goes only to the configured URL. Redirects are not followed, and the response is bounded in
 * size and time.
 */
import type { Clock } from '../ports/clock.ts';
import { type Environment, requireEnvironment } from '../ports/environment.ts';
import { type Network, NetworkError } from '../ports/network.ts';
import type { TlsSettings } from '../ports/tls.ts';
import { SaslError } from './sasl-login.ts';

export interface HttpPorts {
  readonly clock: Clock;
  readonly network: Network;
  readonly environment?: Environment | undefined;
}

export interface EndpointRequest {
  readonly url: string;
  readonly timeoutMs: number;
  /** Default: `timeoutMs`. */
  readonly connectTimeoutMs?: number;
  readonly tls: TlsSettings;
  /** Sent as a form by POST. */
  readonly form?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Request Timeout, Too Early and Too Many Requests. Other statuses from 300 to 499 are permanent. */
const RETRIABLE_CLIENT_ERRORS = [408, 425, 429];
const TRUST_HINT = 'Set ssl.truststore.location as an option in sasl.jaas.config to trust a private CA';

/**
 * @returns The body of a successful response.
 * @throws SaslError if a retry cannot succeed, otherwise Error. The message contains no secret.
 */
export async function fetchText(ports: HttpPorts, request: EndpointRequest): Promise<string> {
  const { url, form, timeoutMs, connectTimeoutMs = timeoutMs, tls } = request;
  const { host } = new URL(url);
  const contentType: Record<string, string> =
    form === undefined ? {} : { 'Content-Type': 'application/x-www-form-urlencoded' };
  const { status, body } = await requireEnvironment(ports.environment, 'HTTP')
    .request({
      url,
      headers: { Accept: 'application/json', 'Cache-Control': 'no-cache', ...contentType, ...request.headers },
      body: form === undefined ? null : new URLSearchParams(form).toString(),
      connectTimeoutMs,
      readTimeoutMs: timeoutMs,
      tls,
    })
    .catch((error: Error) => {
      const isTls = error instanceof NetworkError && error.code === 'ETLS';
      throw isTls ? new SaslError(`${host}: ${error.message}. ${TRUST_HINT}`) : new Error(`${host}: ${error.message}`);
    });
  if (status === 200 || status === 201) return body;
  // The error code of RFC 6749, section 5.2. The description is left out, because it may repeat the credentials.
  const code = /"error"\s*:\s*"([a-z_]{1,40})"/.exec(body)?.[1];
  const message = `${host} responded with status ${status}${code === undefined ? '' : ` (${code})`}`;
  throw status >= 500 || RETRIABLE_CLIENT_ERRORS.includes(status) ? new Error(message) : new SaslError(message);
}

/** Why the URL cannot be used as an OAuth endpoint, or null. */
export function endpointProblem(url: string): string | null {
  return /^(?:https?:\/\/|file:\/)/i.test(url) && URL.canParse(url) ? null : 'expected an http, https or file URL';
}

export const isFileUrl = (url: string): boolean => /^file:/i.test(url);
