/** Jest with KafkaJS, in CommonJS: a producer survives a broker crash. */
const { Kafka, logLevel } = require('kafkajs');
const { startBroker } = require('mqlab');

test('a record sent while the broker is down arrives after the restart', async () => {
  const broker = await startBroker({ topics: ['orders'] });
  try {
    const kafka = new Kafka({
      brokers: [broker.bootstrapServers],
      logLevel: logLevel.NOTHING,
      // About a minute. Under Jest, the default retries of KafkaJS end after a few seconds.
      retry: { initialRetryTime: 100, maxRetryTime: 1000, retries: 60 },
    });
    const producer = kafka.producer();
    await producer.connect();
    await broker.kill();
    const sending = producer.send({ topic: 'orders', messages: [{ value: 'order-1' }] });
    await broker.start();
    const [{ baseOffset }] = await sending;
    expect(baseOffset).toBe('0');
    await producer.disconnect();
  } finally {
    await broker.stop();
  }
});
