/** What the two halves of a channel have in common. `link.ts` creates them. */
import type { Conversation } from '../../rig/conversation.ts';
import type { Instance } from '../../rig/instance.ts';
import type { VirtualHost } from './virtual-host.ts';

export interface Client {
  readonly host: VirtualHost;
  readonly conversation: Conversation;
  readonly instance: Instance;
  /** Called when it has started or stopped consuming, or has bound a queue. */
  onConsumers(): void;
}

export interface Channel extends Client {
  readonly number: number;
  /** The service's own user, if its login shows it. */
  readonly user: string | undefined;
  /** False as soon as RabbitMQ is bound to ignore further requests on it. */
  isOpen: boolean;
  /** With `tx.select`: what takes effect at the next `tx.commit`. */
  transaction: (() => void)[] | undefined;
  toServer(frames: readonly Buffer[]): void;
  toClient(frames: readonly Buffer[]): void;
  /** Makes RabbitMQ close it. The service gets this reply code and text. */
  fail(code: number, text: string): void;
  /** Cuts its connection. */
  reset(): void;
  /** Delays what the service gets next, by a moment. */
  throttle(): void;
}

/** Runs `work` now, or when the channel's transaction commits. */
export function whenCommitted({ transaction }: Channel, work: () => void): void {
  if (transaction === undefined) work();
  else transaction.push(work);
}
