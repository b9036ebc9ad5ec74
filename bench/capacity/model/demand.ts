/** Converts topics into the demand on the whole cluster. Nothing here depends on the number of brokers. */
import type { Constants } from './constants.ts';
import type { Question, TopicLoad } from './question.ts';

/** Rates of log bytes, summed over all brokers. */
export interface Traffic {
  /** From producers, after compression. */
  readonly ingress: number;
  /** Appended to all replicas. This is also the inbound network traffic. */
  readonly writes: number;
  /** Sent to consumers. */
  readonly reads: number;
  /** Sent to one consumer group of each topic that has any. */
  readonly oneGroupReads: number;
  /** Sent to followers, consumers and tiered storage. */
  readonly outbound: number;
  readonly crossZone: number;
  /** The part of `crossZone` that goes to followers. */
  readonly crossZoneReplication: number;
  readonly cores: number;
}

export interface TopicDemand {
  readonly topic: TopicLoad;
  readonly diskRatio: number;
  readonly partitionsByWrites: number;
  /** Consumers per group. */
  readonly consumers: number;
  readonly partitionsBySize: number;
  /** The given count, or the fewest that the load needs. `partitionsOf` adapts it to the number of brokers. */
  readonly partitions: number;
  /** One copy of the data that the topic retains on the brokers. */
  readonly localBytes: number;
  /** Whether the topic is so large a part of the load that every broker must carry an equal share of it. */
  readonly isMajor: boolean;
}

export interface Demand {
  readonly topics: readonly TopicDemand[];
  readonly average: Traffic;
  /** Assumes that all topics peak at the same time. */
  readonly peak: Traffic;
  /** On the brokers' disks, all replicas. */
  readonly retainedBytes: number;
  /** Retention deletes whole segments, so each replica holds up to one more. */
  readonly expiredBytes: number;
  readonly tieredBytes: number;
  /** The highest replication factor. */
  readonly replicas: number;
}

/** Kafka's default `segment.ms`. */
const SEGMENT_SECONDS = 7 * 86_400;

/** The largest share of a disk for one partition. Larger partitions are too coarse to balance the disks. */
export const PARTITION_DISK_SHARE = 0.1;
/** The share of the peak traffic or of the stored data from which a topic is major. */
const MAJOR_SHARE = 0.05;

/** Rounds up, but not because of floating-point error. */
export function roundUp(value: number): number {
  return Math.ceil(value * (1 - 1e-12));
}

export function sum<T>(items: readonly T[], of: (item: T) => number): number {
  return items.reduce((total, item) => total + of(item), 0);
}

/** Without compression, the overhead is a fixed number of bytes per record. */
function diskRatioOf(
  { diskRatio, compression, compressionRatio, recordBytes }: TopicLoad,
  constants: Constants,
): number {
  if (diskRatio !== undefined) return diskRatio;
  if (compressionRatio !== undefined) return 1 / compressionRatio;
  const measured = constants.codecs[compression].diskRatio.median;
  // A ratio below 1 without compression means that the brokers compress.
  if (compression !== 'none' || measured < 1) return measured;
  return 1 + ((measured - 1) * (constants.cluster ?? constants).recordBytes) / recordBytes;
}

function topicDemand(topic: TopicLoad, question: Question): Omit<TopicDemand, 'isMajor'> {
  const diskRatio = diskRatioOf(topic, question.constants);
  const peak = topic.bytesPerSecond * topic.peakFactor;
  const partitionsByWrites = Math.max(1, roundUp((peak * diskRatio) / question.partitionBytesPerSecond));
  const busyConsumers = ((peak / topic.recordBytes) * (topic.consumerMsPerRecord ?? 0)) / 1000;
  const consumers =
    topic.consumerMsPerRecord === null
      ? partitionsByWrites
      : Math.max(1, roundUp(busyConsumers / question.targetUtilization));
  const { retentionSeconds, localRetentionSeconds = retentionSeconds, logBytes = 0 } = topic;
  const seconds = Math.min(retentionSeconds, localRetentionSeconds);
  const localBytes = Math.max(logBytes, topic.bytesPerSecond * diskRatio * seconds);
  const partitionsBySize = Math.max(1, roundUp(localBytes / (question.hardware.diskBytes * PARTITION_DISK_SHARE)));
  const needed = Math.max(partitionsByWrites, partitionsBySize, topic.consumerGroups === 0 ? 1 : consumers);
  const partitions = topic.partitions ?? needed;
  return { topic, diskRatio, partitionsByWrites, consumers, partitionsBySize, partitions, localBytes };
}

