/** The strings of the capacity planner's form. */
const en = {
  fields: {
    ingress: 'Average ingress',
    'peak-factor': 'Peak-to-average ratio',
    bytes: 'Message size in bytes',
    compression: 'Compression',
    replicas: 'Replication factor',
    retention: 'Retention',
    'consumer-groups': 'Consumer groups',
    instance: 'Instance type (Amazon MSK)',
    'disk-size': 'Disk per broker',
    zones: 'Availability zones',
    tolerate: 'Failed brokers, or a zone',
  },
  constraints: {
    'disk-size': 'disk size',
    'disk-throughput': 'disk throughput',
    network: 'network',
    cpu: 'CPU',
    partitions: 'partitions',
    availability: 'availability',
  },
  columns: ['Constraint', 'Used / limit', 'Brokers needed'],
  facts: [
    'Partitions: ',
    'Cost per month (MSK does not bill replication between zones): ',
    'Shortest time to rebuild a broker: ',
    'Time to drain a one-hour backlog at up to 10 MB/s per partition: ',
    'Shortest drain time that the brokers allow: ',
  ],
  answer: (brokers: string, bottleneck: string) => `Brokers: ${brokers}. Bottleneck: ${bottleneck}.`,
  invalid: (field: string, example: string) => `${field}: expected a value such as ${example}.`,
  tooLarge: 'No number of brokers can carry this load.',
  never: 'never',
  smallMemory: 'The page cache does not cover five minutes of lag. The plan includes the reads from disk.',
  limits:
    'Load-test a plan before you rely on it. The CPU costs were measured on a shared two-core machine, and the ' +
    'compression ratios are those of repetitive JSON. This command shows all formulas and limits:',
};

export type PlannerWords = typeof en;

const zh: PlannerWords = {
  fields: {
    ingress: '平均写入流量',
    'peak-factor': '峰均比',
    bytes: '消息大小（字节）',
    compression: '压缩算法',
    replicas: '副本数',
    retention: '保留时间',
    'consumer-groups': '消费者组数',
    instance: '实例规格（Amazon MSK）',
    'disk-size': '单个 broker 的磁盘容量',
    zones: '可用区数',
    tolerate: '容忍故障的 broker 数或可用区',
  },
  constraints: {
    'disk-size': '磁盘容量',
    'disk-throughput': '磁盘吞吐',
    network: '网络',
    cpu: 'CPU',
    partitions: '分区数',
    availability: '可用性',
  },
  columns: ['约束', '使用率 / 上限', '所需 broker 数'],
  facts: [
    '分区数：',
    '月度成本（MSK 不收取跨可用区的副本复制流量费）：',
    '重建一个 broker 的最短耗时：',
    '消化一小时积压的耗时（每个分区最多 10 MB/s）：',
    '仅受 broker 限制时的最短消化耗时：',
  ],
  answer: (brokers, bottleneck) => `需要 ${brokers} 个 broker。瓶颈：${bottleneck}。`,
  invalid: (field, example) => `${field}：取值无效，示例：${example}。`,
  tooLarge: '负载过大，增加 broker 也无法承载。',
  never: '无法完成',
  smallMemory: '页缓存不足以容纳 5 分钟的消费延迟，方案已计入由此产生的磁盘读取。',
  limits:
    '采用方案前请先压测。CPU 开销是在一台共享的双核机器上测得的，压缩率来自重复度较高的 JSON。运行下面的命令可以查看全部公式和限制：',
};

export const PLANNER_WORDS = { en, zh };
