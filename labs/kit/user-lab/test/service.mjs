// One at-least-once service with each client: a producer and two consumers on three brokers.
import { defineLab } from 'mqlab';

const [topic, groupId] = ['orders', 'billing'];
const SESSION_MS = 30_000;

const CLIENTS = {
  mqlab: {
    async sender({ producer }) {
      return (record) => producer.send(topic, record);
    },
    async consume({ consumer, store }) {
      consumer.configure({ 'session.timeout.ms': SESSION_MS, 'heartbeat.interval.ms': 3000 });
      while (consumer.running) {
        const records = await consumer.poll(5000);
        for (const record of records) await store.apply(record);
        await consumer.commit(records);
      }
    },
  },
  kafkajs: {
    async sender({ brokers }) {
      const { Kafka } = await import('kafkajs');
      const producer = new Kafka({ brokers }).producer();
      await producer.connect();
      return (record) => producer.send({ topic, messages: [{ key: record.key, value: JSON.stringify(record) }] });
    },
    async consume({ brokers, store, crash }) {
      const { Kafka } = await import('kafkajs');
      const consumer = new Kafka({ brokers }).consumer({ groupId, sessionTimeout: SESSION_MS });
      consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || crash());
      await consumer.subscribe({ topic, fromBeginning: true });
      await consumer.run({ eachMessage: ({ message }) => store.apply(JSON.parse(message.value)) });
    },
  },
  platformatic: {
    async sender({ brokers, name }) {
      const { Producer, stringSerializers: serializers } = await import('@platformatic/kafka');
      const producer = new Producer({ clientId: name, bootstrapBrokers: brokers, serializers });
      return (record) =>
        producer.send({ acks: -1, messages: [{ topic, key: record.key, value: JSON.stringify(record) }] });
    },
    async consume({ brokers, name, store }) {
      const { Consumer, stringDeserializers: deserializers } = await import('@platformatic/kafka');
      const options = { clientId: name, bootstrapBrokers: brokers, groupId, sessionTimeout: SESSION_MS };
      const consumer = new Consumer({ ...options, deserializers });
      const from = { topics: [topic], mode: 'committed', fallbackMode: 'earliest', autocommit: false };
      for await (const message of await consumer.consume(from)) {
        await store.apply(JSON.parse(message.value));
        await message.commit();
      }
    },
  },
};

export default defineLab({
  parameters: {
    client: { choices: Object.keys(CLIENTS), default: 'kafkajs' },
    records: { min: 1, max: 100, default: 30 },
  },
  brokers: 3,
  topics: { orders: { partitions: 3, consumers: 2, settings: { 'min.insync.replicas': 2 } } },
  records: ({ records }) => Array.from({ length: records }, (_, at) => ({ key: `key${at % 5}`, delayMs: 100 })),
  faults: ['crash', 'pause', 'kill-broker', 'disconnect-broker', 'lost-response'],
  checks: ['no-loss'],
  async producer(context) {
    const { source, parameters } = context;
    const send = await CLIENTS[parameters.client].sender(context);
    while (source.running) {
      for (const record of await source.poll()) {
        await send(record);
        await source.accept(record);
      }
    }
  },
  consumer: (context) => CLIENTS[context.parameters.client].consume(context),
  fix: {},
});
