/**
 * One redelivery as the parameters describe it. Two records have the same key. A consumer fails at the crash point of
 * the first, its session expires, and the broker delivers the record to the next consumer. Paused consumers resume
 * last, one at a time, and finish the record that they hold.
 *
 * Invariant: events order the run, so it has the same outcome on every target. Redis has a separate clock, which only
 * the redelivery delay and the wait for a lease advance. A delay of days therefore costs nothing.
 */
import { finalRead } from '../../../kit/application/finish-run.ts';
import { flightsOf } from '../../../kit/application/flights.ts';
import { memberOf } from '../../../kit/application/group-settings.ts';
import { type Life, Members } from '../../../kit/application/members.ts';
import { withRecordedAssignments } from '../../../kit/application/recorded-clients.ts';
import { sendInOrder } from '../../../kit/application/recorded-send.ts';
import type { RunContext } from '../../../kit/lab.ts';
import { valueText } from '../../../kit/parameters/values.ts';
import { openStores } from '../../../kit/stores/open-stores.ts';
import { consume } from '../application.ts';
import { Connections } from '../connections.ts';
import { type ConsumerLink, type InHand, linkConsumer, linkStores } from '../links.ts';
import { plannedFaults } from '../model.ts';
import { PARAMETERS, type Values } from '../parameters.ts';
import { noProgress } from '../progress.ts';
import { DRAIN_MS_MAX, SESSION_MS } from '../run.ts';
import { type Order, readOrder, type Strategy } from '../strategies/strategy.ts';
import { type Reach, withCrashPoints } from './crash-points.ts';

const TOPIC = 'orders';
const GROUP = 'payments';
export const RECORDS = [{ key: 0 }, { key: 0 }] as const;

export async function runRedelivery(values: Values, strategy: Strategy, context: RunContext): Promise<void> {
  const { target, recorder, client } = context;
  const redisClock = { nowMs: 0, monotonic: (): number => redisClock.nowMs };
  // The clock of the user's Redis cannot be advanced.
  const { redis: _, ...withoutRedis } = context.options;
  const options = strategy.hasTtl ? withoutRedis : context.options;
  const stores = await openStores(target.kind, redisClock, strategy.tables, options);
  const connections = new Connections(stores);
  try {
    const records = flightsOf(RECORDS, context.input).map((record) => ({ topic: TOPIC, ...record }));
    const orders = records.map(readOrder);
    const driver = target.app('p1').client(client);
    const admin = await driver.admin();
    await admin.createTopic(TOPIC, 1);
    await sendInOrder(await driver.producer({ acks: -1 }), recorder, 'p1', records);
    await new FailingGroup({ ...context, values, strategy, orders, connections, redisClock }).run();
    recorder.note('kit', await connections.readEffects(strategy, orders));
    await finalRead(target, recorder, [TOPIC], { client });
    await admin.close();
  } finally {
    await connections.end();
  }
}

interface GroupContext extends RunContext {
  readonly values: Values;
  readonly strategy: Strategy;
  readonly orders: readonly Order[];
  readonly connections: Connections;
  readonly redisClock: { nowMs: number };
}

const never = (): Promise<never> => new Promise(() => {});

class FailingGroup {
  readonly #context: GroupContext;
  readonly #members: Members;
  readonly #paused: { readonly holdsLock: boolean; readonly resume: () => void }[] = [];
  /** The consumers that have lost the partition during a pause. */
  readonly #zombies = new Set<Life>();
  #faults = 0;
  #committed = 0;
  #finished = 0;

  constructor(context: GroupContext) {
    this.#context = context;
    const names = Array.from({ length: context.values.consumers }, (_, at) => `c${at + 1}`);
    this.#members = new Members(context, { names, faults: [], main: (life) => this.#consume(life) });
  }

  async run(): Promise<void> {
    const isDone = (): boolean => this.#finished > this.#zombies.size;
    const msMax = DRAIN_MS_MAX * this.#context.values.consumers;
    this.#members.start('c1');
    await this.#members.finish(isDone, msMax);
    if (!isDone()) throw new Error(`The consumers timed out after ${msMax} ms`);
  }

