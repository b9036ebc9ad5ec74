/**
 * Recognizes the service's framework before it starts, and applies `--task` to the other options.
 *
 * Invariant: without `--task`, a message is sent as the user wrote it.
 */
import { resolve } from 'node:path';
import { attempt } from '@mqlab/core/support/errors.ts';
import { namesIn, readHeadIfAny } from '../discovery/text-file.ts';
import { scriptsOf, wordsOf } from '../discovery/variables.ts';
import type { Envelope, Framework, Transport } from '../frameworks/framework.ts';
import { FRAMEWORKS, frameworkNamed, transportOf } from '../frameworks/list.ts';
import type { ServiceCheck, StepOptions } from '../options.ts';
import type { BrokerFacts } from '../rig/broker-facts.ts';
import { uses } from '../rig/environment.ts';
import { names } from '../rig/expectations.ts';
import type { Service, Step } from '../rig/setup.ts';
import { exampleMessageOf, hasArguments, missingTaskText } from '../rig/tasks.ts';
import { SERVERS } from '../stores/list.ts';
import { fail } from './option-types.ts';

const PROJECT_FILE = /^(package\.json|pyproject\.toml|Pipfile|setup\.(py|cfg)|requirements.*\.(txt|in))$/;
const COMMENT_OR_INSTALL = /^\s*#|\s(install|add)\s/;
/** With any of these, the user may have written the envelope, or the worker may have a consumer for plain messages. */
const OWN_MESSAGES = ['send', 'message', 'sequence', 'input', 'schema', 'encode', 'headers', 'queue', 'topic'] as const;

/** The options with `framework` filled in, and with the topic or the default message that follows from a task. */
export function withFramework(options: ServiceCheck, services: readonly Service[], broker: BrokerFacts): ServiceCheck {
  const { task, setup, sequence } = options;
  const steps: Partial<StepOptions>[] = [...(typeof setup === 'object' ? [setup] : []), ...(sequence ?? [options])];
  const tasks = steps.filter((step) => (step.task ?? task) !== undefined);
  const framework =
    frameworkNamed(options.framework) ??
    services.map(startedBy).find(Boolean) ??
    (tasks.length > 0 ? dependedOnBy(services[0]!) : undefined);
  if (framework === undefined) return options;
  const transport = transportOf(framework, broker.name);
  const hasOwnMessages = tasks.length === 0 && OWN_MESSAGES.some((key) => options[key] !== undefined);
  if (transport === undefined) {
    if (hasOwnMessages && options.framework === undefined) return options;
    const other = framework.transports[0]!.broker;
    const advice = services.some((each) => isOnStore(framework, each, other))
      ? 'This worker takes its tasks from a store, so it was not started.'
      : `If the worker uses ${other}, add --broker ${other.toLowerCase()}.`;
    return fail(`mqlab checks ${framework.name} only on ${other}. ${advice}`);
  }
  const port = options.port ?? (tasks.length > 0 ? defaultPortOf(transport, services[0]!, broker) : undefined);
  const known = { ...options, framework: framework.id, ...(port !== undefined && { port }) };
  const envelope = transport.task;
  if (tasks.length === 0) {
    if (typeof envelope === 'object' && !hasOwnMessages && services.length === 1)
      fail(missingTaskText(framework, envelope));
    return known;
  }
  if (tasks.some((step) => (step.task ?? task)!.trim() === '')) fail('--task: expected the name of a task');
  if (options.send !== undefined) fail('--send carries the message itself. Use it without --task.');
  if (envelope === undefined)
    return fail(
      `--task: a ${framework.name} handler gets the plain --message. Leave out --task, and select the handler with --${broker.hints.destination}.`,
    );
  if (envelope === 'topic') {
    if (task === undefined || (options.topic ?? task) !== task || tasks.some((step) => (step.task ?? task) !== task))
      fail(`--task: on ${broker.name}, the pattern of a ${framework.name} handler is its topic. Give only the topic.`);
    return { ...known, topic: task };
  }
  if ((options.encode ?? options.schema ?? tasks.find(({ schema }) => schema)) !== undefined)
    fail('--task sends JSON. With --schema or --encode, leave it out and write the whole envelope in --message.');
  for (const { message } of tasks) if (message !== undefined) checkMessage(message, envelope);
  const hasMessage = (options.message ?? sequence ?? options.input) !== undefined;
  return hasMessage ? known : { ...known, message: exampleMessageOf(envelope) };
}

