/** Converts topics into the demand on the whole cluster. Only `demandOn` depends on the number of brokers. */

import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { cpuScaleOf, limitCoresOf } from '../cpu/limit/limit-model.ts';
import { coresSavedByCombining, cpuOfTopic } from '../cpu/usage/usage-model.ts';
import type { Constants } from './constants.ts';
import type { Hardware, Question, TopicLoad } from './question.ts';

/** Rates of log bytes, summed over all brokers. */
interface Traffic {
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
  /** Read and written by the log cleaner. */
  readonly compaction: number;
  /** Produce requests per second, while the brokers have spare CPU. */
  readonly requests: number;
  /** Per second, if each append completed one fetch of every follower. */
  readonly followerFetches: number;
  /** What the brokers need to keep up within the latency goal. */
  readonly cores: number;
  /** What they use if they have more, without what idle brokers use. */
  readonly usedCores: number;
}

export interface TopicDemand {
  readonly topic: TopicLoad;
  readonly diskRatio: number;
  readonly partitionsByWrites: number;
  /** Consumers per group, if each had an equal share. `groupOf` assigns whole partitions. */
  readonly consumers: number;
  readonly partitionsBySize: number;
  /** The partitions per broker that put a replica on each of its disks. */
  readonly partitionsByDisks: number;
  /** The given count, or the fewest that the load needs. `partitionsOf` adapts it to the number of brokers. */
  readonly partitions: number;
  /** One copy of the data that the topic retains on the brokers. */
  readonly localBytes: number;
  /** Whether the topic is so large a part of the load that every broker must carry an equal share of it. */
  readonly isMajor: boolean;
  /** Set by `demandOn` if rounding `partitions` up would exceed the brokers' partition limit. */
  readonly isUnrounded?: boolean;
}

/**
 * `demandOf` leaves out what depends on the brokers: `cores`, the requests of keyed topics, combined fetches, and the
 * `expiredBytes` of partitions that are added by rounding up. The demand from `demandOn` is complete.
 */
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
  /** The highest `min.insync.replicas`. */
  readonly minInSyncReplicas: number;
  /** Set by `demandOn`. */
  readonly spreadFrom?: Demand;
}

/** Kafka's default `segment.ms`. */
export const SEGMENT_SECONDS = 7 * DAY_SECONDS;
/** With the default `min.cleanable.dirty.ratio` of 0.5, a log reaches twice its compacted size before it is cleaned. */
const DIRTY_FACTOR = 2;
/** A cleaning then reads the new half, reads the whole log, and writes the compacted half. */
const CLEANER_BYTES_PER_BYTE = 4;

/** The largest share of a disk for one partition. Larger partitions are too coarse to balance the disks. */
export const PARTITION_DISK_SHARE = 0.1;
/** The share of the peak traffic or of the stored data from which a topic is major. */
const MAJOR_SHARE = 0.05;
/** The most that the busiest broker may lead of a major topic, relative to the average broker. */
const LEADER_SKEW_MAX = 1.25;

/** Rounds up, but not because of floating-point error. */
export function roundUp(value: number): number {
  return Math.ceil(value * (1 - 1e-12));
}

export function sumOfTopics(topics: readonly TopicDemand[], of: (each: TopicDemand) => number): number {
  let total = 0;
  for (const each of topics) total += of(each) * (each.topic.copies ?? 1);
  return total;
}

function minIsr(replicas: number): number {
  return Math.min(2, replicas);
}

export function minIsrOf({ minInSyncReplicas, replicas }: TopicLoad): number {
  return minInSyncReplicas ?? minIsr(replicas);
}

export function isTiered({ localRetentionSeconds, retentionSeconds }: TopicLoad): boolean {
  return localRetentionSeconds !== undefined && localRetentionSeconds < retentionSeconds;
}

/** Rounds a partition count up, so that the brokers lead equal shares and every disk has a replica. */
export function evenPartitions({ partitionsByDisks }: TopicDemand, partitions: number, brokers: number): number {
  return Math.max(Math.ceil(partitions / brokers), partitionsByDisks) * brokers;
}

