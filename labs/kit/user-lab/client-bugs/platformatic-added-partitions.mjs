// @platformatic/kafka: a consumer never reads the partitions that are added to its topic.
// The client refreshes its metadata, but it assigns partitions only when something else causes a rebalance.
import { Consumer, stringDeserializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function consume({ brokers, name, store }, { watch }) {
  const topics = ['orders'];
  const consumer = new Consumer({
    clientId: name,
    bootstrapBrokers: brokers,
    groupId: 'billing',
    deserializers: stringDeserializers,
  });
  const countPartitions = async () => (await consumer.metadata({ topics })).topics.get('orders').partitionsCount;
  if (watch) {
    let known = await countPartitions();
    setInterval(async () => {
      const count = await countPartitions();
      if (count === known) return;
      known = count;
      await consumer.joinGroup({});
    }, 5000);
  }
  const stream = await consumer.consume({ topics, mode: 'committed', fallbackMode: 'earliest' });
  for await (const message of stream) await store.apply(JSON.parse(message.value));
}

export default defineLab({
  title: 'Does a @platformatic/kafka consumer read added partitions?',
  records: ['alice', 'bob', 'carol', 'dave'].map((key) => ({ key, value: { amount: 10 }, delayMs: 2000 })),
  faults: ['add-partitions', 'lost-response'],
  checks: ['no-loss', 'no-stall'],

  bug: (context) => consume(context, { watch: false }),
  fix: (context) => consume(context, { watch: true }),
});
