/** The labels in the diagram and its legend. */
import { wordsHook } from '@mqlab/reports/cluster-view/language-context.ts';
import { defineWords } from '@mqlab/reports/language/vocabulary.ts';
import type { Metrics } from '../snapshot.ts';

const partitionList = (partitions: readonly number[]): string => partitions.map((each) => `P${each}`).join(' ');

const en = {
  roles: { leader: 'leader', follower: 'follower', stale: 'stale leader' },
  inIsr: 'in ISR',
  minIsr: 'min ISR',
  noLeader: 'no leader',
  isr: 'in-sync replicas',
  logEndOffset: 'log end offset',
  highWatermark: 'high watermark',
  committedOffset: 'committed offset',
  committed: 'committed',
  inFlight: (count: number) => (count > 1 ? `${count} in flight` : 'in flight'),
  acknowledged: 'acked',
  group: 'Consumer group',
  assigned: (partitions: readonly number[]) => partitionList(partitions) || 'no partitions',
  database: 'Database',
  rows: (count: number) => `${count} ${count === 1 ? 'payment' : 'payments'}`,
  metrics: 'Metrics',
  metricHelp: {
    UnderReplicatedPartitions: 'Partitions whose ISR is missing a replica',
    UnderMinIsrPartitionCount: 'Partitions whose ISR is smaller than min.insync.replicas. They reject acks=all.',
    OfflinePartitionsCount: 'Partitions without a leader',
    IsrShrinksPerSec: 'How often a follower has left the ISR of a running leader, over the last 2 simulated seconds',
    IsrExpandsPerSec: 'How often a follower has rejoined the ISR, over the last 2 simulated seconds',
    ActiveControllerCount: 'Must be 1. Without a controller, no leader is elected.',
    'records-lag-max': 'The most records that a running consumer has yet to poll from one partition',
  } satisfies Record<keyof Metrics, string>,
  legend: 'Legend',
  orderColors: 'order, colored by key',
  aboveWatermark: 'above the HW',
  harmedOrder: 'lost, duplicated or reordered',
  links: { produce: 'produce', replicate: 'replicate', fetch: 'consume', broken: 'link down' },
};

const zh: typeof en = {
  roles: { leader: 'leader', follower: 'follower', stale: '旧 leader' },
  inIsr: '在 ISR 中',
  minIsr: '最小 ISR',
  noLeader: '没有 leader',
  isr: '同步副本集合',
  logEndOffset: '日志末端位移',
  highWatermark: '高水位',
  committedOffset: '已提交的 offset',
  committed: '已提交',
  inFlight: (count) => (count > 1 ? `${count} 个在途` : '在途'),
  acknowledged: '已确认',
  group: '消费者组',
  assigned: (partitions) => partitionList(partitions) || '没有分区',
  database: '数据库',
  rows: (count) => `${count} 笔付款`,
  metrics: '监控指标',
  metricHelp: {
    UnderReplicatedPartitions: 'ISR 不全的分区数',
    UnderMinIsrPartitionCount: 'ISR 小于 min.insync.replicas 的分区数，这些分区会拒绝 acks=all 的写入',
    OfflinePartitionsCount: '没有 leader 的分区数',
    IsrShrinksPerSec: 'leader 不变时 follower 被移出 ISR 的频率，按最近 2 秒模拟时间计算',
    IsrExpandsPerSec: 'follower 重新加入 ISR 的频率，按最近 2 秒模拟时间计算',
    ActiveControllerCount: '应当始终为 1。没有 controller 就选不出 leader。',
    'records-lag-max': '运行中的消费者在单个分区上还没拉取的最大消息数',
  },
  legend: '图例',
  orderColors: '订单，颜色表示 key',
  aboveWatermark: '在高水位之上',
  harmedOrder: '丢失、重复或乱序',
  links: { produce: '生产', replicate: '副本同步', fetch: '消费', broken: '链路不通' },
};

export const useDiagramWords = wordsHook(defineWords({ en, zh }));
