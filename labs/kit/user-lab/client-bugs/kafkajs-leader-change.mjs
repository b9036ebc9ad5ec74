// kafkajs 2.2.4: with the default settings, send() resolves although some of its records were never written.
// Its retry skips every broker that has already responded, even one that has since become the leader of the rest.
import { Kafka } from 'kafkajs';
import { defineLab } from 'mqlab';

async function produce({ brokers, source }, split) {
  const producer = new Kafka({ brokers }).producer();
  await producer.connect();
  const pending = [];
  while (source.running) {
    const polled = await source.poll();
    pending.push(...polled);
    if (polled.length > 0 || pending.length === 0) continue;
    const records = pending.splice(0);
    const messages = records.map((record) => ({ key: record.key, value: JSON.stringify(record) }));
    for (const batch of split(messages)) await producer.send({ topic: 'orders', messages: batch });
    await source.accept(records);
  }
}

export default defineLab({
  title: 'kafkajs: a send to several partitions loses records when a leader changes',
  brokers: 3,
  topics: { orders: { partitions: 3, settings: { 'min.insync.replicas': 2 } } },
  records: ['alice', 'bob', 'carol', 'dave', 'erin', 'frank'].map((key) => ({ key, value: { amount: 10 } })),
  faults: ['kill-broker', 'lost-response'],
  checks: ['no-loss'],
  bug: { producer: (context) => produce(context, (messages) => [messages]) },
  // Each send goes to one partition.
  fix: { producer: (context) => produce(context, (messages) => messages.map((message) => [message])) },
});
