// Correct: stores each order once, and publishes it at least once. One statement writes the order and its event. The
// relay deletes an event after RabbitMQ has confirmed it.
import { setTimeout as sleep } from 'node:timers/promises';
import { bytesOf, open, publisher } from '../lib/amqp.mjs';
import { serve } from '../lib/http.mjs';
import { connect as connectPostgres } from '../lib/postgres.mjs';

const database = await connectPostgres(`
  CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY);
  CREATE TABLE IF NOT EXISTS outbox (pk serial PRIMARY KEY, order_id text NOT NULL)`);
const channel = await open();
await channel.assertExchange('shop', 'topic');
const publish = publisher(channel);

serve(({ id }) =>
  database.query(
    `WITH created AS (INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING RETURNING id)
     INSERT INTO outbox (order_id) SELECT id FROM created`,
    [id],
  ),
);

const relay = await connectPostgres();
for (; ; await sleep(300)) {
  const { rows } = await relay.query('SELECT pk, order_id FROM outbox ORDER BY pk');
  for (const { pk, order_id } of rows) {
    await publish('shop', 'order.created', bytesOf({ id: order_id }));
    await relay.query('DELETE FROM outbox WHERE pk = $1', [pk]);
  }
}
