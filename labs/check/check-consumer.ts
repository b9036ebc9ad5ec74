/**
 * Tests a consumer's handler under redelivery, crashes and pauses, until a run loses or duplicates a record.
 *
 * The labs' effect checker judges the contents of the handler's store at the end of each run.
 */
import { applyChecks } from '../kit/checkers/check.ts';
import { effectCount } from '../kit/checkers/effect-count.ts';
import type { CheckerName } from '../kit/checkers/finding.ts';
import { Delivery, type FaultPoints, type HandledRecord } from './delivery.ts';
import { type PlannedFault, plansOf } from './plans.ts';

/** The options of {@link checkConsumer}. */
export interface ConsumerCheck {
  /** Your handler. Faults are injected before and after it, and at the points that it adds with its second argument. */
  readonly handle: (record: HandledRecord, faultPoints: FaultPoints) => unknown;
  /** Reads your store. Returns a record's ID once for each time that the record took effect. */
  readonly effects: () => Iterable<string> | Promise<Iterable<string>>;
  /** Empties your store. Called before each run. */
  readonly reset?: () => unknown;
  /** The records to deliver, with distinct values. Default: `order-1` to `order-4`. */
  readonly records?: readonly (string | { readonly key?: string; readonly value: string })[];
  /** Returns the ID by which `effects` refers to a record. Default: its value. */
  readonly idOf?: (record: HandledRecord) => string;
  /** Whether offsets are committed after or before a batch is handled. Default: `after`. */
  readonly commit?: 'after' | 'before';
  /** The number of records per poll. Default: 2. */
  readonly batchSize?: number;
  /** The maximum number of runs. Default: 300. */
  readonly runs?: number;
  /** The seed for choosing pairs of faults. Default: 1. */
  readonly seed?: number;
  /** Replays one run. Pass the `faults` of an earlier verdict. */
  readonly faults?: readonly PlannedFault[];
  /** The time limit of one handler call. Default: 10,000. */
  readonly handlerTimeoutMs?: number;
  /** @deprecated Use `idOf`. */
  readonly nameOf?: (record: HandledRecord) => string;
  /** @deprecated Use `batchSize`. */
  readonly batch?: number;
  /** @deprecated Use `handlerTimeoutMs`. */
  readonly handlerMsMax?: number;
}

/** The result of {@link checkConsumer}. */
export interface ConsumerVerdict {
  /** True if no run lost, duplicated or got stuck on a record. */
  readonly holds: boolean;
  /** The records that were committed but never took effect. */
  readonly lost: readonly string[];
  /** The records that took effect more than once. */
  readonly duplicated: readonly string[];
  /** The record on which the handler threw on every attempt, and the last error. */
  readonly stuck: { readonly name: string; readonly error: unknown } | null;
  /** The events of the failing run, one per line, or a summary if no run failed. */
  readonly trace: string;
  /** The number of runs. */
  readonly runs: number;
  /** The faults of the failing run. */
  readonly faults: readonly PlannedFault[];
  /** @deprecated Use `duplicated`. */
  readonly doubled: readonly string[];
  /** @deprecated Use `trace`. */
  readonly story: string;
}

type Findings = Pick<ConsumerVerdict, 'holds' | 'lost' | 'duplicated' | 'stuck' | 'trace'>;

const RUNS_DEFAULT = 300;
const HANDLER_TIMEOUT_MS = 10_000;
const TOPIC = 'records';
const ORDERS = ['order-1', 'order-2', 'order-3', 'order-4'];
const OPTIONS = 'handle effects reset records idOf commit batchSize runs seed faults handlerTimeoutMs'.split(' ');
const DEPRECATED_OPTIONS = ['nameOf', 'batch', 'handlerMsMax'];

/**
 * Calls your handler the way a consumer group does, with a crash or a pause at every possible point, and checks your
 * store for lost and duplicated records. It needs no broker.
 *
 * @param check The handler, and functions that read and reset its store.
 * @returns The verdict of the first run that fails. Single faults are tried before pairs.
 * @throws TypeError for an unknown option or invalid records, or the handler's error if it fails without any fault.
 * @example
 * const verdict = await checkConsumer({
 *   handle: (record, { instrument }) => instrument(database).insert(record.value),
 *   effects: () => database.rows,
 *   reset: () => database.clear(),
 * });
 * console.log(verdict.duplicated, verdict.trace);
 */
