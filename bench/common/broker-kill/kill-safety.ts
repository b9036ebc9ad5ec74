/**
 * Decides whether a broker can be killed or paused without making a partition or the controller quorum unavailable.
 *
 * Invariant: a read that is denied, unsupported, late or incomplete is an objection to every broker.
 */
import type { AdminCalls } from '@mqlab/core/client/admin/admin-calls.ts';
import { describeQuorum } from '@mqlab/core/client/admin/cluster.ts';
import { describeConfigsEach } from '@mqlab/core/client/admin/configs.ts';
import { isUnsupported } from '@mqlab/core/client/admin/parts.ts';
import { fetchMetadata } from '@mqlab/core/client/admin/topics.ts';
import type { BrokerMetadata } from '@mqlab/core/client/metadata.ts';
import { ApiVersions } from '@mqlab/core/protocol/messages/18-api-versions.ts';
import { SOFTWARE_VERSION } from '@mqlab/core/rpc/software-version.ts';
import { checkNoneHidden, readLogs } from './hidden-topics.ts';

export interface Replication {
  readonly brokers: readonly BrokerMetadata[];
  /** Of all topics, with the internal ones. */
  readonly partitions: readonly {
    readonly topic: string;
    readonly replicas: readonly number[];
    readonly isr: readonly number[];
    /** Null if it is unreadable. */
    readonly minIsr: number | null;
  }[];
  /** Empty under ZooKeeper, and null if the quorum is unreadable. */
  readonly voters: readonly { readonly id: number; readonly isLive: boolean }[] | null;
  /** The first thing that could not be read, as a clause. The other fields may then be incomplete. */
  readonly unread?: string | undefined;
}

const MIN_ISR = 'min.insync.replicas';
/** A follower of the metadata log fetches twice per second. */
const VOTER_SILENCE_MS_MAX = 5000;
/** Only a broker in ZooKeeper mode serves this API. */
const LEADER_AND_ISR = 4;
const ACLS = 'The check needs Describe on the cluster, and Describe and DescribeConfigs on all topics';

async function usesZooKeeper(calls: AdminCalls): Promise<boolean> {
  const body = { clientSoftwareName: 'mqlab', clientSoftwareVersion: SOFTWARE_VERSION };
  return (await calls.atAny(ApiVersions, body)).apiKeys.some(({ apiKey }) => apiKey === LEADER_AND_ISR);
}

async function votersOf(calls: AdminCalls): Promise<Replication['voters']> {
  try {
    const { voters, leaderId } = await describeQuorum(calls, {});
    if (voters.length === 0) return null;
    const latest = Math.max(...voters.map((each) => each.lastCaughtUpTimestamp));
    return voters.map(({ replicaId: id, lastCaughtUpTimestamp: at }) => ({
      id,
      isLive: id === leaderId || (at >= 0 && latest - at <= VOTER_SILENCE_MS_MAX),
    }));
  } catch (error) {
    if (isUnsupported(error) && (await usesZooKeeper(calls))) return [];
    throw error;
  }
}

/** @param down The brokers that mqlab has killed or paused. The others may still list them. */
export async function readReplication(calls: AdminCalls, down: readonly number[] = []): Promise<Replication> {
  let unread: string | undefined;
  const read = <T>(what: string, reading: Promise<T>): Promise<T | null> =>
    reading.catch(({ message }: Error) => {
      unread ??= `mqlab cannot read ${what} (${message.replace(/\.$/, '')}). ${ACLS}`;
      return null;
    });
  const cluster = await calls.retrying('describe cluster', () => calls.describeCluster());
  const ids = cluster.brokers.map(({ nodeId }) => nodeId).filter((id) => !down.includes(id));
  const voters = await read('the controller quorum', votersOf(calls));
  const logs = await read('which partitions the brokers store', readLogs(calls, ids));
  const { brokers, topics } = await calls.retrying('describe topics', () => fetchMetadata(calls, null));
  const resources = topics.map(({ name }) => ({ type: 'topic' as const, name: name! }));
  const configs = await describeConfigsEach(calls, resources, { names: [MIN_ISR] });
  const partitions = topics.flatMap(({ name, partitions }) => {
    const entries = configs.get(`topic:${name}`);
    const value = entries instanceof Error ? null : entries?.find((each) => each.name === MIN_ISR)?.value;
    const minIsr = Number(value) || null;
    return partitions.map(({ partitionIndex: partition, replicaNodes: replicas, isrNodes: isr }) => {
      return { topic: name!, partition, replicas, isr, minIsr };
    });
  });
  if (logs !== null) await read('all topics', checkNoneHidden(calls, logs, partitions));
  return { brokers, partitions, voters, unread };
}

/**
 * Returns why the broker must not be killed, as a clause, or null if it may be.
 *
 * @param down As for `readReplication`.
 */
export function objectionTo(id: number, replication: Replication, down: readonly number[] = []): string | null {
  const { brokers, partitions, voters, unread } = replication;
  if (unread !== undefined || voters === null) return unread ?? 'the controller quorum is unreadable';
  const live = new Set(brokers.map(({ nodeId }) => nodeId));
  if (!live.has(id)) return `broker ${id} is already down`;
  const isUp = (broker: number): boolean => !down.includes(broker);
  const weak = partitions.find(({ replicas, isr }) =>
    replicas.filter(isUp).some((each) => !isr.includes(each) || !live.has(each)),
  );
  if (weak !== undefined) return `topic ${weak.topic} is already under-replicated`;
  const lost = down.length === 0 ? `broker ${id}` : `brokers ${down.join(', ')} and ${id}`;
  for (const { topic, isr, minIsr } of partitions) {
    if (!isr.includes(id)) continue;
    const left = isr.filter(isUp).length - 1;
    if (left === 0) return `topic ${topic} would go offline without ${lost}`;
    if (minIsr === null) return `${MIN_ISR} of topic ${topic} is unreadable. ${ACLS}`;
    if (left < minIsr) return `topic ${topic} would fall below ${MIN_ISR}=${minIsr} without ${lost}`;
  }
  if (
    voters.length > 0 &&
    voters.filter((each) => each.isLive && isUp(each.id) && each.id !== id).length <= voters.length / 2
  )
    return `the controller quorum would have no majority without ${lost}`;
  return null;
}
