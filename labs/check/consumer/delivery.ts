/**
 * Simulates one run of a consumer group that calls a handler, with the faults of a plan. It follows Kafka's rules:
 *
 * - Records are delivered in order from the last committed offset.
 * - A batch is committed after it is handled, or before if configured.
 * - A member that crashes, or whose handler throws, does nothing more. The next member takes over.
 * - A paused member loses the partition to the next member. When it resumes, its side effects still happen, but its
 *   commit is rejected.
 */
import { clearInterval, clearTimeout, setInterval, setTimeout } from 'node:timers';
import { messageOf } from '@mqlab/core/support/errors.ts';
import { Recorder } from '../../kit/history/history.ts';
import type { CallStyles } from './call-styles.ts';
import type { FaultPoints, HandledRecord, Handler } from './handler.ts';
import { instrument } from './instrument.ts';
import { type Group, Member } from './member.ts';
import { appliesAt, type PlannedFault, type Point } from './plans.ts';

export interface LogEntry {
  readonly record: HandledRecord;
  readonly id: string;
  /** The record's name in the trace. */
  readonly label: string;
}

interface DeliveryOptions {
  readonly entries: readonly LogEntry[];
  readonly createHandler: (faultPoints: FaultPoints) => Handler | PromiseLike<Handler>;
  readonly commit: 'after' | 'before';
  readonly batchSize: number;
  readonly handlerTimeoutMs: number;
  /** A handler call that takes this long is assumed to wait for a paused member or a held call. */
  readonly blockedMs: number;
  readonly styles: CallStyles;
  /** The calls that the handler was seen not to await. An error there would be an unhandled rejection. */
  readonly unawaited: Set<string>;
}

/** One call of the handler, and the points from its start to the next call. */
export interface HandlerCall {
  readonly entry: LogEntry;
  readonly points: { readonly at: number; readonly point: Point }[];
  ms: number;
}

const ATTEMPTS_MAX = 3;
/** A loop that never yields to a timer is detected by the number of points in one handler call. */
const SPIN_POINTS = { blocked: 1000, hung: 100_000 };

