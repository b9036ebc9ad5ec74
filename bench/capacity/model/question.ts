/** The inputs of the capacity model. Sizes are in bytes, rates in bytes per second and times in seconds. */
import type { Compression, Constants } from './constants.ts';

export interface TopicLoad {
  readonly name: string;
  /** The average rate of payload, before compression. */
  readonly bytesPerSecond: number;
  readonly recordBytes: number;
  /** The peak rate divided by the average. */
  readonly peakFactor: number;
  readonly replicas: number;
  /** `min.insync.replicas`, at most `replicas`. Default: 2, or 1 with one replica. */
  readonly minInSyncReplicas?: number | undefined;
  readonly retentionSeconds: number;
  /** With tiered storage, how long data stays on the brokers. */
  readonly localRetentionSeconds?: number | undefined;
  /** Consumer groups that each read every record. */
  readonly consumerGroups: number;
  readonly consumerMsPerRecord: number | null;
  readonly compression: Compression;
  /** Payload bytes per log byte, if the user knows it. It replaces the measured ratio of the compression type. */
  readonly compressionRatio?: number | undefined;
  /** Default: as many as the load needs. */
  readonly partitions?: number | undefined;
  /** Log bytes per payload byte. Default: the measured ratio of the compression type. */
  readonly diskRatio?: number | undefined;
  /** The current size of one replica of an existing topic. The plan never assumes less. */
  readonly logBytes?: number | undefined;
  /** `retention.bytes`, which applies to each partition. It needs `partitions`. */
  readonly retentionBytes?: number | undefined;
  /** The `segment.bytes` of an existing topic. Default: that of the policy. */
  readonly segmentBytes?: number | undefined;
  /** Whether the topic has no time limit. `retentionSeconds` is then the time that the plan covers. */
  readonly isUnlimited?: boolean | undefined;
  /** For a compacted topic, the payload of the latest record of every key. */
  readonly compactedBytes?: number | undefined;
  /** Producer instances, their `batch.size` and their `linger.ms`. Default: `DEFAULT_BATCHING`. */
  readonly producers?: number | undefined;
  readonly batchBytes?: number | undefined;
  readonly lingerMs?: number | undefined;
  /** Keys spread a producer's records over all partitions, which makes batches smaller. Default: false. */
  readonly isKeyed?: boolean | undefined;
  /** In a sample of a workload, the equal topics that this one stands for. Only broker counts and costs use it. */
  readonly copies?: number | undefined;
}

/** One broker. */
export interface Hardware {
  readonly name: string;
  readonly cores: number;
  readonly memoryBytes: number;
  /** The size and the throughput of all its disks together. */
  readonly diskBytes: number;
  readonly diskBytesPerSecond: number;
  /** Equal disks with one log directory each (JBOD). A partition replica is stored on one of them. Default: 1. */
  readonly disks?: number | undefined;
  /** In each direction. */
  readonly networkBytesPerSecond: number;
  /** Partition replicas, leaders and followers. */
  readonly partitionsMax: number;
  /** Without the disk. Null if unknown. */
  readonly dollarsPerHour: number | null;
  /** Whether replication between zones is free of charge, as on Amazon MSK. Default: false. */
  readonly freeReplication?: boolean;
  /** The provider whose limits apply. A custom machine has none. */
  readonly provider?: string | undefined;
  /** What the instance can move to and from a volume, however fast that is. */
  readonly diskBytesPerSecondMax?: number | undefined;
  /** Set if the volume has more throughput than its price per GiB includes. */
  readonly provisionedBytesPerSecond?: number | undefined;
  readonly throughputDollarsPerMonth?: number | undefined;
  /** Whether the disk is part of the instance and of its price. */
  readonly hasLocalDisk?: boolean | undefined;
  /** Whether the optimizer leaves this type out, unless it is the only one. */
  readonly isNamedOnly?: boolean | undefined;
  /** For a burstable type, the share of its cores that it sustains without CPU credits. */
  readonly cpuBaseline?: number | undefined;
  readonly lacksTieredStorage?: boolean | undefined;
  /** The clients' traffic that the provider rates a broker for. It replaces the limits of disk, network and CPU. */
  readonly rated?: { readonly ingress: number; readonly egress: number } | undefined;
}

/** In US dollars. */
export interface Prices {
  /** Null if unknown. */
  readonly diskPerGibMonth: number | null;
  readonly tieredPerGibMonth: number;
  /** The sum of the sender's and the receiver's charge. */
  readonly crossZonePerGib: number;
  /** Per GiB that producers write. Default: 0. */
  readonly ingressPerGib?: number;
  /** One dedicated controller. Default: 0. */
  readonly controllerPerHour?: number;
}

export interface Policy {
  readonly zones: number;
  /** The failure that the cluster must survive at peak: a number of brokers, or one zone. */
  readonly tolerate: number | 'zone';
  /** The highest utilization of CPU, network and disk throughput, from 0 to 1. */
  readonly targetUtilization: number;
  /** The highest share of a disk that holds data. */
  readonly diskFill: number;
  readonly fetchFromFollower: boolean;
  readonly tls: boolean;
  /** How far one consumer group may lag. Reads that the page cache does not cover go to disk. */
  readonly lagSeconds: number;
  /** The consumer outage whose backlog must be drained. */
  readonly outageSeconds: number;
  readonly segmentBytes: number;
  /** The share of the link speed that carries log bytes. The rest is headers, acknowledgements and requests. */
  readonly linkEfficiency: number;
  /** The throughput of one partition. The target utilization applies to it too. */
  readonly partitionBytesPerSecond: number;
  /** The goal for the 99th percentile of the produce latency at peak. Default: `P99_MS_DEFAULT`. */
  readonly p99Ms?: number | undefined;
}

export interface Question extends Policy {
  readonly topics: readonly TopicLoad[];
  readonly hardware: Hardware;
  readonly prices: Prices;
  readonly constants: Constants;
}

export const DEFAULT_POLICY: Policy = {
  zones: 1,
  tolerate: 1,
  targetUtilization: 0.6,
  diskFill: 0.7,
  fetchFromFollower: false,
  tls: false,
  lagSeconds: 300,
  outageSeconds: 3600,
  segmentBytes: 2 ** 30,
  linkEfficiency: 0.9,
  partitionBytesPerSecond: 10e6,
};

/** Returns the same question with every topic's traffic and data multiplied by `factor`. */
export function scaled(question: Question, factor: number): Question {
  const topics = question.topics.map((topic) => ({
    ...topic,
    bytesPerSecond: topic.bytesPerSecond * factor,
    logBytes: (topic.logBytes ?? 0) * factor,
    compactedBytes: topic.compactedBytes === undefined ? undefined : topic.compactedBytes * factor,
  }));
  return { ...question, topics };
}
