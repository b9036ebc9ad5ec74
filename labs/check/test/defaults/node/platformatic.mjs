import { Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka';
import { brokers, handle, isConsumer, oneAtATime, safe, serve } from './app.mjs';

const client = { clientId: 'billing', bootstrapBrokers: brokers };

if (isConsumer) {
  const consumer = new Consumer({ ...client, groupId: 'billing', deserializers: stringDeserializers });
  const change = safe ? { mode: 'committed', autocommit: false } : {};
  for await (const message of await consumer.consume({ topics: ['orders'], ...change })) {
    await handle(message.value);
    if (safe) await message.commit();
  }
} else {
  const producer = new Producer({ ...client, serializers: stringSerializers, ...(safe ? { idempotent: true } : {}) });
  const send = (value) => producer.send({ messages: [{ topic: 'orders', value }] });
  serve(safe ? oneAtATime(send) : send);
}
