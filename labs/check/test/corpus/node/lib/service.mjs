// The KafkaJS setup that the Node.js services share.
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import RequestQueue from 'kafkajs/src/network/requestQueue/index.js';
import { exit } from './common.mjs';

export { charge, exit, safe } from './common.mjs';

// KafkaJS 2.2.4 checks an empty request queue every millisecond, which costs an idle service 5 % of a core.
const { scheduleCheckPendingRequests } = RequestQueue.prototype;
RequestQueue.prototype.scheduleCheckPendingRequests = function () {
  if (this.pending.length > 0) scheduleCheckPendingRequests.call(this);
};

export const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.ERROR });

/** Returns a subscribed consumer that leaves its group on SIGTERM. The process exits if the consumer stops. */
export async function subscribe(groupId, topics = ['orders'], settings = {}) {
  const consumer = kafka.consumer({ groupId, heartbeatInterval: 500, maxWaitTimeInMs: 500, ...settings });
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || exit(payload.error));
  process.once('SIGTERM', () => consumer.disconnect().finally(() => process.exit(0)));
  await consumer.connect();
  await consumer.subscribe({ topics, fromBeginning: true });
  return consumer;
}

/** Calls `handle` with each JSON message, and commits after it. The process exits if it throws. */
export async function consume(groupId, handle, topics) {
  const consumer = await subscribe(groupId, topics);
  await consumer.run({ eachMessage: async (each) => handle(JSON.parse(each.message.value), each).catch(exit) });
}

/** Returns a function that resolves when Kafka has acknowledged a JSON message. */
export async function publisher() {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  return (topic, key, value) => producer.send({ topic, messages: [{ key, value: JSON.stringify(value) }] });
}
