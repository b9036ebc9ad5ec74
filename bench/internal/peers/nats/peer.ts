import type { Peer } from '../peer.ts';
import { findNats, startNats } from './server.ts';

export const nats: Peer = {
  name: 'nats',
  title: 'NATS JetStream',
  driver: new URL('driver.ts', import.meta.url),
  speaksKafka: false,
  settings: [
    'file storage, one replica; one stream per topic and one subject per partition; acks 1 and all are equivalent, and acks 0 requests no acknowledgement',
    'acknowledges from the page cache and syncs in the background; flushBeforeAck sets sync_interval to always, which needs version 2.10 (older servers do not fsync before they acknowledge)',
    'each message is sent and acknowledged individually, with many in flight; batchBytes and lingerMs have no effect',
    'consumers are durable, have 1,000 messages in flight and acknowledge each one',
  ],
  find: async () => findNats(),
  start: startNats,
};
