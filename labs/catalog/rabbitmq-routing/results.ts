/** The cases of the lab, and what is observed in each. */
import type { Sequence } from '../../kit/sequence.ts';

/** The headers of each published message, by its routing key. */
export const MESSAGES = {
  order: {},
  'order.paid': { paid: true },
  'order.paid.eu': { paid: true, region: 'eu' },
} as const;

export const SAFEGUARDS = ['none', 'mandatory', 'mandatory and alternate exchange'] as const;
export type Safeguard = (typeof SAFEGUARDS)[number];

export interface Unroutable {
  readonly isConfirmed: boolean;
  readonly isReturned: boolean;
  readonly isInAlternateQueue: boolean;
  /** It reached a matching queue that was bound after the publish. */
  readonly isInLateQueue: boolean;
}

export const QUEUE_TYPES = { classic: 'classic', quorum: 'quorum', unlimited: 'quorum, no delivery limit' } as const;
export type QueueType = keyof typeof QUEUE_TYPES;

export interface Consumers {
  readonly title: string;
  readonly count: number;
  readonly isSingleActive: boolean;
  readonly prefetch: number;
  /** The first attempt at the faulty message is slow, or it fails and the consumer reacts in this way. */
  readonly fault: 'slow' | 'requeue' | 'retry' | 'close';
}

const ONE = { count: 1, isSingleActive: false, prefetch: 10 } as const;
const SINGLE_ACTIVE = { count: 2, isSingleActive: true, prefetch: 10 } as const;

export const CASES = {
  competing: { ...ONE, title: 'two consumers, prefetch 1: slow', count: 2, prefetch: 1, fault: 'slow' },
  requeue: { ...ONE, title: 'one consumer, prefetch 10: requeued', fault: 'requeue' },
  requeueOne: { ...ONE, title: 'one consumer, prefetch 1: requeued', prefetch: 1, fault: 'requeue' },
  activeSlow: { ...SINGLE_ACTIVE, title: 'slow', fault: 'slow' },
  activeRetry: { ...SINGLE_ACTIVE, title: 'retried in place', fault: 'retry' },
  activeClose: { ...SINGLE_ACTIVE, title: 'its channel closes', fault: 'close' },
  activeRequeue: { ...SINGLE_ACTIVE, title: 'requeued', fault: 'requeue' },
} as const satisfies Record<string, Consumers>;
export type Case = keyof typeof CASES;

export interface DeadLetter {
  /** The entries of `x-death`, in the header's order. */
  readonly deaths: readonly { readonly reason: string; readonly queue: string }[];
  /** `x-first-death-reason` */
  readonly firstReason: string;
}

export interface Results {
  /** The routing keys that reached each queue, by its binding. */
  readonly routed: Readonly<Record<string, readonly string[]>>;
  readonly unroutable: Readonly<Record<Safeguard, Unroutable>>;
  readonly processed: Readonly<Record<Case, Readonly<Record<QueueType, Sequence>>>>;
  /** By what happened to the message. */
  readonly deadLetters: Readonly<Record<string, DeadLetter>>;
}
