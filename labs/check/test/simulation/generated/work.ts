/** The writes of a service for one valid message, or for a batch. */
import { hash } from 'node:crypto';
import { type Order, ordersIn } from '../parts.ts';
import type { Service } from '../script.ts';
import type { Statements } from '../store/client.ts';
import type { Variant } from './bugs.ts';
import { decide, returnToStock } from './business.ts';
import { hasInbox, hasStock, type NAMES, type Rule, STATUSES } from './designs.ts';
import type { Message, Source } from './sources.ts';
import type { Guard } from './stuck.ts';

/** One process of a service. */
export interface Instance {
  readonly service: Service;
  readonly stage: Variant;
  readonly names: (typeof NAMES)[Variant['name']];
  readonly source: Source<Message>;
  readonly guard: Guard;
  /** The orders of the handler that began last. Only a bug reads it. */
  current: readonly Order[];
  /** An attempt has failed. Only a bug reads it. */
  hasFailed?: boolean;
}

class ConflictError extends Error {}

export async function work(instance: Instance, messages: readonly Message[]): Promise<unknown> {
  const { stage, names } = instance;
  const orders = ordersIn(...messages);
  if (stage.rule && !hasInbox(stage)) return decideAndPassOn(instance, stage.rule, messages);
  switch (stage.work) {
    case 'row':
      return writeEach(instance, orders, (sql, order) => sql.claim(names.rows, order));
    case 'upsert':
      return writeEach(instance, orders, (sql, order) => sql.upsert(names.rows, order));
    case 'two-steps':
      return writeInTwoSteps(instance, orders);
    case 'inbox':
    case 'outbox':
    case 'optimistic':
      return bookOnce(instance, orders);
    case 'forward':
      return publish(instance, messages);
    case 'call':
      return call(instance, orders);
    case 'pending':
      return writeAndPublish(instance, messages);
    case 'pending-outbox':
      return instance.service.db.transaction(async (sql) => {
        for (const order of orders) if (await claimPending(sql, order)) await addToOutbox(instance, sql, order);
      });
    case 'done':
      return writeEach(instance, orders, (sql, { id }) => sql.update(STATUSES, id, { status: 'DONE' }));
  }
}

/** A batch writer uses one transaction. */
export function writeEach<T>(
  { service: { db }, stage }: Instance,
  orders: readonly Order[],
  write: (sql: Statements, order: Order) => Promise<T>,
): Promise<T[]> {
  const writeAll = async (sql: Statements): Promise<T[]> => {
    const results: T[] = [];
    for (const order of orders) results.push(await write(sql, order));
    return results;
  };
  return stage.loop === 'batches' ? db.transaction(writeAll) : writeAll(db);
}

/** A redelivered order keeps the decision that its row has. */
async function decideAndPassOn(instance: Instance, rule: Rule, messages: readonly Message[]): Promise<void> {
  const { service, stage, names } = instance;
  const orders = ordersIn(...messages);
  const accepted = await service.db.transaction(async (sql) => {
    const [isNew, found]: [boolean[], Message[]] = [[], []];
    for (const order of orders) isNew.push(await sql.claim(names.rows, { ...order, status: 'NEW' }));
    for (const [at, order] of orders.entries()) {
      const decision = isNew[at]
        ? await decide(sql, rule, names.rows, order, service.wall())
        : (await sql.select(names.rows, { where: { id: order.id } }))[0]!;
      if (isNew[at]) await sql.update(names.rows, order.id, decision);
      if (decision.status !== 'REJECTED') found.push(messages[at]!);
    }
    return found;
  });
  if (stage.work === 'forward') await publish(instance, accepted);
  if (stage.work === 'call' && accepted.length > 0) await call(instance, ordersIn(...accepted));
}

async function writeInTwoSteps(instance: Instance, orders: readonly Order[]): Promise<void> {
  const { stage, names } = instance;
  instance.current = orders;
  await writeEach(instance, orders, (sql, order) => sql.claim(names.rows, { ...order, currency: '' }));
  await compute(instance);
  const own = stage.bug === 'column-left-unset' ? instance.current : orders;
  await writeEach(instance, own, (sql, { id }) => sql.update(names.rows, id, { currency: 'EUR' }));
}

async function publish({ source, stage }: Instance, messages: readonly Message[]): Promise<void> {
  const sent = Promise.all(messages.map((each) => source.publish(ordersIn(each)[0]!, each.key)));
  if (stage.bug === 'unawaited-send') sent.catch(() => {});
  else await sent;
}

async function call({ service, stage, names }: Instance, orders: readonly Order[]): Promise<void> {
  const [body, idempotencyKey] =
    stage.loop === 'batches' ? [orders, hash('sha1', JSON.stringify(orders))] : [orders[0], orders[0]!.id];
  const status = await service.http.post(names.route, body, { idempotencyKey, timeoutMs: 5000 });
  if (status >= 300 && stage.bug !== 'ignores-http-status') throw new Error(`HTTP ${status}`);
}

