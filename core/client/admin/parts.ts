import { ClientError } from '../client-error.ts';

/** What a call about many things brings for each of them: a value, or why there is none. Methods that answer so end in `Each`. */
export type PartResult<T> = T | ClientError;
export type PartResults<T> = ReadonlyMap<string, PartResult<T>>;

/** For calls that fail as a whole. Throws the part's error; one that time did not cure as TIMEOUT. */
export function partValue<T>(results: PartResults<T>, part: string): T {
  const result = results.get(part);
  if (result === undefined) throw new ClientError('UNKNOWN', `${part}: the answer left it out`, { outcome: 'unknown' });
  if (!(result instanceof ClientError)) return result;
  if (!result.retriable || result.kind === 'TIMEOUT') throw result;
  const message = `${part}: not within default.api.timeout.ms; last: ${result.message}`;
  throw new ClientError('TIMEOUT', message, { retriable: true, outcome: result.outcome, cause: result });
}

/** For `catch`: the error as this part's answer. Throws what is no ClientError. */
export function asPart(error: unknown): ClientError {
  if (error instanceof ClientError) return error;
  throw error;
}

/** The broker does not support the API, or the version that the request needs. */
export function isUnsupported(error: unknown): boolean {
  return error instanceof ClientError && error.kind === 'UNSUPPORTED_VERSION';
}
