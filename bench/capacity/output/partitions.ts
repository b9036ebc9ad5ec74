/** What the first lines of a plan say about partitions and consumers. */

import { sum } from '@mqlab/core/support/lists.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import { en } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { partitionsOf } from '../model/demand.ts';
import type { TopicLoad } from '../model/question.ts';
import { groupOf } from '../model/recovery.ts';
import { count } from '../model/words.ts';
import type { Answer, Outcome } from '../result.ts';

const TOPICS_LISTED_MAX = 10;

export function lacksPartitions({ plan }: Outcome): boolean {
  return plan.topicConstraints.some(({ holds }) => !holds);
}

/** Returns the topics whose partition count should change, as they should be. */
export function advisedTopics({ question, repartitioned }: Answer): TopicLoad[] {
  return repartitioned?.question.topics.filter((each, i) => each.partitions !== question.topics[i]!.partitions) ?? [];
}

/** Starts a sentence with the flags that set the advised count, or the counts by topic. */
export function advisedText(answer: Answer): Bilingual {
  const topics = advisedTopics(answer);
  const { name, partitions, retentionBytes } = topics[0]!;
  if (answer.question.topics.length === 1 && name === 'topic') {
    const flags = `--partitions ${partitions}${retentionBytes === undefined ? '' : ` --retention-bytes ${retentionBytes / 1e6}MB`}`;
    return en`With ${flags}`.zh`改用${flags}`;
  }
  const listed = topics.slice(0, TOPICS_LISTED_MAX).map((each) => {
    const limit = each.retentionBytes === undefined ? '' : ` retention.bytes=${each.retentionBytes}`;
    return `${each.name} ${each.partitions}${limit}`;
  });
  const rest = formatNumber(topics.length - listed.length);
  const more = topics.length > listed.length && en` and ${rest} more in --json`.zh`，另有${rest}个见 --json`;
  return en`With more partitions (${listed.join(', ')}${more})`.zh`扩分区（${listed.join(', ')}${more}）后`;
}

/** Returns null unless a topic has a processing time. */
export function consumersText({ question, plan: { demand, brokers } }: Outcome): Bilingual | null {
  const groups = demand.topics
    .filter(({ topic }) => topic.consumerGroups > 0 && topic.consumerMsPerRecord !== null)
    .map((each) => ({ each, ...groupOf(each, question, brokers) }));
  if (groups.length === 0) return null;
  const { each, consumers } = groups.reduce((most, group) => (group.consumers > most.consumers ? group : most));
  const whose = demand.topics.length > 1 && en` of ${each.topic.name}`.zh`${each.topic.name}的`;
  const rest = sum(groups, (group) => group.consumers) - consumers;
  const others =
    rest > 0 &&
    en` The other topics need ${count(rest, 'consumer')} together.`.zh`其余主题合计需要${count(rest, 'consumer')}。`;
  const [group, partitions] = [count(consumers, 'consumer'), count(partitionsOf(each, brokers), 'partition')];
  return en`Each group${whose} needs ${group}, on ${partitions}.${others}`
    .zh`${whose}每个消费者组需要${group}，对应${partitions}。${others}`;
}
