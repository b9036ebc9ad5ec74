/** The lesson: from messages to brokers on a whiteboard, and one comparison with a common rule of thumb. */
import { sizeTag } from '@mqlab/bench/capacity/estimate/figures.ts';
import { MODEL_LIMITS } from '@mqlab/bench/capacity/model/warnings.ts';
import { counted } from '@mqlab/reports/format.ts';
import { all, type RunValues, type SummaryDraft } from '../../kit/summary.ts';
import { HARDWARE, PLANNER_FLAGS } from './hardware.ts';
import { whiteboard } from './whiteboard.ts';

export function summarize(values: RunValues): SummaryDraft {
  const { say, figure, value, text } = values;
  const plan = (name: string) => text(`plan-${name}`);
  const [peak, missed, p99] = [plan('peak-bytes-per-second'), text('peak-unacknowledged'), text('peak-p99')];
  const maximum = text(`max-${sizeTag(value('plan-recordBytes'))}`);
  const isOwn = figure('plan-brokers') !== undefined && figure('notes-brokers') === undefined;
  const hasOtherReplicas = value('rule-replicas') !== value('plan-replicas');
  const steps = whiteboard(values);
  const flags = Object.entries(values.parameters).map(([name, given]) => `--${name} ${given}`);
  const planner = ['npx mqlab capacity', ...flags, PLANNER_FLAGS].join(' ');
  return {
    headline: say(
      all`${plan('records-per-day')} messages a day take an estimated ${plan('brokers')} Kafka brokers and ${plan('disk')} of disk in all.`,
      all`每天 ${plan('records-per-day')} 条消息，估计需要 ${plan('brokers')} 台 Kafka broker，共 ${plan('disk')} 磁盘。`,
    ),
    results: {
      model: say(
        all`${plan('recordBytes')} each, ${plan('replicas')} replicas, kept ${plan('retentionSeconds')}, peak ${peak} (${plan('peakFactor')} the average)`,
        all`每条 ${plan('recordBytes')}，${plan('replicas')} 副本，保留 ${plan('retentionSeconds')}，峰值 ${peak}（均值的 ${plan('peakFactor')}）`,
      ),
      broker: say(
        all`${text('peak-duration')} of that peak, unreplicated: produce p99 ${p99}, ${missed} failed writes`,
        all`单副本按峰值写入 ${text('peak-duration')}：p99 延迟 ${p99}，失败 ${missed} 条`,
      ),
      external: say(all`one producer wrote ${maximum} to one partition`, all`一个生产者向一个分区写入 ${maximum}`),
    },
    paragraphs: [
      say(
        all`Each order is one message of ${plan('recordBytes')}, kept for ${plan('retentionSeconds')} and read by ${counted(value('plan-consumerGroups'), 'consumer group')}. Units are decimal.`,
        all`每个订单是一条 ${plan('recordBytes')} 的消息，保留 ${plan('retentionSeconds')}，有 ${plan('consumerGroups')} 个消费者组读取。1 MB 按一百万字节计。`,
      ),
    ],
    lesson: {
      steps,
      result:
        steps.length > 0
          ? []
          : [
              say(
                'Rounded numbers do not reproduce this plan exactly. The evidence has its values.',
                '用取整后的数字算不出与这份规划完全相同的结果。各项数值见证据。',
              ),
            ],
      limits: [
        say(HARDWARE.en, HARDWARE.zh),
        say(`\`${planner}\` gives this plan.`, `\`${planner}\` 给出的就是这份规划。`),
        figure('plan-consumerMsPerRecord') === undefined
          ? say(
              'Slow consumers need more partitions, so set `consumer-ms-per-record`.',
              '消费慢时需要更多分区，请设置 `consumer-ms-per-record`。',
            )
          : undefined,
        ...values.composedLimits.filter(([en]) => !MODEL_LIMITS.includes(en)).map((limit) => say(...limit)),
      ],
    },
    details: [
      say(
        all`For scale, this run sent the peak of ${peak} to one real mqlab broker for ${text('peak-duration')}, without replication. The p99 latency of a write was ${p99}, and ${missed} writes failed or timed out. The plan does not use this measurement.`,
        all`作为参照，本次运行按 ${peak} 的峰值向一台真实的 mqlab broker 发送了 ${text('peak-duration')}，没有副本复制。写入的 p99 延迟是 ${p99}，失败或超时 ${missed} 条。规划没有用到这项测量。`,
      ),
      say(
        all`On your cluster, one producer wrote ${maximum} to one partition.`,
        all`在你的集群上，一个生产者向一个分区写入 ${maximum}。`,
      ),
      say(
        all`Per broker, the rule of thumb has a heap of ${text('rule-heap')} and a page cache of ${text('rule-page-cache')}.`,
        all`按经验公式，每台 broker 的堆内存是 ${text('rule-heap')}，页缓存是 ${text('rule-page-cache')}。`,
      ),
      isOwn
        ? say(
            'The claims below are about a classic example and the model, not about this workload.',
            '下面的说法针对经典例题和模型本身，与这份负载无关。',
          )
        : undefined,
    ],
    table: {
      title: say('The plan and a common rule of thumb', '规划结果与常见的经验公式'),
      columns: [say('Quantity', '项目'), say('Plan', '规划'), say('Rule of thumb', '经验公式')],
      rows: [
        [say('Brokers', 'broker 数'), plan('brokers'), text('rule-brokers')],
        [say('Disk', '磁盘总量'), plan('disk'), text('rule-disk')],
      ],
      note: say(
        all`The rule’s brokers are 2 × (peak × replicas ÷ 100 MB/s, rounded up) + 1. Its disk is bytes per day × replicas × days ÷ 0.7. It ignores the record format and the segments.${hasOtherReplicas ? all` Most of the difference is that it assumes ${text('rule-replicas')} replicas.` : ''}`,
        all`经验公式的 broker 数是 2 ×（峰值 × 副本数 ÷ 100 MB/s，向上取整）+ 1，磁盘是每天的字节数 × 副本数 × 天数 ÷ 0.7。它不计消息格式和日志段。${hasOtherReplicas ? all`两者的差别主要在于它只按 ${text('rule-replicas')} 个副本计算。` : ''}`,
      ),
    },
  };
}
