/**
 * Adds what a Compose project says about the service to the options of `--init`.
 *
 * Invariants: no connection is opened, and no engine is needed. Flags and exported variables take precedence.
 */

import { relative, resolve } from 'node:path';
import { addressText } from '@mqlab/core/ports/address.ts';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { isDatabaseName } from '../discovery/addresses.ts';
import { problemOf } from '../discovery/compose/interpolate.ts';
import { Network } from '../discovery/compose/network.ts';
import { readProject, withService } from '../discovery/compose/project.ts';
import { productIn, roleOf, serviceNamed, serviceOf } from '../discovery/compose/roles.ts';
import { requireKnownSettings, selectProject } from '../discovery/compose/selection.ts';
import type { ComposeService } from '../discovery/compose/service.ts';
import { Translation } from '../discovery/compose/translation.ts';
import { type Discovered, discoverDependencies, requireLoopback } from '../discovery/discover.ts';
import { mailMentionsIn } from '../discovery/mail/mentions.ts';
import { replacedLine } from '../discovery/mail/servers.ts';
import { ENVIRONMENT, wordsOf } from '../discovery/variables.ts';
import type { SecretsOrigin, ServiceCheck } from '../options.ts';
import { CheckSetupError } from '../result.ts';
import { parseDependency } from '../stores/address.ts';
import { SERVERS } from '../stores/list.ts';
import { otherBrokerOf, pointAtProxy } from './compose-broker.ts';

/** These describe the image, and would break a process on the host. */
const OF_IMAGE = /^(PATH|HOME|HOSTNAME|PWD|TMPDIR|JAVA_HOME|CLASSPATH|PYTHONPATH|NODE_PATH|GOPATH|LD_\w+)$/;
const CONTAINER_PATH = /(^|[=:]|:\/\/\/?)\/(app|code|config|data|etc|home|mnt|opt|run|srv|usr|var)(\/|$)/;
/** `8080`, `:8080`, or ASP.NET's `http://+:80;http://+:81`. */
const LISTEN_ADDRESS = /^(?:(?:https?:\/\/)?(?:0\.0\.0\.0|[+*])?:)?([1-9]\d*)(?:$|;http)/;
const OWN_PORT = /^((SERVER|(QUARKUS_)?HTTP|APP)_)?PORT$/;

interface ComposeChoice {
  /** Default: the standard files. */
  readonly files?: readonly string[] | undefined;
  readonly service?: string | undefined;
}

export interface Composed {
  readonly options: ServiceCheck;
  /** The files, for messages. */
  readonly title: string;
  /** Sentences without passwords. */
  readonly found: readonly string[];
  /** The line of `found` with a command. It has only names, so masking a password that equals one would reveal it. */
  readonly startLine: string;
  readonly dotenv: Readonly<Record<string, string>>;
  /** The values of the service's variables that come from an env file or the environment. */
  readonly outsideValues: readonly string[];
  /** Selects the same service again. */
  readonly origin: SecretsOrigin;
}

/**
 * Undefined if there is no Compose file, or if it adds nothing.
 * @throws CheckSetupError with everything that is missing.
 */
