/**
 * One run: the shop stores orders and publishes their events, and the payment service charges for each event.
 *
 * Invariant: the database survives crashes, and rolls back the open transaction of a crashed shop. An order whose
 * request was interrupted is not submitted again.
 */
import { finalRead } from '../../../kit/application/finish-run.ts';
import { memberOf } from '../../../kit/application/group-settings.ts';
import { joinGroup, linkTransactional, openProducer } from '../../../kit/application/linked-clients.ts';
import { type Life, Members, must } from '../../../kit/application/members.ts';
import { nextOffset } from '../../../kit/application/next-offsets.ts';
import type { ProducerDriver } from '../../../kit/drivers/driver.ts';
import type { RunContext } from '../../../kit/lab.ts';
import * as app from '../app/publish.ts';
import type { ShopPlan } from '../plan.ts';

export interface Way {
  readonly shop: 'commit-first' | 'send-first' | 'kafka-transaction' | 'outbox' | 'cdc' | 'half-message';
  /** The payment service ignores an event that it has already processed. */
  readonly isIdempotent?: boolean;
}

/** The text of the operation in which the database commits an order. */
export const COMMITTED = 'COMMIT';
export const CHECKED_BACK = 'the broker checked back';
const WRITE_MS = 3;
const POLL_MS = 100;
const SESSION_MS = 400;
/** How long the broker waits for a confirmation before it checks back. */
const CONFIRM_MS = 200;
/** The run is over when nothing has happened for this long. It exceeds a restart, a rebalance and a check-back. */
const SETTLED_MS = 1_500;
const DRAIN_MS_MAX = 30_000;

export async function runDualWrite(plan: ShopPlan, context: RunContext, way: Way): Promise<void> {
  const { target, recorder, client } = context;
  const admin = await target.app('operator').client(client).admin();
  await admin.createTopic(app.ORDERS, 1);
  if (way.shop === 'half-message') await admin.createTopic(app.HALF, 1);
  await admin.close();
  const requests = Array.from({ length: plan.orders }, (_, at) => `v${at}`);
  const log: string[] = [];
  const outbox: string[] = [];
  /** The incarnation of the shop that handles each order. */
  const owners = new Map<string, Life>();
  const confirmed = new Set<string>();
  const charged = new Set<string>();
  let sourceOffset = 0;
  let transactions = 0;

  const write = async (life: Life, text: string, value: string, change: () => unknown): Promise<void> => {
    await life.sleep(WRITE_MS);
    change();
    recorder.note(life.name, { type: 'store', text, value });
    await life.step();
  };
  const waitFor = async (life: Life, find: () => string | undefined): Promise<string> => {
    life.isBusy = false;
    while (find() === undefined) await life.sleep(POLL_MS);
    life.isBusy = true;
    return find()!;
  };
  const publisherOf = (life: Life, producer: Pick<ProducerDriver, 'send'>): app.Publisher => ({
    publish: async (value, topic = app.ORDERS) => {
      must(await producer.send({ topic, key: value, value }));
      await life.step();
    },
    database: {
      commit: (order, also) => write(life, COMMITTED, order, () => log.push(order) && also && outbox.push(order)),
      stateOf: async (order) => {
        const state = log.includes(order) ? 'committed' : owners.get(order)!.isCurrent ? 'open' : 'rolled back';
        recorder.note(life.name, { type: 'store', text: `check back: ${state}`, value: order });
        recorder.reach(CHECKED_BACK);
        return state;
      },
      oldestInOutbox: () => waitFor(life, () => outbox[0]),
      deleteFromOutbox: (order) => write(life, 'DELETE FROM outbox', order, () => outbox.shift()),
      readLog: (position) => waitFor(life, () => log[position]),
    },
  });

  const handlerOf = async (life: Life): Promise<(order: string) => Promise<void>> => {
    if (way.shop === 'kafka-transaction') {
      const producer = await life.app.client(client).transactional({ transactionalId: 'shop', lingerMs: 0 });
      const kafka = linkTransactional(producer, life, {
        recorder,
        group: '',
        nextTransaction: () => `t${transactions++}`,
      });
      return (order) => app.inKafkaTransaction(publisherOf(life, kafka), order, kafka);
    }
    const publisher = publisherOf(life, await openProducer(life, context));
    const confirm: app.Confirm = (order) => write(life, 'confirm', order, () => confirmed.add(order));
    const handle = {
      'commit-first': app.commitThenSend,
      'send-first': app.sendThenCommit,
      outbox: app.withOutbox,
      cdc: app.commitOnly,
      'half-message': app.withHalfMessage,
    }[way.shop];
    return (order) => handle(publisher, order, confirm);
  };

  const shop = async (life: Life): Promise<void> => {
    const handle = await handlerOf(life);
    for (;;) {
      const order = await waitFor(life, () => requests[0]);
      owners.set(requests.shift()!, life);
      await handle(order);
    }
  };

  const relay = async (life: Life): Promise<void> => {
    const publisher = publisherOf(life, await openProducer(life, context));
    if (way.shop === 'outbox') await app.relay(publisher);
    if (way.shop === 'cdc') {
      const save = (next: number) => write(life, 'save the log position', log[next - 1]!, () => (sourceOffset = next));
      await app.captureChanges(publisher, { load: () => sourceOffset, save });
    }
    if (way.shop === 'half-message') {
      const consumer = await joinGroup(life, context, memberOf('half', [app.HALF], SESSION_MS));
      const isConfirmed = async (order: string): Promise<boolean> => {
        if (!confirmed.has(order)) await life.sleep(CONFIRM_MS);
        return confirmed.has(order);
      };
      await app.resolveHalfMessages({ ...publisher, consumer, isConfirmed });
    }
  };

  const payments = async (life: Life): Promise<void> => {
    const settings = { ...memberOf('payments', [app.ORDERS], SESSION_MS), committedOnly: true };
    const consumer = await joinGroup(life, context, settings);
    for (;;) {
      for (const event of await consumer.poll(POLL_MS)) {
        const { key, value } = event;
        if (way.isIdempotent && charged.has(value))
          recorder.note(life.name, { type: 'store', text: 'duplicate', value });
        else recorder.note(life.name, { type: 'effect', key, value, topic: app.ORDERS, generation: -1 });
        charged.add(value);
        await consumer.commit([nextOffset(event)]);
      }
    }
  };

  const mains: Readonly<Record<string, (life: Life) => Promise<void>>> = { shop, relay, payments };
  const names = Object.keys(mains);
  const members = new Members(context, { names, faults: plan.faults, main: (life) => mains[life.name]!(life) });
  for (const name of names) members.start(name);
  const idleMs = (): number => target.clock.monotonic() - (recorder.operations.at(-1)?.time ?? 0);
  await members.finish(() => requests.length === 0 && idleMs() > SETTLED_MS, DRAIN_MS_MAX);
  await finalRead(target, recorder, [app.ORDERS], { client, committedOnly: true });
}
