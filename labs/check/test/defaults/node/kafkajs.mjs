import { Kafka } from 'kafkajs';
import { brokers, handle, isConsumer, serve } from './app.mjs';

const kafka = new Kafka({ clientId: 'billing', brokers });

if (isConsumer) {
  const consumer = kafka.consumer({ groupId: 'billing' });
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({ eachMessage: ({ message }) => handle(message.value) });
} else {
  const producer = kafka.producer();
  await producer.connect();
  serve((value) => producer.send({ topic: 'orders', messages: [{ value }] }));
}