export function isSkewed({ isMajor, localBytes, partitions }: TopicDemand, brokers: number): boolean {
  if (!isMajor || localBytes === 0) return false;
  return partitions < brokers || Math.ceil(partitions / brokers) > (partitions / brokers) * LEADER_SKEW_MAX;
}

export function leavesDisksIdle(each: TopicDemand, { hardware: { disks = 1 } }: Question, brokers: number): boolean {
  return disks > 1 && each.isMajor && each.localBytes > 0 && each.partitions * each.topic.replicas < brokers * disks;
}

/** Whether the count spreads well enough over the brokers and their disks without being rounded up. */
export function isBalanced(each: TopicDemand, question: Question, brokers: number): boolean {
  return !isSkewed(each, brokers) && !leavesDisksIdle(each, question, brokers);
}

/** Every broker leads the same number of partitions of a major topic. Small topics even each other out. */
export function partitionsOf(each: TopicDemand, brokers: number): number {
  const isRounded = each.isMajor && each.topic.partitions === undefined && !each.isUnrounded;
  return isRounded ? evenPartitions(each, each.partitions, brokers) : each.partitions;
}

/** Without compression, the overhead is a fixed number of bytes per record. */
function diskRatioOf(topic: TopicLoad, constants: Constants): number {
  const { diskRatio, compression, compressionRatio, recordBytes } = topic;
  if (diskRatio !== undefined) return diskRatio;
  if (compressionRatio !== undefined) return 1 / compressionRatio;
  const measured = constants.codecs[compression].diskRatio.median;
  // A ratio below 1 without compression means that the brokers compress.
  if (compression !== 'none' || measured < 1) return measured;
  return 1 + ((measured - 1) * (constants.cluster ?? constants).recordBytes) / recordBytes;
}

/** Returns one copy of what the topic keeps of `seconds` of traffic. */
function keptBytes(topic: TopicLoad, diskRatio: number, seconds: number): number {
  const { retentionBytes = Infinity, partitions = 1, compactedBytes = Infinity } = topic;
  const limit = Math.min(retentionBytes * partitions, compactedBytes * diskRatio * DIRTY_FACTOR);
  return Math.min(topic.bytesPerSecond * diskRatio * seconds, limit);
}

export function bytesPerDisk({ diskBytes, disks = 1 }: Hardware): number {
  return diskBytes / disks;
}

/** The consumers of one group that the peak keeps fully busy. Zero without a processing time. */
export function busyConsumersOf({ bytesPerSecond, peakFactor, recordBytes, consumerMsPerRecord }: TopicLoad): number {
  return (((bytesPerSecond * peakFactor) / recordBytes) * (consumerMsPerRecord ?? 0)) / 1000;
}

function partitionsByDisksOf({ replicas }: TopicLoad, { hardware }: Question): number {
  return Math.ceil((hardware.disks ?? 1) / replicas);
}

function partitionsBySizeOf(localBytes: number, { hardware }: Question): number {
  return Math.max(1, roundUp(localBytes / (bytesPerDisk(hardware) * PARTITION_DISK_SHARE)));
}

function partitionsNeeded(topic: TopicLoad, byWrites: number, bySize: number, consumers: number): number {
  return topic.partitions ?? Math.max(byWrites, bySize, topic.consumerGroups === 0 ? 1 : consumers);
}

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

function topicDemand(topic: TopicLoad, question: Question): Mutable<TopicDemand> {
  const { targetUtilization, partitionBytesPerSecond } = question;
  const diskRatio = diskRatioOf(topic, question.constants);
  const peak = topic.bytesPerSecond * topic.peakFactor;
  const partitionsByWrites = Math.max(1, roundUp((peak * diskRatio) / (partitionBytesPerSecond * targetUtilization)));
  const busyConsumers = busyConsumersOf(topic);
  const consumers =
    topic.consumerMsPerRecord === null ? partitionsByWrites : Math.max(1, roundUp(busyConsumers / targetUtilization));
  const { retentionSeconds, localRetentionSeconds = retentionSeconds, logBytes = 0, compactedBytes = 0 } = topic;
  const kept = keptBytes(topic, diskRatio, Math.min(retentionSeconds, localRetentionSeconds));
  // Without a time limit, a compacted topic keeps every key, however little traffic it has.
  const localBytes = Math.max(logBytes, kept, topic.isUnlimited ? compactedBytes * diskRatio : 0);
  const partitionsBySize = partitionsBySizeOf(localBytes, question);
  const partitions = partitionsNeeded(topic, partitionsByWrites, partitionsBySize, consumers);
  const partitionsByDisks = partitionsByDisksOf(topic, question);
  return {
    topic,
    diskRatio,
    partitionsByWrites,
    consumers,
    partitionsBySize,
    partitionsByDisks,
    partitions,
    localBytes,
    isMajor: false,
  };
}

