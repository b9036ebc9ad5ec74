/**
 * One run: customers place orders, which stock, points and mail process through direct calls or a queue.
 *
 * Invariant: the shop's database survives crashes, and every order in it must be processed. A customer who gets an
 * error checks the account for the order. The run ends when all faults are healed and every service has caught up.
 */

import { sleep } from '@mqlab/core/ports/clock.ts';
import { call, serve } from '../../kit/application/calls.ts';
import { finalRead } from '../../kit/application/finish-run.ts';
import { haveCaughtUp } from '../../kit/application/group-progress.ts';
import { memberOf } from '../../kit/application/group-settings.ts';
import { joinGroup } from '../../kit/application/linked-clients.ts';
import { type Life, Members } from '../../kit/application/members.ts';
import type { Fault } from '../../kit/faults/plan.ts';
import type { RunContext } from '../../kit/lab.ts';
import { REFUSALS, type Service } from './app/service.ts';
import { type Order, relay, type Shop, type Tables, type TakeOrder, TOPIC } from './app/shop.ts';
import type { ShopPlan } from './plan.ts';

/** The processing time per service. */
export const WORK_MS = { stock: 300, points: 450, mail: 200 } as const;
export type ServiceName = keyof typeof WORK_MS;
export const SERVICES = Object.keys(WORK_MS) as readonly ServiceName[];
export const OWN_WRITE_MS = 3;
/** A service that is added after all orders, and must receive every one. */
export const NEWCOMER = 'accounting';
const NEWCOMER_MS = 50;
/** After this, a customer gives up and checks the account. */
const PATIENCE_MS = 2_000;
const GAP_MS = 100;
const RELAY_MS = 20;
const SESSION_MS = 800;
const DRAIN_MS_MAX = 30_000;

export interface Way {
  readonly takeOrder: TakeOrder;
  readonly hasRelay?: boolean;
  /** The services' consumer loop. Absent with direct calls. */
  readonly service?: (service: Service) => Promise<never>;
}

export async function runShop(plan: ShopPlan, context: RunContext, way: Way): Promise<void> {
  const { target, recorder, client } = context;
  const { clock } = target;
  const tables: Tables = { orders: new Map(), outbox: [] };
  /** Per-service state that survives a restart. */
  const undone = new Set<string>();
  const soldOut = plan.soldOut === null ? null : `v${plan.soldOut % plan.orders}`;
  const tell = (name: string, text: string, value: string): void => recorder.note(name, { type: 'store', text, value });
  const operator = target.app('operator').client(client);
  const admin = await operator.admin();
  await admin.createTopic(TOPIC, 1);
  await admin.createTopic(REFUSALS, 1);

  const work = async (life: Life, order: string): Promise<boolean> => {
    const { name } = life;
    life.isBusy = true;
    await life.workFor(name === NEWCOMER ? NEWCOMER_MS : WORK_MS[name as ServiceName]);
    const isDone = name !== 'stock' || order !== soldOut;
    if (isDone) recorder.note(name, { type: 'effect', key: null, value: order, generation: -1 });
    else {
      tell(name, 'sold out', order);
      recorder.reach('sold out');
    }
    return isDone;
  };

  const shop = async (life: Life): Promise<void> => {
    const { ports } = life.app;
    const producer = await life.app.client(client).producer({ lingerMs: 0 });
    const application: Shop = {
      database: {
        write: async (change) => {
          await sleep(ports.clock, OWN_WRITE_MS);
          change(tables);
          await life.step();
        },
        oldest: async () => tables.outbox[0],
      },
      services: SERVICES.map((host) => ({
        handle: (order) => call(ports, { host, answerMsMax: PATIENCE_MS }, 'handle', order),
      })),
      queue: producer,
      wait: () => sleep(ports.clock, RELAY_MS),
    };
    if (way.hasRelay === true) void relay(application);
    await serve(ports, {
      order: async (order: Order) => {
        life.isBusy = true;
        await way.takeOrder(application, order);
        life.isBusy = false;
      },
    });
  };

  const service = async (life: Life): Promise<void> => {
    if (way.service === undefined) {
      await serve(life.app.ports, {
        handle: async ({ id }: Order) => {
          if (!(await work(life, id))) throw new Error('sold out');
          life.isBusy = false;
        },
      });
      return;
    }
    const group = life.name;
    const topics = group === NEWCOMER ? [TOPIC] : [TOPIC, REFUSALS];
    const consumer = await joinGroup(life, context, memberOf(group, topics, SESSION_MS));
    const refusals = await life.app.client(client).producer({ lingerMs: 0 });
    await way.service({
      consumer,
      work: (order) => work(life, order),
      isUndone: async (order) => undone.has(`${order}/${group}`),
      undo: async (order) => {
        undone.add(`${order}/${group}`);
        recorder.note(group, { type: 'dead-letter', value: order });
      },
      refuse: async (order) => {
        await refusals.send({ topic: REFUSALS, key: order, value: order });
      },
    });
  };

  const ofQueue = plan.faults.filter(({ app }) => app === undefined);
  const members = new Members(context, {
    names: ['shop', ...SERVICES, NEWCOMER],
    faults: plan.faults.filter(({ app }) => app !== undefined),
    main: (life) => (life.name === 'shop' ? shop(life) : service(life)),
  });
  for (const name of ['shop', ...SERVICES]) members.start(name);
  await sleep(clock, GAP_MS);
  const down = ofQueue.map((fault) => queueIsDown(fault, context));

  const { ports } = target.app('customers');
  const orders = Array.from({ length: plan.orders }, async (_, at) => {
    await sleep(clock, at * GAP_MS);
    const order: Order = { id: `v${at}`, customer: `k${at}` };
    const asked = recorder.invoke('customers', { type: 'send', topic: 'shop', key: order.customer, value: order.id });
    try {
      await call(ports, { host: 'shop', answerMsMax: PATIENCE_MS }, 'order', order);
      recorder.ok(asked);
    } catch (error) {
      const isThere = tables.orders.has(order.id);
      tell('customers', isThere ? 'an error, but the order is in the account' : 'an error, and no order', order.id);
      if (isThere) recorder.ok(asked);
      else recorder.info(asked, String(error));
    }
  });
  await Promise.all([...orders, ...down]);

  if (way.service !== undefined) members.start(NEWCOMER);
  const groups = way.service === undefined ? [] : [...SERVICES, NEWCOMER];
  const isDone = async (): Promise<boolean> => {
    if (way.hasRelay === true && tables.outbox.length > 0) return false;
    if (!(await haveCaughtUp(admin, [TOPIC], groups))) return false;
    const [refused] = await admin.offsets(REFUSALS);
    for (const group of refused!.end === 0 ? [] : SERVICES) {
      const [committed] = await admin.committed(group, REFUSALS);
      if ((committed?.offset ?? 0) < refused!.end) return false;
    }
    return true;
  };
  await members.finish(isDone, DRAIN_MS_MAX);
  await finalRead(target, recorder, [TOPIC], { client });
  await admin.close();
}

async function queueIsDown({ at, durationMs = 0 }: Fault, { target, recorder }: RunContext): Promise<void> {
  await sleep(target.clock, 'ms' in at ? at.ms : 0);
  const inFlight = recorder.inFlight(({ data }) => data.type === 'send');
  recorder.note('kit', { type: 'fault', kind: 'kill-broker', inFlight });
  await target.killBroker();
  await sleep(target.clock, durationMs);
  await target.startBroker();
}
