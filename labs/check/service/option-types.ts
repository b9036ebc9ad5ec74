/** Checks the JavaScript types of the options, which may come from a config file. */
import type { ServiceCheck, ServiceOptions, StepOptions, StubOptions } from './options.ts';
import { CheckSetupError } from './result.ts';

type Type = 'string' | 'number' | 'boolean' | 'function' | 'list' | 'objects' | 'object';
type Types<T> = Readonly<Record<keyof T, readonly Type[]>>;

const TYPES: Types<ServiceCheck> = {
  command: ['list', 'string'],
  cwd: ['string'],
  env: ['object'],
  secrets: ['list'],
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
  expect: ['string', 'list', 'object'],
  ordered: ['boolean'],
  faults: ['list', 'string'],
  timeLimit: ['number', 'string'],
  stuckTimeout: ['number', 'string'],
  replay: ['string'],
  bootstrapServer: ['string'],
  commandConfig: ['string'],
  topicPrefix: ['string'],
  onProgress: ['function'],
  services: ['object'],
  key: ['string'],
  keyFormat: ['string'],
  idFormat: ['string'],
  schema: ['string'],
  registry: ['boolean'],
  encode: ['string'],
  sequence: ['objects'],
  setup: ['string', 'object'],
  sqlite: ['string', 'list'],
  template: ['string', 'list'],
  readers: ['object'],
  stubs: ['object'],
  seed: ['string', 'function'],
  ignore: ['string', 'list'],
  deadLetterTopic: ['string', 'list'],
  keys: ['number'],
  minConcurrency: ['number'],
  strict: ['boolean'],
  accept: ['objects'],
  profile: ['string'],
  shard: ['string'],
  all: ['boolean'],
  soak: ['number', 'string'],
  outage: ['number', 'string'],
  lateTimeout: ['number', 'string'],
};

const SERVICE: Types<ServiceOptions> = { command: ['list', 'string'], cwd: ['string'], env: ['object'] };
const STEP: Types<StepOptions> = {
  message: ['string'],
  topic: ['string'],
  key: ['string'],
  headers: ['object'],
  schema: ['string'],
};
const STUB: Types<StubOptions> = {
  status: ['number'],
  body: ['string', 'object', 'list', 'objects', 'number', 'boolean'],
  headers: ['object'],
  delay: ['number'],
};
const NAMES: Partial<Record<Type, string>> = { list: 'list of strings', objects: 'list of objects' };

export function fail(message: string): never {
  throw new CheckSetupError(message);
}

export function checkTypes(options: ServiceCheck): void {
  check(options, TYPES, '');
  const { services = {}, sequence = [], setup, stubs = {} } = options;
  for (const [name, each] of Object.entries(services)) check(each, SERVICE, `services.${name}.`);
  for (const [at, each] of sequence.entries()) check(each, STEP, `sequence.${at + 1}.`);
  for (const [at, each] of (options.accept ?? []).entries())
    check(each, { kind: ['string'], effect: ['string'], reason: ['string'] }, `accept.${at + 1}.`);
  if (typeof setup === 'object') check(setup, STEP, 'setup.');
  for (const [route, each] of Object.entries(stubs)) check(each, STUB, `stubs.${route}.`);
}

function check(options: unknown, types: Readonly<Record<string, readonly Type[]>>, path: string): void {
  if (typeOf(options) !== 'object')
    fail(
      path === ''
        ? 'The options must be an object'
        : `Option "${path.slice(0, -1)}": expected an object with ${Object.keys(types).join(', ')}`,
    );
  for (const [name, value] of Object.entries(options as object)) {
    if (!Object.hasOwn(types, name))
      fail(`Unknown option "${path}${name}"; the options are ${Object.keys(types).join(', ')}`);
    const allowed = types[name]!;
    const type = typeOf(value);
    if (
      value === undefined ||
      allowed.includes(type as Type) ||
      (Array.isArray(value) && value.length === 0 && allowed.includes('objects'))
    )
      continue;
    // A value can contain a password.
    const got =
      ['number', 'boolean', 'null'].includes(type) || /^"[\w .-]{0,20}"$/.test(JSON.stringify(value) ?? '')
        ? JSON.stringify(value)
        : (NAMES[type as Type] ?? type);
    fail(`Option "${path}${name}": expected ${allowed.map((each) => NAMES[each] ?? each).join(' or ')}, got ${got}`);
  }
}

function typeOf(value: unknown): string {
  if (!Array.isArray(value)) return value === null ? 'null' : typeof value;
  return value.every((each) => typeof each === 'string') ? 'list' : 'objects';
}
