/** What the first lines of a plan say about partitions and consumers. */
import { partitionsOf, sum } from '@mqlab/bench/capacity/model/demand.ts';
import type { TopicLoad } from '@mqlab/bench/capacity/model/question.ts';
import { groupOf } from '@mqlab/bench/capacity/model/recovery.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import type { Answer, Outcome } from '../result.ts';
import { counted } from '../text.ts';

const TOPICS_LISTED_MAX = 10;

export function lacksPartitions({ plan }: Outcome): boolean {
  return plan.topicConstraints.some(({ holds }) => !holds);
}

/** Returns the topics whose partition count should change, as they should be. */
export function advisedTopics({ question, repartitioned }: Answer): TopicLoad[] {
  return repartitioned?.question.topics.filter((each, i) => each.partitions !== question.topics[i]!.partitions) ?? [];
}

/** The flags that set the advised count, or the counts by topic. */
export function advisedText(answer: Answer): string {
  const topics = advisedTopics(answer);
  const { name, partitions, retentionBytes } = topics[0]!;
  if (answer.question.topics.length === 1 && name === 'topic')
    return `--partitions ${partitions}${retentionBytes === undefined ? '' : ` --retention-bytes ${retentionBytes / 1e6}MB`}`;
  const listed = topics.slice(0, TOPICS_LISTED_MAX).map((each) => {
    const limit = each.retentionBytes === undefined ? '' : ` retention.bytes=${each.retentionBytes}`;
    return `${each.name} ${each.partitions}${limit}`;
  });
  const more =
    topics.length > listed.length ? ` and ${formatNumber(topics.length - listed.length)} more in --json` : '';
  return `more partitions (${listed.join(', ')}${more})`;
}

/** Returns null unless a topic has a processing time. */
export function consumersText({ question, plan: { demand, brokers } }: Outcome): string | null {
  const groups = demand.topics
    .filter(({ topic }) => topic.consumerGroups > 0 && topic.consumerMsPerRecord !== null)
    .map((each) => ({ each, ...groupOf(each, question, brokers) }));
  if (groups.length === 0) return null;
  const { each, consumers } = groups.reduce((most, group) => (group.consumers > most.consumers ? group : most));
  const whose = demand.topics.length > 1 ? ` of ${each.topic.name}` : '';
  const rest = sum(groups, (group) => group.consumers) - consumers;
  const others = rest > 0 ? ` The other topics need ${counted(rest, 'consumer')} together.` : '';
  return `Each group${whose} needs ${counted(consumers, 'consumer')}, on ${counted(partitionsOf(each, brokers), 'partition')}.${others}`;
}
