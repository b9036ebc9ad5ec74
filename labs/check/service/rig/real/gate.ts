/**
 * The gate that every start of a service passes: mqlab never hands a service the address of a real broker.
 *
 * It overrides each variable with such an address, and then reads the configuration again. Whatever still leads to a
 * broker stops the check. Invariants: no connection is opened, and no message contains a value.
 * `mail-gate.ts` and `store-gate.ts` do the same for mail servers and stores.
 */

import { once } from 'node:events';
import { createServer } from 'node:net';
import { groupBy } from '@mqlab/core/support/lists.ts';
import { DEFAULT_PORTS, KnownBrokers } from '../../discovery/brokers/known.ts';
import { CLOSED, mentionsIn, PROXIES } from '../../discovery/brokers/mentions.ts';
import {
  defaultVariables,
  hintOf,
  overridesOf,
  type Redirect,
  redirectsOf,
  stemOf,
} from '../../discovery/brokers/redirects.ts';
import {
  dependencyProblem,
  fixedProblem,
  givenProblem,
  portProblem,
  redirectedLine,
} from '../../discovery/brokers/sentences.ts';
import { argumentsOf, type Candidate, candidatesOf, settingsInFile } from '../../discovery/brokers/sources.ts';
import { projectsAround } from '../../discovery/compose/surroundings.ts';
import { readConfiguration } from '../../discovery/configuration.ts';
import { envFilesOf } from '../../discovery/env-files.ts';
import { mailSettingsInCode } from '../../discovery/mail/code.ts';
import { declaredProblem, isMailDependency } from '../../discovery/mail/servers.ts';
import { directoriesOf, ENVIRONMENT, wordsOf } from '../../discovery/variables.ts';
import { isIsolated } from '../../isolation/availability.ts';
import { CheckSetupError } from '../../result.ts';
import { uses } from '../environment.ts';
import { outsideCommandsOf, type Service, type Settings } from '../setup.ts';
import { harmlessIfVacant, type Inspection, type Problem } from './inspection.ts';
import { inspectMail } from './mail-gate.ts';
import { offLimitsOf, replacedIn } from './replaced.ts';
import { commandProblems, inspectStores } from './store-gate.ts';

type Variables = Readonly<Record<string, string>>;
type Program = Pick<Service, 'command' | 'cwd' | 'env' | 'templates'>;

interface Findings extends Required<Pick<Settings, 'offLimits'>> {
  readonly services: readonly Inspection[];
  readonly commands: Inspection;
  readonly producer: Inspection | undefined;
  readonly problems: readonly Problem[];
  /** Those that isolation makes harmless. */
  readonly contained: readonly Problem[];
}

interface Reading {
  readonly candidates: readonly Candidate[];
  /** The values in files, also those that a variable overrides. */
  readonly written: readonly Candidate[];
  readonly redirects: readonly Redirect[];
  readonly notes: readonly string[];
}

const PROBLEMS_SHOWN = 8;

/**
 * The settings with which the services and the user's commands may be started.
 * @throws CheckSetupError if a service could still reach a real broker.
 */
export async function passGate(
  settings: Settings,
  inherited: NodeJS.ProcessEnv = process.env,
  isVacant: (port: number) => Promise<boolean> = canListenOn,
): Promise<Settings> {
  const { services, commands, producer, problems, offLimits } = inspectAll(settings, inherited);
  const open: Problem[] = [];
  for (const problem of problems) {
    if (problem.unlessVacant === undefined) open.push(problem);
    for (const port of problem.unlessVacant ?? []) if (!(await isVacant(port))) open.push(problem);
  }
  refuse(open, settings);
  const { unnamed } = settings;
  const isReplaced = (name: string): boolean =>
    services.every(({ replaced }) =>
      replaced.some(({ setting }) => [name, `${name}_PORT`, `${name}PORT`].includes(setting.name)),
    );
  return {
    ...settings,
    offLimits,
    ...(unnamed && { unnamed: { ...unnamed, servers: unnamed.servers.filter((name) => !isReplaced(name)) } }),
    env: commands.env,
    ...(producer && { producer: { ...settings.producer!, env: producer.env } }),
    services: settings.services.map((service, at) => ({ ...service, env: services[at]!.env })),
  };
}

/**
 * One sentence for each thing that the gate will replace.
 * @throws CheckSetupError if the gate is certain to refuse.
 */
export function previewGate(settings: Settings, inherited: NodeJS.ProcessEnv = process.env): string[] {
  const { services, problems, contained } = inspectAll(settings, inherited);
  const isCertain = ({ unlessVacant }: Problem): boolean => unlessVacant === undefined;
  refuse(problems.filter(isCertain), settings);
  return [
    ...new Set([...services.flatMap(({ found }) => found), ...contained.filter(isCertain).map(({ text }) => text)]),
  ];
}

