import { errorOf } from '../protocol/errors.ts';
import { RpcError } from '../rpc/rpc-error.ts';
import { messageOf } from '../support/errors.ts';

/**
 * What is known about the effect of a failed call.
 * - `failed`: the operation did not happen and will not.
 * - `unknown`: it may have happened or may still happen, as after a timeout, a lost connection or a leader change.
 */
export type Outcome = 'failed' | 'unknown';

/** The name of a Kafka error code, or of an error that the client raises itself. */
type ClientErrorKind =
  /** The call exceeded max.block.ms, delivery.timeout.ms or default.api.timeout.ms. */
  | 'TIMEOUT'
  /** The connection failed or was lost. */
  | 'DISCONNECTED'
  /** SASL authentication or the TLS handshake failed. */
  | 'AUTHENTICATION_FAILED'
  /** The client was closed. */
  | 'CLOSED'
  /** The record is larger than max.request.size or buffer.memory. */
  | 'RECORD_TOO_LARGE'
  /** Too many sends are waiting for memory or metadata. */
  | 'BUFFER_EXHAUSTED'
  /** A partition has no committed offset, and auto.offset.reset is none. */
  | 'NO_OFFSET_FOR_PARTITION'
  /** The position is outside the log, and auto.offset.reset is none. */
  | 'OFFSET_OUT_OF_RANGE'
  /** The log was truncated below the consumer's position (KIP-320), and auto.offset.reset is none. */
  | 'LOG_TRUNCATION'
  /** The consumer is no longer a member of its group. */
  | 'COMMIT_FAILED'
  /** The call is invalid in this state, such as two concurrent polls, or assign after subscribe. */
  | 'ILLEGAL_STATE'
  /** The broker does not support the required API or version. */
  | 'UNSUPPORTED_VERSION'
  /** The name of a Kafka error code, such as TOPIC_AUTHORIZATION_FAILED. */
  | (string & {});

export const AUTHENTICATION_FAILED = 'AUTHENTICATION_FAILED';

/**
 * The error of every failed client call.
 *
 * @example
 * try {
 *   await producer.send(record);
 * } catch (error) {
 *   if (error instanceof ClientError && error.outcome === 'unknown') console.log('may have been written');
 * }
 */
export class ClientError extends Error {
  /** Identifies the error. Match on this, not on the message. */
  readonly kind: ClientErrorKind;
  /** The Kafka error code, or -1 for an error raised by the client. */
  readonly code: number;
  /** Whether the same call may succeed later. */
  readonly retriable: boolean;
  /** Whether the operation definitely failed, or may have taken effect. */
  readonly outcome: Outcome;

  constructor(
    kind: ClientErrorKind,
    message: string,
    options: { code?: number; retriable?: boolean; outcome?: Outcome; cause?: unknown } = {},
  ) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = 'ClientError';
    this.kind = kind;
    this.code = options.code ?? -1;
    this.retriable = options.retriable ?? false;
    this.outcome = options.outcome ?? 'failed';
  }

  /** Returns a copy that is not retriable. */
  withoutRetry(): ClientError {
    return new ClientError(this.kind, this.message, { code: this.code, outcome: this.outcome, cause: this.cause });
  }
}

/** Creates the error for a broker's error code. `context` names the topic, group or other subject. */
export function brokerError(code: number, context: string, outcome: Outcome = 'failed', detail?: string | null) {
  const known = errorOf(code);
  const text = detail === undefined || detail === null || detail === '' ? known.message : detail;
  return new ClientError(known.name, `${context}: ${known.name} (${code}): ${text}`, {
    code,
    retriable: known.retriable,
    outcome,
  });
}

/** Converts the failure of a request to a ClientError. */
export function connectionError(error: unknown, context: string): ClientError {
  if (error instanceof ClientError) return error;
  if (error instanceof RpcError) {
    const kind = kindOf(error);
    const outcome = error.outcome === 'unknown' ? 'unknown' : 'failed';
    const retriable = kind !== 'UNSUPPORTED_VERSION' && kind !== 'CLOSED' && kind !== AUTHENTICATION_FAILED;
    return new ClientError(kind, `${context}: ${error.message}`, { retriable, outcome, cause: error });
  }
  return new ClientError('UNKNOWN', `${context}: ${messageOf(error)}`, {
    outcome: 'unknown',
    cause: error,
  });
}

function kindOf(error: RpcError): ClientErrorKind {
  switch (error.kind) {
    case 'unsupported-version':
      return 'UNSUPPORTED_VERSION';
    case 'authentication-failed':
      return AUTHENTICATION_FAILED;
    case 'timeout':
      return 'REQUEST_TIMED_OUT';
    case 'connect-failed':
    case 'connection-lost':
    case 'bad-response':
    case 'closed':
    case 'busy':
      return 'DISCONNECTED';
  }
}
