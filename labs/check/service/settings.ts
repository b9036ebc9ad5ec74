/** Validates the options of a check and fills in the defaults. Errors name the option by its flag. */
import { statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { durationSeconds } from '@mqlab/bench/capacity/model/units.ts';
import { checkedTopicPrefix } from '@mqlab/bench/cleanup/topic-prefix.ts';
import type { Guarantee, ServiceCheck } from './options.ts';
import { CheckSetupError } from './result.ts';
import { type Dependency, parseDependency } from './rig/dependency-address.ts';
import { FAULT_KINDS, type FaultKind } from './search/fault.ts';

export const GUARANTEES: readonly Guarantee[] = ['exactly-once', 'at-least-once', 'at-most-once'];
const PARTITIONS_MAX = 16;
const VARIABLE = /^[A-Za-z_][\w.]*$/;

type Type = 'string' | 'number' | 'boolean' | 'function' | 'list' | 'object';

const TYPES: Readonly<Record<keyof ServiceCheck, readonly Type[]>> = {
  command: ['list', 'string'],
  cwd: ['string'],
  env: ['object'],
  port: ['number'],
  topic: ['string'],
  partitions: ['number'],
  message: ['string'],
  headers: ['object'],
  input: ['string'],
  id: ['string'],
  existingGroup: ['boolean'],
  send: ['string'],
  dependencies: ['object'],
  effects: ['string', 'function'],
  effectsTopic: ['string'],
  effectsHttp: ['boolean'],
  effectsStdout: ['string'],
  reset: ['string', 'function'],
  expect: ['string'],
  ordered: ['boolean'],
  faults: ['list', 'string'],
  timeLimit: ['number', 'string'],
  stuckTimeout: ['number', 'string'],
  replay: ['string'],
  bootstrapServer: ['string'],
  commandConfig: ['string'],
  topicPrefix: ['string'],
  onProgress: ['function'],
};

type Resolved = 'cwd' | 'partitions' | 'dependencies' | 'effectsStdout' | 'expect' | 'faults';

export interface Settings extends Omit<ServiceCheck, Resolved | 'timeLimit' | 'stuckTimeout'> {
  readonly service: string;
  readonly cwd: string;
  readonly partitions: number;
  readonly dependencies: readonly Dependency[];
  readonly effectsStdout: RegExp | undefined;
  readonly expect: Guarantee;
  readonly faults: { readonly named: readonly FaultKind[]; readonly selected: readonly FaultKind[] };
  readonly timeLimitMs: number;
  readonly stuckTimeoutMs: number;
}

function fail(message: string): never {
  throw new CheckSetupError(message);
}

export function settingsOf(options: ServiceCheck): Settings {
  checkTypes(options);
  const { command, topic, send, message, input, id, port, partitions = 2, expect = 'exactly-once' } = options;
  if (!command?.length) fail('The command of the service is missing. Example: mqlab check … -- python billing.py');
  if (topic === undefined && send === undefined) {
    fail('--topic is required: the topic that the service consumes. For a producer, use --send.');
  }
  for (const [flag, name] of Object.entries({ '--topic': topic, '--effects-topic': options.effectsTopic })) {
    if (name === undefined || /^(?!\.\.?$)[\w.-]{1,200}$/.test(name)) continue;
    fail(`${flag} ${name}: expected 1 to 200 ASCII letters, digits, '.', '_' or '-'`);
  }
  if (send === undefined && topic === options.effectsTopic) fail('--effects-topic must differ from --topic');
  const { effects, effectsTopic, effectsHttp, effectsStdout } = options;
  const hasEffects = Boolean(effects || effectsTopic || effectsHttp || effectsStdout);
  if (!hasEffects && (send === undefined || topic === undefined)) {
    fail('Say where the effects are, with --effects, --effects-topic, --effects-http or --effects-stdout');
  }
  if (send !== undefined && !send.includes('{id}')) fail(`--send must contain {id}; got: ${send}`);
  if (message !== undefined && !message.includes('{id}')) fail(`--message must contain {id}; got: ${message}`);
  if ((input === undefined) !== (id === undefined)) fail('--input and --id must be given together');
  if ([send, message, input].filter((each) => each !== undefined).length > 1) {
    fail('Use only one of --send, --message and --input');
  }
  if (!GUARANTEES.includes(expect)) fail(`--expect ${expect}: expected ${GUARANTEES.join(', ')}`);
  if (port !== undefined) checkInteger('--port', port, 65_535);
  checkInteger('--partitions', partitions, PARTITIONS_MAX);
  if (options.topicPrefix !== undefined) checkedTopicPrefix(options.topicPrefix);
  const cwd = resolve(options.cwd ?? '.');
  if (!statSync(cwd, { throwIfNoEntry: false })?.isDirectory()) fail(`cwd ${cwd}: no such directory`);
  for (const [name, value] of Object.entries(options.headers ?? {})) {
    if (typeof value !== 'string') fail(`--header ${name}: expected a string, got ${JSON.stringify(value)}`);
  }
  checkVariables('--env', options.env);
  checkVariables('--dependency', options.dependencies);
  return {
    ...options,
    ...(hasEffects ? {} : { effectsTopic: topic! }),
    service: nameOf(command),
    cwd,
    partitions,
    expect,
    dependencies: Object.entries(options.dependencies ?? {}).map(([name, text]) => parseDependency(name, text)),
    effectsStdout: effectsStdout === undefined ? undefined : patternOf(effectsStdout),
    faults: faultsOf(options.faults ?? []),
    timeLimitMs: millisecondsOf('--time-limit', options.timeLimit ?? '15m'),
    stuckTimeoutMs: millisecondsOf('--stuck-timeout', options.stuckTimeout ?? 20),
  };
}

function checkTypes(options: unknown): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options)) fail('The options must be an object');
  for (const [name, value] of Object.entries(options)) {
    if (!Object.hasOwn(TYPES, name)) fail(`Unknown option "${name}"; the options are ${Object.keys(TYPES).join(', ')}`);
    const allowed = TYPES[name as keyof ServiceCheck];
    const isList = Array.isArray(value) && value.every((each) => typeof each === 'string');
    const type = isList ? 'list' : value === null || Array.isArray(value) ? undefined : typeof value;
    if (value === undefined || allowed.includes(type as Type)) continue;
    const expected = allowed.join(' or ').replace('list', 'list of strings');
    fail(`Option "${name}": expected ${expected}, got ${JSON.stringify(value)}`);
  }
}

