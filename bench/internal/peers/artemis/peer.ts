import type { Peer } from '../peer.ts';
import { findArtemis, startArtemis } from './server.ts';

export const artemis: Peer = {
  name: 'artemis',
  title: 'ActiveMQ Artemis',
  driver: new URL('driver.ts', import.meta.url),
  speaksKafka: false,
  settings: [
    'durable anycast queues and durable messages; one queue per partition',
    'AMQP 1.0; a message is settled once it is in the journal (acks 1 and all), or is sent pre-settled (acks 0)',
    'ASYNCIO journal, the Linux default (NIO without libaio), written at least every 0.2 ms; fsync before settlement only with flushBeforeAck (Artemis syncs by default)',
    'Java heap 1 GiB; default paging',
    'consumers have 1,000 credits per link and accept every message; consecutive messages share one disposition',
    'one node, so acks 1 and all are equivalent',
  ],
  find: async () => findArtemis(),
  start: startArtemis,
};
