/** The result of a run: the plan, beside a common rule of thumb and the load on a real broker. */
import { sizeTag } from '@mqlab/bench/capacity/figures.ts';
import { all, type RunValues, type SummaryDraft } from '../../kit/summary.ts';

export function summarize({ say, figure, value, text }: RunValues): SummaryDraft {
  const plan = (name: string) => text(`plan-${name}`);
  const [peak, missed, p99] = [plan('peak-bytes-per-second'), text('peak-unacknowledged'), text('peak-p99')];
  const maximum = text(`max-${sizeTag(value('plan-recordBytes'))}`);
  const by = (constraint: string) => plan(`brokers-by-${constraint}`);
  const senders =
    say(
      all`${plan('users')} users each send ${plan('messagesPerUser')}`,
      all`${plan('users')} 个用户每人每天发 ${plan('messagesPerUser')}`,
    ) ?? say(all`Producers send ${plan('records-per-day')}`, all`生产者每天发 ${plan('records-per-day')}`);
  const isOwn = senders !== undefined && figure('notes-brokers') === undefined;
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
        all`${senders} messages of ${plan('recordBytes')} a day, which are kept for ${plan('retentionSeconds')}. That is ${plan('records-per-second')} on average, and ${peak} at a ${plan('peakFactor')} peak. mqlab’s capacity model plans ${plan('brokers')} brokers with ${plan('cores')} cores each, ${plan('controllers')} separate controllers and ${plan('partitions')} partitions. Slow consumers need more partitions. The strictest constraint decides the brokers: availability needs ${by('safety')}, CPU ${by('cpu')}, network ${by('network')}, disk throughput ${by('disk-throughput')}, disk size ${by('disk-size')} and partitions ${by('partitions')}. The count is rounded up to a multiple of the zones.`,
        all`${senders} 条 ${plan('recordBytes')} 的消息，保留 ${plan('retentionSeconds')}。平均 ${plan('records-per-second')}，${plan('peakFactor')} 峰值时是 ${peak}。mqlab 的容量模型给出 ${plan('brokers')} 台 ${plan('cores')} 核的 broker、${plan('controllers')} 个独立的 controller 和 ${plan('partitions')} 个分区。消费慢时需要更多分区。broker 数取决于最紧的约束：可用性要 ${by('safety')} 台，CPU ${by('cpu')} 台，网络 ${by('network')} 台，磁盘吞吐 ${by('disk-throughput')} 台，磁盘容量 ${by('disk-size')} 台，分区数 ${by('partitions')} 台，再向上取整到可用区数的倍数。`,
      ),
      say(
        all`For scale, this run sent that peak to one real mqlab broker for ${text('peak-duration')}, without replication. The p99 latency of a write was ${p99}, and ${missed} writes failed or timed out. The plan does not use this measurement.`,
        all`作为参照，本次运行按这个峰值向一台真实的 mqlab broker 发送了 ${text('peak-duration')}，没有副本复制。写入的 p99 延迟是 ${p99}，失败或超时 ${missed} 条。规划没有用到这项测量。`,
      ),
      say(
        all`On your cluster, one producer wrote ${maximum} to one partition.`,
        all`在你的集群上，一个生产者向一个分区写入 ${maximum}。`,
      ),
      !isOwn
        ? undefined
        : say(
            'The claims below are about a classic example and the model, not about this workload.',
            '下面的说法针对经典例题和模型本身，与这份负载无关。',
          ),
    ],
    table: {
      title: say('The plan and a common rule of thumb', '规划结果与常见的经验公式'),
      columns: [say('Quantity', '项目'), say('Plan', '规划'), say('Rule of thumb', '经验公式')],
      rows: [
        [say('Replicas', '副本数'), plan('replicas'), text('rule-replicas')],
        [say('Brokers', 'broker 数'), plan('brokers'), text('rule-brokers')],
        [say('Disk, all brokers', '磁盘总量'), plan('disk'), text('rule-disk')],
        [say('Heap per broker', '单机堆内存'), plan('heap'), text('rule-heap')],
        [say('Page cache per broker', '单机页缓存'), plan('page-cache'), text('rule-page-cache')],
      ],
      note: say(
        all`Both columns are calculated from this load, without rounding it. The plan’s page cache covers a consumer lag of ${plan('lagSeconds')}. For your own workload, run \`npx mqlab capacity\`.`,
        all`两列都按上述负载推算，没有取整。规划的页缓存能覆盖 ${plan('lagSeconds')} 的消费延迟。要规划自己的业务，运行 \`npx mqlab capacity\`。`,
      ),
    },
  };
}
