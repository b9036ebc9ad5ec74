import type { Command } from 'commander';
import type { Admin, ConfigChange, ConfigEntry, ConfigResource } from '../../client/admin/admin.ts';
import type { QuotaEntity, QuotaEntityType, QuotaFilterPart } from '../../client/admin/quotas.ts';
import { type ClientFlags, jsonFlag, serverFlags, withAdmin } from '../kit/client-options.ts';
import { command, flag, refused } from '../kit/flags.ts';
import { say, sayJson } from '../kit/output.ts';
import { table } from '../kit/table.ts';
import { readProperties } from '../kit/text-file.ts';
import { oneOf, UsageError } from '../kit/usage-error.ts';
import { listedProperties } from '../values/listed-properties.ts';
import { credentialsOf, isCredential, scramChangeOf } from './configs-credentials.ts';

/**
 * `mqlab configs`: shows and changes the settings of topics, brokers, groups, loggers and subscriptions to client metrics, and the quotas of users,
 * client ids and addresses. Flags of Kafka's kafka-configs.
 */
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
/** Flags that name type and entity at once. */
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

/** Those that have nothing of their own: flags of Kafka's script. */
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
  const short = Object.keys(SHORT).map((name) => `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`);
  return command({
    name: 'configs',
    about: 'show and change settings of topics, brokers, groups; quotas of users and clients',
    actions: [flag('--describe', 'show settings'), flag('--alter', 'change settings')],
    flags: [
      ...serverFlags(),
      flag('--add-config <k=v,...>', 'set; a value with commas goes in brackets: k=[a,b]').many().with('--alter'),
      flag('--add-config-file <file>', 'set what a properties file holds').with('--alter'),
      flag('--delete-config <k,...>', 'back to the default').many().with('--alter'),
      flag('--entity-type <type>', `${ENTITY_TYPES.join(', ')}; users and clients go together`).many(),
      flag('--entity-name <name>', 'which one, in the order of the types').many().with('--entity-type'),
      flag('--entity-default', 'those that have nothing of their own (brokers: all of them)').with('--entity-type'),
      flag('--topic <name>', 'short for --entity-type topics --entity-name NAME'),
      ...short.slice(1).map((name) => flag(`${name} <name>`, 'likewise')),
      flag('--broker-defaults', 'short for --entity-type brokers --entity-default'),
      flag('--user-defaults', 'likewise'),
      flag('--client-defaults', 'likewise'),
      flag('--ip-defaults', 'likewise'),
      flag('--all', 'defaults too').with('--describe'),
      jsonFlag('setting'),
      refused('--bootstrap-controller <server>', 'brokers pass changes on: give --bootstrap-server'),
    ],
  }).action(run);
}

/** A null name: the default of the type. `undefined`: not given. */
interface Entity {
  readonly type: string;
  readonly name: string | null | undefined;
}

async function run(options: Options): Promise<void> {
  const entities = entitiesOf(options);
  const changes = options.alter ? changesOf(options) : [];
  const isQuota = entities[0]!.type in QUOTA_ENTITIES;
  if (isQuota && options.all) throw new UsageError(`--all: ${entities[0]!.type} have quotas, and these no defaults`);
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
    throw new UsageError(`--entity-type is needed: ${ENTITY_TYPES.join(', ')}`);
  const named = entityName.length + (entityDefault ? 1 : 0);
  if (named > entityType.length)
    throw new UsageError(
      `more ${entityDefault ? '--entity-name and --entity-default' : '--entity-name'} than --entity-type`,
    );
  for (const [i, given] of entityType.entries()) {
    const type = oneOf('--entity-type', given, ENTITY_TYPES);
    // A default stands for the first type that has no name.
    const isDefault = entityDefault === true && i === entityName.length;
    entities.push({ type, name: entityName[i] ?? (isDefault ? null : undefined) });
  }
  const types = entities.map(({ type }) => type).sort();
  if (types.length > 1 && types.join() !== 'clients,users')
    throw new UsageError(`entity types ${types.join(', ')}: only users and clients go together`);
  for (const { type, name } of entities) {
    const isBrokers = type === 'brokers' || type === 'broker-loggers';
    if (isBrokers && typeof name === 'string' && !/^\d{1,9}$/.test(name))
      throw new UsageError(`--entity-name ${name}: allowed is the id of a broker`);
    if (name === null && type !== 'brokers' && !(type in QUOTA_ENTITIES))
      throw new UsageError(`--entity-default: allowed with brokers, ${Object.keys(QUOTA_ENTITIES).join(', ')}`);
  }
  return entities;
}

