/** The clients of the package. They run on the ports of the current process, so applications pass only settings. */

import { Admin as AdminOnPorts } from '@mqlab/core/client/admin/admin.ts';
import type {
  AdminConfigInput,
  ConsumerConfigInput,
  ProducerConfigInput,
  ShareConsumerConfigInput,
} from '@mqlab/core/client/client-config.ts';
import { Consumer as ConsumerOnPorts, type ConsumerOptions } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer as ProducerOnPorts, type ProducerOptions } from '@mqlab/core/client/producer/producer.ts';
import {
  ShareConsumer as ShareConsumerOnPorts,
  type ShareConsumerOptions,
} from '@mqlab/core/client/share/share-consumer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { messageOf } from '@mqlab/core/support/errors.ts';

/** Reports an error that no call can return, as the Java client logs it. A repeated one is reported once. */
function warn(what: string): (error: unknown) => void {
  let last = '';
  return (error) => {
    const message = `${what}: ${messageOf(error)}`;
    if (message !== last) process.emitWarning(message, 'MqlabWarning');
    last = message;
  };
}

/**
 * Sends records to a Kafka cluster. It is idempotent with `acks=all` by default, like the Java producer.
 *
 * Records of one partition are batched in the order of `send`, and each send completes exactly once. A send that lacks
 * metadata or buffer memory waits for at most `max.block.ms`. An ignored promise of `send` never causes an unhandled
 * rejection, so fire-and-forget is safe.
 *
 * @example
 * const producer = new Producer({ 'bootstrap.servers': 'localhost:9092' });
 * const { partition, offset } = await producer.send({ topic: 'orders', key: 'alice', value: 'book' });
 * await producer.close();
 */
export class Producer<K = unknown, V = unknown> extends ProducerOnPorts<K, V> {
  /**
   * @param config Kafka producer settings. `bootstrap.servers` is required.
   * @param options Serializers, a partitioner and interceptors.
   * @throws ConfigError if a setting is unknown or invalid.
   */
  constructor(config: ProducerConfigInput, options?: ProducerOptions<K, V>) {
    super(realPorts(), config, { onCallbackError: warn('A delivery callback threw'), ...options });
  }
}

/**
 * Reads records from a Kafka cluster, alone or as a member of a consumer group.
 *
 * Rebalance listeners, auto commits and errors all happen inside `poll`. Between polls, only heartbeats and fetches in
 * flight continue. Auto commit therefore stores the offsets of records that earlier polls returned. Maps of partitions
 * are keyed by `topic-partition`, such as `orders-0`.
 *
 * @example
 * const consumer = new Consumer({ 'bootstrap.servers': 'localhost:9092', 'group.id': 'billing' });
 * consumer.subscribe(['orders']);
 * for (const record of await consumer.poll(1000)) console.log(record.offset, record.value?.toString());
 * await consumer.close();
 */
export class Consumer<K = Buffer, V = Buffer> extends ConsumerOnPorts<K, V> {
  /**
   * @param config Kafka consumer settings. `bootstrap.servers` is required.
   * @param options Deserializers, assignors and an auto commit error handler.
   * @throws ConfigError if a setting is unknown or invalid.
   */
  constructor(config: ConsumerConfigInput, options?: ConsumerOptions<K, V>) {
    super(realPorts(), config, { onCommitError: warn('An auto commit failed'), ...options });
  }
}

/**
 * Reads records as a member of a share group (KIP-932), which gives queue semantics.
 *
 * All members can read from the same partition. The broker locks each record for one member until it is acknowledged or
 * the lock expires. By default, the next `poll` or commit accepts the records of the previous poll. With
 * `share.acknowledgement.mode=explicit`, call `acknowledge` for each record.
 *
 * @example
 * const consumer = new ShareConsumer({ 'bootstrap.servers': 'localhost:9092', 'group.id': 'workers' });
 * consumer.subscribe(['jobs']);
 * for (const record of await consumer.poll(1000)) console.log(record.deliveryCount, record.value?.toString());
 * await consumer.commitSync();
 * await consumer.close();
 */
export class ShareConsumer<K = Buffer, V = Buffer> extends ShareConsumerOnPorts<K, V> {
  /**
   * @param config Kafka consumer settings. `bootstrap.servers` and `group.id` are required.
   * @param options Deserializers and an acknowledgement callback.
   * @throws ConfigError if a setting is unknown or invalid.
   */
  constructor(config: ShareConsumerConfigInput, options?: ShareConsumerOptions<K, V>) {
    super(realPorts(), config, options);
  }
}

/**
 * Manages topics, settings, groups, ACLs and replicas, like the Admin interface of Kafka's Java client.
 *
 * Every method retries retriable errors for `default.api.timeout.ms`, then rejects with a ClientError. A method that
 * acts on several items rejects with the first error. Its counterpart ending in `Each` returns a value or an error per
 * item instead. Maps of partitions are keyed by `topic-partition`, such as `orders-0`.
 *
 * @example
 * const admin = new Admin({ 'bootstrap.servers': 'localhost:9092' });
 * await admin.createTopics([{ name: 'orders', partitions: 3 }]);
 * await admin.close();
 */
export class Admin extends AdminOnPorts {
  /**
   * @param config Kafka client settings. `bootstrap.servers` is required.
   * @throws ConfigError if a setting is unknown or invalid.
   */
  constructor(config: AdminConfigInput) {
    super(realPorts(), config);
  }
}