export async function fromCompose(
  options: ServiceCheck,
  choice: ComposeChoice,
  exported: NodeJS.ProcessEnv = process.env,
): Promise<Composed | undefined> {
  const { command = [] } = options;
  const cwd = resolve(options.cwd ?? '.');
  const selection = selectProject(cwd, exported, choice.files);
  if (selection === undefined && choice.service === undefined) return undefined;
  if (selection === undefined)
    throw new CheckSetupError('--compose-service: found no Compose file. Name it with --compose FILE.');
  requireKnownSettings(selection, exported);
  const selected = readProject(selection);
  const { title, dotenv } = selected;
  if (selected.services.length + selected.inactive.length === 0)
    throw new CheckSetupError(`${title}: expected a Compose file with "services".`);
  const service =
    choice.service === undefined
      ? serviceOf(selected, wordsOf(command, cwd), cwd)
      : serviceNamed(selected, choice.service);
  const project = service === undefined ? selected : withService(selected, service);
  const given = { ...options.env, ...options.dependencies };
  const { env: own, notes, problems } = variablesOf(service, given, exported);
  failWith(title, problems);
  if (project !== selected)
    notes.push(`${service!.name} is in an inactive profile. As in Compose, choosing it activates its profiles.`);
  // The service's own files can name containers too, as Spring's application-docker.yml does.
  const discoverWith = (chosen: ServiceCheck): Promise<Discovered> =>
    discoverDependencies({
      command,
      cwd,
      env: { ...exported, ...own, ...given },
      named: Object.keys(options.dependencies ?? {}),
      options: chosen,
      projects: [project],
    });
  const asGiven = await discoverWith(options);
  const other = otherBrokerOf(options, project, asGiven.brokers, own);
  const chosen = other ? { ...options, broker: other.options.forms[0]! } : options;
  if (other)
    notes.push(
      `${other.name} is the only broker of the service. The check starts its own, and does not use the container.`,
    );
  const { brokers } = other ? await discoverWith(chosen) : asGiven;
  notes.push(...pointAtProxy(own, brokers, chosen, given), ...pointAtMailStub(own, title));
  const discovered = await discoverWith(chosen);
  const network = new Network(project, service);
  const translation = new Translation(network, own);
  const { env, dependencies, needed } = translation;
  for (const each of discovered.dependencies) {
    const { name, text, origin } = each;
    const parts = Object.entries(discovered.env).filter(([, value]) => value.startsWith(`{${name}.`));
    if (Object.hasOwn(given, name) || translation.addDependency(name, text)) {
      Object.assign(env, Object.fromEntries(parts));
      const set = parts.filter(([variable]) => Object.hasOwn(own, variable));
      if (set.length === 1 && !set[0]![0].startsWith('SPRING_')) translation.noteMissingPort(set[0]![0], name);
    } else if (origin === ENVIRONMENT && Object.hasOwn(own, parts[0]?.[0] ?? name))
      requireLoopback([{ ...each, origin: title }]);
  }
  for (const name of Object.keys(own)) {
    translation.translate(name);
    // The registry can be in another project, so the name of the variable counts too.
    const placeholder = discovered.env[name] ?? '';
    if (placeholder === '{registry}' && !env[name]?.includes('{')) env[name] = placeholder;
  }
  failWith(title, translation.problems);
  if (service === undefined && Object.keys({ ...dependencies, ...env }).length === 0 && !other) return undefined;
  if (service !== undefined) notes.push(...freeOwnPort(service, env));
  if (service !== undefined && options.dependencies === undefined) {
    const found = discovered.dependencies.filter(({ isLoopback }) => isLoopback);
    const reached = found.map(({ name, text }) => network.serviceBehind(parseDependency(name, text).address)?.name);
    notes.push(...unusedDatabases(service, network, [...needed, ...reached]));
  }
  const optional = [...translation.mentioned].filter((name) => !needed.has(name) && name !== service?.name);
  if (optional.length > 0)
    notes.push(`The service also has the address of ${optional.join(', ')}. Start the containers that it needs.`);
  for (const [name, text] of Object.entries(dependencies)) {
    const { product, user } = parseDependency(name, text);
    if (
      SERVERS.some((each) => each.name === product && each.needsUser) &&
      !user &&
      !Object.keys(discovered.readerEnv).some((each) => /USER/.test(each))
    )
      notes.push(
        `${name} has no user. mqlab reads that database too, so add --reader ${name}=URL with a user, a password and a database.`,
      );
  }

  const files = choice.files === undefined ? [] : selection.paths.flatMap((path) => ['-f', relative(cwd, path)]);
  const start = ['docker', 'compose', ...files, 'up', '-d', ...needed].map(shellWord).join(' ');
  const startLine = `The check needs containers, and writes test data to them. Start them with: ${start}`;
  const found = [
    ...(service === undefined ? [] : [`The environment of the service ${service.name} in ${title}.`]),
    ...Object.entries(dependencies).map(
      ([name, text]) => `${name} at ${addressText(parseDependency(name, text).address)}, according to ${title}.`,
    ),
    ...(needed.size === 0 ? [] : [startLine]),
    ...notes,
    ...translation.notes,
  ];
  const added = Object.entries({
    dependencies: { ...dependencies, ...options.dependencies },
    env: { ...env, ...options.env },
  });
  return {
    options: { ...chosen, ...Object.fromEntries(added.filter(([, each]) => Object.keys(each).length > 0)) },
    title,
    startLine,
    found,
    dotenv,
    outsideValues: service?.outsideValues() ?? [],
    origin: {
      ...((choice.files || !service) && { compose: selection.paths.map((path) => relative(cwd, path)) }),
      ...(service && { service: service.name }),
    },
  };
}

