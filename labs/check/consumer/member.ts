/**
 * One member of the simulated group, which stands for one process. It injects the planned faults at its fault points.
 *
 * JavaScript cannot stop or suspend running code, so a fault depends on the kind of point:
 *
 * | fault | asynchronous point            | synchronous point                                        |
 * |-------|-------------------------------|----------------------------------------------------------|
 * | crash | the promise never settles     | `Crash` is thrown, and all later calls have no effect    |
 * | pause | the promise settles on resume | the next member runs inside the call, as far as it can   |
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate as nextTick } from 'node:timers/promises';
import type { CallStyles } from './call-styles.ts';
import { Connections } from './connections.ts';
import type { PlannedFault, Point } from './plans.ts';

/** Unwinds the stack of a member that crashed in a synchronous call. */
export class Crash extends Error {}

/** The group, as a member sees it. */
export interface Group {
  readonly styles: CallStyles;
  /** Counts the point and returns the fault that is planned for it. */
  reach(member: Member, point: Point): PlannedFault | undefined;
  /** Discards the run if another member has a transaction open on a shared connection. */
  checkIsolation(member: Member): void;
  note(text: string, fault?: PlannedFault): void;
  /** Starts the next member at once. */
  takeOver(): void;
  discard(): void;
  /** Call when a member has paused or exited. */
  changed(): void;
}

/** A retry loop that catches this many crashes gets a dummy result instead, so that it ends. */
const UNWINDS_MAX = 100;
/** The length of a short pause, in fault points passed by other members. */
const SHORT_PAUSE_POINTS = 2;

const context = new AsyncLocalStorage<Member>();

export const never = (): Promise<never> => new Promise(() => {});

/** The live member whose code is running. */
export function runningMember(): Member | undefined {
  const member = context.getStore();
  return member?.isAlive ? member : undefined;
}

export class Member {
  readonly name: string;
  readonly connections = new Connections();
  readonly cleanups: (() => unknown)[] = [];
  state: 'running' | 'paused' | 'exiting' | 'exited' = 'running';
  /** Whether another member has taken over the partition. */
  isFenced = false;
  isInHandler = false;
  /** Whether an error was injected into the current handler call. */
  wasFailed = false;
  /** The points that other members pass until this one resumes. */
  pausePoints = Number.POSITIVE_INFINITY;
  /** A call that a `delay` fault holds back. */
  held: { readonly fault: PlannedFault; readonly call: string; readonly release: () => void } | null = null;
  readonly #group: Group;
  readonly #calls = new Set<Promise<unknown>>();
  readonly #exitListeners = new Set<() => void>();
  #resumed: Promise<void> | undefined;
  #resume = (): void => {};
  #unwinds = 0;
  /** Set while it is not known whether the handler awaits the result of a synchronous call. */
  #isProbing = false;

  constructor(name: string, group: Group) {
    this.name = name;
    this.#group = group;
  }

  get isAlive(): boolean {
    return this.state === 'running' || this.state === 'paused';
  }

  get styles(): CallStyles {
    return this.#group.styles;
  }

  /** Runs `code` so that `runningMember` returns this member. */
  run<T>(code: () => T): T {
    return context.run(this, code);
  }

  /** Notes a connection that the member uses without `instrument`. */
  use(connection: object): void {
    this.connections.use(connection);
    this.#group.checkIsolation(this);
  }

  /** Passes a fault point. Returns a promise if the member must wait, which happens only at an asynchronous point. */
  pass(point: Point): Promise<void> | undefined {
    if (this.state === 'paused' && !point.isSync) return this.#resumed!.then(() => this.pass(point));
    return this.#inject(this.#reach(point), point);
  }