async function writeAndPublish(instance: Instance, messages: readonly Message[]): Promise<unknown> {
  const { bug } = instance.stage;
  const write = (): Promise<boolean[]> => writeEach(instance, ordersIn(...messages), claimPending);
  if (bug === 'publishes-before-row') return publish(instance, messages).then(write);
  const isNew = await write();
  return publish(instance, bug === 'publishes-only-new-rows' ? messages.filter((_, at) => isNew[at]) : messages);
}

function claimPending(sql: Statements, order: Order): Promise<boolean> {
  return sql.claim(STATUSES, { ...order, status: 'PENDING' });
}

function addToOutbox({ stage, names }: Instance, sql: Statements, { id, amount }: Order): Promise<void> {
  return sql.insert(names.outbox, { order_id: id, amount, ...(stage.onSent === 'mark' && { status: 'NEW' }) });
}

/** Books the orders that the inbox does not have. */
async function bookOnce(instance: Instance, orders: readonly Order[]): Promise<unknown> {
  const {
    service: { db },
    stage,
    names: { inbox },
  } = instance;
  const filter = async (sql: Statements, isNew: (id: string) => Promise<boolean>): Promise<Order[]> => {
    const found = new Map<string, Order>();
    for (const order of orders)
      if (await isNew(order.id)) found.set(order.id, order);
      else await onDuplicate(instance, sql, order);
    return [...found.values()];
  };
  const claim = (sql: Statements) => filter(sql, (id) => sql.claim(inbox, { id }));
  const look = (sql: Statements) =>
    filter(sql, async (id) => (await sql.select(inbox, { where: { id } })).length === 0);
  switch (stage.bug) {
    case 'no-deduplication':
      return book(instance, async () => orders);
    case 'inbox-before-work':
      return claim(db).then((fresh) => book(instance, async () => fresh));
    case 'inbox-after-work':
      return book(instance, look).then(() => claim(db));
    case 'check-then-insert':
      return book(instance, (sql) => look(sql).then((fresh) => claim(sql).then(() => fresh)));
    default:
      return book(instance, claim);
  }
}

async function onDuplicate({ service, stage, names }: Instance, sql: Statements, { id, amount }: Order): Promise<void> {
  const { audit, bug, rule } = stage;
  if (audit === 'duplicate-log')
    await sql.insert('audit_log', { order_id: id, event: 'DUPLICATE', at: new Date(service.wall()).toISOString() });
  if (audit === 'duplicate-count') await sql.add('statistics', stage.name, 'duplicates_skipped', 1);
  if (bug === 'refund-on-redelivery') await sql.insert(names.refunds, { order_id: id, amount });
  if (bug === 'credit-on-redelivery')
    await (rule && hasStock(rule) ? returnToStock(sql, 1) : sql.add(names.credits, 'main', 'amount', amount));
}

/** Stores a new order. Returns whether it is accepted. */
async function store({ service, stage: { rule }, names }: Instance, sql: Statements, order: Order): Promise<boolean> {
  const decision = rule && (await decide(sql, rule, names.rows, order, service.wall()));
  const refusal = decision?.status === 'REJECTED' ? rule?.onRejected : undefined;
  const row = { order_id: order.id, amount: order.amount, ...decision };
  if (refusal === 'count') await sql.add('sales', 'main', 'rejected', 1);
  else await sql.insert(refusal === 'table' ? 'rejections' : names.rows, row);
  return refusal === undefined;
}

/** Adds a row for each order that `select` returns, and their amounts to the sum, in one transaction. */
async function book(instance: Instance, select: (sql: Statements) => Promise<readonly Order[]>): Promise<void> {
  const { service, stage, names } = instance;
  const attempt = async (sql: Statements): Promise<void> => {
    let total = 0;
    for (const order of await select(sql)) {
      if (!(await store(instance, sql, order))) continue;
      if (stage.work === 'outbox') await addToOutbox(instance, sql, order);
      total += order.amount;
    }
    if (total === 0) return;
    if (stage.work === 'optimistic') await addWithVersion(instance, sql, total);
    else await sql.add(names.sums, 'main', 'balance', total);
  };
  for (;;) {
    try {
      return await service.db.transaction(attempt);
    } catch (error) {
      if (!(error instanceof ConflictError)) throw error;
      if (stage.bug === 'drops-conflict') return;
    }
    await service.sleep((stage.handlerMs + 50) * service.random());
  }
}

/** @throws ConflictError */
async function addWithVersion(instance: Instance, sql: Statements, amount: number): Promise<void> {
  const { stage, names } = instance;
  const [old] = await sql.select(names.sums, { where: { id: 'main' } });
  await compute(instance);
  const [balance, version] = [Number(old?.balance ?? 0) + amount, Number(old?.version ?? 0)];
  if (stage.bug === 'lost-update') return sql.upsert(names.sums, { id: 'main', balance });
  const values = { balance, version: version + 1 };
  const isWritten = await (old === undefined
    ? sql.claim(names.sums, { id: 'main', ...values })
    : sql.updateIf(names.sums, 'main', { version }, values));
  if (!isWritten) throw new ConflictError();
}

/** The time between two statements, in which another handler can run. */
function compute({ service, stage }: Instance): Promise<void> {
  return service.sleep(stage.handlerMs / 20);
}
