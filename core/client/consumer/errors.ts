import { ClientError } from '../client-error.ts';

/** Errors that the consumer raises itself. */
export function illegalState(message: string): ClientError {
  return new ClientError('ILLEGAL_STATE', message);
}

export function closedError(): ClientError {
  return new ClientError('CLOSED', 'the consumer was closed');
}

export function timedOut(what: string, cause?: ClientError): ClientError {
  const because = cause === undefined ? '' : `; last error: ${cause.message}`;
  const outcome = cause?.outcome ?? 'failed';
  return new ClientError('TIMEOUT', `${what}: timed out${because}`, {
    retriable: true,
    outcome,
    cause,
  });
}
