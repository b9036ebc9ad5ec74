/**
 * What the user said of where labs run and with what: read from the command's flags, and handed down whole to the target.
 *
 * Invariant: plain data, since it goes to worker threads too. Nobody copies it field by field: who adds to it spreads it. So a flag that the target needs
 * stands in three files: the command that reads it, this one, and the target that uses it.
 *
 * Left to others: what a scenario wishes of its cluster (`ClusterWishes` in `targets/target.ts`).
 */
import { type InputOptions, type InputRecord, sharedInput } from './records-file/input.ts';

/** Shell commands that work on a node of the user's cluster; `{id}` in them is the node's. */
export interface NodeCommands {
  readonly kill?: string;
  readonly start?: string;
  readonly pause?: string;
  readonly resume?: string;
}

export interface Environment {
  /** external: `HOST:PORT`, several with commas. */
  readonly bootstrap?: string;
  /** external: a properties file with the cluster's security. */
  readonly commandConfig?: string;
  /** external: the start of every topic name, group id and transactional id. Default: `mqlab-`. */
  readonly topicPrefix?: string;
  /** external: the user's commands for its nodes. */
  readonly nodeCommands?: NodeCommands;
  /** Servers that a lab may use: `redis`, `postgres`… */
  readonly options?: Readonly<Record<string, string>>;
  /** Records of the user's own. */
  readonly input?: InputOptions;
}

/** The same, once the records are read. */
export interface LoadedEnvironment extends Omit<Environment, 'input'> {
  /** Real records, cycled through by index: `input[i % input.length]`. */
  readonly input: readonly InputRecord[];
  readonly options: Readonly<Record<string, string>>;
}

/** Settings of whatever kind with their environment loaded. */
export async function withRecords<Settings extends Environment>(settings: Settings) {
  const loaded: Pick<LoadedEnvironment, 'input' | 'options'> = {
    input: await sharedInput(settings.input),
    options: settings.options ?? {},
  };
  return { ...settings, ...loaded };
}

const FIELDS: Readonly<Record<keyof Environment, true>> = {
  bootstrap: true,
  commandConfig: true,
  topicPrefix: true,
  nodeCommands: true,
  options: true,
  input: true,
};

/** The environment among other settings, some of which no thread could be given. */
export function environmentOf(settings: Environment): Environment {
  return Object.fromEntries(Object.entries(settings).filter(([name]) => Object.hasOwn(FIELDS, name)));
}
