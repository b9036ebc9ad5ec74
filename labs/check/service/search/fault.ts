/**
 * A fault is a kind and a point. The point names a request by its place in the handling of one message:
 *
 *     REDIS_ADDR#2     the second request to that dependency that contains the message's id
 *     DATABASE#1+2     the second request after the first one, on the same connection and without an id (COMMIT)
 *     DATABASE#0+3     the third request after the delivery, if no request to the dependency contains an id
 *     OffsetCommit#1   the first request of that Kafka API that covers the message
 *     timed:0.4        after 40 % of the time that a batch takes
 *
 * Points do not depend on ids, offsets or the process, so a replay token can carry them.
 */

export const FAULT_KINDS = {
  'hold-then-kill': 'A request is delayed until a commit has passed its message. Then SIGKILL.',
  'kill-after': 'SIGKILL after a request is sent, before its response arrives.',
  'kill-before': 'SIGKILL before a request reaches its destination.',
  duplicate: 'The same message at two offsets, as after a producer retry.',
  'dependency-error': 'A request to a dependency fails once: a closed connection, or HTTP 503.',
  'lost-response': 'A request is processed, and its response is lost.',
  'slow-call': 'One request is slow, so that others can overtake it.',
  zombie: 'The instance is paused, loses its partitions to a second one, and resumes.',
  sigterm: 'SIGTERM in the middle of a batch.',
  sigint: 'SIGINT in the middle of a batch.',
  'leader-change': 'A partition gets a new leader. A write with acks=0 or acks=1 is lost with the old one.',
  'retriable-error': 'A commit or a Produce request gets a retriable error.',
  evict: 'The member is removed from the group while its commit is in flight.',
  join: 'A second instance joins the group in the middle of a batch.',
  leave: 'A second instance leaves the group in the middle of a batch.',
} as const;

export type FaultKind = keyof typeof FAULT_KINDS;

export interface Fault {
  readonly kind: FaultKind | 'none';
  readonly point: string;
  /** Only the last message of a batch has this point, such as the COMMIT of a batch. */
  readonly isAtEnd?: boolean;
  /** Selects between two forms of a kind. */
  readonly variant?: 'http-503';
}

export const NO_FAULT: Fault = { kind: 'none', point: '' };

/** The points that are not requests. */
export const ACKNOWLEDGED = 'acknowledged#1';
export const BUSY_COMMIT = 'busy-commit';
export const TIMED = 'timed:';

/** The APIs by which a service commits its progress. */
export const COMMIT_APIS: readonly string[] = ['OffsetCommit', 'TxnOffsetCommit', 'EndTxn'];

export function faultName({ kind, point, variant }: Fault): string {
  return kind === 'none' ? kind : `${kind}@${point}${variant === undefined ? '' : `/${variant}`}`;
}

/** The dependency or Kafka API of a point. */
export function channelOf(point: string): string {
  return point.replace(/[#:].*/, '');
}
