import type { Command } from 'commander';
import type { Admin } from '../../client/admin/admin.ts';
import type { ConfigChange, ConfigEntry, ConfigResource } from '../../client/admin/configs.ts';
import type { QuotaEntity, QuotaEntityType, QuotaFilterPart } from '../../client/admin/quotas.ts';
import { oneOf, UsageError } from '../../support/usage-error.ts';
import { type ClientFlags, jsonFlag, serverFlags, withAdmin } from '../kit/client-options.ts';
import { command, flag, refused } from '../kit/flags.ts';
import { say, sayJson } from '../kit/output.ts';
import { table } from '../kit/table.ts';
import { readProperties } from '../kit/text-file.ts';
import { listedProperties } from '../values/listed-properties.ts';
import { credentialsOf, isCredential, scramChangeOf } from './configs-credentials.ts';

/** `mqlab configs`: the counterpart of kafka-configs, for dynamic settings, client quotas and SCRAM credentials. */
const SOURCES: Readonly<Record<number, string>> = {
  1: 'topic',
  2: 'broker',
  3: 'all brokers',
  4: 'properties file',
  5: 'default',
  6: 'broker logger',
  7: 'client metrics',
  8: 'group',
};
const CLUSTER_SOURCE = 3;
const DEFAULT_SOURCE = 5;

const RESOURCES = {
  topics: 'topic',
  brokers: 'broker',
  'broker-loggers': 'broker-logger',
  groups: 'group',
  'client-metrics': 'client-metrics',
} as const;
const QUOTA_ENTITIES = { users: 'user', clients: 'client-id', ips: 'ip' } as const;
const ENTITY_TYPES = [...Object.keys(RESOURCES), ...Object.keys(QUOTA_ENTITIES)];
/** Shorthand flags that give an entity type and name together. */
const SHORT = {
  topic: 'topics',
  broker: 'brokers',
  brokerLogger: 'broker-loggers',
  group: 'groups',
  clientMetrics: 'client-metrics',
  user: 'users',
  client: 'clients',
  ip: 'ips',
} as const;

/** Shorthand flags for the default entity of a type. */
const DEFAULTS = {
  brokerDefaults: 'brokers',
  userDefaults: 'users',
  clientDefaults: 'clients',
  ipDefaults: 'ips',
} as const;

interface Options
  extends ClientFlags,
    Partial<Record<keyof typeof SHORT, string>>,
    Partial<Record<keyof typeof DEFAULTS, boolean>> {
  readonly describe?: boolean;
  readonly alter?: boolean;
  readonly entityType?: readonly string[];
  readonly entityName?: readonly string[];
  readonly entityDefault?: boolean;
  readonly addConfig?: readonly string[];
  readonly addConfigFile?: string;
  readonly deleteConfig?: readonly string[];
  readonly all?: boolean;
  readonly json?: boolean;
}

