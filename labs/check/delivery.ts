/**
 * Simulates one run of a consumer group that calls a handler, with the faults of a plan. It follows Kafka's rules:
 *
 * - Records are delivered in order from the last committed offset.
 * - A batch is committed after it is handled, or before if configured.
 * - A crashed member does nothing more.
 * - A paused member loses the partition to the next member. When it resumes, its side effects still happen, but its
 *   commit is rejected.
 */
import { Recorder } from '../kit/history/history.ts';
import type { PlannedFault } from './plans.ts';

/** The record that a checked handler receives. */
export interface HandledRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly key: string | null;
  readonly value: string;
}

/** Lets a handler add points at which a crash or a pause can be injected. */
export interface FaultPoints {
  /** `await step('name')` adds a fault point. The name appears in the trace. */
  readonly step: (name?: string) => Promise<void>;
  /** Wraps an object, so that each method call has a fault point before and after it. The methods become async. */
  readonly instrument: <Store extends object>(store: Store) => Store;
  /** @deprecated Use `instrument`. */
  readonly through: FaultPoints['instrument'];
}

/** @deprecated Use FaultPoints. */
export type Moments = FaultPoints;

export interface DeliveryOptions {
  readonly records: readonly HandledRecord[];
  readonly handle: (record: HandledRecord, faultPoints: FaultPoints) => unknown;
  readonly commit: 'after' | 'before';
  readonly batch: number;
  readonly handlerMsMax: number;
}

const ATTEMPTS_MAX = 3;
/** The length of a short pause, in fault points passed by other members. */
const SHORT = 2;

interface Member {
  readonly name: string;
  isDead: boolean;
  /** Whether another member has taken over the partition. */
  isFenced: boolean;
  /** Call when the member crashes or pauses, so that the next one takes over. */
  readonly left: () => void;
  /** Call when the member will do nothing more. */
  readonly over: () => void;
}

export class Delivery {
  readonly recorder: Recorder;
  /** The events so far, one sentence each. */
  readonly trace: string[] = [];
  moments = 0;
  /** The record that failed on every attempt, and the last error. */
  stuck: { readonly value: string; readonly error: unknown } | null = null;
  readonly #options: DeliveryOptions;
  readonly #faults: readonly PlannedFault[];
  readonly #asleep: { readonly until: number; readonly wake: () => void }[] = [];
  readonly #members: Promise<void>[] = [];
  readonly #attempts = new Map<number, number>();
  #committed = 0;
  #isEnding = false;

  constructor(options: DeliveryOptions, faults: readonly PlannedFault[]) {
    this.#options = options;
    this.#faults = faults;
    this.recorder = new Recorder(() => this.moments);
  }

