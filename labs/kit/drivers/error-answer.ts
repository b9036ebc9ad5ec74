/**
 * Classifies a client error as `fail` (the request certainly had no effect) or `info` (unknown).
 *
 * Invariant: the result is `fail` only if the broker rejected the request and the client did not retry it.
 */

/** Error codes after which the request may have been applied. */
const UNKNOWN_OUTCOMES: ReadonlySet<string> = new Set([
  'REQUEST_TIMED_OUT',
  'NETWORK_EXCEPTION',
  'NOT_LEADER_OR_FOLLOWER',
  'NOT_LEADER_FOR_PARTITION',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'UNKNOWN_SERVER_ERROR',
  'UNKNOWN',
  'KAFKA_STORAGE_ERROR',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
]);

export interface Refusal {
  readonly outcome: 'fail' | 'info';
  readonly error: string;
}

/** `brokerError` is the Kafka error name, or null if there was no response. After a retry, the outcome is unknown. */
export function refusal(brokerError: string | null, otherwise: string, wasRetried: boolean): Refusal {
  if (brokerError === null) return { outcome: 'info', error: otherwise };
  const isCertain = !wasRetried && !UNKNOWN_OUTCOMES.has(brokerError);
  return { outcome: isCertain ? 'fail' : 'info', error: brokerError };
}
