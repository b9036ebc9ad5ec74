// Correct: exactly once and in order. The order id and the payment are written in one PostgreSQL transaction. An error
// reaches KafkaJS, which delivers the message again. If KafkaJS gives up, the process exits.
import { Kafka } from 'kafkajs';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', (error) => console.error('idle connection failed:', error.message));
pool.on('connect', (client) => client.on('error', (error) => console.error('connection failed:', error.message)));

async function payOnce(id) {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const { rowCount } = await client.query('INSERT INTO inbox (id) VALUES ($1) ON CONFLICT DO NOTHING', [id]);
    if (rowCount === 1) await client.query('INSERT INTO payments (order_id) VALUES ($1)', [id]);
    await client.query('COMMIT');
    client.release();
  } catch (error) {
    // Closing the connection rolls the transaction back.
    client.release(true);
    throw error;
  }
}

const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') });
const consumer = kafka.consumer({ groupId: 'billing' });
consumer.on(consumer.events.CRASH, ({ payload }) => {
  if (!payload.restart) process.exit(1);
});
process.once('SIGTERM', () => consumer.disconnect().finally(() => process.exit(0)));

await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({ eachMessage: ({ message }) => payOnce(JSON.parse(message.value).id) });
