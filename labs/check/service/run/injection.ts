/** Gives the messages of one run, and fires its fault when the service reaches the point. */
import { COMMIT_APIS, isPlainCommit } from '../broker-terms.ts';
import { pluginOf } from '../faults/list.ts';
import { BUSY_COMMIT, isWorkload, type Moment, type Scene, TIMED, TRAFFIC } from '../faults/plugin.ts';
import { COMMIT_WAIT_MS, type Search } from '../faults/profile.ts';
import { ANY_WRITE, isPositional, mayWrite, writesOrCommits } from '../faults/writes.ts';
import { channelOf, type Fault } from '../plan/fault.ts';
import type { Action } from '../rig/action.ts';
import type { Call, Interceptor } from '../rig/conversation.ts';
import type { Instance } from '../rig/instance.ts';
import type { Message } from '../rig/messages.ts';
import { isMissing, readEffects } from '../rig/readings.ts';
import { WriteOrder } from './write-order.ts';

const BUSY_MESSAGES_MAX = 3000;

export class Injection {
  hasFired = false;
  /** The message at which it fired, and the instance that suffered it. */
  message: Message | null = null;
  instance: Instance | null = null;
  /** Set if the fault did not happen although its point was reached. */
  skipped: { readonly reason: string; readonly isImpossible: boolean } | null = null;
  readonly proposals: Fault[] = [];
  readonly scene: Scene;
  readonly #batch: Message[];
  readonly #targets: readonly Message[];
  readonly #intercept: Interceptor = (call) => this.#onCall(call);
  readonly #writes = new WriteOrder();
  #scripts = 0;
  #hasSeenWrite = false;
  #error: unknown = null;

