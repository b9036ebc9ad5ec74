/**
 * Reads the free space of a cluster, and the location and size of a run's replicas.
 *
 * DescribeLogDirs needs Describe on the cluster, and DescribeConfigs its own ACL. A run needs neither, so a broker that
 * does not respond to them is left out, and the callers assume the worst.
 */
import type { AdminCalls } from '@mqlab/core/client/admin/admin-calls.ts';
import { describeConfigsEach } from '@mqlab/core/client/admin/configs.ts';
import { describeTopicsEach } from '@mqlab/core/client/admin/topics.ts';
import { ClientError } from '@mqlab/core/client/client-error.ts';
import { keyOf } from '@mqlab/core/client/consumer/topic-partition.ts';
import type { TopicMetadata } from '@mqlab/core/client/metadata.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { DescribeLogDirs } from '@mqlab/core/protocol/messages/35-describe-log-dirs.ts';
import type { ClusterSpace, Disk, Placement } from './limit.ts';
import { sharersOf } from './volumes.ts';

interface LogDirectory {
  readonly broker: number;
  readonly path: string;
  /** Negative if the broker does not report it. */
  readonly totalBytes: number;
  readonly usableBytes: number;
  /** The size of each replica that was requested, by `keyOf` its partition. */
  readonly sizes: ReadonlyMap<string, number>;
}

type Topics = ReadonlyMap<string, { readonly partitions: readonly unknown[] }>;

/** A broker creates the logs of a new topic shortly after the controller has responded. */
const PLACEMENT_MS_MAX = 10_000;

/** Returns the online directories of the brokers that respond. Only the replicas of `topics` are requested. */
export async function readDirectories(
  calls: AdminCalls,
  brokers: readonly number[],
  topics: Topics = new Map(),
): Promise<LogDirectory[]> {
  const request = { topics: [...topics].map(([topic, each]) => ({ topic, partitions: [...each.partitions.keys()] })) };
  const read = async (broker: number): Promise<LogDirectory[]> => {
    const response = await calls.atBroker(broker, DescribeLogDirs, request).catch(() => null);
    const online = response?.results.filter(({ errorCode }) => errorCode === ErrorCode.NONE) ?? [];
    return online.map(({ logDir: path, totalBytes, usableBytes, topics: held }) => {
      const sizes = held.flatMap(({ name: topic, partitions }) =>
        partitions.map((each) => [keyOf({ topic, partition: each.partitionIndex }), each.partitionSize] as const),
      );
      return { broker, path, totalBytes, usableBytes, sizes: new Map(sizes) };
    });
  };
  return (await Promise.all(brokers.map(read))).flat();
}

export async function readSpace(calls: AdminCalls): Promise<ClusterSpace> {
  const cluster = await calls.retrying('describe cluster', () => calls.describeCluster());
  const hosts = new Map(cluster.brokers.map(({ nodeId, host }) => [nodeId, host]));
  const brokers = [...hosts.keys()];
  const known = (await readDirectories(calls, brokers))
    .filter(({ totalBytes, usableBytes }) => totalBytes >= 0 && usableBytes >= 0)
    .map((each) => ({ ...each, host: hosts.get(each.broker)! }));
  const disks = known.map((each): Disk => {
    const { broker, path, usableBytes } = each;
    return { broker, path, usableBytes, freeBytes: usableBytes / sharersOf(each, known) };
  });
  return { brokers, disks };
}

const notYet = (message: string): ClientError => new ClientError('TIMEOUT', message, { retriable: true });

function describeNewTopics(calls: AdminCalls, names: readonly string[]): Promise<Map<string, TopicMetadata>> {
  return calls.retrying('describe topics', async () => {
    const topics = new Map<string, TopicMetadata>();
    for (const [name, topic] of await describeTopicsEach(calls, names, {})) {
      if (!(topic instanceof Error)) topics.set(name, topic);
      else throw topic.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ? notYet(topic.message) : topic;
    }
    return topics;
  });
}

/** Finds the disk of every replica of topics that were just created. */
export async function readPlacement(
  calls: AdminCalls,
  disks: readonly Disk[],
  names: readonly string[],
): Promise<Placement> {
  const topics = await describeNewTopics(calls, names);
  const byBroker = Map.groupBy(disks.keys(), (disk) => disks[disk]!.broker);
  // Only a broker with several directories has to say which one it chose.
  const choosing = [...byBroker].flatMap(([broker, own]) => (own.length > 1 ? [broker] : []));
  let directories: LogDirectory[] = [];
  const disksOf = (topic: string, partition: number, broker: number): number[] => {
    const own = byBroker.get(broker) ?? [];
    const key = keyOf({ topic, partition });
    const path = directories.find((each) => each.broker === broker && each.sizes.has(key))?.path;
    const found = own.filter((disk) => disks[disk]!.path === path);
    return found.length > 0 ? found : own;
  };
  const locate = async (): Promise<void> => {
    directories = await readDirectories(calls, choosing, topics);
    for (const [name, { partitions }] of topics)
      for (const { index, replicas } of partitions)
        if (replicas.some((broker) => disksOf(name, index, broker).length > 1)) throw notYet(`no log of ${name}`);
  };
  await calls.retrying('describe log dirs', locate, PLACEMENT_MS_MAX).catch(() => {});
  const unchanged = await topicsWithProducerCodec(calls, names);
  return new Map(
    [...topics].map(([name, topic]) => {
      const partitions = topic.partitions.map(({ index, replicas }) => ({
        replicas: replicas.length,
        disks: replicas.flatMap((broker) => disksOf(name, index, broker)),
      }));
      return [name, { partitions, mayBeRecompressed: !unchanged.has(name) }];
    }),
  );
}

async function topicsWithProducerCodec(calls: AdminCalls, names: readonly string[]): Promise<Set<string>> {
  const found = new Set<string>();
  const read = async (): Promise<void> => {
    const resources = names.map((name) => ({ type: 'topic' as const, name }));
    const configs = await describeConfigsEach(calls, resources, { names: ['compression.type'] });
    for (const name of names) {
      const entries = configs.get(`topic:${name}`)!;
      if (entries instanceof Error) {
        if (entries.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw notYet(entries.message);
      } else if (entries.some((each) => each.name === 'compression.type' && each.value === 'producer')) found.add(name);
    }
  };
  await calls.retrying('describe configs', read, PLACEMENT_MS_MAX).catch(() => {});
  return found;
}