/** The busiest topic is always major, so that every broker leads a partition. */
function topicDemands(question: Question): TopicDemand[] {
  const topics = question.topics.map((topic) => topicDemand(topic, question));
  const traffic = ({ topic, diskRatio }: TopicDemand): number =>
    topic.bytesPerSecond * topic.peakFactor * diskRatio * (topic.replicas + topic.consumerGroups);
  const stored = ({ topic, localBytes }: TopicDemand): number => localBytes * topic.replicas;
  for (const share of [traffic, stored]) {
    // The tolerance keeps a share that is exactly at the threshold on the same side when the load is scaled.
    const threshold = sumOfTopics(topics, share) * MAJOR_SHARE * (1 - 1e-9);
    for (const each of topics) each.isMajor ||= share(each) > threshold;
  }
  if (topics.length > 0) topics.reduce((best, each) => (traffic(each) > traffic(best) ? each : best)).isMajor = true;
  return topics;
}

function trafficOf(topics: readonly TopicDemand[], question: Question, isPeak: boolean): Traffic {
  const { zones, fetchFromFollower } = question;
  const total: Mutable<Traffic> = {
    ...{ ingress: 0, writes: 0, reads: 0, oneGroupReads: 0, outbound: 0 },
    ...{ crossZone: 0, crossZoneReplication: 0, compaction: 0 },
    ...{ requests: 0, followerFetches: 0, cores: 0, usedCores: 0 },
  };
  const elsewhere = (zones - 1) / zones;
  const scale = cpuScaleOf(question);
  for (const each of topics) {
    const { topic, diskRatio } = each;
    const { replicas, consumerGroups, copies = 1 } = topic;
    const rate = copies * topic.bytesPerSecond * (isPeak ? topic.peakFactor : 1) * diskRatio;
    // Rack-aware placement assigns the replicas to the zones in turn, starting at the leader's.
    const remoteFollowers = replicas - Math.ceil(replicas / zones);
    const withoutReplica = fetchFromFollower ? Math.max(0, zones - replicas) / zones : elsewhere;
    total.ingress += rate;
    total.writes += rate * replicas;
    total.reads += rate * consumerGroups;
    total.oneGroupReads += rate * Math.min(1, consumerGroups);
    total.outbound += rate * (replicas - 1 + consumerGroups + (isTiered(topic) ? 1 : 0));
    total.crossZone += rate * (elsewhere + remoteFollowers + withoutReplica * consumerGroups);
    total.crossZoneReplication += rate * remoteFollowers;
    // The cleaner works in the background, so it follows the average load.
    if (topic.compactedBytes !== undefined)
      total.compaction += copies * topic.bytesPerSecond * diskRatio * replicas * CLEANER_BYTES_PER_BYTE;
    if (topic.isKeyed) continue;
    const { requests, followerFetches, cores } = cpuOfTopic(each, question.tls, isPeak, 1);
    total.followerFetches += followerFetches;
    total.requests += requests;
    total.usedCores += cores * scale;
  }
  return total;
}

function expiredBytesOf(topics: readonly TopicDemand[], question: Question, brokers: number): number {
  return sumOfTopics(topics, (each) => {
    const { bytesPerSecond, replicas, segmentBytes = question.segmentBytes } = each.topic;
    const written = bytesPerSecond * each.diskRatio * SEGMENT_SECONDS;
    return Math.min(partitionsOf(each, brokers) * segmentBytes, written) * replicas;
  });
}

