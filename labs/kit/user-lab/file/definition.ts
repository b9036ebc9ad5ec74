/** Validates what a lab file exports, and resolves it for one set of parameters. */

import type { InputRecord } from '@mqlab/bench/common/records-file/input.ts';
import { SimRandom } from '@mqlab/core/ports/sim/random.ts';
import { expected, mapOf, matching, object, oneOf, string, text } from '@mqlab/reports/schema.ts';
import * as v from 'valibot';
import {
  type LabParameters,
  type ParameterUnit,
  type ParameterValues,
  withDefaults,
} from '../../parameters/parameter.ts';
import { parseValue, UNITS } from '../../parameters/values.ts';
import type { LabCheck, LabCheckName, LabDefinition } from '../define-lab.ts';
import { FAULTS, faultsOfCluster } from '../fault-kinds.ts';
import { type Application, applicationOf, CLUSTER, fieldsOf, SIDES, type Side } from './application.ts';
import { checked, LabFileError } from './lab-error.ts';
import { Instance, type Program, shown } from './program.ts';
import { CONTENT, callable, DURATION_MS_MAX, flag, IDLE_MS_MIN, integer, listOf, within } from './shapes.ts';

const RECORDS_MAX = 1000;
/** The runs with faults get at least this many records of a long `--input`. */
const SEARCHED_RECORDS_MIN = 50;
const FAULTS_MAX = 3;
const FAULT_MS = 10_000;
const ITEMS_MAX = 1000;
const CHECKS: readonly LabCheckName[] = ['no-loss', 'no-duplicates', 'key-order', 'no-rewind', 'no-stall'];

const about = v.optional(v.union([string, object({ en: text, zh: text })], expected('a sentence')), '');
const amount = within(0, Number.MAX_SAFE_INTEGER);
const choices = listOf(matching(/^[^\s,]+$/, 'a word'), 1, ITEMS_MAX, 'words');
const parameter = v.lazy((given) =>
  typeof given === 'object' && given !== null && 'choices' in given
    ? object({ about, choices, default: v.optional(string) })
    : object({
        about,
        unit: v.optional(oneOf(...(Object.keys(UNITS) as ParameterUnit[]))),
        min: amount,
        max: amount,
        default: v.optional(amount),
      }),
);
const expectation = v.lazy((given) =>
  Array.isArray(given) ? listOf(oneOf(...CHECKS), 0, CHECKS.length, 'checks') : oneOf('pass', 'fail', 'either'),
);
const record = object({ ...CONTENT, delayMs: v.optional(within(0, DURATION_MS_MAX), 0), once: v.optional(flag) });

/** Like those of `CLUSTER`, these fields may be functions of the parameters. */
const WORKLOAD = object({
  records: listOf(record, 1, RECORDS_MAX, 'records'),
  faults: v.optional(listOf(oneOf(...FAULTS), 0, ITEMS_MAX, 'faults'), []),
  maxFaults: v.optional(integer(1, FAULTS_MAX), FAULTS_MAX),
  faultMs: v.optional(within(0, DURATION_MS_MAX)),
  idleMs: v.optional(within(IDLE_MS_MIN, DURATION_MS_MAX), 20_000),
  expect: v.optional(object({ bug: v.optional(expectation, 'fail'), fix: v.optional(expectation, 'pass') }), {}),
});
const unresolved = ({ entries }: { readonly entries: object }) =>
  v.entriesFromList(Object.keys(entries), v.optional(v.unknown()));
const APPLICATION = { producer: v.optional(callable), consumer: v.optional(callable), ...unresolved(CLUSTER) };
const side = v.optional(v.lazy((given) => (typeof given === 'object' ? object(APPLICATION) : callable)));
const check = v.lazy((given) => (typeof given === 'function' ? callable : oneOf(...CHECKS)));
const DEFINITION = object({
  title: v.optional(text),
  parameters: v.optional(mapOf(parameter, matching(/^[a-z][\w.-]{0,39}$/i, 'a name such as handler-time')), {}),
  ...unresolved(WORKLOAD),
  checks: listOf(check, 1, ITEMS_MAX, 'checks'),
  ...APPLICATION,
  bug: side,
  fix: side,
});

/** A record with its value and its headers as JSON text. */
export interface Encoded {
  readonly id: string;
  readonly key: string | null;
  /** `null` is a tombstone. A record without a value is not. */
  readonly value?: string;
  readonly headers?: string;
  /** The other properties of a message that a program has sent. */
  readonly fields?: string;
  readonly once?: boolean;
}

