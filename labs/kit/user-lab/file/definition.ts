/** Validates what a lab file exports, and resolves it for one set of parameters. */
import { SimRandom } from '@mqlab/core/ports/sim/random.ts';
import { expected, mapOf, matching, nonEmptyArray, object, oneOf, string, text } from '@mqlab/reports/schema.ts';
import * as v from 'valibot';
import {
  type LabParameters,
  type ParameterUnit,
  type ParameterValues,
  withDefaults,
} from '../../parameters/parameter.ts';
import { parseValue, UNITS } from '../../parameters/values.ts';
import type { InputRecord } from '../../records-file/input.ts';
import type { LabCheck, LabDefinition, LabFault, LabMessage } from '../define-lab.ts';
import { checked, LabFileError } from './lab-error.ts';
import { Instance, type Program, shown } from './program.ts';

export const SIDES = ['bug', 'fix'] as const;
export type Side = (typeof SIDES)[number];
export const FAULTS = [
  'crash',
  'pause',
  'restart',
  'rebalance',
  'resend',
  'slow-store',
  'store-error',
  'send-error',
  'commit-error',
] as const satisfies readonly LabFault[];
/** Each simulated second costs heartbeats and fetches, in hundreds of runs. */
export const DURATION_MS_MAX = 3_600_000;
const RECORDS_MAX = 1000;
const VALUE_CHARACTERS_MAX = 100_000;
/** On real processes, each incarnation needs one of a few prepared listeners. */
const CONSUMERS_MAX = 16;

export const within = (min: number, max: number) =>
  v.message(v.pipe(v.number(), v.minValue(min), v.maxValue(max)), expected(`a number from ${min} to ${max}`));
export const integer = (min: number, max: number) =>
  v.message(
    v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max)),
    expected(`an integer from ${min} to ${max}`),
  );
export const callable = v.function(expected('a function'));
export const recordKey = v.optional(v.nullable(string), null);
/** The value as JSON text. */
export const jsonText = v.pipe(
  v.optional(v.unknown(), null),
  v.transform((value) => JSON.stringify(value, rejectLossy)),
  v.maxLength(VALUE_CHARACTERS_MAX, `expected at most ${VALUE_CHARACTERS_MAX} characters of JSON`),
);

/** JSON would silently turn these into `{}` or nothing. */
function rejectLossy(_: string, value: unknown): unknown {
  const lossy = [Map, Set, Promise, Function].find((type) => value instanceof type);
  if (lossy === undefined) return value;
  throw new TypeError(`a value must be JSON, got a ${lossy.name}`);
}

const about = v.optional(v.union([string, object({ en: text, zh: text })], expected('a sentence')), '');
const amount = within(0, Number.MAX_SAFE_INTEGER);
const parameter = v.lazy((given) =>
  typeof given === 'object' && given !== null && 'choices' in given
    ? object({ about, choices: nonEmptyArray(matching(/^[^\s,]+$/, 'a word')), default: v.optional(string) })
    : object({
        about,
        unit: v.optional(oneOf(...(Object.keys(UNITS) as ParameterUnit[]))),
        min: amount,
        max: amount,
        default: v.optional(amount),
      }),
);
const verdict = oneOf('pass', 'fail', 'either');
const topic = object({
  partitions: v.optional(integer(1, 64), 1),
  consumers: v.optional(integer(0, CONSUMERS_MAX)),
  deadLetters: v.optional(v.boolean(), false),
});
const record = object({ key: recordKey, value: jsonText, delayMs: v.optional(within(0, DURATION_MS_MAX), 0) });

/** The fields that may be functions of the parameters. */
const WORKLOAD = object({
  topics: v.optional(mapOf(topic, matching(/^[a-z][\w.-]{0,99}$/i, 'a topic name that starts with a letter')), {
    orders: {},
  }),
  records: v.pipe(
    v.array(record, expected('an array of { key, value }')),
    v.check(({ length }) => length >= 1 && length <= RECORDS_MAX, `expected 1 to ${RECORDS_MAX} records`),
  ),
  faults: v.optional(v.array(oneOf(...FAULTS), expected('an array')), []),
  faultMs: v.optional(within(0, DURATION_MS_MAX), 10_000),
  // A group needs more than a session timeout to recover from a crash.
  idleMs: v.optional(within(15_000, DURATION_MS_MAX), 20_000),
  expect: v.optional(object({ bug: v.optional(verdict, 'fail'), fix: v.optional(verdict, 'pass') }), {}),
});
const FIELDS = Object.keys(WORKLOAD.entries) as (keyof typeof WORKLOAD.entries)[];
const check = v.lazy((given) =>
  typeof given === 'function' ? callable : oneOf('no-loss', 'no-duplicates', 'key-order', 'no-rewind', 'no-stall'),
);
const DEFINITION = object({
  title: v.optional(text),
  parameters: v.optional(mapOf(parameter, matching(/^[a-z][\w.-]{0,39}$/i, 'a name such as handler-time')), {}),
  ...v.entriesFromList(FIELDS, v.optional(v.unknown())),
  checks: nonEmptyArray(check),
  bug: v.optional(callable),
  fix: v.optional(callable),
});

