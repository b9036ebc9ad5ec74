/** The validated options of a check. `../setup/settings.ts` builds them. */

import type { Address } from '@mqlab/core/ports/network.ts';
import type { Setting } from '../discovery/application.ts';
import type { Guarantee, ServiceCheck, TopicOptions } from '../options.ts';
import type { Dependency } from '../stores/address.ts';
import type { BrokerFacts } from './broker-facts.ts';
import type { Footprint } from './footprint.ts';

export interface Service {
  /** Empty if it is the only one. */
  readonly name: string;
  /** For people: its name, or a short form of its command. */
  readonly title: string;
  readonly command: string | readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  /** The text of each config file with placeholders, by its name in `{dir}`. */
  readonly templates?: Readonly<Record<string, string>>;
}

/** One of the records that stand for a message. Without a sequence there is one. */
export interface Step {
  readonly topic: string;
  readonly message: string | undefined;
  readonly key: string | undefined;
  readonly task?: string | undefined;
  readonly routingKey?: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly schema: string | undefined;
  /** It only prepares the entity. */
  readonly isSetup: boolean;
}

type Resolved = 'command' | 'services' | 'cwd' | 'partitions' | 'dependencies' | 'effectsStdout' | 'expect' | 'faults';
type Lists = 'sqlite' | 'ignore' | 'deadLetterTopic';
export type Concern = 'crashes' | 'second instance' | 'failing dependencies';

type Durations = 'timeLimit' | 'stuckTimeout' | 'outage' | 'latency';

/** What a caller inside mqlab can set besides the options. */
export interface Tuning {
  /** The command of `--capture`. It passes the gate as a service does. */
  readonly producer?: Service;
  /** Shared by all rigs of a command. */
  readonly footprint?: Footprint | undefined;
  /** The message is a copy of the producer's. */
  readonly isCaptured?: boolean;
  /** The search ends at the first violation, and repeats it only if one run does not prove it. */
  readonly isBrief?: boolean;
  /** Ends the search. The result then has what was tried. */
  readonly signal?: AbortSignal;
  /** How many of a seed's random plans are tried. Default: all. */
  readonly plansMax?: number;
  /** The caller has created the stores for this check, so they have no data to protect. */
  readonly ownsStores?: boolean;
  /** No fault is repeated with errors in the service's recovery. */
  readonly skipsRecovery?: boolean;
  /** An effect that is cheap to read, and whose writes pass through no proxy. It is read at each fault. */
  readonly unseenEffect?: string;
  /** Whether a record in a dead-letter topic counts as the dead letter of a message. Default: each does. */
  isDeadLetter?(record: DeadLetter): boolean;
}

/** Why the service must not connect to an address: it is a mail server or a broker, or the check has replaced it. */
export interface OffLimits {
  /** Such as `a mail server`. */
  readonly title: string;
  readonly advice: string;
  /** Set if it is the address of a dependency's own server. */
  readonly dependency?: string;
}

interface DeadLetter {
  readonly topic: string;
  /** Empty if it is null. */
  readonly key: string | undefined;
  readonly value: string | undefined;
  /** The record that the service was given. */
  readonly original: { readonly key: string; readonly value: string | Buffer | null };
}

export interface Settings extends Omit<ServiceCheck, Resolved | Lists | Durations>, Tuning {
  /** The title of the check's subject, and the command of its first service. */
  readonly service: string;
  readonly command: string | readonly string[];
  readonly services: readonly Service[];
  readonly cwd: string;
  readonly partitions: number;
  readonly keys: number;
  readonly topics?: readonly TopicOptions[];
  readonly steps: readonly Step[];
  /** The broker that `broker` names, or one that a caller inside mqlab gives to `settingsOf`. */
  /** A `BrokerDefinition`, whose type refers to this one. Only `Rig.open` needs more than its facts. */
  readonly brokerDefinition: BrokerFacts;
  readonly dependencies: readonly Dependency[];
  readonly effectsStdout: RegExp | undefined;
  /** mqlab finds the effects by itself. */
  readonly isAutomatic: boolean;
  /** The guarantee of an effect that has no other. */
  readonly expect: Guarantee;
  /** By name of an effect. `*` is the guarantee that was given for all. */
  readonly expectations: ReadonlyMap<string, Guarantee>;
  /** What people call each stub, by its fixed name. */
  readonly stubNames: Readonly<Record<string, string>>;
  readonly sqlite: readonly string[];
  readonly ignore: readonly string[];
  /** The patterns that the framework has added to `ignore`. */
  readonly taskState: readonly string[];
  readonly deadLetterTopics: readonly string[];
  /** `combined` are the kinds that random plans and the rules may use. `concerns` is what those stand for. */
  readonly faults: Readonly<Record<'named' | 'selected' | 'combined', readonly string[]> & { concerns: Concern[] }>;
  readonly isQuick?: boolean;
  /** The shard. `index` starts at 1. */
  readonly part?: { readonly index: number; readonly count: number };
  /** Which of the `jobs` this is, from 1. */
  readonly job?: number;
  readonly soakMs: number;
  /** The number in the last id of the round before. */
  readonly lastNumber?: number | undefined;
  /** Set by the gate. */
  readonly offLimits?: (address: Address) => OffLimits | undefined;
  /** The stores in the service's configuration that no option names: the variables of servers, and SQLite files. */
  readonly unnamed?: { readonly servers: readonly string[]; readonly files: readonly string[] };
  /** An earlier round has shown work on a slow timer, so the run without faults waits for it. */
  readonly hasLateWork?: boolean;
  /** The length of a round that was discarded. It counts toward the time limit. */
  readonly elapsedMs?: number;
  readonly timeLimitMs: number;
  readonly stuckTimeoutMs: number;
  readonly hasOwnStuckTimeout?: boolean;
  readonly outageMs: number;
  readonly latencyMs?: number;
  /** The user has chosen that length. */
  readonly hasOwnOutage: boolean;
  readonly lateTimeoutMs: number;
  readonly startTimeoutMs: number;
  /** Credentials for mqlab's own connections that are in the service's configuration files. */
  readonly readerEnv?: Readonly<Record<string, string>>;
  /** Every value in the environment, `.env`, `application.*` and Compose files of the services. */
  readonly configured?: readonly Setting[];
}

/** The user's shell commands that prepare or read the stores. They are never isolated. */
export function outsideCommandsOf({ seed, reset, setup, effects }: Settings): string[] {
  return [seed, reset, setup, effects].filter((each) => typeof each === 'string');
}

/** The texts of the settings, in the form in which the user gave them. */
export function optionsIn({
  services,
  dependencies,
  faults,
  configured,
  footprint,
  command,
  effectsStdout,
  brokerDefinition,
  producer,
  ...others
}: Settings): ServiceCheck {
  return {
    ...others,
    ...(producer && { send: producer.command as string }),
    services: Object.fromEntries(services.map(({ name, command, cwd, env }) => [name, { command, cwd, env }])),
    dependencies: Object.fromEntries(dependencies.map(({ name, text }) => [name, text])),
  };
}
