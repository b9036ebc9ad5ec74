/**
 * Virtual time for any number of rigs, on the event queue of the broker's simulator.
 *
 * Invariant: time advances only inside `run`, and only when every promise that can settle has settled. Events at the
 * same time run in the order in which they were scheduled.
 */
import type { SimLife } from '@mqlab/core/ports/sim/process.ts';
import { EVENT_TIMER, SimWorld } from '@mqlab/core/ports/sim/world.ts';
import type { Clock } from '../../service/clock.ts';

export interface Bounds {
  /** Default: four hours. */
  readonly msMax?: number;
  /** Default: 20 million. */
  readonly stepsMax?: number;
}

/** The work of `run` waits for something that cannot happen, or has exceeded its bounds. */
export class NoEndError extends Error {}

/** Only one world can run in a thread, so the runs of different clocks take turns. */
let lastRun: Promise<unknown> = Promise.resolve();

export class VirtualClock implements Clock {
  readonly #world = new SimWorld({ seed: 0, onFailure: 'record' });
  readonly #onCrash = new WeakMap<SimLife, (error: unknown) => void>();
  readonly #outside = new Set<Promise<unknown>>();
  #processes = 0;

  constructor() {
    this.#world.observer = (life) => {
      const failure = this.#world.failures.pop();
      if (failure !== undefined) this.#onCrash.get(life!)!(failure.error);
    };
  }

  /** The number of events so far. */
  get steps(): number {
    return this.#world.eventCount;
  }

  // The rig copies these members into a clock of its own.
  readonly now = (): number => this.#world.timeMs;
  readonly real = this.now;
  readonly wall = (): number => this.#world.startTimeMs + this.now();
  readonly sleep = (ms: number): Promise<void> => new Promise((resolve) => this.after(ms, resolve));
  /** As in Node.js, a timer takes at least 1 ms. */
  readonly after = (ms: number, callback: () => void): (() => void) => this.schedule(Math.max(1, ms), null, callback);
  readonly every = (ms: number, callback: () => void): (() => void) => {
    const repeat = (): void => {
      cancel = this.after(ms, repeat);
      callback();
    };
    let cancel = this.after(ms, repeat);
    return () => cancel();
  };

  /** @param owner The event waits while this process is paused, and is dropped if it has ended. */
  schedule(ms: number, owner: SimLife | null, callback: () => void): () => void {
    const event = this.#world.schedule(ms, owner, EVENT_TIMER, callback);
    return () => this.#world.cancel(event);
  }

  /** @param onCrash Gets the exception or the unhandled rejection that has ended the process. */
  newProcess(onCrash: (error: unknown) => void): SimLife {
    const { life } = this.#world.process(`process-${++this.#processes}`);
    this.#onCrash.set(life, onCrash);
    return life;
  }

  /** Stops time for work that depends on the real event loop, such as an import. It must not wait for this clock. */
  outside<T>(work: Promise<T>): Promise<T> {
    const settled: Promise<unknown> = work.catch(() => {}).then(() => this.#outside.delete(settled));
    this.#outside.add(settled);
    return work;
  }

  /**
   * Advances time until the work has settled. Several rigs share the clock by running inside one call.
   * @throws NoEndError
   */
  run<T>(work: () => Promise<T>, bounds: Bounds = {}): Promise<T> {
    const result = lastRun.then(() => this.#drive(work(), bounds));
    lastRun = result.catch(() => {});
    return result;
  }

  async #drive<T>(work: Promise<T>, { msMax = 4 * 3_600_000, stepsMax = 20_000_000 }: Bounds): Promise<T> {
    const [untilTimeMs, lastStep] = [this.now() + msMax, this.steps + stepsMax];
    let isSettled = false;
    void work.catch(() => {}).then(() => (isSettled = true));
    const until = (): boolean => isSettled || this.#outside.size > 0 || this.steps >= lastStep;
    for (;;) {
      const { reason } = await this.#world.run({ until, untilTimeMs, maxEvents: Infinity });
      if (isSettled) return work;
      const state = `after ${Math.round(this.now())} ms and ${this.steps} steps`;
      if (reason === 'empty') throw new NoEndError(`Deadlock ${state}: no timer is left`);
      if (reason === 'time' || this.steps >= lastStep) throw new NoEndError(`Still running ${state}`);
      await Promise.all(this.#outside);
    }
  }
}
