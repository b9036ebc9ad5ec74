/**
 * What `mqlab broker` starts, from its flags. Later sources have precedence: the file, the variables of `--from-env`,
 * and then `--set`, `--port`, `--data` and `--temporary`.
 */
import { scratchDirectory } from '../../ports/real/scratch-directory.ts';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import type { ContainerSetup } from '../from-env/container-setup.ts';
import { checkSettingFiles } from '../kit/setting-files.ts';
import { readProperties } from '../kit/text-file.ts';

export interface SettingFlags {
  readonly config?: string;
  readonly set?: readonly string[];
  readonly data?: string;
  readonly port?: string;
  readonly temporary?: boolean;
  readonly fromEnv?: boolean;
  readonly keepAddresses?: boolean;
}

export interface LaunchPlan {
  readonly settings: ReadonlyMap<string, string>;
  /** Null without `--from-env`. */
  readonly container: ContainerSetup | null;
}

export async function launchPlanOf(path: string | undefined, flags: SettingFlags): Promise<LaunchPlan> {
  if (path !== undefined && flags.config !== undefined)
    throw new UsageError(`only one configuration file is allowed, got ${path} and --config ${flags.config}`);
  const named = flags.config ?? path;
  const file = named === undefined ? new Map<string, string>() : readProperties('--config', named);
  const overrides = assignmentsOf(flags.set ?? []);
  const port = flags.port === undefined ? undefined : wholeNumber('--port', flags.port, 0, 65_535);
  const isTemporary = flags.temporary === true;
  const exclude = (name: string, ...settings: string[]): void => {
    const same = settings.find((setting) => overrides.has(setting));
    if (same !== undefined) throw new UsageError(`${name} conflicts with --set ${same}=${overrides.get(same)}`);
  };
  if (port !== undefined) exclude('--port', 'listeners');
  if (flags.data !== undefined) {
    exclude('--data', 'log.dirs', 'log.dir');
    file.delete('log.dir');
    overrides.set('log.dirs', flags.data);
  }
  if (isTemporary) makeTemporary(file, overrides);
  if (flags.fromEnv === true) {
    const { containerSetupOf } = await import('../from-env/container-setup.ts');
    const keepsAddresses = flags.keepAddresses === true;
    const container = containerSetupOf(process.env, { file, overrides, port, isTemporary, keepsAddresses });
    return { settings: container.settings, container };
  }
  if (port !== undefined || (isTemporary && !overrides.has('listeners')))
    overrides.set('listeners', `PLAINTEXT://127.0.0.1:${port ?? 0}`);
  return { settings: await withJaasOfScript(new Map([...file, ...overrides])), container: null };
}

function assignmentsOf(texts: readonly string[]): Map<string, string> {
  const settings = new Map<string, string>();
  for (const text of texts) {
    const at = text.indexOf('=');
    if (at <= 0) throw new UsageError(`--set ${text}: expected KEY=VALUE`);
    settings.set(text.slice(0, at).trim(), text.slice(at + 1).trim());
  }
  checkSettingFiles(settings);
  return settings;
}

/** Overrides the settings of the configuration file, so that a test never touches the data named there. */
function makeTemporary(file: Map<string, string>, overrides: Map<string, string>): void {
  for (const name of ['log.dirs', 'log.dir']) {
    if (overrides.has(name)) throw new UsageError(`--temporary creates its own data directory: remove --set ${name}`);
  }
  overrides.set('log.dirs', scratchDirectory('temporary'));
  file.delete('log.dir');
  file.delete('metadata.log.dir');
  if (!overrides.has('group.initial.rebalance.delay.ms')) overrides.set('group.initial.rebalance.delay.ms', '0');
}

/**
 * kafka-server-start takes a JAAS file from KAFKA_OPTS. A shell may also have that variable for Kafka's client tools, so
 * it is read only if the settings are incomplete without it.
 */
async function withJaasOfScript(settings: Map<string, string>): Promise<Map<string, string>> {
  if (process.env.KAFKA_OPTS === undefined) return settings;
  const { BrokerConfig } = await import('../../broker/config/broker-config.ts');
  const { realEnvironment } = await import('../../ports/real/environment.ts');
  const parsed = BrokerConfig.parse(settings, realEnvironment());
  if (parsed.ok || !parsed.errors.some((error) => error.includes('sasl.jaas.config'))) return settings;
  const { addJaasFile } = await import('../from-env/jaas-file.ts');
  addJaasFile(settings, process.env.KAFKA_OPTS, 'KAFKA_OPTS');
  return settings;
}
