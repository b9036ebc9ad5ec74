/** Validates the options of a check and fills in the defaults. Errors name the option by its flag. */

import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { checkedTopicPrefix } from '@mqlab/bench/common/cleanup/topic-prefix.ts';
import { shellQuoted } from '@mqlab/core/support/shell-word.ts';
import { durationSeconds } from '@mqlab/core/support/units.ts';
import { isLoopbackHost } from '../discovery/addresses.ts';
import { selectionOf } from '../faults/selection.ts';
import { FIXED_FORMATS, isFixedFormat } from '../id-formats.ts';
import { allowedIn } from '../isolation/allowed.ts';
import type { ServiceCheck, StepOptions, TopicOptions } from '../options.ts';
import type { BrokerDefinition } from '../rig/broker.ts';
import { uses } from '../rig/environment.ts';
import { expectationsOf } from '../rig/expectations.ts';
import type { Service, Settings, Step } from '../rig/setup.ts';
import { fixedName, stubNamesOf } from '../rig/stub-names.ts';
import { parseDependency } from '../stores/address.ts';
import { checkAccept } from './accept.ts';
import { brokerFor } from './broker-options.ts';
import { withTemplates } from './config-templates.ts';
import { depthOf } from './depth.ts';
import { stateOf, withFramework, withVariables } from './framework.ts';
import {
  flagOf,
  givenOrDefault,
  type OptionKey,
  PARTITIONS_MAX,
  PORT_MAX,
  TOPIC_PARTITIONS_MAX,
} from './option-table.ts';
import { checkInteger, checkTypes, checkValues, fail } from './option-types.ts';
import { serviceName } from './service-name.ts';

const VARIABLE = /^[A-Za-z_][\w.]*$/;
const ID = /\{(id|uuid|n)\}/;
const CONTAINER =
  /^(sudo )?(\S*\/)?(docker|podman|nerdctl)(-compose| compose| container)?( -\S+( \S+)?)* (run|up|start|exec)\b/;

/**
 * @param needsTopic False while the topic is still to be discovered.
 * @param broker Takes the place of the one that the options name. It need not be in `../brokers/list.ts`.
 */
export function settingsOf(given: ServiceCheck, needsTopic = true, broker?: BrokerDefinition): Settings {
  checkTypes(given);
  if (typeof given.isolate === 'string' && given.isolate !== 'auto')
    fail(`--isolate ${given.isolate}: expected auto, true or false. The service's command follows --.`);
  const listed = brokerFor(given);
  const ofBroker = listed.options.settingsOf?.(given);
  const cwd = directoryOf(given.cwd ?? '.');
  checkVariables('--env', given.env);
  const services = withTemplates(servicesOf(given, cwd), [given.template ?? []].flat(), cwd);
  checkValues(given);
  const options = withFramework(given, services, broker ?? listed);
  const brokerDefinition = withVariables(broker ?? listed, options.framework);
  const { send, effectsTopic, effectsStdout } = options;
  const topic = options.topic ?? options.sequence?.[0]?.topic;
  const topics = declaredTopics(options.topics);
  const declared = topics.find(({ name }) => name === topic) ?? {};
  const { partitions = Math.min(givenOrDefault(declared, 'partitions'), PARTITIONS_MAX) } = options;
  if (needsTopic && (topic ?? send) === undefined && brokerDefinition.capabilities.includes('groups')) {
    fail('--topic is required: the topic that the service consumes. For a producer, use --send.');
  }
  const steps = stepsOf(options, topic ?? '');
  const deadLetterTopics = listOf(options.deadLetterTopic);
  checkTopics('--topic', [topic, ...steps.flatMap((step) => step.topic || [])]);
  checkTopics('--effects-topic', [effectsTopic]);
  checkTopics('--dead-letter-topic', deadLetterTopics);
  if (send === undefined && topic !== undefined && topic === effectsTopic)
    fail('--effects-topic must differ from --topic');
  checkMessages(options, steps);
  checkStubs(options, services);
  checkAccept(options.accept);
  allowedIn(options);
  if (options.topicPrefix !== undefined) checkedTopicPrefix(options.topicPrefix);
  checkVariables('--dependency', options.dependencies);
  checkVariables('--reader', options.readers);
  for (const name of Object.keys(options.readers ?? {})) {
    if (!Object.hasOwn(options.dependencies ?? {}, name) && needsTopic)
      fail(`--reader ${name}: expected the name of a dependency`);
  }
  checkDependencyPorts(options, needsTopic);
  const sqlite = [options.sqlite ?? []].flat();
  const isOutputGiven = !hasEffects(options) && send !== undefined && topic !== undefined;
  const stubNames = stubNamesOf(services, options.effectsHttp);
  const effectOf = (name: string): string => fixedName(name, stubNames);
  const expectations = expectationsOf(options.expect ?? [], effectOf);
  const taskState = stateOf(options.framework, steps, [...expectations.keys()]);
  return {
    ...options,
    ...depthOf(options),
    ...(topic !== undefined && { topic }),
    ...(isOutputGiven && { effectsTopic: topic }),
    service: services.map(({ title }) => title).join(' + '),
    command: services[0]!.command,
    ...{ services, cwd, partitions, topics, steps, expectations, sqlite, deadLetterTopics, stubNames },
    isAutomatic: sqlite.length > 0 || !(hasEffects(options) || isOutputGiven),
    expect: expectations.get('*') ?? 'exactly-once',
    keys: givenOrDefault(options, 'keys'),
    ignore: [...listOf(options.ignore).map(effectOf), ...taskState],
    taskState,
    dependencies: Object.entries(options.dependencies ?? {}).map(([name, text]) => parseDependency(name, text)),
    effectsStdout: effectsStdout === undefined ? undefined : patternOf(effectsStdout),
    faults: selectionOf(options.faults ?? [], brokerDefinition),
    timeLimitMs: millisecondsOf(options, 'timeLimit'),
    startTimeoutMs: millisecondsOf(options, 'startTimeout'),
    stuckTimeoutMs: millisecondsOf(options, 'stuckTimeout'),
    outageMs: millisecondsOf(options, 'outage'),
    hasOwnStuckTimeout: options.stuckTimeout !== undefined,
    hasOwnOutage: options.outage !== undefined,
    ...(options.latency !== undefined && { latencyMs: millisecondsOf(options, 'latency') }),
    soakMs: options.soak === undefined ? 0 : millisecondsOf(options, 'soak'),
    lateTimeoutMs: millisecondsOf(options, 'lateTimeout'),
    ...ofBroker,
    brokerDefinition,
  };
}

