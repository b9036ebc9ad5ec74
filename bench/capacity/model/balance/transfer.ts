/**
 * The bytes that a reassignment copies, a throttle that fits, and the time at that throttle.
 *
 * Kafka applies the throttle to each broker, once as a leader, once as a follower and once between its directories.
 * All replication of a moving partition counts toward it, also that to the in-sync replicas (KIP-73).
 */
import { largest, sum } from '@mqlab/core/support/lists.ts';
import { usableLink } from '../constraints.ts';
import type { Question } from '../question.ts';
import { currentLoads } from './broker-loads.ts';
import { type Placement, partitionLoads } from './placement.ts';
import type { Move } from './reassignment.ts';

export interface Transfer {
  readonly replicas: number;
  /** Those of them that only move to another log directory of their broker. */
  readonly replicasWithinBrokers: number;
  /** Their size today. */
  readonly bytes: number;
  /** In bytes per second. Null if none both fits and exceeds the ingress, or if the provider manages the storage. */
  readonly throttle: number | null;
  readonly seconds: number | null;
}

/** What one throttle of one broker carries. */
interface Flow {
  readonly broker: number;
  readonly role: 'outbound' | 'inbound' | 'local';
  bytes: number;
  /** The rates of new records to the new replicas, and to the existing ones. */
  ingress: number;
  existing: number;
}

/** The copy may use this share of the bandwidth that the peak and the new replicas' ingress leave free. */
const SPARE_USED = 0.5;
/** Closer to the ingress than this, the time depends mostly on the error of the sample. */
const THROTTLE_PER_INGRESS_MIN = 1.2;

function roundedDown(value: number): number {
  const step = 10 ** Math.max(0, Math.floor(Math.log10(value)) - 1);
  return Math.floor(value / step) * step;
}

/** @param placement Before the moves, with any new brokers. */
export function transferOf(today: Question, placement: Placement, moves: readonly Move[]): Transfer {
  const rates = new Map(partitionLoads(today, placement).map((each) => [each.partition, each.averageIngress]));
  const byKey = new Map<string, Flow>();
  const flowOf = (broker: number, role: Flow['role']): Flow => {
    const key = `${broker} ${role}`;
    return byKey.get(key) ?? byKey.set(key, { broker, role, bytes: 0, ingress: 0, existing: 0 }).get(key)!;
  };
  const total = { replicas: 0, replicasWithinBrokers: 0, bytes: 0 };
  for (const { partition, replicas } of moves) {
    const { leader, logBytes, replicas: before } = partition;
    const isLocal = (id: number): boolean => before.some(({ broker }) => broker === id);
    const targets = replicas.filter((each) => !before.includes(each)).map(({ broker }) => broker);
    for (const id of targets) {
      for (const flow of isLocal(id) ? [flowOf(id, 'local')] : [flowOf(leader, 'outbound'), flowOf(id, 'inbound')]) {
        flow.bytes += logBytes;
        flow.ingress += rates.get(partition)!;
      }
      total.replicas++;
      total.replicasWithinBrokers += Number(isLocal(id));
      total.bytes += logBytes;
    }
    if (!targets.every(isLocal)) flowOf(leader, 'outbound').existing += rates.get(partition)! * (before.length - 1);
  }

  const flows = [...byKey.values()];
  const { byId } = currentLoads(today, placement);
  const limits = flows.map(({ broker, role, ingress, existing }) => {
    const load = byId.get(broker);
    if (load === undefined) return 0;
    // All flows of a broker may use the same disk.
    const sharers = load.disks.length * sum(flows, (each) => Number(each.broker === broker));
    const disk = (today.hardware.diskBytesPerSecond - load.rates.disk) / sharers;
    const link = role === 'local' ? Infinity : usableLink(today) - load.rates[role];
    return existing + ingress + SPARE_USED * (Math.min(disk, link) - ingress);
  });
  const throttle = roundedDown(Math.min(...limits));
  const fits = throttle > THROTTLE_PER_INGRESS_MIN * largest(flows, ({ ingress, existing }) => ingress + existing);
  if (!fits || today.hardware.rated !== undefined) return { ...total, throttle: null, seconds: null };
  return {
    ...total,
    throttle,
    seconds: largest(flows, (each) => each.bytes / (throttle - each.ingress - each.existing)),
  };
}