function checkInteger(flag: string, value: number, max: number): void {
  if (!Number.isInteger(value) || value < 1 || value > max)
    fail(`${flag} ${value}: expected an integer from 1 to ${max}`);
}

function checkVariables(flag: string, variables: object = {}): void {
  for (const [name, value] of Object.entries(variables)) {
    if (!VARIABLE.test(name)) fail(`${flag} ${name}: expected the name of an environment variable, such as REDIS_ADDR`);
    if (typeof value !== 'string') fail(`${flag} ${name}: expected a string, got ${JSON.stringify(value)}`);
  }
}

function patternOf(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch (error) {
    return fail(`--effects-stdout: ${(error as Error).message}`);
  }
}

function faultsOf(given: string | readonly string[]): Settings['faults'] {
  const names = [given].flat().flatMap((each) => each.split(/[\s,]+/).filter((name) => name !== ''));
  const kinds = Object.keys(FAULT_KINDS) as FaultKind[];
  /** `kill` stands for every kind with that word in its name. */
  const kindsOf = (name: string): FaultKind[] => {
    const found = kinds.filter((kind) => kind === name || kind.split('-').includes(name));
    return found.length > 0 ? found : fail(`--faults ${name}: expected some of ${kinds.join(', ')}`);
  };
  const named = names.filter((name) => !name.startsWith('-')).flatMap(kindsOf);
  const excluded = names.filter((name) => name.startsWith('-')).flatMap((name) => kindsOf(name.slice(1)));
  const selected = (named.length > 0 ? named : kinds).filter((kind) => !excluded.includes(kind));
  return selected.length > 0 ? { named, selected } : fail(`--faults ${names.join(',')} excludes every kind of fault`);
}

function millisecondsOf(flag: string, given: number | string): number {
  const text = String(given);
  return durationSeconds(flag, /^[\d.]+$/.test(text) && Number(text) > 0 ? `${text}s` : text) * 1000;
}

/** The script or main class if there is one, otherwise the program or the task of a build tool. */
function nameOf(command: string | readonly string[]): string {
  const words = typeof command === 'string' ? command.trim().split(/\s+/) : command;
  const script = words.find((word) => /^[^:;=]+\.(py|[cm]?[jt]s|go|rb|php|sh|java|dll)$/.test(word));
  const classPath = words.findIndex((word) => /^-(cp|classpath|-class-path)$/.test(word));
  const jar = words.includes('-jar') ? words[words.indexOf('-jar') + 1] : undefined;
  const mainClass = classPath < 0 ? undefined : words.slice(classPath + 2).find((word) => !word.startsWith('-'));
  const isTask = /^(npm|pnpm|yarn|mvnw?|gradlew?|make|go|cargo|dotnet)$/.test(basename(words[0]!));
  const program = isTask ? [basename(words[0]!), ...words.slice(1, 3)].join(' ') : basename(words[0]!);
  const main = script ?? jar ?? mainClass;
  return main === undefined ? program : basename(main);
}