function hasEffects({ effects, effectsTopic, effectsQueue, effectsHttp, effectsStdout }: ServiceCheck): boolean {
  return Boolean(effects || effectsTopic || effectsQueue || effectsHttp || effectsStdout);
}

function listOf(given: string | readonly string[] = []): string[] {
  return [given].flat().flatMap((each) => each.split(',').flatMap((name) => name.trim() || []));
}

function directoryOf(...paths: string[]): string {
  const path = resolve(...paths);
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() ? path : fail(`cwd ${path}: no such directory`);
}

function servicesOf({ command, services, env = {} }: ServiceCheck, cwd: string): Service[] {
  if (services !== undefined && command?.length) fail('Give either a command or "services", not both');
  const given = Object.entries(services ?? { '': { command: command ?? [] } });
  if (given.length === 0) fail('"services" must name at least one service');
  return given.map(([name, service]) => {
    if (services !== undefined && !/^[A-Za-z][\w-]*$/.test(name))
      fail(`services.${name}: expected a name of letters, digits, '_' and '-'`);
    if (!service.command?.length)
      fail(`The command of ${name || 'the service'} is missing. Example: mqlab check … -- python billing.py`);
    if (CONTAINER.test([service.command].flat().join(' ').trim().replace(/\s+/g, ' '))) {
      fail(
        "mqlab cannot check a container: its process belongs to the container engine, so it survives the faults' signals. " +
          "Run the image's program directly, for example -- java -jar app.jar. Databases may stay in containers.",
      );
    }
    checkVariables(`services.${name}.env`, service.env);
    const own = directoryOf(cwd, service.cwd ?? '.');
    const title = name || serviceName(service.command, own);
    return {
      name: given.length === 1 ? '' : name,
      title,
      command: service.command,
      cwd: own,
      env: { ...env, ...service.env },
    };
  });
}

function stepsOf(options: ServiceCheck, topic: string): Step[] {
  const { sequence, setup, message, task, key, headers = {}, schema } = options;
  const stepOf = (step: Partial<StepOptions>, isSetup = false): Step => ({
    ...{ topic, message, task, key, schema, ...step, isSetup },
    headers: { ...headers, ...step.headers },
  });
  const first = typeof setup === 'object' ? [setup] : [];
  if (sequence?.length === 0) fail('"sequence" must have at least one message');
  if ([...first, ...(sequence ?? [])].some((step) => step.message === undefined))
    fail('Each step of "sequence" and "setup" needs a "message"');
  return [...first.map((step) => stepOf(step, true)), ...(sequence ?? [{}]).map((step) => stepOf(step))];
}

function checkTopics(flag: string, names: readonly (string | undefined)[]): void {
  const invalid = names.find((name) => name !== undefined && !/^(?!\.\.?$)[\w.-]{1,200}$/.test(name));
  if (invalid !== undefined) fail(`${flag} ${invalid}: expected 1 to 200 ASCII letters, digits, '.', '_' or '-'`);
}

/** A later entry changes an earlier one, so that a flag overrides the file. */
function declaredTopics(given: ServiceCheck['topics'] = []): TopicOptions[] {
  const parse = (text: string): TopicOptions => {
    const [, name = '', count] = /^(.*?)(?::(\d+))?$/s.exec(text)!;
    return { name, ...(count && { partitions: Number(count) }) };
  };
  const topics = new Map<string, TopicOptions>();
  for (const topic of given.flatMap((each) => (typeof each === 'string' ? listOf(each).map(parse) : each))) {
    const { name, partitions = 1 } = topic;
    if (!name) fail('Each entry of "topics" needs a "name"');
    checkTopics('--create-topic', [name]);
    checkInteger(`--create-topic ${name}, partitions`, partitions, 1, TOPIC_PARTITIONS_MAX);
    topics.set(name, { ...topics.get(name), ...topic });
  }
  return [...topics.values()];
}