export async function checkConsumer(check: ConsumerCheck): Promise<ConsumerVerdict> {
  const unknown = Object.keys(check).find((name) => !OPTIONS.includes(name) && !DEPRECATED_OPTIONS.includes(name));
  if (unknown !== undefined)
    throw new TypeError(`checkConsumer: unknown option "${unknown}"; expected one of ${OPTIONS.join(', ')}`);
  const { runs = RUNS_DEFAULT, seed = 1, commit = 'after' } = check;
  const batch = check.batchSize ?? check.batch ?? 2;
  if (!Number.isInteger(batch) || batch < 1)
    throw new TypeError(`batchSize: expected a positive integer, got ${batch}`);
  const handlerMsMax = check.handlerTimeoutMs ?? check.handlerMsMax ?? HANDLER_TIMEOUT_MS;
  const records = recordsOf(check.records ?? ORDERS);
  const options = { records, handle: check.handle, commit, batch, handlerMsMax };
  const run = async (faults: readonly PlannedFault[]): Promise<Findings & { moments: number }> => {
    await check.reset?.();
    const delivery = new Delivery(options, faults);
    await delivery.run();
    return { ...(await judge(check, delivery, records)), moments: delivery.moments };
  };
  const { moments, ...plain } = await run(check.faults ?? []);
  if (plain.stuck !== null && check.faults === undefined) throw plain.stuck.error;
  if (!plain.holds || check.faults !== undefined) return verdictOf(plain, 1, check.faults ?? []);
  let done = 1;
  for (const faults of plansOf(moments, seed)) {
    if (done >= runs) break;
    done++;
    const { moments: _, ...findings } = await run(faults);
    if (!findings.holds) return verdictOf(findings, done, faults);
  }
  const trace = `Nothing was lost or duplicated in ${done} runs with crashes and pauses.`;
  return verdictOf({ ...plain, trace }, done, []);
}

function verdictOf(findings: Findings, runs: number, faults: readonly PlannedFault[]): ConsumerVerdict {
  return { ...findings, runs, faults, doubled: findings.duplicated, story: findings.trace };
}

async function judge(
  { effects, nameOf = ({ value }) => value, idOf = nameOf }: ConsumerCheck,
  { recorder, trace, stuck }: Delivery,
  records: readonly HandledRecord[],
): Promise<Findings> {
  const names = new Map(records.map((record) => [idOf(record), record.value]));
  const counts = new Map<string, number>();
  for (const name of await effects()) {
    const value = names.get(name);
    if (value === undefined) {
      throw new Error(
        `effects() returned the unknown record "${name}"; expected one of ${[...names.keys()].join(', ')}`,
      );
    }
    counts.set(value, (counts.get(value) ?? 0) + 1);
  }
  recorder.note('kit', { type: 'effects-read', counts: [...counts] });
  if (stuck === null) recorder.note('kit', { type: 'drained' });
  const findings = applyChecks([effectCount({ topics: [TOPIC] })], recorder).flatMap((result) => result.findings);
  const nameOfValue = new Map([...names].map(([name, value]) => [value, name]));
  const found = (checker: CheckerName): string[] =>
    findings.filter(({ name }) => name === checker).map(({ values }) => nameOfValue.get(values[0]!)!);
  const [lost, duplicated] = [found('EFFECT-LOSS'), found('EFFECT-DUPLICATE')];
  const end = [
    ...lost.map((name) => `${name} is lost: it never took effect and will not be redelivered.`),
    ...duplicated.map((name) => `${name} took effect ${counts.get(names.get(name)!)} times.`),
    ...(stuck === null ? [] : [`${stuck.value} fails on every attempt and blocks the partition.`]),
  ];
  return {
    holds: end.length === 0,
    lost,
    duplicated,
    stuck: stuck === null ? null : { name: nameOfValue.get(stuck.value)!, error: stuck.error },
    trace: [...trace, ...end].join('\n'),
  };
}

function recordsOf(given: NonNullable<ConsumerCheck['records']>): HandledRecord[] {
  const records = given.map((each, offset) => {
    const { key = null, value } = typeof each === 'string' ? { value: each } : each;
    return { topic: TOPIC, partition: 0, offset, key, value };
  });
  const values = new Set(records.map(({ value }) => value));
  if (records.length === 0 || values.size < records.length) {
    throw new TypeError('records: expected at least one record, and distinct values so that each can be tracked');
  }
  return records;
}
