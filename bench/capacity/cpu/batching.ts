/** The Java producer's `batch.size` and `linger.ms` since Kafka 4.0. The number of producers is an assumption. */
export const DEFAULT_BATCHING = { producers: 10, batchBytes: 16_384, lingerMs: 5 } as const;
