/**
 * `mqlab broker --from-env`: does what the start scripts of the apache/kafka, Confluent, Bitnami and wurstmeister images
 * do with their environment. This module only reads. `storage.ts` prepares the log directories.
 *
 * Invariant: a variable that restricts access takes effect, or is an error. No command in a variable is run, and no
 * message contains a secret.
 */
import type { NewTopic } from '../../client/admin/admin.ts';
import { UsageError } from '../../support/usage-error.ts';
import { checkSettingFiles } from '../kit/setting-files.ts';
import { Bitnami } from './bitnami.ts';
import type { ScramUser } from './bitnami-users.ts';
import { addJaasFile } from './jaas-file.ts';
import {
  CONTROLLER_LISTS,
  controllersOnLoopback,
  deriveListeners,
  isOnlyController,
  moveListenersToLoopback,
  type PortChoice,
} from './listeners.ts';
import { addSecretFiles, takeSecretFiles } from './secret-files.ts';
import { takeTopics } from './topic-list.ts';
import { type Settings, Variables } from './variables.ts';

export interface ContainerOptions extends PortChoice {
  /** The settings of `--config`, which the variables override. */
  readonly file: ReadonlyMap<string, string>;
  /** The settings of the command line, which override the variables and are used as they are. */
  readonly overrides: ReadonlyMap<string, string>;
  readonly keepsAddresses: boolean;
}

export interface ContainerSetup {
  readonly settings: ReadonlyMap<string, string>;
  readonly warnings: readonly string[];
  readonly topics: readonly NewTopic[];
  readonly clusterId: string | undefined;
  /** The first voters of a dynamic quorum, as for `storage format --initial-controllers`. */
  readonly initialControllers: string | undefined;
  readonly scramUsers: readonly ScramUser[];
  /** The directories that only a variable names. They may belong to another broker. */
  readonly containerDirectories: readonly string[];
}

const DIRECTORIES = ['log.dirs', 'log.dir', 'metadata.log.dir'];
const INITIAL_CONTROLLERS = 'KAFKA_INITIAL_CONTROLLERS';
/** The variables from which Kafka's scripts and the JVM take system properties. Later ones have precedence. */
const JAVA_OPTIONS = ['JAVA_TOOL_OPTIONS', 'EXTRA_ARGS', 'KAFKA_JVM_PERFORMANCE_OPTS', 'KAFKA_JMX_OPTS', 'KAFKA_OPTS'];
const COMMAND = /^(?:KAFKA_\w+_COMMAND|(?:HOSTNAME|PORT|BROKER_ID|RACK)_COMMAND|CUSTOM_INIT_SCRIPT)$/;

export function containerSetupOf(
  environment: Readonly<Record<string, string | undefined>>,
  options: ContainerOptions,
): ContainerSetup {
  const { file, overrides } = options;
  const warnings: string[] = [];
  const variables = new Variables(environment);
  if (variables.names(/^KAFKA_/).length === 0)
    warnings.push('--from-env found no KAFKA_* variable. Are they exported?');
  const bitnami = Bitnami.of(variables);
  const clusterId = variables
    .take('CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID', 'KAFKA_CFG_CLUSTER_ID')
    ?.trim();
  if (clusterId !== undefined && !/^[\w+/=.-]{1,64}$/.test(clusterId))
    throw new UsageError(`the cluster id ${clusterId} is invalid; generate one with mqlab storage random-uuid`);
  let initialControllers = variables.take(INITIAL_CONTROLLERS);
  const topics = takeTopics(variables);
  const secretFiles = takeSecretFiles(variables);
  const javaOptions = JAVA_OPTIONS.map((name) => ({ name, value: variables.take(name) ?? '' })).reverse();
  skipCommands(variables, warnings);

  const own = variables.settings(file, warnings);
  if (overrides.has('log.dirs') || overrides.has('log.dir')) for (const name of DIRECTORIES) own.delete(name);
  const settings: Settings = new Map([...file, ...own, ...overrides]);
  deriveListeners(settings);
  if (!options.keepsAddresses) {
    // A temporary node that no other node must find needs no controller listener, whose port may be in use.
    const isAlone =
      options.isTemporary &&
      !['listeners', ...CONTROLLER_LISTS].some((name) => overrides.has(name)) &&
      isOnlyController(settings, initialControllers);
    moveToLoopback(settings, options, isAlone, warnings);
    initialControllers &&= isAlone ? undefined : controllersOnLoopback(INITIAL_CONTROLLERS, initialControllers);
  }

  bitnami?.addDefaults(settings);
  addSecretFiles(settings, secretFiles, warnings);
  bitnami?.addTls(settings);
  javaOptions.some(({ name, value }) => addJaasFile(settings, value, name));
  const scramUsers = bitnami?.addUsers(settings, warnings) ?? [];
  checkSettingFiles(settings);
  const containerDirectories = DIRECTORIES.filter((name) => own.has(name) && !overrides.has(name))
    .filter((name) => name !== 'log.dir' || !settings.has('log.dirs'))
    .flatMap((name) =>
      own
        .get(name)!
        .split(',')
        .map((each) => each.trim()),
    );
  return { settings, warnings, topics, clusterId, initialControllers, scramUsers, containerDirectories };
}

/** The images evaluate these variables in a shell. Those of Bitnami compute a node's id or its quorum. */
function skipCommands(variables: Variables, warnings: string[]): void {
  for (const name of variables.names(COMMAND)) {
    variables.take(name);
    if (name.startsWith('KAFKA_'))
      throw new UsageError(`${name} is not run. Set ${name.replace(/_COMMAND$/, '')} instead`);
    warnings.push(`${name} is not run`);
  }
}

function moveToLoopback(settings: Settings, options: ContainerOptions, isAlone: boolean, warnings: string[]): void {
  const { overrides } = options;
  const before = settings.get('listeners');
  if (!overrides.has('listeners')) moveListenersToLoopback(settings, options, isAlone);
  else settings.delete('advertised.listeners');
  for (const name of CONTROLLER_LISTS) {
    const list = settings.get(name);
    if (list !== undefined && !overrides.has(name)) settings.set(name, controllersOnLoopback(name, list));
  }
  for (const [name, value] of overrides) settings.set(name, value);
  const after = settings.get('listeners');
  if (after !== before)
    warnings.push(`listening on this machine only, at ${after}. In a container, add --keep-addresses`);
}
