// RabbitMQ is three peers, because its queue types behave very differently.
import type { Peer } from '../peer.ts';
import { findRabbitmq, startRabbitmq } from './server.ts';

const confirms = 'publisher confirms for acks 1 and all; one queue per partition, addressed by name';
const consumers = 'consumers have 500 messages in flight and acknowledge them once per event loop iteration';
const oneNode = 'one node, so acks 1 and all are equivalent';

const classic: Peer = {
  name: 'rabbitmq-classic',
  title: 'RabbitMQ, classic queues',
  driver: new URL('classic-driver.ts', import.meta.url),
  speaksKafka: false,
  settings: [
    'durable classic queues, persistent messages',
    confirms,
    'RabbitMQ 3 (classic queues version 1) confirms messages in groups after an fsync; RabbitMQ 4 (version 2) confirms without an fsync; flushBeforeAck has no effect',
    consumers,
    oneNode,
  ],
  find: async () => findRabbitmq(),
  start: ({ dataDir }) => startRabbitmq(dataDir),
};

const quorum: Peer = {
  name: 'rabbitmq-quorum',
  title: 'RabbitMQ, quorum queues',
  driver: new URL('quorum-driver.ts', import.meta.url),
  speaksKafka: false,
  settings: [
    'quorum queues (one member), persistent messages',
    confirms,
    'confirms messages in groups after an fdatasync of the write-ahead log; flushBeforeAck has no effect',
    'version 3.10 loses a queue and its confirmed messages if it is killed right after the queue was declared',
    consumers,
    oneNode,
  ],
  find: async () => findRabbitmq(),
  start: ({ dataDir }) => startRabbitmq(dataDir),
};

const stream: Peer = {
  name: 'rabbitmq-stream',
  title: 'RabbitMQ, streams',
  driver: new URL('stream-driver.ts', import.meta.url),
  speaksKafka: false,
  settings: [
    'streams, over AMQP 0-9-1 (the stream protocol client for Node needs RabbitMQ 3.11)',
    confirms,
    'RabbitMQ never fsyncs a stream, so flushBeforeAck has no effect',
    `${consumers}; offsets are not stored, because AMQP leaves that to the application`,
    oneNode,
  ],
  find: async () => findRabbitmq(),
  start: ({ dataDir }) => startRabbitmq(dataDir),
};

export const rabbitmqPeers: readonly Peer[] = [classic, quorum, stream];
