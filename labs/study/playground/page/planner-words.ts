/** The strings of the capacity planner's form. */
import type { Violation } from '@mqlab/bench/capacity/providers/limits.ts';
import type { Provider } from '@mqlab/bench/capacity/providers/providers.ts';
import { formatQuantity } from '@mqlab/reports/format.ts';

const en = {
  fields: {
    ingress: 'Average ingress',
    'peak-factor': 'Peak-to-average ratio',
    bytes: 'Message size in bytes',
    compression: 'Compression',
    producers: 'Producers',
    'batch-size': 'batch.size',
    linger: 'linger.ms',
    replicas: 'Replication factor',
    retention: 'Retention',
    'consumer-groups': 'Consumer groups',
    provider: 'Provider',
    optimize: 'Machines',
    instance: 'Instance type',
    'disk-size': 'Disk per broker',
    zones: 'Availability zones',
    tolerate: 'Failed brokers, or a zone',
    tls: 'TLS',
  },
  constraints: {
    'disk-size': 'disk size',
    'disk-throughput': 'disk throughput',
    network: 'network',
    cpu: 'CPU',
    partitions: 'partition replicas',
    availability: 'availability',
  },
  columns: ['Constraint', 'Used / limit', 'Brokers needed'],
  facts: [
    'Brokers and disks: ',
    'Partitions: ',
    'Cost per month at on-demand prices: ',
    'Shortest time to rebuild a broker: ',
    'Time to drain a one-hour backlog, with one consumer per partition at 10 MB/s: ',
    'Shortest drain time that the brokers allow: ',
  ],
  answer: (brokers: string, bottleneck: string) => `Brokers: ${brokers}. Bottleneck: ${bottleneck}.`,
  minimum: (brokers: string) =>
    `Brokers: ${brokers}. That is the minimum for the zones, replicas and tolerated failure.`,
  cannotBeOrdered: 'This cluster cannot be ordered.',
  fitted: 'The disks are sized to fit, so they leave no headroom.',
  proposal: (machines: string, cost: string) => `${machines}, for ${cost} per month`,
  safer: (plan: string) => `Prefer ${plan}. It costs practically the same, and a failed broker matters less.`,
  otherDisks: (plan: string) => `Larger disks cost less: ${plan}.`,
  writesStop: (replicas: number) =>
    `With min.insync.replicas=2, this failure stops writes. A replication factor of ${replicas} keeps them going.`,
  needs: (plan: string) => ` It needs ${plan}.`,
  uncertainCpu: 'CPU is the least certain estimate. It depends on the producers, batch.size and linger.ms.',
  extrapolates: (factor: string) =>
    ` It extrapolates the measured load ${factor}-fold, so run mqlab capacity --load-test before you order.`,
  largeBatches: (plan: string) => ` With batches of 128 KiB and linger.ms=25, you need ${plan}.`,
  largeVolume: (percent: number) =>
    `The volume is at ${percent} % of the provider's largest size, so it can hardly grow.`,
  prices: ({ source }: Provider) => `Prices: ${source}.`,
  separator: '. ',
  notZone: 'This plan is not sized for the loss of a zone. ',
  noTls: 'TLS is not included.',
  withTls: 'TLS is included.',
  /** The labels of the choices that are not shown as their flags take them. */
  choices: {
    tls: { default: "Provider's default", on: 'On', off: 'Off' },
    optimize: { off: 'As given here', on: 'Find the cheapest' },
  } as Record<string, Record<string, string>>,
  duration: (seconds: number) => formatQuantity(seconds, 's'),
  invalid: (field: string, example: string) => `${field}: expected a value such as ${example}.`,
  tooLarge: 'No number of brokers can carry this load.',
  notSold: "No cluster within the provider's limits carries this load.",
  violation: ({ message }: Violation) => message.en,
  alternatives: ['Cost per month', 'Alternative', 'Rebuild', 'Trade-off'],
  changes: {
    instance: 'Another instance type',
    'tiered-storage':
      'Tiered storage after one day. Older records are read more slowly. Self-managed Kafka needs a plugin',
    'follower-fetching': 'Follower fetching. It needs client.rack and a replica selector, and adds latency',
    provider: 'Express brokers, with fixed replication settings and throughput quotas',
  },
  unlimited: 'With unlimited retention, the plan holds one year of data.',
  never: 'never',
  smallMemory: 'The page cache does not cover five minutes of lag. The plan includes the reads from disk.',
  limits:
    'Load-test a plan before you rely on it. The CPU costs were measured on a two-core machine, and the ' +
    'compression ratios are those of repetitive JSON. This command shows all formulas and limits:',
};

export type PlannerWords = typeof en;

const ZH_LIMITS: Readonly<Record<Violation['limit'], string>> = {
  zones: '该厂商不支持这个可用区数。',
  'brokers-per-zone': 'broker 数必须是可用区数的整数倍。',
  replicas: '该厂商的副本数固定为 3。',
  'tiered-storage': '该厂商不支持对这个 topic 使用分层存储。',
  'disk-size': '磁盘容量超过了该厂商对单个 broker 的上限。',
  'disk-throughput': '磁盘吞吐超过了该厂商的上限。',
  'broker-quota': 'broker 数超过了该厂商的默认配额，需要先申请提升配额。',
};

