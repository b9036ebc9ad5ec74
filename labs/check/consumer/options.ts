/** The options of `checkConsumer`, and their validation. */
import { inspect } from 'node:util';
import type { FaultPoints, HandledRecord, Handler, RecordHeaders } from './handler.ts';
import { FAULT_KINDS, type FaultKind, type PlannedFault } from './plans.ts';

export interface RecordInput {
  readonly key?: string | null;
  readonly value: string;
  readonly headers?: RecordHeaders;
}

/** The options of {@link checkConsumer}. */
export interface ConsumerCheck {
  /** Your handler. Faults are injected before and after it, and at the points that it adds with its second argument. */
  readonly handle?: Handler;
  /**
   * Use it instead of `handle` if the handler keeps state in memory. It is called once for each group member, as at the
   * start of a process, so a crash loses the variables that it declares.
   */
  readonly createHandler?: (faultPoints: FaultPoints) => Handler | PromiseLike<Handler>;
  /** Reads your store. Returns a record's ID once for each time that the record took effect. */
  readonly effects: () => Iterable<string> | Promise<Iterable<string>>;
  /** Empties your store. Called before each run. Without it, each run uses new default records. */
  readonly reset?: () => unknown;
  /** The records to deliver, with distinct IDs. Default: `order-1` to `order-4`. */
  readonly records?: readonly (string | RecordInput)[];
  /** Returns the ID by which `effects` refers to a record. Default: its value. */
  readonly idOf?: (record: HandledRecord) => string;
  /** The guarantee to check. Default: `exactly-once`. */
  readonly expect?: 'exactly-once' | 'at-least-once' | 'at-most-once';
  /** Whether offsets are committed after or before a batch is handled. Default: `after`. */
  readonly commit?: 'after' | 'before';
  /** The number of records per poll. Default: 2. */
  readonly batchSize?: number;
  /**
   * The maximum number of runs. If it leaves a single fault untried, the verdict is inconclusive. Default: one run per
   * single fault, and at least 300. The remaining runs try pairs of faults.
   */
  readonly runs?: number;
  /** The seed for choosing pairs of faults. Default: 1. */
  readonly seed?: number;
  /** The kinds of faults to leave out, such as `duplicate` if the topic never contains a record twice. */
  readonly skipFaults?: readonly FaultKind[];
  /** Replays one run. Pass the `faults` of an earlier verdict. */
  readonly faults?: readonly PlannedFault[];
  /** The time limit of one handler call. Default: 10,000. */
  readonly handlerTimeoutMs?: number;
}

type Rule = readonly [expected: string, accepts: (value: unknown) => boolean];

const TIMER_MS_MAX = 2 ** 31 - 1;
const FUNCTION: Rule = ['a function', (value) => typeof value === 'function'];
const POSITIVE: Rule = ['a positive integer', (value) => Number.isSafeInteger(value) && (value as number) > 0];
const DURATION: Rule = [
  `a number from 1 to ${TIMER_MS_MAX}`,
  (value) => typeof value === 'number' && value >= 1 && value <= TIMER_MS_MAX,
];
const oneOf = (...allowed: string[]): Rule => [
  `one of ${allowed.join(', ')}`,
  (value) => allowed.includes(value as string),
];
const isKind = (value: unknown): boolean => FAULT_KINDS.includes(value as FaultKind);
const arrayOf = <T>(value: unknown, accepts: (each: Partial<T> | null) => boolean): value is unknown[] =>
  Array.isArray(value) && value.every(accepts);

const RULES: Readonly<Record<keyof ConsumerCheck, Rule>> = {
  handle: FUNCTION,
  createHandler: FUNCTION,
  effects: FUNCTION,
  reset: FUNCTION,
  records: [
    'at least one record, each a string or an object with a string value',
    (value) =>
      arrayOf<RecordInput>(value, (each) => typeof each === 'string' || typeof each?.value === 'string') &&
      value.length > 0,
  ],
  idOf: FUNCTION,
  expect: oneOf('exactly-once', 'at-least-once', 'at-most-once'),
  commit: oneOf('after', 'before'),
  batchSize: POSITIVE,
  runs: POSITIVE,
  seed: ['an integer', Number.isSafeInteger],
  skipFaults: [`an array of ${FAULT_KINDS.join(', ')}`, (value) => arrayOf(value, isKind)],
  faults: [
    'the faults of an earlier verdict',
    (value) =>
      arrayOf<PlannedFault>(value, (each) => isKind(each?.kind) && Number.isInteger(each!.at) && each!.at! >= 0),
  ],
  handlerTimeoutMs: DURATION,
};

export function invalid(option: string, expected: string, value: unknown): TypeError {
  const text = inspect(value, { breakLength: Number.POSITIVE_INFINITY, maxArrayLength: 5, maxStringLength: 60 });
  return new TypeError(`${option}: expected ${expected}, got ${text}`);
}

/** @throws TypeError for an unknown, missing or invalid option. */
export function validate(check: ConsumerCheck): void {
  if (typeof check !== 'object' || check === null) throw invalid('checkConsumer', 'an object with options', check);
  for (const [name, value] of Object.entries(check)) {
    if (!Object.hasOwn(RULES, name)) {
      const known = Object.keys(RULES);
      throw new TypeError(`checkConsumer: unknown option "${name}"; expected one of ${known.join(', ')}`);
    }
    const [expected, accepts] = RULES[name as keyof ConsumerCheck];
    if (value !== undefined && !accepts(value)) throw invalid(name, expected, value);
  }
  if (check.effects === undefined) throw invalid('effects', 'a function', undefined);
  if ((check.handle === undefined) === (check.createHandler === undefined)) {
    throw new TypeError('checkConsumer: expected exactly one of the options handle and createHandler');
  }
}