function inspectAll(settings: Settings, inherited: NodeJS.ProcessEnv): Findings {
  const { cwd, env = {}, send, dependencies } = settings;
  const directories = new Set([cwd, ...settings.services.map((each) => each.cwd)]);
  const projects = [...directories].flatMap((each) => projectsAround(each, { ...inherited, ...env }));
  const known = new KnownBrokers(settings, projects);
  const services = settings.services.map((service) => inspectEverywhere(service, settings, inherited, known));
  // The user's other commands may name the test broker or another database themselves, but `--send` may be the producer under test.
  const commands = inspect({ command: send ?? [], cwd, env }, settings, inherited, known, false);
  const producer =
    settings.producer && inspectEverywhere({ ...settings.producer, env: services[0]!.env }, settings, inherited, known);
  const sent = redirectsOf(
    argumentsOf(wordsOf(send ?? [], cwd), {
      ...inherited,
      ...defaultVariables(settings.brokerDefinition.address),
      ...commands.env,
    }),
    known,
  );
  const ofDependencies = dependencies.flatMap(({ name, text, product, addresses }) => {
    const byAddress = product === '' ? [...addresses.map((each) => known.at(each, true)), hintOf(name)] : [];
    const broker = [mentionsIn(text, known, true)[0]?.broker, ...byAddress].find(Boolean);
    return broker === undefined ? [] : { text: dependencyProblem(name, broker, known.own) };
  });
  const problems: Problem[] = [
    ...ofDependencies,
    ...dependencies
      .filter(isMailDependency)
      .flatMap((each) => declaredProblem(each, settings.ignore) ?? [])
      .map(mailProblem),
    ...services.flatMap((each) => each.problems),
    ...(producer?.problems ?? []).map((each) => ({ ...each, text: `--capture: ${each.text}` })),
    ...[send ?? [], ...outsideCommandsOf(settings)].flat().flatMap((command) => {
      const program = { command, cwd, env: { ...inherited, ...proxiedIn(settings), ...env } };
      return commandProblems(envFilesOf(wordsOf(command, cwd), program), settings, known);
    }),
    ...sent.map((each) => ({
      text: fixedProblem({ ...each, setting: { ...each.setting, origin: '--send' } }, known.own),
      isDirect: true,
    })),
  ];
  const contained = isIsolated(settings) ? problems.filter((each) => isContainable(each, settings)) : [];
  const replaced = [...services, producer].flatMap((each) => each?.replaced ?? []);
  return {
    ...{ services, commands, producer, contained },
    problems: problems.filter((each) => !contained.includes(each)),
    offLimits: offLimitsOf(replaced, settings, known),
  };
}

/** A command such as `--reset` is not isolated, and may read the service's configuration. */
function isContainable({ isDirect = false }: Problem, settings: Settings): boolean {
  return isDirect && outsideCommandsOf(settings).length === 0;
}

/** After `cd`, a program reads the files of that directory. */
function inspectEverywhere(
  program: Program,
  settings: Settings,
  inherited: NodeJS.ProcessEnv,
  known: KnownBrokers,
): Inspection {
  return directoriesOf(program).reduce<Inspection>(
    ({ env, found, problems, replaced }, cwd) => {
      const next = inspect({ ...program, cwd, env }, settings, inherited, known);
      return {
        env: next.env,
        found: [...found, ...next.found],
        problems: [...problems, ...next.problems],
        replaced: [...replaced, ...next.replaced],
      };
    },
    { env: program.env, found: [], problems: [], replaced: [] },
  );
}

