/**
 * Ends a check whose first message fails.
 *
 * Invariant: one failure is not enough, because a cold service may recover. It must repeat, for a second message or for
 * as long as a usual timer. Silence is no failure, because the service may be waiting for a full batch.
 */

import { destinationIn } from '../broker-terms.ts';
import { FULL_SIZE, type Search } from '../faults/profile.ts';
import { isAnonymous } from '../judge/failed-calls.ts';
import { nameOf } from '../rig/effect-source.ts';
import { isIgnored } from '../rig/expectations.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import { isFailureRecord } from '../stores/names.ts';
import { reportsError } from '../text/first-error.ts';
import { HANDLER_SILENCE_MS, REACTION_MS, RETRY_MS, STEP_MS, TIMER_MS } from '../timing.ts';
import { firstErrorOf, rejectionError } from './explain-setup.ts';
import { hasSeenFailure, isServerError, type Reception, receptionOf } from './reception.ts';
import { isAboutFormat, LOGGED_ERRORS } from './setup-advice.ts';

/** A message that has had some of its effects is in a retry loop after this many deliveries. */
const LOOP_DELIVERIES = 5;

/** What the reads of the effects have shown. */
interface Reads {
  /** The names of what the messages have changed so far. */
  readonly changed: readonly string[];
  /** When the latest complete read began. */
  readonly lookedAtMs: number;
}

export class FirstMessage {
  readonly #search: Search;
  readonly message: Message;
  readonly #reads: () => Reads;
  #failedAtMs = Infinity;
  #tickAtMs = 0;
  /** When the latest messages were given, and whether an error followed at once. */
  #latest = { count: 0, atMs: 0, hasError: false };

  constructor(search: Search, message: Message, reads = (): Reads => listedReadsOf(search)) {
    this.#search = search;
    this.message = message;
    this.#reads = reads;
  }

  /** It has failed, and a second message would show whether each does. An input file may begin with bad records. */
  get isInDoubt(): boolean {
    const { rig } = this.#search;
    return rig.settings.input === undefined && rig.now() - this.#failedAtMs > STEP_MS;
  }

  /** @throws CheckSetupError from any wait of `work`. */
  async during<T>(work: () => Promise<T>): Promise<T> {
    const { rig, feed } = this.#search;
    // A grade words its own observations.
    if (feed.source.isLog && !rig.settings.isBrief) rig.guards.add(this.#guard);
    return work().finally(() => rig.guards.delete(this.#guard));
  }

  readonly #guard = (): void => {
    const { rig, feed } = this.#search;
    const { conversation, settings } = rig;
    const [first, nowMs] = [this.message, rig.now()];
    const { changed, lookedAtMs } = this.#reads();
    const hasWork = changed.some((name) => isWork(name, rig));
    if (hasWork && conversation.isCommitted(first)) return void rig.guards.delete(this.#guard);
    const given = feed.sent.slice(feed.sent.indexOf(first));
    const hasLoggedAgain = this.#followLog(given.length);
    if (hasSeenFailure(first, rig) || this.#hasLogged) this.#failedAtMs = Math.min(this.#failedAtMs, nowMs);
    if (nowMs < this.#failedAtMs || given.length < (settings.input === undefined ? 2 : FULL_SIZE)) return;

    const reception = receptionOf(conversation.history, first.id);
    const { deliveries, exits } = reception;
    const isOver = (each: Message): boolean => conversation.isCommitted(each) || each.deadLetter !== undefined;
    const isDropped =
      given.every((each) => isOver(each) && (hasLoggedAgain || hasSeenFailure(each, rig))) &&
      lookedAtMs - conversation.activeAtMs > RETRY_MS;
    const hasLasted = !isOver(first) && lookedAtMs - this.#failedAtMs > patienceMsOf(rig, reception);
    const isRejected = hasWork
      ? hasLasted && deliveries >= LOOP_DELIVERIES && this.#hasLogged && !given.some(isOver)
      : isDropped ||
        lookedAtMs > (exits[1]?.atMs ?? Infinity) ||
        (hasLasted && (hasLoggedAgain || hasSeenFailure(first, rig)));
    if (isRejected) throw rejectionError(this.#search, given, hasWork);
  };

  /** A line that only quotes the message is not an error of the service. */
  get #hasLogged(): boolean {
    const { conversation, settings } = this.#search.rig;
    const isExcused = isIgnored(LOGGED_ERRORS, settings) || reportsError(this.message.value);
    return conversation.earlyOutput.errors.count > 0 && !isExcused;
  }

  /** Returns whether each message may have caused an error. One that comes later may be that of an unrelated timer. */
  #followLog(count: number): boolean {
    const { rig } = this.#search;
    const { errors } = rig.conversation.earlyOutput;
    if (this.#latest.count !== count) {
      const atMs = this.#latest.count === 0 ? (rig.conversation.firstDeliveryAtMs ?? rig.now()) : this.#tickAtMs;
      this.#latest = { count, atMs, hasError: false };
    }
    this.#tickAtMs = rig.now();
    const delayMs = errors.lastAtMs - this.#latest.atMs;
    this.#latest.hasError ||= delayMs >= 0 && delayMs < REACTION_MS;
    return this.#hasLogged && this.#latest.hasError && errors.count >= count;
  }
}

/** If the user lists the effects, the ledger has those that each message lacks. */
function listedReadsOf({ rig, profile: { ledger } }: Search): Reads {
  const isFound = (name: string): boolean =>
    [...rig.conversation.batch].some(({ id }) => !ledger.entries.get(id)?.effects.includes(name));
  return {
    changed: ledger.atMs === undefined ? [] : rig.sources.map(nameOf).filter(isFound),
    lookedAtMs: ledger.atMs ?? 0,
  };
}

function isWork(name: string, { settings, deadLetters, conversation }: Rig): boolean {
  if (settings.expectations.has(name)) return true;
  const destination = destinationIn(name);
  if (destination === undefined)
    return !isIgnored(name, settings) && !(isFailureRecord(name) && settings.expectations.size === 0);
  return !deadLetters.isSuspect(destination) && conversation.consumption.roleOf(destination) === undefined;
}

/** No retry makes a message readable. Any other error may end when the service has warmed up. */
function patienceMsOf(rig: Rig, { calls }: Reception): number {
  const { hasOwnStuckTimeout, stuckTimeoutMs } = rig.settings;
  if ((hasOwnStuckTimeout || calls.some(isServerError)) && stuckTimeoutMs > TIMER_MS) return stuckTimeoutMs;
  return calls.every(isAnonymous) && isAboutFormat(firstErrorOf(rig)) ? HANDLER_SILENCE_MS : TIMER_MS;
}
