/** Counters since the producer was created. */
export interface SenderMetrics {
  requestsSent: number;
  batchesSent: number;
  batchesRetried: number;
  batchesSplit: number;
  recordsAcknowledged: number;
  recordsFailed: number;
  bytesSent: number;
  /** The sum of the delays that brokers have imposed because of a quota. */
  throttleTimeMs: number;
  /** How often the idempotent producer bumped its own epoch (KIP-360). */
  epochBumps: number;
}

export function noMetrics(): SenderMetrics {
  return {
    requestsSent: 0,
    batchesSent: 0,
    batchesRetried: 0,
    batchesSplit: 0,
    recordsAcknowledged: 0,
    recordsFailed: 0,
    bytesSent: 0,
    throttleTimeMs: 0,
    epochBumps: 0,
  };
}
