/** The choices from which correct services are generated. */
import { hash } from 'node:crypto';
import fc from 'fast-check';

/** The topics or queues, the tables and the HTTP route of each service. */
export const NAMES = {
  billing: {
    input: 'orders',
    output: 'invoices',
    deadLetters: 'orders-dlq',
    rows: 'charges',
    sums: 'accounts',
    inbox: 'inbox',
    outbox: 'outbox',
    retries: 'retries',
    refunds: 'refunds',
    credits: 'wallets',
    route: '/charges',
  },
  shipping: {
    input: 'invoices',
    output: 'labels',
    deadLetters: 'invoices-dlq',
    rows: 'shipments',
    sums: 'depots',
    inbox: 'shipping_inbox',
    outbox: 'shipping_outbox',
    retries: 'shipping_retries',
    refunds: 'returns',
    credits: 'vouchers',
    route: '/shipments',
  },
} as const;

/** The table that both services of a pipeline write. */
export const STATUSES = 'purchases';

/**
 * - `row` and `upsert` write a row whose key is the id. `two-steps` then sets one of its columns.
 * - `inbox` adds to a sum and to a table without keys, in a transaction with an inbox row.
 * - `optimistic` does the same with a version column, and repeats the transaction after a conflict.
 * - `outbox` also adds an outbox row there, which a relay publishes.
 * - `forward` publishes, and `call` calls the downstream service with an idempotency key.
 */
const STANDALONE = ['row', 'upsert', 'two-steps', 'inbox', 'optimistic', 'outbox', 'forward', 'call'] as const;

/** `pending` and `pending-outbox` write a row as PENDING, and publish. The next service's `done` sets it to DONE. */
export type Work = (typeof STANDALONE)[number] | 'pending' | 'pending-outbox' | 'done';

/**
 * - `stock` rejects orders once `limit` units are sold. With `restock`, a job refills a low stock once per period.
 * - `expiry` has such a stock, and a job that cancels the orders older than a period and returns their units.
 * - `quota` accepts `limit` orders in total, and `window-quota` that many per period.
 * - `rate-limit` accepts that many in any period, and keeps no counter. `screening` rejects about one order in `limit`.
 * - `purge` deletes the rows older than a period, and `archive` moves them to another table.
 * - `tier` gives a discount above a total, `bonus` rewards one order in `limit`, and `balance` stores a running total.
 * - `price` changes with each period. `day` sums the sales of a business day, which ends after the first period.
 */
export interface Rule {
  readonly name:
    | 'stock'
    | 'restock'
    | 'expiry'
    | 'quota'
    | 'window-quota'
    | 'rate-limit'
    | 'screening'
    | 'purge'
    | 'archive'
    | 'tier'
    | 'bonus'
    | 'balance'
    | 'price'
    | 'day';
  readonly limit: number;
  readonly periodMs: number;
  /** When the first period begins. */
  readonly epochMs: number;
  /** The interval of the job that looks for old orders. */
  readonly jobMs: number;
  /** A rejected order gets a status, gets a row in another table, or is only counted. It never goes downstream. */
  readonly onRejected: 'status' | 'table' | 'count';
}

/** The discount begins above a total of `limit` times this amount. */
export const TIER = { amount: 5, discount: 10 } as const;
export const PRICES = [100, 80, 120] as const;

/** A harmless write that only a duplicate or a failure causes. */
export type Audit = 'duplicate-log' | 'duplicate-count' | 'error-log';

/** One service. */
export interface Stage {
  readonly name: keyof typeof NAMES;
  readonly work: Work;
  /**
   * - `groups` handles `concurrency` messages at once, and waits for all of them.
   * - `pool` keeps polling while that many workers finish in any order.
   * - `batches` writes many messages in one transaction or request.
   */
  readonly loop: 'groups' | 'pool' | 'batches';
  readonly concurrency: number;
  /** As soon as it can, after each poll, on the service's timer, or on that of Kafka's client. */
  readonly commit: 'each' | 'batch' | 'timer' | 'auto';
  /** The interval of its commits on a timer, and of its relay. */
  readonly timerMs: number;
  /** How long it collects messages before it handles them. */
  readonly flushMs: number;
  /** `redeliver` seeks back or requeues. `dead-letter` follows a few retries. */
  readonly onError: 'retry' | 'exit' | 'redeliver' | 'dead-letter' | 'retry-table';
  /** The interval at which it sweeps its retry table. */
  readonly sweepMs: number;
  readonly onBadMessage: 'skip' | 'dead-letter';
  /** What the relay does with an outbox row. */
  readonly onSent: 'delete' | 'mark';
  /** How long Kafka's producer retries. */
  readonly deliveryTimeoutMs: number;
  readonly isGraceful: boolean;
  readonly handlerMs: number;
  /** At most one service of a design has these. */
  readonly rule?: Rule | undefined;
  readonly audit?: Audit | undefined;
}

