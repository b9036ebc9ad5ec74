/**
 * What the engine needs of a broker. Each directory of `../brokers/` implements it.
 *
 * Invariant: the engine asks what a broker can do, never which one it is.
 */

import type { Network, Socket } from '../network.ts';
import type { Warning } from '../result.ts';
import type { Problem } from '../symptom.ts';
import type { BrokerFacts } from './broker-facts.ts';
import type { Abilities } from './capabilities.ts';
import type { Conversation } from './conversation.ts';
import type { EffectSource } from './effect-source.ts';
import type { Encoding } from './encoding.ts';
import type { Addresses } from './environment.ts';
import type { Instance, Sessions } from './instance.ts';
import type { Message } from './messages.ts';
import type { Settings } from './setup.ts';

/** What a broker sees of the rig that it belongs to. */
export interface RigView {
  readonly settings: Settings;
  readonly conversation: Conversation;
  readonly encoding: Encoding;
  readonly running: readonly Instance[];
  readonly latest: Instance | undefined;
  readonly isUp: boolean;
  readonly isFaultActive: boolean;
  now(): number;
  until(condition: () => boolean, msMax: number): Promise<boolean>;
}

/** The settings of a check carry it. */
export interface BrokerDefinition extends BrokerFacts {
  /**
   * @param network Where its proxies must listen, or an isolated service cannot reach them.
   * @throws CheckSetupError
   */
  open(settings: Settings, conversation: Conversation, network?: Network): Promise<Broker>;
}

/** A running broker. It has a member for each of its capabilities that has operations. */
export interface Broker extends Sessions, Partial<Abilities>, Remarks {
  /** Whether its proxies log in with the user's credentials. What leads to them must use `ownUserOnly`. */
  readonly hasCredentials?: boolean;
  /** @param conversation Gets what the proxy observes. */
  openProxy(instance: Instance, conversation: Conversation): Promise<BrokerProxy>;
  inputOf(rig: RigView): Input;
  /** What the service has published to a destination. */
  effectsOf(destination: string): EffectSource;
  /** Brings `Consumption` up to date with what the broker does without telling a client. */
  refresh?(): Promise<void>;
  /** Without `groups`: called when the service did not start. Returns whether it has made another attempt worthwhile. */
  adapt?(): boolean;
  /**
   * Without `groups`: called when the service has started, to choose its input. Returns false if it consumes nothing.
   * @throws CheckSetupError
   */
  chooseInput?(rig: RigView): Promise<boolean>;
  close(): Promise<void>;
}

/** What a broker has to tell the user. */
interface Remarks {
  /** Its name and version, for the result. */
  readonly title?: string;
  /** What it has found or created, one sentence each. */
  readonly notes?: readonly string[];
  /** The time that its server has taken to start and to restart, in real milliseconds. */
  readonly serverMs?: number;
  /** Why the check must stop at once, as the rest of a sentence about the service. */
  readonly rejection?: string | null;
  /** The same for a request that it did not allow. That matters only if the service then does not start. */
  readonly refusal?: string | null;
  /** Why the service's client cannot work with it. This takes the place of any other explanation. */
  readonly incompatibility?: string | undefined;
  /** Sentences that may explain why the service does not work without faults. */
  readonly clues?: readonly string[];
  /** Those that need no fault. */
  readonly warnings?: readonly Warning[];
  /** What a message has besides its body, to follow that in a sentence, and how to change it. */
  describe?(message: Message): { readonly details: string; readonly advice: string };
  /** For a service that has connected, but has not become ready. */
  whyNotConsuming?(service: string, rig: RigView): Problem;
}

/** How mqlab's messages get into the broker. */
export interface Input {
  /** Stores the messages in order, places them in `Consumption`, and marks them as acknowledged. */
  give(messages: readonly Message[]): Promise<void>;
  /** Makes a stopped service skip what it has not processed. */
  skipBacklog(): Promise<void>;
}

export interface BrokerProxy {
  /** The placeholders that lead to it. */
  readonly addresses: Addresses;
  readonly ports: readonly number[];
  /** The requests that the broker has yet to respond to. */
  readonly writes: ReadonlySet<Promise<unknown>>;
  /** Takes a connection that has reached a hard-coded port, unless the address is only for bootstrapping. */
  accept?(socket: Socket): void;
  disconnect(): void;
  close(): Promise<void>;
}
