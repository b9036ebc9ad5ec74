// @platformatic/kafka: with `retries: true`, a consumer never fetches if a leader changes while it joins its group.
// The client retries ListOffsets forever with the old leader and the old leader epoch.
import { Consumer, stringDeserializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function consume({ brokers, name, store }, { retries }) {
  const consumer = new Consumer({
    clientId: name,
    bootstrapBrokers: brokers,
    groupId: 'billing',
    sessionTimeout: 10_000,
    retries,
    deserializers: stringDeserializers,
  });
  const stream = await consumer.consume({ topics: ['orders'], mode: 'earliest', autocommit: false });
  // If the client gives up, the exception ends the process, which then restarts.
  for await (const message of stream) {
    await store.apply(JSON.parse(message.value));
    await message.commit();
  }
}

export default defineLab({
  title: 'Does a @platformatic/kafka consumer start during a failover?',
  brokers: 3,
  records: [{ key: 'alice', value: { amount: 10 } }],
  faults: ['kill-broker', 'lost-response'],
  checks: ['no-stall'],

  bug: (context) => consume(context, { retries: true }),
  fix: (context) => consume(context, { retries: 10 }),
});
