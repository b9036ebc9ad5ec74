/** One sentence for each kind of wait. `waits.ts` decides which one applies. */
import { wordsHook } from '@mqlab/reports/cluster-view/language-context.ts';
import { defineWords } from '@mqlab/reports/language/vocabulary.ts';
import type { Wait } from '../snapshot.ts';

type Parts = Readonly<Record<'who' | 'node' | 'partition' | 'orders', string>>;
type Words = { skip: string; waits: Record<Wait['kind'], (parts: Parts) => string> };

const en: Words = {
  skip: 'Skip ahead',
  waits: {
    controller: () => 'Waiting for the controller. Without it, no leader is elected and the ISR cannot change.',
    election: ({ partition }) =>
      `Waiting for a new leader of ${partition}. The controller elects one after broker.session.timeout.ms.`,
    offline: ({ partition }) => `Waiting for a replica in the ISR of ${partition}. No other replica may become leader.`,
    'isr-shrink': ({ who }) =>
      `Waiting for ${who} to drop out of the ISR (replica.lag.time.max.ms). Until then, the high watermark cannot advance.`,
    'catch-up': ({ who }) => `Waiting for ${who} to catch up with the leader and rejoin the ISR.`,
    'min-isr': ({ partition }) =>
      `Waiting for a replica. The ISR of ${partition} is below min.insync.replicas, so nothing new is committed.`,
    stopped: ({ who }) => `Waiting for ${who}, which holds an unfinished order.`,
    'delivery-timeout': ({ orders }) =>
      `Waiting for delivery.timeout.ms. The producer cannot reach a broker and keeps retrying ${orders}.`,
    'request-timeout': ({ who }) =>
      `Waiting for request.timeout.ms. The producer’s request went to ${who}, which is no longer the leader.`,
    'no-consumer': () => 'Waiting for a consumer. The orders stay in the log until one reads them.',
    rebalance: ({ partition }) =>
      `Waiting for a rebalance to assign ${partition}. A failed consumer is removed after session.timeout.ms.`,
    backoff: ({ who, orders }) =>
      `Waiting for the retry backoff of ${who}. After three attempts, ${orders} goes to the DLQ.`,
    poison: ({ who, orders }) => `Blocked: ${who} retries ${orders} forever, and later orders wait behind it.`,
    'stale-leader': ({ who, node }) =>
      `Blocked: ${who} still fetches from ${node}, which has not learned that it is no longer the leader.`,
    stalled: ({ who }) => `Waiting for ${who}. Every timeout has expired, and nothing moves without it.`,
    acknowledgement: ({ orders }) =>
      `Waiting for the acknowledgement of ${orders}. The producer retries after retry.backoff.ms, until delivery.timeout.ms.`,
    fetch: ({ orders }) =>
      `Waiting for the consumer to find the leader and its group coordinator, and to fetch ${orders}.`,
    payment: ({ orders }) => `Waiting for the consumer to commit or to finish its retry before it pays ${orders}.`,
  },
};

const zh: Words = {
  skip: '跳过等待',
  waits: {
    controller: () => '在等 controller。没有它，选不出 leader，ISR 也无法变更。',
    election: ({ partition }) =>
      `在等${partition} 的新 leader。broker.session.timeout.ms 到期后，controller 才会重新选举。`,
    offline: ({ partition }) => `在等${partition} 的 ISR 里有副本恢复。其他副本没有资格当 leader。`,
    'isr-shrink': ({ who }) => `在等 ${who} 被移出 ISR（replica.lag.time.max.ms）。在此之前，高水位无法推进。`,
    'catch-up': ({ who }) => `在等 ${who} 追上 leader，重新加入 ISR。`,
    'min-isr': ({ partition }) => `在等副本恢复。${partition} 的 ISR 小于 min.insync.replicas，新消息无法提交。`,
    stopped: ({ who }) => `${who} 还有没处理完的订单，要等它恢复。`,
    'delivery-timeout': ({ orders }) => `在等 delivery.timeout.ms 到期。生产者连不上 broker，一直在重试${orders}。`,
    'request-timeout': ({ who }) => `在等 request.timeout.ms 到期。生产者的请求发给了 ${who}，而它已经不是 leader。`,
    'no-consumer': () => '在等消费者。没人消费，订单就一直留在日志里。',
    rebalance: ({ partition }) => `在等再平衡分配${partition}。故障的消费者要等 session.timeout.ms 到期才会被踢出。`,
    backoff: ({ who, orders }) => `${who} 正在退避重试。三次都失败，${orders}就进入死信队列。`,
    poison: ({ who, orders }) => `卡住了：${who} 一直重试${orders}，后面的订单都被堵住。`,
    'stale-leader': ({ who, node }) => `卡住了：${who} 还在从 ${node} 拉取，而 ${node} 不知道自己已经不是 leader。`,
    stalled: ({ who }) => `在等 ${who} 恢复。所有超时都已到期，没有它就无法继续。`,
    acknowledgement: ({ orders }) =>
      `在等${orders}的确认。生产者每隔 retry.backoff.ms 重试，直到 delivery.timeout.ms 到期。`,
    fetch: ({ orders }) => `在等消费者找到 leader 和组协调器，再拉取${orders}。`,
    payment: ({ orders }) => `在等消费者提交 offset 或完成重试，之后才给${orders}付款。`,
  },
};

export const useWaitWords = wordsHook(defineWords({ en, zh }));
