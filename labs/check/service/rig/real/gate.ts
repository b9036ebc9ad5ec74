/**
 * The gate that every start of a service passes: mqlab never hands a service the address of a real broker.
 *
 * It overrides each variable with such an address, and then reads the configuration again. Whatever still leads to a
 * broker stops the check. Invariants: no connection is opened, and no message contains a value.
 * `mail-gate.ts` does the same for mail servers.
 */

import { once } from 'node:events';
import { createServer } from 'node:net';
import { DEFAULT_PORTS, isLocalHost, KnownBrokers } from '../../discovery/brokers/known.ts';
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
import { mailSettingsInCode } from '../../discovery/mail/code.ts';
import { declaredProblem, isMailDependency } from '../../discovery/mail/servers.ts';
import { directoriesOf, wordsOf } from '../../discovery/variables.ts';
import { groupBy } from '../../group-by.ts';
import { CheckSetupError } from '../../result.ts';
import { uses } from '../environment.ts';
import type { Service, Settings } from '../setup.ts';
import { inspectMail } from './mail-gate.ts';

type Variables = Readonly<Record<string, string>>;
type Program = Pick<Service, 'command' | 'cwd' | 'env' | 'templates'>;

interface Problem {
  readonly text: string;
  readonly isMail?: boolean;
  /** It is harmless while no server has these ports of this machine. */
  readonly unlessVacant?: readonly number[] | undefined;
}

interface Inspection {
  /** The program's variables, with the overrides. */
  readonly env: Variables;
  readonly found: readonly string[];
  readonly problems: readonly Problem[];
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
  const { services, commands, producer, problems } = inspectAll(settings, inherited);
  const open: Problem[] = [];
  for (const problem of problems) {
    if (problem.unlessVacant === undefined) open.push(problem);
    for (const port of problem.unlessVacant ?? []) if (!(await isVacant(port))) open.push(problem);
  }
  refuse(open);
  return {
    ...settings,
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
  const { services, problems } = inspectAll(settings, inherited);
  refuse(problems.filter(({ unlessVacant }) => unlessVacant === undefined));
  return [...new Set(services.flatMap(({ found }) => found))];
}

function inspectAll(
  settings: Settings,
  inherited: NodeJS.ProcessEnv,
): { services: Inspection[]; commands: Inspection; producer: Inspection | undefined; problems: Problem[] } {
  const { cwd, env = {}, send, dependencies } = settings;
  const directories = new Set([cwd, ...settings.services.map((each) => each.cwd)]);
  const projects = [...directories].flatMap((each) => projectsAround(each, { ...inherited, ...env }));
  const known = new KnownBrokers(settings, projects);
  const services = settings.services.map((service) => inspectEverywhere(service, settings, inherited, known));
  // The user's other commands may name the test broker themselves, but `--send` may be the producer under test.
  const commands = inspect({ command: send ?? [], cwd, env }, settings, inherited, known);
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
  const problems = [
    ...ofDependencies,
    ...dependencies
      .filter(isMailDependency)
      .flatMap((each) => declaredProblem(each, settings.ignore) ?? [])
      .map(mailProblem),
    ...services.flatMap((each) => each.problems),
    ...(producer?.problems ?? []).map((each) => ({ ...each, text: `--capture: ${each.text}` })),
    ...sent.map((each) => ({
      text: fixedProblem({ ...each, setting: { ...each.setting, origin: '--send' } }, known.own),
    })),
  ];
  return { services, commands, producer, problems };
}

/** After `cd`, a program reads the files of that directory. */
function inspectEverywhere(
  program: Program,
  settings: Settings,
  inherited: NodeJS.ProcessEnv,
  known: KnownBrokers,
): Inspection {
  return directoriesOf(program).reduce<Inspection>(
    ({ env, found, problems }, cwd) => {
      const next = inspect({ ...program, cwd, env }, settings, inherited, known);
      return { env: next.env, found: [...found, ...next.found], problems: [...problems, ...next.problems] };
    },
    { env: program.env, found: [], problems: [] },
  );
}

function inspect(program: Program, settings: Settings, inherited: NodeJS.ProcessEnv, known: KnownBrokers): Inspection {
  const { command, cwd, env: given, templates = {} } = program;
  const proxied = Object.fromEntries(settings.dependencies.map(({ name }) => [name, `{${name}}`]));
  const read = (variables: Variables): { candidates: Candidate[]; redirects: Redirect[]; notes: string[] } => {
    const started = { command, cwd, env: { ...inherited, ...proxied, ...variables } };
    const inTemplates = Object.entries(templates).flatMap(([name, text]) =>
      settingsInFile(`the template ${name}`, text),
    );
    const configuration = readConfiguration(started);
    const notes = configuration.commandFiles.flatMap(({ note }) => note ?? []);
    const candidates = [...candidatesOf(started, configuration), ...inTemplates];
    for (const { broker, scheme, isApi, addresses } of candidates.flatMap(({ value }) => mentionsIn(value, known)))
      if (scheme !== '' && !isApi) for (const address of addresses) known.learn(broker, address);
    return { candidates, redirects: redirectsOf(candidates, known), notes };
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
  return {
    env: { ...Object.fromEntries(lone.map(({ port }) => [port, `{${PROXIES[known.own]}.port}`])), ...env, ...mail.env },
    found: [...lines.values()]
      .map((group) => redirectedLine(group, isGiven(group[0]!), known.own))
      .concat(before.notes, mail.found),
    problems: [
      ...mail.problems.map(mailProblem),
      ...contradicted.map((each) => ({ text: givenProblem(each, known.own) })),
      ...after.redirects
        .filter(({ setting }) => setting.value !== '')
        .map((each) => ({ text: fixedProblem(each, known.own), unlessVacant: harmlessIfVacant(each) })),
      ...lone.map(({ host, port }) => ({
        text: portProblem(host, port, known.own),
        unlessVacant: [DEFAULT_PORTS[known.own]],
      })),
    ],
  };
}

function mailProblem(text: string): Problem {
  return { text, isMail: true };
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

/** Such a file often has a default for development, which the environment overrides. */
function harmlessIfVacant({ setting, addresses }: Redirect): number[] | undefined {
  const isLocal = addresses.length > 0 && addresses.every(({ host }) => isLocalHost(host));
  return (setting as Candidate).isUncertain && isLocal ? addresses.map(({ port }) => port) : undefined;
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

function refuse(problems: readonly Problem[]): void {
  const lines = [...new Set(problems.map(({ text }) => text))].slice(0, PROBLEMS_SHOWN);
  const risk = problems.every(({ isMail }) => isMail) ? 'send real mail' : 'reach a real broker';
  if (lines.length > 0)
    throw new CheckSetupError([...lines, `The service was not started, because it could ${risk}.`].join('\n'));
}
