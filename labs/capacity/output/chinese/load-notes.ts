/** How the load and the costs were read from a workload file, a cluster, Prometheus or a measurement. */
import type { Messages } from './translator.ts';

export const LOAD_NOTES: Messages = {
  'The peak counts as the average too': '平均负载也按峰值计算',
  'Give that with --ingress': '平均值请用 --ingress 指定',
  'cannot be tiered: it is compacted, or its retention is too short':
    '不能用分层存储：它开启了 compact，或者保留时间太短',

  'Topic {w}: {*}': '主题{0}：{1}',
  'Topic {w} (and {n} more): {*}': '主题{0}（另有{1}个类似）：{2}',
  '{w} is empty, so the default is assumed: {}': '{0}为空，取默认值：{1}',
  'message size is empty, so the default is assumed: {}': '消息大小为空，取默认值：{0}',
  'retention is not given, so the default is assumed: {}': '未给出保留时间，默认{0}',
  'message size is not given, so the default is assumed: {}': '未给出消息大小，默认{0}',
  '{w} "{@}" was read as {}': '{0}的“{1}”按{2}处理',
  'the average': '平均值',
  'as many as needed': '按需',
  'the workload overrides {@}': '文件中的值覆盖了{0}',
  'the average rate is not given, so the peak is assumed': '未给出平均速率，按峰值计算',
  'A lower one needs less storage': '平均速率越低，所需存储越少',
  'the default retention of {n} applies beside the size limit': '除大小限制外，默认的保留时间{0}也生效',
  'Write -1 for none': '不限时间请写 -1',
  'The workload lists {@} more than once': '{0}在文件中出现了多次',
  'Every row counts': '每一行都已计入',
  'Ignored columns of the workload: {@}': '已忽略的列：{0}',
  'Ignored fields of the workload: {@}': '已忽略的字段：{0}',
  'Skipped rows of the workload: {@}': '已跳过的行：{0}',
  'Skipped as a total, because its load is the sum of other rows: {@}': '负载等于其他行之和，已当作合计行跳过：{0}',
  'Is {@} a total? Its load is the sum of the other rows': '{0}是合计行吗？它的负载等于其他行之和',
  'It counts as a topic': '目前按主题计入',
  'If it is a total, delete it, or the plan is for twice the load': '如果是合计行请删掉，否则负载会算成两倍',

  'The load is that of a {} sample': '负载来自{0}的采样',
  'Use --peak-factor or --prometheus for your peak': '峰值请用 --peak-factor 指定，或用 --prometheus 读取',
  'The disk size is the logs plus the free space of the broker that has the least':
    '磁盘容量按日志加剩余空间计算，取最小的一台',
  'Topics without a known retention limit count at their current size: {@}': '保留上限未知的主题按当前大小计算：{0}',
  'The traffic of {n} unavailable partitions is missing': '{0}个分区不可用，流量没有计入',
  'The offsets of {n} groups could not be read, so reads are missing': '读不到{0}个消费者组的 offset，读流量没有计入',

  'The load is that of {} in Prometheus': '负载来自 Prometheus 中{0}的数据',
  'The peak is the busiest {}': '峰值取最繁忙的{0}',
  'Assumed, because the metrics do not say': '指标中没有这些值，暂按默认',
  'The metrics cover {n} of the period': '指标只覆盖了该时段的{0}',
  'The gaps are left out, and may hide a peak': '缺失的时段没有计入，可能漏掉峰值',
  'On average, {n} of the brokers were scraped': '平均只采集到{0}的 broker',
  'If the others had traffic, the load may be too low': '如果其余 broker 也有流量，负载会被低估',
  'With the topics that were created in the period, the load is {n} above the average':
    '算上期间新建的主题，负载比平均值高{0}',
  'If they stay, use a shorter --period': '如果它们会长期存在，请缩短 --period',
  '{@} is not a counter, so it is read as bytes per second': '{0}不是 counter，按每秒字节数读取',
  'Its smoothing may hide a peak': '它经过平滑，可能掩盖峰值',
  'The metrics mix {n} sources': '指标有{0}个来源',
  'If they are different clusters, choose one: {@}': '如果是不同的集群，请选一个：{0}',
  "The cluster's own CPU usage is unknown": '无法得到集群实际的 CPU 使用量',
  'Prometheus has no {@} for the brokers': 'Prometheus 中没有 broker 的{0}',
  'Prometheus never has {@} for all brokers at once': 'Prometheus 从未同时采集到所有 broker 的{0}',
  'the unit of {@} is not known': '{0}的单位未知',
  'a query failed ({@})': '查询失败（{0}）',
  'The {n} produce requests per second in Prometheus need {n} producers per topic, or set --producers':
    '按 Prometheus 中每秒{0}次生产请求推算，每个主题有{1}个生产者，也可用 --producers 指定',
  'The brokers used only {} for {n} produce requests per second, which is too little to calibrate CPU':
    'broker 处理每秒{1}次生产请求只用了{0}，不足以校准 CPU',

  'CPU costs are scaled by {n}': 'CPU 开销已按{0}倍校准',
  'from Prometheus, where the brokers used {} for {n} produce requests per second':
    '依据是 Prometheus：broker 处理每秒{1}次生产请求用了{0}',
  'assumed with TLS': '假设开启 TLS',
  'assumed without TLS': '假设不开 TLS',
  'from the load test of [a local cluster of ]{@}': '依据是对{0}的压测',
  'as measured for {@} on a {n}-core machine': '依据是{0}在{1}核机器上的实测',
  'as measured for {@} on a {n}-core machine that was shared with other programs':
    '依据是{0}在{1}核机器上的实测，当时还有其他程序在运行',
  'A client cannot measure the CPU time of your brokers': '客户端测不到 broker 的 CPU 时间',
  'CPU costs were fitted on three Apache Kafka brokers that shared one core':
    'CPU 开销由共用一个核的三台 Apache Kafka broker 的实测拟合而来',
  '{@} is not used: the provider manages the cores of the tested brokers': '未采用{0}：被测 broker 的 CPU 由云厂商托管',
  '{@} is not used: it tested {@}, whose CPU time says nothing about Apache Kafka':
    '未采用{0}：它测的是{1}，CPU 开销不能代表 Apache Kafka',
  'The load test reached no CPU limit': '压测没有压到 CPU 上限',
  'so it only bounds the CPU costs': '只能给出 CPU 开销的上界',
  'so it does not change this plan': '不影响本方案',
  'Add higher --steps': '请在 --steps 中加入更高的档位',
  'The limit that the load test found counts as one of CPU': '压测得到的上限按 CPU 瓶颈处理',
  'A quota, a disk or a link may have set it': '实际也可能是配额、磁盘或网络造成的',
  'The tested brokers are assumed to have {}': '假设被测 broker 为{0}',
  'If not, test again with --instance or --cores': '如果不是，请加 --instance 或 --cores 重测',
  '{@} has no load test, so the recorded costs apply': '{0}中没有压测结果，使用内置的开销数据',
  'The input is smaller than a batch': '输入数据不足一个批次',
  'Records were repeated, so they compressed too well': '消息被重复使用，压缩比会偏高',
  'Measuring zstd needs Node.js 22.15 or newer': '测量 zstd 需要 Node.js 22.15 及以上',
  'Its costs are those recorded for {@}': '它的开销沿用样本数据的测量结果',
};
