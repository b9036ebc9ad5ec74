import { Kafka, logLevel } from 'kafkajs';
import RequestQueue from 'kafkajs/src/network/requestQueue/index.js';

// KafkaJS 2.2.4 checks an empty request queue every millisecond, which costs an idle service 5 % of a core.
const { scheduleCheckPendingRequests } = RequestQueue.prototype;
RequestQueue.prototype.scheduleCheckPendingRequests = function () {
  if (this.pending.length > 0) scheduleCheckPendingRequests.call(this);
};

const print = ({ log }) => console.error(`KafkaJS: ${log.message}${log.error ? `: ${log.error}` : ''}`);

export const kafka = new Kafka({
  brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','),
  logLevel: logLevel.ERROR,
  logCreator: () => print,
});

/** The session timeout is that of Kafka's Java client. The other two settings make a rebalance fast. */
export const CONSUMER = { sessionTimeout: 45_000, heartbeatInterval: 500, maxWaitTimeInMs: 500 };