  async #consume(life: Life): Promise<void> {
    const { target, recorder, client, values, strategy, orders, connections, redisClock } = this.#context;
    const { database, redis } = await connections.open(life);
    const member = { ...memberOf(GROUP, [TOPIC], SESSION_MS[target.kind]), maxPollRecords: 1 };
    const watch = { recorder, process: life.name };
    const consumer = await life.app.client(client).consumer(withRecordedAssignments(member, watch));
    const inHand: InHand = { flights: [], progress: noProgress() };
    const link = this.#linkOf(life, inHand, () => consumer.generation);
    const reach: Reach = async (point, id = inHand.current?.id) => {
      const isDue = this.#faults < plannedFaults(values) && !this.#zombies.has(life);
      if (isDue && point === values['crash-at'] && id === orders[0]!.id) await this.#fail(life, inHand);
    };
    const sleep = async (ms: number): Promise<void> => {
      redisClock.nowMs += ms;
    };
    const followed: Strategy = {
      ...strategy,
      handle: async (order, stores) => {
        inHand.current = order;
        await reach('after-poll');
        await strategy.handle(order, stores);
        await reach('before-commit');
      },
      afterPoll: async (stores) => {
        const isDrained = this.#committed === orders.length;
        // Only the partition's owner starts the outbox relay.
        if (!this.#zombies.has(life) && (isDrained || inHand.flights.length > 0)) await strategy.afterPoll?.(stores);
        if (isDrained || this.#zombies.has(life)) await this.#finish(life);
      },
    };
    const stores = withCrashPoints({ ...linkStores(database, redis, link), sleep }, reach);
    await consume(linkConsumer(consumer, link), followed, stores);
  }

  #linkOf(life: Life, inHand: InHand, generation: () => number): ConsumerLink {
    const { target, recorder, orders } = this.#context;
    return {
      life,
      inHand,
      recorder,
      generation,
      group: GROUP,
      clock: target.clock,
      storeMs: 1,
      recordOf: (id) => orders.find((order) => order.id === id)?.text ?? id,
      polled: () => {
        // The new owner cannot finish before the open transaction does.
        if (this.#paused[0]?.holdsLock) this.#paused.shift()!.resume();
      },
      committed: (offset) => {
        this.#committed = Math.max(this.#committed, offset);
      },
    };
  }

  /** Crashes or pauses the consumer, and starts the next one. Resolves if and when the consumer resumes. */
  async #fail(life: Life, { progress }: InHand): Promise<void> {
    const { target, recorder, values, connections, redisClock } = this.#context;
    const { fault, consumers, 'redelivery-delay': delayMs } = values;
    this.#faults++;
    recorder.note('kit', { type: 'fault', kind: `${fault}-app`, detail: life.name, inFlight: true });
    if (fault === 'crash') recorder.note(life.name, { type: 'crash' });
    redisClock.nowMs += delayMs;
    const text = `Redis clock +${valueText(PARAMETERS['redelivery-delay'], delayMs)}`;
    if (this.#context.strategy.hasTtl) recorder.note(life.name, { type: 'store', text });
    if (fault === 'pause' && consumers === 1) return;
    target.clock.setTimer(1, () => this.#members.start(`c${Math.min(this.#faults + 1, consumers)}`));
    if (fault === 'crash') {
      life.isBusy = false;
      target.crashApp(life.name);
      connections.close(life);
      return never();
    }
    this.#zombies.add(life);
    // Without heartbeats, its session expires.
    target.cutLink(life.name);
    await new Promise<void>((resume) => this.#paused.push({ holdsLock: progress.open, resume }));
    target.healLink(life.name);
  }

  #finish(life: Life): Promise<never> {
    life.isBusy = false;
    this.#finished++;
    this.#paused.shift()?.resume();
    return never();
  }
}
