// @platformatic/kafka: an idempotent producer writes a record twice, and reports success.
// While a send waits for its retry, five later sends move it out of the broker's deduplication window. The retry gets
// OUT_OF_ORDER_SEQUENCE_NUMBER, and the client sends the record again with a new producer id.
import { Producer, stringSerializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function produce({ brokers, name, source, clock }, { overlap }) {
  const producer = new Producer({
    clientId: name,
    bootstrapBrokers: brokers,
    idempotent: true,
    serializers: stringSerializers,
  });
  await producer.initIdempotentProducer({});
  await producer.metadata({ topics: ['orders'] });
  async function send(record) {
    await producer.send({ messages: [{ topic: 'orders', key: record.key, value: JSON.stringify(record) }] });
    await source.accept(record);
  }
  while (source.running) {
    for (const record of await source.poll()) {
      const sent = send(record);
      await (overlap ? clock.sleep(100) : sent);
    }
  }
}

export default defineLab({
  title: 'Does an idempotent @platformatic/kafka producer write each record once?',
  records: [1, 2, 3, 4, 5, 6].map((value) => ({ key: 'alice', value })),
  faults: ['lost-request', 'lost-response'],
  checks: ['no-duplicates'],

  // The sends overlap, as in an HTTP server that sends one record per request.
  bug: { producer: (context) => produce(context, { overlap: true }) },
  fix: { producer: (context) => produce(context, { overlap: false }) },
});
