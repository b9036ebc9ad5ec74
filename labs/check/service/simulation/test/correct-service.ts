/**
 * Builds the script of a design.
 *
 * Invariants that make it correct: its work is idempotent. A message is committed only when it and all before it have
 * been handled or dead-lettered. An error that the design does not handle ends the process.
 */
import type { ServiceCheck } from '../../options.ts';
import { AmqpError, type Delivery } from '../amqp/channel.ts';
import type { ConsumerRecord } from '../kafka/consumer.ts';
import type { Script, Service } from '../script.ts';
import type { Design } from './designs.ts';
import { type Order, ordersIn } from './parts.ts';

const ATTEMPTS_MAX = 4;
const BACKOFF_MS = { first: 100, max: 2000 };
const FLUSH_SIZE = 50;

/** A log or a queue. */
interface Source<Item> {
  poll(waitMs: number): Promise<Item[]>;
  commit(items: readonly Item[]): Promise<unknown>;
  redeliver(items: readonly Item[]): void;
  deadLetter(item: Item): Promise<unknown>;
  publish(order: Order, item?: Item): Promise<unknown>;
  close(): Promise<unknown>;
}

export function optionsOf({ broker, work, heartbeat, isOrdered }: Design): ServiceCheck {
  const hasDatabase = ['query', 'row', 'sample'].includes(heartbeat) || !['forward', 'call'].includes(work);
  return {
    ...(broker === 'queue' && { broker: 'rabbitmq' }),
    ...(!hasDatabase && { dependencies: {} }),
    ...(isOrdered && { ordered: true }),
  };
}

export function scriptOf(design: Design): Script {
  return async (service) => {
    const beat = heartbeatOf(service, design);
    if (design.heartbeat !== 'none') void service.every(design.heartbeatMs, () => beat().catch(() => {}));
    if (design.broker === 'log') return run(service, design, (forget) => logOf(service, design, forget));
    return run(service, design, () => queueOf(service, design));
  };
}

function heartbeatOf(service: Service, { heartbeat, broker }: Design): () => Promise<unknown> {
  const status = () => ({ id: 'billing', seen_at: new Date(service.now()).toISOString() });
  switch (heartbeat) {
    case 'query':
      return () => service.db.select('flags');
    case 'row':
      return () => service.db.upsert('workers', status());
    case 'sample':
      return () => service.db.insert('samples', { load: Math.round(100 * service.random()) });
    case 'call':
      return () => service.http.post('/status', status(), { timeoutMs: 5000 });
    case 'publish': {
      if (broker === 'queue') {
        const channel = service.channel();
        return async () => channel.publish('status', JSON.stringify(status()));
      }
      const producer = service.producer();
      return () => producer.send('status', JSON.stringify(status()));
    }
    default:
      return async () => service.log('alive');
  }
}

async function logOf(service: Service, design: Design, onRevoked: () => void): Promise<Source<ConsumerRecord>> {
  const consumer = service.consumer({ onRevoked, ...(design.commit === 'auto' && { autoCommitMs: design.timerMs }) });
  const producer = service.producer();
  return {
    poll: (waitMs) => consumer.poll(waitMs),
    async commit(records) {
      // The group's next owner of the partition handles them again.
      if (design.commit !== 'auto')
        await consumer.commit(records).catch((error) => design.onError !== 'exit' || Promise.reject(error));
    },
    redeliver(records) {
      for (const record of records.toReversed()) consumer.seek(record);
    },
    deadLetter: ({ key, value }) => producer.send('orders-dlq', value, key),
    publish: (order, record) => producer.send('invoices', JSON.stringify(order), record?.key ?? order.id),
    close: () => consumer.close(),
  };
}

async function queueOf(service: Service, design: Design): Promise<Source<Delivery>> {
  const channel = service.channel();
  const rejected = new WeakSet<Delivery>();
  await channel.declare('orders', { deadLetterQueue: 'orders-dlq' });
  await channel.consume('orders', { prefetch: 2 * FLUSH_SIZE });
  return {
    poll: (waitMs) => channel.poll(waitMs),
    async commit(all) {
      const deliveries = all.filter((each) => !rejected.has(each));
      const isMultiple = design.commit !== 'each';
      for (const each of isMultiple ? deliveries.slice(-1) : deliveries) channel.ack(each, isMultiple);
    },
    redeliver(deliveries) {
      for (const each of deliveries) channel.reject(each, true);
    },
    async deadLetter(delivery) {
      rejected.add(delivery);
      channel.reject(delivery);
    },
    publish: (order) => channel.publish('invoices', JSON.stringify(order)),
    close: async () => channel.close(),
  };
}

