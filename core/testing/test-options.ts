/** The options of `startBroker` and `startCluster`, and their validation. */
import type { NewTopic } from '../client/admin/admin.ts';

/**
 * A topic to create: its name, or an object with partitions, replication factor and configs. Omitted values come from
 * the broker's settings.
 */
export type TopicSpec = string | NewTopic;

/** The options of `startBroker`. */
export interface BrokerOptions {
  /** Kafka broker settings, such as `{ 'num.partitions': 3 }`. An unknown name is an error. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
  /** Topics to create before the call returns. Other topics are created automatically on first use. */
  readonly topics?: readonly TopicSpec[];
  /** Serves the HTTP control API on this port, or on a free port for 0, and logs requests. Default: off. */
  readonly controlPort?: number;
  /** Serves a Schema Registry on this port, or on a free port for 0. Default: off. */
  readonly registryPort?: number;
}

/** The options of `startCluster`. */
export interface ClusterOptions extends BrokerOptions {
  /** The number of brokers, from 1 to 9. Default: 3. */
  readonly brokers?: number;
}

const NAMES = ['settings', 'topics', 'controlPort', 'registryPort'];
const TOPIC_NAMES = ['name', 'partitions', 'replicationFactor', 'assignments', 'configs'];

/** Test defaults: no initial rebalance delay, small internal topics, and fast failure detection in a cluster. */
const FOR_TESTS: Readonly<Record<string, string>> = {
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '5',
  'transaction.state.log.num.partitions': '5',
  'share.coordinator.state.topic.num.partitions': '5',
};
const FOR_CLUSTERS: Readonly<Record<string, string>> = {
  'broker.heartbeat.interval.ms': '500',
  'broker.session.timeout.ms': '3000',
};

export function settingsOf({ settings = {} }: BrokerOptions, isCluster: boolean): Record<string, string> {
  const given = Object.entries(settings).map(([name, value]) => [name, String(value)]);
  return { ...FOR_TESTS, ...(isCluster ? FOR_CLUSTERS : {}), ...Object.fromEntries(given) };
}

export function topicsOf({ topics = [] }: BrokerOptions): NewTopic[] {
  if (!Array.isArray(topics))
    throw new TypeError("topics: expected an array, such as ['orders', { name, partitions }]");
  return topics.map((topic: TopicSpec) => {
    if (typeof topic === 'string') return { name: topic };
    checkNames('a topic', topic, TOPIC_NAMES);
    if (typeof topic.name !== 'string') throw new TypeError('a topic has no name');
    return topic;
  });
}

export function checkOptions(call: string, options: object, more: readonly string[] = []): void {
  checkNames(call, options, [...NAMES, ...more]);
}

function checkNames(what: string, given: object, allowed: readonly string[]): void {
  const unknown = Object.keys(given).find((name) => !allowed.includes(name));
  if (unknown !== undefined)
    throw new TypeError(`${what}: unknown option "${unknown}"; expected one of ${allowed.join(', ')}`);
}
