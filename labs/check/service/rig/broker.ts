/**
 * What the engine needs of a broker. Each directory of `../brokers/` implements it.
 *
 * Invariant: the engine asks what a broker can do, never which one it is.
 */

import type { Socket } from '../network.ts';
import type { BrokerCast } from '../phrases/parts.ts';
import type { Warning } from '../result.ts';
import type { Problem } from '../symptom.ts';
import type { Abilities, Capability } from './capabilities.ts';
import type { Conversation } from './conversation.ts';
import type { EffectSource } from './effect-source.ts';
import type { Addresses } from './environment.ts';
import type { Instance } from './instance.ts';
import type { Message } from './messages.ts';
import type { Rig } from './rig.ts';
import type { Settings } from './setup.ts';

/** What is known about a broker before it is opened. The settings of a check carry it. */
export interface BrokerDefinition {
  /** For people. In a history, it is the process of the broker's events, and the channel of its outages. */
  readonly name: string;
  readonly capabilities: readonly Capability[];
  /** The channels of the calls that publish a message, and that finish one. */
  readonly requests: Readonly<Record<'publish' | 'commit', string>>;
  readonly address: BrokerAddress;
  readonly hints: Hints;
  /** @throws CheckSetupError */
  open(settings: Settings, conversation: Conversation): Promise<Broker>;
}

/** How a service learns the address of its proxy. */
export interface BrokerAddress {
  readonly placeholder: string;
  /** Every service gets the address in these environment variables. */
  readonly variables: readonly string[];
  /** A client only asks there for other addresses, so a hard-coded port may lead to the proxy of any instance. */
  readonly isBootstrap: boolean;
}

/** The parts of the engine's explanations that depend on the broker. */
export interface Hints {
  /** What a service publishes to, such as `topic`. */
  readonly destination: string;
  /** What a second instance does to get a share of the messages, such as `join the group`. */
  readonly join: string;
  /** How to give it the address, if the service has exited before it connected, and if it never connected. */
  readonly address: Readonly<Record<'exited' | 'silent', string>>;
  /** Each with the sign in the output of a service that did not start. */
  readonly start?: readonly (readonly [RegExp, string])[];
  /** For a service that may need a destination to exist. */
  readonly missingOutput?: string;
  /** For a service whose every publish is rejected. */
  readonly rejectedOutput: string;
  /** With `acknowledgements`: the rest of a sentence about a service that sends none. */
  readonly unacknowledged?: string;
  /** What is out of reach without a second instance. */
  alone(isConsumer: boolean): string;
}

/** A running broker. It has a member for each of its capabilities that has operations. */
export interface Broker extends Sessions, Partial<Abilities>, Remarks {
  /** @param conversation Gets what the proxy observes. */
  openProxy(instance: Instance, conversation: Conversation): Promise<BrokerProxy>;
  inputOf(rig: Rig): Input;
  /** What the service has published to a destination. */
  effectsOf(destination: string): EffectSource;
  /** Brings the ledger up to date with what the broker does without telling a client. */
  refresh?(): Promise<void>;
  /** Without `groups`: called when the service did not start. Returns whether it has made another attempt worthwhile. */
  adapt?(): boolean;
  /**
   * Without `groups`: called when the service has started, to choose its input. Returns false if it consumes nothing.
   * @throws CheckSetupError
   */
  chooseInput?(rig: Rig): Promise<boolean>;
  close(): Promise<void>;
}

/** What a broker has to tell the user. */
export interface Remarks {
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
  /** For a service that has connected, but has not become ready. */
  whyNotConsuming?(service: string, rig: Rig): Problem;
}

/** How mqlab's messages get into the broker. */
export interface Input {
  /** Stores the messages in order, places them in the ledger, and marks them as acknowledged. */
  give(messages: readonly Message[]): Promise<void>;
  /** Makes a stopped service skip what it has not processed. */
  skipBacklog(): Promise<void>;
}

export interface Sessions {
  /** Returns the same session for the same instance. */
  sessionOf(instance: Instance): Session;
}

/** What the broker keeps for one instance. */
export interface Session {
  /** It has been admitted to a group, so its identities are known. */
  readonly isMember?: boolean;
  /** The ids with which it fences another instance that has the same. */
  readonly identities?: readonly string[];
  /** Does at once what missed heartbeats would do: its messages go to other instances. */
  evict(): Promise<void>;
  /** The process has ended, and is about to be evicted. Ends what it has left open, unless another has taken it over. */
  end?(others: readonly Instance[]): Promise<void>;
  /** Called when the broker is reachable again. */
  onOutageEnded?(): void;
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

/** How the sentence of a fault refers to a broker. */
export function castOf({ name, capabilities }: BrokerDefinition): BrokerCast {
  return { broker: name, hasQueues: !capabilities.includes('groups') };
}