/** @param open Its callback drops the messages that are not yet committed, when the service loses its partitions. */
async function run<Item extends { readonly value: string | null }>(
  service: Service,
  design: Design,
  open: (forget: () => void) => Promise<Source<Item>>,
): Promise<void> {
  const { commit, timerMs, flushMs, concurrency } = design;
  const [waiting, handled]: [Item[], Item[]] = [[], []];
  const source = await open(() => [waiting.splice(0), handled.splice(0)]);
  const commitHandled = (): Promise<unknown> => source.commit(handled.splice(0));
  let [isStopping, flushAtMs, commitAtMs] = [false, 0, 0];
  if (design.isGraceful) service.onSignal(['SIGTERM', 'SIGINT'], () => (isStopping = true));
  if (design.work === 'outbox') void service.every(timerMs, () => relay(service, source));
  while (!isStopping) {
    const items = await source.poll(200);
    if (waiting.length === 0) flushAtMs = service.now() + flushMs;
    waiting.push(...items);
    const isDue = service.now() >= flushAtMs || waiting.length >= FLUSH_SIZE;
    while (isDue && waiting.length > 0) {
      const group = waiting.slice(0, concurrency);
      const results = await Promise.all(group.map((item) => handle(service, design, source, item)));
      if (results.includes('redeliver')) source.redeliver(waiting.splice(0));
      else handled.push(...waiting.splice(0, concurrency));
      if (commit === 'each') await commitHandled();
    }
    if (commit === 'timer' && service.now() < commitAtMs) continue;
    commitAtMs = service.now() + timerMs;
    await commitHandled();
  }
  await commitHandled();
  await source.close();
}

async function handle<Item extends { readonly value: string | null }>(
  service: Service,
  design: Design,
  source: Source<Item>,
  item: Item,
): Promise<unknown> {
  const { onError, onBadMessage, handlerMs } = design;
  const [order] = ordersIn(item);
  // A message that is rejected cannot also be requeued with its group.
  if (order === undefined) return onBadMessage === 'dead-letter' && onError !== 'redeliver' && source.deadLetter(item);
  for (let attempts = 1; ; attempts++) {
    try {
      await service.sleep(handlerMs * (0.5 + service.random()));
      return await work(service, design, order, () => source.publish(order, item));
    } catch (error) {
      if (onError === 'exit' || isFatal(error)) throw error;
    }
    if (onError === 'dead-letter' && attempts === ATTEMPTS_MAX) return source.deadLetter(item);
    await service.sleep(Math.min(BACKOFF_MS.first * 2 ** attempts, BACKOFF_MS.max));
    if (onError === 'redeliver') return 'redeliver';
  }
}

async function work(
  { db, http }: Service,
  design: Design,
  order: Order,
  publish: () => Promise<unknown>,
): Promise<void> {
  const { id, amount } = order;
  switch (design.work) {
    case 'row':
      return void (await db.claim('charges', order));
    case 'upsert':
      return db.upsert('charges', order);
    case 'forward':
      return void (await publish());
    case 'call': {
      const status = await http.post('/charges', order, { idempotencyKey: id, timeoutMs: 5000 });
      if (status >= 300) throw new Error(`HTTP ${status}`);
      return;
    }
    default:
      return db.transaction(async (sql) => {
        if (!(await sql.claim('inbox', { id }))) return;
        await sql.insert(design.work === 'outbox' ? 'outbox' : 'charges', { order_id: id, amount });
        await sql.add('accounts', 'main', 'balance', amount);
      });
  }
}

/** Deletes a row only when the broker has its message. After an error, the next round tries again. */
async function relay(service: Service, source: Pick<Source<never>, 'publish'>): Promise<void> {
  try {
    for (let isFull = true; isFull; ) {
      isFull = await service.db.transaction(async (sql) => {
        const rows = await sql.select('outbox', { limit: FLUSH_SIZE, locks: true });
        for (const { id, order_id, amount } of rows) {
          await source.publish({ id: String(order_id), amount: Number(amount) });
          await sql.delete('outbox', id!);
        }
        return rows.length === FLUSH_SIZE;
      });
    }
  } catch (error) {
    if (isFatal(error)) throw error;
  }
}

/** The service opens no second channel, so it exits when its channel has closed. */
function isFatal(error: unknown): boolean {
  return error instanceof AmqpError && error.kind !== 'nack' && error.kind !== 'return';
}