export interface Topic {
  readonly name: string;
  readonly partitions: number;
  readonly consumers: number;
  readonly deadLetters: boolean;
}

/** A record with its value as JSON text. */
export interface Encoded extends Omit<LabMessage, 'value'> {
  readonly value: string;
}

/** A lab with one set of parameters. */
export interface Setup extends Pick<v.InferOutput<typeof WORKLOAD>, 'faults' | 'faultMs' | 'idleMs' | 'expect'> {
  readonly program: Program;
  readonly values: Readonly<Record<string, unknown>>;
  /** The first receives the records. */
  readonly topics: readonly Topic[];
  readonly records: readonly (Encoded & { readonly delayMs: number })[];
  readonly checks: readonly LabCheck[];
  /** The applications that the file has. */
  readonly sides: readonly Side[];
}

/** Outside a run, time stands at the simulator's start, so that every thread and replay gets the same records. */
export function outsideRun(program: Program): Instance {
  const random = new SimRandom(0, 'definition');
  return new Instance(program, { now: () => Date.UTC(2026, 0, 1), random: () => random.float() });
}

function inFile<Result>({ path }: Program, validate: () => Result): Result {
  try {
    return validate();
  } catch (error) {
    throw new LabFileError(`${shown(path)}: ${(error as Error).message}`);
  }
}

/** @throws LabFileError */
export function definitionOf(
  program: Program,
  instance = outsideRun(program),
): LabDefinition & { parameters: LabParameters } {
  const exported = instance.load();
  return inFile(program, () => {
    if (typeof exported !== 'object' || Object.keys(exported ?? {}).length === 0)
      throw new Error('expected "export default defineLab({ … })". "mqlab lab new FILE" writes an example');
    const definition = checked(DEFINITION, exported, 'lab');
    if ((definition.bug ?? definition.fix) === undefined)
      throw new Error('the lab needs a function "bug", "fix" or both');
    for (const [name, each] of Object.entries(definition.parameters))
      if (each.default !== undefined) parseValue(`the default ${name}`, each, each.default);
    return definition as never;
  });
}

/** @param input The user's `--input`, which replaces the keys and values of the lab's records. */
export function setupOf(program: Program, given: ParameterValues, input?: readonly InputRecord[]): Setup {
  const instance = outsideRun(program);
  const definition = definitionOf(program, instance);
  const values = Object.freeze(withDefaults(definition.parameters, given));
  const fields = FIELDS.map((name) => {
    const field = definition[name];
    return [name, typeof field === 'function' ? instance.attempt(() => field(values)) : field];
  });
  return inFile(program, () => {
    const workload = checked(WORKLOAD, Object.fromEntries(fields), 'lab');
    const topics = Object.entries(workload.topics).map(([name, each]) => ({
      ...each,
      name,
      consumers: each.consumers ?? (each.deadLetters ? 0 : 1),
    }));
    if (!topics[0]?.consumers || topics[0].deadLetters)
      throw new Error(
        'lab.topics: the first topic receives the records, so it needs a consumer and cannot hold dead letters',
      );
    if (topics.reduce((sum, { consumers }) => sum + Math.max(1, consumers), 0) > CONSUMERS_MAX)
      throw new Error(`lab.topics: expected at most ${CONSUMERS_MAX} consumers in all`);
    return {
      ...workload,
      program,
      values,
      topics,
      faults: [...new Set(workload.faults)],
      records: workload.records
        .slice(0, input?.length)
        .map((each, at) => ({ ...each, ...input?.[at], id: `r${at + 1}` })),
      checks: definition.checks,
      sides: SIDES.filter((side) => definition[side] !== undefined),
    };
  });
}
