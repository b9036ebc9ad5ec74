/**
 * Finds a service's dependencies in its environment, its `.env` file and its `application.*` files.
 *
 * Invariants: no connection is opened, no name is resolved, and no note or error contains a password.
 */

import { resolve } from 'node:path';
import { KAFKA } from '../broker-terms.ts';
import { CheckSetupError } from '../result.ts';
import { SERVERS } from '../stores/list.ts';
import { isDatabaseName, isLoopbackHost, meaningOf, productOf } from './addresses.ts';
import type { Application, Setting } from './application.ts';
import { type BrokerOptions, KnownBrokers } from './brokers/known.ts';
import { CLOSED, isOnlyProxy } from './brokers/mentions.ts';
import { overridesOf, type Redirect, redirectsOf } from './brokers/redirects.ts';
import { candidatesOf } from './brokers/sources.ts';
import type { Project } from './compose/project.ts';
import { projectsAround } from './compose/surroundings.ts';
import { readConfiguration } from './configuration.ts';
import { ENVIRONMENT, type Program, variablesReadBy } from './variables.ts';

interface DiscoveredDependency {
  /** The variable that overrides it. For a separate host and port, the NAME of `{NAME.host}` and `{NAME.port}`. */
  readonly name: string;
  /** It may contain a password. */
  readonly text: string;
  /** Such as `.env`, `application.yml in app.jar` or `the environment`. */
  readonly origin: string;
  /** Only a database is listed if it is not on loopback. */
  readonly isLoopback: boolean;
}

export interface Discovered {
  readonly dependencies: DiscoveredDependency[];
  /** Settings for the service, with placeholders such as `{bootstrap}`. */
  readonly env: Record<string, string>;
  /** Credentials and database names, for `StoreTarget.env`. */
  readonly readerEnv: Record<string, string>;
  /** Absolute paths. */
  readonly sqlite: string[];
  /** The settings that lead to a real broker. None of them is a dependency. */
  readonly brokers: readonly Redirect[];
  readonly notes: string[];
}

type Additions = Pick<Discovered, 'dependencies' | 'env' | 'notes'>;

interface Launch extends Program {
  /** The variables in `env` that the user has named as dependencies. */
  readonly named?: readonly string[];
  readonly options?: BrokerOptions;
  /** Compose projects besides those around the service. */
  readonly projects?: readonly Project[];
}

const REGISTRY = /SCHEMA_?REGISTRY(_(URL|URI|ENDPOINT))?$/;
const CREDENTIAL = /(USER|USERNAME|PASSWORD|PASS|PWD|DATABASE|DB|NAME|KEY|KEY_ID|REGION|BUCKET)$/;
const PREFIXES = SERVERS.flatMap(({ variablePrefixes }) => variablePrefixes);
const SPRING = SERVERS.flatMap(({ spring }) => spring ?? []);

export async function discoverDependencies(launch: Launch): Promise<Discovered> {
  const { cwd, named = [], options = {} } = launch;
  const configuration = readConfiguration(launch);
  const { words, application } = configuration;
  const settings = new Map(configuration.settings);
  const known = new KnownBrokers(options, [...projectsAround(cwd, launch.env), ...(launch.projects ?? [])]);
  const brokers = redirectsOf(candidatesOf(launch, configuration), known);
  const found: Discovered = {
    dependencies: [],
    env: {},
    readerEnv: {},
    sqlite: [],
    brokers,
    notes: [...application.notes],
  };
  // The gate replaces the other addresses of brokers at each start. These say nothing but where the broker goes.
  for (const { setting, value } of overridesOf(brokers))
    if (isOnlyProxy(value) && !value.includes(`{${CLOSED}`) && /^[A-Za-z_]\w*$/.test(setting.name))
      found.env[setting.name] = value;
  const hasRegistry = known.own === KAFKA;
  addSpringDefaults(settings, application);
  // A variable that only fills a placeholder of another address is not a dependency of its own.
  const covered = new Set(brokers.map(({ setting }) => setting.name));
  for (const setting of settings.values()) {
    const { name, value, references = [] } = setting;
    const isOfStore =
      isDatabaseName(name.replace(/PASSWORD$/, 'USER')) || PREFIXES.some((each) => name.startsWith(each));
    const isCredential = CREDENTIAL.test(name) && isOfStore;
    if (isCredential && !value.includes('${')) found.readerEnv[name] = value;
    if (covered.has(name) || /\{(bootstrap|amqp|closed|registry|http|port)\}|(?<!\$)\{[\w.]+\}$/.test(value)) continue;
    const isAddress =
      (hasRegistry && addRegistry(found, setting)) ||
      addAddress(found, setting, cwd) ||
      addHostAndPort(found, setting, settings, named);
    if (isAddress) for (const each of references) covered.add(each);
  }
  for (const name of variablesReadBy(words, cwd).filter((each) => !settings.has(each))) {
    if (hasRegistry) addRegistry(found, { name, value: '', origin: 'the script' });
  }
  addListeningPorts(found, settings, application);
  return found;
}

