/** The Chinese text about what a forecast leaves out. */
import type { omissionEn } from './omission-words.en.ts';
import { messages, time } from './units.zh.ts';

export const omissionZh: typeof omissionEn = {
  notes: {
    'source-warning': (texts) => `数据源有警告或报错，读数可能不完整：${texts}。`,
    unreadable: (lines) => `以下内容无法解析，未计入：${lines}。`,
    stale: (time) => `${time} 之后没有该消费组的读数，请检查采集工具或 exporter。`,
    'during-rebalance': () => '最后一次读数时正在再平衡，看不到分区分配。',
    'no-commit': (partitions, records) =>
      `${partitions} 没有提交过 offset，积压未知。${records > 0 ? `读数期间单个分区最多新写入了 ${messages(records)}。` : ''}`,
    'not-current': (series) => `最后一次读数里缺少 ${series} 的数据，当前积压未知。`,
    appeared: (series) => `${series} 只有一次读数，未计入。`,
    'missing-partition': (partitions) => `读数中缺少 ${partitions}。`,
    'missing-rows': (evidence) => `读数缺少部分行，依据是：${evidence}。`,
    'cut-off': (row) => `最后一次读数在 ${row} 这一行被截断，后面可能还缺行。`,
    'total-only': (series) => `只读取了合计，${series} 未计入，但它的积压在增长或超过了合计。`,
    'no-consumer': (series) => `${series} 有积压却没有消费者，未计入。`,
    unacknowledged: (queues) => `${queues} 的未确认（unacked）消息数一直没变，消费者可能卡住了。`,
    'log-reset': (series) =>
      `${series} 的日志末端 offset 回退了，可能是日志被截断或主题被重建，未消费的消息可能已丢失。`,
    'beyond-log-end': (series) => `${series} 已提交的 offset 超过了日志末端，新消息可能被跳过。`,
    'below-log-start': (series) => `${series} 的日志起始 offset 越过了已提交的 offset，有消息未消费就被删除了。`,
    'drops-messages': (queues) => `${queues} 设置了 TTL 或长度上限，积压下降也可能是消息被丢弃。`,
  },
  withheld: (group) => `${group}的实际积压可能比输入显示的更严重。`,
  rest: (seconds) => `已读取部分的消化时间：${time(seconds)}。`,
  size: (records) => `未计入的部分，最近已知的积压为 ${messages(records)}。`,
  total: (records) => `加上未计入的部分共 ${messages(records)}。`,
  retention: '未计入的部分没有检查。',
  next: '先查清未计入的部分，再重新运行。',
  orTopic: '如果只看一个主题，请加 --topic。',
};