export function configsCommand(): Command {
  const long = (name: string): string => `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
  return command({
    name: 'configs',
    about: 'Describe and alter settings, quotas and SCRAM credentials',
    examples: [
      'mqlab configs --bootstrap-server localhost:9092 --describe --topic orders',
      'mqlab configs --bootstrap-server localhost:9092 --alter --topic orders --add-config retention.ms=86400000',
    ],
    actions: [
      flag('--describe', 'Show the settings that differ from the defaults'),
      flag('--alter', 'Change settings'),
    ],
    flags: [
      ...serverFlags(),
      flag('--add-config <k=v,...>', 'Settings to add or update. Put a value with commas in brackets: k=[a,b]')
        .many()
        .with('--alter'),
      flag('--add-config-file <file>', 'Read the settings to add from a properties file').with('--alter'),
      flag('--delete-config <k,...>', 'Settings to reset to their defaults').many().with('--alter'),
      flag(
        '--entity-type <type>',
        `Entity type: ${ENTITY_TYPES.join(', ')}. Only users and clients can be combined`,
      ).many(),
      flag('--entity-name <name>', 'Entity name, one for each --entity-type in the same order')
        .many()
        .with('--entity-type'),
      flag('--entity-default', 'Use the default entity of the type, such as the cluster-wide broker default').with(
        '--entity-type',
      ),
      ...Object.entries(SHORT).map(([name, type]) =>
        flag(`${long(name)} <name>`, `Short for --entity-type ${type} --entity-name NAME`),
      ),
      ...Object.entries(DEFAULTS).map(([name, type]) =>
        flag(long(name), `Short for --entity-type ${type} --entity-default`),
      ),
      flag('--all', 'Include settings that have their default values').with('--describe'),
      jsonFlag('setting'),
      refused('--bootstrap-controller <server>', 'use --bootstrap-server; brokers forward requests to the controller'),
    ],
  }).action(run);
}

/** A null name is the default entity of the type. An undefined name was not given. */
interface Entity {
  readonly type: string;
  readonly name: string | null | undefined;
}

async function run(options: Options): Promise<void> {
  const entities = entitiesOf(options);
  const changes = options.alter ? changesOf(options) : [];
  const isQuota = entities[0]!.type in QUOTA_ENTITIES;
  if (isQuota && options.all)
    throw new UsageError(`--all cannot be used with ${entities[0]!.type}: quotas have no default values`);
  await withAdmin('configs', options, async (admin) => {
    if (isQuota) await (options.alter ? alterQuotas : describeQuotas)(admin, entities, changes, options);
    else await (options.alter ? alterResource : describeResources)(admin, entities[0]!, changes, options);
  });
}

function entitiesOf(options: Options): Entity[] {
  const entities: Entity[] = [];
  for (const [flag, type] of Object.entries(SHORT)) {
    const name = options[flag as keyof typeof SHORT];
    if (name !== undefined) entities.push({ type, name });
  }
  for (const [flag, type] of Object.entries(DEFAULTS))
    if (options[flag as keyof typeof DEFAULTS]) entities.push({ type, name: null });
  const { entityType = [], entityName = [], entityDefault } = options;
  if (entities.length === 0 && entityType.length === 0)
    throw new UsageError(`--entity-type is required: ${ENTITY_TYPES.join(', ')}`);
  const named = entityName.length + (entityDefault ? 1 : 0);
  if (named > entityType.length)
    throw new UsageError(
      `each ${entityDefault ? '--entity-name and --entity-default' : '--entity-name'} requires its own --entity-type`,
    );
  for (const [i, given] of entityType.entries()) {
    const type = oneOf('--entity-type', given, ENTITY_TYPES);
    // --entity-default applies to the first type without a name.
    const isDefault = entityDefault === true && i === entityName.length;
    entities.push({ type, name: entityName[i] ?? (isDefault ? null : undefined) });
  }
  const types = entities.map(({ type }) => type).sort();
  if (types.length > 1 && types.join() !== 'clients,users')
    throw new UsageError(`entity types ${types.join(', ')}: only users and clients can be combined`);
  for (const { type, name } of entities) {
    const isBrokers = type === 'brokers' || type === 'broker-loggers';
    if (isBrokers && typeof name === 'string' && !/^\d{1,9}$/.test(name))
      throw new UsageError(`--entity-name ${name}: expected a broker ID`);
    if (name === null && type !== 'brokers' && !(type in QUOTA_ENTITIES))
      throw new UsageError(`--entity-default is supported only for brokers, ${Object.keys(QUOTA_ENTITIES).join(', ')}`);
  }
  return entities;
}

function changesOf(options: Options): ConfigChange[] {
  const changes = new Map<string, ConfigChange>();
  const add = (change: ConfigChange): void => {
    if (changes.has(change.name)) throw new UsageError(`${change.name} is specified more than once`);
    changes.set(change.name, change);
  };
  const { addConfig = [], addConfigFile, deleteConfig = [] } = options;
  if (addConfigFile !== undefined)
    for (const [name, value] of readProperties('--add-config-file', addConfigFile))
      add({ name, operation: 'set', value });
  for (const given of addConfig)
    for (const [name, value] of listedProperties('--add-config', given)) add({ name, operation: 'set', value });
  for (const name of deleteConfig.flatMap((each) => each.split(','))) add({ name: name.trim(), operation: 'delete' });
  if (changes.size === 0) throw new UsageError('--alter requires --add-config, --add-config-file or --delete-config');
  return [...changes.values()];
}

// ── settings ──

function resourceOf({ type, name }: Entity): ConfigResource {
  if (name === undefined) throw new UsageError(`--entity-name is required for ${type}`);
  return { type: RESOURCES[type as keyof typeof RESOURCES], name: name ?? '' };
}

async function alterResource(
  admin: Admin,
  entity: Entity,
  changes: readonly ConfigChange[],
  options: Options,
): Promise<void> {
  const resource = resourceOf(entity);
  await admin.incrementalAlterConfigs([{ ...resource, changes }]);
  told(options, `${resource.type} ${resource.name === '' ? 'default' : resource.name}`, changes);
}

/** ELR always sets min.insync.replicas for the cluster. An inherited value of 1 still counts as a default. */
function isDefault(resource: ConfigResource, { name, value, source }: ConfigEntry): boolean {
  const isInherited = source === CLUSTER_SOURCE && resource.name !== '';
  return source === DEFAULT_SOURCE || (isInherited && name === 'min.insync.replicas' && value === '1');
}

async function describeResources(
  admin: Admin,
  entity: Entity,
  _: readonly ConfigChange[],
  options: Options,
): Promise<void> {
  const resources = entity.name === undefined ? await allOf(admin, entity.type) : [resourceOf(entity)];
  const described = await admin.describeConfigs(resources);
  const several = entity.name === undefined;
  const rows: (string | null)[][] = [];
  for (const resource of resources) {
    const entries = (described.get(`${resource.type}:${resource.name}`) ?? []).filter(
      (each) => options.all || !isDefault(resource, each),
    );
    entries.sort((a, b) => (a.name < b.name ? -1 : 1));
    if (options.json) for (const each of entries) sayJson({ ...resource, ...each });
    else rows.push(...entries.map((each) => [...(several ? [resource.name] : []), ...cellsOf(each)]));
  }
  if (options.json) return;
  const what = several ? entity.type : `${resources[0]!.type} ${resources[0]!.name || 'default'}`;
  if (rows.length === 0) say(`${what}: all settings have their defaults`);
  else
    say(
      table(
        [
          ...(several ? [RESOURCES[entity.type as keyof typeof RESOURCES].toUpperCase()] : []),
          'SETTING',
          'VALUE',
          'FROM',
        ],
        rows,
      ),
    );
}

function cellsOf(entry: ConfigEntry): (string | null)[] {
  return [entry.name, entry.isSensitive ? '(hidden)' : entry.value, SOURCES[entry.source] ?? 'unknown'];
}

async function allOf(admin: Admin, type: string): Promise<ConfigResource[]> {
  const resource = (name: string): ConfigResource => ({ type: RESOURCES[type as keyof typeof RESOURCES], name });
  switch (type) {
    case 'topics':
      return (await admin.listTopics({ includeInternal: true })).map(resource);
    case 'brokers':
    case 'broker-loggers':
      return (await admin.describeCluster()).brokers.map(({ nodeId }) => resource(String(nodeId)));
    default:
      return (await admin.listConfigResources(RESOURCES[type as keyof typeof RESOURCES])).map(resource);
  }
}

// ── quotas ──

async function describeQuotas(
  admin: Admin,
  entities: readonly Entity[],
  _: readonly ConfigChange[],
  options: Options,
): Promise<void> {
  const filter = entities.map(
    ({ type, name }): QuotaFilterPart => ({
      type: QUOTA_ENTITIES[type as keyof typeof QUOTA_ENTITIES],
      match: name === undefined ? 'any' : name === null ? 'default' : { name },
    }),
  );
  const found = await admin.describeClientQuotas(filter, false);
  const nameOf = (entity: QuotaEntity, type: QuotaEntityType): string | null => {
    const part = entity.find((each) => each.type === type);
    return part === undefined ? null : (part.name ?? '(default)');
  };
  const rows = found.flatMap(({ entity, quotas }) =>
    Object.entries(quotas).map(([key, value]) => [
      nameOf(entity, 'user'),
      nameOf(entity, 'client-id'),
      nameOf(entity, 'ip'),
      key,
      value,
    ]),
  );
  const credentials = await credentialsOf(admin, entities);
  if (options.json) {
    for (const each of [...found, ...credentials]) sayJson(each);
    return;
  }
  const users = credentials.flatMap(({ user, credentials: all }) =>
    all.map(({ mechanism, iterations }) => [user, mechanism, String(iterations)]),
  );
  if (rows.length > 0 || users.length === 0)
    say(rows.length === 0 ? 'No quotas found.' : table(['USER', 'CLIENT-ID', 'IP', 'QUOTA', 'VALUE'], rows));
  if (users.length > 0) say(table(['USER', 'CREDENTIAL', 'ITERATIONS'], users));
}

async function alterQuotas(
  admin: Admin,
  entities: readonly Entity[],
  changes: readonly ConfigChange[],
  options: Options,
): Promise<void> {
  const entity = entities.map(({ type, name }) => {
    if (name === undefined) throw new UsageError(`--entity-name or --entity-default is required for ${type}`);
    return { type: QUOTA_ENTITIES[type as keyof typeof QUOTA_ENTITIES], name };
  });
  const credentials = changes.filter(isCredential).map(scramChangeOf);
  if (credentials.length > 0) {
    const [user, other] = entity;
    if (user?.type !== 'user' || user.name === null || other !== undefined)
      throw new UsageError('SCRAM credentials require --entity-type users --entity-name NAME');
    await admin.alterUserScramCredentials(user.name, credentials);
  }
  const quotas: Record<string, number | null> = {};
  for (const { name, value } of changes.filter((each) => !isCredential(each))) {
    quotas[name] = value === undefined ? null : Number(value);
    if (Number.isNaN(quotas[name])) throw new UsageError(`--add-config ${name}=${value}: expected a number`);
  }
  if (Object.keys(quotas).length > 0) await admin.alterClientQuotas(entity, quotas);
  told(options, entity.map(({ type, name }) => `${type} ${name ?? 'default'}`).join(', '), changes);
}

function told(options: Options, what: string, changes: readonly ConfigChange[]): void {
  if (options.json) sayJson({ entity: what, changes: changes.map(withoutSecret) });
  else say(`Updated ${changes.map(({ name }) => name).join(', ')} for ${what}.`);
}

/** Hides secrets, because the output may end up in a log. */
function withoutSecret(change: ConfigChange): ConfigChange {
  const isSecret = isCredential(change) || /password|jaas|secret|\.key$|certificate/.test(change.name);
  return isSecret && change.value !== undefined ? { ...change, value: '(hidden)' } : change;
}