export class Delivery implements Group {
  readonly recorder = new Recorder(() => this.#points);
  readonly styles: CallStyles;
  /** The events so far, one sentence each. */
  readonly trace: string[] = [];
  readonly calls: HandlerCall[] = [];
  /** The record that failed on every attempt, and the last error. */
  stuck: { readonly entry: LogEntry; readonly error: unknown; readonly isTimeout: boolean } | null = null;
  /** Whether the run reached a state that separate processes cannot reach. It then proves nothing. */
  isDiscarded = false;
  readonly #options: DeliveryOptions;
  readonly #faults: readonly PlannedFault[];
  readonly #log: LogEntry[];
  readonly #members: Member[] = [];
  readonly #current = new Map<Member, HandlerCall>();
  readonly #attempts = new Map<LogEntry, number>();
  #points = 0;
  #committed = 0;
  /** Set when a handler throws while a zombie is alive. The zombie may hold a lock, so it finishes before the retry. */
  #waitsForZombies = false;
  #wake = (): void => {};

  constructor(options: DeliveryOptions, faults: readonly PlannedFault[]) {
    this.#options = options;
    this.#faults = faults;
    this.styles = options.styles;
    this.#log = [...options.entries];
    for (const fault of faults) {
      const entry = fault.kind === 'duplicate' ? options.entries[fault.at] : undefined;
      if (entry === undefined) continue;
      const offset = this.#log.at(-1)!.record.offset + 1;
      this.#log.push({ ...entry, record: { ...entry.record, offset } });
      this.note(`A producer retry writes ${entry.label} at offsets ${entry.record.offset} and ${offset}.`, fault);
    }
    for (const entry of this.#log) this.recorder.note('producer', { type: 'send', ...seen(entry) });
  }

  /** Runs until every record is committed or one is stuck, and every member has exited. */
  async run(): Promise<void> {
    for (;;) {
      const changed = new Promise<void>((wake) => (this.#wake = wake));
      const exiting = this.#members.find(({ state }) => state === 'exiting');
      const alive = this.#members.filter(({ isAlive }) => isAlive);
      if (alive.length === 0) this.#waitsForZombies = false;
      if (exiting !== undefined) {
        await this.#bounded(exiting.cleanUp());
        exiting.state = 'exited';
      } else if (this.#needsOwner()) this.takeOver();
      else if (alive.some(({ state }) => state === 'running')) await changed;
      else if (alive.length > 0) alive[0]!.resume();
      else return;
    }
  }

  reach(member: Member, point: Point): PlannedFault | undefined {
    this.checkIsolation(member);
    const at = this.#points++;
    const call = this.#current.get(member);
    const count = call?.points.push({ at, point }) ?? 0;
    if (count === SPIN_POINTS.blocked) this.#unblock(member);
    if (count === SPIN_POINTS.hung) this.#timeOut(member, call!.entry, `made ${count / 2} calls without returning`);
    for (const other of this.#members) if (other.state === 'paused' && --other.pausePoints === 0) other.resume();
    const fault = this.#faults.find((each) => each.at === at && appliesAt(each.kind, point));
    const isError = fault?.kind === 'error' || fault?.kind === 'lost response';
    const isUnhandled = isError && (!member.isInHandler || this.#options.unawaited.has(point.call!));
    return member.isAlive && !isUnhandled ? fault : undefined;
  }

  // In production each member has a separate connection, and the database makes it wait for the other's transaction.
  checkIsolation(member: Member): void {
    const blocks = (other: Member): boolean =>
      other !== member && other.state !== 'exited' && other.connections.holdsSharedTransaction;
    if (this.#members.some(blocks)) this.discard();
    member.connections.claimSqlite();
  }

  note(text: string, fault?: PlannedFault): void {
    this.trace.push(text);
    if (fault) this.recorder.note('fault', { type: 'fault', kind: fault.kind, detail: text, inFlight: true });
  }

  takeOver(): void {
    if (!this.#needsOwner()) return;
    const member = new Member(`member ${this.#members.length + 1}`, this);
    this.#members.push(member);
    void member.run(() => this.#work(member)).finally(() => member.exit());
  }

  discard(): void {
    this.isDiscarded = true;
    for (const member of this.#members) member.exit();
  }

  changed(): void {
    this.#wake();
  }

  #needsOwner(): boolean {
    if (this.isDiscarded || this.stuck !== null || this.#waitsForZombies) return false;
    return this.#committed < this.#log.length && !this.#members.some(({ isAlive, isFenced }) => isAlive && !isFenced);
  }

  /** Awaits only when it must, so that a synchronous handler can run inside another member's call. */
  async #work(member: Member): Promise<void> {
    const { batchSize, commit } = this.#options;
    const handle = this.#handlerOf(member);
    const step = (where: string) => member.pass({ where, isOuter: true, isSync: false, canFail: false });
    let wait: Promise<unknown> | undefined;
    while (this.#committed < this.#log.length && member.isAlive && !member.isFenced) {
      const polled = this.#log.slice(this.#committed, this.#committed + batchSize);
      const end = this.#committed + polled.length;
      this.note(`${member.name} polls ${polled.map(({ label }) => label).join(', ')}.`);
      this.recorder.note(member.name, { type: 'poll', records: polled.map(seen) });
      if (commit === 'before') this.#commit(member, end);
      for (const entry of polled) {
        const call: HandlerCall = { entry, points: [], ms: 0 };
        this.calls.push(call);
        this.#current.set(member, call);
        if ((wait = step(`before it handles ${entry.label}`))) await wait;
        if ((wait = this.#handle(member, call, handle))) await wait;
        if ((wait = step(`after it handled ${entry.label}`))) await wait;
      }
      if (commit === 'after') this.#commit(member, end);
      this.#crashIfCallIsHeld(member);
      if ((wait = step('after its commit'))) await wait;
    }
    // A graceful shutdown waits for calls that the handler did not await.
    await this.#bounded(member.drain());
    this.#crashIfCallIsHeld(member);
  }

  #commit(member: Member, end: number): void {
    if (member.isFenced) return this.note(`The commit of ${member.name} is rejected.`);
    const { topic, partition, offset } = this.#log[end - 1]!.record;
    this.#committed = end;
    this.recorder.note(member.name, { type: 'commit', group: 'group', topic, partition, offset: offset + 1 });
  }

  #crashIfCallIsHeld(member: Member): void {
    if (member.held === null || !member.isAlive) return;
    this.#options.unawaited.add(member.held.call);
    this.note(
      `${member.name} commits while its call to ${member.held.call} is pending, and crashes.`,
      member.held.fault,
    );
    member.exit();
  }

  /** The member's handler is created during its first call, so that errors and timeouts are treated alike. */
  #handlerOf(member: Member): (record: HandledRecord) => unknown {
    const wrap: FaultPoints['instrument'] = (store) => instrument(store, member);
    const faultPoints: FaultPoints = {
      step: async (name) =>
        member.pass({ where: name === undefined ? 'in a step' : `at ${name}`, isSync: false, canFail: false }),
      instrument: wrap,
      onExit: (cleanup) => void member.cleanups.push(cleanup),
    };
    let handler: Handler | PromiseLike<Handler> | undefined;
    return (record) => {
      const call = (created: Handler): unknown => {
        if (typeof created === 'function') return created({ ...record, headers: { ...record.headers } }, faultPoints);
        throw new TypeError(`createHandler: expected it to return a function, got ${typeof created}`);
      };
      handler ??= this.#options.createHandler(faultPoints);
      return isThenable(handler) ? handler.then(call) : call(handler);
    };
  }

  #handle(member: Member, call: HandlerCall, handle: (record: HandledRecord) => unknown): Promise<void> | undefined {
    const { blockedMs, handlerTimeoutMs } = this.#options;
    let started = performance.now();
    const finish = (): void => {
      member.isInHandler = false;
      call.ms = performance.now() - started;
    };
    const fail = (error: unknown): void => {
      finish();
      this.#fail(member, call.entry, error);
    };
    member.isInHandler = true;
    member.wasFailed = false;
    let result: Promise<unknown>;
    try {
      const returned = handle(call.entry.record);
      if (!isThenable(returned)) return void finish();
      result = Promise.resolve(returned).then(finish, fail);
    } catch (error) {
      return void fail(error);
    }
    const watchdog = setInterval(
      () => {
        if (member.state === 'paused' || this.#unblock(member)) started = performance.now();
        else if (performance.now() - started >= handlerTimeoutMs) {
          this.#timeOut(member, call.entry, `timed out after ${handlerTimeoutMs} ms`);
        }
      },
      Math.min(blockedMs, handlerTimeoutMs),
    );
    const stop = (): void => clearInterval(watchdog);
    return member.untilExit(result).then(stop, stop);
  }

  /** Resumes everything that `member` may be waiting for. Returns false if there is nothing. */
  #unblock(member: Member): boolean {
    const waiting = this.#members.filter((other) => (other === member ? other.held : other.state === 'paused'));
    for (const other of waiting) other.resume();
    return waiting.length > 0;
  }

  #timeOut(member: Member, entry: LogEntry, reason: string): void {
    const error = new Error(`the handler ${reason} on ${entry.label}`);
    if (!member.isFenced) this.stuck = { entry, error, isTimeout: true };
    this.#fail(member, entry, error);
  }

  #fail(member: Member, entry: LogEntry, error: unknown): void {
    if (!member.isAlive) return;
    this.note(`${member.name} fails on ${entry.label}: ${messageOf(error)}.`);
    member.exit();
    if (member.isFenced || member.wasFailed) return;
    this.#waitsForZombies = this.#members.some(({ isAlive }) => isAlive);
    if (this.#waitsForZombies) return;
    const attempts = (this.#attempts.get(entry) ?? 0) + 1;
    this.#attempts.set(entry, attempts);
    if (attempts === ATTEMPTS_MAX) this.stuck ??= { entry, error, isTimeout: false };
  }

  /** Waits for calls in flight. One of them may need a lock of a paused member, or may never return. */
  async #bounded(work: Promise<void>): Promise<void> {
    const { blockedMs, handlerTimeoutMs } = this.#options;
    const resumeAll = (): void => {
      for (const member of this.#members) if (member.state === 'paused') member.resume();
    };
    const timers = [setTimeout(resumeAll, blockedMs)];
    const timeout = new Promise((resolve) => timers.push(setTimeout(resolve, handlerTimeoutMs)));
    await Promise.race([work, timeout]).finally(() => timers.forEach(clearTimeout));
  }
}

/** The record in the history, where the value is its unique ID. */
function seen({ record: { topic, partition, offset, key }, id }: LogEntry) {
  return { topic, partition, offset, key, value: id };
}

function isThenable(value: unknown): value is PromiseLike<unknown> {
  return Object(value) === value && typeof (value as PromiseLike<unknown>).then === 'function';
}
