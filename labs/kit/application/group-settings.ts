/** Settings that speed up groups and transactions. With Kafka's defaults, the same run would take tens of seconds. */
import type { ConsumerSettings } from '../drivers/driver.ts';

export type BrokerSettings = Readonly<Record<string, string>>;

export const QUICK_GROUPS: BrokerSettings = {
  'group.initial.rebalance.delay.ms': '0',
  'group.min.session.timeout.ms': '50',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '1',
};
export const QUICK_TRANSACTIONS: BrokerSettings = {
  ...QUICK_GROUPS,
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
};

/** Settings for a group member that starts at the earliest offset and commits manually. */
export function memberOf(
  group: string,
  topics: readonly string[],
  sessionTimeoutMs: number,
): ConsumerSettings & { readonly group: string } {
  const heartbeatIntervalMs = Math.floor(sessionTimeoutMs / 4);
  return { group, topics, fromBeginning: true, autoCommit: false, sessionTimeoutMs, heartbeatIntervalMs };
}
