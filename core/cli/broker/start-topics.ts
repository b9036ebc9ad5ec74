/** Creates the topics of `--topic` and `KAFKA_CREATE_TOPICS` inside the broker, whatever its listeners require. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Broker } from '../../broker/broker.ts';
import type { BrokerConfig } from '../../broker/config/broker-config.ts';
import { hasPeers } from '../../broker/config/standalone.ts';
import type { NewTopic } from '../../client/admin/admin.ts';
import { ErrorCode, errorOf } from '../../protocol/errors.ts';

const DONE: readonly number[] = [ErrorCode.NONE, ErrorCode.TOPIC_ALREADY_EXISTS];
const RETRY_MS = 100;
const WAIT_MS_MAX = 30_000;

/**
 * Leaves existing topics as they are, so that a restart with the same topics succeeds. Waits for a slow controller, and
 * in a cluster for enough brokers to register.
 */
export async function createTopicsIn(broker: Broker, config: BrokerConfig, topics: readonly NewTopic[]): Promise<void> {
  const wanted = [...new Map(topics.map((topic) => [topic.name, topic])).values()].map(
    ({ name, partitions = -1, replicationFactor = -1, configs = {} }) => ({
      name,
      partitionCount: partitions,
      replicationFactor,
      assignments: [],
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    }),
  );
  for (const deadlineMs = performance.now() + WAIT_MS_MAX; ; await sleep(RETRY_MS)) {
    const isLast = performance.now() > deadlineMs;
    const results = await broker
      .createTopics(wanted)
      .catch((error: unknown) => (isLast ? Promise.reject(error) : null));
    if (results === null) continue;
    const failed = results.find(({ errorCode }) => !DONE.includes(errorCode));
    if (failed === undefined) return;
    if (hasPeers(config) && !isLast && failed.errorCode === ErrorCode.INVALID_REPLICATION_FACTOR) continue;
    const { name, message } = errorOf(failed.errorCode);
    throw new Error(`cannot create topic ${failed.name}: ${name}: ${failed.errorMessage ?? message}`);
  }
}
