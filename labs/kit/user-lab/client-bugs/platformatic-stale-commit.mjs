// @platformatic/kafka: a consumer that has lost a partition moves the committed offset of its new owner back.
// The client holds a commit back until it has rejoined, and then sends it with the new generation.
import { Consumer, stringDeserializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function consume({ brokers, name, store }, { guard }) {
  const consumer = new Consumer({
    clientId: name,
    bootstrapBrokers: brokers,
    groupId: 'billing',
    sessionTimeout: 6000,
    heartbeatInterval: 500,
    deserializers: stringDeserializers,
    ...(guard && { retries: 0 }), // Otherwise, a rejected commit is sent again after the rejoin.
  });
  const stream = await consumer.consume({
    topics: ['orders'],
    mode: 'committed',
    fallbackMode: 'earliest',
    autocommit: false,
  });
  for await (const message of stream) {
    await store.apply(JSON.parse(message.value));
    const current = consumer.isActive() && message.metadata.consumer.generationId === consumer.generationId;
    if (guard && !current) process.exit(1);
    await message.commit();
  }
}

export default defineLab({
  title: 'Can a @platformatic/kafka consumer commit a partition that it has lost?',
  records: [1, 2].map((value) => ({ key: 'alice', value })),
  faults: ['pause', 'lost-response'],
  checks: ['no-rewind'],

  bug: (context) => consume(context, { guard: false }),
  fix: (context) => consume(context, { guard: true }),
});
