import type { TransientError } from '../protocols/protocol.ts';

/**
 * What happens to a request. A promise holds it until it resolves.
 *
 *     action        Kafka                   RabbitMQ                        HTTP
 *     error         a retriable error       not stored, and basic.nack      503
 *     denied        an error that is not    the channel closes with 403
 *     unroutable                            an alternate exchange, or basic.return
 */
export type Action =
  | 'pass'
  | 'error'
  | 'denied'
  | 'disconnect'
  | 'drop-response'
  | 'leader-change'
  | 'unroutable'
  | TransientError
  | Promise<void>;

/** The errors that a broker with `permissions` gives for `denied`, and one with `connections` for a slow consumer. */
export const DENIED = 'TOPIC_AUTHORIZATION_FAILED';
export const ACK_TIMEOUT = 'PRECONDITION_FAILED - delivery acknowledgement timed out';
