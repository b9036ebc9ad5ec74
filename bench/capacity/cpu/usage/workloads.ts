/** The workloads that the CPU costs are fitted on, and those that they are validated on. */
import type { Compression } from '../../model/constants.ts';

export interface CpuWorkload {
  readonly name: string;
  /** Only `fit` workloads enter the costs. */
  readonly use: 'fit' | 'validation';
  /** With `max`, it is the production workload of that name, which Kafka's performance tools run. */
  readonly recordsPerSecond: number | 'max';
  readonly recordBytes: number;
  readonly producers: number;
  readonly keyed: boolean;
  readonly batchBytes: number;
  readonly lingerMs: number;
  readonly partitions: number;
  readonly replicas: number;
  readonly consumerGroups: number;
  readonly compression: Compression;
  readonly tls: boolean;
}

const BASE = {
  ...{ recordBytes: 1000, producers: 1, keyed: false, batchBytes: 16_384, lingerMs: 5, partitions: 6 },
  ...{ replicas: 3, consumerGroups: 0, compression: 'none' as const, tls: false },
} as const;
const LARGE = { batchBytes: 524_288, lingerMs: 50 };
const SINGLE = { lingerMs: 0, producers: 2 };
const TOOLS = { batchBytes: 65_536 };
const ALL_TOGETHER = { ...TOOLS, tls: true, compression: 'zstd', consumerGroups: 1 } as const;

const workload =
  (use: CpuWorkload['use']) =>
  (name: string, recordsPerSecond: number | 'max', own: Partial<CpuWorkload> = {}): CpuWorkload => ({
    name,
    use,
    recordsPerSecond,
    ...BASE,
    ...own,
  });
const [fit, validation] = [workload('fit'), workload('validation')];

export const CPU_WORKLOADS: readonly CpuWorkload[] = [
  fit('idle', 2),
  fit('requests', 600, { ...SINGLE, replicas: 1 }),
  fit('requests-read', 400, { ...SINGLE, replicas: 1, consumerGroups: 2 }),
  fit('requests-replicated', 300, SINGLE),
  fit('many-requests', 1500, { producers: 8, consumerGroups: 1 }),
  fit('full-batches', 10_000),
  fit('busy-requests', 4000, { ...SINGLE, producers: 6, replicas: 1 }),
  fit('busy-full-batches', 25_000, { producers: 4, consumerGroups: 1 }),
  fit('bytes', 60_000, { ...LARGE, replicas: 1 }),
  fit('bytes-read', 40_000, { ...LARGE, replicas: 1, consumerGroups: 3 }),
  fit('bytes-replicated', 40_000, LARGE),
  fit('small-records', 150_000, { ...LARGE, replicas: 1, recordBytes: 100 }),
  fit('keyed', 3000, { keyed: true, partitions: 36, lingerMs: 20, consumerGroups: 1 }),
  fit('gzip', 8000, { ...LARGE, replicas: 1, compression: 'gzip' }),
  fit('snappy', 30_000, { ...LARGE, replicas: 1, compression: 'snappy' }),
  fit('lz4', 30_000, { ...LARGE, replicas: 1, compression: 'lz4' }),
  fit('zstd', 25_000, { ...LARGE, replicas: 1, compression: 'zstd' }),
  fit('zstd-requests', 1500, { compression: 'zstd', consumerGroups: 1 }),
  fit('tls-requests', 500, { ...SINGLE, tls: true, replicas: 1, consumerGroups: 1 }),
  fit('tls-requests-replicated', 250, { ...SINGLE, tls: true }),
  fit('tls-bytes', 40_000, { ...LARGE, tls: true, replicas: 1 }),
  fit('tls-bytes-replicated', 20_000, { ...LARGE, tls: true, consumerGroups: 1 }),

  validation('trickle', 50, { consumerGroups: 1 }),
  validation('low-rate', 1000, { consumerGroups: 1 }),
  validation('defaults', 8000, { producers: 10, consumerGroups: 1 }),
  validation('fan-out', 4000, { ...TOOLS, replicas: 2, consumerGroups: 4, lingerMs: 10 }),
  validation('keyed-lz4', 2000, { keyed: true, producers: 4, partitions: 12, lingerMs: 25, compression: 'lz4' }),
  validation('large-records', 1500, { recordBytes: 10_000, batchBytes: 131_072, lingerMs: 10, consumerGroups: 1 }),
  validation('replicated', 'max', TOOLS),
  validation('tls-low-rate', 300, { tls: true, producers: 3, recordBytes: 300, consumerGroups: 2 }),
  validation('all-together-paced', 10_000, ALL_TOGETHER),
  validation('all-together', 'max', ALL_TOGETHER),
];