function inspect(
  program: Program,
  settings: Settings,
  inherited: NodeJS.ProcessEnv,
  known: KnownBrokers,
  hasStores = true,
): Inspection {
  const { command, cwd, env: given, templates = {} } = program;
  const proxied = proxiedIn(settings);
  const read = (variables: Variables): Reading => {
    const started = { command, cwd, env: { ...inherited, ...proxied, ...variables } };
    const inTemplates = Object.entries(templates).flatMap(([name, text]) =>
      settingsInFile(`the template ${name}`, text),
    );
    const configuration = readConfiguration(started);
    const notes = configuration.commandFiles.flatMap(({ note }) => note ?? []);
    const candidates = [...candidatesOf(started, configuration), ...inTemplates];
    for (const { broker, scheme, isApi, addresses } of candidates.flatMap(({ value }) => mentionsIn(value, known)))
      if (scheme !== '' && !isApi) for (const address of addresses) known.learn(broker, address);
    const written = [...configuration.envFiles, ...configuration.application.written];
    return { candidates, written, redirects: redirectsOf(candidates, known), notes };
  };
  const before = read(given);
  const defaults = defaultVariables(settings.brokerDefinition.address);
  const isGiven = ({ setting }: Redirect): boolean => Object.hasOwn(given, setting.name);
  const overrides = overridesOf(before.redirects).filter(
    (each) => isGiven(each) || defaults[each.setting.name] !== each.value,
  );
  const env = { ...given, ...Object.fromEntries(overrides.map(({ setting, value }) => [setting.name, value])) };
  const after = before.redirects.length === 0 ? before : read({ ...defaults, ...env });
  // The user has asked for that address, so a closed port would only hide the mistake.
  const contradicted = overrides.filter((each) => isGiven(each) && each.value.includes(`{${CLOSED}`));
  const lone = loneHosts(program, after.candidates, known);
  const configured = before.candidates.filter(({ value }) => value !== '');
  const inCode = mailSettingsInCode(wordsOf(command, cwd), { command, cwd, env: { ...inherited, ...given } }).filter(
    ({ name, isFixed }) => isFixed || !configured.some((each) => each.name === name),
  );
  const mail = inspectMail(
    [...configured, ...inCode, ...before.candidates.filter(({ value }) => value === '')],
    given,
    settings,
  );
  const lines = groupBy(
    overrides.filter(({ setting }) => setting.value !== ''),
    (each) => `${each.broker} ${isGiven(each)} ${each.setting.origin} ${each.value.includes(`{${CLOSED}`)}`,
  );
  const ports = Object.fromEntries(lone.map(({ port }) => [port, `{${PROXIES[known.own]}.port}`]));
  const exported = Object.entries(inherited).map(([name, value = '']) => ({ name, value, origin: ENVIRONMENT }));
  const originals = [...configured, ...before.written, ...inCode, ...exported];
  const set = { ...defaults, ...proxied, ...env, ...mail.env };
  const stores = hasStores
    ? inspectStores({ candidates: configured, env: set, replaced: replacedIn(originals, set), cwd }, settings, known)
    : { env: {}, found: [], problems: [] };
  const ofBrokers = before.redirects.flatMap(({ setting, addresses, broker }) =>
    addresses.map((address) => ({ setting, address, placeholder: broker === known.own ? PROXIES[broker] : CLOSED })),
  );
  return {
    env: { ...ports, ...env, ...mail.env, ...stores.env },
    replaced: [...replacedIn(originals, { ...set, ...stores.env }), ...ofBrokers],
    found: [...lines.values()]
      .map((group) => redirectedLine(group, isGiven(group[0]!), known.own))
      .concat(before.notes, mail.found, stores.found),
    problems: [
      ...mail.problems.map((text) => ({ ...mailProblem(text), isDirect: true })),
      ...stores.problems,
      ...contradicted.map((each) => ({ text: givenProblem(each, known.own) })),
      ...after.redirects
        .filter(({ setting }) => setting.value !== '')
        .map((each) => ({ text: fixedProblem(each, known.own), isDirect: true, unlessVacant: harmlessIfVacant(each) })),
      ...lone.map(({ host, port }) => ({
        text: portProblem(host, port, known.own),
        isDirect: true,
        unlessVacant: [DEFAULT_PORTS[known.own]],
      })),
    ],
  };
}

function proxiedIn({ dependencies }: Settings): Variables {
  return Object.fromEntries(dependencies.map(({ name }) => [name, `{${name}}`]));
}

function mailProblem(text: string): Problem {
  return { text, risk: 'send real mail' };
}

/** With only the proxy's host, a service that does not read the port reaches the broker's default port on loopback. */
function loneHosts(
  { command, env, templates }: Program,
  candidates: readonly Candidate[],
  known: KnownBrokers,
): { host: string; port: string }[] {
  const [host, port] = ['host', 'port'].map((part) => `{${PROXIES[known.own]}.${part}}`) as [string, string];
  if (known.isServed({ host: 'localhost', port: DEFAULT_PORTS[known.own] })) return [];
  // The user has said where the service reads the port.
  const isPortGiven = uses(port.slice(1, -1), { command, env, templates });
  const stems = candidates.filter(({ value }) => value === port).map(({ name }) => stemOf(name));
  return candidates
    .filter(
      ({ name, value, isFixed }) =>
        value === host && !stems.includes(stemOf(name)) && !(isPortGiven && (isFixed || env[name] === host)),
    )
    .map(({ name }) => ({
      host: name,
      port: `${name}_PORT`.replace(/(HOST(_?NAME)?|SERVER|ADDR(ESS)?)S?_PORT$/i, 'PORT'),
    }));
}

/** Tells whether a port is vacant without a connection, which would reach the broker. */
async function canListenOn(port: number): Promise<boolean> {
  // On macOS, a specific address can be bound beside the wildcard.
  for (const host of ['127.0.0.1', '::1', ...(process.platform === 'linux' ? [] : ['0.0.0.0', '::'])]) {
    const server = createServer();
    const code = await once(server.listen(port, host), 'listening').then(
      () => once(server.close(), 'close').then(() => ''),
      (error: NodeJS.ErrnoException) => error.code ?? '',
    );
    if (code === 'EADDRINUSE' || code === 'EACCES') return false;
  }
  return true;
}

function refuse(problems: readonly Problem[], settings: Settings): void {
  if (problems.length === 0) return;
  const lines = [...new Set(problems.map(({ text }) => text))].slice(0, PROBLEMS_SHOWN);
  const risks = new Set(problems.map(({ risk = 'reach a real broker' }) => risk));
  if (settings.isolate === false && problems.every((each) => isContainable(each, settings)))
    lines.push('If the service does not use that address, remove --isolate false, so that isolation blocks it.');
  throw new CheckSetupError(
    [...lines, `The service was not started, because it could ${[...risks].join(' or ')}.`].join('\n'),
  );
}
