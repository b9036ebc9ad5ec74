/** Decides whether a broker can be killed without making a partition or the controller quorum unavailable. */
import type { AdminCalls } from '@mqlab/core/client/admin/admin-calls.ts';
import { describeQuorum } from '@mqlab/core/client/admin/cluster.ts';
import { describeConfigsEach } from '@mqlab/core/client/admin/configs.ts';
import { fetchMetadata } from '@mqlab/core/client/admin/topics.ts';
import type { BrokerMetadata } from '@mqlab/core/client/metadata.ts';

export interface Replication {
  readonly brokers: readonly BrokerMetadata[];
  /** Of all topics that the credentials may describe, with the internal ones. */
  readonly partitions: readonly {
    readonly topic: string;
    readonly replicas: readonly number[];
    readonly isr: readonly number[];
    /** Null if it is unreadable. */
    readonly minIsr: number | null;
  }[];
  /** Null if the cluster does not describe its quorum. */
  readonly voters: readonly { readonly id: number; readonly isLive: boolean }[] | null;
}

const MIN_ISR = 'min.insync.replicas';
/** A follower of the metadata log fetches twice per second. */
const VOTER_SILENCE_MS_MAX = 5000;

async function votersOf(calls: AdminCalls): Promise<Replication['voters']> {
  try {
    const { voters, leaderId } = await describeQuorum(calls, {});
    const latest = Math.max(...voters.map((each) => each.lastCaughtUpTimestamp));
    return voters.map(({ replicaId: id, lastCaughtUpTimestamp }) => ({
      id,
      isLive: id === leaderId || latest - lastCaughtUpTimestamp <= VOTER_SILENCE_MS_MAX,
    }));
  } catch (error) {
    // A quorum that times out is unhealthy. Other errors come from ZooKeeper mode or a missing ACL.
    if ((error as { retriable?: boolean }).retriable) throw error;
    return null;
  }
}

export async function readReplication(calls: AdminCalls): Promise<Replication> {
  const { brokers, topics } = await calls.retrying('describe topics', () => fetchMetadata(calls, null));
  const resources = topics.map(({ name }) => ({ type: 'topic' as const, name: name! }));
  const configs = await describeConfigsEach(calls, resources, { names: [MIN_ISR] });
  const partitions = topics.flatMap(({ name, partitions }) => {
    const entries = configs.get(`topic:${name}`);
    const value = entries instanceof Error ? null : entries?.find((each) => each.name === MIN_ISR)?.value;
    const minIsr = value ? Number(value) : null;
    return partitions.map((each) => ({ topic: name!, replicas: each.replicaNodes, isr: each.isrNodes, minIsr }));
  });
  return { brokers, partitions, voters: await votersOf(calls) };
}

/** Returns why the broker must not be killed, as a clause, or null if it may be. */
export function objectionTo(id: number, { brokers, partitions, voters }: Replication): string | null {
  const live = new Set(brokers.map(({ nodeId }) => nodeId));
  if (!live.has(id)) return `broker ${id} is already down`;
  const weak = partitions.find(({ replicas, isr }) => replicas.some((each) => !isr.includes(each) || !live.has(each)));
  if (weak !== undefined) return `topic ${weak.topic} is already under-replicated`;
  for (const { topic, isr, minIsr } of partitions) {
    if (!isr.includes(id)) continue;
    if (isr.length === 1) return `topic ${topic} would go offline without broker ${id}`;
    if (minIsr === null) return `${MIN_ISR} of topic ${topic} is unreadable (it needs the DescribeConfigs ACL)`;
    if (isr.length <= minIsr) return `topic ${topic} would fall below ${MIN_ISR}=${minIsr} without broker ${id}`;
  }
  if (voters !== null && voters.filter((each) => each.isLive && each.id !== id).length <= voters.length / 2)
    return `the controller quorum would have no majority without broker ${id}`;
  return null;
}
