import { ClientError } from '../client-error.ts';

/**
 * The result for one item of a multi-item call: its value or its error. Methods whose names end in `Each` return these.
 */
export type ItemResult<T> = T | ClientError;
/** The results of a multi-item call, by item. Test each with `instanceof ClientError`. */
export type ItemResults<T> = ReadonlyMap<string, ItemResult<T>>;

/** Returns the values of all items, or throws the first error. */
export function allValues<T>(results: ItemResults<T>): ReadonlyMap<string, T> {
  return new Map([...results.keys()].map((item) => [item, partValue(results, item)]));
}

/** Returns one item's value or throws its error. A retriable error that outlasted the deadline is thrown as TIMEOUT. */
export function partValue<T>(results: ItemResults<T>, part: string): T {
  const result = results.get(part);
  if (result === undefined)
    throw new ClientError('UNKNOWN', `${part}: missing from the response`, { outcome: 'unknown' });
  if (!(result instanceof ClientError)) return result;
  if (!result.retriable || result.kind === 'TIMEOUT') throw result;
  const message = `${part}: not within default.api.timeout.ms; last: ${result.message}`;
  throw new ClientError('TIMEOUT', message, { retriable: true, outcome: result.outcome, cause: result });
}

/** For `catch`: returns a ClientError as the item's result, and rethrows anything else. */
export function asPart(error: unknown): ClientError {
  if (error instanceof ClientError) return error;
  throw error;
}

/** The broker does not support the API, or the version that the request needs. */
export function isUnsupported(error: unknown): boolean {
  return error instanceof ClientError && error.kind === 'UNSUPPORTED_VERSION';
}
