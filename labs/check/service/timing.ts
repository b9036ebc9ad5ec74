/**
 * The timing constants of a check, in milliseconds on its clock (`clock.ts`). The waits that decide a verdict add the
 * service's measured time per batch to these: see `faults/profile.ts`.
 */

// Polling. These affect only how soon mqlab notices something.

/** For a clock that has no beat. The real one polls on its beat (`BEAT_MS`). */
export const TICK_MS = 15;
export const READ_INTERVAL_MS_MIN = 40;
export const READ_INTERVAL_MS_MAX = 500;
/** While the service is at work or down. */
export const BUSY_READ_INTERVAL_MS = 2400;
/** Between messages that test whether the service works. */
export const PROBE_INTERVAL_MS = 300;
export const BYPASS_INTERVAL_MS = 250;
export const REPORT_INTERVAL_MS = 5000;

/** A read of a very large backlog blocks the proxies, so the next one waits for at least this long. */
export function readPauseMsOf(messages: number): number {
  return messages > 10_000 ? messages / 10 : 0;
}

// The usual pace of a service.

/** A step that directly follows another comes within this time: a request, a commit, the fetch of another partition. */
export const STEP_MS = 400;
/** The same for a step that is retried once. */
export const RETRY_MS = 700;
/** A handler that has been silent for this long has finished its message. */
export const HANDLER_SILENCE_MS = 1000;
/** A process without timers that has shown nothing new for this long has nothing left to do. */
export const PROCESS_SILENCE_MS = 1500;
/** Longer than the usual interval of heartbeats, within which a live member shows up in each of its groups. */
export const MEMBER_SILENCE_MS = 3200;
/** Among several services, one that shows nothing new for this long is not going to consume. */
export const CONSUMER_SILENCE_MS = 4000;
/** Longer than the usual interval of a flush, an outbox poll or an automatic commit. */
export const TIMER_MS = 6200;
/** The writes within this time count as one beat of a timer. It is a little less than the usual interval of 1 s. */
export const BURST_MS = 850;
/** A client is backing off if a brief fault takes longer than this. */
export const BACKOFF_MS_MIN = 1200;
/** Apart from its own work, a service reacts to an error within this time. */
export const REACTION_MS = 1500;
/** A client may send a failed commit again for this long. It may first wait 10 s to reconnect. */
export const COMMIT_RETRY_MS = 15_000;
/** A member learns of a rebalance from its next heartbeat. The usual interval is 3 s. */
export const HEARTBEAT_WAIT_MS = 3600;
/** The usual session timeout, which a rebalance waits for if a client has abandoned its member. */
export const SESSION_MS = 45_000;

// Faults.

/** Long enough for other threads to finish their messages and commit. */
export const SHORT_HOLD_MS = 250;
/** The latency of a real network, which makes concurrent requests overlap. */
export const LATENCY_MS = 40;
export const SLOW_CALL_MS = 300;
export const TRAFFIC_INTERVAL_MS = 100;
export const SHUTDOWN_MS = 8000;
/** The default of Kubernetes. A service gets this long only while it has unfinished work. */
export const GRACE_PERIOD_MS = 30_000;
export const DEFAULT_OUTAGE_MS = 10_000;
/** The work in a backlog that has to be cut short. */
export const SCALED_BACKLOG_MS = 5000;
/** A backlog goes beyond the required size, to fill queues and Fetch responses, if the service drains it within this time. */
export const DEEP_BACKLOG_MS_MAX = 12_000;
/** A handler that is this fast gets a large backlog. */
export const LARGE_MESSAGE_MS_MAX = 1.5;
/** A backlog does not outlast a longer `max.poll.interval.ms`. */
export const POLL_INTERVAL_MS_MAX = 30_000;
/** A call that hangs does not outlast a longer heartbeat timeout. */
export const HEARTBEAT_TIMEOUT_MS_MAX = 30_000;
/** In the quick profile, errors and a plan last this long. That outlasts Spring's retries and an automatic commit. */
export const QUICK_FAULT_MS = 7000;
export const SOAK_ROUND_MS = 300_000;

/** How long the lasting faults are. A hang outlasts a timeout of 10 s or 30 s. A short `--outage` shortens them all. */
export function lastingMsOf(settings: { outageMs: number }): Record<'errors' | 'hang' | 'longHang' | 'random', number> {
  const ms = Math.min(settings.outageMs, DEFAULT_OUTAGE_MS);
  return { errors: Math.max(4.5 * ms, settings.outageMs), hang: 1.2 * ms, longHang: 3.6 * ms, random: 3 * ms };
}

/** The longest time that a backlog may take to drain. A handler of 10 ms can be five times slower, and still get it. */
export function backlogMsMaxOf({ outageMs }: { outageMs: number }): number {
  return 3 * Math.max(outageMs, DEFAULT_OUTAGE_MS / 2);
}

// Upper limits of waits for an event.

export const START_MS_MAX = 120_000;
export const CONNECT_MS_MAX = 5000;
/** A request to the cluster, or a `--send` command. */
export const CALL_MS_MAX = 15_000;
export const COMMAND_MS_MAX = 60_000;
/** How long a service that has connected may take to join its group, and then to fetch. */
export const JOIN_MS_MAX = 20_000;
/** How long a service that prints nothing and has not connected may take. */
export const SILENCE_MS_MAX = 30_000;
/** A timer of the service, such as its session timeout. A longer `--late-timeout` raises this. */
export const OWN_TIMER_MS_MAX = 90_000;

// The rig and the search.

/** The clock sets a timer this often. If it is later than `LAG_MS_MAX`, the event loop was starved. */
export const BEAT_MS = 20;
export const LAG_MS_MAX = 30;
export const FETCH_WAIT_MS_MAX = 200;
export const HEARTBEAT_MS_MAX = 250;
/** Lets the proxies forward what a process sent before it ended. */
export const DRAIN_MS = 20;
/** The work that a timed fault needs in order to hit the handler. */
export const TIMED_WORK_MS_MIN = 400;
/** For the estimate: the batch and the probe of a run, apart from the service's own work. */
export const RUN_MS = 500;
/** How long the other jobs wait while one measures the service for a backlog. */
export const SIZING_MS_MAX = 10_000;
/** The time for the repeats of one violation. */
export const REPEATS_MS = 45_000;
export const QUICK_REPEATS_MS = 15_000;
/** A little more than the longest usual window of a rate limit. */
export const RATE_WINDOW_MS = 62_000;
/** For how long the last control of a finding gives messages. A shorter `--outage` shortens it. */
export const LONG_CONTROL_MS = 10_000;
