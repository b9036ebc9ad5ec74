/** The data that several phrases share. It is saved in histories, so a released `type` must keep its meaning. */
import type { BrokerProtocol } from '../broker-terms.ts';

/** A request, as a sentence refers to it. `id` is the message that it is for. */
export type RequestName =
  | { readonly type: BrokerProtocol; readonly api: string; readonly id?: string | undefined }
  | { readonly type: 'call'; readonly to: string; readonly id?: string | undefined }
  /** It has no id, and is known by its first word, such as `COMMIT`. */
  | { readonly type: 'statement'; readonly to: string; readonly label: string }
  | { readonly type: 'next'; readonly api: string }
  | { readonly type: 'next-fetch'; readonly partition: string };

/** When or why an instance got a signal. */
export type When =
  | { readonly type: 'pending' | 'failing'; readonly request: RequestName; readonly isStill?: boolean }
  | { readonly type: 'before-arrival' | 'before-response' | 'before-sending'; readonly request: RequestName }
  | { readonly type: 'after-delivery'; readonly ms: number }
  | { readonly type: 'before-delayed' | 'before-commit' | 'idle' | 'stopped-on-error' };

export interface NamedError {
  /** The key of its phrase, such as `deadlock`. */
  readonly name?: string | undefined;
  /** The server's code for it, such as `40P01`. */
  readonly code?: string | undefined;
  /** Shown if it has no phrase, as for `NOT_ENOUGH_REPLICAS`. */
  readonly text: string;
}

/** How a request failed. */
export type Cause =
  | { readonly type: 'closed' | 'response-lost' }
  /** The broker dropped a published message. */
  | { readonly type: 'not-stored'; readonly hasConfirms: boolean }
  | { readonly type: 'status'; readonly status: number }
  | ({ readonly type: 'error'; readonly isAfterWork?: boolean | undefined; readonly isSilent?: boolean } & NamedError);

/** In a queue. `multiple` is the acknowledgement of a later message, and `reject` is without requeue. */
export type Acknowledgement = 'ack' | 'multiple' | 'auto' | 'reject';

export type Departure =
  /** The message is ready again, because the service asked for that or its channel closed. */
  | 'requeued'
  | 'unacknowledged'
  /** The queue's dead-letter exchange gets it. */
  | 'rejected'
  | 'expired'
  | 'delivery-limit'
  | 'overflow'
  /** It is gone. `removed` has no known reason. */
  | 'removed'
  | 'no-dead-letter-route'
  | 'no-queue'
  | 'deleted'
  | 'purged'
  | 'transient-queue'
  | 'transient-message';

/** A sentence of a story, and a few words for its row in the diagram. */
export type Phrase = [text: string, label: string];

export interface BrokerCast {
  /** Its name. */
  readonly broker: string;
  /** It has no consumer groups, so a sentence speaks of queues and acknowledgements. */
  readonly hasQueues?: boolean;
}

/** The names that a phrase uses. */
export interface Cast extends BrokerCast {
  /** The process of the event. */
  readonly who: string;
  /** What the story calls a dependency. */
  name(dependency: string): string;
}
