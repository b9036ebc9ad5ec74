/** The Chinese sentences for what happens in Kafka. */
import { spaced as t } from '../../phrases/spaced.ts';
import { all, resultOf } from '../../phrases/zh.ts';
import type { EN } from './story.en.ts';

const commitOf = (offset: number, partition: string, group: string | undefined): string =>
  t`${partition}的 offset ${offset}${group === undefined ? '' : `（消费者组 ${group}）`}`;

export const ZH: typeof EN = {
  stored: (ids, partition, offsets) => [
    t`${all(ids)}被再次写入${partition}（offset ${offsets.join('、')}）。`,
    '消息重复写入',
  ],
  fetched: (who, ids, partition, offsets) => [
    t`${who}从${partition}拉取到${all(ids)}（offset ${offsets.join('、')}）。`,
    t`拉取${ids.join('、')}`,
  ],
  resumed: (who, partition, offset) => [t`${who}从 offset ${offset}开始消费${partition}。`, `从 offset ${offset} 开始`],
  committed: (who, offset, partition, group) => [
    t`${who}提交了${commitOf(offset, partition, group)}。`,
    `提交 offset ${offset}`,
  ],
  committedLate: (offset, partition, group) => [
    t`broker 保存了它此前发出的提交：${commitOf(offset, partition, group)}。`,
    `提交 offset ${offset}`,
  ],
  published: (who, ids, topic, outcome) => [
    t`${who}把${all(ids)}发送到 topic ${topic}${resultOf(outcome)}。`,
    t`发送${ids.join('、')}`,
  ],
};