/** @throws {CheckSetupError} If a discovered database is not on loopback, because it may be production. */
export function requireLoopback(found: readonly DiscoveredDependency[]): void {
  const remote = found.filter(({ isLoopback }) => !isLoopback);
  if (remote.length === 0) return;
  const lines = remote.map(({ name, text, origin }) => {
    const meaning = meaningOf('DB', text);
    const hosts = meaning?.kind === 'database' && meaning.hosts.length > 0 ? ` (${meaning.hosts.join(', ')})` : '';
    return `${name} in ${origin} is a database that is not on this machine${hosts}.`;
  });
  throw new CheckSetupError(
    `${lines.join('\n')}\nIt may be production, so the service was not started. Replace the address with that of a test ` +
      `database: --dependency ${remote[0]!.name}=ADDRESS. If it is a test database, name it with the same flag.`,
  );
}

/** Spring connects to localhost if a client is on the class path and no address is set. */
function addSpringDefaults(settings: Map<string, Setting>, { libraries }: Application): void {
  const major = Number(/spring-boot-(\d)\.\d/.exec(libraries)?.[1] ?? 3);
  for (const { library, prefixes, addresses, prefixIn } of SPRING) {
    const has = (suffix: string): boolean => prefixes.some((prefix) => settings.has(`${prefix}_${suffix}`));
    if (addresses.some(has) || !(library.test(libraries) || has('PORT'))) continue;
    const name = `${prefixIn?.(major) ?? prefixes[0]}_HOST`;
    settings.set(name, { name, value: 'localhost', origin: "Spring's defaults" });
  }
}

function addRegistry(found: Discovered, setting: Setting): boolean {
  if (!REGISTRY.test(setting.name)) return false;
  // The service may also read such a variable itself.
  for (const name of [setting.name, ...(setting.references ?? [])])
    if (REGISTRY.test(name)) found.env[name] = '{registry}';
  noteIfFixed(found, setting, '{registry}');
  return true;
}

