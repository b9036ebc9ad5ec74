/**
 * Decides whether a partition that does not move is stuck.
 *
 * Two healthy consumers look similar. One commits rarely: 500 records of 180 ms take 90 seconds. Another is busy with
 * its other partitions, because a client finishes the fetched records of one before it starts the next.
 */
import { largest } from '@mqlab/core/support/lists.ts';
import type { Stall } from '../situation.ts';
import type { Commits } from './commits.ts';
import { hasMoved, lagAt, type Poll, positionAt, type Sample } from './sample.ts';

/** A little more than the default `auto.commit.interval.ms`. */
export const COMMIT_SECONDS = 6;
/** The defaults of `max.poll.records` and `max.poll.interval.ms`. */
export const POLL_RECORDS = 500;
export const POLL_INTERVAL_SECONDS = 300;
/** Few working consumers commit less often. Kafka Connect commits once a minute. An extended sample is longer. */
export const RARE_COMMIT_SECONDS = 100;
/** A silence is a stall if it lasts this many times the usual time between commits. */
export const GAPS = 3;
const STALL_SECONDS_MIN = 4;

export interface Wait {
  /** How long the oldest unread record was seen waiting. Null if there is none. */
  readonly seconds: number | null;
  /** The part of that time in which the committed offset did not move. */
  readonly stillSeconds: number;
  readonly isAtOpenTransaction: boolean;
}

/** @param firstOffset Of the first unread record. If it is unknown, the next offset may be a transaction marker. */
export function waitOf({ polls, stable }: Sample, at: number, firstOffset: number | undefined): Wait {
  const last = polls.at(-1)!;
  const position = positionAt(last, at);
  const first = firstOffset ?? position + 1;
  const arrived = polls.find(({ ends }) => ends[at]! > first);
  if (arrived === undefined) return { seconds: null, stillSeconds: 0, isAtOpenTransaction: false };
  const moved = polls[polls.findLastIndex((poll) => hasMoved(poll, last, at)) + 1]!;
  return {
    seconds: last.seconds - arrived.seconds,
    stillSeconds: last.seconds - Math.max(arrived.seconds, moved.seconds),
    isAtOpenTransaction: stable[at]! >= position && stable[at]! <= first,
  };
}

/**
 * The longest time for which a working member does not commit. A member that keeps up polls few records
 * at a time, so its commits do not show that.
 *
 * @param busy The members whose speed was measured on the same topic.
 * @param rate A lower bound of a member's speed.
 */
export function silenceLimit(busy: readonly Commits[], rate: number): number {
  if (busy.length > 0) return Math.max(STALL_SECONDS_MIN, GAPS * largest(busy, ({ gapSeconds }) => gapSeconds));
  return Math.min(POLL_INTERVAL_SECONDS, Math.max(2 * COMMIT_SECONDS, (2 * POLL_RECORDS) / rate));
}

/** An idle partition also keeps its lag if the client started at its end, or commits offsets without adding one. */
export function mayBeDone(last: Poll, at: number, produceRate: number): boolean {
  return produceRate === 0 && (Number.isNaN(last.committed[at]) || lagAt(last, at) === 1);
}

/** Null if nothing suggests a stall. */
export function stallOf(wait: Wait, member: Commits, limit: number, sampleSeconds: number): Stall['cause'] | null {
  const { stillSeconds, isAtOpenTransaction } = wait;
  const ownLimit = Math.max(STALL_SECONDS_MIN, GAPS * member.gapSeconds);
  const isLong = stillSeconds >= Math.min(sampleSeconds, Math.max(COMMIT_SECONDS, ownLimit));
  if (wait.seconds === null || !isLong) return null;
  if (isAtOpenTransaction) return 'open-transaction';
  if (member.silentSeconds >= ownLimit || member.count === 0) {
    if (Math.min(member.silentSeconds, stillSeconds) >= limit) return 'stuck';
    return member.count === 1 && member.silentSeconds < RARE_COMMIT_SECONDS ? null : 'no-commit';
  }
  // The member commits other partitions. Either it has time to spare, or it has returned to two of them several times.
  const isPassedOver = member.steady.length >= 2 && member.count > GAPS && stillSeconds >= sampleSeconds;
  return member.idleSeconds >= ownLimit || isPassedOver ? 'stuck' : null;
}
