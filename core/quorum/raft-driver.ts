import type { Clock, Timer } from '../ports/clock.ts';
import type { Raft } from './raft.ts';
import type { Effect, ElectionState, RaftEvent } from './raft-events.ts';

/**
 * Drives the Raft core. It handles one event at a time and executes its effects in order.
 *
 * Invariants: later events and effects wait while the election state is being flushed. The driver stops after an error.
 */
interface RaftDriverOptions {
  readonly clock: Clock;
  readonly raft: Raft;
  readonly persist: (election: ElectionState) => Promise<void>;
  readonly execute: (effect: Effect) => void;
  /** After each event and all its effects. */
  readonly onStepped: () => void;
  readonly onFatal: (error: unknown) => void;
}

type Job = { readonly event: RaftEvent } | { readonly run: () => void };

/** Peers send one request at a time on each connection, so a longer queue is a bug. */
const JOBS_MAX = 100_000;

export class RaftDriver {
  private readonly options: RaftDriverOptions;
  private jobs: Job[] = [];
  private isBusy = false;
  private isStopped = false;
  private timer: Timer | null = null;
  private timerMs = Number.POSITIVE_INFINITY;

  constructor(options: RaftDriverOptions) {
    this.options = options;
  }

  /** Handles the event after those that are queued. */
  post(event: RaftEvent): void {
    this.push({ event });
  }

  /** Queues `run` among the events. */
  run(run: () => void): void {
    this.push({ run });
  }

  stop(): void {
    this.isStopped = true;
    this.jobs = [];
    this.timer?.cancel();
  }

  private push(job: Job): void {
    if (this.isStopped) return;
    if (this.jobs.length >= JOBS_MAX)
      throw new Error(`too many events are waiting for the metadata log: ${this.jobs.length}`);
    this.jobs.push(job);
    if (!this.isBusy) void this.drain();
  }

  private async drain(): Promise<void> {
    this.isBusy = true;
    try {
      for (let job = this.jobs.shift(); job !== undefined; job = this.jobs.shift()) {
        if ('run' in job) job.run();
        else {
          const { raft, clock, persist, execute } = this.options;
          for (const effect of raft.step(job.event, clock.monotonic())) {
            if (effect.kind === 'persist') await persist(effect.election);
            else execute(effect);
            if (this.isStopped) return;
          }
        }
        this.options.onStepped();
        if (this.isStopped) return;
      }
      this.arm();
    } catch (error) {
      this.stop();
      this.options.onFatal(error);
    } finally {
      this.isBusy = false;
    }
  }

  /**
   * An early timer is not cancelled: it finds nothing due and sets the next one. The delay is rounded up, so that it
   * does not fire before the deadline.
   */
  private arm(): void {
    const { clock, raft } = this.options;
    const deadlineMs = raft.nextDeadlineMs;
    if (deadlineMs >= this.timerMs || deadlineMs === Number.POSITIVE_INFINITY) return;
    this.timer?.cancel();
    this.timerMs = deadlineMs;
    this.timer = clock.setTimer(Math.max(0, Math.ceil(deadlineMs - clock.monotonic())), () => {
      this.timerMs = Number.POSITIVE_INFINITY;
      this.post({ kind: 'tick' });
    });
  }
}