  /** Runs until every record is committed and all paused members have finished. */
  async run(): Promise<void> {
    const { records } = this.#options;
    for (const { key, value, ...at } of records) {
      this.recorder.note('producer', { type: 'send', key, value, ...at });
    }
    for (let number = 0; this.#committed < records.length && this.stuck === null; number++) {
      await new Promise<void>((left, failed) => {
        const isOver = new Promise<void>((over) => {
          const member: Member = { name: `member ${number + 1}`, isDead: false, isFenced: false, left, over };
          this.#work(member).then(left, failed).finally(over);
        });
        this.#members.push(isOver);
      });
    }
    this.#isEnding = true;
    for (const { wake } of this.#asleep.splice(0)) wake();
    let timer: NodeJS.Timeout | undefined;
    const limit = new Promise<void>((resolve) => {
      timer = setTimeout(resolve, this.#options.handlerMsMax);
    });
    await Promise.race([Promise.all(this.#members), limit]);
    clearTimeout(timer);
  }

  async #work(member: Member): Promise<void> {
    const { records, batch, commit } = this.#options;
    while (this.#committed < records.length && !member.isFenced) {
      const from = this.#committed;
      const polled = records.slice(from, from + batch);
      this.trace.push(`${member.name} polls ${polled.map(({ value }) => value).join(', ')}.`);
      this.recorder.note(member.name, { type: 'poll', records: polled });
      if (commit === 'before') this.#commit(member, from + polled.length);
      for (const record of polled) {
        await this.#moment(member, `before it handles ${record.value}`);
        if (!(await this.#handle(member, record))) return;
        await this.#moment(member, `after it handled ${record.value}`);
      }
      if (commit === 'after') this.#commit(member, from + polled.length);
      await this.#moment(member, 'after its commit');
    }
  }

  #commit(member: Member, offset: number): void {
    const { topic, partition } = this.#options.records[0]!;
    if (member.isFenced) {
      this.trace.push(`The commit of ${member.name} is rejected.`);
      return;
    }
    this.#committed = offset;
    this.recorder.note(member.name, { type: 'commit', group: 'group', topic, partition, offset });
  }

  /** Returns false if the handler threw. The record is then redelivered to another member. */
  async #handle(member: Member, record: HandledRecord): Promise<boolean> {
    let timer: NodeJS.Timeout | undefined;
    try {
      const late = new Promise<never>((_, reject) => {
        const error = new Error(`the handler timed out after ${this.#options.handlerMsMax} ms on ${record.value}`);
        timer = setTimeout(
          () => (member.isDead || member.isFenced ? undefined : reject(error)),
          this.#options.handlerMsMax,
        );
      });
      await Promise.race([this.#options.handle(record, this.#faultPointsOf(member)), late]);
      return true;
    } catch (error) {
      this.trace.push(
        `${member.name} fails on ${record.value}: ${error instanceof Error ? error.message : String(error)}.`,
      );
      const attempts = (this.#attempts.get(record.offset) ?? 0) + 1;
      this.#attempts.set(record.offset, attempts);
      if (attempts === ATTEMPTS_MAX && !member.isFenced) this.stuck = { value: record.value, error };
      return false;
    } finally {
      clearTimeout(timer);
    }
  }

  #faultPointsOf(member: Member): FaultPoints {
    const step = (name?: string): Promise<void> =>
      this.#moment(member, name === undefined ? 'in a step' : `at ${name}`);
    const instrument: FaultPoints['instrument'] = (store) =>
      new Proxy(store, {
        get: (target, name) => {
          const value: unknown = Reflect.get(target, name, target);
          if (typeof value !== 'function') return value;
          return async (...args: unknown[]) => {
            await this.#moment(member, `before ${String(name)}`);
            const result: unknown = await value.apply(target, args);
            await this.#moment(member, `after ${String(name)}`);
            return result;
          };
        },
      });
    return { step, instrument, through: instrument };
  }

  async #moment(member: Member, where: string): Promise<void> {
    if (member.isDead) return new Promise(() => {});
    if (this.#isEnding) return;
    const at = this.moments++;
    for (const sleeper of this.#asleep.filter(({ until }) => until <= at)) {
      this.#asleep.splice(this.#asleep.indexOf(sleeper), 1);
      sleeper.wake();
    }
    const fault = this.#faults.find((each) => each.at === at);
    if (fault === undefined) return;
    this.recorder.note('fault', { type: 'fault', kind: fault.kind, detail: member.name, inFlight: true });
    if (fault.kind === 'crash') {
      this.trace.push(`${member.name} crashes ${where}.`);
      member.isDead = true;
      member.left();
      member.over();
      return new Promise(() => {});
    }
    this.trace.push(`${member.name} pauses ${where} and loses the partition.`);
    member.isFenced = true;
    const until = fault.kind === 'pause' ? Number.POSITIVE_INFINITY : at + SHORT;
    await new Promise<void>((wake) => {
      this.#asleep.push({ until, wake });
      member.left();
    });
    this.trace.push(`${member.name} resumes.`);
  }
}
