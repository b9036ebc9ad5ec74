import type { Peer } from '../peer.ts';
import { findRocketmq, startRocketmq } from './server.ts';

export const rocketmq: Peer = {
  name: 'rocketmq',
  title: 'RocketMQ',
  driver: new URL('driver.ts', import.meta.url),
  speaksKafka: false,
  settings: [
    'one master broker and a name server; one queue per partition; acks 1 and all are equivalent, and acks 0 is a one-way send',
    'ASYNC_FLUSH (the default, acknowledges from the page cache); flushBeforeAck sets SYNC_FLUSH (group commit)',
    "the remoting protocol of the Java client; messages are batched per queue by batchBytes and lingerMs, like that client's autoBatch",
    'a producer has several requests in flight, and the broker can store them in any order, as with asynchronous sends of the Java client',
    'consumers pull up to 32 messages at a time (the default) and commit their offset with the next pull',
    'Java heap 1 GiB for the broker, 256 MiB for the name server',
    'waitTimeMillsInSendQueue is 10,000 (default 200) and sendThreadPoolQueueCapacity is 100,000 (default 10,000), so that queued sends are not rejected or dropped',
  ],
  find: async () => findRocketmq(),
  start: startRocketmq,
};
