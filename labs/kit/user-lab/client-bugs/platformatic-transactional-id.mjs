// @platformatic/kafka: a producer with a stable transactional id can never begin a transaction after a restart.
// InitProducerId carries producer id 0 and epoch 0 in place of -1, and the coordinator responds with PRODUCER_FENCED.
import { Producer, stringSerializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function forward({ brokers, name, consumer, clock }, options) {
  const settings = { clientId: name, bootstrapBrokers: brokers, serializers: stringSerializers, ...options };
  const create = () => new Producer({ ...settings, idempotent: true, transactionalId: name });
  let producer = create();

  async function send(record) {
    try {
      const transaction = await producer.beginTransaction();
      await transaction.send({ messages: [{ topic: 'invoices', key: record.key, value: JSON.stringify(record) }] });
      await transaction.commit();
    } catch {
      // Not even a new producer helps.
      await producer.close();
      await clock.sleep(5000);
      producer = create();
      await send(record);
    }
  }

  while (consumer.running) {
    for (const record of await consumer.poll()) {
      await send(record);
      await consumer.commit([record]);
    }
  }
}

export default defineLab({
  title: 'Can a transactional @platformatic/kafka producer restart?',
  topics: { orders: {}, invoices: { output: true } },
  records: [{ key: 'alice', value: { amount: 10 } }],
  faults: ['crash', 'lost-response'],
  checks: ['no-stall'],

  bug: (context) => forward(context, {}),
  fix: (context) => forward(context, { producerId: -1n, producerEpoch: -1 }),
});
