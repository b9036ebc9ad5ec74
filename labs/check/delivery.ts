/**
 * One run of a handler as members of a consumer group call it, with the faults of a plan.
 *
 * Invariant: records come in order from the last committed offset; a batch is committed when all of it is handled (or before, where that is asked for). Who crashed
 * does nothing more; who stood still for too long has lost the partition: the next member has begun where the last commit is, and what the first one does when it
 * wakes up still takes effect, but its commit is refused. All this is what Kafka does; no broker is needed for it.
 */
import { Recorder } from '../kit/history/history.ts';
import type { PlannedFault } from './plans.ts';

export interface HandledRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly key: string | null;
  readonly value: string;
}

/** How the handler says where it can be struck, beyond its beginning and its end. */
export interface Moments {
  /** `await step()`: here a crash or a pause may come. */
  readonly step: (name?: string) => Promise<void>;
  /** The same object, whose methods return promises: a crash or a pause may come before and after each call. */
  readonly through: <Store extends object>(store: Store) => Store;
}

export interface DeliveryOptions {
  readonly records: readonly HandledRecord[];
  readonly handle: (record: HandledRecord, moments: Moments) => unknown;
  readonly commit: 'after' | 'before';
  readonly batch: number;
  readonly handlerMsMax: number;
}

const ATTEMPTS_MAX = 3;
/** How many moments of others a short pause lasts. */
const SHORT = 2;

interface Member {
  readonly name: string;
  isDead: boolean;
  /** Somebody else has the partition. */
  isFenced: boolean;
  /** It crashed or stands still: the next one takes over. */
  readonly left: () => void;
  /** It does nothing more. */
  readonly over: () => void;
}

export class Delivery {
  readonly recorder: Recorder;
  /** What happened, a sentence each. */
  readonly told: string[] = [];
  moments = 0;
  /** The record that no attempt got past, and the last error. */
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

  /** Until every record is committed and whoever stood still has finished. */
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
      this.told.push(`${member.name} gets ${polled.map(({ value }) => value).join(', ')}.`);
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
      this.told.push(`The commit of ${member.name} is refused.`);
      return;
    }
    this.#committed = offset;
    this.recorder.note(member.name, { type: 'commit', group: 'group', topic, partition, offset });
  }

  /** False: it threw, and the record comes again, to another member. */
  async #handle(member: Member, record: HandledRecord): Promise<boolean> {
    let timer: NodeJS.Timeout | undefined;
    try {
      const late = new Promise<never>((_, reject) => {
        const error = new Error(`the handler did not end within ${this.#options.handlerMsMax} ms with ${record.value}`);
        timer = setTimeout(
          () => (member.isDead || member.isFenced ? undefined : reject(error)),
          this.#options.handlerMsMax,
        );
      });
      await Promise.race([this.#options.handle(record, this.#momentsOf(member)), late]);
      return true;
    } catch (error) {
      this.told.push(
        `${member.name} fails with ${record.value}: ${error instanceof Error ? error.message : String(error)}.`,
      );
      const attempts = (this.#attempts.get(record.offset) ?? 0) + 1;
      this.#attempts.set(record.offset, attempts);
      if (attempts === ATTEMPTS_MAX && !member.isFenced) this.stuck = { value: record.value, error };
      return false;
    } finally {
      clearTimeout(timer);
    }
  }

  #momentsOf(member: Member): Moments {
    const step = (name?: string): Promise<void> =>
      this.#moment(member, name === undefined ? 'in a step' : `at ${name}`);
    return {
      step,
      through: (store) =>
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
        }),
    };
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
      this.told.push(`${member.name} crashes ${where}.`);
      member.isDead = true;
      member.left();
      member.over();
      return new Promise(() => {});
    }
    this.told.push(`${member.name} stands still ${where}, and loses the partition.`);
    member.isFenced = true;
    const until = fault.kind === 'pause' ? Number.POSITIVE_INFINITY : at + SHORT;
    await new Promise<void>((wake) => {
      this.#asleep.push({ until, wake });
      member.left();
    });
    this.told.push(`${member.name} goes on.`);
  }
}
