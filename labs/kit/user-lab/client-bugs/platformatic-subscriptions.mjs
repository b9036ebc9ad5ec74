// @platformatic/kafka: if the members of a group subscribe to different topics, some partitions are never consumed.
// The group leader assigns only its own topics, and also to members that have not subscribed to them.
import { Consumer, stringDeserializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function consume({ brokers, name, store, consumer: { topic } }, { groupId }) {
  const consumer = new Consumer({
    clientId: name,
    bootstrapBrokers: brokers,
    groupId,
    deserializers: stringDeserializers,
  });
  const stream = await consumer.consume({ topics: [topic], mode: 'committed', fallbackMode: 'earliest' });
  for await (const message of stream) await store.apply(JSON.parse(message.value));
}

export default defineLab({
  title: 'Can the members of a @platformatic/kafka group subscribe to different topics?',
  topics: { orders: { partitions: 2 }, refunds: { partitions: 2 } },
  records: ['alice', 'bob', 'carol', 'dave'].map((key) => ({ key, value: { amount: 10 }, delayMs: 3000 })),
  checks: ['no-loss', 'no-stall'],

  bug: (context) => consume(context, { groupId: 'billing' }),
  fix: (context) => consume(context, { groupId: `billing-${context.consumer.topic}` }),
});
