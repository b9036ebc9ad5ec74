/**
 * A consumer's own handler put to the test: run again and again under redelivery, crashes and pauses, until one run loses or doubles something, or none does.
 *
 * The verdict is the labs' checkers', on what the handler's own store holds at the end of each run.
 */
import { applyChecks } from '../kit/checkers/check.ts';
import { effectCount } from '../kit/checkers/effect-count.ts';
import type { CheckerName } from '../kit/checkers/finding.ts';
import { Delivery, type HandledRecord, type Moments } from './delivery.ts';
import { type PlannedFault, plansOf } from './plans.ts';

export interface ConsumerCheck {
  /** What your consumer does with a record. Its second argument tells where else than before and after it a crash may come. */
  readonly handle: (record: HandledRecord, moments: Moments) => unknown;
  /** What your store holds: the value of a record once for each time it took effect (or its name, where `nameOf` gives one). */
  readonly effects: () => Iterable<string> | Promise<Iterable<string>>;
  /** Called before each run: empties the store. */
  readonly reset?: () => unknown;
  /** Values, or records with a key. Default: four orders. */
  readonly records?: readonly (string | { readonly key?: string; readonly value: string })[];
  /** By what `effects` names a record. Default: its value. */
  readonly nameOf?: (record: HandledRecord) => string;
  /** When offsets are committed: after a batch is handled, or before. Default: after. */
  readonly commit?: 'after' | 'before';
  /** Records in a batch. Default: 2. */
  readonly batch?: number;
  /** At most so many runs. Default: 300. */
  readonly runs?: number;
  readonly seed?: number;
  /** One run again: the `faults` of an earlier result. */
  readonly faults?: readonly PlannedFault[];
  /** How long a call of the handler may take. Default: 10 s. */
  readonly handlerMsMax?: number;
}

export interface ConsumerVerdict {
  readonly holds: boolean;
  /** Records that were passed over and never took effect. */
  readonly lost: readonly string[];
  /** Records that took effect more than once. */
  readonly doubled: readonly string[];
  /** The record that the handler refused each time that it came, with the error. */
  readonly stuck: { readonly name: string; readonly error: unknown } | null;
  /** What happened in the run that went wrong, a sentence a line; how many runs there were, when none did. */
  readonly story: string;
  readonly runs: number;
  readonly faults: readonly PlannedFault[];
}

const RUNS_DEFAULT = 300;
const HANDLER_MS_MAX = 10_000;
const TOPIC = 'records';
const ORDERS = ['order-1', 'order-2', 'order-3', 'order-4'];
const OPTIONS = [
  'handle',
  'effects',
  'reset',
  'records',
  'nameOf',
  'commit',
  'batch',
  'runs',
  'seed',
  'faults',
  'handlerMsMax',
];

/** Rejects when the handler fails already without any fault. */
export async function checkConsumer(check: ConsumerCheck): Promise<ConsumerVerdict> {
  const unknown = Object.keys(check).find((name) => !OPTIONS.includes(name));
  if (unknown !== undefined)
    throw new TypeError(`checkConsumer: no option "${unknown}"; allowed are ${OPTIONS.join(', ')}`);
  const { runs = RUNS_DEFAULT, seed = 1, commit = 'after', batch = 2, handlerMsMax = HANDLER_MS_MAX } = check;
  const records = recordsOf(check.records ?? ORDERS);
  const options = { records, handle: check.handle, commit, batch, handlerMsMax };
  const run = async (
    faults: readonly PlannedFault[],
    number: number,
  ): Promise<ConsumerVerdict & { moments: number }> => {
    await check.reset?.();
    const delivery = new Delivery(options, faults);
    await delivery.run();
    return { ...(await judge(check, delivery, records)), runs: number, faults, moments: delivery.moments };
  };
  const { moments, ...plain } = await run(check.faults ?? [], 1);
  if (plain.stuck !== null && check.faults === undefined) throw plain.stuck.error;
  if (!plain.holds || check.faults !== undefined) return plain;
  let done = 1;
  for (const faults of plansOf(moments, seed)) {
    if (done >= runs) break;
    const { moments: _, ...verdict } = await run(faults, ++done);
    if (!verdict.holds) return verdict;
  }
  return { ...plain, runs: done, story: `Nothing was lost or doubled in ${done} runs with crashes and pauses.` };
}

async function judge(
  { effects, nameOf = ({ value }) => value }: ConsumerCheck,
  { recorder, told, stuck }: Delivery,
  records: readonly HandledRecord[],
): Promise<Pick<ConsumerVerdict, 'holds' | 'lost' | 'doubled' | 'stuck' | 'story'>> {
  const names = new Map(records.map((record) => [nameOf(record), record.value]));
  const counts = new Map<string, number>();
  for (const name of await effects()) {
    const value = names.get(name);
    if (value === undefined) {
      throw new Error(`effects() names "${name}", which is no record of this run: ${[...names.keys()].join(', ')}`);
    }
    counts.set(value, (counts.get(value) ?? 0) + 1);
  }
  recorder.note('kit', { type: 'effects-read', counts: [...counts] });
  if (stuck === null) recorder.note('kit', { type: 'drained' });
  const findings = applyChecks([effectCount({ topics: [TOPIC] })], recorder).flatMap((result) => result.findings);
  const nameOfValue = new Map([...names].map(([name, value]) => [value, name]));
  const found = (checker: CheckerName): string[] =>
    findings.filter(({ name }) => name === checker).map(({ values }) => nameOfValue.get(values[0]!)!);
  const [lost, doubled] = [found('EFFECT-LOSS'), found('EFFECT-DUPLICATE')];
  const end = [
    ...lost.map((name) => `${name} is lost: it never took effect, and does not come again.`),
    ...doubled.map((name) => `${name} took effect ${counts.get(names.get(name)!)} times.`),
    ...(stuck === null ? [] : [`${stuck.value} never gets through: the partition stands still.`]),
  ];
  return {
    holds: end.length === 0,
    lost,
    doubled,
    stuck: stuck === null ? null : { name: nameOfValue.get(stuck.value)!, error: stuck.error },
    story: [...told, ...end].join('\n'),
  };
}

function recordsOf(given: NonNullable<ConsumerCheck['records']>): HandledRecord[] {
  const records = given.map((each, offset) => {
    const { key = null, value } = typeof each === 'string' ? { value: each } : each;
    return { topic: TOPIC, partition: 0, offset, key, value };
  });
  const values = new Set(records.map(({ value }) => value));
  if (records.length === 0 || values.size < records.length) {
    throw new TypeError(
      'records: at least one is wanted, and no value twice: that is how a lost one is told from a doubled one',
    );
  }
  return records;
}