/** A lab with one set of parameters. */
export interface Setup extends Pick<v.InferOutput<typeof WORKLOAD>, 'faults' | 'maxFaults' | 'idleMs'> {
  readonly program: Program;
  readonly faultMs: number;
  /** The file sets `faultMs`. */
  readonly hasFaultMs: boolean;
  readonly values: Readonly<Record<string, unknown>>;
  readonly records: readonly (Encoded & { readonly delayMs: number })[];
  /** With more records than this, only the runs without faults need all. */
  readonly searchedRecords: number;
  readonly checks: readonly LabCheck[];
  /** The applications that the file has. */
  readonly sides: readonly Side[];
  readonly applications: Readonly<Partial<Record<Side, Application>>>;
  readonly expect: Readonly<Record<Side, 'pass' | 'fail' | 'either'>>;
  /** For a side whose expectation is a list: the checks that it violates. */
  readonly violates: Readonly<Partial<Record<Side, readonly LabCheckName[]>>>;
}

/** Outside a run, time stands at the simulator's start, so that every thread and replay gets the same records. */
export function outsideRun(program: Program): Instance {
  const random = new SimRandom(0, 'definition');
  const refuse = (what: string) => (): never => instance.refuse(`only a producer or consumer function can ${what}`);
  const nothing = (): void => {};
  const instance: Instance = new Instance(program, {
    name: 'mqlab',
    clock: {
      now: () => Date.UTC(2026, 0, 1),
      monotonic: () => 0,
      setTimer: () => ({ cancel: nothing }),
      defer: nothing,
    },
    random: () => random.float(),
    connect: refuse('connect, and only to the "brokers" of its context. To run a whole service, use "mqlab check"'),
    exit: refuse('call process.exit'),
    ...{ log: nothing, enter: nothing, onTimer: () => nothing },
  });
  return instance;
}

function inFile<Result>({ path }: Program, validate: () => Result): Result {
  try {
    return validate();
  } catch (error) {
    throw error instanceof LabFileError ? error : new LabFileError(`${shown(path)}: ${(error as Error).message}`);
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
      throw new Error('the lab needs "bug", "fix" or both. Write "bug: {}" for one that is the lab\'s own programs');
    for (const [name, each] of Object.entries(definition.parameters))
      if (each.default !== undefined) parseValue(`the default ${name}`, each, each.default);
    return definition as never;
  });
}

/** @param input The user's `--input`. It replaces the lab's records, which lend it their delays and headers. */
export function setupOf(program: Program, given: ParameterValues, input?: readonly InputRecord[]): Setup {
  const instance = outsideRun(program);
  const definition = definitionOf(program, instance);
  const values = Object.freeze(withDefaults(definition.parameters, given));
  const resolved = <Schema extends typeof WORKLOAD | typeof CLUSTER>(schema: Schema, owner: object, path: string) => {
    const fields = Object.keys(schema.entries).map((name) => {
      const field: unknown = Reflect.get(owner, name);
      return [name, typeof field === 'function' ? instance.attempt(() => field(values)) : field];
    });
    return checked(schema, Object.fromEntries(fields), path);
  };
  return inFile(program, () => {
    const workload = resolved(WORKLOAD, definition, 'lab');
    const shared = resolved(CLUSTER, definition, 'lab');
    const sides = SIDES.filter((each) => definition[each] !== undefined);
    const applications = sides.map((each) =>
      applicationOf(definition, each, shared, resolved(CLUSTER, fieldsOf(definition, each), `lab.${each}`)),
    );
    const possible = faultsOfCluster(Math.max(...applications.map(({ brokers }) => brokers)));
    const impossible = workload.faults.find((fault) => !possible.includes(fault));
    if (impossible !== undefined)
      throw new Error(`lab.faults: ${impossible} needs "brokers: 2" or more. One broker allows ${possible.join(', ')}`);
    const own = workload.records;
    return {
      ...workload,
      ...expectationsOf(workload.expect, definition.checks),
      program,
      values,
      faults: [...new Set(workload.faults)],
      faultMs: workload.faultMs ?? FAULT_MS,
      hasFaultMs: workload.faultMs !== undefined,
      records: (input ?? own).map((each, at) => ({
        ...(own[at] ?? { ...own[at % own.length]!, delayMs: 0 }),
        ...each,
        id: `r${at + 1}`,
      })),
      searchedRecords: Math.max(own.length, SEARCHED_RECORDS_MIN),
      checks: definition.checks,
      sides,
      applications: Object.fromEntries(applications.map((each) => [each.side, each])),
    };
  });
}

function expectationsOf(
  given: v.InferOutput<typeof WORKLOAD>['expect'],
  checks: readonly LabCheck[],
): Pick<Setup, 'expect' | 'violates'> {
  const lists = SIDES.flatMap((each) => (typeof given[each] === 'string' ? [] : [[each, given[each]] as const]));
  const unchecked = lists.flatMap(([, names]) => names).find((name) => !checks.includes(name));
  if (unchecked !== undefined) throw new Error(`lab.expect names ${unchecked}, which is not in lab.checks`);
  const verdicts = lists.map(([each, names]) => [each, names.length === 0 ? 'pass' : 'fail']);
  return { expect: { ...given, ...Object.fromEntries(verdicts) }, violates: Object.fromEntries(lists) };
}