  /** @param batch Empty if the fault gives its messages itself. Messages that it gives later are added. */
  constructor(search: Search, fault: Fault, batch: Message[], size = batch.length) {
    const { rig, feed, profile } = search;
    this.#batch = batch;
    const isAnywhere = fault.isAtEnd || batch.length < 3 || pluginOf(fault.kind).hitsAnyMessage;
    const middles = isAnywhere ? [] : middlesOf(batch);
    // Only a later message with the same key can overtake it.
    const followed = middles.filter(
      (each) => rig.settings.ordered && batch.findLast(({ key }) => key === each.key) !== each,
    );
    this.#targets = [followed, middles].find((each) => each.length > 0) ?? [...batch];
    this.scene = {
      ...{ rig, feed, profile, fault, size, batch },
      give: (messages, isConcurrent) => {
        for (const message of messages) if (!rig.conversation.batch.has(message)) batch.push(message);
        feed.give(messages, isConcurrent);
      },
      giveSeries: (messages) => {
        batch.push(...messages);
        feed.giveSeries(messages);
      },
      overtakeWith: (message) => {
        batch.push(message);
        feed.overtakeWith(message);
      },
      skip: (reason, isImpossible = false) => {
        this.skipped ??= { reason, isImpossible };
      },
      track: (work) => this.#track(work),
      propose: (scenario) => void this.proposals.push(scenario),
    };
    if (!isWorkload(fault.point)) rig.conversation.interceptors.add(this.#intercept);
    if (fault.point === BUSY_COMMIT) void this.#keepBusy().catch((error: unknown) => this.#fail(error));
  }

  /** Whether the fault is in progress. @throws The error of a script. */
  get isActive(): boolean {
    if (this.#error !== null) throw this.#error;
    return this.#scripts > 0;
  }

  /** Whether the point may still be reached although the service is idle. */
  get isPending(): boolean {
    const { conversation } = this.scene.rig;
    const { point } = this.scene.fault;
    // A write may wait for a timer.
    if (point.endsWith(ANY_WRITE))
      return !this.hasFired && this.scene.rig.now() - conversation.deliveryAtMs < COMMIT_WAIT_MS;
    if (this.hasFired || !(point === BUSY_COMMIT || COMMIT_APIS.includes(channelOf(point)))) return false;
    const isCommitted = this.#batch.every((message) => conversation.isCommitted(message));
    return !isCommitted && this.scene.rig.now() - conversation.activeAtMs < COMMIT_WAIT_MS;
  }

  start(): void {
    const { feed, fault, size } = this.scene;
    if (!isWorkload(fault.point)) return feed.give([...this.#batch]);
    if (this.hasFired) return this.scene.give(feed.create(size));
    this.hasFired = true;
    this.#track(pluginOf(fault.kind).load!(this.scene));
  }

  /** Called when every effect of the batch is there, and the service is idle. */
  onComplete(): void {
    const { rig, fault, profile } = this.scene;
    const { beforeTimer } = pluginOf(fault.kind);
    const [instance] = rig.runningOf(fault.service ?? '');
    const isOnTimer = !profile.commitsPromptly && rig.conversation.commitAtMs !== null;
    if (beforeTimer === undefined || instance === undefined || !isOnTimer || !this.isPending) return;
    if (!isPlainCommit(channelOf(fault.point)) || rig.settings.services.length > 1) return;
    this.hasFired = true;
    this.instance = instance;
    beforeTimer(this.scene, instance);
  }

  end(): void {
    const { fault, profile } = this.scene;
    const written = profile.written.find(
      ({ channel, service }) => channel + ANY_WRITE === fault.point && service === (fault.service ?? ''),
    );
    // Its only write had no id, and has not come again. So no message depends on it.
    if (!this.hasFired && !this.#hasSeenWrite && written?.hasIds === false)
      this.scene.skip(`The service did not write to ${written.channel} for these messages.`, true);
    this.hasFired = true;
    this.scene.rig.conversation.interceptors.delete(this.#intercept);
  }

  #onCall(call: Call): Action {
    const { point, service = '' } = this.scene.fault;
    if (this.hasFired || call.instance.service !== service) return 'pass';
    if (point === BUSY_COMMIT) {
      return isPlainCommit(call.channel) ? this.#fire(call, [...call.points.keys()].at(-1)!) : 'pass';
    }
    if (point.startsWith(TIMED)) {
      if (call.channel !== 'delivery') return 'pass';
      this.hasFired = true;
      const delayMs = Number(point.slice(TIMED.length)) * this.scene.profile.timed.workMs;
      this.#track(this.scene.rig.clock.sleep(delayMs).then(() => void this.#fire(call, null, delayMs)));
      return 'pass';
    }
    if (point.endsWith(ANY_WRITE)) return call.channel === channelOf(point) ? this.#onAnyRequest(call) : 'pass';
    const { ordinal } =
      this.scene.profile.points.find((each) => each.service === service && each.point === point) ?? {};
    const message = this.#targets.find((each) =>
      ordinal === undefined ? call.points.get(each) === point : this.#writes.next(call, each).includes(ordinal),
    );
    return message === undefined ? 'pass' : this.#fire(call, isPositional(point) ? null : message);
  }

  #onAnyRequest(call: Call): Action {
    this.#hasSeenWrite ||= mayWrite(call);
    if (!writesOrCommits(call) || pluginOf(this.scene.fault.kind).fitsWrite?.(call) === false) return 'pass';
    const [message, point] = [...call.points][0]!;
    return this.#fire(call, isPositional(point) ? null : message);
  }

  #fire(call: Call, message: Message | null, afterMs?: number): Action {
    this.hasFired = true;
    this.message = message;
    this.instance = call.instance;
    const moment: Moment = {
      ...this.scene,
      call,
      message,
      afterMs,
      request: call.protocol === 'unknown' ? 'none' : 'held',
    };
    const action = pluginOf(moment.fault.kind).inject?.(moment) ?? 'pass';
    if (typeof action !== 'function') return action;
    return new Promise((release) => this.#track(action(release).finally(release)));
  }

  #track(script: Promise<unknown>): void {
    const { rig, fault } = this.scene;
    this.#scripts++;
    // A sequence waits for the end of a fault, but a workload waits for its sequences.
    rig.isFaultActive = !isWorkload(fault.point) || fault.point === TRAFFIC || fault.plan !== undefined;
    void script
      .catch((error: unknown) => this.#fail(error))
      .finally(() => {
        if (--this.#scripts === 0) rig.isFaultActive = false;
        rig.healedAtMs = rig.now();
        rig.conversation.touch();
      });
  }

  #fail(error: unknown): void {
    this.#error ??= error;
  }

  /** Keeps a backlog, so that the next automatic commit comes while the handler is at work. */
  async #keepBusy(): Promise<void> {
    const { rig, feed, profile } = this.scene;
    const { conversation } = rig;
    while (!this.hasFired && conversation.batch.size < BUSY_MESSAGES_MAX) {
      await rig.until(() => this.hasFired, profile.timed.workMs / 3);
      const readings = await readEffects(rig).catch(() => null);
      const backlog = [...conversation.batch].filter((each) => readings === null || isMissing(each, readings, rig));
      if (!this.hasFired && backlog.length < 2 * profile.timed.size) this.scene.give(feed.create(profile.timed.size));
    }
  }
}

/** The messages that have both an earlier and a later one in their partition. */
export function middlesOf(batch: readonly Message[]): Message[] {
  return batch.filter(
    ({ partition }, at) => batch[at - 1]?.partition === partition && batch[at + 1]?.partition === partition,
  );
}
