/** The workloads that the CPU limit is fitted on, and those that it is validated on. */
import type { TestTopic } from '../../../engine/generator.ts';

/** Equal topics that share the load. */
export interface LimitWorkload extends Omit<TestTopic, 'recordsPerSecond' | 'consumers'> {
  readonly topics: number;
  readonly tls: boolean;
}

const BASE = {
  ...{ topics: 1, tls: false, partitions: 6, replicas: 3, recordBytes: 1000, consumerGroups: 1, diskRatio: 1 },
  ...{ producers: 10, batchBytes: 16_384, lingerMs: 5, isKeyed: false, compression: 'none' as const },
} as const;
const LARGE = { producers: 2, recordBytes: 10_000, batchBytes: 262_144, lingerMs: 20 };
const TLS = { tls: true };

const workload = (name: string, own: Partial<LimitWorkload>): LimitWorkload => ({ name, ...BASE, ...own });

/** Each with the payload bytes per second of its first step. */
export const FIT_WORKLOADS: readonly (readonly [LimitWorkload, number])[] = [
  [workload('defaults', { partitions: 3 }), 10e6],
  [workload('large-batches', { ...LARGE, consumerGroups: 0 }), 40e6],
  [workload('fan-out', { ...LARGE, consumerGroups: 6 }), 20e6],
  [workload('small-records', { recordBytes: 100 }), 4e6],
  [workload('many-producers', { producers: 500 }), 1.5e6],
  [workload('keys', { isKeyed: true, partitions: 90 }), 3e6],
  [workload('topics', { topics: 100, partitions: 1, producers: 3 }), 1e6],
  [workload('tls-defaults', { ...TLS, partitions: 3 }), 5e6],
  [workload('tls-large-batches', { ...TLS, ...LARGE }), 15e6],
  [workload('tls-many-producers', { ...TLS, producers: 300, consumerGroups: 2 }), 1e6],
  [workload('tls-keyed-topics', { ...TLS, topics: 30, isKeyed: true, producers: 2 }), 1e6],
];

export const VALIDATION_WORKLOADS: readonly LimitWorkload[] = [
  workload('two-groups', { recordBytes: 500, producers: 25, partitions: 12, consumerGroups: 2, batchBytes: 32_768 }),
  workload('keys-lz4', {
    isKeyed: true,
    recordBytes: 2000,
    producers: 20,
    partitions: 24,
    compression: 'lz4',
    diskRatio: 0.3,
  }),
  workload('200-topics', { topics: 200, partitions: 1 }),
  workload('tls-three-groups', { ...TLS, recordBytes: 4000, producers: 5, consumerGroups: 3, batchBytes: 65_536 }),
  workload('tls-keys', { ...TLS, isKeyed: true, partitions: 36 }),
  workload('tls-200-topics', { ...TLS, topics: 200, partitions: 3, producers: 1 }),
];

/** @param bytesPerSecond The payload of all topics together. */
export function topicsOf({ topics, tls: _, ...each }: LimitWorkload, bytesPerSecond: number): TestTopic[] {
  const recordsPerSecond = bytesPerSecond / topics / each.recordBytes;
  return Array.from({ length: topics }, () => ({ ...each, recordsPerSecond, consumers: 1 }));
}