export interface Design<S extends Stage = Stage> {
  readonly broker: 'log' | 'queue';
  /** One service, or a pipeline of two. */
  readonly stages: readonly S[];
  /** What the first does on a timer, whether or not it has messages. `publish` goes to a topic or a queue. */
  readonly heartbeat: 'none' | 'log' | 'query' | 'row' | 'sample' | 'publish' | 'call';
  readonly heartbeatMs: number;
  /** The check has `--ordered`. */
  readonly isOrdered: boolean;
}

/** What a service is meant to write. */
export type Role = Pick<Stage, 'name' | 'work' | 'rule'>;

export const hasInbox = ({ work }: Role): boolean => ['inbox', 'optimistic', 'outbox'].includes(work);
export const hasOutbox = ({ work }: Stage): boolean => work === 'outbox' || work === 'pending-outbox';
export const hasStock = ({ name }: Rule): boolean => ['stock', 'restock', 'expiry'].includes(name);
export const failsScreening = ({ limit }: Rule, id: string): boolean =>
  hash('sha1', id, 'buffer').readUInt32BE() % limit === 0;
export const writesRows = ({ work }: Stage): boolean => work !== 'forward' && work !== 'call';

function stages(name: Stage['name'], ...works: readonly Work[]): fc.Arbitrary<Stage> {
  return fc.record({
    name: fc.constant(name),
    work: fc.constantFrom(...works),
    loop: fc.constantFrom('groups', 'groups', 'pool', 'batches'),
    concurrency: fc.constantFrom(1, 1, 3, 8),
    commit: fc.constantFrom('each', 'batch', 'timer', 'auto'),
    timerMs: fc.constantFrom(200, 1000, 5000),
    flushMs: fc.constantFrom(0, 0, 0, 300, 2000),
    onError: fc.constantFrom('retry', 'exit', 'redeliver', 'dead-letter', 'retry-table'),
    sweepMs: fc.constantFrom(5000, 15_000, 30_000),
    onBadMessage: fc.constantFrom('skip', 'dead-letter'),
    onSent: fc.constantFrom('delete', 'mark'),
    deliveryTimeoutMs: fc.constantFrom(120_000, 3000),
    isGraceful: fc.boolean(),
    // A check gives a fast handler thousands of messages, which takes ten times the CPU time.
    handlerMs: fc.oneof({ arbitrary: fc.constantFrom(100, 60, 250, 600), weight: 19 }, fc.constantFrom(20, 5, 0)),
  });
}

export const designs: fc.Arbitrary<Design> = fc
  .record({
    broker: fc.constantFrom('log', 'queue'),
    stages: fc.oneof(
      { arbitrary: fc.tuple(stages('billing', ...STANDALONE)), weight: 6 },
      fc.tuple(stages('billing', 'forward', 'outbox'), stages('shipping', ...STANDALONE)),
      fc.tuple(stages('billing', 'pending', 'pending-outbox'), stages('shipping', 'done')),
    ),
    heartbeat: fc.constantFrom('none', 'log', 'query', 'row', 'sample', 'publish', 'call'),
    heartbeatMs: fc.constantFrom(1000, 1000, 300, 2000, 5000, 15_000),
    isOrdered: fc.boolean(),
  })
  .map((design) => {
    const stages = design.stages.map((stage) => reconciled(stage, design.broker));
    // Two consumers of a queue overtake each other.
    return { ...design, stages, isOrdered: design.isOrdered && design.broker === 'log' && stages.every(keepsOrder) };
  });

/** Replaces the choices that would be a bug, or mean nothing, together with the others. */
function reconciled(stage: Stage, broker: Design['broker']): Stage {
  const { loop, commit, flushMs, onError, concurrency } = stage;
  return {
    ...stage,
    // An automatic commit would pass the messages that wait in memory, and an automatic acknowledgement any message.
    ...(commit === 'auto' && (broker === 'queue' || flushMs > 0 || loop === 'pool') && { commit: 'batch' }),
    ...(loop === 'batches' && { concurrency: 1 }),
    ...(loop === 'pool' && { flushMs: 0, concurrency: Math.max(2, concurrency) }),
    // A message that is rejected cannot also be requeued with its group.
    ...(onError === 'redeliver' && (loop === 'pool' ? { onError: 'retry' } : { onBadMessage: 'skip' })),
  };
}

/**
 * Two relays overtake each other, and so do concurrent handlers. A message that is set aside is overtaken by the next
 * message of its key. Even a dead letter takes effect after it, if both are delivered again.
 */
function keepsOrder(stage: Stage): boolean {
  const { loop, concurrency, onError } = stage;
  return (
    loop === 'groups' &&
    concurrency === 1 &&
    !hasOutbox(stage) &&
    onError !== 'dead-letter' &&
    onError !== 'retry-table'
  );
}