/** @param isComplete False while dependencies are still to be discovered. */
function checkDependencyPorts(
  { dependencyPorts = {}, dependencies = {}, port }: ServiceCheck,
  isComplete: boolean,
): void {
  const taken = new Set([port]);
  const all = Object.entries(dependencies).map(([name, text]) => parseDependency(name, text));
  for (const [name, fixed] of Object.entries(dependencyPorts)) {
    checkInteger(`--dependency-port ${name}`, fixed, 1, PORT_MAX);
    const flag = `--dependency-port ${name}=${fixed}`;
    if (isComplete && !Object.hasOwn(dependencies, name))
      fail(`${flag}: expected the name of a dependency. Add --dependency ${name}=ADDRESS for the test database.`);
    if (taken.has(fixed)) fail(`${flag}: another proxy of the check has that port`);
    taken.add(fixed);
    const owner = all.find(({ addresses }) =>
      addresses.some((each) => each.port === fixed && isLoopbackHost(each.host)),
    );
    if (owner !== undefined)
      fail(
        `${flag}: the proxy needs that port, but ${owner.name} has it. Run the test database on another port, and put that one in its address.`,
      );
  }
}

function checkMessages(options: ServiceCheck, steps: readonly Step[]): void {
  const { send, input, id, idFormat, setup, sequence, message, schema, encode } = options;
  if ((input === undefined) !== (id === undefined)) fail('--input and --id must be given together');
  if (idFormat !== undefined && !/^(uuid|number)$|\{n\}/.test(idFormat) && !isFixedFormat(idFormat))
    fail(`--id-format ${idFormat}: expected uuid, number, ${FIXED_FORMATS}, or a template with {n}`);
  if (typeof setup === 'string' && !ID.test(setup)) fail('The "setup" command must contain {id}');
  if (sequence !== undefined && message !== undefined) fail('Use only one of "sequence" and --message');
  if (schema !== undefined && encode !== undefined) fail('Use only one of --schema and --encode');
  if (send !== undefined) {
    if (!/\{(id|uuid)\}/.test(send)) fail('--send must contain {id}');
    const isStep = typeof setup === 'object';
    if ([message, input, sequence, schema, encode].some((each) => each !== undefined) || isStep) {
      fail('--send carries the message itself. Use it without --message, --input, --schema, --encode or a sequence.');
    }
  }
  for (const step of steps) {
    const hasId =
      step.message === undefined ||
      ID.test(step.message) ||
      step.message.includes(`{${id}}`) ||
      step.message.includes('{record}');
    // The key is the id, unless it is set.
    const others = [...Object.values(step.headers), options.properties ?? ''];
    if (!hasId && !ID.test(step.key ?? '') && !others.some((text) => text.includes('{id}'))) {
      fail(
        `--message must contain {id} or {uuid}; got: ${step.message}. If only the key has the id, add --key {id}. If the message has none, add --header ${shellQuoted('mqlab-id={id}')}.`,
      );
    }
  }
}

function checkStubs({ stubs = {}, minConcurrency }: ServiceCheck, services: readonly Service[]): void {
  for (const [route, { status = 200, delay = 0 }] of Object.entries(stubs)) {
    if (!/^([A-Za-z]+ +)?\/\S*$/.test(route.trim()))
      fail(`stubs.${route}: expected a route such as "POST /charges" or "GET /users/{user}"`);
    checkInteger(`stubs.${route}.status`, status, 200, 599);
    if (!(delay >= 0 && delay <= 10_000)) fail(`stubs.${route}.delay ${delay}: expected 0 to 10000 milliseconds`);
  }
  if (
    (minConcurrency !== undefined || Object.keys(stubs).length > 0) &&
    !services.some((service) => uses('http', service))
  ) {
    fail('The service is not told the address of the stubs. Add --env NAME={http}.');
  }
}

function checkVariables(flag: string, variables: object = {}): void {
  for (const name of Object.keys(variables)) {
    // Spring also reads a variable such as spring.kafka.bootstrap-servers. A dependency's name is a placeholder too.
    if (!VARIABLE.test(flag.endsWith('env') ? name.replace(/(?<=.)-/g, '_') : name))
      fail(`${flag} ${name}: expected the name of an environment variable, such as REDIS_ADDR`);
  }
}

function patternOf(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch (error) {
    return fail(`--effects-stdout: ${(error as Error).message}`);
  }
}

function millisecondsOf(options: ServiceCheck, key: OptionKey): number {
  const text = String(givenOrDefault(options, key));
  return durationSeconds(flagOf(key), /^[\d.]+$/.test(text) && Number(text) > 0 ? `${text}s` : text) * 1000;
}
