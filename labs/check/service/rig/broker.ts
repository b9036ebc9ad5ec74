/** What the rig needs of a broker. `kafka.ts` and `rabbitmq.ts` implement it. */
import type { Socket } from 'node:net';
import type { Conversation } from './conversation.ts';
import type { EffectSource } from './effect-source.ts';
import type { Addresses } from './environment.ts';
import type { Instance } from './instance.ts';

export interface BrokerProxy {
  /** The placeholders that lead to it. */
  readonly addresses: Addresses;
  readonly ports: readonly number[];
  /** The requests that the broker has yet to respond to. */
  readonly writes: ReadonlySet<Promise<unknown>>;
  /** Takes a connection that has reached a hard-coded port. */
  accept?(socket: Socket): void;
  disconnect(): void;
  close(): Promise<void>;
}

export interface Broker {
  /** @param conversation Gets what the proxy observes. */
  openProxy(instance: Instance, conversation: Conversation): Promise<BrokerProxy>;
  /** What the service has published to a destination. */
  effectsOf(destination: string): EffectSource;
  /** Brings the ledger up to date with what the broker does without telling a client. */
  refresh(): Promise<void>;
  close(): Promise<void>;
}
