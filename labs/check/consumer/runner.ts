/** Runs one plan: resets the store, delivers the records, and passes the history to the labs' effect checker. */

import { median } from '@mqlab/core/support/statistics.ts';
import { applyChecks } from '../../kit/checkers/check.ts';
import { effectCount } from '../../kit/checkers/effect-count.ts';
import type { CheckerName } from '../../kit/checkers/finding.ts';
import { CallStyles } from './call-styles.ts';
import { Delivery, type HandlerCall, type LogEntry } from './delivery.ts';
import type { HandledRecord } from './handler.ts';
import { type ConsumerCheck, invalid, type RecordInput } from './options.ts';
import type { PlannedFault, RecordPoints } from './plans.ts';

export interface Run {
  readonly delivery: Delivery;
  readonly lost: readonly string[];
  readonly duplicated: readonly string[];
  /** One sentence per violation. */
  readonly violations: readonly string[];
}

const TOPIC = 'records';
const DEFAULT_RECORDS = 4;
const HANDLER_TIMEOUT_MS = 10_000;
/** A handler call counts as blocked after this multiple of its usual time, plus a margin for timers. */
const BLOCKED = { factor: 3, heldCallMs: 5, pausedMemberMs: 50 };
const SHAPE_CHARS_MAX = 200;

export class Runner {
  readonly #check: ConsumerCheck;
  readonly #idOf: (record: HandledRecord) => string;
  readonly #batchSize: number;
  readonly #learned = { styles: new CallStyles(), unawaited: new Set<string>() };
  /** The IDs of earlier runs, which remain in a store that is never reset. */
  readonly #retired = new Set<string>();
  #entries: readonly LogEntry[] = [];
  #runs = 0;
  /** The durations of the handler calls without faults, in ascending order. */
  #callMs: readonly number[] = [0];

  constructor(check: ConsumerCheck) {
    this.#check = check;
    this.#idOf = check.idOf ?? (({ value }) => value);
    this.#batchSize = check.batchSize ?? 2;
    this.#entries = this.#entriesOf(check.records ?? defaultRecords(0), 0);
  }

  /** If an ID depends on the offset, a record at another offset is a different record. */
  get canDuplicate(): boolean {
    return this.#entries.every(({ record, id }) => this.#idOf({ ...record, offset: record.offset + 1 }) === id);
  }

