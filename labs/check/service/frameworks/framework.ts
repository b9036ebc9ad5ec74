/** What mqlab knows about a framework, which owns the consumer loop so that its users never call the client. */

import type { BrokerName } from '../broker-terms.ts';
import type { Cause } from '../judge/causes.ts';
import type { Remainder, Safeguard } from '../judge/safeguards.ts';

export interface Framework {
  /** The value of `--framework`. */
  readonly id: string;
  readonly name: string;
  /** Matches the command that starts its worker, also as a line of a shell script. */
  readonly command?: RegExp;
  /** Matches its package in an import or in a project file. That counts only with `--task`. */
  readonly dependency?: RegExp;
  /** The tables and keys in which it records tasks, as patterns of `--ignore`. A failed task writes them too. */
  readonly state?: readonly string[];
  /** Matches a request for those records, if its failure can keep a task from running. */
  readonly stateRequest?: RegExp;
  /** Matches each place that selects its broker, in a command, a module or an env file. */
  readonly brokerSetting?: RegExp;
  readonly transports: readonly Transport[];
}

/** A framework on one broker. */
export interface Transport {
  readonly broker: BrokerName;
  /** Its name in results. A saved history selects its advice by this name, so it must not change. */
  readonly client: string;
  /** Matches the client libraries that it drives. */
  readonly library: RegExp;
  /** Matches a line that it prints when it starts. */
  readonly log?: RegExp;
  /** Matches one of the `clientNames` that the proxy collects, or a destination that the service consumes. */
  readonly wire?: RegExp;
  /** The environment variables from which it reads the broker's address. */
  readonly variables?: readonly string[];
  /** The port of localhost that it connects to, unless the worker's command or modules match `unless`. */
  readonly defaultAddress?: { readonly port: number; readonly unless: RegExp };
  /** Matches the queues and exchanges of its control traffic, in any service. They never carry a task. */
  readonly control?: RegExp;
  /** Matches the queues or topics that it consumes beside its input, as for replies and delayed retries. */
  readonly secondary?: RegExp;
  /** How a message names its task. Without it, the handler gets the plain message. */
  readonly task?: Envelope | 'topic';
  /** Invariant: for each entry, the corpus has a service that gets it, and the same service after following it. */
  readonly advice: readonly FrameworkAdvice[];
}

/**
 * Templates with the placeholders `{task}`, `{taskId}`, `{queue}` and `{nowMs}`. The message is `{data}`, or else
 * `{args}` if it is an array and `{kwargs}` if it is an object.
 */
export interface Envelope {
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Matches the further headers that its own producer adds, and that a worker does without. */
  readonly ownHeaders?: RegExp;
  /** What the value of `--task` is, to complete "Give …". */
  readonly naming: string;
  /** Matches the line that the worker prints for a task that it does not have, or for a message without an envelope. */
  readonly rejection: RegExp;
  /** Matches the line that it prints for a message whose routing key belongs to another task. */
  readonly misrouting?: RegExp;
}

export interface FrameworkAdvice {
  /** The corpus refers to it by this id. */
  readonly id: string;
  readonly causes: readonly Cause[];
  readonly fix: string;
  readonly fixZh: string;
  /** It asks only for this. If the service has it, the general rule applies. */
  readonly unless?: Safeguard | undefined;
  readonly remainder?: Remainder;
  /** The number of attempts that it claims. If the service made another number, the general rule applies. */
  readonly attempts?: number;
  /** It states a flaw that no setting removes, so the corpus needs no rows for it. */
  readonly isFlaw?: true;
}