function addAddress(found: Discovered, setting: Setting, cwd: string): boolean {
  const { name, value, origin } = setting;
  const meaning = meaningOf(name, value);
  if (meaning === undefined || (meaning.kind === 'service' && origin === ENVIRONMENT)) return false;
  if (/\$\{/.test(value)) found.notes.push(`${name} in ${origin} refers to a variable that is not set.`);
  else if (meaning.kind === 'file')
    found.sqlite.push(...[resolve(cwd, meaning.path)].filter((path) => !found.sqlite.includes(path)));
  else if (meaning.kind === 'unproxied')
    found.notes.push(
      `The database in ${name} (${origin}) ${meaning.reason}, so mqlab can neither read nor interrupt it.`,
    );
  else if (meaning.kind === 'service' && !meaning.isLoopback) {
    found.notes.push(
      `${name} in ${origin} points to ${meaning.hosts[0]}, which the service may call. To use a stub, add --env ${name}={http}.`,
    );
  } else if (!(meaning.isLoopback && /(^|_)(TEST|SHADOW)_/.test(name) && found.dependencies.length > 0)) {
    found.dependencies.push({ name, text: value, origin, isLoopback: meaning.isLoopback });
    noteIfFixed(found, setting, `{${name}}`);
  }
  return true;
}

/** The address of the database whose host is in a setting, and the variables of that host and its port. */
export function hostAndPortIn(
  setting: Setting,
  settings: ReadonlyMap<string, Setting>,
): { text: string; variables: string[] } | undefined {
  const found: Additions = { dependencies: [], env: {}, notes: [] };
  addHostAndPort(found, setting, settings, []);
  return found.dependencies[0] && { text: found.dependencies[0].text, variables: Object.keys(found.env) };
}

function addHostAndPort(
  found: Additions,
  setting: Setting,
  settings: ReadonlyMap<string, Setting>,
  named: readonly string[],
): boolean {
  const { name: variable, value: host, origin } = setting;
  const [, prefix, separator] = /^(.+?)(_?)HOST(?:NAME)?$/.exec(variable) ?? [];
  if (prefix === undefined || !isDatabaseName(variable) || !/^[\w.:[\]-]+$/.test(host)) return false;
  const spring = SPRING.find((each) => each.prefixes.includes(prefix));
  const prefixes = spring === undefined || spring.prefixIn ? [prefix] : spring.prefixes;
  const sibling = (...suffixes: string[]): string | undefined =>
    prefixes.flatMap((each) => suffixes.map((suffix) => settings.get(each + separator + suffix)?.value)).find(Boolean);
  // Spring prefers a URL to the host and port.
  if (spring !== undefined && sibling('URL', 'URI') !== undefined) return true;
  const product = [prefix, sibling('CONNECTION', 'DIALECT', 'TYPE', 'ENGINE', 'DRIVER'), sibling('PORT')]
    .map((each) => productOf(each ?? ''))
    .find(Boolean);
  const port = sibling('PORT')?.match(/^\d+$/)?.[0] ?? product?.port;
  const isLoopback = isLoopbackHost(host);
  if (port === undefined && isLoopback) {
    found.notes.push(`${variable} in ${origin} has no port. Name the database with --dependency ${prefix}=HOST:PORT.`);
    return true;
  }
  const database = sibling('DATABASE', 'DB', 'DBNAME', 'NAME') ?? spring?.database;
  const address = `${/^[^[]*:/.test(host) ? `[${host}]` : host}${port === undefined ? '' : `:${port}`}`;
  const text =
    product === undefined
      ? address
      : `${product.scheme}://${address}${database ? `/${encodeURIComponent(database)}` : ''}`;
  const wanted = spring === undefined ? prefix : prefix.replace(/.*_/, '');
  const fallback = `${wanted}_SERVER`;
  // The name must not replace another setting. The user's own address for this database is not another setting.
  const isTaken = settings.has(wanted) && (!named.includes(wanted) || named.includes(fallback));
  const name = isTaken ? fallback : wanted;
  if (found.dependencies.some((each) => each.name === name)) return true;
  found.dependencies.push({ name, text, origin, isLoopback });
  found.env[variable] = `{${name}.host}`;
  for (const each of prefixes) {
    if (spring !== undefined) found.env[`${each}_HOST`] = `{${name}.host}`;
    found.env[`${each}${separator}PORT`] = `{${name}.port}`;
  }
  noteIfFixed(found, setting, `{${name}.host}`);
  return true;
}

/** Two instances run at once, so neither can have a fixed port. */
function addListeningPorts(
  { env }: Discovered,
  settings: ReadonlyMap<string, Setting>,
  { libraries }: Application,
): void {
  const isConfigured = (name: string): boolean => (settings.get(name)?.origin ?? ENVIRONMENT) !== ENVIRONMENT;
  const hasServer =
    /spring/.test(libraries) &&
    /tomcat-embed-core|jetty-server|undertow-core|reactor-netty-http|spring-boot-starter-web/.test(libraries);
  const isQuarkus = /quarkus/.test(libraries) || [...settings.keys()].some((name) => name.startsWith('QUARKUS_'));
  const name = isQuarkus
    ? 'QUARKUS_HTTP_PORT'
    : hasServer
      ? 'SERVER_PORT'
      : ['SERVER_PORT', 'PORT', 'HTTP_PORT', 'APP_PORT'].find(isConfigured);
  // Go programs often have an address there, such as `:8080`.
  if (name !== undefined) env[name] = `${/^[\w.]*:(?=\d+$)/.exec(settings.get(name)?.value ?? '')?.[0] ?? ''}{port}`;
  if (isConfigured('MANAGEMENT_SERVER_PORT')) env.MANAGEMENT_SERVER_PORT = '0';
}

function noteIfFixed({ notes }: Additions, { name, origin, isFixed }: Setting, placeholder: string): void {
  if (isFixed)
    notes.push(`${name} is set in ${origin}, which a variable does not override. Write ${placeholder} there.`);
}
