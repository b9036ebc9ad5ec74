/** The four layouts that drain a backlog, and the records that each partition gets in them. Pure. */

import { partitionForKey } from '@mqlab/core/client/murmur2.ts';
import { maxBy } from '@mqlab/core/support/lists.ts';
import type { Workload } from './parameters.ts';

export const LAYOUTS = ['unchanged', 'more-consumers', 'round-robin', 'by-key'] as const;
export type DrainLayout = (typeof LAYOUTS)[number];

type FanOut = Pick<Workload, 'factor' | 'partitions'>;

/** Whether dispatchers forward the records to a temporary topic. Each source partition has one. */
export const isForwarded = (layout: DrainLayout): boolean => layout === 'round-robin' || layout === 'by-key';

/** The consumers that process records, and the partitions that they read. */
export function sizeOf({ factor, partitions }: FanOut, layout: DrainLayout): { consumers: number; partitions: number } {
  return {
    consumers: layout === 'unchanged' ? partitions : factor * partitions,
    partitions: isForwarded(layout) ? factor * partitions : partitions,
  };
}

export interface PartitionLoad {
  readonly backlog: readonly { readonly key: string; readonly sourceOffset: number }[];
  /** Records per second. */
  readonly produceRate: number;
}

/** The load of each partition that the consumers read, with Kafka's default partitioner. */
export function loadsOf(workload: Omit<Workload, 'handlerMs'>, layout: DrainLayout): PartitionLoad[] {
  const { keys, produceRate } = workload;
  const { partitions } = sizeOf(workload, layout);
  const backlogs = Array.from({ length: partitions }, (): PartitionLoad['backlog'][number][] => []);
  const sourceEnds = new Array<number>(workload.partitions).fill(0);
  for (const key of keys) {
    const bytes = Buffer.from(key);
    const sourceOffset = sourceEnds[partitionForKey(bytes, workload.partitions)]!++;
    const partition = layout === 'round-robin' ? sourceOffset % partitions : partitionForKey(bytes, partitions);
    backlogs[partition]!.push({ key, sourceOffset });
  }
  return backlogs.map((backlog) => ({
    backlog,
    produceRate: produceRate * (layout === 'round-robin' ? 1 / partitions : backlog.length / keys.length),
  }));
}

export function fullestOf(loads: readonly PartitionLoad[]): PartitionLoad {
  return maxBy(loads, ({ backlog }) => backlog.length);
}

export function layoutName(factor: number, layout: DrainLayout): string {
  return {
    unchanged: 'no change',
    'more-consumers': `${factor}× consumers, same partitions`,
    'round-robin': `${factor}× fan-out, round-robin`,
    'by-key': `${factor}× fan-out, by key`,
  }[layout];
}
