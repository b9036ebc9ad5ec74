/** Running clusters for tests. */

import { sum } from '@mqlab/core/support/lists.ts';
import { assessFullest } from '../model/balance/fullest.ts';
import type { PlacedPartition, Placement } from '../model/balance/placement.ts';
import type { Hardware, Policy, Question } from '../model/question.ts';
import { assessCluster } from '../model/size-cluster.ts';
import { question } from './questions.ts';

export interface Layout {
  /** The size of each disk of each broker, in GB. IDs start at 1, and all replicas are on a first disk. */
  readonly disks: readonly (readonly number[])[];
  readonly racks?: readonly string[];
  readonly down?: readonly number[];
  readonly partitions: readonly {
    readonly on: readonly number[];
    readonly gb?: number;
    readonly mbps?: number;
    readonly leader?: number;
  }[];
}

/** One topic whose logs no longer grow. */
function clusterOf(
  layout: Layout,
  hardware: Partial<Hardware> = {},
  policy: Partial<Policy> = {},
): [Question, Placement] {
  const { disks, racks, down = [] } = layout;
  const brokers = disks.map((sizes, at) => ({
    id: at + 1,
    rack: racks?.[at % racks.length] ?? null,
    disks: sizes.map((gb, disk) => ({ path: sizes.length > 1 ? `/d${disk}` : null, bytes: gb * 1e9 })),
  }));
  const partitions = layout.partitions.map(
    ({ on, gb = 1, mbps = 0, leader = on[0]! }, index): PlacedPartition => ({
      ...{ topic: 't', index, leader, isr: on, replicas: on.map((broker) => ({ broker, directory: '/d0' })) },
      ...{ logBytes: gb * 1e9, sampledBytes: mbps * 1e6 * 3600, retentionBytes: Infinity },
    }),
  );
  const topic = {
    bytesPerSecond: sum(partitions, (each) => each.sampledBytes / 3600),
    logBytes: sum(partitions, (each) => each.logBytes),
    partitions: partitions.length,
    replicas: partitions[0]!.replicas.length,
    retentionSeconds: 0,
  };
  const diskBytes = sum(disks.flat(), (gb) => gb * 1e9) / disks.length;
  const machine = { diskBytes, diskBytesPerSecond: 1e9, networkBytesPerSecond: 100e6, ...hardware };
  return [
    question(topic, machine, {
      zones: new Set(brokers.map(({ rack }) => rack)).size,
      partitionBytesPerSecond: 1e12,
      ...policy,
    }),
    { brokers: brokers.filter(({ id }) => !down.includes(id)), down, partitions, isReassigning: false },
  ];
}

/** The cluster, assessed as if its load were even and by its fullest broker. */
export function assess(...args: Parameters<typeof clusterOf>) {
  const [question, placement] = clusterOf(...args);
  const even = assessCluster(question, args[0].disks.length, 1e-4);
  const { plan, balance } = assessFullest(question, even, placement);
  return { question, placement, even, plan, ...balance };
}
