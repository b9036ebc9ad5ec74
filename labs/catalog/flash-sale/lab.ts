// The shop reserves an item in Redis and queues the order. A consumer writes it to the database.
import { defineLab, type LabMessage, type LabOutcome, type LabRedisScript } from 'mqlab';

/** The body of a Lua script: one item for each buyer, while there are any. */
export function reserve({ get, set }: LabRedisScript, order: LabMessage): boolean {
  if (get('stock') <= 0 || !set(`buyer:${order.key}`, order.id, { ifAbsent: true })) return false;
  return set('stock', get('stock') - 1);
}

export default defineLab({
  title: 'A flash sale',
  parameters: {
    stock: { about: 'The number of items on sale.', min: 1, max: 1000, default: 1 },
    fault: { about: 'What happens to a process.', choices: ['crash', 'restart', 'send-error'], default: 'crash' },
  },
  redis: ({ stock }) => ({ stock, pending: [] }),
  sql: ['CREATE TABLE orders (buyer TEXT UNIQUE, id TEXT)'],
  // Alice clicks twice. An interrupted request is not repeated.
  records: ['alice', 'bob', 'alice', 'carol'].map((key) => ({ key, delayMs: 400, once: true })),
  faults: ({ fault }) => [fault],
  maxFaults: 2,
  checks: ['no-loss', 'no-duplicates'],

  async consumer({ consumer, sql }) {
    while (consumer.running) {
      for (const order of await consumer.poll()) {
        await sql.transaction(async (tx) => {
          const insert = 'INSERT INTO orders VALUES ($1, $2) ON CONFLICT DO NOTHING';
          if ((await tx.query(insert, [order.key, order.id])).changes === 1) await tx.apply(order);
        });
        await consumer.commit(order);
      }
    }
  },

  // Between the script and the send, the order exists only in the shop's memory.
  bug: {
    // #excerpt reserve
    async producer({ source, redis, producer }) {
      while (source.running) {
        for (const order of await source.poll()) {
          if (!(await redis.script(`reserve ${order.id}`, (keys) => reserve(keys, order)))) continue;
          await source.accept(order); // "You got one!"
          await producer.send('orders', order);
        }
      }
    },
    // #end
  },

  // The same script marks the order as pending. A sweeper resends it until the database has it.
  fix: {
    // #excerpt pending
    async producer({ source, redis, producer }) {
      while (source.running) {
        for (const order of await source.poll()) {
          const script = (keys: LabRedisScript) =>
            reserve(keys, order) && keys.set('pending', [...keys.get('pending'), order]);
          if (!(await redis.script(`reserve ${order.id}`, script))) continue;
          await source.accept(order); // "You got one!"
          await producer.send('orders', order);
        }
      }
    },
    programs: {
      async sweeper(context) {
        const { redis, sql, producer, clock } = context;
        while (context.running) {
          await clock.sleep(2000);
          for (const order of await redis.get('pending')) {
            const { rows } = await sql.query('SELECT id FROM orders WHERE buyer = $1', [order.key]);
            const isOther = ({ id }: LabMessage): boolean => id !== order.id;
            if (rows.length === 0) await producer.send('orders', order);
            else
              await redis.script(`clear ${order.id}`, ({ get, set }) => set('pending', get('pending').filter(isOther)));
          }
        }
      },
    },
    // #end
  },

  // A graceful shutdown finishes the request.
  expect: ({ fault }) => ({ bug: fault === 'restart' ? 'pass' : ['no-loss'] }),
});

/** Each item that has left the stock is in an order. */
function stockAddsUp({ tables, redis, parameters }: LabOutcome): true | string {
  const sold = tables.orders!.length;
  const isRight = redis.stock >= 0 && redis.stock + sold === parameters.stock;
  return (
    isRight || `The stock was ${parameters.stock}. Now Redis has ${redis.stock} left, and the orders have ${sold}.`
  );
}

/** The practice task also counts the items. */
export const practice = { checks: ['no-loss', 'no-duplicates', stockAddsUp] };
