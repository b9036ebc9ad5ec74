/** What a store tells mqlab about its use as a task queue. `rig/task-queues.ts` has the rules. */
import type { Request } from '../protocols/protocol.ts';

export interface QueueGuard {
  /** Undefined if the request may be forwarded now. Otherwise it resolves with a queue whose tasks it could take. */
  check(request: Request): Promise<string | undefined> | undefined;
  close(): void;
}

export interface QueueContext {
  /** Whether the service has come up on mqlab's broker. Before that, no request is the work of a message. */
  hasBegun(): boolean;
  /** Resolves when `hasBegun`, or after `ms`. Rejects if the check ends first. */
  untilBegun(ms: number): Promise<void>;
  /** Whether a text has the id of one of the check's messages. */
  hasId(text: string): boolean;
  /** Whether the user's command fills or clears this queue for the check. */
  isTestData(queue: string): boolean;
  /** The service has asked for a task before `hasBegun`. */
  onPoll(): void;
  /** @param reason Completes "… is not guarded, because". */
  onGap(reason: string): void;
}

/** A function hides its statements, so only its name shows what it does. */
const FETCH_FUNCTION = /(?:(?:fetch|get|claim|next)_(?:job|task)|dequeue|pgmq\.(?:read|pop))\w{0,20}"?\s?\(/i;

/** Whether an SQL statement takes whichever rows are next, as a worker or an outbox relay does. */
export function claimsRows({ text, role }: Request): boolean {
  if (role === 'session' || /\b(CREATE|ALTER|DROP)\s/i.test(text)) return false;
  if (/\bSKIP\s+LOCKED\b/i.test(text) || FETCH_FUNCTION.test(text)) return true;
  return /\bLIMIT\b/i.test(text) && /\b(UPDATE|DELETE)\b/i.test(text) && /\b(ORDER\s+BY|RETURNING)\b/i.test(text);
}
