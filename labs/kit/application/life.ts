/**
 * An application process (`Member`) and one incarnation of it (`Life`).
 *
 * Invariant: the code of an ended incarnation never continues, because none of its promises settles. The same holds
 * while the process is paused.
 */
import type { FaultSchedule } from '../faults/schedule.ts';
import type { AppProcess } from '../targets/target.ts';

export interface Life {
  readonly name: string;
  readonly app: AppProcess;
  /** False after the incarnation has ended. */
  readonly isCurrent: boolean;
  /** True during a request or while it holds polled records. False while it waits for records. */
  isBusy: boolean;
  /** A graceful shutdown was requested. */
  isStopping: boolean;
  /** The open transaction, by its name in the history. */
  transaction: string | null;
  /** Set by a lab-specific fault. The next request that may fail throws it instead of being sent. */
  failure: Error | null;
  /** The number of completed polls. */
  rounds: number;
  /** A fault point between two steps. Never resolves if the incarnation has ended. */
  step(): Promise<void>;
  /** A fault point outside the process, such as a request that has reached its store. Always resolves. */
  strike(): Promise<void>;
  /** Like `step`, but not a fault point. */
  goOn(): Promise<void>;
  /** Sleeps on the process's clock. */
  sleep(ms: number): Promise<void>;
  /** Simulates processing. Its end is a step. */
  workFor(ms: number): Promise<void>;
  /**
   * Performs a request, with fault points before it is sent and while it is in flight. With `mayFail`, it throws a
   * pending `failure` instead.
   */
  request<T>(perform: () => Promise<T>, mayFail?: boolean): Promise<T>;
}

/** An application process across all its incarnations. */
export class Member {
  readonly name: string;
  readonly faults: FaultSchedule;
  /** Null while it is down. */
  life: Life | null = null;
  isPaused = false;
  /** The number of pending restarts. */
  restarts = 0;
  /** Whether the supervisor restarts it after a graceful shutdown. */
  isKeptRunning = false;
  /** Resolved when its graceful shutdown completes. */
  stopped: PromiseWithResolvers<void> | null = null;
  #gate: Promise<void> = Promise.resolve();
  openGate: () => void = () => {};

  constructor(name: string, faults: FaultSchedule) {
    this.name = name;
    this.faults = faults;
  }

  /** Suspends all pending promises of the process, on targets that cannot pause it. */
  closeGate(): void {
    this.#gate = new Promise((open) => {
      this.openGate = open;
    });
  }

  isCurrent(life: Life): boolean {
    return this.life === life && life.app.alive;
  }

  async step(life: Life): Promise<void> {
    await this.faults.step();
    if (!this.isCurrent(life)) return new Promise(() => {});
    if (this.isPaused) await this.sleep(life, 0);
  }

  sleep(life: Life, ms: number): Promise<void> {
    return new Promise((resolve) => {
      if (!life.app.alive) return;
      life.app.ports.clock.setTimer(ms, () => {
        void this.#gate.then(() => {
          if (this.isCurrent(life)) resolve();
        });
      });
    });
  }
}
