/** Moves partition leaders with Kafka's admin APIs, so that it works on any cluster. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Admin } from '../../client/admin/admin.ts';
import { ClientError } from '../../client/client-error.ts';
import { ControlError } from './fault-host.ts';

const POLL_MS = 50;
const MOVE_MS_MAX = 30_000;

export interface PartitionStatus {
  readonly partition: number;
  /** The leader's broker ID, or -1 if there is none. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

export async function partitionsOf(admin: Admin, topic: string): Promise<PartitionStatus[]> {
  const [found] = await admin.describeTopics([topic]).catch((error: unknown) => {
    const isUnknown = error instanceof ClientError && /^(UNKNOWN_TOPIC|INVALID_TOPIC)/.test(error.kind);
    throw isUnknown ? new ControlError(404, `Unknown topic "${topic}"`, 'topic') : error;
  });
  return found!.partitions.map(({ index, leader, leaderEpoch, replicas, isr }) => ({
    partition: index,
    leader,
    leaderEpoch,
    replicas,
    isr,
  }));
}

/** Makes `to` the preferred replica and elects it. A broker without a replica takes over the leader's. */
export async function moveLeader(
  admin: Admin,
  topic: string,
  partition: number,
  to?: number,
): Promise<PartitionStatus> {
  const partitions = await partitionsOf(admin, topic);
  const before = partitions[partition];
  if (before === undefined) {
    const message = `Unknown partition ${partition}; topic "${topic}" has partitions 0 to ${partitions.length - 1}`;
    throw new ControlError(404, message, 'partition');
  }
  const live = (await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId).sort((a, b) => a - b);
  const target = to ?? [...before.isr, ...live].find((id) => id !== before.leader && live.includes(id));
  if (target === undefined) throw new ControlError(409, `No other live broker can lead ${topic}-${partition}`);
  if (!live.includes(target)) {
    throw new ControlError(400, `"broker" must be one of the live brokers ${live.join(', ')}; got ${to}`, 'broker');
  }
  if (target === before.leader) return before;
  if (before.leader < 0) throw new ControlError(409, `${topic}-${partition} has no leader; start one of its replicas`);

  const replaced = before.replicas.includes(target) ? target : before.leader;
  const replicas = [target, ...before.replicas.filter((id) => id !== replaced)];
  await admin.alterPartitionReassignments([{ topic, partition, replicas }]);
  for (let waitedMs = 0; waitedMs < MOVE_MS_MAX; waitedMs += POLL_MS) {
    // The election fails until the target is in the ISR.
    await admin.electLeadersEach('preferred', [{ topic, partition }]);
    const after = (await partitionsOf(admin, topic))[partition]!;
    if (after.leader === target) return after;
    await sleep(POLL_MS);
  }
  throw new ControlError(504, `Broker ${target} did not become the leader of ${topic}-${partition}; is it in the ISR?`);
}
