/**
 * Finds the partition counts to advise instead of given ones.
 *
 * Invariant: a topic gets one count that removes all of its problems, and never a lower one, which Kafka cannot apply.
 */
import { holds } from './constraints.ts';
import { demandOf, evenPartitions, isBalanced, type TopicDemand } from './demand.ts';
import type { Question, TopicLoad } from './question.ts';
import type { ClusterPlan } from './size-cluster.ts';
import { topicHolds } from './topic-constraints.ts';

interface Planned {
  readonly question: Question;
  readonly plan: ClusterPlan;
}

const ROUNDS_MAX = 8;

function fewestPartitions(each: TopicDemand): number {
  const consumers = each.topic.consumerGroups > 0 ? each.consumers : 1;
  return Math.max(each.partitions, each.partitionsByWrites, each.partitionsBySize, consumers);
}

/** Returns a count that satisfies the topic's constraints, and balances these brokers and their disks. */
export function enoughPartitions(each: TopicDemand, brokers: number): number {
  return each.isMajor ? evenPartitions(each, fewestPartitions(each), brokers) : fewestPartitions(each);
}

/** `retention.bytes` applies to each partition, so it shrinks to keep the size of the topic, in whole MB. */
function withPartitions(topic: TopicLoad, partitions: number): TopicLoad {
  if (topic.retentionBytes === undefined) return { ...topic, partitions };
  const megabytes = Math.floor((topic.retentionBytes * topic.partitions!) / partitions / 1e6);
  return { ...topic, partitions, retentionBytes: Math.max(1, megabytes) * 1e6 };
}

function hasTooFew(each: TopicDemand, question: Question, brokers: number): boolean {
  if (each.topic.partitions === undefined) return false;
  const isUnbalanced = each.partitions < each.partitionsBySize || !isBalanced(each, question, brokers);
  return isUnbalanced || !topicHolds(question, each, brokers);
}

/**
 * Returns the plan with enough partitions, or null if the given counts are enough. More partitions can need other
 * brokers, which can need more partitions, so this plans again until both agree.
 *
 * @param replan Plans a question in the same way as the given one.
 */
export function repartition<Result extends Planned>(
  given: Planned,
  replan: (question: Question) => Result,
): Result | null {
  let result: Result | null = null;
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const { question, plan }: Planned = result ?? given;
    const { brokers } = plan;
    const topicsWith = (countOf: (each: TopicDemand) => number): TopicLoad[] =>
      plan.demand.topics.map((each) =>
        hasTooFew(each, question, brokers) ? withPartitions(each.topic, countOf(each)) : each.topic,
      );
    const even = { ...question, topics: topicsWith((each) => enoughPartitions(each, brokers)) };
    // As in a plan without given counts, rounding up must not cost brokers.
    const topics = holds('partitions', even, demandOf(even), brokers)
      ? even.topics
      : topicsWith((each) => {
          const partitions = fewestPartitions(each);
          return isBalanced({ ...each, partitions }, question, brokers) ? partitions : enoughPartitions(each, brokers);
        });
    if (topics.every(({ partitions }, i) => partitions === question.topics[i]!.partitions)) break;
    result = replan({ ...question, topics });
  }
  return result;
}