  /** Passes the point after a synchronous call, and returns what the handler receives for `value`. */
  passAfterSyncCall(point: Point, value: unknown): unknown {
    const fault = this.#reach(point);
    if (!fault?.awaited) return this.#inject(fault, point) ?? value;
    // If the handler awaits the result, a thenable can suspend it. `await` reads `then` at once. If nothing does, the
    // handler has used a wrong value, and the run is discarded.
    this.#isProbing = true;
    queueMicrotask(() => this.#isProbing && this.#group.discard());
    return Object.defineProperty({}, 'then', {
      get: () => {
        this.#isProbing = false;
        const paused = this.#inject(fault, { ...point, isSync: false })!.then(() => value);
        return paused.then.bind(paused);
      },
    });
  }

  /** Whether a `Crash` should be thrown at the handler. Outside a handler call, nothing would catch it. */
  shouldUnwind(): boolean {
    return this.isInHandler && this.#unwinds++ < UNWINDS_MAX;
  }

  /** Notes a call that has reached the store. It completes even if the member crashes. */
  track<T>(call: Promise<T>): Promise<T> {
    const forget = (): void => void this.#calls.delete(call);
    this.#calls.add(call);
    call.then(forget, forget);
    return call;
  }

  /** Settles like `work`, or rejects with `Crash` when the member exits. */
  untilExit<T>(work: Promise<T>): Promise<T> {
    const raced = new Promise<T>((resolve, reject) => {
      const onExit = (): void => reject(new Crash(`${this.name} has exited`));
      if (this.isAlive) this.#exitListeners.add(onExit);
      else onExit();
      work.then(resolve, reject).finally(() => this.#exitListeners.delete(onExit));
    });
    // The caller may be an event emitter, which ignores the promise.
    raced.catch(() => {});
    return raced;
  }

  /** Resolves when no call is in flight. */
  async drain(): Promise<void> {
    do {
      await Promise.allSettled(this.#calls);
      await nextTick();
    } while (this.#calls.size > 0);
  }

  /** Ends a pause, and releases a held call. */
  resume(): void {
    this.held?.release();
    this.held = null;
    if (this.state !== 'paused') return;
    this.state = 'running';
    this.#group.note(`${this.name} resumes.`);
    this.#resume();
  }

  /** Stops the member. The group then calls `cleanUp`. */
  exit(): void {
    if (!this.isAlive) return;
    this.state = 'exiting';
    this.connections.rollBackSqlite();
    for (const listener of this.#exitListeners) listener();
    this.#group.changed();
  }

  /** Does what the operating system and the database do when a process dies. */
  async cleanUp(): Promise<void> {
    await this.drain();
    await this.connections.close();
    for (const cleanup of this.cleanups.toReversed()) await cleanup();
  }

  #reach(point: Point): PlannedFault | undefined {
    if (this.#isProbing) this.#group.discard();
    return this.isAlive ? this.#group.reach(this, point) : undefined;
  }

  #inject(fault: PlannedFault | undefined, point: Point): Promise<void> | undefined {
    if (fault?.kind === 'crash') {
      this.#group.note(`${this.name} crashes ${point.where}.`, fault);
      this.exit();
    }
    if (!this.isAlive) {
      if (point.isSync) throw new Crash(`${this.name} has crashed`);
      return never();
    }
    if (fault === undefined) return undefined;
    const call = point.call!;
    if (fault.kind === 'pause' || fault.kind === 'short pause') return this.#pause(fault, point);
    if (fault.kind === 'delay') return new Promise((release) => (this.held = { fault, call, release }));
    const isLost = fault.kind === 'lost response';
    const outcome = isLost ? 'succeeds, but the response is lost' : 'fails before it reaches the store';
    this.#group.note(`${this.name} calls ${call}. The call ${outcome}.`, fault);
    this.wasFailed = true;
    const code = isLost ? 'ETIMEDOUT' : 'ECONNRESET';
    const error = Object.assign(new Error(`${code} (injected by checkConsumer)`), { code });
    if (point.isSync) throw error;
    return Promise.reject(error);
  }

  #pause(fault: PlannedFault, point: Point): Promise<void> | undefined {
    if (this.state === 'paused') return point.isSync ? undefined : this.#resumed;
    this.#group.note(`${this.name} pauses ${point.where}${this.isFenced ? '' : ' and loses the partition'}.`, fault);
    this.isFenced = true;
    if (point.isSync) {
      this.#group.takeOver();
      this.#group.note(`${this.name} resumes.`);
      this.#group.checkIsolation(this);
      return this.#inject(undefined, point);
    }
    this.state = 'paused';
    this.pausePoints = fault.kind === 'pause' ? Number.POSITIVE_INFINITY : SHORT_PAUSE_POINTS;
    this.#resumed = new Promise((resume) => (this.#resume = resume));
    this.#group.changed();
    return this.#resumed.then(() => {
      this.#group.checkIsolation(this);
      return this.isAlive ? undefined : never();
    });
  }
}