/** The busiest topic is always major, so that every broker leads a partition. */
function topicDemands(question: Question): TopicDemand[] {
  const topics = question.topics.map((topic) => topicDemand(topic, question));
  const traffic = topics.map(
    ({ topic, diskRatio }) =>
      topic.bytesPerSecond * topic.peakFactor * diskRatio * (topic.replicas + topic.consumerGroups),
  );
  const stored = topics.map(({ topic, localBytes }) => localBytes * topic.replicas);
  const large = (values: readonly number[]): boolean[] => {
    // The tolerance keeps a share that is exactly at the threshold on the same side when the load is scaled.
    const threshold = sum(values, (value) => value) * MAJOR_SHARE * (1 - 1e-9);
    return values.map((value) => value > threshold);
  };
  const [byTraffic, bySize] = [large(traffic), large(stored)];
  const busiest = traffic.reduce((best, value, i) => (value > traffic[best]! ? i : best), 0);
  return topics.map((each, i) => ({ ...each, isMajor: i === busiest || byTraffic[i]! || bySize[i]! }));
}

function trafficOf(topics: readonly TopicDemand[], question: Question, isPeak: boolean): Traffic {
  const { constants, zones, tls, fetchFromFollower } = question;
  const costs = tls ? constants.tls : constants.plaintext;
  const total = (perLogByte: (topic: TopicLoad, diskRatio: number) => number): number =>
    sum(topics, ({ topic, diskRatio }) => {
      return topic.bytesPerSecond * (isPeak ? topic.peakFactor : 1) * diskRatio * perLogByte(topic, diskRatio);
    });
  const produceCost = ({ compression }: TopicLoad, diskRatio: number): number =>
    compression === 'none'
      ? costs.produce.median
      : constants.codecs[compression].produce.median / diskRatio +
        Math.max(0, costs.produce.median - constants.plaintext.produce.median);
  const elsewhere = (zones - 1) / zones;
  // Rack-aware placement assigns the replicas to the zones in turn, starting at the leader's.
  const remoteFollowers = (replicas: number): number => replicas - Math.ceil(replicas / zones);
  return {
    ingress: total(() => 1),
    writes: total(({ replicas }) => replicas),
    reads: total(({ consumerGroups }) => consumerGroups),
    oneGroupReads: total(({ consumerGroups }) => Math.min(1, consumerGroups)),
    outbound: total((topic) => topic.replicas - 1 + topic.consumerGroups + (isTiered(topic) ? 1 : 0)),
    crossZone: total(({ replicas, consumerGroups }) => {
      const withoutReplica = fetchFromFollower ? Math.max(0, zones - replicas) / zones : elsewhere;
      return elsewhere + remoteFollowers(replicas) + withoutReplica * consumerGroups;
    }),
    crossZoneReplication: total(({ replicas }) => remoteFollowers(replicas)),
    cores:
      total(
        (topic, diskRatio) =>
          produceCost(topic, diskRatio) +
          (topic.replicas - 1) * costs.replication.median +
          topic.consumerGroups * costs.fetch.median,
      ) / 1e9,
  };
}

export function isTiered({ localRetentionSeconds, retentionSeconds }: TopicLoad): boolean {
  return localRetentionSeconds !== undefined && localRetentionSeconds < retentionSeconds;
}

export function demandOf(question: Question): Demand {
  const topics = topicDemands(question);
  const rate = ({ topic, diskRatio }: TopicDemand): number => topic.bytesPerSecond * diskRatio;
  return {
    topics,
    average: trafficOf(topics, question, false),
    peak: trafficOf(topics, question, true),
    retainedBytes: sum(topics, (each) => each.localBytes * each.topic.replicas),
    expiredBytes: sum(
      topics,
      (each) => Math.min(each.partitions * question.segmentBytes, rate(each) * SEGMENT_SECONDS) * each.topic.replicas,
    ),
    // Tiered storage holds one copy of every closed segment, also of those that are still on the brokers.
    tieredBytes: sum(topics, (each) => (isTiered(each.topic) ? rate(each) * each.topic.retentionSeconds : 0)),
    replicas: topics.reduce((most, { topic }) => Math.max(most, topic.replicas), 1),
  };
}
