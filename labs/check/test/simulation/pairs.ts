/**
 * For each kind of fault, a script with a bug that this kind finds, and the script with that bug fixed.
 *
 * A new kind needs an entry here. Its bug must not show without the fault.
 */
import type { FaultKind } from '../../service/faults/list.ts';
import type { ViolationKind } from '../../service/kinds.ts';
import type { ServiceCheck } from '../../service/options.ts';
import { AmqpError } from './amqp/channel.ts';
import type { ConsumerRecord } from './kafka/consumer.ts';
import { charge, chargeAgain, consuming, forwarding, invoice, ordersIn, retry, subscribing } from './parts.ts';
import { type Script, SEND } from './script.ts';
import { SqlError } from './store/database.ts';

interface Pair {
  /** What the buggy script does wrong. */
  readonly bug: string;
  readonly finds: ViolationKind;
  /** On top of `SHORT_WAITS`. */
  readonly options?: ServiceCheck;
  /** Returns the script with the bug, or without it. */
  script(isBuggy: boolean): Script;
}

/** A long fault brings many messages, which cost CPU time also on a virtual clock. */
export const SHORT_WAITS: ServiceCheck = { outage: 2, stuckTimeout: 8 };

const NO_DATABASE = { dependencies: {} };
const QUEUE = { broker: 'rabbitmq' };
const RELAY = { ...QUEUE, ...NO_DATABASE };
const ignore = (): void => {};

const notIdempotent: Pair = {
  bug: 'adds a row for each delivery',
  finds: 'duplicated',
  script: (isBuggy) => consuming(isBuggy ? chargeAgain : charge),
};

function skipping(bug: string, givesUp: (error: unknown, attempts: number) => boolean): Pair {
  const script: Pair['script'] = (isBuggy) =>
    consuming((service, order) => retry(service, () => charge(service, order), isBuggy ? givesUp : undefined));
  return { bug, finds: 'lost', script };
}

function droppingOutput(bug: string, deliveryTimeoutMs: number): Pair {
  const script: Pair['script'] = (isBuggy) => (isBuggy ? forwarding({ deliveryTimeoutMs }, ignore) : forwarding({}));
  return { bug, finds: 'lost', options: NO_DATABASE, script };
}

function stayingIdleAfter(kind: AmqpError['kind']): Pair {
  const script: Pair['script'] = (isBuggy) => async (service) => {
    for (;;) {
      const error = await subscribing(charge)(service).catch((each: unknown) => each);
      await service.sleep(isBuggy && error instanceof AmqpError && error.kind === kind ? 1e9 : 500);
    }
  };
  return { bug: `does not consume again after a ${kind} error`, finds: 'stuck', options: QUEUE, script };
}

/** It commits first, so only a shutdown that finishes the batch is safe. */
function exitingAtOnceOn(signal: 'SIGTERM' | 'SIGINT'): Pair {
  const script: Pair['script'] = (isBuggy) => async (service) => {
    const consumer = service.consumer();
    let isStopping = false;
    if (!isBuggy) service.onSignal([signal], () => (isStopping = true));
    while (!isStopping) {
      const records = await consumer.poll();
      await consumer.commit(records);
      for (const order of ordersIn(...records)) await charge(service, order);
    }
  };
  return { bug: `commits first, and has no handler for ${signal}`, finds: 'lost', script };
}

const droppingBuffer: Pair = {
  bug: 'commits and drops its buffer when it loses its partitions',
  finds: 'lost',
  script: (isBuggy) => async (service) => {
    const buffer: ConsumerRecord[] = [];
    const flush = async (): Promise<void> => {
      for (const order of ordersIn(...buffer)) await service.db.claim('charges', order);
      await consumer.commit(buffer.splice(0));
    };
    const consumer = service.consumer({ onRevoked: isBuggy ? () => consumer.commit(buffer.splice(0)) : flush });
    for (let flushAtMs = 0; ;) {
      // Longer than a heartbeat, so the rebalance does not fall between two batches.
      if (buffer.length === 0) flushAtMs = service.now() + 4500;
      const records = await consumer.poll();
      buffer.push(...records);
      if (service.now() > flushAtMs) await flush();
    }
  },
};

function crashingOn(bug: string, isFatal: (value: string | null) => boolean): Pair {
  const script: Pair['script'] = (isBuggy) => async (service) => {
    const consumer = service.consumer();
    for (;;) {
      for (const record of await consumer.poll()) {
        if (isBuggy && isFatal(record.value)) throw new Error('Not an order');
        for (const order of ordersIn(record)) await charge(service, order);
        await consumer.commit([record]);
      }
    }
  };
  return { bug, finds: 'stuck', script };
}