function variablesOf(
  service: ComposeService | undefined,
  given: object,
  exported: NodeJS.ProcessEnv,
): { env: Record<string, string>; notes: string[]; problems: string[] } {
  const env: Record<string, string> = {};
  const notes: string[] = [];
  const problems: string[] = [];
  for (const [name, value] of service?.environment() ?? []) {
    if (Object.hasOwn(given, name) || OF_IMAGE.test(name)) continue;
    if (value === undefined) notes.push(`Compose passes ${name} on from the environment, where it is not set.`);
    else if (!/^[A-Za-z_][\w.-]*$/.test(name))
      notes.push(
        `The variable that starts with "${/^[\w.-]*./s.exec(name)}" is left out, because its name is invalid.`,
      );
    else if ((exported[name] ?? value.text) !== value.text)
      notes.push(`${name} is exported in this shell, so its value in Compose is not used.`);
    else {
      env[name] = value.text;
      // Compose only warns of an unset variable, and many are optional. A part of an address or a login is not.
      const isNeeded = value.error || value.text.includes('://') || isDatabaseName(name.replace(/PASSWORD$/i, 'USER'));
      if (problemOf(value)) (isNeeded ? problems : notes).push(`${name} of ${service!.name} ${problemOf(value)}.`);
      if (CONTAINER_PATH.test(value.text))
        notes.push(`${name} may be a path in the container. Replace it with one on this machine.`);
      if (/SECURITY.?PROTOCOL$/i.test(name) && /SASL|SSL/i.test(value.text))
        notes.push(`The broker of the check has no TLS or SASL. Set ${name} to PLAINTEXT.`);
    }
  }
  return { env, notes, problems };
}

/** Returns a note for each mail server. */
function pointAtMailStub(own: Record<string, string>, origin: string): string[] {
  const mentions = mailMentionsIn(Object.entries(own).map(([name, value]) => ({ name, value, origin })));
  Object.assign(own, ...mentions.map(({ env }) => env));
  return mentions.map(({ setting }) => replacedLine(`${setting.name} in ${origin}`));
}

/** Two instances run at once, and unlike containers they share their ports. Returns notes on the ports that stay fixed. */
function freeOwnPort(service: ComposeService, env: Record<string, string>): string[] {
  const targets = service.ports().ports.map(({ target }) => String(target));
  const portIn = (name: string): string => LISTEN_ADDRESS.exec(env[name]!)?.[1] ?? '';
  const isOwn = (name: string): boolean =>
    env[name]!.includes(':') ||
    (/PORTS?$/i.test(name) && targets.includes(portIn(name)) && !Object.hasOwn(env, name.replace(/PORTS?$/i, 'HOST')));
  const numeric = Object.keys(env).filter(portIn);
  const names = [...new Set([...numeric.filter((name) => OWN_PORT.test(name)), ...numeric.filter(isOwn)])];
  const ports = names.map(portIn);
  return names.flatMap((name, at) => {
    if (ports[at] !== ports[0])
      return `${name} is a fixed port, so two instances cannot run together. Use port 0 if the service allows it.`;
    env[name] = env[name]!.replace(/\d+(?=;|$)/, '{port}').replace(/\d+(?=;|$)/g, '0');
    return [];
  });
}

/** Notes on the databases in `depends_on` that no setting points to. Their addresses may be in the code. */
function unusedDatabases(service: ComposeService, network: Network, used: readonly (string | undefined)[]): string[] {
  return [...new Set(service.list('depends_on'))].flatMap((host) => {
    const database = network.serviceAt(host);
    if (database === undefined || roleOf(database) !== 'database' || used.includes(database.name)) return [];
    const port = network.defaultPort(host);
    const published = port === undefined ? '' : network.published({ host, port });
    const scheme = productIn(database)?.scheme;
    const address =
      typeof published === 'string' ? 'ADDRESS' : `${scheme ? `${scheme}://` : ''}${addressText(published)}`;
    return `${service.name} depends on ${host}, but mqlab found no setting with its address. If the service uses it, add --dependency NAME=${address}.`;
  });
}

function failWith(title: string, problems: readonly string[]): void {
  if (problems.length > 0) throw new CheckSetupError(problems.map((each) => `${title}: ${each}`).join('\n'));
}
