/** The broker's CPU and disk costs, which a plan takes from a measurement. */
import type { Machine } from '@mqlab/reports/run-data.ts';

export const COMPRESSIONS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
export type Compression = (typeof COMPRESSIONS)[number];

/** The median of several rounds, and their range. */
export interface Constant {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

/** Broker CPU seconds per GB of log. */
export interface CpuCosts {
  /** The leader receives, validates and appends uncompressed batches. */
  readonly produce: Constant;
  /** One more replica: the leader sends the batches and the follower appends them. */
  readonly replication: Constant;
  /** The broker sends the batches to one consumer, from the page cache. */
  readonly fetch: Constant;
}

interface CodecCosts {
  /** Broker CPU seconds per GB of uncompressed payload, without TLS. The leader decompresses batches to validate them. */
  readonly produce: Constant;
  /** Bytes in the log per byte of payload. */
  readonly diskRatio: Constant;
}

/** What a client can measure on a cluster whose processes it cannot see. Rates are payload bytes per second. */
interface ClusterMeasurement {
  /** ISO 8601. */
  readonly at: string;
  readonly replicas: number;
  readonly recordBytes: number;
  /** One producer to one partition. The limit may be the client's or the network's. */
  readonly produceBytesPerSecond: number;
  /** One consumer from that partition. */
  readonly fetchBytesPerSecond: number;
}

export interface Calibration {
  /** The factor on the fitted CPU costs. */
  readonly scale: number;
  /** The cores that the measured load needed. */
  readonly cores: number;
  /** Such as "the load test of test-cluster:9092". */
  readonly source: string;
}

/** The name of the payload if the user gave no records. */
export const SAMPLE_RECORDS = 'flight records from vega-datasets';

export interface Constants {
  /** The broker that was measured, such as `Apache Kafka 4.3.1`. */
  readonly system: string;
  readonly machine: Machine;
  /** ISO 8601. */
  readonly at: string;
  readonly command: string;
  readonly method: string;
  readonly payload: string;
  readonly recordBytes: number;
  /** The share of the machine's CPUs that other programs used during the measurement. */
  readonly backgroundLoad: number;
  readonly plaintext: CpuCosts;
  readonly tls: CpuCosts;
  readonly codecs: Readonly<Record<Compression, CodecCosts>>;
  /** Set if the disk ratios were measured on a user's cluster. The CPU costs are then the recorded ones. */
  readonly cluster?: ClusterMeasurement | undefined;
  /** Set if the CPU costs were scaled to the user's cluster. It then replaces `plaintext` and `tls`. */
  readonly calibration?: Calibration | undefined;
}