/** It commits the whole poll, of which it handles the part that `isHandled` selects. */
function cuttingPolls(bug: string, isHandled: (at: number, sinceMs: number) => boolean): Pair {
  const script: Pair['script'] = (isBuggy) => async (service) => {
    const consumer = service.consumer();
    for (;;) {
      const [records, polledAtMs] = [await consumer.poll(), service.now()];
      for (const [at, order] of ordersIn(...records).entries())
        if (!isBuggy || isHandled(at, service.now() - polledAtMs)) await charge(service, order);
      await consumer.commit(records);
    }
  };
  return { bug, finds: 'lost', script };
}

export const PAIRS: Readonly<Record<FaultKind, Pair>> = {
  duplicate: notIdempotent,
  'dependency-error': skipping('skips a message on any error', () => true),
  'server-error': skipping('retries only a connection error', (error) => error instanceof SqlError),
  'lost-response': {
    bug: 'retries a call without an idempotency key',
    finds: 'duplicated',
    options: { ...NO_DATABASE, effectsHttp: true },
    script: (isBuggy) =>
      consuming((service, order) =>
        retry(service, () => service.http.post('/charges', order, isBuggy ? {} : { idempotencyKey: order.id })),
      ),
  },
  'slow-call': {
    bug: 'waits only 100 ms for a message before it starts the next one of its key',
    finds: 'reordered',
    options: { ordered: true },
    script: (isBuggy) =>
      consuming((service, order) => Promise.race([charge(service, order), service.sleep(isBuggy ? 100 : 1e9)])),
  },
  'retriable-error': droppingOutput('does not retry a send, and ignores its error', 0),
  'leader-change': {
    bug: 'produces with acks=1',
    finds: 'lost',
    options: NO_DATABASE,
    script: (isBuggy) => forwarding({ acks: isBuggy ? 1 : -1 }),
  },
  evict: notIdempotent,
  nack: {
    bug: 'publishes without confirms',
    finds: 'lost',
    options: RELAY,
    script: (isBuggy) => subscribing(invoice(), { confirms: !isBuggy }),
  },
  'lost-confirm': {
    bug: 'adds a row before each attempt to publish',
    finds: 'duplicated',
    options: QUEUE,
    script: (isBuggy) =>
      subscribing((service, order, channel) =>
        (isBuggy ? chargeAgain : charge)(service, order).then(() => invoice()(service, order, channel)),
      ),
  },
  'lost-ack': { ...notIdempotent, options: QUEUE, script: (isBuggy) => subscribing(isBuggy ? chargeAgain : charge) },
  cancel: stayingIdleAfter('cancel'),
  'connection-close': stayingIdleAfter('connection'),
  'channel-close': stayingIdleAfter('channel'),
  backlog: cuttingPolls('drops what does not fit into a buffer of 50 messages', (at) => at < 50),
  concurrent: {
    bug: 'reads a balance, and writes it back',
    finds: 'lost',
    options: { send: SEND },
    script: (isBuggy) => (service) => {
      const producer = service.producer();
      return service.serve(async (id) => {
        const [account] = await service.db.select('accounts', { where: { id: 'main' } });
        if (isBuggy) await service.db.upsert('accounts', { id: 'main', balance: Number(account?.balance ?? 0) + 5 });
        else await service.db.add('accounts', 'main', 'balance', 5);
        await producer.send('orders', id);
      });
    },
  },
  downtime: {
    bug: 'has a new group in each process, which starts at the end',
    finds: 'lost',
    options: { existingGroup: true },
    script: (isBuggy) => (service) =>
      consuming(charge, { offsetReset: 'latest', ...(isBuggy && { groupId: `billing-${service.random()}` }) })(service),
  },
  'hold-then-kill': {
    bug: 'commits automatically, and does not wait for its handler',
    finds: 'lost',
    script: (isBuggy) => async (service) => {
      const consumer = service.consumer({ autoCommitMs: 1000 });
      for (;;) {
        const work = ordersIn(...(await consumer.poll())).map((order) => charge(service, order));
        if (!isBuggy) await Promise.all(work);
      }
    },
  },
  'kill-before': {
    bug: 'marks a message as seen before it charges, outside a transaction',
    finds: 'lost',
    script: (isBuggy) =>
      consuming(({ db }, { id, amount }) => {
        const work = async (sql: Omit<typeof db, 'transaction'>): Promise<unknown> =>
          (await sql.claim('inbox', { id })) && sql.add('accounts', 'main', 'balance', amount);
        return isBuggy ? work(db) : db.transaction(work);
      }),
  },
  'kill-after': notIdempotent,
  sigterm: exitingAtOnceOn('SIGTERM'),
  zombie: {
    bug: 'looks for a charge, and then inserts one',
    finds: 'duplicated',
    script: (isBuggy) =>
      consuming(async (service, order) => {
        const found = await service.db.select('charges', { where: { [isBuggy ? 'order_id' : 'id']: order.id } });
        if (found.length === 0) await (isBuggy ? chargeAgain : charge)(service, order);
      }),
  },
  sigint: exitingAtOnceOn('SIGINT'),
  'new-group': {
    bug: 'returns to its committed offset after an error, and without one to the end',
    finds: 'lost',
    script: (isBuggy) => async (service) => {
      const consumer = service.consumer();
      for (;;) {
        const records = await consumer.poll();
        try {
          for (const order of ordersIn(...records)) await charge(service, order);
          await consumer.commit(records);
        } catch {
          await consumer.seekToCommitted(isBuggy ? 'latest' : 'earliest');
        }
      }
    },
  },
  'lasting-error': skipping('skips a message after five attempts', (_, attempts) => attempts === 5),
  outage: skipping('skips a message after 1 s of attempts', (_, attempts) => attempts === 6),
  pair: {
    bug: 'stops retrying at SIGTERM, and then commits',
    finds: 'lost',
    script: (isBuggy) => (service) => {
      let isStopping = false;
      service.onSignal(['SIGTERM'], async () => {
        isStopping = true;
        await service.sleep(2000).then(() => service.exit());
      });
      return consuming((_, order) =>
        retry(
          service,
          () => charge(service, order),
          () => isBuggy && isStopping,
        ),
      )(service);
    },
  },
  hang: {
    bug: 'moves on when a call has taken 1 s',
    finds: 'lost',
    script: (isBuggy) =>
      consuming((service, order) => Promise.race([charge(service, order), service.sleep(isBuggy ? 1000 : 1e9)])),
  },
  latency: cuttingPolls('drops the rest of a poll after 2 s', (_, sinceMs) => sinceMs < 2000),
  spread: {
    bug: 'produces without a key',
    finds: 'reordered',
    options: { ...NO_DATABASE, ordered: true },
    script: (isBuggy) => async (service) => {
      const [consumer, producer] = [service.consumer(), service.producer()];
      for (;;) {
        const records = await consumer.poll();
        for (const { key, value } of records) await producer.send('invoices', value, isBuggy ? null : key);
        await consumer.commit(records);
      }
    },
  },
  blocked: {
    bug: 'responds to its caller without waiting for a confirm',
    finds: 'lost',
    options: { ...RELAY, send: SEND },
    script: (isBuggy) => (service) => {
      const channel = service.channel({ confirms: !isBuggy });
      return service.serve((id) => channel.publish('orders', id).catch(() => service.exit(1)));
    },
  },
  'broker-outage': droppingOutput('gives a send up after 0.5 s, and ignores its error', 500),
  'broker-restart': {
    bug: 'declares a queue that is not durable',
    finds: 'lost',
    options: QUEUE,
    script: (isBuggy) => subscribing(charge, { isDurable: !isBuggy }),
  },
  join: droppingBuffer,
  leave: droppingBuffer,
  random: notIdempotent,
  denied: droppingOutput('ignores the error of a send', 120_000),
  unroutable: {
    bug: 'publishes without the flag mandatory',
    finds: 'lost',
    options: RELAY,
    script: (isBuggy) => subscribing(invoice({ mandatory: !isBuggy })),
  },
  aborted: {
    bug: 'reads uncommitted records',
    finds: 'aborted',
    script: (isBuggy) => consuming(charge, { readsUncommitted: isBuggy }),
  },
  'add-partition': {
    bug: 'starts a new partition at its end',
    finds: 'lost',
    options: { existingGroup: true },
    script: (isBuggy) => consuming(charge, { offsetReset: isBuggy ? 'latest' : 'earliest' }),
  },
  poison: crashingOn('exits on a message that is not JSON', (value) => value?.startsWith('{') === false),
  tombstone: crashingOn('exits on a record without a value', (value) => value === null),
};
