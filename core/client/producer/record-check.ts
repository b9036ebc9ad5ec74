import { messageOf } from '../../support/errors.ts';
import type { ProducerConfig } from '../client-config.ts';
import { ClientError } from '../client-error.ts';
import type { ProducerRecord } from './record.ts';

/** Validates a record before it is queued. */
export function checkFields({ topic, partition, timestamp }: ProducerRecord): void {
  if (typeof topic !== 'string' || topic === '') throw new ClientError('INVALID_RECORD', 'the record has no topic');
  if (partition !== undefined && !(Number.isInteger(partition) && partition >= 0)) {
    throw new ClientError('INVALID_RECORD', `invalid partition ${partition}; expected a non-negative integer`);
  }
  if (timestamp !== undefined && !(Number.isSafeInteger(timestamp) && timestamp >= 0)) {
    throw new ClientError(
      'INVALID_RECORD',
      `invalid timestamp ${timestamp}; expected non-negative milliseconds since the epoch`,
    );
  }
}

export function tooLarge(bytes: number, config: ProducerConfig): ClientError {
  const setting = bytes > config['max.request.size'] ? 'max.request.size' : 'buffer.memory';
  return new ClientError(
    'RECORD_TOO_LARGE',
    `the record is ${bytes} bytes, which exceeds ${setting} (${config[setting]})`,
  );
}

/** Wraps an exception from a serializer or partitioner. */
export function asSendError(error: unknown): ClientError {
  if (error instanceof ClientError) return error;
  const message = messageOf(error);
  return new ClientError('SERIALIZATION', message, { cause: error });
}
