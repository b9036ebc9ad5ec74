import { Kafka, logLevel } from 'kafkajs';

const print = ({ log }) => console.error(`KafkaJS: ${log.message}${log.error ? `: ${log.error}` : ''}`);

export const kafka = new Kafka({
  brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','),
  logLevel: logLevel.ERROR,
  logCreator: () => print,
});

/** The session timeout is that of Kafka's Java client. The other two settings make a rebalance fast. */
export const CONSUMER = { sessionTimeout: 45_000, heartbeatInterval: 500, maxWaitTimeInMs: 500 };
