import type { RequestName } from '../phrases/parts.ts';
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { FaultDefinition } from './plugin.ts';
import { note, noteFailure, requestName } from './steps.ts';

const LEADER_CHANGE = sentence('leader-change', {
  en: ({ request, acks }: { request: RequestName; acks: number }, c) => [
    `The partition got a new leader, and ${c.named(request)} ${acks === -1 ? 'got NOT_LEADER_OR_FOLLOWER' : `had acks=${acks}, and was lost with the old leader`}.`,
    'leader change',
  ],
  zh: ({ request, acks }, c) => [
    t`分区切换了 leader，${c.named(request)}${acks === -1 ? '返回 NOT_LEADER_OR_FOLLOWER' : `用的是 acks=${acks}，消息随旧 leader 一起丢失`}。`,
    'leader 切换',
  ],
});

export const leaderChange: FaultDefinition = {
  description: 'A partition gets a new leader. A write with acks=0 or acks=1 is lost with the old one.',
  details: 'Any other request gets `NOT_LEADER_OR_FOLLOWER`.',
  title: 'a change of the partition leader',
  titleZh: 'leader 切换',
  sentences: [LEADER_CHANGE],
  needs: ['partitions'],
  phase: 'no restart',
  cost: 1,
  picks: { rank: 20, count: 1 },
  points: ({ produces, isConsumer }) => [...produces, ...(isConsumer ? [{ point: 'Fetch#1' }] : [])],

  inject(moment) {
    const { acks = -1, channel } = moment.call;
    const fact = LEADER_CHANGE({ request: requestName(moment), acks });
    (channel === 'Produce' ? noteFailure : note)(moment, 'leader change', fact);
    return 'leader-change';
  },
};
