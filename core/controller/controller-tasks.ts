import type { Clock, Timer } from '../ports/clock.ts';
import type { ControllerSettings } from './controller-settings.ts';

/**
 * Schedules the active controller's periodic tasks: session expiry, preferred leader balancing, unclean elections and
 * no-op records.
 *
 * Invariant: no timer outlives `stop`. A task is rescheduled only after its previous run has finished.
 */
interface TaskActions {
  /** When the next session expires, on the monotonic clock. */
  nextExpiryMs(): number;
  /** Restarts all sessions, because this controller was paused and could not receive heartbeats. */
  renewSessions(): void;
  /** Like the other actions, this never rejects. */
  fenceSilentBrokers(): Promise<void>;
  balanceLeaders(): Promise<void>;
  electUncleanLeaders(): Promise<void>;
  writeNoOp(): Promise<void>;
}

/** Sessions are checked this many times per session timeout, so that a pause of the controller is detected. */
const CHECKS_PER_SESSION = 4;
/** The least time between checks, even if the previous one failed to fence a broker. */
const CHECK_INTERVAL_MS_MIN = 10;

export class ControllerTasks {
  private readonly clock: Clock;
  private readonly settings: ControllerSettings;
  private readonly actions: TaskActions;
  private readonly timers = new Set<Timer>();
  /** Incremented on every start and stop, so that tasks of an earlier term end. */
  private term = 0;
  private lastAppendMs = 0;

  constructor(clock: Clock, settings: ControllerSettings, actions: TaskActions) {
    this.clock = clock;
    this.settings = settings;
    this.actions = actions;
  }

  start(): void {
    const { settings, actions } = this;
    this.stop();
    this.lastAppendMs = this.clock.monotonic();
    this.watchSessions();
    this.repeat(settings.leaderImbalanceCheckIntervalMs, () => actions.balanceLeaders());
    this.repeat(settings.uncleanLeaderElectionIntervalMs, () => actions.electUncleanLeaders());
    this.watchIdleness();
  }

  stop(): void {
    this.term++;
    for (const timer of this.timers) timer.cancel();
    this.timers.clear();
  }

  appended(): void {
    this.lastAppendMs = this.clock.monotonic();
  }

  private watchSessions(): void {
    const checkMs = this.settings.brokerSessionTimeoutMs / CHECKS_PER_SESSION;
    if (checkMs === Number.POSITIVE_INFINITY) return;
    const nowMs = this.clock.monotonic();
    const delayMs = Math.max(CHECK_INTERVAL_MS_MIN, Math.min(checkMs, this.actions.nextExpiryMs() - nowMs));
    const dueMs = nowMs + delayMs;
    this.after(delayMs, async () => {
      if (this.clock.monotonic() - dueMs >= checkMs) this.actions.renewSessions();
      else await this.actions.fenceSilentBrokers();
      return () => this.watchSessions();
    });
  }

  private watchIdleness(): void {
    const idleMs = this.settings.metadataMaxIdleIntervalMs;
    if (idleMs === Number.POSITIVE_INFINITY) return;
    const delayMs = Math.max(0, this.lastAppendMs + idleMs - this.clock.monotonic());
    this.after(delayMs, async () => {
      if (this.clock.monotonic() >= this.lastAppendMs + idleMs) {
        await this.actions.writeNoOp();
        // Also after a failed write, so that the retry is not immediate.
        this.appended();
      }
      return () => this.watchIdleness();
    });
  }

  private repeat(intervalMs: number, run: () => Promise<void>): void {
    if (intervalMs === Number.POSITIVE_INFINITY) return;
    this.after(intervalMs, async () => {
      await run();
      return () => this.repeat(intervalMs, run);
    });
  }

  /** Runs `run` after the delay, and then the continuation that it returns if the controller is still active. */
  private after(delayMs: number, run: () => Promise<() => void>): void {
    const { term } = this;
    const timer = this.clock.setTimer(delayMs, () => {
      this.timers.delete(timer);
      void run().then((next) => {
        if (this.term === term) next();
      });
    });
    this.timers.add(timer);
  }
}
