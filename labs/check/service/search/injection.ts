/** Fires one fault when the service reaches its point. What each kind of fault does is in `scripts.ts`. */
import type { Action, Call } from '../rig/conversation.ts';
import type { Message } from '../rig/messages.ts';
import { BUSY_COMMIT, COMMIT_APIS, channelOf, type Fault, TIMED } from './fault.ts';
import { COMMIT_WAIT_MS, type Search } from './profile.ts';
import { isMissing, readEffects } from './readings.ts';
import { type Moment, SCRIPTS } from './scripts.ts';

const BUSY_MESSAGES_MAX = 3000;

export class Injection {
  hasFired = false;
  /** The message at which it fired. */
  message: Message | null = null;
  readonly #search: Search;
  readonly #fault: Fault;
  readonly #batch: readonly Message[];
  readonly #targets: readonly Message[];
  #scripts = 0;
  #error: unknown = null;

  constructor(search: Search, fault: Fault, batch: readonly Message[]) {
    this.#search = search;
    this.#fault = fault;
    this.#batch = batch;
    this.#targets = fault.isAtEnd || batch.length < 3 ? batch : middlesOf(batch);
    search.rig.conversation.intercept = (call) => this.#onCall(call);
    if (fault.point === BUSY_COMMIT) void this.#keepBusy().catch((error: unknown) => this.#fail(error));
  }

  /** Whether the fault is in progress. @throws The error of a script. */
  get isActive(): boolean {
    if (this.#error !== null) throw this.#error;
    return this.#scripts > 0;
  }

  /** Whether the point may still be reached although the service is idle. */
  get isPending(): boolean {
    const { conversation } = this.#search.rig;
    const { point } = this.#fault;
    if (this.hasFired || !(point === BUSY_COMMIT || COMMIT_APIS.includes(channelOf(point)))) return false;
    const isCommitted = this.#batch.every((message) => conversation.isCommitted(message));
    return !isCommitted && performance.now() - conversation.activeAtMs < COMMIT_WAIT_MS;
  }

  end(): void {
    this.hasFired = true;
    this.#search.rig.conversation.intercept = () => 'pass';
  }

  #onCall(call: Call): Action {
    const { point } = this.#fault;
    if (this.hasFired) return 'pass';
    if (point === BUSY_COMMIT) {
      return call.channel === 'OffsetCommit' ? this.#fire(call, [...call.points.keys()].at(-1)!) : 'pass';
    }
    if (point.startsWith(TIMED)) {
      if (call.channel !== 'delivery') return 'pass';
      this.hasFired = true;
      const delayMs = Number(point.slice(TIMED.length)) * this.#search.profile.timed.workMs;
      this.#track(
        new Promise((resolve) => setTimeout(resolve, delayMs)).then(() => void this.#fire(call, null, delayMs)),
      );
      return 'pass';
    }
    // A rebalance may move either partition, so it starts while both have work left.
    const targets = this.#fault.kind === 'join' || this.#fault.kind === 'leave' ? this.#batch : this.#targets;
    const message = targets.find((each) => call.points.get(each) === point);
    return message === undefined ? 'pass' : this.#fire(call, point.includes('#0+') ? null : message);
  }

  #fire(call: Call, message: Message | null, afterMs?: number): Action {
    this.hasFired = true;
    this.message = message;
    const moment: Moment = { ...this.#search, fault: this.#fault, call, message, afterMs };
    const action = SCRIPTS[this.#fault.kind](moment);
    if (typeof action !== 'function') return action;
    return new Promise((release) => this.#track(action(release).finally(release)));
  }

  #track(script: Promise<unknown>): void {
    const { rig } = this.#search;
    this.#scripts++;
    rig.isFaultActive = true;
    void script
      .catch((error: unknown) => this.#fail(error))
      .finally(() => {
        rig.isFaultActive = --this.#scripts > 0;
        rig.conversation.touch();
      });
  }

  #fail(error: unknown): void {
    this.#error ??= error;
  }

  /** Keeps a backlog, so that the next automatic commit comes while the handler is at work. */
  async #keepBusy(): Promise<void> {
    const { rig, feed, profile } = this.#search;
    const { conversation } = rig;
    while (!this.hasFired && conversation.batch.size < BUSY_MESSAGES_MAX) {
      await rig.until(() => this.hasFired, profile.timed.workMs / 3);
      const readings = await readEffects(rig).catch(() => null);
      const backlog = [...conversation.batch].filter((each) => readings === null || isMissing(each, readings, rig));
      if (!this.hasFired && backlog.length < 2 * profile.timed.size) feed.give(feed.create(profile.timed.size));
    }
  }
}

/** The messages that have both an earlier and a later one in their partition. */
export function middlesOf(batch: readonly Message[]): Message[] {
  return batch.filter(
    ({ partition }, at) => batch[at - 1]?.partition === partition && batch[at + 1]?.partition === partition,
  );
}
