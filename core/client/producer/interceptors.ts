import type { ClientError } from '../client-error.ts';
import type { DeliveryCallback, ProducerRecord, RecordMetadata } from './record.ts';

/**
 * Intercepts records and their acknowledgements (KIP-42). `onSend` runs before serialization and may return a different
 * record. `onAcknowledgement` runs before the application's callback.
 *
 * An exception from an interceptor is ignored. The record continues unchanged to the next interceptor.
 */
export interface ProducerInterceptor {
  onSend?(record: ProducerRecord): ProducerRecord;
  onAcknowledgement?(metadata: RecordMetadata | null, error: ClientError | null): void;
}

export function interceptSend(interceptors: readonly ProducerInterceptor[], record: ProducerRecord): ProducerRecord {
  let current = record;
  for (const interceptor of interceptors) {
    try {
      current = interceptor.onSend?.(current) ?? current;
    } catch {
      // Interceptor exceptions are ignored by contract.
    }
  }
  return current;
}

/** Wraps a callback, so that the interceptors are called first. */
export function interceptDelivery(
  interceptors: readonly ProducerInterceptor[],
  callback: DeliveryCallback | undefined,
): DeliveryCallback {
  return (error, metadata) => {
    for (const interceptor of interceptors) {
      try {
        interceptor.onAcknowledgement?.(metadata, error);
      } catch {
        // Interceptor exceptions are ignored by contract.
      }
    }
    callback?.(error, metadata);
  };
}