function changesOf(options: Options): ConfigChange[] {
  const changes = new Map<string, ConfigChange>();
  const add = (change: ConfigChange): void => {
    if (changes.has(change.name)) throw new UsageError(`${change.name} is to be changed twice: once is allowed`);
    changes.set(change.name, change);
  };
  const { addConfig = [], addConfigFile, deleteConfig = [] } = options;
  if (addConfigFile !== undefined)
    for (const [name, value] of readProperties('--add-config-file', addConfigFile))
      add({ name, operation: 'set', value });
  for (const given of addConfig)
    for (const [name, value] of listedProperties('--add-config', given)) add({ name, operation: 'set', value });
  for (const name of deleteConfig.flatMap((each) => each.split(','))) add({ name: name.trim(), operation: 'delete' });
  if (changes.size === 0) throw new UsageError('--alter needs --add-config, --add-config-file or --delete-config');
  return [...changes.values()];
}

// ── settings ──

function resourceOf({ type, name }: Entity): ConfigResource {
  if (name === undefined) throw new UsageError(`--entity-name is needed for ${type}`);
  return { type: RESOURCES[type as keyof typeof RESOURCES], name: name ?? '' };
}

async function alterResource(
  admin: Admin,
  entity: Entity,
  changes: readonly ConfigChange[],
  options: Options,
): Promise<void> {
  const resource = resourceOf(entity);
  await admin.alterConfigs([{ ...resource, changes }]);
  told(options, `${resource.type} ${resource.name === '' ? 'default' : resource.name}`, changes);
}

/** With ELR, min.insync.replicas is always set for the cluster. Where its default value is inherited, it counts as a default. */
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
  const found = await admin.describeQuotas(filter, false);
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
    say(rows.length === 0 ? 'no quotas' : table(['USER', 'CLIENT-ID', 'IP', 'QUOTA', 'VALUE'], rows));
  if (users.length > 0) say(table(['USER', 'CREDENTIAL', 'ITERATIONS'], users));
}

async function alterQuotas(
  admin: Admin,
  entities: readonly Entity[],
  changes: readonly ConfigChange[],
  options: Options,
): Promise<void> {
  const entity = entities.map(({ type, name }) => {
    if (name === undefined) throw new UsageError(`--entity-name or --entity-default is needed for ${type}`);
    return { type: QUOTA_ENTITIES[type as keyof typeof QUOTA_ENTITIES], name };
  });
  const credentials = changes.filter(isCredential).map(scramChangeOf);
  if (credentials.length > 0) {
    const [user, other] = entity;
    if (user?.type !== 'user' || user.name === null || other !== undefined)
      throw new UsageError('SCRAM credentials are those of a user: --entity-type users --entity-name NAME');
    await admin.alterScramCredentials(user.name, credentials);
  }
  const quotas: Record<string, number | null> = {};
  for (const { name, value } of changes.filter((each) => !isCredential(each))) {
    quotas[name] = value === undefined ? null : Number(value);
    if (Number.isNaN(quotas[name])) throw new UsageError(`--add-config ${name}=${value}: a number is wanted`);
  }
  if (Object.keys(quotas).length > 0) await admin.alterQuotas(entity, quotas);
  told(options, entity.map(({ type, name }) => `${type} ${name ?? 'default'}`).join(', '), changes);
}

function told(options: Options, what: string, changes: readonly ConfigChange[]): void {
  if (options.json) sayJson({ entity: what, changes: changes.map(withoutSecret) });
  else say(`changed ${changes.map(({ name }) => name).join(', ')} of ${what}`);
}

/** Whoever reads the output later need not know it. */
function withoutSecret(change: ConfigChange): ConfigChange {
  const isSecret = isCredential(change) || /password|jaas|secret|\.key$|certificate/.test(change.name);
  return isSecret && change.value !== undefined ? { ...change, value: '(hidden)' } : change;
}