/** The broker, whose address the service also gets in the variables of its framework. */
export function withVariables<Broker extends BrokerFacts>(broker: Broker, framework: string | undefined): Broker {
  const { address, name } = broker;
  const added = transportOf(frameworkNamed(framework), name)?.variables;
  return added ? { ...broker, address: { ...address, variables: [...address.variables, ...added] } } : broker;
}

/** The patterns of `--ignore` for a framework's records of mqlab's tasks, unless `--expect` names those. */
export function stateOf(framework: string | undefined, steps: readonly Step[], expected: readonly string[]): string[] {
  const patterns = (steps.some(({ task }) => task !== undefined) && frameworkNamed(framework)?.state) || [];
  return patterns.filter((pattern) => !expected.some((name) => names(pattern, name)));
}

/** The proxy takes that port. So a default worker reaches it, and is not started beside a real broker there. */
function defaultPortOf({ defaultAddress }: Transport, service: Service, { address }: BrokerFacts): number | undefined {
  if (defaultAddress === undefined || uses(address.placeholder, service)) return undefined;
  const words = wordsOf(service.command, service.cwd);
  const modules = scriptsOf(words, service.cwd).flatMap(({ path, text }) => (path.endsWith('.sh') ? [] : text));
  const isDefault = modules.length > 0 && ![...words, ...modules].some((text) => defaultAddress.unless.test(text));
  return isDefault ? defaultAddress.port : undefined;
}

/** This only selects the advice. `rig/task-queues.ts` protects the tasks. */
function isOnStore({ brokerSetting }: Framework, { command, cwd, env }: Service, broker: string): boolean {
  const words = wordsOf(command, cwd);
  const text = [
    words.join(' '),
    ...scriptsOf(words, cwd).map((each) => each.text),
    ...Object.entries(env).map((each) => each.join('=')),
    readHeadIfAny(resolve(cwd, '.env')),
  ].join('\n');
  const selected = (brokerSetting && text.match(brokerSetting)?.join(' ')) ?? '';
  return SERVERS.some(({ mentions }) => mentions.test(selected)) && !text.toLowerCase().includes(broker.toLowerCase());
}

function startedBy({ command, cwd }: Service): Framework | undefined {
  const words = wordsOf(command, cwd);
  const wrapped = scriptsOf(words, cwd)
    .flatMap(({ path, text }) => (path.endsWith('.sh') ? text.replaceAll('\\\n', ' ').split('\n') : []))
    .filter((line) => !COMMENT_OR_INSTALL.test(line));
  return FRAMEWORKS.find((each) => [words.join(' '), ...wrapped].some((line) => each.command?.test(line)));
}

/** The scripts in the command say more than the project, which may have several programs. */
function dependedOnBy({ command, cwd, title }: Service): Framework {
  const scripts = scriptsOf(wordsOf(command, cwd), cwd).map(({ text }) => text);
  const project = namesIn(cwd).flatMap((name) => (PROJECT_FILE.test(name) && readHeadIfAny(resolve(cwd, name))) || []);
  for (const texts of [scripts, project]) {
    const found = FRAMEWORKS.filter(({ dependency }) => texts.some((text) => dependency?.test(text)));
    if (found.length === 1) return found[0]!;
  }
  const ids = FRAMEWORKS.flatMap(({ id, transports }) => (transports.some(({ task }) => task) ? id : []));
  return fail(`--task: mqlab cannot tell the framework of ${title}. Add --framework with one of: ${ids.join(', ')}.`);
}

function checkMessage(message: string, envelope: Envelope): void {
  const sample = message.replaceAll('{record}', '{}').replace(/\{(?! *\})[\p{L}\p{N}_. -]+\}/gu, '1');
  const value: unknown = attempt(() => JSON.parse(sample));
  if (hasArguments(envelope) ? value instanceof Object : value !== undefined) return;
  const expected = hasArguments(envelope) ? 'a JSON array of arguments, or an object of keyword arguments' : 'JSON';
  fail(`--message ${message}: with --task, expected ${expected}. Example: '${exampleMessageOf(envelope)}'`);
}