const ZH_UNITS: Readonly<Record<string, string>> = { s: '秒', min: '分钟', h: '小时' };

const zh: PlannerWords = {
  fields: {
    ingress: '平均写入流量',
    'peak-factor': '峰均比',
    bytes: '消息大小（字节）',
    compression: '压缩算法',
    producers: '生产者数',
    'batch-size': 'batch.size',
    linger: 'linger.ms',
    replicas: '副本数',
    retention: '保留时间',
    'consumer-groups': '消费者组数',
    provider: '云厂商',
    optimize: '机型选择',
    instance: '实例规格',
    'disk-size': '单个 broker 的磁盘容量',
    zones: '可用区数',
    tolerate: '容忍故障的 broker 数或可用区',
    tls: 'TLS',
  },
  constraints: {
    'disk-size': '磁盘容量',
    'disk-throughput': '磁盘吞吐',
    network: '网络',
    cpu: 'CPU',
    partitions: '分区副本数',
    availability: '可用性',
  },
  columns: ['约束', '使用率 / 上限', '所需 broker 数'],
  facts: [
    'broker 与磁盘：',
    '分区数：',
    '月度成本（按需价格）：',
    '重建一个 broker 的最短耗时：',
    '消化一小时积压的耗时（假设每个分区一个消费者，各 10 MB/s）：',
    '仅受 broker 限制时的最短消化耗时：',
  ],
  answer: (brokers, bottleneck) => `需要 ${brokers} 个 broker。瓶颈：${bottleneck}。`,
  minimum: (brokers) => `需要 ${brokers} 个 broker。这是可用区、副本数和容错要求所需的最少台数。`,
  cannotBeOrdered: '该厂商不提供这样的集群。',
  fitted: '磁盘按负载所需的最小规格选择，没有余量。',
  proposal: (machines, cost) => `${machines}，每月 ${cost}`,
  safer: (plan) => `建议选择 ${plan}。成本几乎相同，而单个 broker 故障的影响更小。`,
  otherDisks: (plan) => `换用更大的磁盘更便宜：${plan}。`,
  writesStop: (replicas) => `min.insync.replicas=2 时，这种故障会导致无法写入。副本数为 ${replicas} 才能继续写入。`,
  needs: (plan) => `届时需要 ${plan}。`,
  uncertainCpu: 'CPU 是最不确定的一项估算，它取决于生产者数、batch.size 和 linger.ms。',
  extrapolates: (factor) => `该方案所需的核数是实测环境的 ${factor} 倍，下单前请先用 mqlab capacity --load-test 压测。`,
  largeBatches: (plan) => `如果 batch.size 为 128 KiB、linger.ms 为 25，则只需 ${plan}。`,
  largeVolume: (percent) => `磁盘容量已达该厂商上限的 ${percent}%，几乎无法再扩容。`,
  prices: ({ sourceZh }) => `价格来源：${sourceZh}。`,
  separator: '。',
  notZone: '该方案没有为整个可用区故障预留容量。',
  noTls: '方案未计入 TLS 开销。',
  withTls: '方案已计入 TLS 开销。',
  choices: {
    tls: { default: '厂商默认', on: '开启', off: '关闭' },
    optimize: { off: '手动指定', on: '自动选择最便宜的' },
    compression: { none: '不压缩' },
    tolerate: { zone: '一个可用区' },
  },
  duration: (seconds) => formatQuantity(seconds, 's').replace(/[a-z]+$/, (unit) => ZH_UNITS[unit] ?? unit),
  invalid: (field, example) => `${field}：取值无效，示例：${example}。`,
  tooLarge: '负载过大，增加 broker 也无法承载。',
  notSold: '在该厂商的限制内，没有集群能承载这个负载。',
  violation: ({ limit }) => ZH_LIMITS[limit],
  alternatives: ['月度成本', '备选方案', '重建耗时', '取舍'],
  changes: {
    instance: '换一种实例规格',
    'tiered-storage': '一天后转入分层存储，读取旧消息会变慢；自建 Kafka 需要安装存储插件',
    'follower-fetching': '从 follower 就近读取，需要配置 client.rack 和 replica.selector.class，延迟会增加',
    provider: 'Express broker，副本配置固定，吞吐有配额',
  },
  unlimited: '保留时间不限时，方案按一年的数据量计算。',
  never: '无法完成',
  smallMemory: '页缓存不足以容纳 5 分钟的消费延迟，方案已计入由此产生的磁盘读取。',
  limits:
    '采用方案前请先压测。CPU 开销是在一台双核机器上测得的，压缩率来自重复度较高的 JSON。运行下面的命令可以查看全部公式和限制：',
};

export const PLANNER_WORDS = { en, zh };
