// Bug: stops making progress. It retries a failed query forever on one pg.Client, which never reconnects. The process
// stays alive and keeps its partitions.
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from 'kafkajs';
import pg from 'pg';

const database = new pg.Client({ connectionString: process.env.DATABASE_URL });
database.on('error', (error) => console.error('database error:', error.message));
await database.connect();

const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') });
const consumer = kafka.consumer({ groupId: 'billing' });

await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({
  eachMessage: async ({ message, heartbeat }) => {
    const { id } = JSON.parse(message.value);
    for (;;) {
      try {
        await database.query('INSERT INTO payments (order_id) VALUES ($1)', [id]);
        return;
      } catch (error) {
        console.error(`retrying ${id}:`, error.message);
        await sleep(1000);
        await heartbeat();
      }
    }
  },
});
