/**
 * The timing constants of a check, in milliseconds on its clock (`clock.ts`). The waits that decide a verdict add the
 * service's measured time per batch to these: see `faults/profile.ts`.
 */

// Polling. These affect only how soon mqlab notices something.

export const TICK_MS = 15;
export const READ_INTERVAL_MS_MIN = 40;
export const READ_INTERVAL_MS_MAX = 500;
/** Between messages that test whether the service works. */
export const PROBE_INTERVAL_MS = 300;
export const BYPASS_INTERVAL_MS = 250;
export const REPORT_INTERVAL_MS = 5000;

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
/** A client is backing off if a brief fault takes longer than this. */
export const BACKOFF_MS_MIN = 1200;

// Upper limits of waits for an event.

export const CONNECT_MS_MAX = 5000;
/** A request to the cluster, or a `--send` command. */
export const CALL_MS_MAX = 15_000;
export const COMMAND_MS_MAX = 60_000;
/** How long a service that has connected may take to join its group, and then to fetch. */
export const JOIN_MS_MAX = 20_000;
/** How long a service that prints nothing and has not connected may take. */
export const SILENCE_MS_MAX = 30_000;
/** A run waits no longer than this for a message that is held. */
export const HELD_GRACE_MS_MAX = 2000;

// The rig and the search.

export const FETCH_WAIT_MS_MAX = 200;
export const HEARTBEAT_MS_MAX = 250;
/** Lets the proxies forward what a process sent before it ended. */
export const DRAIN_MS = 20;
/** The work that a timed fault needs in order to hit the handler. */
export const TIMED_WORK_MS_MIN = 400;
/** For the estimate: the batch and the probe of a run, apart from the service's own work. */
export const RUN_MS = 500;
/** The time for the repeats of one violation. */
export const REPEATS_MS = 45_000;
