// @platformatic/kafka: a producer created with `acks: ProduceAcks.ALL` loses an acknowledged record in a failover.
// The client ignores this documented option of the constructor, and sends with acks=1.
import { ProduceAcks, Producer, stringSerializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function produce({ brokers, name, source }, sendOptions) {
  const producer = new Producer({
    clientId: name,
    bootstrapBrokers: brokers,
    acks: ProduceAcks.ALL,
    serializers: stringSerializers,
  });
  while (source.running) {
    for (const record of await source.poll()) {
      const messages = [{ topic: 'orders', key: record.key, value: JSON.stringify(record) }];
      await producer.send({ messages, ...sendOptions });
      await source.accept(record);
    }
  }
}

export default defineLab({
  title: 'Does a @platformatic/kafka producer with acks=all keep its acknowledged records?',
  brokers: 3,
  settings: { 'min.insync.replicas': 2 },
  records: [1, 2].map((value) => ({ key: 'alice', value })),
  faults: ['kill-broker', 'lagging-followers'],
  checks: ['no-loss'],

  bug: { producer: (context) => produce(context, {}) },
  fix: { producer: (context) => produce(context, { acks: ProduceAcks.ALL }) },
});
