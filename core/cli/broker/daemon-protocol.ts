/** What `daemon.ts` and the broker that it starts have in common. */

/** The environment variable that tells a broker that it is the detached process. */
export const DAEMON = 'MQLAB_DAEMON';

/** The log message of a detached node whose settings are valid, and whose start depends on other nodes. */
export const JOINING = 'joining the controller quorum';
