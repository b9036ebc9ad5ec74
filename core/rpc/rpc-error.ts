/**
 * The ways a call can fail without a Kafka error code. `outcome` tells the caller whether a retry is safe: `not-sent`
 * if the broker never saw the request, `unknown` if it may have executed it.
 */
type RpcErrorKind =
  /** The connection could not be opened. */
  | 'connect-failed'
  /** SASL authentication or the TLS handshake failed. Retrying does not help. */
  | 'authentication-failed'
  /** The connection was lost while the request was in flight. */
  | 'connection-lost'
  /** No response arrived in time, and the connection was closed. */
  | 'timeout'
  /** The two sides have no API version in common. */
  | 'unsupported-version'
  /** The response was malformed, and the connection was closed. */
  | 'bad-response'
  /** The client was closed locally. */
  | 'closed'
  /** More than `pendingMax` requests are queued. */
  | 'busy';

export class RpcError extends Error {
  readonly kind: RpcErrorKind;
  readonly outcome: 'not-sent' | 'unknown';

  constructor(kind: RpcErrorKind, outcome: 'not-sent' | 'unknown', message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = 'RpcError';
    this.kind = kind;
    this.outcome = outcome;
  }
}
