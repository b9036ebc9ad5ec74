/** What is known about a broker before it is opened. A kind of fault names the capabilities that it needs. */
import type { BrokerCast } from '../phrases/parts.ts';

export interface BrokerFacts {
  /** For people. In a history, it is the process of the broker's events, and the channel of its outages. */
  readonly name: string;
  readonly capabilities: readonly Capability[];
  /** The channels of the calls that publish a message, and that finish one. */
  readonly requests: Readonly<Record<'publish' | 'commit', string>>;
  readonly address: BrokerAddress;
  readonly hints: Hints;
  /** @param signs The `clientNames` that its proxy has collected. */
  defaultsOf?(signs: readonly string[]): ClientDefaults;
}

/** The limits of a client library that no request shows. */
export interface ClientDefaults {
  /** The records in one poll. Absent if the client sets no deadline for a poll. */
  readonly pollRecords?: number;
  /** Set if the timeout in its requests is not its poll interval. */
  readonly pollIntervalMs?: number;
  /** It renews its deadline between the records of one commit. */
  readonly renewsInBatch?: true;
  readonly buffer?: { readonly value: number; readonly unit: 'messages' | 'bytes' };
  /** A record leaves the buffer after this time, even if the broker is away. */
  readonly deliveryTimeoutMs?: number;
}

export type Capability =
  /** These five have operations, which `capabilities.ts` describes. */
  | ('groups' | 'partitions' | 'acknowledgements' | 'connections' | 'restart')
  /** A call has a `retriableError`, which the action `error` and `reject` respond with. */
  | 'retriable-errors'
  /** The action `denied` fails a publish or a commit, and `Instance.onDeniedFetch` fails a fetch. */
  | 'permissions'
  /** The input writes a message that `isAborted` in a transaction, and aborts it. */
  | 'transactions'
  /** The input writes a record whose value is null. */
  | 'tombstones'
  /** A publish gets a confirm, which the action `error` makes negative, and `drop-response` loses. */
  | 'confirms'
  /** The broker routes a publish, and the action `unroutable` finds no route. */
  | 'routing';

/** How a service learns the address of its proxy. */
interface BrokerAddress {
  readonly placeholder: string;
  /** Every service gets the address in these environment variables. */
  readonly variables: readonly string[];
  /** A client only asks there for other addresses, so a hard-coded port may lead to the proxy of any instance. */
  readonly isBootstrap: boolean;
}

/** The parts of the engine's explanations that depend on the broker. */
interface Hints {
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
  /** What is out of reach without a second instance. */
  alone(isConsumer: boolean): string;
}

/** How the sentence of a fault refers to a broker. */
export function castOf({ name, capabilities }: BrokerFacts): BrokerCast {
  return { broker: name, hasQueues: !capabilities.includes('groups') };
}