export function demandOf(question: Question): Demand {
  const topics = topicDemands(question);
  return {
    topics,
    average: trafficOf(topics, question, false),
    peak: trafficOf(topics, question, true),
    retainedBytes: sumOfTopics(topics, (each) => each.localBytes * each.topic.replicas),
    expiredBytes: expiredBytesOf(topics, question, 1),
    // Tiered storage holds one copy of every closed segment, also of those that are still on the brokers.
    tieredBytes: sumOfTopics(topics, ({ topic, diskRatio }) =>
      isTiered(topic) ? keptBytes(topic, diskRatio, topic.retentionSeconds) : 0,
    ),
    replicas: topics.reduce((most, { topic }) => Math.max(most, topic.replicas), 1),
    minInSyncReplicas: topics.reduce((most, { topic }) => Math.max(most, minIsrOf(topic)), 1),
  };
}

/** Equals `demandOf(question)` if only the hardware differs from that of `demand`, and is much faster. */
export function demandWithDisk(demand: Demand, question: Question): Demand {
  const topics = demand.topics.map((each) => {
    const partitionsBySize = partitionsBySizeOf(each.localBytes, question);
    const partitionsByDisks = partitionsByDisksOf(each.topic, question);
    if (partitionsBySize === each.partitionsBySize && partitionsByDisks === each.partitionsByDisks) return each;
    const partitions = partitionsNeeded(each.topic, each.partitionsByWrites, partitionsBySize, each.consumers);
    return { ...each, partitionsBySize, partitionsByDisks, partitions };
  });
  if (topics.every((each, i) => each === demand.topics[i])) return demand;
  return { ...demand, topics, expiredBytes: expiredBytesOf(topics, question, 1) };
}

export interface Spread extends Demand {
  readonly partitionReplicas: number;
}

const spreads = new WeakMap<Demand, Map<string, Spread>>();

/** Completes the demand for a cluster in which `survivors` of the `brokers` carry the peak. */
export function demandOn(question: Question, given: Demand, brokers: number, survivors: number): Spread {
  const demand = given.spreadFrom ?? given;
  const known = spreads.get(demand) ?? spreads.set(demand, new Map()).get(demand)!;
  const key = `${brokers} ${survivors} ${question.hardware.partitionsMax}`;
  if (known.has(key)) return known.get(key)!;
  const keyed = demand.topics.filter(({ topic }) => topic.isKeyed);
  const scale = cpuScaleOf(question);
  const onLeaders = (traffic: Traffic, isPeak: boolean, leaders: number): Traffic => {
    let { requests, followerFetches, usedCores } = traffic;
    for (const each of keyed) {
      const cpu = cpuOfTopic(each, question.tls, isPeak, leaders);
      requests += cpu.requests;
      followerFetches += cpu.followerFetches;
      usedCores += cpu.cores * scale;
    }
    usedCores -= coresSavedByCombining(question, followerFetches, leaders);
    const cores = sumOfTopics(demand.topics, (each) => limitCoresOf(each, question, isPeak, leaders)) * scale;
    return { ...traffic, requests, followerFetches, cores, usedCores };
  };
  const replicasOf = (all: readonly TopicDemand[]): number =>
    sumOfTopics(all, (each) => partitionsOf(each, brokers) * each.topic.replicas);
  const rounded = replicasOf(demand.topics);
  // A perfectly even spread is not worth more brokers or larger ones.
  const topics =
    rounded <= brokers * question.hardware.partitionsMax
      ? demand.topics
      : demand.topics.map((each) =>
          each.isMajor && isBalanced(each, question, brokers) ? { ...each, isUnrounded: true } : each,
        );
  let average: Traffic | undefined;
  // The constraints need only the peak, so a search saves half of its time.
  const spread = {
    ...demand,
    topics,
    get average(): Traffic {
      average ??= onLeaders(demand.average, false, brokers);
      return average;
    },
    peak: onLeaders(demand.peak, true, survivors),
    expiredBytes: expiredBytesOf(topics, question, brokers),
    partitionReplicas: topics === demand.topics ? rounded : replicasOf(topics),
    spreadFrom: demand,
  };
  known.set(key, spread);
  return spread;
}
