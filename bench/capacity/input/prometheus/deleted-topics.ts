/**
 * Folds the topics that were deleted in the period into those that replaced them.
 *
 * The model runs all topics at once, each with its own partitions and requests. Six topics that followed each other
 * would cost more than the one that existed at any time. Invariant: the total average rate does not change.
 */
import { sum } from '@mqlab/core/support/lists.ts';

/** `average` and `peak` are bytes or records per second. All averages but one cover the whole period. */
export interface TopicRates {
  readonly name: string;
  readonly isDeleted: boolean;
  readonly average: number;
  /** The average over the time that the topic existed. */
  readonly lifetimeAverage: number;
  readonly peak: number;
  readonly bytesOut: number | undefined;
  readonly messages: number | undefined;
}

const REMAINDER = 'deleted-topics';
/** A smaller share of the deleted topics' traffic is the effect of window boundaries. */
const REMAINDER_SHARE_MIN = 0.05;

function scaled(topic: TopicRates, average: number, peak: number): TopicRates {
  const factor = average / topic.average;
  const { bytesOut, messages } = topic;
  return { ...topic, average, peak, bytesOut: bytesOut && bytesOut * factor, messages: messages && messages * factor };
}

function merged(topics: readonly TopicRates[], clusterPeak: number): TopicRates {
  const total = (field: 'bytesOut' | 'messages'): number | undefined =>
    topics.some((each) => each[field] !== undefined) ? sum(topics, (each) => each[field] ?? 0) : undefined;
  const average = sum(topics, (each) => each.average);
  const peak = Math.min(
    clusterPeak,
    sum(topics, (each) => each.peak),
  );
  const [bytesOut, messages] = [total('bytesOut'), total('messages')];
  return { name: REMAINDER, isDeleted: true, average, lifetimeAverage: average, peak, bytesOut, messages };
}

/** A topic that was created in the period takes traffic up to its lifetime average. The rest becomes one topic. */
export function withoutDeleted(topics: readonly TopicRates[], clusterPeak: number): TopicRates[] {
  const existing = topics.filter((each) => !each.isDeleted);
  const deleted = merged(
    topics.filter((each) => each.isDeleted),
    clusterPeak,
  );
  if (deleted.average === 0) return existing.length === 0 ? [...topics] : existing;
  const shortfallOf = (each: TopicRates): number => Math.max(0, each.lifetimeAverage - each.average);
  const shortfall = sum(existing, shortfallOf);
  const unreplaced = 1 - shortfall / deleted.average;
  const rest = unreplaced < REMAINDER_SHARE_MIN ? 0 : unreplaced;
  const successors = existing.map((each) => {
    if (shortfallOf(each) === 0) return each;
    const share = ((1 - rest) * shortfallOf(each)) / shortfall;
    return scaled(each, each.average + share * deleted.average, each.peak + share * deleted.peak);
  });
  return rest === 0 ? successors : [...successors, scaled(deleted, rest * deleted.average, rest * deleted.peak)];
}