  /** Runs without faults. Returns the run and its fault points. */
  async baseline(): Promise<{ readonly run: Run; readonly records: RecordPoints[] }> {
    const run = await this.run([]);
    const { calls } = run.delivery;
    this.#callMs = calls.map(({ ms }) => ms).sort((a, b) => a - b);
    const callsOf = new Map<LogEntry, HandlerCall[]>(this.#entries.map((entry) => [entry, []]));
    for (const call of calls) callsOf.get(call.entry)!.push(call);
    const records = [...callsOf].map(([entry, own], index) => {
      const points = own.flatMap((call) => call.points);
      const steps = [entry.record.value, ...points.map(({ point }) => point.where + summarize(point.args))];
      return { points, shape: `${index % this.#batchSize} ${steps.join().replace(/\d+/g, '0')}` };
    });
    return { run, records };
  }

  /** Prepares the store for a run. Returns the effects that are left over from an earlier run. */
  async reset(): Promise<string[]> {
    const { reset, records } = this.#check;
    await reset?.();
    if (this.#runs > 0 && reset === undefined && records === undefined) {
      for (const { id } of this.#entries) this.#retired.add(id);
      // The gap between the runs' offsets leaves room for duplicates.
      this.#entries = this.#entriesOf(defaultRecords(this.#runs), 2 * DEFAULT_RECORDS * this.#runs);
    }
    return this.#runs > 0 ? this.#effects() : [];
  }

  async run(faults: readonly PlannedFault[]): Promise<Run> {
    const { handle, createHandler = () => handle!, commit = 'after' } = this.#check;
    const blockedMs = faults.some(({ kind }) => kind === 'delay')
      ? BLOCKED.factor * median(this.#callMs) + BLOCKED.heldCallMs
      : BLOCKED.factor * this.#callMs.at(-1)! + BLOCKED.pausedMemberMs;
    const handlerTimeoutMs = this.#check.handlerTimeoutMs ?? HANDLER_TIMEOUT_MS;
    const options = { createHandler, commit, handlerTimeoutMs, blockedMs, batchSize: this.#batchSize };
    const delivery = new Delivery({ ...options, ...this.#learned, entries: this.#entries }, faults);
    this.#runs++;
    await delivery.run();
    return delivery.isDiscarded ? { delivery, lost: [], duplicated: [], violations: [] } : this.#judge(delivery);
  }

  async #judge(delivery: Delivery): Promise<Run> {
    const { recorder, stuck } = delivery;
    const counts = new Map(this.#entries.map(({ id }) => [id, 0]));
    for (const id of await this.#effects()) {
      if (!counts.has(id)) {
        const known = `${[...counts.keys()].slice(0, 10).join(', ')}${counts.size > 10 ? ', …' : ''}`;
        throw new Error(`effects() returned the unknown record "${id}"; expected one of ${known}`);
      }
      counts.set(id, counts.get(id)! + 1);
    }
    recorder.note('kit', { type: 'effects-read', counts: [...counts] });
    if (stuck === null) recorder.note('kit', { type: 'drained' });
    const findings = applyChecks([effectCount({ topics: [TOPIC] })], recorder, counts.size).flatMap(
      (each) => each.findings,
    );
    const found = (checker: CheckerName, allowedBy: ConsumerCheck['expect']): string[] =>
      this.#check.expect === allowedBy
        ? []
        : findings.filter(({ name }) => name === checker).map(({ values }) => values[0]!);
    const [lost, duplicated] = [found('EFFECT-LOSS', 'at-most-once'), found('EFFECT-DUPLICATE', 'at-least-once')];
    const violations = [
      ...lost.map((id) => `${id} is lost: it never took effect and will not be redelivered.`),
      ...duplicated.map((id) => `${id} took effect ${counts.get(id)} times.`),
      ...(stuck === null ? [] : [`${stuck.entry.label} fails on every attempt and blocks the partition.`]),
    ];
    return { delivery, lost, duplicated, violations };
  }

  async #effects(): Promise<string[]> {
    const effects = await this.#check.effects();
    if (typeof effects === 'string' || typeof effects?.[Symbol.iterator] !== 'function') {
      throw invalid('effects()', 'an array of record IDs', effects);
    }
    return [...effects].filter((id) => !this.#retired.has(id));
  }

  #entriesOf(given: readonly (string | RecordInput)[], firstOffset: number): LogEntry[] {
    const records = given.map((each, index): HandledRecord => {
      const { key = null, headers = {}, value } = typeof each === 'string' ? { value: each } : each;
      return { topic: TOPIC, partition: 0, offset: firstOffset + index, key, value, headers };
    });
    const hasDistinctValues = new Set(records.map(({ value }) => value)).size === records.length;
    const ids = new Set<string>();
    return records.map((record) => {
      const id = this.#idOf(record);
      if (id === undefined || id === null) throw invalid('idOf()', 'a record ID', id);
      if (ids.has(id)) throw new TypeError(`records: expected distinct values or IDs, got "${id}" twice`);
      ids.add(id);
      return { record, id, label: hasDistinctValues ? record.value : id };
    });
  }
}

function defaultRecords(run: number): string[] {
  return Array.from({ length: DEFAULT_RECORDS }, (_, index) => `order-${run * DEFAULT_RECORDS + index + 1}`);
}

function summarize(args: readonly unknown[] = []): string {
  const text = (arg: unknown): string => (Object(arg) === arg ? typeof arg : String(arg));
  return args.flat().map(text).join().slice(0, SHAPE_CHARS_MAX);
}
